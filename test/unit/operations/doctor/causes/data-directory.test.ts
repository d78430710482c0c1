import { expect } from 'vitest';
import { bare } from '../../../../../src/base/index.ts';
import type { LocalNode, Volume } from '../../../../../src/host/machine/facts/local-node.ts';
import { now, up } from '../facts.ts';
import { dataOf, settingsOf, three } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  clientUrl,
  emptyData,
  fails,
  noPeerAnswers,
  peerUrl,
  servingNode,
  silentNode,
  stoppedNode,
  warns,
} from './scenes.ts';

const MB = 1_000_000;
const problem = () => ({
  path: 'db',
  message: 'user etcd cannot open db',
  command: bare('chown -R etcd: /var/lib/etcd'),
});

describeCause('data-not-writable', {
  reports: {
    'a stopped member that cannot write its files': [
      stoppedNode({ writeProblem: problem }),
      { ...fails('m1'), fix: 'run `chown -R etcd: /var/lib/etcd`; then start' },
    ],
    'a member that cannot create its data directory': [
      stoppedNode({ writeProblem: () => ({ user: 'etcd', missingDir: '/srv/etcd data' }) }),
      {
        text: 'user etcd cannot create /srv/etcd data, so etcd fails to start with "permission denied"',
        fix: expect.stringMatching(/install -d .*-o etcd '\/srv\/etcd data'`; then start/),
      },
    ],
    'a running member that could not open its files again': [
      servingNode({ writeProblem: problem }),
      { ...fails('m1'), fix: 'chown -R etcd: /var/lib/etcd' },
    ],
  },
  ignores: {
    'files that only doctor may not read': stoppedNode({
      data: dataOf(0n, { read: () => ({ kind: 'denied', error: 'permission denied' }) }),
    }),
  },
});

const withLog = (kind: 'damaged' | 'denied') =>
  stoppedNode({ data: dataOf(0n, { readList: () => ({ kind, error: 'no' }) }) });
const keepsFiles = { fix: expect.stringMatching(/^keep its files/) };
const oldDatabase = dataOf(0n, { databaseGap: () => ({ index: 7n, start: 10n }) });

describeCause('data-unreadable', {
  reports: {
    'a damaged write-ahead log': [withLog('damaged'), fails('m1')],
    'a stopped member whose database is too old for its log': [
      stoppedNode({ data: oldDatabase }),
      {
        ...fails('m1'),
        text: expect.stringContaining('is at index 7, but the log continues from a snapshot at index 10'),
      },
    ],
    'an old database, which may be given up because the other members have a quorum': [
      stoppedNode({ data: oldDatabase }),
      { fix: expect.stringContaining('member replace 1 ') },
    ],
    'an old database, which must be kept because no other member answers': [
      stoppedNode({ data: oldDatabase, ...noPeerAnswers }),
      keepsFiles,
    ],
    'an old database, which must be kept because the only other member that answers has no quorum': [
      stoppedNode({
        data: oldDatabase,
        askPeer: async (url) => (url === peerUrl(2) ? { clusterId: 0n, members: three } : undefined),
      }),
      keepsFiles,
    ],
  },
  ignores: {
    'a write-ahead log that doctor may not read': withLog('denied'),
    'a running member that has yet to write its database': silentNode({ data: oldDatabase, process: settingsOf() }),
  },
});

const lockedData = dataOf(0n, { lockHolder: () => ({ pid: 7, name: 'bbolt' }) });

const ahead = (index: bigint) =>
  dataOf(0n, { databaseLead: (reached) => (index > reached ? { index, lastIndex: 6n } : undefined) });

describeCause('data-unreadable', {
  reports: {
    'a member that serves, and whose database is ahead of every log': [
      servingNode({ data: ahead(105n) }, [up(1, { raftIndex: 6n })]),
      fails('m1', { database_index: '105', last_index: '6' }),
    ],
  },
  ignores: {
    'a member whose peers have the entries that it skips': servingNode({ data: ahead(105n) }, [
      up(1, { raftIndex: 6n }),
      up(2),
      up(3),
    ]),
  },
});

describeCause('data-locked', {
  reports: {
    'a lock on the database of a stopped member': [stoppedNode({ data: lockedData }), fails('m1', { pid: 7 })],
  },
  ignores: {
    'the lock of a member that serves clients': servingNode({ data: lockedData, process: settingsOf() }),
    'a lock that may belong to the unrecognised process of the member': silentNode({ data: lockedData }),
  },
});

const staleCopy = { data: dataOf(0n, { staleDefragCopy: () => '/var/lib/etcd/member/snap/db.tmp' }) };
const running = (version: string) => [1, 2, 3].map((id) => up(id, { version }));

describeCause('defrag-copy-stale', {
  reports: {
    'the file of a killed defragmentation on etcd 3.3.15': [
      servingNode(staleCopy, running('3.3.15')),
      { ...fails('m1'), fix: 'rm /var/lib/etcd/member/snap/db.tmp' },
    ],
  },
  ignores: {
    'that file on a release that does not use it again': servingNode(staleCopy, running('3.3.19')),
    'etcd 3.3.15 without that file': servingNode({}, running('3.3.15')),
  },
});

function dataOn(changes: Partial<Volume>, data = dataOf(0n)): Partial<LocalNode> {
  const volume: Volume = {
    path: '/var/lib/etcd',
    totalBytes: 10_000 * MB,
    freeBytes: 5000 * MB,
    hasFreeInodes: true,
    isInMemory: false,
    databaseBytes: MB,
    walBytes: 128 * MB,
    spaceUsers: () => [],
    ...changes,
  };
  return { data: { ...data, volumes: () => [volume] } };
}

describeCause('data-in-memory', {
  reports: { 'data on a tmpfs': [servingNode(dataOn({ isInMemory: true })), warns('m1', { path: '/var/lib/etcd' })] },
  ignores: { 'a directory on a tmpfs that has no data': stoppedNode(dataOn({ isInMemory: true }, emptyData)) },
});

function restored(apiServerLaterMs: number, server = 'https://127.0.0.1:2379') {
  const data = dataOf(0n, { read: () => ({ kind: 'member', memberId: 1n, clusterId: 0n, restoredAt: now }) });
  const startedAt = new Date(now.getTime() + apiServerLaterMs);
  return servingNode({ data, apiServer: { servers: [server], pair: undefined, caFile: undefined, startedAt } });
}

describeCause('api-server-not-restarted', {
  reports: { 'an API server that started just before the restore': [restored(-1000), warns('m1')] },
  ignores: {
    'an API server that started just after the restore': restored(1000),
    'an older API server that uses another etcd': restored(-1000, clientUrl(9)),
  },
});

const withFree = (freeBytes: number, changes: Partial<Volume> = {}) => servingNode(dataOn({ freeBytes, ...changes }));

describeCause('disk-nearly-full', {
  reports: {
    'less room than a log file needs': [withFree(63 * MB), fails('m1', { free_bytes: 63 * MB })],
    'a file system without free inodes': [withFree(5000 * MB, { hasFreeInodes: false }), fails('m1')],
    'a disk of which under 5% are free': [withFree(499 * MB), warns('m1', { total_bytes: 10_000 * MB })],
    'a very large disk of which 2% are free, if the database has no quota': [
      servingNode({
        ...dataOn({ freeBytes: 20_000 * MB, totalBytes: 1_000_000 * MB }),
        settings: settingsOf({ 'quota-backend-bytes': '-1' }),
      }),
      { ...warns('m1'), text: expect.stringContaining('the database has no quota') },
    ],
  },
  ignores: {
    'a disk of which 5% are free': withFree(500 * MB),
    'a very large disk of which 2% are free': withFree(20_000 * MB, { totalBytes: 1_000_000 * MB }),
  },
});

const withLargeDatabase = (freeBytes: number) =>
  servingNode(dataOn({ freeBytes, databaseBytes: 1000 * MB }), [
    up(1, { dbSizeInUse: BigInt(900 * MB) }),
    up(2),
    up(3),
  ]);

describeCause('no-room-for-defrag', {
  reports: {
    'less room than the data in use and a log file need': [
      withLargeDatabase(963 * MB),
      warns('m1', { free_bytes: 963 * MB }),
    ],
  },
  ignores: { 'room for the data in use and a log file, but not for the whole file': withLargeDatabase(964 * MB) },
});
