import { assert } from '../assert.ts';
import { collectGarbage } from '../process/garbage.ts';
import { mergeRuns } from './merge-runs.ts';

/** Texts are sorted in runs of this many items, so that the texts of a long list are never in memory together. */
const RUN_ITEMS = 32_768;

const compareTexts = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

/** A read-only list that creates each item when it is read, so that a million items do not need a million objects. */
export class List<Item> implements Iterable<Item> {
  readonly length: number;
  readonly #read: (position: number) => Item;
  /** For each item of the list, the position to pass to `#read`. If undefined, the positions are 0, 1, 2 and so on. */
  readonly #positions: Uint32Array | undefined;

  constructor(read: (position: number) => Item, positions: number | Uint32Array) {
    this.#read = read;
    this.#positions = typeof positions === 'number' ? undefined : positions;
    this.length = typeof positions === 'number' ? positions : positions.length;
  }

  static of<Item>(items: readonly Item[]): List<Item> {
    return new List((at) => {
      const item = items[at];
      assert(item !== undefined, 'the list has the item');
      return item;
    }, items.length);
  }

  at(index: number): Item | undefined {
    return index >= 0 && index < this.length ? this.#item(index) : undefined;
  }

  *[Symbol.iterator](): Generator<Item, undefined> {
    for (let index = 0; index < this.length; index++) yield this.#item(index);
  }

  /** Calls `convert` each time that an item is read. */
  map<Other>(convert: (item: Item) => Other): List<Other> {
    return new List((position) => convert(this.#read(position)), this.#positions ?? this.length);
  }

  filter(isKept: (item: Item) => boolean): List<Item> {
    const kept = new Uint32Array(this.length);
    let count = 0;
    for (let index = 0; index < this.length; index++)
      if (isKept(this.#item(index))) kept[count++] = this.#position(index);
    return count === this.length ? this : new List(this.#read, kept.slice(0, count));
  }

  slice(start: number, end = this.length): List<Item> {
    const length = Math.max(0, Math.min(end, this.length) - start);
    return new List(
      this.#read,
      new Uint32Array(length).map((_, index) => this.#position(start + index)),
    );
  }

  /** Returns the items with these indexes, in the order of the indexes. */
  pick(indexes: Uint32Array): List<Item> {
    return new List(
      this.#read,
      indexes.map((index) => this.#position(index)),
    );
  }

  /** Sorts in ascending order. Items with equal ranks keep their order. */
  sortedByText(rankOf: (item: Item) => string, runItems = RUN_ITEMS): List<Item> {
    if (this.#isSortedBy(rankOf)) return this;
    const runs: List<Item>[] = [];
    for (let start = 0; start < this.length; start += runItems) {
      const run = this.slice(start, start + runItems);
      const ranks = Array.from(run, (item) => rankOf(item));
      runs.push(run.#sorted((a, b) => compareTexts(ranks[a] ?? '', ranks[b] ?? '')));
    }
    if (runs.length === 1) return runs[0] ?? this;
    const positions = new Uint32Array(this.length);
    const ranked = runs.map(
      (run) => new List((position) => ({ position, rank: rankOf(this.#read(position)) }), run.#positions ?? 0),
    );
    let count = 0;
    for (const { position } of mergeRuns(ranked, ({ rank }) => rank)) positions[count++] = position;
    return new List(this.#read, positions);
  }

  /** Like `sortedByText`, for ranks that are signed 64-bit integers. */
  sortedByInt64(rankOf: (item: Item) => bigint): List<Item> {
    if (this.#isSortedBy(rankOf)) return this;
    if (this.length > RUN_ITEMS) collectGarbage();
    // The ranks are stored as bytes and compared in halves, because a million bigints would take about 100 MB.
    const ranks = new DataView(new ArrayBuffer(8 * this.length));
    for (let index = 0; index < this.length; index++) ranks.setBigInt64(8 * index, rankOf(this.#item(index)));
    return this.#sorted(
      (a, b) =>
        ranks.getInt32(8 * a) - ranks.getInt32(8 * b) || ranks.getUint32(8 * a + 4) - ranks.getUint32(8 * b + 4),
    );
  }

  #sorted(compareAt: (first: number, second: number) => number): List<Item> {
    return this.pick(new Uint32Array(this.length).map((_, index) => index).toSorted(compareAt));
  }

  /**
   * Whether the list is already sorted, as lists of keys usually are. In that case, the ranks of all items need not be
   * held in memory.
   */
  #isSortedBy(rankOf: (item: Item) => string | bigint): boolean {
    let previous: string | bigint | undefined;
    for (const item of this) {
      const rank = rankOf(item);
      if (previous !== undefined && rank < previous) return false;
      previous = rank;
    }
    return true;
  }

  #position(index: number): number {
    return this.#positions?.[index] ?? index;
  }

  #item(index: number): Item {
    return this.#read(this.#position(index));
  }
}
