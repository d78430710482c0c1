import { latin1 } from '../../base/index.ts';
import { etcdErrors } from '../../protocol/wire/etcd-error.ts';
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type RequestOp,
  type TxnRequest,
} from '../../protocol/wire/index.ts';
import { IntervalSet } from './interval-set.ts';

const SORT_ORDERS = Object.keys(RangeRequest_SortOrder).length;
const SORT_TARGETS = Object.keys(RangeRequest_SortTarget).length;
const DEFAULT_MAX_OPS = 128;

/** @throws EtcdError if the request is invalid, regardless of the store's content (see etcd's v3rpc/key.go) */
export function checkRange(request: RangeRequest): void {
  if (request.key.length === 0) throw etcdErrors.emptyKey();
  if (!isBelow(request.sort_order, SORT_ORDERS)) throw etcdErrors.invalidSortOption();
  if (!isBelow(request.sort_target, SORT_TARGETS)) throw etcdErrors.invalidSortOption();
}

/** @throws EtcdError if the request is invalid, regardless of the store's content */
export function checkPut(request: PutRequest): void {
  if (request.key.length === 0) throw etcdErrors.emptyKey();
  if (request.ignore_value && request.value.length > 0) throw etcdErrors.valueProvided();
  if (request.ignore_lease && request.lease !== 0n) throw etcdErrors.leaseProvided();
}

/** @throws EtcdError if the request is invalid, regardless of the store's content */
export function checkDeleteRange(request: DeleteRangeRequest): void {
  if (request.key.length === 0) throw etcdErrors.emptyKey();
}

/**
 * @param maxOps the maximum number of compares, and the maximum number of operations in each branch. The limit for a
 * nested transaction is reduced by the size of the outer transaction.
 * @throws EtcdError if the request is invalid regardless of the store's content, or if a key would be put twice, or
 * both put and deleted
 */
export function checkTxn(request: TxnRequest, maxOps = DEFAULT_MAX_OPS): void {
  checkOps(request, maxOps);
  // Check for overlapping keys last, after the checks above have limited the size of the request.
  checkOverlap(request.success);
  checkOverlap(request.failure);
}

function checkOps(request: TxnRequest, maxOps: number): void {
  const ops = Math.max(request.compare.length, request.success.length, request.failure.length);
  if (ops > maxOps) throw etcdErrors.tooManyOps();
  if (request.compare.some((compare) => compare.key.length === 0)) throw etcdErrors.emptyKey();
  for (const op of request.success) checkOp(op, maxOps - ops);
  for (const op of request.failure) checkOp(op, maxOps - ops);
}

function checkOp(op: RequestOp, maxOps: number): void {
  if (op.request_range) checkRange(op.request_range);
  else if (op.request_put) checkPut(op.request_put);
  else if (op.request_delete_range) checkDeleteRange(op.request_delete_range);
  else if (op.request_txn) checkOps(op.request_txn, maxOps);
  // etcd rejects an empty operation in a transaction with "key not found", although no key is involved.
  else throw etcdErrors.keyNotFound();
}

/** Enum values decoded from the wire can be any number. */
function isBelow(value: number, limit: number): boolean {
  return value >= 0 && value < limit;
}

/** The keys that a list of operations puts (indexed by `latin1`), and the ranges that it deletes. */
interface Changes {
  readonly puts: Map<string, Uint8Array>;
  readonly deletes: IntervalSet;
}

/**
 * Rejects operations that put a key twice, or that put and delete the same key. The two branches of a nested
 * transaction may put the same key, because only one branch is executed.
 *
 * The checks run in etcd's order and have the same gap as etcd's: a delete in a nested transaction is not compared with
 * a put in an earlier nested transaction.
 * @throws EtcdError
 */
function checkOverlap(ops: readonly RequestOp[]): Changes {
  const deletes = new IntervalSet();
  for (const { request_delete_range: request } of ops) {
    if (request) deletes.addRange(request.key, request.range_end);
  }
  const changes: Changes = { puts: new Map(), deletes };
  for (const { request_txn: nested } of ops) {
    if (!nested) continue;
    const success = checkOverlap(nested.success);
    const failure = checkOverlap(nested.failure);
    addPuts(changes, success.puts);
    addPuts(changes, failure.puts, success.puts);
    deletes.addAll(success.deletes);
    deletes.addAll(failure.deletes);
  }
  for (const { request_put: request } of ops) {
    if (request) addPut(changes, latin1(request.key), request.key);
  }
  return changes;
}

function addPuts(changes: Changes, puts: Changes['puts'], alternatives?: Changes['puts']): void {
  for (const [text, key] of puts) {
    if (alternatives?.has(text) && !changes.deletes.has(key)) continue;
    addPut(changes, text, key);
  }
}

function addPut({ puts, deletes }: Changes, text: string, key: Uint8Array): void {
  if (puts.has(text) || deletes.has(key)) throw etcdErrors.duplicateKey();
  puts.set(text, key);
}
