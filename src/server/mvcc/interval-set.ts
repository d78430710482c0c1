import { compareBytes, concatBytes } from '../../base/index.ts';
import { partitionPoint } from '../../base/collections/partition-point.ts';

/** The keys from `start`, inclusive, to `end`, exclusive. */
interface Interval {
  readonly start: Uint8Array;
  readonly end: Uint8Array;
}

const ZERO = Uint8Array.of(0);

/** A set of keys that is made of ranges. */
export class IntervalSet {
  /** Sorted, without overlapping or adjacent intervals. */
  #merged: Interval[] = [];
  #added: Interval[] = [];

  /**
   * Adds the range of a delete request. Like etcd's check for overlapping operations, this takes the range end
   * literally. A range that ends before its start is therefore empty. That includes an open-ended range, whose end is a
   * zero byte.
   */
  addRange(key: Uint8Array, rangeEnd: Uint8Array): void {
    if (rangeEnd.length === 0) this.#added.push({ start: key, end: concatBytes([key, ZERO]) });
    else if (compareBytes(key, rangeEnd) < 0) this.#added.push({ start: key, end: rangeEnd });
  }

  addAll(other: IntervalSet): void {
    this.#added = [...this.#added, ...other.#merged, ...other.#added];
  }

  has(key: Uint8Array): boolean {
    this.#merge();
    const next = partitionPoint(this.#merged.length, (at) => compareBytes(this.#merged[at]?.start ?? key, key) <= 0);
    const candidate = this.#merged[next - 1];
    return candidate !== undefined && compareBytes(key, candidate.end) < 0;
  }

  /** Runs only before a lookup, so that adding many ranges costs a single sort. */
  #merge(): void {
    if (this.#added.length === 0) return;
    const all = [...this.#merged, ...this.#added].sort((a, b) => compareBytes(a.start, b.start));
    this.#added = [];
    this.#merged = [];
    let last: Interval | undefined;
    for (const interval of all) {
      if (last === undefined || compareBytes(interval.start, last.end) > 0) {
        last = interval;
        this.#merged.push(interval);
      } else if (compareBytes(last.end, interval.end) < 0) {
        last = { start: last.start, end: interval.end };
        this.#merged[this.#merged.length - 1] = last;
      }
    }
  }
}
