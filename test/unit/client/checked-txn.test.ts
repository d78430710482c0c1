import { expect, it, onTestFinished, vi } from 'vitest';
import { Callable } from '../../../src/client/callable.ts';
import { checkedTxn } from '../../../src/client/checked-txn.ts';
import { ClientError } from '../../../src/client/index.ts';
import { connect } from '../../../src/library/index.ts';
import type { Init, TxnRequest, TxnResponse } from '../../../src/protocol/wire/index.ts';
import { setUp } from '../../support/library.ts';

const key = Buffer.from('k');
const range = (start: string, end = '') => ({ key: Buffer.from(start), range_end: Buffer.from(end) });
const put = { request_put: { key } };
const nestedPut = { request_txn: { success: [put] } };
const get = (revision: bigint, serializable = false) => ({ request_range: { key, revision, serializable } });
const count = (revision: bigint) => ({ request_range: { key, revision, count_only: true } });
const future = new ClientError('rpc', 'etcdserver: mvcc: required revision is a future revision');

/** A server that fails its first request with `error`, and takes the first branch of the other requests. */
function server({ error, hasIdentity = false }: { error?: ClientError; hasIdentity?: boolean } = {}) {
  const sent: Init<TxnRequest>[] = [];
  const txn = checkedTxn(async (request) => {
    if (sent.push(request) === 1 && error) throw error;
    return { succeeded: true, responses: request.success?.map(() => ({})) ?? [] } as unknown as TxnResponse;
  }, hasIdentity);
  return { sent, txn };
}

it.each<[string, Init<TxnRequest>]>([
  ['reads without a revision', { success: [put, get(0n)] }],
  ['only reads', { success: [get(2n), { request_txn: { success: [get(2n)] } }] }],
  ['writes in one branch and reads in the other', { success: [put], failure: [get(2n)] }],
  ['reads only in a nested transaction', { success: [put, { request_txn: { success: [get(2n)] } }] }],
])('without a login, a transaction that %s costs no further request', async (_, request) => {
  const { sent, txn } = server();
  await txn(request);
  expect(sent).toMatchObject([request]);
});

it('a revision is tried without loading a key, and the transaction is then sent unchanged', async () => {
  const { sent, txn } = server();
  const request = { success: [put, { request_range: { ...range('k', 'z'), revision: 2n } }], failure: [] };
  await txn(request);
  expect(sent).toEqual([{ success: [count(2n)], failure: [] }, request]);
});

it('a branch with a bad revision keeps its writes, and gets a nested read that all members refuse', async () => {
  const { sent, txn } = server({ error: future });
  await txn({ success: [put], failure: [put, get(9n)] });
  expect(sent.at(-1)).toEqual({ success: [put], failure: [put, get(9n), { request_txn: { success: [count(9n)] } }] });
});

it('if a future revision has arrived meanwhile, the response has only the results of the given requests', async () => {
  expect((await server({ error: future }).txn({ success: [put, get(9n)] })).responses).toHaveLength(2);
});

it.each<[string, Init<TxnRequest>]>([
  ['in the branch that writes', { success: [put, get(0n, true)] }],
  ['in the other branch', { success: [put], failure: [get(0n, true)] }],
  ['beside a nested write', { success: [nestedPut, get(0n, true)] }],
])('with a login, a forbidden read %s is found without running it, and nothing is written', async (_, request) => {
  const error = new ClientError('rpc', 'etcdserver: permission denied');
  const { sent, txn } = server({ error, hasIdentity: true });
  await expect(txn(request)).rejects.toBe(error);
  expect(sent).toEqual([{ success: [], failure: [get(0n)] }]);
});

it('without a login, a read is tried if all writes are nested, because etcd 3.3 checks no nested write', async () => {
  const { sent, txn } = server();
  await txn({ success: [nestedPut, get(0n)] });
  expect(sent).toHaveLength(2);
});

it.each([
  [['k'], ['k'], 1],
  [['a', 'z'], ['k'], 1],
  [['a', 'z'], ['a', 'z'], 1],
  [['a', 'z'], ['b', 'c'], 1],
  [['a', '\0'], ['b', '\0'], 1],
  [['k'], ['l'], 2],
  [['k'], ['k', 'l'], 2],
  [['a', 'k'], ['k'], 2],
  [['b', 'z'], ['a', 'c'], 2],
  [['\0', 'z'], ['b', '\0'], 2],
  [['a', 'z'], ['a', 'a'], 2],
])('with a login, a comparison of %j and a read of %j cost %i requests', async (compared, read, requests) => {
  const { sent, txn } = server({ hasIdentity: true });
  const compare = [range(compared[0]!, compared[1])];
  await txn({ compare, success: [put], failure: [{ request_range: range(read[0]!, read[1]) }] });
  expect(sent).toHaveLength(requests);
  expect(sent.at(-1)?.compare).toEqual(compare);
});

it('with a login, locks and elections send each transaction without a trial', async () => {
  const { access } = await setUp({ auth: true });
  await using etcd = await connect(access);
  const unary = vi.spyOn(Callable.prototype, 'unary');
  onTestFinished(() => unary.mockRestore());
  await etcd.lock('plain');
  await etcd.lock('shared', { etcd3: true });
  await etcd.lead('election', async () => undefined);
  const sent = unary.mock.calls.flatMap(([{ path }, request]) =>
    path.endsWith('/Txn') ? [request as Init<TxnRequest>] : [],
  );
  expect(sent.length).toBeGreaterThanOrEqual(4);
  expect(sent.filter(({ compare = [] }) => compare.length === 0)).toEqual([]);
});

it('a transaction is sent unchanged if kine does not support the trial', async () => {
  const error = new ClientError('rpc', 'etcdserver: unsupported operations in txn request');
  const { sent, txn } = server({ error, hasIdentity: true });
  const request = { success: [get(0n), { request_delete_range: { key } }], failure: [] };
  await txn(request);
  expect(sent.slice(1)).toEqual([request]);
});
