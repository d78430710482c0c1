import type { WatchUpdate } from '../../../client/index.ts';
import type { ResponseOp, TxnResponse } from '../../../protocol/wire/index.ts';
import { watchHeader } from '../watch-header.ts';
import { type Shape, Struct } from './struct.ts';

/** Wraps each response of a transaction in a `Response` field, as etcdctl's JSON output does. */
export function txnShape(response: TxnResponse): Shape {
  return {
    header: response.header,
    succeeded: response.succeeded,
    responses: response.responses.map((op) => new Struct([['Response', answerShape(op)]])),
  };
}

function answerShape(op: ResponseOp): Shape {
  return op.response_txn === undefined ? op : { response_txn: txnShape(op.response_txn) };
}

/** Leaves the cancel reason empty, because it is only reported on stderr. */
export function watchShape(update: WatchUpdate): Shape {
  return new Struct([
    ['Header', watchHeader(update) ?? {}],
    ['Events', update.events.length === 0 ? null : update.events],
    ['CompactRevision', update.compactRevision],
    ['Canceled', update.canceled],
    ['Created', update.created],
    ['CancelReason', ''],
  ]);
}
