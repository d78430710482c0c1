import { expect, it, vi } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import {
  applyRollback,
  changeKind,
  planRollback,
  type RollbackOptions,
  type RollbackTarget,
} from '../../../../src/operations/rollback/index.ts';
import { liveKeys, openDatabase } from '../../../../src/snapshot/index.ts';
import { History } from '../../snapshot/history.ts';
import { ALL, FakeStore, text } from '../history/fake-store.ts';

const to = (revision: bigint): RollbackTarget => ({ kind: 'revision', revision });
const undo = (revision: bigint): RollbackTarget => ({ kind: 'undo', revision });
const defaults = { range: ALL, dropExpiredLeases: false, allowVolumeDeletion: false, encryption: undefined };
const plan = (store: FakeStore, target: RollbackTarget, more: Partial<RollbackOptions> = {}) =>
  planRollback({ access: store.access() }, { ...defaults, target, ...more });
const key = (name: string) => Buffer.from(name);

it('restores values, leases and absence in one transaction, within the range', async () => {
  const store = new FakeStore().write('a=1 b=1 d=1 e=1=7 f=1 z=1', 'a b=2 c=2 d=1 e=1 f=1=7 z=2');
  store.leases.add(7n);
  const planned = await plan(store, to(2n), { range: { key: key('a'), range_end: key('z') } });
  expect(planned.changes.map((change) => `${changeKind(change)} ${text(change.key)}`)).toEqual([
    'added a',
    'changed b',
    'removed c',
    'changed e',
    'changed f',
  ]);
  expect(planned).toMatchObject({ skipped: [], permanent: [], warnings: [] });
  expect(await applyRollback(planned)).toEqual({ transactions: 1, revision: 4n, concurrent: [] });
  expect(store.state).toBe('a=1 b=1 d=1 e=1=7 f=1 z=2');
});

it('uses one transaction above the default limit if the server accepts it', async () => {
  const store = new FakeStore().write(Array.from({ length: 129 }, (_, i) => `${i}=1`).join(' '));
  store.maxOps = 129;
  expect(await applyRollback(await plan(store, to(1n)))).toMatchObject({ transactions: 1 });
  expect(store.state).toBe('');
});

it('undoes one revision, and skips keys that were modified later', async () => {
  const store = new FakeStore().write('a=1 b=1 c=1 d=1', 'a b c=2 e=2 f=2', 'b=3 c=1 d=3 f=3 g=3');
  const planned = await plan(store, undo(3n));
  expect(planned.skipped).toEqual(['b', 'f'].map((name) => ({ key: key(name), reason: 'modified' })));
  store.write('h=4');
  expect((await applyRollback(planned)).concurrent).toEqual([]);
  expect(store.state).toBe('a=1 b=3 c=1 d=3 f=3 g=3 h=4');
});

it.each([to(2n), undo(3n)])('makes keys with an expired lease permanent only on request: $kind', async (target) => {
  const store = new FakeStore().write('a=1=7 b=1=7 c=1=7 d=1=7 e=1=8', 'a b=2 c=1=8 d=1 e=1');
  store.leases.add(8n);
  expect(await plan(store, target)).toMatchObject({
    changes: [{ key: key('e') }],
    skipped: ['a', 'b', 'c', 'd'].map((name) => ({ key: key(name), reason: 'lease-expired' })),
  });
  const planned = await plan(store, target, { dropExpiredLeases: true });
  expect(planned.permanent.map(text)).toEqual(['a', 'b', 'c']);
  await applyRollback(planned);
  expect(store.state).toBe('a=1 b=1 c=1 d=1 e=1=8');
  expect(await plan(store, target, { dropExpiredLeases: true })).toMatchObject({ changes: [], skipped: [] });
});

it.each(['a=9', 'b=9', 'b', 'c=9'])('does not overwrite the concurrent change %s', async (change) => {
  const store = new FakeStore().write('a=1 b=1', 'a b=2 c=2');
  const planned = await plan(store, to(2n));
  const { state } = store.write(change);
  await expect(applyRollback(planned)).rejects.toMatchObject({
    reason: 'incomplete',
    message: 'rollback stopped after 0 of 3 keys: another client modified a key',
    details: ['hint: run it again to see what remains'],
  });
  expect(store.state).toBe(state);
});

it('names other keys of the range that changed meanwhile', async () => {
  const store = new FakeStore().write('a=1 b=1 c=1', 'a');
  const planned = await plan(store, to(2n));
  store.write('b d=1');
  expect((await applyRollback(planned)).concurrent.map(text)).toEqual(['b', 'd']);
});

it.each([to(2n), undo(3n)])('continues after a failure: $kind', async (target) => {
  const store = new FakeStore().write('a=1 b=1 c=1 d=1 e=1', 'a b c d e');
  store.maxOps = 2;
  store.onTxn = () => {
    if (store.revision === 4n) throw new ClientError('rpc', 'lost', { explanations: [{ cause: 'why' }] });
  };
  await expect(applyRollback(await plan(store, target))).rejects.toMatchObject({
    message: 'rollback stopped after 2 of 5 keys: lost',
    details: ['why', expect.any(String)],
  });
  store.onTxn = () => void (store.compacted = store.revision);
  const onProgress = vi.fn();
  expect(await applyRollback(await plan(store, target), onProgress)).toMatchObject({ transactions: 2, revision: 6n });
  expect(onProgress.mock.calls).toEqual([[2], [3]]);
  expect(store.state).toBe('a=1 b=1 c=1 d=1 e=1');
});

it('finds a missing permission before the first write', async () => {
  const store = new FakeStore().write('a=1 b=1', 'a b');
  store.maxOps = 1;
  store.onTxn = ({ success = [], failure = [] }) => {
    if ([...success, ...failure].some((op) => text(op.request_put?.key) === 'b'))
      throw new ClientError('rpc', 'permission denied');
  };
  await expect(applyRollback(await plan(store, to(2n)))).rejects.toThrow(/^permission denied$/);
  expect(store.state).toBe('');
});

it.each([
  [to(0n), '0: must be from 1'],
  [undo(1n), '1: must be from 2'],
  [to(3n), '3: must be from 1'],
])('refuses a revision that does not exist: %#', async (target, message) => {
  await expect(plan(new FakeStore().write('a=1'), target)).rejects.toMatchObject({
    reason: 'invalid-revision',
    message: `invalid revision ${message} to the current one, 2`,
  });
});

it('refuses a compacted revision', async () => {
  const store = new FakeStore().write('a=1', 'a');
  store.compacted = 3n;
  await expect(plan(store, undo(3n))).rejects.toMatchObject({
    reason: 'compacted',
    message: 'revision 2 has been compacted: nothing was changed',
    details: ['hint: use --from with a backup, or with the result of etcdutl salvage --to-rev 2'],
  });
});

it('takes the state from a snapshot', async () => {
  const model = new History();
  model.commit([
    ['a', 'saved'],
    ['b', ''],
  ]);
  const store = new FakeStore().write('a=1 c=1');
  await applyRollback(await plan(store, { kind: 'snapshot', keys: liveKeys(openDatabase('/db', model.write('/db'))) }));
  expect(store.state).toBe('a=saved b=');
});
