import {
  CompactionRequest,
  CompactionResponse,
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  TxnRequest,
  TxnResponse,
} from '../gen/rpc/kv.ts';
import { type Init, serverStream, unary } from '../method.ts';

const txn = unary('/etcdserverpb.KV/Txn', TxnRequest, TxnResponse);
const encodedTxns = new WeakMap<Init<TxnRequest>, Uint8Array>();

/**
 * Encodes a transaction now, so that it can be sent later without that delay. The request must not change afterwards.
 */
export function encodeAhead(request: Init<TxnRequest>): void {
  encodedTxns.set(request, txn.encode(request));
}

/** The KV service: ranges, puts, deletes, transactions, compaction. */
export const kv = {
  range: unary('/etcdserverpb.KV/Range', RangeRequest, RangeResponse),
  rangeStream: serverStream('/etcdserverpb.KV/RangeStream', RangeRequest, RangeStreamResponse),
  put: unary('/etcdserverpb.KV/Put', PutRequest, PutResponse),
  deleteRange: unary('/etcdserverpb.KV/DeleteRange', DeleteRangeRequest, DeleteRangeResponse),
  txn: { ...txn, encode: (request: Init<TxnRequest>) => encodedTxns.get(request) ?? txn.encode(request) },
  compact: unary('/etcdserverpb.KV/Compact', CompactionRequest, CompactionResponse),
} as const;
