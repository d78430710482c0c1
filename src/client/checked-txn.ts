/**
 * Before 3.7.0, only the member that was asked executes the top-level reads of a transaction. If such a read fails for
 * its revision, that member writes nothing while the other members write, and the members differ for good. So we try
 * each read at a given revision first, if its branch also writes. A compaction between the two requests remains possible.
 */
import type { Init, RangeRequest, RequestOp } from '../protocol/wire/index.ts';
import type { CallBounds, KvApi } from './api.ts';
import { failedWith } from './reasons.ts';

type Kv = Pick<KvApi, 'range' | 'txn'>;
type Branch = readonly Init<RequestOp>[];

const writes = (branch: Branch = []): boolean =>
  branch.some(({ request_range: read, request_txn: nested }) =>
    nested ? writes(nested.success) || writes(nested.failure) : read === undefined,
  );

const riskyReads = (branch: Branch = []): Init<RangeRequest>[] =>
  writes(branch) ? branch.flatMap(({ request_range: read }) => (read?.revision ? read : [])) : [];

/** Returns etcd's error if a revision is compacted or in the future. @throws ClientError for any other failure */
async function revisionError(kv: Kv, reads: readonly Init<RangeRequest>[], bounds?: CallBounds): Promise<unknown> {
  try {
    await Promise.all(reads.map((read) => kv.range({ ...read, serializable: false, count_only: true }, bounds)));
    return undefined;
  } catch (error) {
    if (failedWith(error, 'compacted', 'future-revision')) return error;
    throw error;
  }
}

/** The reads are linearizable, because etcd would otherwise compare on stale data once no write is left. */
const withoutWrites = (branch: Branch = []): Branch =>
  branch.flatMap(({ request_range: read }) => (read ? { request_range: { ...read, serializable: false } } : []));

/** Returns a `txn` that sends a branch without its writes if one of its reads would fail. etcd then fails that branch. */
export const checkedTxn =
  (kv: Kv): KvApi['txn'] =>
  async (request, bounds) => {
    const [inSuccess, inFailure] = [riskyReads(request.success), riskyReads(request.failure)];
    if (inSuccess.length + inFailure.length === 0) return kv.txn(request, bounds);
    const [ofSuccess, ofFailure] = await Promise.all([
      revisionError(kv, inSuccess, bounds),
      revisionError(kv, inFailure, bounds),
    ]);
    const safe = {
      ...request,
      ...(ofSuccess !== undefined && { success: withoutWrites(request.success) }),
      ...(ofFailure !== undefined && { failure: withoutWrites(request.failure) }),
    };
    const response = await kv.txn(safe, bounds);
    // If the store has reached a future revision meanwhile, the branch has run without its writes. That is no success.
    const error = response.succeeded ? ofSuccess : ofFailure;
    if (error !== undefined) throw error;
    return response;
  };
