import { expect, it } from 'vitest';
import { checkedTxn } from '../../../src/client/checked-txn.ts';
import { ClientError } from '../../../src/client/index.ts';
import type { Init, RangeResponse, TxnRequest, TxnResponse } from '../../../src/protocol/wire/index.ts';

const key = Buffer.from('k');
const put = { request_put: { key } };
const get = (revision: bigint, serializable = false) => ({ request_range: { key, revision, serializable } });
const future = new ClientError('rpc', 'etcdserver: mvcc: required revision is a future revision');

/** A server whose transactions take their first branch, and whose reads fail with `error`. */
function server(error?: ClientError) {
  const sent: unknown[] = [];
  const txn = checkedTxn({
    range: async (request) => {
      sent.push(request);
      if (error) throw error;
      return {} as RangeResponse;
    },
    txn: async (request) => (sent.push(request), { succeeded: true }) as TxnResponse,
  });
  return { sent, txn };
}

it.each<[string, Init<TxnRequest>]>([
  ['reads without a revision', { success: [put, get(0n)] }],
  ['only reads', { success: [get(2n), { request_txn: { success: [get(2n)] } }] }],
  ['writes in one branch and reads in the other', { success: [put], failure: [get(2n)] }],
  ['reads only in a nested transaction', { success: [put, { request_txn: { success: [get(2n)] } }] }],
])('a transaction that %s costs no further request', async (_, request) => {
  const { sent, txn } = server();
  await txn(request);
  expect(sent).toEqual([request]);
});

it('the read is tried linearizably and without its keys, and the transaction is then sent unchanged', async () => {
  const { sent, txn } = server();
  const request = { success: [put, get(2n, true)] };
  await txn(request);
  expect(sent).toEqual([{ key, revision: 2n, serializable: false, count_only: true }, request]);
});

it('a branch with a bad read loses its writes, and its reads become linearizable', async () => {
  const { sent, txn } = server(future);
  await txn({ success: [put], failure: [put, get(9n, true)] });
  expect(sent.at(-1)).toEqual({ success: [put], failure: [get(9n)] });
});

it('a branch that has run without its writes is a failure, also if its revision has arrived meanwhile', async () => {
  await expect(server(future).txn({ success: [put, get(9n)] })).rejects.toBe(future);
});

it('the transaction is not sent if its read fails for another reason', async () => {
  const denied = new ClientError('rpc', 'etcdserver: permission denied');
  const { sent, txn } = server(denied);
  await expect(txn({ success: [put, get(2n)] })).rejects.toBe(denied);
  expect(sent).toHaveLength(1);
});
