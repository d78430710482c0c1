import type { KeyValueReader } from '../../protocol/wire/key-value-reader.ts';
import type { GroupOf } from './grouping.ts';
import type { Usage, UsageRow } from './usage.ts';

interface Tally {
  keys: number;
  bytes: number;
  /** The size of all revisions, the present ones included. */
  recordBytes: number;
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

  add({ bytes, keyStart, keyEnd, valueStart, valueEnd }: KeyValueReader): void {
    this.addKey(Buffer.from(bytes.buffer, bytes.byteOffset + keyStart, keyEnd - keyStart), valueEnd - valueStart);
  }

  /** Counts a key as it is now. */
  addKey(key: Buffer, valueSize: number): void {
    const tally = this.#tallyOf(key.toString('latin1'));
    tally.keys++;
    tally.bytes += key.length + valueSize;
  }

  /** Counts any revision of a key, including the current one. */
  addRecord(key: Buffer, valueSize: number): void {
    this.#tallyOf(key.toString('latin1')).recordBytes += key.length + valueSize;
  }

  /** Merges groups that are prefixes into shorter ones. */
  regroup(groupOf: GroupOf): UsageCounter {
    const merged = new UsageCounter(groupOf, this.#hasHistory);
    for (const [name = '', tally] of this.#groups) addTally(merged.#tallyOf(name), tally);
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
    const known = this.#groups.get(name);
    if (known !== undefined) return known;
    const tally = { keys: 0, bytes: 0, recordBytes: 0 };
    this.#groups.set(name, tally);
    return tally;
  }

  /**
   * @param prefix the name of the total
   * @param depth how deep the groups are; at 0 there is only the total
   */
  usage(of: Exclude<Usage['of'], 'key'>, prefix: Uint8Array, depth: number): Usage {
    const total = { keys: 0, bytes: 0, recordBytes: 0 };
    const rows: UsageRow[] = [];
    for (const [name, tally] of this.#groups) {
      addTally(total, tally);
      // Like files in the directory that `du` is asked about, keys below no further prefix are only in the total.
      if (name === undefined && of === 'prefix') continue;
      rows.push(this.#row(name === undefined ? undefined : Buffer.from(name, 'latin1'), tally));
    }
    const totalRow = this.#row(prefix, total);
    if (depth === 0) return { of, rows: [totalRow] };
    return { of, rows: rows.toSorted((a, b) => sizeOf(b) - sizeOf(a)), total: totalRow };
  }

  #row(name: Uint8Array | undefined, { keys, bytes, recordBytes }: Tally): UsageRow {
    return { name, keys, bytes, ...(this.#hasHistory && { historyBytes: recordBytes - bytes }) };
  }
}

function addTally(sum: Tally, { keys, bytes, recordBytes }: Tally): void {
  sum.keys += keys;
  sum.bytes += bytes;
  sum.recordBytes += recordBytes;
}

const sizeOf = ({ bytes = 0, historyBytes = 0 }: UsageRow): number => bytes + historyBytes;
