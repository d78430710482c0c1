import type { ScannedKey } from '../source/index.ts';
import type { UsageRow } from './counter.ts';

/** What `top` ranks keys by: the size of key and value, or the number of changes since the key was created. */
export type Rank = 'size' | 'versions';

interface Entry {
  readonly key: Uint8Array;
  readonly size: number;
  readonly version: bigint;
}

/** Keeps the keys with the highest rank. */
export class LargestKeys {
  readonly #rank: Rank;
  readonly #limit: number;
  readonly #order: (a: Entry, b: Entry) => number;
  #entries: Entry[] = [];
  /** The lowest-ranked entry, once the list is full. A new key must rank higher to be added. */
  #last: Entry | undefined;

  constructor(rank: Rank, limit: number) {
    this.#rank = rank;
    this.#limit = limit;
    this.#order = rank === 'size' ? (a, b) => b.size - a.size : (a, b) => Number(b.version - a.version);
  }

  add(scanned: ScannedKey): void {
    const { key, valueSize } = scanned;
    const version = this.#rank === 'versions' ? (scanned.version ?? scanned.peek?.().version ?? 0n) : 0n;
    const entry = { key, size: key.length + valueSize, version };
    if (this.#last !== undefined && this.#order(this.#last, entry) <= 0) return;
    // The key is copied, because it may be a view of a whole page.
    this.#entries.push({ ...entry, key: Uint8Array.from(key) });
    if (this.#entries.length >= 2 * this.#limit) this.#shorten();
  }

  #shorten(): void {
    // The sort is stable, so entries of equal rank stay in key order.
    this.#entries = this.#entries.toSorted(this.#order).slice(0, this.#limit);
    this.#last = this.#entries.length < this.#limit ? undefined : this.#entries.at(-1);
  }

  /** Returns the rows, the highest rank first. */
  rows(): UsageRow[] {
    this.#shorten();
    return this.#entries.map(({ key, size, version }) => ({
      name: key,
      ...(this.#rank === 'size' ? { bytes: size } : { version }),
    }));
  }
}
