import type { LiveKey } from './live-keys.ts';

/** A single key, or all keys with a common prefix that ends with a delimiter. */
export interface KeyGroup {
  /** The key, or the common prefix including the delimiter. */
  readonly name: Buffer;
  /** Whether the group contains any key other than `name` itself. */
  readonly isPrefix: boolean;
  readonly keys: number;
  /** Total size of keys and values in bytes. */
  readonly bytes: number;
  /** The latest revision that changed a key of the group. */
  readonly modRevision: bigint;
}

export interface GroupOptions {
  /** The length in bytes of the requested prefix. Delimiters within that prefix are ignored. */
  readonly skip: number;
  /** Separates the levels of a key. If it is empty, each key is its own group. */
  readonly delimiter: Uint8Array;
  /** Number of delimiters in a group's name; Infinity for no limit. */
  readonly depth: number;
}

/** Groups the keys, which must be sorted. Keeps only one group in memory. */
export async function* groupKeys(keys: AsyncIterable<LiveKey>, options: GroupOptions): AsyncGenerator<KeyGroup> {
  let group: Group | undefined;
  for await (const key of keys) {
    const length = prefixLength(key.key, options) ?? key.key.length;
    if (group?.takes(key.key, length) !== true) {
      if (group) yield group;
      group = new Group(key.key.subarray(0, length));
    }
    group.add(key);
  }
  if (group) yield group;
}

/**
 * Groups the keys by a name that is unrelated to their sort order. Returns the groups sorted by name.
 * @param nameOf returns undefined to leave a key out
 */
export async function groupKeysBy(
  keys: AsyncIterable<LiveKey>,
  nameOf: (key: Buffer) => string | undefined,
): Promise<KeyGroup[]> {
  const groups = new Map<string, Group>();
  for await (const key of keys) {
    const name = nameOf(key.key);
    if (name === undefined) continue;
    groups.getOrInsertComputed(name, () => new Group(Buffer.from(name, 'latin1'))).add(key);
  }
  return [...groups.values()].toSorted((a, b) => Buffer.compare(a.name, b.name));
}

class Group implements KeyGroup {
  readonly name: Buffer;
  isPrefix = false;
  keys = 0;
  bytes = 0;
  modRevision = 0n;

  constructor(name: Buffer) {
    this.name = name;
  }

  takes(key: Buffer, length: number): boolean {
    return length === this.name.length && key.subarray(0, length).equals(this.name);
  }

  add({ key, valueSize, modRevision }: LiveKey): void {
    if (key.length > this.name.length || this.keys > 0) this.isPrefix = true;
    this.keys++;
    this.bytes += key.length + valueSize;
    if (modRevision > this.modRevision) this.modRevision = modRevision;
  }
}

/** Returns the length of the prefix that a key is grouped by; undefined if the key has too few delimiters. */
export function prefixLength(key: Buffer, { skip, delimiter, depth }: GroupOptions): number | undefined {
  if (delimiter.length === 0) return undefined;
  let end = skip;
  for (let level = 0; level < depth; level++) {
    const at = key.indexOf(delimiter, end);
    if (at < 0) return undefined;
    end = at + delimiter.length;
  }
  return end;
}
