import { printable } from '../../base/index.ts';

export const MAX_NAMED_KEYS = 10;

/** Counts keys, and keeps the first few for a message. */
export class Tally {
  count = 0;
  readonly first: Uint8Array[] = [];

  constructor(keys: Iterable<Uint8Array> = []) {
    for (const key of keys) this.add(key);
  }

  add(key: Uint8Array): void {
    if (++this.count <= MAX_NAMED_KEYS) this.first.push(Buffer.from(key));
  }

  /** Returns a line for each of the first keys, and a line that counts the others. */
  names(label = ''): string[] {
    const others = this.count - this.first.length;
    return [...this.first.map((key) => label + printable(key)), ...(others > 0 ? [`and ${others} more`] : [])];
  }

  /** Returns a heading with the number of keys, followed by their names. Returns nothing if there are no keys. */
  lines(heading: string): string[] {
    return this.count === 0 ? [] : [`${heading}: ${this.count}`, ...this.names().map((name) => `  ${name}`)];
  }
}
