import { beforeEach, describe, expect, it, vi } from 'vitest';
import {
  type MemberRestoreOptions,
  type RestoredMember,
  restoreMember,
} from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/memory-files.ts';
import { contentOf, databaseBytes, SAMPLE, withDigest } from './sample-snapshot.ts';

const SNAPSHOT = '/in/snap.db';
const DATA = '/out/data';
const DATABASE = `${DATA}/member/snap/db`;
const LOG = `${DATA}/member/wal/1.wal`;
const OLD = '/out/data.old-20261217T193000Z';

const record = (id: number, name: string, more: object = {}) =>
  JSON.stringify({ id, peerURLs: [`https://10.0.0.${id}:2380`], name, ...more });

/** Three voting members, a learner, and one that never started. */
const MEMBERS = {
  '1': record(1, 'm1', { clientURLs: ['https://10.0.0.1:2379'] }),
  '2': record(2, 'm2'),
  '3': record(3, 'm3'),
  '4': record(4, 'm4', { isLearner: true }),
  '5': record(5, ''),
};

const snapshotOf = (members: Readonly<Record<string, string>>, more: object = {}) =>
  withDigest(databaseBytes({ ...SAMPLE, ...more, members }));

let files: MemoryFiles;
let given: { to: object; paths: readonly string[] }[];
beforeEach(() => {
  files = new MemoryFiles();
  files.put(SNAPSHOT, snapshotOf(MEMBERS));
  files.makeDirectories('/out');
  given = [];
});

const machine: MemberRestoreOptions['machine'] = {
  lock: () => ({ held: true, release: () => undefined }),
  freeBytes: () => 1e12,
  ownerOf: (directory) => (files.stat(directory) ? { uid: 7, gid: 8 } : undefined),
  giveTo: (to, paths) => void given.push({ to, paths }),
};

const restore = (name: string, more: Partial<MemberRestoreOptions> = {}): Promise<RestoredMember> =>
  restoreMember({
    source: SNAPSHOT,
    dataDir: DATA,
    name,
    now: new Date('2026-12-17T19:30:00.123Z'),
    machine,
    files,
    ...more,
  });

/** Restores to a directory of its own, with the same options otherwise. */
const onHost = (name: string, more: Partial<MemberRestoreOptions> = {}) =>
  restore(name, { dataDir: `/out/${name}-${Math.random()}`, ...more });

const namesOf = ({ members }: RestoredMember): string[] => members.map(({ name }) => name);

describe('a member restored by its name', () => {
  it('belongs to a new cluster of the voting members in the snapshot', async () => {
    const restored = await restore('m2', { bumpRevision: 100n, markCompacted: true });
    expect(restored).toMatchObject({ name: 'm2', learners: ['m4'], revision: 9n, revisionNow: 109n, movedAside: {} });
    expect(namesOf(restored)).toEqual(['m1', 'm2', 'm3']);
    const { members = {} } = contentOf(files, DATABASE);
    const stored = Object.values(members).map((text) => String(JSON.parse(text).peerURLs[0]));
    expect(stored.toSorted()).toEqual(['https://10.0.0.1:2380', 'https://10.0.0.2:2380', 'https://10.0.0.3:2380']);
  });

  it.each([
    ['\x08\x01\x10\x01', /has a NOSPACE alarm.*: etcdctl alarm resolve$/],
    ['\x08\x01\x10\x02', /has a CORRUPT alarm.*: etcdctl alarm disarm$/],
  ])('comes with a warning if the snapshot has an alarm: %#', async (alarm, warning) => {
    expect((await onHost('m1')).warnings).toEqual([]);
    files.put(SNAPSHOT, snapshotOf(MEMBERS, { alarm: { [alarm]: '' } }));
    expect((await onHost('m1')).warnings).toEqual([expect.stringMatching(warning)]);
  });

  it('is of one cluster with the others, if all that they must share is the same', async () => {
    const { clusterId } = await onHost('m1');
    expect((await onHost('m2')).clusterId).toBe(clusterId);
    async function* pipe() {
      yield files.bytes(SNAPSHOT);
    }
    expect((await onHost('m3', { source: pipe() })).clusterId).toBe(clusterId);
    const peers = ['m3=https://10.0.0.9:2380'];
    expect((await onHost('m1', { peers })).clusterId).not.toBe(clusterId);
    expect((await onHost('m1', { bumpRevision: 5n, markCompacted: true })).clusterId).not.toBe(clusterId);
    files.put(SNAPSHOT, snapshotOf(MEMBERS, { lease: {} }));
    expect((await onHost('m1')).clusterId).not.toBe(clusterId);
  });

  it('is of the same cluster from the database of a stopped member as from its snapshot', async () => {
    const { clusterId } = await onHost('m1');
    files.put(SNAPSHOT, databaseBytes({ ...SAMPLE, members: MEMBERS }));
    expect((await onHost('m2', { skipHashCheck: true })).clusterId).toBe(clusterId);
  });

  it('may have other peers than before', async () => {
    const peers = ['m2=https://a:1', 'm2=https://b:1', 'm3=', 'm4=https://c:1', 'new=https://d:1'];
    const restored = await restore('new', { peers });
    expect(restored.members.map(({ name, peerUrls }) => [name, ...peerUrls])).toEqual([
      ['m1', 'https://10.0.0.1:2380'],
      ['m2', 'https://a:1', 'https://b:1'],
      ['m4', 'https://c:1'],
      ['new', 'https://d:1'],
    ]);
    expect(restored.learners).toEqual([]);
  });

  it.each<[string, readonly string[], string]>([
    ['m9', [], 'the snapshot has no member "m9"; it has m1, m2, m3'],
    ['m3', ['m3='], 'the snapshot has no member "m3"; it has m1, m2'],
    ['m4', [], 'm4 is a learner, and only voting members are restored'],
    ['m1', ['m9='], '--peer cannot leave out "m9": the snapshot has no such member'],
    [
      'm1',
      ['m2=https://10.0.0.1:2380', 'm2=https://a:1'],
      'the new cluster has the peer URL "https://10.0.0.1:2380" twice',
    ],
    ['m1', ['m2'], 'a changed member has the form NAME=URL or NAME=: m2'],
    ['m1', ['m2=x'], 'URL scheme must be http, https, unix, or unixs: x'],
  ])('named %s with %j is refused before anything is copied', async (name, peers, message) => {
    await expect(restore(name, { peers })).rejects.toMatchObject({ message });
    expect(files.calls.filter((call) => /^(write|mkdir \/out\/)/.test(call))).toEqual([]);
  });

  it('is restored once if an old restore has left a second record of it', async () => {
    files.put(SNAPSHOT, snapshotOf({ ...MEMBERS, '6': record(1, 'm1', { id: 6 }) }));
    expect(namesOf(await restore('m1'))).toEqual(['m1', 'm2', 'm3']);
  });

  it.each([
    ['3.3.0', [], true],
    ['3.5.0', [], true],
    ['3.6.0', [], false],
    ['3.3.0', ['m2=', 'm3=https://a:1'], false],
  ])('of etcd %s with the changes %j may have former members beside it: %s', async (clusterVersion, peers, may) => {
    files.put(SNAPSHOT, snapshotOf(MEMBERS, { cluster: { clusterVersion } }));
    expect((await restore('m1', { peers })).mayHaveFormer).toBe(may);
  });

  it('is refused if two have its name, or the snapshot knows no members', async () => {
    files.put(SNAPSHOT, snapshotOf({ ...MEMBERS, '6': record(6, 'm1') }));
    await expect(restore('m2')).rejects.toThrow('the snapshot has several members named "m1"');
    files.put(SNAPSHOT, snapshotOf({}));
    await expect(restore('m1')).rejects.toThrow('no member "m1"; it has none with a name');
    expect(namesOf(await restore('m1', { peers: ['m1=https://a:1'] }))).toEqual(['m1']);
  });
});

describe('a member that is in the way', () => {
  const old = Uint8Array.of(1, 2, 3);
  beforeEach(() => {
    files.put(DATABASE, old);
    files.put(LOG, old);
  });

  it('is left alone unless it is to be replaced', async () => {
    await expect(restore('m1')).rejects.toMatchObject({ fault: 'exists' });
    expect(files.bytes(DATABASE)).toEqual(old);
  });

  it('is moved aside, and the new one gets its owner', async () => {
    expect(await restore('m1', { replace: true })).toMatchObject({ movedAside: { dataDir: OLD } });
    expect(files.bytes(`${OLD}/member/snap/db`)).toEqual(old);
    expect(Object.keys(contentOf(files, DATABASE).members ?? {})).toHaveLength(3);
    expect(given).toEqual([{ to: { uid: 7, gid: 8 }, paths: [`${DATA}/member`, `${DATA}/member/wal`, OLD] }]);
  });

  it('is moved aside with a write-ahead log that is elsewhere', async () => {
    files.put('/logs/wal/1.wal', old);
    const { movedAside } = await restore('m1', { replace: true, walDir: '/logs/wal' });
    expect(movedAside).toEqual({ dataDir: OLD, walDir: '/logs/wal.old-20261217T193000Z' });
    expect(files.list('/logs/wal.old-20261217T193000Z')).toEqual(['1.wal']);
    expect(files.list('/logs/wal')).toEqual(['0000000000000000-0000000000000000.wal']);
  });

  it.each<[Partial<MemberRestoreOptions>, string, string | undefined]>([
    [
      {},
      'the member in "/out/data" has no write-ahead log there: if etcd runs with --wal-dir, its old log would undo the restore',
      'add the --wal-dir that etcd uses; if it uses none and the log is lost, add --wal-dir /out/data/member/wal',
    ],
    [
      { walDir: '/logs' },
      'wal-dir "/logs" is not empty and contains no write-ahead log',
      'use the directory that contains the .wal files',
    ],
    [{ walDir: DATA }, 'wal-dir "/out/data" would contain the database', undefined],
    [
      { dataDir: `${DATA}/member` },
      '"/out/data/member" is the member directory inside a data directory',
      'use --data-dir /out/data',
    ],
  ])('with a log elsewhere is not touched by %j', async (options, message, hint) => {
    files.remove(LOG);
    files.put('/logs/wal/1.wal', old);
    files.put('/logs/0.tmp', old);
    files.calls.length = 0;
    await expect(restore('m1', { replace: true, ...options })).rejects.toMatchObject({
      fault: 'argument',
      message,
      hint,
    });
    expect(files.calls.filter((call) => /^(write|mkdir|rename|remove)/.test(call))).toEqual([]);
  });

  it('is replaced without its log if the place of the new log is given', async () => {
    files.remove(LOG);
    files.put('/logs/wal/0.tmp', old);
    expect((await restore('m1', { replace: true, walDir: `${DATA}/member/wal/` })).warnings).toEqual([]);
    expect((await restore('m1', { replace: true, walDir: '/logs/wal/' })).warnings).toEqual([
      'the old member had no log in "/logs/wal/": etcd must be started with exactly this --wal-dir',
    ]);
    expect(files.list('/logs')).toEqual(['wal', 'wal.old-20261217T193001Z']);
    expect((await onHost('m1', { walDir: '/logs/new' })).warnings).toEqual([]);
  });

  it('is replaced durably, also after a restore that was killed', async () => {
    for (const path of ['/logs/wal/1.wal', '/logs/wal.restoring/2.wal', `${DATA}/member.restoring/snap/db`])
      files.put(path, old);
    for (const path of ['/', '/out', DATA, `${DATA}/member`, '/logs']) files.syncDirectory(path);
    const release = vi.fn();
    await restore('m1', {
      replace: true,
      walDir: '/logs/wal',
      machine: { ...machine, lock: () => ({ held: true, release }) },
    });
    const found = files.crash();
    expect(found.list(DATA)).toEqual(['member']);
    expect(found.list('/logs')).toEqual(['wal', 'wal.old-20261217T193000Z']);
    expect(found.bytes(`${OLD}/member/snap/db`)).toEqual(old);
    expect(contentOf(found, DATABASE)).toEqual(contentOf(files, DATABASE));
    expect(release).toHaveBeenCalledTimes(2);
  });

  it('gets its log back after a failure', async () => {
    files.put('/logs/wal/1.wal', old);
    files.fault = (operation, path) =>
      operation === 'rename' && path.startsWith(`${DATA}/member.restoring `) ? 'EIO' : undefined;
    await expect(restore('m1', { replace: true, walDir: '/logs/wal' })).rejects.toThrow('input/output error');
    expect([files.list('/logs'), files.list('/logs/wal'), files.bytes(DATABASE)]).toEqual([['wal'], ['1.wal'], old]);
  });

  it('is not moved aside without replace if it appears during the restore', async () => {
    const onProgress = () => files.put('/out/new/member/snap/db', old);
    await expect(restore('m1', { dataDir: '/out/new', onProgress })).rejects.toThrow('ENOTEMPTY');
    expect(files.bytes('/out/new/member/snap/db')).toEqual(old);
  });

  it('leaves the files of a concurrent restore alone', async () => {
    files.put('/out/new/member.restoring/snap/db', old);
    const busy = { ...machine, lock: () => undefined };
    await expect(restore('m1', { dataDir: '/out/new', replace: true, machine: busy })).rejects.toMatchObject({
      fault: 'exists',
      message: 'another restore is running in "/out/new"',
      hint: 'wait until it has ended',
    });
    await expect(restore('m1', { dataDir: '/out/new' })).rejects.toMatchObject({
      hint: 'another restore is running there, or was killed: then remove /out/new/member.restoring',
    });
    expect(files.bytes('/out/new/member.restoring/snap/db')).toEqual(old);
  });

  it('stays in a data directory that is a mount point', async () => {
    files.fault = (operation, path) => (operation === 'rename' && path.endsWith(`${OLD}/member`) ? 'EXDEV' : undefined);
    const aside = `${DATA}/member.old-20261217T193000Z`;
    expect(await restore('m1', { replace: true })).toMatchObject({ movedAside: { dataDir: aside } });
    expect(files.bytes(`${aside}/snap/db`)).toEqual(old);
    expect(files.list('/out')).toEqual(['data']);
  });

  it('is refused while etcd runs on it, or if there is no room for both', async () => {
    const busy = { ...machine, lock: () => undefined };
    await expect(restore('m1', { replace: true, machine: busy })).rejects.toThrow('etcd runs on data-dir "/out/data"');
    const full = { ...machine, freeBytes: () => 64_000_000 };
    await expect(restore('m1', { replace: true, machine: full })).rejects.toThrow(
      /^not enough room in "\/out\/data": 64 MB needed, 64 MB free$/,
    );
    expect(files.bytes(DATABASE)).toEqual(old);
    expect(files.list('/out')).toEqual(['data']);
  });

  it('is where it was after a failure at any call from its move on', async () => {
    const first = files.calls.length;
    await restore('m1', { replace: true });
    const calls = files.calls.length - first;
    expect(calls).toBeGreaterThan(50);
    let failures = 0;
    const move = files.calls.indexOf(`mkdir ${OLD}`) - first;
    for (let at = move; at < calls; at++) {
      files = new MemoryFiles();
      files.put(SNAPSHOT, snapshotOf(MEMBERS));
      files.put(DATABASE, old);
      files.put(LOG, old);
      const start = files.calls.length;
      files.fault = (operation, _path, call) => (operation !== 'remove' && call === start + at ? 'EIO' : undefined);
      const failed = await restore('m1', { replace: true }).then(
        () => false,
        () => true,
      );
      files.fault = () => undefined;
      if (!failed) continue;
      failures += 1;
      expect(files.list('/out'), `call ${at}`).toEqual(['data']);
      expect(files.list(DATA), `call ${at}`).toEqual(['member']);
      expect(files.bytes(DATABASE), `call ${at}`).toEqual(old);
    }
    expect(failures).toBeGreaterThan(2);
  });
});
