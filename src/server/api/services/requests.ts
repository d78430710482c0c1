import { NO_BYTES } from '../../../base/index.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type RequestOp,
  type TxnRequest,
  type WatchCreateRequest,
} from '../../../protocol/wire/index.ts';

/** Helpers that build complete requests, with the protobuf default in every field that is not given. */

export const rangeOf = (key: Uint8Array, more: Partial<RangeRequest> = {}): RangeRequest => ({
  key,
  range_end: NO_BYTES,
  limit: 0n,
  revision: 0n,
  sort_order: RangeRequest_SortOrder.NONE,
  sort_target: RangeRequest_SortTarget.KEY,
  serializable: false,
  keys_only: false,
  count_only: false,
  min_mod_revision: 0n,
  max_mod_revision: 0n,
  min_create_revision: 0n,
  max_create_revision: 0n,
  ...more,
});

export const watchOf = (key: Uint8Array, more: Partial<WatchCreateRequest> = {}): WatchCreateRequest => ({
  key,
  range_end: NO_BYTES,
  start_revision: 0n,
  progress_notify: false,
  filters: [],
  prev_kv: false,
  watch_id: 0n,
  fragment: false,
  ...more,
});

/**
 * A transaction that runs `success` if the key was created at `revision`. Revision 0 tests that the key does not exist.
 */
export const ifCreatedAt = (
  key: Uint8Array,
  revision: bigint,
  { success, failure = [] }: { readonly success: RequestOp[]; readonly failure?: RequestOp[] },
): TxnRequest => ({ compare: [createdAt(key, revision)], success, failure });

const createdAt = (key: Uint8Array, revision: bigint): Compare => ({
  key,
  range_end: NO_BYTES,
  result: Compare_CompareResult.EQUAL,
  target: Compare_CompareTarget.CREATE,
  create_revision: revision,
});

export const putOp = (key: Uint8Array, value: Uint8Array, lease: bigint): RequestOp => ({
  request_put: { key, value, lease, prev_kv: false, ignore_value: false, ignore_lease: false },
});

export const rangeOp = (request: RangeRequest): RequestOp => ({ request_range: request });

export const deleteOp = (key: Uint8Array): RequestOp => ({
  request_delete_range: { key, range_end: NO_BYTES, prev_kv: false },
});
