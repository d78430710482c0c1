import type { ScannedKey } from '../source/index.ts';
import type { GroupOf } from './grouping.ts';

/** How much space keys take: the answer of `du`, `top` and `snapshot du`. */
export interface Usage {
  /** What a row stands for; also the title of its column. */
  readonly of: 'prefix' | 'namespace' | 'kind' | 'key';
  /** The largest first. */
  readonly rows: readonly UsageRow[];
  /** All keys of the range, also those that are in no row. */
  readonly total?: UsageRow;
  /** The keys that are in no row, under the name of the total. */
  readonly rest?: UsageRow | undefined;
}

/** A field that is undefined was not measured. */
export interface UsageRow {
  /** Undefined for the row of the keys that have no namespace or no kind. */
  readonly name: Uint8Array | undefined;
  /** The size of keys and values in bytes. */
  readonly bytes?: number | undefined;
  readonly keys?: number | undefined;
  /** The size of superseded and deleted revisions that are not compacted yet. */
  readonly historyBytes?: number | undefined;
  /** The number of changes since the key was created. */
  readonly version?: bigint | undefined;
}

/** The sums of a group of keys. */
export class Tally {
  keys = 0;
  bytes = 0;
  /** The size of all revisions, including the current revisions. */
  recordBytes = 0;

  add(keySize: number, valueSize: number): void {
    this.keys++;
    this.bytes += keySize + valueSize;
  }

  merge({ keys, bytes, recordBytes }: Tally): void {
    this.keys += keys;
    this.bytes += bytes;
    this.recordBytes += recordBytes;
  }

  row(name: Uint8Array | undefined, hasHistory = false): UsageRow {
    const { keys, bytes, recordBytes } = this;
    return { name, keys, bytes, ...(hasHistory && { historyBytes: recordBytes - bytes }) };
  }
}

/** Sums keys up by group, in any order. Memory use depends only on the number of groups. */
export class UsageCounter {
  readonly #groupOf: GroupOf;
  readonly #groups = new Map<string | undefined, Tally>();
  readonly #hasHistory: boolean;

  /** @param hasHistory whether all revisions are counted too, by `addRecord` */
  constructor(groupOf: GroupOf, hasHistory = false) {
    this.#groupOf = groupOf;
    this.#hasHistory = hasHistory;
  }

  /** Counts a key as it is now. */
  add({ key, valueSize }: ScannedKey): void {
    this.#tallyOf(key.toString('latin1')).add(key.length, valueSize);
  }

  /** Counts any revision of a key, including the current one. */
  addRecord(key: Buffer, valueSize: number): void {
    this.#tallyOf(key.toString('latin1')).recordBytes += key.length + valueSize;
  }

  /** Merges groups that are prefixes into groups for shorter prefixes. */
  regroup(groupOf: GroupOf): UsageCounter {
    const merged = new UsageCounter(groupOf, this.#hasHistory);
    for (const [name = '', tally] of this.#groups) merged.#tallyOf(name).merge(tally);
    return merged;
  }

  /** Returns the bytes of each group, with its history if that is counted. */
  sizes(): { readonly name: string; readonly size: number }[] {
    return [...this.#groups].flatMap(([name, { bytes, recordBytes }]) =>
      name === undefined ? [] : [{ name, size: Math.max(bytes, recordBytes) }],
    );
  }

  #tallyOf(key: string): Tally {
    const name = this.#groupOf(key);
    return this.#groups.getOrInsertComputed(name, () => new Tally());
  }

  /**
   * @param prefix the name of the total
   * @param depth how deep the groups are; at 0 there is only the total
   */
  usage(of: Exclude<Usage['of'], 'key'>, prefix: Uint8Array, depth: number): Usage {
    const total = new Tally();
    const rows: UsageRow[] = [];
    for (const [name, tally] of this.#groups) {
      total.merge(tally);
      // Keys directly under the requested prefix appear only in the total, like plain files in the output of Unix `du`.
      if (name === undefined && of === 'prefix') continue;
      rows.push(tally.row(name === undefined ? undefined : Buffer.from(name, 'latin1'), this.#hasHistory));
    }
    const totalRow = total.row(prefix, this.#hasHistory);
    if (depth === 0) return { of, rows: [totalRow] };
    const rest = of === 'prefix' ? this.#groups.get(undefined)?.row(prefix, this.#hasHistory) : undefined;
    return { of, rows: largestFirst(rows), total: totalRow, ...(rest && { rest }) };
  }
}

const sizeOf = ({ bytes = 0, historyBytes = 0 }: UsageRow): number => bytes + historyBytes;

export const largestFirst = (rows: readonly UsageRow[]): UsageRow[] => rows.toSorted((a, b) => sizeOf(b) - sizeOf(a));
