import type { RequestOp, TxnRequest } from '../../protocol/wire/index.ts';

/**
 * Whether both branches contain only ranges. As in etcd, a nested transaction always counts as a write, so that the
 * request goes through the log.
 */
export function txnIsReadonly(request: TxnRequest): boolean {
  return everyOp(request, (op) => op.request_range !== undefined);
}

/** Whether both branches contain only serializable ranges, which a member answers without the other members. */
export function txnIsSerializable(request: TxnRequest): boolean {
  return everyOp(request, (op) => op.request_range?.serializable === true);
}

/**
 * Whether the transaction or a nested transaction contains a put. Such a transaction is rejected while the NOSPACE
 * alarm is active.
 */
export function txnHasPut(request: TxnRequest): boolean {
  return !everyOp(request, (op) => !(op.request_put || (op.request_txn && txnHasPut(op.request_txn))));
}

function everyOp(request: TxnRequest, test: (op: RequestOp) => boolean): boolean {
  return request.success.every(test) && request.failure.every(test);
}
