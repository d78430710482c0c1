/**
 * Before 3.7.0, only the member that was asked sees the top-level reads of a transaction. If it refuses such a read, it
 * writes nothing while the other members write, and the members differ for good. So we first try the reads that could be
 * refused, for their permission or their revision. A change of either between the two requests remains possible.
 */
import { latin1, NO_BYTES, rangeIsWithin } from '../base/index.ts';
import type { Init, RangeRequest, RequestOp, TxnRequest } from '../protocol/wire/index.ts';
import type { KvApi } from './api.ts';
import { failedWith } from './reasons.ts';

type Branch = readonly Init<RequestOp>[];
type Read = Init<RangeRequest>;

const isWrite = ({ request_put, request_delete_range }: Init<RequestOp>): boolean =>
  (request_put ?? request_delete_range) !== undefined;

const writes = (branch: Branch = []): boolean =>
  branch.some((op) => isWrite(op) || writes(op.request_txn?.success) || writes(op.request_txn?.failure));

const readsOf = (branch: Branch): Read[] => branch.flatMap(({ request_range: read }) => read ?? []);

/** Returns reads that fail like the branch's reads if a revision is compacted or in the future, but load no key. */
const revisionChecks = (branch: Branch): Branch =>
  (writes(branch) ? readsOf(branch) : []).flatMap(({ key = NO_BYTES, revision }) =>
    revision ? { request_range: { key, revision, count_only: true } } : [],
  );

/**
 * Returns a test for the reads whose permission only one member would check. That member also checks the branch that does
 * not run. All members check the permission for a comparison.
 */
function lonePermissions(request: Init<TxnRequest>, hasIdentity: boolean): (read: Read) => boolean {
  const { compare = [], success = [], failure = [] } = request;
  const ops = [...success, ...failure];
  // All members refuse a client without an identity, unless they see only nested writes, which 3.3 does not check.
  const isSameForAll = !hasIdentity && (compare.length > 0 || ops.some(isWrite));
  if (isSameForAll || !writes(ops)) return () => false;
  const compared = compare.map(({ key = NO_BYTES, range_end = NO_BYTES }) => ({ key, range_end }));
  const keys = new Set(compared.map(({ key, range_end }) => range_end.length === 0 && latin1(key)));
  const ranges = compared.filter(({ range_end }) => range_end.length > 0);
  return ({ key = NO_BYTES, range_end = NO_BYTES }) =>
    !(range_end.length === 0 && keys.has(latin1(key))) &&
    !ranges.some((range) => rangeIsWithin({ key, range_end }, range));
}

/**
 * Returns a `txn` that all members apply alike.
 * @param hasIdentity whether the client has a login or a certificate
 */
export const checkedTxn =
  (txn: KvApi['txn'], hasIdentity: boolean): KvApi['txn'] =>
  async (request, bounds) => {
    const { success = [], failure = [] } = request;
    if (![success, failure].some((branch) => readsOf(branch).length > 0)) return txn(request, bounds);
    const isLone = lonePermissions(request, hasIdentity);

    /** Returns the branch to send. @throws ClientError if a read is forbidden */
    async function tryReads(branch: Branch): Promise<Branch> {
      const checks = revisionChecks(branch);
      // The trial has no comparison, so etcd checks the permissions of its second branch without running that branch.
      const unrun = readsOf(branch).flatMap((read) =>
        isLone(read) ? { request_range: { ...read, serializable: false } } : [],
      );
      try {
        if (checks.length + unrun.length > 0) await txn({ success: checks, failure: unrun }, bounds);
        return branch;
      } catch (error) {
        // kine has no members that could differ.
        if (failedWith(error, 'unsupported-txn')) return branch;
        if (!failedWith(error, 'compacted', 'future-revision')) throw error;
        // All members see nested reads, so they all fail this branch if it runs.
        return [...branch, { request_txn: { success: checks } }];
      }
    }

    const [ifTrue, ifFalse] = await Promise.all([tryReads(success), tryReads(failure)]);
    const response = await txn({ ...request, success: ifTrue, failure: ifFalse }, bounds);
    // If the store has reached a future revision meanwhile, the added reads have a result too.
    return { ...response, responses: response.responses.slice(0, (response.succeeded ? success : failure).length) };
  };
