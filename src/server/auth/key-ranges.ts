import { compareBytes, type KeyRange } from '../../base/index.ts';
import { partitionPoint } from '../../base/collections/partition-point.ts';

/** The keys from `begin` (inclusive) to `end` (exclusive); without `end`, all keys from `begin` on. */
interface Interval {
  readonly begin: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/** A set of keys, built from ranges. Overlapping and adjacent ranges are merged. */
export class KeyRanges {
  /** Disjoint and in ascending order. */
  readonly #intervals: readonly Interval[];

  constructor(ranges: readonly KeyRange[]) {
    this.#intervals = merged(ranges.map(intervalOf).filter(isNotEmpty));
  }

  /**
   * Whether the set contains the whole range. If the range ends before it begins, only its first key is checked. etcd
   * may answer differently for such an inverted range, because its result depends on the shape of its interval tree.
   * For all other ranges, the result equals etcd's.
   */
  covers(key: Uint8Array, rangeEnd: Uint8Array): boolean {
    const interval = this.#lastFrom(key);
    if (interval === undefined || !endsAfter(interval, key)) return false;
    if (rangeEnd.length === 0) return true;
    const { end } = intervalOf({ key, range_end: rangeEnd });
    return interval.end === undefined || (end !== undefined && compareBytes(end, interval.end) <= 0);
  }

  /** Returns the last interval that begins at or before the key. */
  #lastFrom(key: Uint8Array): Interval | undefined {
    const intervals = this.#intervals;
    const next = partitionPoint(intervals.length, (at) => compareBytes(intervals[at]?.begin ?? key, key) <= 0);
    return intervals[next - 1];
  }
}

function intervalOf({ key, range_end: rangeEnd }: KeyRange): Interval {
  if (rangeEnd.length === 0) return { begin: key, end: followerOf(key) };
  if (rangeEnd.length === 1 && rangeEnd[0] === 0) return { begin: key, end: undefined };
  return { begin: key, end: rangeEnd };
}

/** Returns the smallest key that is greater than `key`. */
function followerOf(key: Uint8Array): Uint8Array {
  const follower = new Uint8Array(key.length + 1);
  follower.set(key);
  return follower;
}

const endsAfter = ({ end }: Interval, key: Uint8Array): boolean => end === undefined || compareBytes(key, end) < 0;

/** Ignores permissions for an empty key, which an old database may contain. They permit nothing. */
const isNotEmpty = (interval: Interval): boolean => interval.begin.length > 0 && endsAfter(interval, interval.begin);

function merged(intervals: Interval[]): Interval[] {
  const result: Interval[] = [];
  for (const interval of intervals.toSorted((a, b) => compareBytes(a.begin, b.begin))) {
    const last = result.at(-1);
    if (last === undefined || (last.end !== undefined && compareBytes(last.end, interval.begin) < 0)) {
      result.push(interval);
    } else {
      result[result.length - 1] = { begin: last.begin, end: laterEnd(last.end, interval.end) };
    }
  }
  return result;
}

function laterEnd(a: Uint8Array | undefined, b: Uint8Array | undefined): Uint8Array | undefined {
  if (a === undefined || b === undefined) return undefined;
  return compareBytes(a, b) < 0 ? b : a;
}
