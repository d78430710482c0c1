/** What a plan and a result report, and when a rollback gives up. */
import { expect, it } from 'vitest';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import { applyRollback, changeKind } from '../../../../src/operations/rollback/index.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { text } from '../history/fake-store.ts';
import { checkRollback, key, plan, to, undo } from './plans.ts';
import { WatchedStore } from './store.ts';

it('the result of a rollback tells the kind of each change, and keeps no values', async () => {
  const store = new WatchedStore().write('a=1 b=1', 'a b=2 c=2');
  const { written } = await applyRollback(await plan(store, to(2n)));
  expect([...written].map((change) => [changeKind(change), change.value?.length])).toEqual([
    ['added', 0],
    ['changed', 0],
    ['removed', undefined],
  ]);
});

it('the skipped keys of a plan are sorted, whatever their reasons', async () => {
  const store = new WatchedStore().write('b=1 c=1=7', 'a/1a==26 b=2 c', 'b=3');
  expect((await plan(store, undo(3n))).skipped.map(({ reason }) => reason)).toEqual([
    'lock',
    'modified',
    'lease-expired',
  ]);
});

it.each([
  ['a key that never existed', '', ['a/1']],
  ['an empty range', 'a.', []],
])('a plan for %s names the keys that --prefix would roll back', async (_, end, keys) => {
  const store = new WatchedStore().write('a/1=1 a/2=1', 'a/1');
  const { keysUnderPrefix } = await plan(store, to(2n), { range: { key: key('a'), range_end: key(end) } });
  expect(keysUnderPrefix.map(text)).toEqual(keys);
});

it('rollback finds a NOSPACE alarm before the first write', async () => {
  const store = new WatchedStore().write('a=1', 'a');
  store.onTxn = () => {
    throw new ClientError('rpc', 'etcdserver: mvcc: database space exceeded');
  };
  const inspector = { ...createInspector(defaultSettings.client), metrics: async () => [] };
  await expect(checkRollback({ access: store.access(), inspector }, await plan(store, to(2n)))).rejects.toMatchObject({
    reason: 'no-space',
    fits: false,
    hasAlarm: true,
    causeLine: { kind: 'cause', text: 'the cluster has a NOSPACE alarm' },
  });
});

it('rollback gives up after twenty retries if the conflicting key is always gone again', async () => {
  const store = new WatchedStore().write('a=1', 'a');
  const planned = await plan(store, to(2n));
  const client = fakeClient({ kv: { txn: () => ({ header: { revision: 3n } }), range: () => ({}) } });
  const { stop } = await applyRollback({ ...planned, store: { ...planned.store, client } });
  expect([stop?.error, client.requests('kv.txn').length]).toMatchObject([{ reason: 'conflict' }, 21]);
});

it.each([
  [129 * 261 + 1, [4n]],
  [129 * 261, [4n, 5n]],
])('with room for %i bytes, a rollback takes the revisions %s', async (roomBytes, revisions) => {
  // etcd's quota check charges 256 bytes for each put, besides its key and its value.
  const names = Array.from({ length: 129 }, (_, at) => `k${100 + at}`);
  const store = new WatchedStore().write(names.map((name) => `${name}=1`).join(' '), names.join(' '));
  store.maxOps = 129;
  expect(await applyRollback(await plan(store, to(2n)), { roomBytes })).toMatchObject({ revisions });
});
