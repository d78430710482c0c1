/**
 * Chooses the page sizes of a `skipScan`. A short page skips a folder at the cost of a request. A long page reads
 * through many folders, but before 3.7, etcd loads every value of a page, even if it sends only the keys.
 */
import type { RoundTrip } from '../../client/pages/round-trip.ts';

/** The size of a page whose values may be very large. */
export const SHORT_PAGE_KEYS = 5;
/** A request costs about as much as reading this many keys with small values. */
const KEYS_PER_REQUEST = 256;
/** Loading this many bytes of values costs about as much as reading one more key. */
const BYTES_PER_KEY = 1024;
const GROWTH = 16;
const NEAR_PAGE = { keys: 8192, bytes: 8 * 1024 * 1024 };
/** With values above this size, a few keys are worth a request to a nearby server. */
const LARGE_VALUE_BYTES = 128 * 1024;
const LARGE_VALUES_PAGE = { ...NEAR_PAGE, keys: 8 };
const DISTANT_PAGE = { keys: 32_768, bytes: 32 * 1024 * 1024 };
/** After a sample, the next sample waits for one page for each multiple of this size. Large samples take long. */
const SAMPLE_BYTES_PER_PAGE = 64 * 1024;

/** Returns how many keys can be read for the cost of one request, if each has this size with its value. */
const keysPerRequest = (pairBytes: number, { readKeys }: RoundTrip): number =>
  Math.max(KEYS_PER_REQUEST, readKeys) / (1 + pairBytes / BYTES_PER_KEY);

export class ScanPace {
  /** The average number of keys in the latest runs whose length is known. */
  keysPerRun = 0;
  readonly #roundTrip: RoundTrip;
  readonly #needsAllKeys: boolean;
  /** The runs and keys since the last run that was worth skipping. */
  #runs = 0;
  #keys = 0;
  #pairBytes: number | undefined;
  #pagesUntilSample = 0;

  /** @param needsAllKeys whether the scan never skips, so that a long page loads no value in vain */
  constructor(roundTrip: RoundTrip, needsAllKeys: boolean) {
    this.#needsAllKeys = needsAllKeys;
    this.#roundTrip = roundTrip;
  }

  /** Whether the latest runs were worth a request each. */
  get isSkipping(): boolean {
    return this.#skips(this.#pairBytes ?? 0);
  }

  /** Records runs that have ended, and the number of their keys. */
  passed(runs: number, keys: number): void {
    if (runs === 0) return;
    this.keysPerRun = keys / runs;
    this.#runs = this.isSkipping ? 0 : this.#runs + runs;
    this.#keys = this.isSkipping ? 0 : this.#keys + keys;
  }

  /** Records the size of a recent key with its value. */
  measured(pairBytes: number): void {
    // One small value among large values must not lead to a long page.
    this.#pairBytes = Math.max(pairBytes, (this.#pairBytes ?? 0) / 2);
    this.#pagesUntilSample = Math.floor(pairBytes / SAMPLE_BYTES_PER_PAGE);
  }

  /**
   * Returns the number of keys for the next page.
   * @param sample reads the size of the last key with its value, and never fails. It is undefined if the last page had values.
   */
  async nextLimit(sample: (() => Promise<number>) | undefined): Promise<number> {
    const isFirst = this.#pairBytes === undefined;
    const needsSize = this.#limitFor(0) > SHORT_PAGE_KEYS || this.#skipsForSize;
    const { isDistant } = this.#roundTrip;
    if (sample !== undefined && (needsSize || (isDistant && isFirst)) && this.#pagesUntilSample-- <= 0) {
      const sampling = sample().then((bytes) => this.measured(bytes));
      // With a distant server, the sample travels with the next page, and decides about the page after it.
      if (needsSize && (isFirst || !isDistant)) await sampling;
    }
    return this.#limitFor(this.#pairBytes ?? 0);
  }

  /** Whether the latest runs are skipped only because an earlier value was large. The values may be small by now. */
  get #skipsForSize(): boolean {
    return this.isSkipping && !this.#skips(0);
  }

  #skips(pairBytes: number): boolean {
    return this.keysPerRun > Math.max(2, keysPerRequest(pairBytes, this.#roundTrip));
  }

  #limitFor(pairBytes: number): number {
    if (this.#skips(pairBytes)) return SHORT_PAGE_KEYS;
    const { isDistant } = this.#roundTrip;
    const page = isDistant ? DISTANT_PAGE : pairBytes > LARGE_VALUE_BYTES ? LARGE_VALUES_PAGE : NEAR_PAGE;
    // The next folder may have much larger values, so pages become long only after many names and keys.
    const earned = GROWTH * (isDistant ? Math.max : Math.min)(this.#runs ** 2, this.#keys);
    const limit = Math.floor(Math.min(this.#needsAllKeys ? Infinity : earned, page.keys, page.bytes / pairBytes));
    return limit > Math.max(SHORT_PAGE_KEYS, this.keysPerRun) ? limit : SHORT_PAGE_KEYS;
  }
}
