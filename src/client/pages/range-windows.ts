import { compareBytes } from '../../base/index.ts';

/** Where a page ended, and how many keys it had. */
interface Mark {
  readonly key: Uint8Array;
  readonly keys: number;
}

/**
 * If the key range requested for a page contains less than this fraction of the wanted number of keys, the next page
 * requests a wider range.
 */
const MIN_FILL = 0.25;
/** Each page's key range is made wider than estimated by this factor, so that most pages are full. */
const MARGIN = 1.2;
/**
 * The factor by which a page's key range is widened to cross a very large gap between keys. It applies once a range as
 * wide as all earlier pages together has held too few keys.
 */
const GAP_GROWTH = 15n;
const MAX_MISSES = 32;
/**
 * The estimated end key of a page is shortened, to keep requests small. It keeps this many bytes, counted from the
 * first byte in which it differs from the start key.
 */
const PRECISION_BYTES = 24;

/**
 * Chooses the range end of each page. etcd counts all keys up to the range end, whatever the limit is. If every page
 * used the real range end, the total time would be quadratic.
 *
 * Each page therefore requests a narrower range, called a window. Keys are treated as numbers, and the next window is
 * as wide as the last pages were. After a window with few keys, the next is as wide as the last 2, 4, 8 … pages
 * together, so that a gap between keys is crossed quickly. A wrong estimate only costs time, because the caller always
 * continues where the last response ended.
 */
export class RangeWindows {
  readonly #rangeEnd: Uint8Array;
  readonly #marks: Mark[];
  #wanted = 0;
  #misses = 0;

  constructor(firstKey: Uint8Array, rangeEnd: Uint8Array) {
    this.#rangeEnd = rangeEnd;
    // The key is copied, because it may be a view of a whole page.
    this.#marks = [{ key: Uint8Array.from(firstKey), keys: 1 }];
  }

  /**
   * Records the response for a page. It returned `keys` keys, out of `count` keys in the requested range. `next` is the
   * key at which the next page starts.
   */
  record(next: Uint8Array | undefined, keys: number, count: bigint): void {
    if (next !== undefined) this.#marks.push({ key: next, keys });
    this.#misses = count < this.#wanted * MIN_FILL ? this.#misses + 1 : 0;
  }

  /**
   * Returns the end key for a page that begins at `start` and should contain about `wanted` keys. The result never
   * exceeds the end of the whole range.
   */
  endFrom(start: Uint8Array, wanted: number): Uint8Array {
    this.#wanted = wanted;
    if (this.#misses > MAX_MISSES) return this.#rangeEnd;
    const length = Math.max(start.length, ...this.#marks.slice(-3).map(({ key }) => key.length)) + 1;
    const from = toNumber(start, length);
    const width = this.#misses === 0 ? this.#recentWidth(length) : this.#gapWidth(from, length);
    const digits = (from + width + 1n).toString(16).padStart(2 * length, '0');
    if (digits.length > 2 * length) return this.#rangeEnd;
    const exact = Buffer.from(digits, 'hex');
    const end = exact.subarray(0, exact.findIndex((byte, at) => byte !== (start[at] ?? 0)) + PRECISION_BYTES);
    return isBeforeEnd(end, this.#rangeEnd) ? end : this.#rangeEnd;
  }

  /**
   * Estimates how wide the next page's key range must be. Uses whichever of the last two pages has its keys closer
   * together, because the other page may span a gap without keys.
   */
  #recentWidth(length: number): bigint {
    const recent = this.#marks.slice(-3);
    const [first = 0n, second = first] = recent.slice(1).map(({ key, keys }, at) => {
      const span = toNumber(key, length) - toNumber(recent[at]?.key ?? key, length);
      return (span * BigInt(Math.ceil(this.#wanted * MARGIN))) / BigInt(keys);
    });
    return first < second ? first : second;
  }

  #gapWidth(from: bigint, length: number): bigint {
    const pages = 2 ** (this.#misses - 1);
    const [mark] = this.#marks.slice(-1 - pages);
    const span = mark === undefined ? from : from - toNumber(mark.key, length);
    return pages > this.#marks.length ? span * GAP_GROWTH : span;
  }
}

/** Whether a key is below a range end. A range end of a single zero byte means "up to the last key". */
export const isBeforeEnd = (key: Uint8Array, end: Uint8Array): boolean =>
  (end.length === 1 && end[0] === 0) || compareBytes(key, end) < 0;

/** Reads a key as a big-endian number of `length` bytes, cut or padded with zeros. */
const toNumber = (key: Uint8Array, length: number): bigint =>
  BigInt(`0x${Buffer.concat([key], length).toString('hex')}`);
