import { NO_BYTES } from '../../base/index.ts';
import {
  type KeyValue,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type RangeResponse,
} from '../../protocol/wire/index.ts';
import type { Segment } from './history/segment.ts';
import type { KeyValueReader } from '../../storage/schema/index.ts';
import { type ReadView, boundAt } from './read-view.ts';
import { sortKeyValues } from './range-sort.ts';
import { headerAt } from './response-header.ts';
import { StoredRecords } from './stored-range.ts';

/**
 * Executes a range request as etcd 3.7 does. `count` is the number of all keys in the range, regardless of the limit
 * and the filters. With `keys_only`, the lease is omitted unless the keys are sorted by value.
 * @throws EtcdError compacted, futureRevision
 */
export function executeRange(view: ReadView, request: RangeRequest): RangeResponse {
  const bound = boundAt(view, request.revision);
  if (isSentAsStored(request)) return storedRange(view, request, bound);
  const collector = new Collector(view, request);
  view.space.visit(request.key, request.range_end, bound, (segment, slot) => collector.take(segment, slot));
  const kvs = collector.kvs;
  sortKeyValues(kvs, request.sort_target, request.sort_order);
  const more = request.limit > 0n && kvs.length > request.limit;
  if (more) kvs.length = Number(request.limit);
  // The values were only needed for sorting.
  if (request.keys_only && request.sort_target === RangeRequest_SortTarget.VALUE)
    for (const kv of kvs) kv.value = NO_BYTES;
  return { header: headerAt(view.revision), kvs, more, count: BigInt(collector.count) };
}

/**
 * Whether the response consists of complete records in key order, which can be sent without decoding them. A request
 * for a single key does not use this path, because decoding one record is faster.
 */
const isSentAsStored = (request: RangeRequest): boolean =>
  request.range_end.length > 0 &&
  !request.keys_only &&
  !request.count_only &&
  request.sort_target === RangeRequest_SortTarget.KEY &&
  request.sort_order !== RangeRequest_SortOrder.DESCEND &&
  filterOf(request) === undefined;

function storedRange({ space, revision }: ReadView, request: RangeRequest, bound: number): RangeResponse {
  const records = new StoredRecords();
  const limit = request.limit > 0n ? Number(request.limit) : Number.POSITIVE_INFINITY;
  let count = 0;
  space.visit(request.key, request.range_end, bound, (segment, slot) => {
    count++;
    if (count <= limit) records.add(segment, slot);
    return true;
  });
  return records.response(headerAt(revision), count > limit, BigInt(count));
}

class Collector {
  readonly kvs: KeyValue[] = [];
  count = 0;
  readonly #view: ReadView;
  readonly #countOnly: boolean;
  readonly #bareKeys: boolean;
  readonly #filter: Filter | undefined;
  /**
   * The maximum number of keys to collect: one more than the request's limit. If that extra key exists, the response
   * sets `more`.
   */
  readonly #atMost: number;

  constructor(view: ReadView, request: RangeRequest) {
    this.#view = view;
    this.#countOnly = request.count_only;
    this.#bareKeys = request.keys_only && request.sort_target !== RangeRequest_SortTarget.VALUE;
    this.#filter = filterOf(request);
    const inKeyOrder =
      request.sort_order === RangeRequest_SortOrder.ASCEND && request.sort_target === RangeRequest_SortTarget.KEY;
    // With a sort target but no order, etcd applies the limit before it sorts, unless there is a filter.
    const cutsFirst =
      request.sort_order === RangeRequest_SortOrder.NONE &&
      (request.sort_target === RangeRequest_SortTarget.KEY || this.#filter === undefined);
    const isCut = request.limit > 0n && (inKeyOrder || cutsFirst);
    this.#atMost = isCut ? Number(request.limit) + 1 : Number.POSITIVE_INFINITY;
  }

  take(segment: Segment, slot: number): boolean {
    this.count++;
    if (this.#countOnly || this.kvs.length >= this.#atMost) return true;
    const { space } = this.#view;
    space.readRecord(segment, slot);
    if (this.#filter === undefined || this.#filter(space.reader)) this.kvs.push(this.#keyValue(space.reader));
    return true;
  }

  #keyValue(reader: KeyValueReader): KeyValue {
    const kv = reader.keyValue(!this.#bareKeys);
    if (this.#bareKeys) kv.lease = 0n;
    return kv;
  }
}

type Filter = (record: KeyValueReader) => boolean;

/**
 * Returns the filter for the request's minimum and maximum revisions, or undefined if it has none. A value of 0 means
 * "not set".
 */
function filterOf(request: RangeRequest): Filter | undefined {
  const { min_mod_revision: minMod, max_mod_revision: maxMod } = request;
  const { min_create_revision: minCreate, max_create_revision: maxCreate } = request;
  if (minMod === 0n && maxMod === 0n && minCreate === 0n && maxCreate === 0n) return undefined;
  return ({ modRevision, createRevision }) =>
    (maxMod === 0n || modRevision <= maxMod) &&
    (minMod === 0n || modRevision >= minMod) &&
    (maxCreate === 0n || createRevision <= maxCreate) &&
    (minCreate === 0n || createRevision >= minCreate);
}
