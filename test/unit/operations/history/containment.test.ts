/** Whether a cluster contains the history of a member's files. test/slow/doctor/histories asks that on real etcd. */
import { expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { openStoredHistory } from '../../../../src/offline/rescue/index.ts';
import { measureContainment } from '../../../../src/operations/history/index.ts';
import { dataDirPaths } from '../../../../src/storage/schema/index.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DB, dependenciesOf, Log, put } from '../../../support/offline/rescue-fixture.ts';
import { FakeStore } from './fake-store.ts';

/** The log of one of three members, which has committed /k/a, /k/b and /k/c at index 6 and revision 4. */
const memberLog = (): Log =>
  new Log({ members: 3n }).add(put('/k/a', '1'), put('/k/b', '1'), put('/k/c', '1')).commit();

const SHARED = ['/k/a=1', '/k/b=1', '/k/c=1'];

interface Cluster {
  readonly writes: readonly string[];
  readonly isCompacted?: boolean;
  readonly raftIndex?: bigint;
  readonly raftTerm?: bigint;
  readonly dbSize?: bigint;
}

async function measure({ writes, isCompacted, ...status }: Cluster, files: MemoryFiles = memberLog().files()) {
  const store = new FakeStore().write(...writes);
  if (isCompacted) store.compacted = store.revision;
  const maintenance = { status: { version: '3.3.15', raftIndex: 100n, raftTerm: 2n, ...status } };
  using history = await openStoredHistory(dependenciesOf(files), dataDirPaths('/data'));
  const { answer, ahead, missing } = await measureContainment(store.access({ maintenance }), ['127.0.0.1:1'], history);
  if (missing) return `${answer}, ${missing} missing`;
  return ahead === undefined ? answer : `${answer}, ${ahead} ahead`;
}

it.each<[string, string, Cluster]>([
  ['has the same writes', 'contains', { writes: SHARED, raftIndex: 6n }],
  ['has changed and deleted the keys since', 'contains', { writes: [...SHARED, '/k/a=2', '/k/b /k/c'] }],
  ['has compacted at the revision of the member', 'contains', { writes: SHARED, isCompacted: true }],
  ['lacks the last write', 'lacks, member ahead', { writes: SHARED.slice(0, 2) }],
  ['has no keys', 'lacks, member ahead', { writes: [] }],
  ['has another value at the same revision', 'lacks', { writes: ['/k/a=1', '/k/b=1', '/k/c=2', '/k/d=1'] }],
  ['has written the same value later', 'lacks', { writes: ['/k/a=1', '/k/b=1', '/k/d=1', '/k/c=1'] }],
  ['has all writes, and a new log', 'lacks, cluster ahead', { writes: [...SHARED, '/k/d=1'], raftIndex: 6n }],
  ['has all writes, and a lower term', 'lacks', { writes: SHARED, raftTerm: 1n }],
  ['has compacted later', 'not-contradicted', { writes: [...SHARED, '/k/d=1'], isCompacted: true }],
  [
    'has compacted, and has created a key again',
    'not-contradicted, some-keys missing',
    { writes: [...SHARED, '/k/c', '/k/c=2'], isCompacted: true },
  ],
  [
    'has compacted a deletion',
    'not-contradicted, some-keys missing',
    { writes: [...SHARED, '/k/c', '/k/d=1'], isCompacted: true },
  ],
  [
    'never had the last key, and has compacted',
    'not-contradicted, some-keys missing',
    { writes: ['/k/a=1', '/k/b=1', '/k/a=2', '/k/a=3'], isCompacted: true },
  ],
  [
    'has compacted, and has none of the keys',
    'not-contradicted, all-keys missing',
    { writes: [...SHARED, '/k/a /k/b /k/c'], isCompacted: true },
  ],
  [
    'has compacted, has none of the keys, and has a new log',
    'lacks',
    { writes: [...SHARED, '/k/a /k/b /k/c'], isCompacted: true, raftIndex: 6n },
  ],
  [
    'has compacted, and has created a key at another revision',
    'lacks',
    { writes: ['/k/a=1', '/k/c=1', '/k/b=1', '/k/d=1'], isCompacted: true },
  ],
  [
    'has compacted, and has an old key that the member lacks',
    'lacks',
    { writes: ['/k/a=1', '/k/b=1', '/other=1', '/k/d=1'], isCompacted: true },
  ],
  [
    'is large, has compacted, and has an old key beside the keys of the member',
    'lacks',
    { writes: ['/k/a=1', '/k/b=1', '/k/x=1', '/k/d=1'], isCompacted: true, dbSize: 2n ** 31n },
  ],
])('the answer for a cluster that %s is "%s"', async (_, expected, cluster) => {
  expect(await measure(cluster)).toBe(expected);
});

it('all keys count as missing in a cluster that has none of them, also if the user may not list its keys', async () => {
  const store = new FakeStore().write(...SHARED, '/k/a /k/b /k/c');
  store.compacted = store.revision;
  const { kv } = await store.access().client();
  const access = store.access({
    kv: { range: (request) => (request.range_end?.length ? new ClientError('rpc', 'denied') : kv.range(request)) },
    maintenance: { status: { version: '3.3.15', raftIndex: 100n, raftTerm: 2n } },
  });
  using history = await openStoredHistory(dependenciesOf(memberLog().files()), dataDirPaths('/data'));
  expect(await measureContainment(access, ['127.0.0.1:1'], history)).toMatchObject({ missing: 'all-keys' });
});

it('a cluster with a lower index lacks the history, also if the user may not read its keys', async () => {
  const store = new FakeStore().write(...SHARED);
  const { kv } = await store.access().client();
  const measureAt = async (raftIndex: bigint) => {
    const access = store.access({
      kv: { range: (request) => (request.count_only ? kv.range(request) : new ClientError('rpc', 'denied')) },
      maintenance: { status: { version: '3.3.15', raftIndex, raftTerm: 2n } },
    });
    using history = await openStoredHistory(dependenciesOf(memberLog().files()), dataDirPaths('/data'));
    return await measureContainment(access, ['127.0.0.1:1'], history);
  };
  expect(await measureAt(1n)).toMatchObject({ answer: 'lacks', ahead: undefined });
  await expect(measureAt(100n)).rejects.toThrow('denied');
});

it.each<[string, string, Cluster]>([
  ['has that write', 'contains', { writes: [...SHARED, '/k/d=1'] }],
  ['has no later write', 'contains, last-entries missing', { writes: SHARED }],
  ['has another write in its place', 'contains, last-entries missing', { writes: [...SHARED, '/k/e=1'] }],
  [
    'has that write, and has compacted',
    'not-contradicted',
    { writes: [...SHARED, '/k/d=1', '/k/e=1'], isCompacted: true },
  ],
  [
    'has other writes, and has compacted',
    'not-contradicted, last-entries missing',
    { writes: [...SHARED, '/k/e=1', '/k/f=1'], isCompacted: true },
  ],
])('for a write above the commit index, the answer for a cluster that %s is "%s"', async (_, expected, cluster) => {
  expect(await measure(cluster, memberLog().add(put('/k/d', '1')).files())).toBe(expected);
});

it.each([
  ['the leader has a lower revision', { revision: 3n, raftIndex: 100n }, 'lacks'],
  ['the leader has a lower index', { revision: 4n, raftIndex: 4n }, 'lacks'],
  ['the leader is applying an entry', { revision: 5n, raftIndex: 6n }, 'user name is empty'],
  ['only a follower answers', { revision: 3n, raftIndex: 4n, leader: 3n }, 'user name is empty'],
])('without a login, only the counters can show another history: %s', async (_, { revision, ...status }, expected) => {
  const access = new FakeStore().access({
    kv: { range: () => new ClientError('rpc', 'etcdserver: user name is empty') },
    maintenance: { status: { header: { member_id: 2n, revision }, leader: 2n, raftTerm: 2n, ...status } },
  });
  using history = await openStoredHistory(dependenciesOf(memberLog().files()), dataDirPaths('/data'));
  const measuring = measureContainment(access, ['127.0.0.1:1'], history);
  expect(await measuring.then(({ answer }) => answer, String)).toContain(expected);
});

it('a large value with a lease is contained, although etcd 3.7 omits the lease in a read of keys only', async () => {
  const value = 'x'.repeat(70_000);
  const large = { put: { key: Buffer.from('/k/d'), value: Buffer.from(value), lease: 7n } };
  const files = memberLog()
    .add({ lease_grant: { ID: 7n, TTL: 60n } }, large)
    .commit()
    .files();
  expect(await measure({ writes: [...SHARED, '/k/d='] }, files)).toBe('contains');
});

it('the files of a removed member are not damaged', async () => {
  const log = memberLog().remove(1n).commit();
  const files = log.files();
  files.put(DB, await log.database());
  using history = await openStoredHistory(dependenciesOf(files), dataDirPaths('/data'));
  expect(history).toMatchObject({ damage: undefined, isWhole: true, keyCount: 3 });
});

it('the writes that are only in the log count', async () => {
  const log = memberLog();
  const database = await log.database();
  const files = log.add(put('/k/d', '1')).commit().files();
  files.put(DB, database);
  expect(await measure({ writes: SHARED }, files)).toBe('lacks, member ahead');
});

it('keys of the v2 API are never known to be contained', async () => {
  const files = memberLog().addV2({ Method: 'PUT', Path: '/1/key', Val: 'value' }).commit().files();
  expect(await measure({ writes: SHARED }, files)).toBe('not-contradicted');
});

it.each([
  [100n, 'not-contradicted'],
  [5n, 'lacks'],
])('if the database is lost, only the index %s of the cluster is compared', async (raftIndex, expected) => {
  const files = new Log({ members: 3n }).restored().add(put('/k/a'), put('/k/b'), put('/k/c')).commit().files();
  expect(await measure({ writes: SHARED, raftIndex }, files)).toBe(expected);
});

it('members that are at different revisions after linearizable reads are no cluster to compare with', async () => {
  const [ahead, behind] = [new FakeStore().write(...SHARED).access(), new FakeStore().write('/k/a=1').access()];
  const access = {
    ...ahead,
    connect: (changes: { endpoints?: readonly string[] }) => (changes.endpoints?.[0] === 'a' ? ahead : behind).client(),
  };
  using history = await openStoredHistory(dependenciesOf(memberLog().files()), dataDirPaths('/data'));
  await expect(measureContainment(access, ['a', 'b'], history)).rejects.toThrow('different data');
});
