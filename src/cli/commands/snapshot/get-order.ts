/** The filters, order and limit of a range request, applied to the keys of a snapshot as etcd applies them. */
import { assert, compareBytes } from '../../../base/index.ts';
import type { LiveKey } from '../../../offline/snapshot/index.ts';
import {
  type Init,
  type KeyValue,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
} from '../../../protocol/wire/index.ts';
import { revisionFilter } from '../../command-parts/revision-filters.ts';

const { NONE, DESCEND } = RangeRequest_SortOrder;
const { KEY, VERSION, CREATE, MOD, VALUE } = RangeRequest_SortTarget;

/** The `count` and `more` of the response. They are complete when the last key has been yielded. */
export interface Totals {
  count: bigint;
  more: boolean;
}

type KeyTest = (kv: KeyValue) => boolean;

/**
 * Yields the keys of the response. Keys that are equal in the sort target stay in key order.
 * @param keys all keys of the range, in key order
 */
export async function* selectKeys(
  keys: AsyncIterable<LiveKey>,
  request: Init<RangeRequest>,
  totals: Totals,
  isCounted?: KeyTest,
): AsyncGenerator<LiveKey> {
  const { sort_order: order = NONE, sort_target: target = KEY, limit = 0n } = request;
  const maximum = limit > 0n ? Number(limit) : Infinity;
  const filter = revisionFilter(request);
  const isSorted = target !== KEY || order === DESCEND;
  // If a request has a sort target but neither a sort order nor a filter, etcd sorts only the first `limit + 1` keys.
  const considered = order === NONE && filter === undefined ? maximum + 1 : Infinity;
  const unsorted: { key: LiveKey; by: bigint | Uint8Array }[] = [];
  let matches = 0;
  for await (const key of keys) {
    if (passes(key, isCounted)) totals.count++;
    if (matches >= considered) continue;
    if (!passes(key, filter)) continue;
    matches++;
    totals.more = matches > maximum;
    if (request.count_only === true) continue;
    if (isSorted) unsorted.push({ key, by: sortField(key, target) });
    else if (matches <= maximum) yield key;
  }
  const sign = order === DESCEND ? -1 : 1;
  unsorted.sort((a, b) => sign * compare(a.by, b.by));
  for (const { key } of unsorted.slice(0, maximum)) yield key;
}

/** Without a test, every key passes and none is decoded. */
const passes = (key: LiveKey, test: KeyTest | undefined): boolean => test === undefined || test(key.peek());

/** Only a sort by value keeps the values in memory. */
function sortField(key: LiveKey, target: RangeRequest['sort_target']): KeyValue['version' | 'value'] {
  if (target === VALUE) return key.read().value;
  if (target === VERSION) return key.peek().version;
  if (target === CREATE) return key.peek().create_revision;
  return target === MOD ? key.modRevision : key.key;
}

function compare(a: bigint | Uint8Array, b: bigint | Uint8Array): number {
  if (typeof a !== 'bigint' && typeof b !== 'bigint') return compareBytes(a, b);
  // Both fields belong to the same sort target.
  assert(typeof a === 'bigint' && typeof b === 'bigint', 'a number is compared with bytes');
  return Math.sign(Number(a - b));
}
