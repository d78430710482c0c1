/**
 * Reads a range in which the caller needs only some keys, such as the first key of each folder. It reads through small
 * folders and skips large folders, whichever costs etcd less.
 */
import { compareBytes, equalBytes, type KeyRange } from '../../base/index.ts';
import { PageFailures } from '../../client/pages/page-failures.ts';
import {
  fromSameCluster,
  keyAfter,
  type PageOfKeys,
  partsOf,
  type ReadRange,
  readPage,
  sizeOf,
} from '../../client/pages/pages.ts';
import { isBeforeEnd, RangeWindows } from '../../client/pages/range-windows.ts';
import { RoundTrip } from '../../client/pages/round-trip.ts';
import type { KeyValue, ResponseHeader } from '../../protocol/wire/index.ts';
import { ScanPace, SHORT_PAGE_KEYS } from './scan-pace.ts';

export interface ScanOptions {
  readonly range: KeyRange;
  /** 0: the latest. */
  readonly revision: bigint;
  /** Returns the range end up to which the keys after `key` are not needed, or undefined if the next key is needed. */
  readonly skipUntil: ((key: Uint8Array) => Uint8Array | undefined) | undefined;
  /** Whether to count the skipped keys, which may cost a request for each page. */
  readonly counts?: boolean;
  /** Whether the next page is to have values. By default, no page has values. It excludes `counts`. */
  readonly wantsValues?: (() => boolean) | undefined;
  /** Measures the latency of `read`. The higher the latency, the larger the folders that are read through. */
  readonly roundTrip?: RoundTrip | undefined;
}

/** A needed key, together with the keys after it that are not needed. */
export interface Run {
  readonly first: KeyValue;
  /** The result of `skipUntil` for the first key. */
  readonly end: Uint8Array | undefined;
  /** Without `counts`, this is only an estimate for the last run of a page. */
  keys: number;
}

export interface ScanPage {
  /** The header of the first response. */
  readonly header: ResponseHeader | undefined;
  readonly revision: bigint;
  readonly runs: readonly Run[];
  readonly hasValues: boolean;
}

/** The server counts this many keys in about the time of one request. */
const FEW_KEYS = 5000;
/** If at most this many pages or large folders remain, a narrower window saves less than it costs. */
const FEW_PAGES = 4;
const MIN_WINDOW_KEYS = 1000;
/** A longer response is yielded as several pages, so that its keys are not all decoded at once. */
const BATCH = { runs: 8192, bytes: 16 * 1024 * 1024 };
/** The size that is assumed for a value that could not be read. */
const UNKNOWN_PAIR_BYTES = 64 * 1024;

type Page = Awaited<ReturnType<ReadRange<PageOfKeys>>> & { readonly end: Uint8Array; readonly hasValues: boolean };

/**
 * Yields the runs in key order, all at one revision. There is at least one page, and pages may be empty.
 * @throws the errors of `read`
 */
export const skipScan = (read: ReadRange<PageOfKeys>, options: ScanOptions): AsyncGenerator<ScanPage, undefined> =>
  new Scan(read, options).pages();

class Scan {
  readonly #options: ScanOptions;
  readonly #roundTrip: RoundTrip;
  readonly #pace: ScanPace;
  readonly #failures = new PageFailures();
  #read: ReadRange<PageOfKeys>;
  #revision: bigint;
  #windows: RangeWindows | undefined;
  /** At most this many keys of the range follow the last page. */
  #remaining = 0;

  constructor(read: ReadRange<PageOfKeys>, options: ScanOptions) {
    this.#read = read;
    this.#options = options;
    this.#revision = options.revision;
    this.#roundTrip = options.roundTrip ?? new RoundTrip();
    this.#pace = new ScanPace(this.#roundTrip, options.skipUntil === undefined);
  }

  async *pages(): AsyncGenerator<ScanPage, undefined> {
    let page: Page | undefined = await this.#readPage(this.#options.range, SHORT_PAGE_KEYS);
    const { header } = page;
    this.#revision ||= header?.revision ?? 0n;
    this.#read = fromSameCluster(this.#read, header);
    while (page !== undefined) {
      const common = { header, revision: this.#revision, hasValues: page.hasValues };
      const runs: Run[] = [];
      let yieldedRuns = 0;
      let batchBytes = 0;
      for await (const part of partsOf(page.kvs)) {
        for (const kv of part) {
          this.#add(kv, runs);
          batchBytes += kv.value.length;
          if (runs.length <= BATCH.runs && batchBytes <= BATCH.bytes) continue;
          batchBytes = 0;
          yieldedRuns += runs.length - 1;
          yield { ...common, runs: runs.splice(0, runs.length - 1) };
        }
      }
      const current: Page = page;
      const last = runs.at(-1);
      const readNext = (): Promise<Page | undefined> => this.#readAfter(current, last, yieldedRuns + runs.length);
      // After a short page, the caller first decides about the values of the next page, which may be much longer.
      const next = this.#options.wantsValues && current.kvs.length < FEW_KEYS ? undefined : readNext();
      // Prevents an unhandled rejection if the caller stops reading.
      next?.catch(() => undefined);
      // The keys of the last run are counted together with the next page.
      if (this.#options.counts && last?.end !== undefined) await next;
      yield { ...common, runs };
      page = await (next ?? readNext());
    }
  }

  #add(kv: KeyValue, runs: Run[]): void {
    this.#windows ??= new RangeWindows(kv.key, this.#options.range.range_end);
    const run = runs.at(-1);
    if (run?.end !== undefined && isBeforeEnd(kv.key, run.end)) run.keys++;
    else runs.push({ first: kv, end: this.#options.skipUntil?.(kv.key), keys: 1 });
  }

  /** Reads the page after the last run, and adds the skipped keys to that run if they are counted. */
  async #readAfter(page: Page, last: Run | undefined, runs: number): Promise<Page | undefined> {
    const { range_end: rangeEnd } = this.#options.range;
    const { counts } = this.#options;
    if (!page.more && equalBytes(page.end, rangeEnd)) return undefined;
    const after = last && earlierEnd(last.end ?? keyAfter(last.first.key), rangeEnd);
    const isCut = after !== undefined && (page.more || endsBefore(page.end, after));
    const key = isCut ? after : page.end;
    const open = isCut && last?.end !== undefined ? last : undefined;
    const unread = Number(page.count) - page.kvs.length;
    const ended = { runs: runs - (open ? 1 : 0), keys: page.kvs.length - (open?.keys ?? 0) };
    this.#pace.passed(ended.runs, ended.keys);
    if (!endsBefore(key, rangeEnd)) {
      if (open !== undefined && counts) await this.#countSkipped(open, page, key);
      return undefined;
    }
    // A long page that ends in a large folder is a sign of more large folders.
    const endsInLargeRun = open !== undefined && open.keys > Math.max(SHORT_PAGE_KEYS, 2 * ended.keys);
    const sample = last === undefined || page.hasValues ? undefined : () => this.#sizeOf(last.first.key);
    const limit = endsInLargeRun ? SHORT_PAGE_KEYS : await this.#pace.nextLimit(sample);
    this.#windows?.record(
      after,
      Math.max(page.kvs.length, Math.min(this.#pace.keysPerRun, MIN_WINDOW_KEYS)),
      page.count,
    );
    this.#remaining = equalBytes(page.end, rangeEnd) ? unread : this.#remaining - page.kvs.length;
    const range_end = this.#windowEnd(key, limit, page.end, unread);
    const reading = this.#readPage({ key, range_end }, limit);
    if (open === undefined) return reading;
    const setsPace = ended.runs === 0 || endsInLargeRun;
    // If both pages have the same range end, their counts differ by the number of keys between them.
    if (equalBytes(range_end, page.end)) open.keys += unread - Number((await reading).count);
    else if (counts || (setsPace && !this.#pace.isSkipping))
      await Promise.all([reading, this.#countSkipped(open, page, key)]);
    else if (setsPace) open.keys += unread;
    if (setsPace) this.#pace.passed(1, open.keys);
    return reading;
  }

  /**
   * Chooses the range end of the page that begins at `key`. etcd walks all keys up to that end, whatever the limit is.
   * @param unread the number of keys between the last page and `lastEnd`, the end of its window
   */
  #windowEnd(key: Uint8Array, limit: number, lastEnd: Uint8Array, unread: number): Uint8Array {
    const { range_end: rangeEnd } = this.#options.range;
    const { keysPerRun } = this.#pace;
    const few = Math.max(FEW_KEYS, this.#roundTrip.countedKeys, FEW_PAGES * Math.max(limit, keysPerRun));
    if (keysPerRun === 0 || this.#remaining <= few || this.#windows === undefined) return rangeEnd;
    if (unread >= limit && unread <= few && endsBefore(key, lastEnd)) return lastEnd;
    return this.#windows.endFrom(key, Math.max(limit, MIN_WINDOW_KEYS));
  }

  async #countSkipped(run: Run, page: Page, range_end: Uint8Array): Promise<void> {
    const request = { key: run.first.key, range_end, revision: this.#revision, count_only: true };
    if (equalBytes(page.end, range_end)) run.keys += Number(page.count) - page.kvs.length;
    else run.keys = Number((await this.#read(request)).count);
  }

  async #readPage(range: KeyRange, limit: number): Promise<Page> {
    const hasValues = this.#options.wantsValues?.() ?? false;
    const request = { ...range, revision: this.#revision, keys_only: !hasValues };
    const { response, end } = await readPage(this.#read, request, limit, this.#failures);
    if (hasValues && response.kvs.length > 0) this.#pace.measured(sizeOf(response.kvs) / response.kvs.length);
    return { ...response, end, hasValues };
  }

  /** A value may exceed the user's size limit. Any other cause of a failure also fails the next page. */
  #sizeOf(key: Uint8Array): Promise<number> {
    return this.#read({ key, revision: this.#revision }).then(
      ({ kvs }) => sizeOf(kvs),
      () => UNKNOWN_PAIR_BYTES,
    );
  }
}

/** Compares two range ends. A single zero byte means "no end", so it sorts last. */
const endsBefore = (a: Uint8Array, b: Uint8Array): boolean =>
  compareBytes(a, Uint8Array.of(0)) > 0 && isBeforeEnd(a, b);

const earlierEnd = (a: Uint8Array, b: Uint8Array): Uint8Array => (endsBefore(a, b) ? a : b);
