import { untilAnswered } from '../client/concurrency/index.ts';
import { within } from '../client/index.ts';
import { type KeyPages, type PagesRequest, readPages } from '../client/pages/pages.ts';
import { readAhead } from '../client/pages/read-ahead.ts';
import { streamSnapshot } from '../operations/backup/stream.ts';
import {
  type Init,
  type KeyValue,
  type RangeRequest,
  type RangeResponse,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from '../protocol/wire/index.ts';
import type { PackedKeyValues, PackedRange } from '../protocol/wire/packed-range.ts';
import { BOOLEAN, CALL, COUNT, int64, oneOf, REVISION, type Rule, type Rules } from './check.ts';
import type { Connection } from './connection.ts';
import type { WireRange } from './keys.ts';
import type { CallOptions, ListOptions } from './options.ts';

const SORT_TARGETS = {
  key: SortTarget.KEY,
  value: SortTarget.VALUE,
  version: SortTarget.VERSION,
  createRevision: SortTarget.CREATE,
  modRevision: SortTarget.MOD,
};
/**
 * If the `limit` of a list call is at most this number of keys, the keys are read in one request instead of in pages.
 */
const MAX_UNPAGED_KEYS = 100;
const READ_AHEAD_MEMORY_BYTES = 16 * 1024 * 1024;
/** The rule for `maxModRevision` and `maxCreateRevision`. It rejects 0, because etcd would treat 0 as "no maximum". */
const MAXIMUM: Rule = ['a bigint of at least 1', (value) => REVISION[1](value) && Number(value) > 0];

export const READ: Rules = { ...CALL, revision: REVISION, serializable: BOOLEAN };
export const SELECTION: Rules = {
  revision: REVISION,
  serializable: BOOLEAN,
  limit: COUNT,
  sortBy: oneOf(...Object.keys(SORT_TARGETS)),
  order: oneOf('ascending', 'descending'),
  minModRevision: REVISION,
  maxModRevision: MAXIMUM,
  minCreateRevision: REVISION,
  maxCreateRevision: MAXIMUM,
};
export const LIST: Rules = { ...CALL, ...SELECTION };

export function rangeRequest({ key, range_end }: WireRange, options: ListOptions): Init<RangeRequest> {
  const { sortBy = 'key', order } = options;
  const request: Partial<RangeRequest> = { key };
  if (range_end) request.range_end = range_end;
  if (options.revision) request.revision = int64(options.revision);
  if (options.serializable) request.serializable = true;
  if (options.limit) request.limit = BigInt(options.limit);
  if (options.minModRevision) request.min_mod_revision = int64(options.minModRevision);
  if (options.maxModRevision) request.max_mod_revision = int64(options.maxModRevision);
  if (options.minCreateRevision) request.min_create_revision = int64(options.minCreateRevision);
  if (options.maxCreateRevision) request.max_create_revision = int64(options.maxCreateRevision);
  if (sortBy !== 'key' || order === 'descending') {
    request.sort_target = SORT_TARGETS[sortBy];
    request.sort_order = order === 'descending' ? SortOrder.DESCEND : SortOrder.ASCEND;
  }
  return request;
}

export const read = (
  connection: Connection,
  request: Init<RangeRequest>,
  options: CallOptions,
): Promise<RangeResponse> =>
  connection.call({ method: 'KV/Range', key: request.key }, options, ({ kv }, bounds) => kv.range(request, bounds));

export type Pages = KeyPages<PackedKeyValues>;

/**
 * Fetches pages ahead of a slow consumer. Otherwise the revision that is being read could be compacted before the last
 * page.
 */
export const prefetched = (pages: AsyncIterable<PackedKeyValues>): AsyncIterable<PackedKeyValues> =>
  readAhead(pages, { memoryBytes: READ_AHEAD_MEMORY_BYTES });

const sendPage = (connection: Connection, page: Init<RangeRequest>, options: CallOptions): Promise<PackedRange> =>
  connection.send({ method: 'KV/Range', key: page.key }, options, ({ kv }, bounds) => kv.packedRange(page, bounds));

/** @throws ClientError */
export const pagesOf = (connection: Connection, request: PagesRequest, options: CallOptions): Promise<Pages> =>
  readPages((page) => sendPage(connection, page, options), request);

/**
 * Like `pagesOf`, but the timeout limits only the first page. The later pages are part of a running watch, so they
 * wait through an outage until the signal fires.
 * @throws ClientError
 */
export async function lastingPagesOf(connection: Connection, range: WireRange, options: CallOptions): Promise<Pages> {
  const unlimited = { ...options, timeoutMs: Number.POSITIVE_INFINITY };
  let hasFirstPage = false;
  const pages = await readPages(
    (page) =>
      hasFirstPage
        ? untilAnswered(() => sendPage(connection, page, unlimited), connection.bounds(unlimited))
        : sendPage(connection, page, options),
    range,
  );
  hasFirstPage = true;
  return pages;
}

/**
 * Yields the result of a range request in pages.
 * @param onRevision receives the revision at which the range is read
 * @throws ClientError, EtcdError
 */
export async function* readAll(
  connection: Connection,
  request: Init<RangeRequest>,
  options: CallOptions,
  onRevision?: (revision: bigint) => void,
): AsyncGenerator<readonly KeyValue[], undefined, undefined> {
  const { limit, ...unlimited } = request;
  let left = Number(limit ?? Number.POSITIVE_INFINITY);
  const filters = [
    request.min_mod_revision,
    request.max_mod_revision,
    request.min_create_revision,
    request.max_create_revision,
  ];
  // Use a single request for a small limit, and also for a sorted or filtered read. To sort or filter, etcd reads the
  // whole range, and would do so again for every page.
  if (left <= MAX_UNPAGED_KEYS || request.sort_order !== undefined || filters.some(Boolean)) {
    const { header, kvs } = await read(connection, request, options);
    onRevision?.(request.revision ?? header?.revision ?? 0n);
    yield kvs;
    return;
  }
  const { revision, pages } = await pagesOf(connection, unlimited, options);
  onRevision?.(revision);
  for await (const kvs of prefetched(firstPages(pages, left))) {
    yield [...kvs].slice(0, left);
    left -= kvs.length;
  }
}

async function* firstPages(pages: AsyncIterable<PackedKeyValues>, keys: number): AsyncIterable<PackedKeyValues> {
  let count = 0;
  for await (const kvs of pages) {
    yield kvs;
    count += kvs.length;
    if (count >= keys) return;
  }
}

/**
 * Yields the chunks of a snapshot. The timeout applies to each chunk. The caller closes the stream by aborting the
 * signal.
 */
export async function* readSnapshot(
  connection: Connection,
  options: CallOptions & { readonly signal: AbortSignal },
): AsyncGenerator<readonly Uint8Array[], undefined, undefined> {
  const chunks = streamSnapshot(connection.client, { bounds: { signal: options.signal } }, 'library-stream');
  for (;;) {
    const chunk = await within(chunks.next(), connection.bounds(options));
    if (chunk.done) return;
    yield [chunk.value];
  }
}
