import * as rpc from '../gen/rpc/kv.ts';
import { type Init, serverStream, unary } from '../method.ts';

const txn = unary('/etcdserverpb.KV/Txn', rpc.TxnRequest, rpc.TxnResponse);
const encodedTxns = new WeakMap<Init<rpc.TxnRequest>, Uint8Array>();

/**
 * Encodes a transaction now, so that it can be sent later without that delay. The request must not change afterwards.
 */
export function encodeAhead(request: Init<rpc.TxnRequest>): void {
  encodedTxns.set(request, txn.encode(request));
}

/** The KV service: ranges, puts, deletes, transactions, compaction. */
export const kv = {
  range: unary('/etcdserverpb.KV/Range', rpc.RangeRequest, rpc.RangeResponse),
  rangeStream: serverStream('/etcdserverpb.KV/RangeStream', rpc.RangeRequest, rpc.RangeStreamResponse),
  put: unary('/etcdserverpb.KV/Put', rpc.PutRequest, rpc.PutResponse),
  deleteRange: unary('/etcdserverpb.KV/DeleteRange', rpc.DeleteRangeRequest, rpc.DeleteRangeResponse),
  txn: { ...txn, encode: (request: Init<rpc.TxnRequest>) => encodedTxns.get(request) ?? txn.encode(request) },
  compact: unary('/etcdserverpb.KV/Compact', rpc.CompactionRequest, rpc.CompactionResponse),
} as const;
