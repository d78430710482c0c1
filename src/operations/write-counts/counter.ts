import { parseRegistryKey } from '../../ecosystem/kubernetes/index.ts';
import { byPrefix } from '../usage/index.ts';
import type { Write } from './write.ts';

export type WriteGrouping = 'key' | 'prefix' | 'kind' | 'namespace' | 'manager';

export interface CounterOptions {
  /** Writes are in the same group if they agree in all of these. */
  readonly groupBy: readonly WriteGrouping[];
  /** The prefix of all keys that are counted. */
  readonly prefix: Uint8Array;
  readonly delimiter: Uint8Array;
  /** How many levels below `prefix` a group's prefix has. With 0, it ends at the key's last delimiter. */
  readonly depth: number;
}

export interface WriteCounts {
  puts: number;
  deletes: number;
  bytes: number;
  /** The puts that changed nothing but bookkeeping. */
  unchanged: number;
}

export interface WriteGroup extends Readonly<WriteCounts> {
  /** The group's name for each grouping. It is undefined for an unknown manager, or a key without kind or namespace. */
  readonly names: readonly (Uint8Array | undefined)[];
}

export interface WriteRanking {
  readonly groupBy: readonly WriteGrouping[];
  /** The groups with most writes or bytes, in descending order. */
  readonly rows: readonly WriteGroup[];
  /** The number of groups, with those that are in no row. */
  readonly groups: number;
  readonly total: Readonly<WriteCounts>;
  /** The number of puts by the content of their values. */
  readonly contents: Readonly<Record<Write['content'], number>>;
}

/** Returns the name of a write's group, with one character per byte. */
type NameOf = (write: Write) => string | undefined;

interface Group extends WriteCounts {
  readonly names: readonly (string | undefined)[];
}

const noWrites = (): WriteCounts => ({ puts: 0, deletes: 0, bytes: 0, unchanged: 0 });

/** Counts writes by group. Its memory depends only on the number of groups. */
export class WriteCounter {
  readonly #groupBy: readonly WriteGrouping[];
  readonly #namers: readonly NameOf[];
  readonly #groups = new Map<string, Group>();
  readonly #total = noWrites();
  readonly #contents = { object: 0, encrypted: 0, other: 0 };

  constructor(options: CounterOptions) {
    this.#groupBy = options.groupBy;
    this.#namers = options.groupBy.map((grouping) => namerOf(grouping, options));
  }

  add(write: Write): void {
    const names = this.#namers.map((nameOf) => nameOf(write));
    // No name contains these two characters, because they are not bytes.
    const id = names.map((name) => name ?? '\u0101').join('\u0100');
    const group = this.#groups.getOrInsertComputed(id, () => ({ names, ...noWrites() }));
    count(group, write);
    count(this.#total, write);
    if (!write.isDeletion) this.#contents[write.content]++;
  }

  /** Groups of equal rank are in the order of their first writes. */
  ranking(by: 'writes' | 'bytes', limit: number): WriteRanking {
    const amountOf = ({ puts, deletes, bytes }: Group): number => (by === 'bytes' ? bytes : puts + deletes);
    const rows = [...this.#groups.values()]
      .sort((a, b) => amountOf(b) - amountOf(a))
      .slice(0, limit)
      .map(({ names, ...counts }) => ({
        ...counts,
        names: names.map((name) => (name === undefined ? undefined : Buffer.from(name, 'latin1'))),
      }));
    const [total, contents] = [{ ...this.#total }, { ...this.#contents }];
    return { groupBy: this.#groupBy, rows, groups: this.#groups.size, total, contents };
  }
}

function count(counts: WriteCounts, { isDeletion, isUnchanged, bytes }: Write): void {
  if (isDeletion) counts.deletes++;
  else counts.puts++;
  if (isUnchanged) counts.unchanged++;
  counts.bytes += bytes;
}

function namerOf(grouping: WriteGrouping, { prefix, delimiter, depth }: CounterOptions): NameOf {
  if (grouping === 'key') return ({ key }) => key;
  if (grouping === 'manager') return ({ manager }) => manager && Buffer.from(manager).toString('latin1');
  if (grouping !== 'prefix') return ({ key }) => parseRegistryKey(key)?.[grouping];
  const prefixOf = byPrefix({ skip: prefix.length, delimiter, depth: depth || Number.POSITIVE_INFINITY });
  // A delimiter at the start of a key is no level, or the first level of most stores would be just `/`.
  const root = prefix.length === 0 ? Buffer.from(delimiter).toString('latin1') : undefined;
  return ({ key }) =>
    root !== undefined && key.startsWith(root)
      ? root + (prefixOf(key.slice(root.length)) ?? '')
      : (prefixOf(key) ?? key.slice(0, prefix.length));
}
