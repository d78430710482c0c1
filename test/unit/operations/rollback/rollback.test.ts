import { expect, it, vi } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import {
  applyRollback,
  changeKind,
  formatRevisions,
  parseRevisions,
  planRollback,
} from '../../../../src/operations/rollback/index.ts';
import { OperationError } from '../../../../src/base/operation-error.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { text } from '../history/fake-store.ts';
import { defaults, key, plan, to, undo, checkRollback } from './plans.ts';
import { WatchedStore } from './store.ts';
import { printedAs, warningOf } from '../../../support/advice.ts';

const keyList = (name: string) =>
  expect.toSatisfy(
    (changes: Iterable<{ key: Uint8Array }>) => Array.from(changes, (each) => text(each.key)).join() === name,
  );

it('rollback restores values and leases and deletes new keys in one transaction, only within the range', async () => {
  const store = new WatchedStore().write('a=1 b=1 d=1 e=1=7 f=1 z=1', 'a b=2 c=2 d=1 e=1 f=1=7 z=2');
  store.leases.add(7n);
  const planned = await plan(store, to(2n), { range: { key: key('a'), range_end: key('z') } });
  expect([...planned.changes].map((change) => `${changeKind(change)} ${text(change.key)}`)).toEqual([
    'added a',
    'changed b',
    'changed e',
    'changed f',
    'removed c',
  ]);
  expect(planned).toMatchObject({ skipped: [], permanent: [], warnings: [] });
  expect(await applyRollback(planned)).toMatchObject({ revisions: [4n], concurrent: [] });
  expect(store.state).toBe('a=1 b=1 d=1 e=1=7 f=1 z=2');
});

it('rollback uses a single transaction of more than 128 operations if the server allows it', async () => {
  const store = new WatchedStore().write(Array.from({ length: 129 }, (_, i) => `${i}=1`).join(' '));
  store.maxOps = 129;
  expect(await applyRollback(await plan(store, to(1n)))).toMatchObject({ revisions: [3n] });
  expect(store.state).toBe('');
});

it('rollback undoes one revision, and skips keys that were modified later', async () => {
  const store = new WatchedStore().write('a=1 b=1 c=1 d=1', 'a b c=2 e=2 f=2', 'b=3 c=1 d=3 f=3 g=3');
  const planned = await plan(store, undo(3n));
  expect(planned.skipped).toEqual(['b', 'f'].map((name) => ({ key: key(name), reason: 'modified' })));
  store.write('h=4');
  expect((await applyRollback(planned)).concurrent).toEqual([]);
  expect(store.state).toBe('a=1 b=3 c=1 d=3 f=3 g=3 h=4');
});

it.each([to(2n), undo(3n)])(
  'rollback restores a key without its expired lease only if the user asks for that: $kind',
  async (target) => {
    const store = new WatchedStore().write('a=1=7 b=1=7 c=1=7 d=1=7 e=1=8', 'a b=2 c=1=8 d=1 e=1');
    store.leases.add(8n);
    expect(await plan(store, target)).toMatchObject({
      changes: keyList('e'),
      skipped: ['a', 'b', 'c', 'd'].map((name) => ({ key: key(name), reason: 'lease-expired' })),
    });
    const planned = await plan(store, target, { dropExpiredLeases: true });
    expect(planned.permanent.map(text)).toEqual(['a', 'b', 'c']);
    await applyRollback(planned);
    expect(store.state).toBe('a=1 b=1 c=1 d=1 e=1=8');
    expect(await plan(store, target, { dropExpiredLeases: true })).toMatchObject({
      changes: { length: 0 },
      skipped: [],
    });
  },
);

it.each(['a=9', 'b=9', 'b', 'c=9'])('rollback does not overwrite the concurrent change %s', async (change) => {
  const store = new WatchedStore().write('a=1 b=1', 'a b=2 c=2');
  const planned = await plan(store, to(2n));
  const { state } = store.write(change);
  expect(await applyRollback(planned)).toMatchObject({
    revisions: [],
    stop: {
      error: {
        reason: 'conflict',
        details: printedAs([
          `modified: ${change[0]}`,
          ...(change.includes('=') ? ['revisions of these changes: 4'] : []),
        ]),
      },
      uncertain: [],
    },
  });
  expect(store.state).toBe(state);
});

it('rollback reports other keys in the range that changed meanwhile', async () => {
  const store = new WatchedStore().write('a=1 b=1 c=1', 'a');
  const planned = await plan(store, to(2n));
  store.write('b d=1');
  expect((await applyRollback(planned)).concurrent.map(text)).toEqual(['b', 'd']);
});

it.each([to(2n), undo(3n)])('a new rollback continues where a failed rollback stopped: $kind', async (target) => {
  const store = new WatchedStore().write('a=1 b=1 c=1 d=1 e=1', 'a b c d e');
  store.maxOps = 2;
  store.onTxn = () => {
    if (store.revision === 4n) throw new ClientError('rpc', 'lost', { explanations: [{ cause: 'why' }] });
  };
  expect(await applyRollback(await plan(store, target))).toMatchObject({
    revisions: [4n],
    stop: { error: { message: 'lost' }, uncertain: keyList('c') },
  });
  store.onTxn = () => void (store.compacted = store.revision);
  const onProgress = vi.fn();
  expect(await applyRollback(await plan(store, target), { onProgress })).toMatchObject({ revisions: [5n, 6n] });
  expect(onProgress.mock.calls).toEqual([[2], [3]]);
  expect(store.state).toBe('a=1 b=1 c=1 d=1 e=1');
});

it('rollback finds a missing permission before the first write', async () => {
  const store = new WatchedStore().write('a=1 b=1', 'a b');
  store.maxOps = 1;
  store.onTxn = ({ success = [], failure = [] }) => {
    if ([...success, ...failure].some((op) => text(op.request_put?.key) === 'b'))
      throw new ClientError('rpc', 'permission denied');
  };
  const deps = { access: store.access(), inspector: createInspector(defaultSettings.client) };
  await expect(checkRollback(deps, await plan(store, to(2n)))).rejects.toThrow(/^permission denied$/);
  expect(store.state).toBe('');
});

it.each([
  [to(0n), '0: must be from 1'],
  [undo(1n), '1: must be from 2'],
  [to(3n), '3: must be from 1'],
])('rollback refuses a revision that does not exist: %#', async (target, message) => {
  await expect(plan(new WatchedStore().write('a=1'), target)).rejects.toMatchObject({
    reason: 'invalid-revision',
    message: `invalid revision ${message} to the current one, 2`,
  });
});

it('rollback refuses a compacted revision', async () => {
  const store = new WatchedStore().write('a=1', 'a');
  store.compacted = 3n;
  await expect(plan(store, undo(3n))).rejects.toMatchObject({
    reason: 'compacted',
    message: 'revision 2 has been compacted: nothing was changed',
  });
});

it('lists of revisions such as 5-8,12 are parsed and formatted', () => {
  expect(formatRevisions(parseRevisions('12,5-7,8,6,0x10'))).toBe('5-8,12,16');
  for (const invalid of ['', '7-5', '5,', '5-', 'a']) expect(() => parseRevisions(invalid)).toThrow(Error);
});

it('rollback undoes several revisions, and keeps what others wrote before, between and after', async () => {
  const store = new WatchedStore().write('a=1 b=1 c=1 d=1', 'a=2 b=2 c n=1', 'b=3 e=3', 'a=4 b=4 d n', 'f=5');
  await applyRollback(await plan(store, undo('3,5')));
  expect(store.state).toBe('a=1 b=3 c=1 d=1 e=3 f=5');
});

it.each([
  ['written again with the same value', 'a=2', ['a=2']],
  ['changed and changed back', 'a=2', ['a=3', 'a=2']],
  ['created and deleted again', 'a', ['a=3', 'a']],
])('rollback skips a key that was %s after the revision to undo', async (_how, undone, since) => {
  const store = new WatchedStore().write('a=1', undone, ...since);
  expect(await plan(store, undo(3n))).toMatchObject({
    changes: { length: 0 },
    skipped: [{ key: key('a'), reason: 'modified' }],
  });
});

it('rollback does not report a key as modified if the undone revision did not change its value', async () => {
  const store = new WatchedStore().write('a=1', 'a=1', 'a=2');
  expect(await plan(store, undo(3n))).toMatchObject({ changes: { length: 0 }, skipped: [] });
});

it('rollback refuses to undo revisions if the watch that reads the history did not deliver all their events', async () => {
  const store = new WatchedStore().write('a=1 b=1', 'a', 'b');
  store.lastWatched = 3n;
  await expect(plan(store, undo('3-4'))).rejects.toMatchObject({ reason: 'incomplete-history' });
});

it('rollback skips lock and election keys by default, and never restores them without their lease', async () => {
  const store = new WatchedStore().write('old/1b==27', 'old/1b l/1a==26 e/26=me=26 other/1a=1');
  const planned = await plan(store, to(2n), { dropExpiredLeases: true });
  expect(planned.skipped).toEqual(['e/26', 'l/1a', 'old/1b'].map((name) => ({ key: key(name), reason: 'lock' })));
  await applyRollback(planned);
  expect(store.state).toBe('e/26=me=26 l/1a==26');
  await applyRollback(await plan(store, to(2n), { includeLocks: true }));
  expect(store.state).toBe('');
});

it('rollback skips conflicts on request, and writes the other keys', async () => {
  const store = new WatchedStore().write('a=1 b=1 c=1 d=1', 'a b c d');
  store.maxOps = 2;
  const planned = await plan(store, to(2n), { skipConflicts: true });
  store.write('a=9 d=9');
  const { skipped, stop } = await applyRollback(planned);
  expect([skipped, stop]).toEqual([['a', 'd'].map((name) => ({ key: key(name), reason: 'conflict' })), undefined]);
  expect(store.state).toBe('a=9 b=1 c=1 d=9');
});

it('rollback sees no conflict in a key that has reached its target state meanwhile', async () => {
  const store = new WatchedStore().write('a=1', 'a b=1');
  const planned = await plan(store, to(2n));
  store.write('b');
  expect(await applyRollback(planned)).toMatchObject({ revisions: [5n], written: keyList('a'), skipped: [] });
});

it('rollback continues if a lease expires after the plan was made', async () => {
  const store = new WatchedStore().write('a=1=7 b=1', 'a b');
  store.leases.add(7n);
  const planned = await plan(store, to(2n));
  store.leases.clear();
  store.onTxn = ({ success = [] }) => {
    if (success.some((op) => op.request_put?.lease))
      throw new ClientError('rpc', 'etcdserver: requested lease not found');
  };
  expect((await applyRollback(planned)).skipped).toEqual([{ key: key('a'), reason: 'lease-expired' }]);
  expect(store.state).toBe('b=1');
});

it.each([
  ['puts', 'a b', 'a=1 b=1', [5n]],
  ['deletions', 'c=1 d=1', 'c d', [5n]],
  ["another client's write", 'a b', 'a=1 b=2', []],
])(
  'rollback finds out whether a transaction without a response was applied: %s',
  async (_what, since, applied, revisions) => {
    const store = new WatchedStore().write('a=1 b=1', since);
    const planned = await plan(store, to(2n));
    store.onTxn = () => {
      store.write('x=1', applied, 'x=2', 'x=3');
      throw new ClientError('rpc', 'context deadline exceeded');
    };
    const result = await applyRollback(planned);
    expect([result.revisions, result.stop === undefined]).toEqual([revisions, revisions.length > 0]);
  },
);

it('rollback succeeds if the history is compacted while other clients write', async () => {
  const store = new WatchedStore().write('a=1', 'a');
  const planned = await plan(store, to(2n));
  store.compacted = store.write('b=1').revision;
  expect(await applyRollback(planned)).not.toHaveProperty('stop');
});

it('if the cluster is restored during a rollback, the rollback stops and reports no revisions to undo', async () => {
  const store = new WatchedStore().write('a=1 b=1', 'a b');
  store.maxOps = 1;
  const onProgress = () => void (store.revision = 2n);
  expect(await applyRollback(await plan(store, to(2n)), { onProgress })).toMatchObject({
    revisions: [],
    stop: { error: { reason: 'history-changed' } },
  });
});

it('rollback warns and continues if the watch stalls before it has caught up', async () => {
  const store = new WatchedStore().write('a=1', 'a', 'z=1');
  store.endOfWatch = new OperationError('stalled', 'no answer');
  expect(await plan(store, undo(3n), { range: { key: key('a'), range_end: key('b') } })).toMatchObject({
    changes: keyList('a'),
    warnings: [warningOf(expect.stringContaining('could not confirm'))],
  });
});

it('rollback asks another member whether a transaction was applied if its own member has failed', async () => {
  const store = new WatchedStore().write('a=1', 'a');
  const planned = await plan(store, to(2n));
  const down = new ClientError('rpc', 'unavailable');
  const client = fakeClient({ kv: { txn: () => (store.write('a=1'), down), range: down } });
  expect(await applyRollback({ ...planned, store: { ...planned.store, client } })).toMatchObject({ revisions: [4n] });
});

it.each([
  ['fits', 100_000, 100_000, undefined],
  ['fits into free pages', 880_000, 100_000, undefined],
  ['needs a defragmentation', 990_000, 100_000, { fitsDefragmented: true }],
  ['does not fit', 900_000, 900_000, { fitsDefragmented: false }],
])('rollback compares its planned writes with the quota (the plan %s)', async (_how, dbSize, dbSizeInUse, refusal) => {
  const names = ['a', 'b', 'c'];
  const store = new WatchedStore().write(
    names.map((name) => `${name}=${'v'.repeat(20_000)}`).join(' '),
    names.join(' '),
  );
  const sizes = { dbSize: BigInt(dbSize), dbSizeInUse: BigInt(dbSizeInUse), dbSizeQuota: 950_000n };
  const access = store.access({ maintenance: { status: { version: '3.7.1', leader: 1n, ...sizes } } });
  const planned = await planRollback({ access }, { ...defaults, target: to(2n) });
  const checked = checkRollback({ access, inspector: createInspector(defaultSettings.client) }, planned);
  expect(
    await checked.then(
      () => undefined,
      (error: unknown) => error,
    ),
  ).toEqual(refusal && expect.objectContaining(refusal));
});
