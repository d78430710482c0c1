/**
 * Reads all keys of a range in pages, at one revision. Use it for every range that may be large, so that neither the
 * server nor the client has to hold the whole response.
 *
 *     const { revision, pages } = await readPages((request) => kv.range(request, bounds()), { key, range_end });
 *     for await (const kvs of pages) …
 *
 * - The keys come in ascending order. The next page is requested while the current page is in use.
 * - The first page has few keys. Later pages are sized from the previous page, to about 1 MiB.
 * - If large values follow small values, a page is much larger than planned. It is used all the same, so that etcd
 *   builds each value once. `kv.packedRange` keeps such a page in a temporary file, and it is yielded in parts.
 * - A page that exceeds the user's or the server's size limit is requested again with fewer keys: see `PageFailures`.
 * - The server's work is linear in the number of keys: see `RangeWindows`.
 * - Every page is a request with its own bounds, and may be answered by another member. If that member has not reached
 *   the revision or belongs to another cluster, the page is requested again.
 * - The iteration throws if the pages contain fewer keys than the first response counted.
 * - From a distant server, pages grow to 4 MB, as long as each page takes only a few round trips.
 * - `pagesAfter` continues after a first response that the caller already has, optionally in larger pages.
 * - If the revision is compacted meanwhile, the iteration throws an error for which `isCompacted` is true. The caller
 *   must then start again at a later revision.
 */
import { advice, atTurnEnd, equalBytes, etcdctl, isError, type KeyRange, nextTurn } from '../../base/index.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import type { Init, KeyValue, RangeRequest, ResponseHeader } from '../../protocol/wire/index.ts';
import { ClientError } from '../errors.ts';
import { UnfinishedResponse } from './packed-call.ts';
import { type Excess, PageFailures } from './page-failures.ts';
import { pause } from '../pause.ts';
import { RangeWindows } from './range-windows.ts';
import { RoundTrip } from './round-trip.ts';
import { failedWith } from '../reasons.ts';

/** The key-value pairs of one page, in ascending order of their keys: an array or a PackedKeyValues. */
export interface PageOfKeys extends Iterable<KeyValue> {
  readonly length: number;
  /** The size of all pairs, if it is known. */
  readonly byteLength?: number;
  at(index: number): KeyValue | undefined;
  /** Yields the pairs as pages of the same type that fit in memory. */
  parts?(): Iterable<PageOfKeys>;
}

/** The answer to a range request: a RangeResponse or a PackedRange. */
interface RangeAnswer<Kvs extends PageOfKeys> {
  readonly header: ResponseHeader | undefined;
  readonly kvs: Kvs;
  readonly more: boolean;
  readonly count: bigint;
}

export interface KeyPages<Kvs extends PageOfKeys = readonly KeyValue[]> {
  /** The header of the first page's response. */
  readonly header: ResponseHeader | undefined;
  /** The revision at which all pages are read. */
  readonly revision: bigint;
  /** The number of keys in the range at that revision. */
  readonly count: bigint;
  /** Can be iterated once. @throws the errors of `read` */
  readonly pages: AsyncIterable<Kvs>;
}

/** Sends a range request. */
export type ReadRange<Kvs extends PageOfKeys = KeyValue[]> = (request: Init<RangeRequest>) => Promise<RangeAnswer<Kvs>>;

/**
 * A range request that is read in pages. It may set `revision`, `serializable` and `keys_only`, but no limit or sort
 * order, because paging relies on key order.
 */
export type PagesRequest = Init<Omit<RangeRequest, 'limit' | 'sort_order' | 'sort_target' | 'count_only'>>;

/** The target maximum size of a page. */
export interface PageSize {
  readonly keys: number;
  readonly bytes: number;
}

/**
 * The first page is small, because the value sizes are still unknown, and etcd accepts values of 1.5 MiB by default.
 */
const FIRST_KEYS = 8;
/** etcd loads one value more than a page has, to see whether more keys follow. Smaller pages would waste too much. */
const MIN_KEYS = 4;
/** The number of keys in a page that is requested again because it got no answer. */
const RETRIED_KEYS = 32n;
/**
 * The default page size. `bytes` is only an estimate from the previous page, and the values may suddenly get larger.
 * `keys` therefore also limits the memory in which the server builds a page.
 */
export const usualSize: PageSize = { keys: 8000, bytes: 1024 * 1024 };
const GROWTH = 8;
/**
 * The key range requested for a page should contain at least this many keys. A narrower range gains nothing, because
 * the server counts this many keys in less time than an extra request takes.
 */
const MIN_WINDOW_KEYS = 1000;
/**
 * Most pages request a narrowed key range (see RangeWindows), but this many final pages request all remaining keys.
 * Near the end, narrowing saves little time and may cost an extra request.
 */
const LAST_PAGES = 4;
/**
 * The maximum page size for a distant server. It is just below a stream's flow-control window, because a larger page
 * would need a second round trip.
 */
const MAX_DISTANT_BYTES = 4_000_000;
/** The maximum number of attempts for a page when it is answered by a member that is behind or in another cluster. */
const MAX_ATTEMPTS = 8;
const RETRY_MS = 10;

/**
 * Reads the first page of a range. All further pages are read at the revision of the first.
 * @throws the errors of `read`
 */
export async function readPages<Kvs extends PageOfKeys = KeyValue[]>(
  read: ReadRange<Kvs>,
  request: PagesRequest,
  size: PageSize = usualSize,
): Promise<KeyPages<Kvs>> {
  const { key = new Uint8Array(0), range_end = new Uint8Array(0) } = request;
  const failures = new PageFailures();
  const first = await readPage(read, { ...request, key, range_end }, FIRST_KEYS, failures);
  return pagesAfter(read, request, { ...first, failures }, size);
}

/** Like `readPages`, for a caller that has already read the first page by sending `request` with `limit`. */
export function pagesAfter<Kvs extends PageOfKeys = KeyValue[]>(
  read: ReadRange<Kvs>,
  request: PagesRequest,
  first: FirstPage<Kvs>,
  size: PageSize = usualSize,
): KeyPages<Kvs> {
  const { header, count } = first.response;
  const asked = request.revision ?? 0n;
  const revision = asked > 0n ? asked : (header?.revision ?? 0n);
  const end = request.range_end ?? new Uint8Array(0);
  return { header, revision, count, pages: followPages(read, { ...request, revision }, { ...first, end }, size) };
}

/** Yields the keys of the pages one by one. */
export async function* eachKey(pages: AsyncIterable<Iterable<KeyValue>>): AsyncGenerator<KeyValue, undefined> {
  for await (const kvs of pages) yield* kvs;
}

/** Whether a read failed because the history is compacted beyond its revision. */
export const isCompacted = (error: unknown): boolean =>
  error instanceof ClientError &&
  // etcd's gRPC proxy passes the message on, but not the code.
  (error.code === StatusCode.OutOfRange || error.code === StatusCode.Unknown) &&
  failedWith(error, 'compacted');

/** Whether a read failed because the member has not reached its revision. */
export const isFutureRevision = (error: unknown): boolean => failedWith(error, 'future-revision');

/** Whether a request was sent, but not answered in time. */
export const isLate = (error: unknown): boolean =>
  error instanceof ClientError && error.code === StatusCode.DeadlineExceeded && error.obstacle === undefined;

export interface FirstPage<Kvs extends PageOfKeys = KeyValue[]> {
  readonly response: RangeAnswer<Kvs>;
  /** The number of keys that was asked for. */
  readonly limit: number;
  /** The failures before this page was received. */
  readonly failures?: PageFailures;
}

interface Page<Kvs extends PageOfKeys> extends FirstPage<Kvs> {
  /** The end of the range that was asked for. */
  readonly end: Uint8Array;
}

async function* followPages<Kvs extends PageOfKeys = KeyValue[]>(
  read: ReadRange<Kvs>,
  request: PagesRequest,
  first: Page<Kvs>,
  size: PageSize,
): AsyncGenerator<Kvs, undefined, undefined> {
  const windows = new RangeWindows(first.response.kvs.at(0)?.key ?? first.end, first.end);
  const roundTrip = new RoundTrip();
  const readNext = roundTrip.timed(fromSameCluster(read, first.response.header));
  const { failures = new PageFailures() } = first;
  let remaining = Number(first.response.count);
  const readAfter = (previous: Page<Kvs>): Promise<Page<Kvs>> | undefined => {
    const { kvs, more, count } = previous.response;
    const last = kvs.at(-1);
    const after = last && keyAfter(last.key);
    remaining -= kvs.length;
    if (!(more && after) && equalBytes(previous.end, first.end)) return undefined;
    const key = more && after ? after : previous.end;
    const limit = failures.limit(nextLimit(previous, size, roundTrip.growth));
    const wanted = Math.max(limit, MIN_WINDOW_KEYS, roundTrip.countedKeys);
    windows.record(after, kvs.length, count);
    const range_end = remaining <= LAST_PAGES * wanted ? first.end : windows.endFrom(key, wanted);
    return readPage(readNext, { ...request, key, range_end }, limit, failures, remaining);
  };
  let page = first;
  for (;;) {
    const next = readAfter(page);
    // Prevents an unhandled rejection if the caller stops reading. If the caller continues, `await next` still throws
    // the error.
    next?.catch(() => undefined);
    // Yield to the event loop, so that the request for the next page is sent before the caller starts to process this
    // page.
    if (next !== undefined && roundTrip.isDistant) await new Promise<void>(atTurnEnd);
    yield* partsOf(page.response.kvs);
    if (next === undefined) break;
    page = await next;
  }
  const { count } = first.response;
  if (remaining > 0) throw membersDiffer(`the server sent ${Number(count) - remaining} of ${count} keys`);
}

/** Yields a page in parts that fit in memory. Afterwards, only the parts may be read. */
export async function* partsOf<Kvs extends PageOfKeys>(kvs: Kvs): AsyncGenerator<Kvs, undefined> {
  for (const part of kvs.parts?.() ?? [kvs]) {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the parts have the type of their page
    yield part as Kvs;
    // The next page, signals and the output must not wait until a whole temporary file has been processed.
    if (part !== kvs) await nextTurn();
  }
}

/**
 * Retries a page if the response comes from a member that is behind or belongs to another cluster. This can happen
 * because a proxy may send each request to any member.
 */
export const fromSameCluster =
  <Kvs extends PageOfKeys>(read: ReadRange<Kvs>, first: ResponseHeader | undefined): ReadRange<Kvs> =>
  async (request) => {
    for (let attempt = 1; ; attempt++) {
      try {
        const response = await read(request);
        if (response.header?.cluster_id === first?.cluster_id) return response;
      } catch (error) {
        if (!isFutureRevision(error) || attempt === MAX_ATTEMPTS) throw error;
      }
      if (attempt === MAX_ATTEMPTS) throw membersDiffer('the pages of the range came from different clusters');
      await pause(attempt * RETRY_MS, {});
    }
  };

const membersDiffer = (message: string): ClientError =>
  new ClientError('rpc', message, {
    explanations: [
      {
        cause: 'the cluster was restored meanwhile, or its members differ',
        hint: advice`compare the members: ${etcdctl`doctor --hash`}`,
      },
    ],
  });

/**
 * Requests a page, with fewer keys if the response is too large.
 * @param failures is shared by all pages of a range
 * @param remaining the number of keys that the range still has, if it is known
 */
export async function readPage<Kvs extends PageOfKeys>(
  read: ReadRange<Kvs>,
  request: PagesRequest & KeyRange,
  wanted: number,
  failures: PageFailures,
  remaining = wanted,
): Promise<Page<Kvs>> {
  for (;;) {
    const limit = failures.limit(wanted);
    const keys = Math.max(1, Math.min(limit, remaining));
    try {
      const response = await read({ ...request, limit: BigInt(limit) });
      const { kvs, more } = response;
      // `read` got no answer at first, and has sent a `retriedPage`.
      if (more && kvs.length < limit && limit > FIRST_KEYS) failures.failed(keys);
      failures.received(kvs.length, sizeOf(kvs));
      return { response, limit, end: request.range_end };
    } catch (error) {
      if (limit === 1 || !isTooLarge(error)) throw error;
      failures.failed(keys, excessOf(error));
    }
  }
}

/**
 * Returns the request to send after a page got no answer. The size of the page may have been the cause, and a member
 * may still be building it.
 */
export const retriedPage = (page: Init<RangeRequest>, limit = RETRIED_KEYS): Init<RangeRequest> =>
  (page.limit ?? 0n) > limit ? { ...page, limit } : page;

/** Whether a response exceeded the server's send limit or the client's receive limit, or was too large to arrive in time. */
export function isTooLarge(error: unknown): error is Error {
  // The mirror wraps its errors, to name the cluster.
  if (!(error instanceof ClientError)) return isError(error) && isTooLarge(error.cause);
  if (error instanceof UnfinishedResponse) return true;
  return error.code === StatusCode.ResourceExhausted && failedWith(error, 'send-limit', 'receive-limit');
}

/** Reads the sizes from gRPC's message, which ends with `larger than max (9 vs. 8)`. */
export function excessOf({ message }: Error): Excess | undefined {
  const [, bytes = 0, maxBytes = 0] = /\((\d+) vs\. (\d+)\)/.exec(message)?.map(Number) ?? [];
  return maxBytes > 0 && bytes > maxBytes ? { bytes, maxBytes } : undefined;
}

/**
 * Returns how many keys to request for the next page, assuming that its entries are as large as those of the last page.
 * @param growth for a distant server, the next page may be this many times as large as the last page, even beyond
 * `size.bytes`
 */
function nextLimit({ response: { kvs }, limit }: Page<PageOfKeys>, size: PageSize, growth: number): number {
  if (kvs.length === 0) return limit;
  const lastBytes = Math.max(1, sizeOf(kvs));
  const bytes = Math.max(size.bytes, Math.min(lastBytes * growth, MAX_DISTANT_BYTES));
  const fitting = Math.floor((bytes * kvs.length) / lastBytes);
  return Math.max(1, Math.min(Math.max(fitting, MIN_KEYS), limit * GROWTH, size.keys));
}

/** Returns the size of all pairs in bytes. */
export function sizeOf(kvs: PageOfKeys): number {
  if (kvs.byteLength !== undefined) return kvs.byteLength;
  let bytes = 0;
  for (const { key, value } of kvs) bytes += key.length + value.length;
  return bytes;
}

/** Returns the next key in byte order. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
