// @also mutation
import { dirname } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { NOT_LOCKED } from '../../../../src/base/files/file-lock.ts';
import { FileError, onRelease } from '../../../../src/base/index.ts';
import {
  isRestoreUnfinished,
  type MemberRestoreOptions,
  type RestoredMember,
  restoreMember,
} from '../../../../src/offline/snapshot/index.ts';
import { printedAs, warningOf } from '../../../support/advice.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MEMBERS, snapshotOf } from './sample-members.ts';
import { contentOf } from './sample-snapshot.ts';

const SNAPSHOT = '/in/snap.db';
const DATA = '/out/data';
const DATABASE = `${DATA}/member/snap/db`;
const LOG = `${DATA}/member/wal/1.wal`;
const OLD = '/out/data.old-20261217T193000Z';

let files: MemoryFiles;
beforeEach(() => {
  files = new MemoryFiles();
  files.put(SNAPSHOT, snapshotOf(MEMBERS));
  files.makeDirectories('/out');
});

const machine: NonNullable<MemberRestoreOptions['machine']> = {
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
  isLogInUse: () => false,
  freeBytes: () => 1e12,
};

const isBusy = (path: string) => Promise.reject(new FileError('lock', path, 'EWOULDBLOCK', 'busy'));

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

/** Restores to a separate directory for this member, with otherwise the same options. */
const onHost = (name: string, more: Partial<MemberRestoreOptions> = {}) =>
  restore(name, { dataDir: `/out/${name}-${Math.random()}`, ...more });

describe('a member that is in the way', () => {
  const old = Uint8Array.of(1, 2, 3);
  beforeEach(() => {
    files.put(DATABASE, old);
    files.put(LOG, old);
  });

  it('a restore without --replace does not touch an existing member', async () => {
    await expect(restore('m1')).rejects.toMatchObject({ fault: 'exists' });
    expect(files.bytes(DATABASE)).toEqual(old);
  });

  it('restore --replace moves the existing member aside', async () => {
    expect(await restore('m1', { replace: true })).toMatchObject({ movedAside: { dataDir: OLD } });
    expect(files.bytes(`${OLD}/member/snap/db`)).toEqual(old);
    expect(Object.keys(contentOf(files, DATABASE).members ?? {})).toHaveLength(3);
  });

  it("restore --replace keeps the old member's temporary database, which a killed defragmentation may have left", async () => {
    files.put(`${DATABASE}.tmp.7`, old);
    await restore('m1', { replace: true });
    expect(files.bytes(`${OLD}/member/snap/db.tmp.7`)).toEqual(old);
  });

  it('restore --replace also moves a separate WAL directory aside', async () => {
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
      'add the --wal-dir=DIR that etcd uses; if etcd runs without that flag and the log is lost, add --wal-dir /out/data/member/wal',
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
  ])(
    'restore --replace with %j does not touch a member whose WAL is in another directory',
    async (options, message, hint) => {
      files.remove(LOG);
      files.put('/logs/wal/1.wal', old);
      files.put('/logs/0.tmp', old);
      files.calls.length = 0;
      await expect(restore('m1', { replace: true, ...options })).rejects.toMatchObject({
        fault: 'argument',
        message,
        details: printedAs(hint === undefined ? [] : [`hint: ${hint}`]),
      });
      expect(files.calls.filter((call) => /^(write|mkdir|rename|remove)/.test(call))).toEqual([]);
    },
  );

  it('restore --replace replaces a member that has lost its WAL if --wal-dir is given', async () => {
    files.remove(LOG);
    files.put('/logs/wal/0.tmp', old);
    expect((await restore('m1', { replace: true, walDir: `${DATA}/member/wal/` })).warnings).toEqual([]);
    expect((await restore('m1', { replace: true, walDir: '/logs/wal/' })).warnings).toEqual([
      warningOf('the old member had no log in "/logs/wal/": etcd must be started with exactly this --wal-dir'),
    ]);
    expect(files.list('/logs')).toEqual(['wal', 'wal.old-20261217T193001Z']);
    expect((await onHost('m1', { walDir: '/logs/new' })).warnings).toEqual([]);
  });

  it('restore --replace is durable, even after an earlier restore was killed', async () => {
    for (const path of ['/logs/wal/1.wal', '/logs/wal.restoring/2.wal', `${DATA}/member.restoring/snap/db`])
      files.put(path, old);
    for (const path of ['/', '/out', DATA, `${DATA}/member`, '/logs']) files.syncDirectory(path);
    const release = vi.fn();
    await restore('m1', {
      replace: true,
      walDir: '/logs/wal',
      machine: { ...machine, lock: async () => ({ held: true, ...onRelease(release) }) },
    });
    const found = files.crash();
    expect(found.list(DATA)).toEqual(['member']);
    expect(found.list('/logs')).toEqual(['wal', 'wal.old-20261217T193000Z']);
    expect(found.bytes(`${OLD}/member/snap/db`)).toEqual(old);
    expect(contentOf(found, DATABASE)).toEqual(contentOf(files, DATABASE));
    // One lock each for the directory, the old database, the placeholder and the new database.
    expect(release).toHaveBeenCalledTimes(4);
  });

  it("a failed restore --replace puts the old member's WAL back", async () => {
    files.put('/logs/wal/1.wal', old);
    files.fault = (operation, path) =>
      operation === 'rename' && path.startsWith(`${DATA}/member.restoring/snap/db `) ? 'EIO' : undefined;
    await expect(restore('m1', { replace: true, walDir: '/logs/wal' })).rejects.toThrow('input/output error');
    expect([files.list('/logs'), files.list('/logs/wal'), files.bytes(DATABASE)]).toEqual([['wal'], ['1.wal'], old]);
  });

  it('a restore without --replace does not move a member aside that appears while it runs', async () => {
    const onProgress = () => files.put('/out/new/member/snap/db', old);
    await expect(restore('m1', { dataDir: '/out/new', onProgress })).rejects.toThrow(
      'etcd was started on "/out/new" meanwhile',
    );
    expect(files.bytes('/out/new/member/snap/db')).toEqual(old);
  });

  it('restore --replace does not touch the files of a concurrent restore', async () => {
    files.put('/out/new/member.restoring/snap/db', old);
    const busy = { ...machine, lock: isBusy };
    await expect(restore('m1', { dataDir: '/out/new', replace: true, machine: busy })).rejects.toMatchObject({
      fault: 'exists',
      message: 'another restore is running in "/out/new"',
      details: printedAs(['hint: wait until it has ended']),
    });
    const withoutLocks = { ...machine, lock: async () => ({ held: false, ...onRelease(() => undefined) }) };
    await expect(restore('m1', { dataDir: '/out/new', machine: withoutLocks })).rejects.toMatchObject({
      details: printedAs([expect.stringContaining('if it was killed, remove /out/new/member.restoring')]),
    });
    expect(files.bytes('/out/new/member.restoring/snap/db')).toEqual(old);
  });

  it('restore --replace changes nothing if the file system has no locks, or if taking a lock fails', async () => {
    const lock: typeof machine.lock = (path, timeoutMs) =>
      path === DATA ? Promise.reject(new FileError('lock', path, 'EIO', 'failed')) : machine.lock(path, timeoutMs);
    await expect(restore('m1', { replace: true, machine: { ...machine, lock } })).rejects.toMatchObject({
      code: 'EIO',
    });
    const withoutLocks = { ...machine, lock: async () => ({ held: false, ...onRelease(() => undefined) }) };
    await expect(restore('m1', { replace: true, machine: withoutLocks })).rejects.toThrow(NOT_LOCKED.text);
    expect(files.bytes(DATABASE)).toEqual(old);
  });

  it('restore --replace keeps the old database without copying it if a copy would fill the disk', async () => {
    const opened: string[] = [];
    files.fault = (operation, path) => void (operation === 'open' && opened.push(path));
    // The room suffices at the start, and is used up once the snapshot has been copied.
    let free = 1e12;
    const onProgress = () => void (free = 0);
    await restore('m1', { replace: true, onProgress, machine: { ...machine, freeBytes: () => free } });
    expect(files.bytes(`${OLD}/member/snap/db`)).toEqual(old);
    expect(opened.filter((path) => path.endsWith('.part'))).toEqual([]);
  });

  it('restore --replace keeps the old member inside the data directory if that directory is a mount point', async () => {
    files.fault = (operation, path) => (operation === 'rename' && path.endsWith(`${OLD}/member`) ? 'EXDEV' : undefined);
    const aside = `${DATA}/member.old-20261217T193000Z`;
    expect(await restore('m1', { replace: true })).toMatchObject({ movedAside: { dataDir: aside } });
    expect(files.bytes(`${aside}/snap/db`)).toEqual(old);
    expect(files.list('/out')).toEqual(['data']);
  });

  it('restore --replace is refused while etcd runs, or if the disk has no room for both the old and the new data', async () => {
    const busy = { ...machine, lock: isBusy };
    await expect(restore('m1', { replace: true, machine: busy })).rejects.toThrow('etcd runs on data-dir "/out/data"');
    const full = { ...machine, freeBytes: () => 64_000_000 };
    await expect(restore('m1', { replace: true, machine: full })).rejects.toThrow(
      /^not enough room in "\/out\/data": 64 MB needed, 64 MB free$/,
    );
    expect(files.bytes(DATABASE)).toEqual(old);
    expect(files.list('/out')).toEqual(['data']);
  });

  it('after a power failure at any step of restore --replace, the member has all old data, has all new data, or cannot start', async () => {
    for (const path of ['/', '/out', DATA, `${DATA}/member`]) files.syncDirectory(path);
    const states: string[] = [];
    files.fault = () => {
      const found = files.crash();
      const isOld = (path: string): boolean => found.stat(path)?.size === old.length;
      const logs = found.list(dirname(LOG)).join();
      if (isOld(DATABASE)) states.push(logs === '1.wal' ? 'old' : 'mixed');
      else if (!isOld(`${OLD}/member/snap/db`) || !isOld(`${OLD}/member/wal/1.wal`)) states.push('old data lost');
      else if (isRestoreUnfinished(found, DATABASE)) states.push('closed');
      else states.push(/^0+-0+\.wal$/.test(logs) && found.list(dirname(DATABASE)).length === 2 ? 'new' : 'mixed');
      return undefined;
    };
    await restore('m1', { replace: true });
    expect(states.filter((state, i) => state !== states[i - 1])).toEqual(['old', 'closed', 'new']);
  });

  it('a second restore --replace succeeds after the first was killed, and says where the old data is', async () => {
    let killed: MemoryFiles | undefined;
    for (const path of ['/', '/out', DATA, `${DATA}/member`]) files.syncDirectory(path);
    files.fault = (operation, path) => {
      if (operation === 'rename' && path.startsWith(`${DATA}/member.restoring/wal/`)) killed = files.crash();
      return undefined;
    };
    await restore('m1', { replace: true });
    files = killed ?? files;
    files.put(SNAPSHOT, snapshotOf(MEMBERS));
    expect((await restore('m1', { replace: true })).warnings).toEqual([
      warningOf(`an earlier restore was killed here: the member from before that restore is in "${OLD}/member"`),
    ]);
    expect(files.bytes(`${OLD}/member/wal/1.wal`)).toEqual(old);
  });

  it('restore --replace keeps the old member even if its database cannot be read', async () => {
    files.fault = (operation, path) => (operation === 'read' && path === DATABASE ? 'EIO' : undefined);
    await restore('m1', { replace: true });
    expect([files.list(`${OLD}/member/snap`), files.bytes(`${OLD}/member/snap/db`)]).toEqual([['db'], old]);
  });

  it('restore --replace copies the WAL files if the WAL directory is a mount point', async () => {
    files.put('/logs/wal/1.wal', old);
    files.fault = (operation, path) =>
      ['rename', 'link'].includes(operation) && path.split('/logs/wal/').length === 2 ? 'EXDEV' : undefined;
    await restore('m1', { replace: true, walDir: '/logs/wal' });
    expect(files.bytes('/logs/wal.old-20261217T193000Z/1.wal')).toEqual(old);
    expect(files.list('/logs/wal')).toEqual(['0000000000000000-0000000000000000.wal']);
  });

  it('restore --replace puts the old member back after a failure at any later file operation', async () => {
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
      expect([files.list(dirname(DATABASE)), files.list(dirname(LOG))], `call ${at}`).toEqual([['db'], ['1.wal']]);
      expect([files.bytes(DATABASE), files.bytes(LOG)], `call ${at}`).toEqual([old, old]);
    }
    expect(failures).toBeGreaterThan(2);
  });
});

describe('a restore over the directory of another member', () => {
  beforeEach(() => restore('m2'));

  it("a restore over another member's directory is refused before anything is copied, and the hint gives the right name", async () => {
    files.calls.length = 0;
    await expect(restore('m1', { replace: true })).rejects.toMatchObject({
      message: 'data-dir "/out/data" belongs to member m2, not to m1',
      details: printedAs([expect.stringContaining('on the host of m2, use --as=m2;')]),
    });
    expect(files.calls.filter((call) => /^(write|mkdir|rename|remove)/.test(call))).toEqual([]);
  });

  it('if the old database is lost, a restore uses the member ID in the WAL to detect that the directory belongs to another member', async () => {
    const { members = {} } = contentOf(files, DATABASE);
    files.remove(DATABASE);
    async function* source() {
      yield snapshotOf(members);
    }
    await expect(restore('m1', { replace: true, source: source() })).rejects.toThrow('belongs to member m2');
    expect(files.list(DATA)).toEqual(['member']);
  });

  it.each<[string, string[]]>([
    ['m2', []],
    ['m2', ['m2=https://a:1']],
    ['m1', ['m1=https://10.0.0.2:2380', 'm2=']],
  ])(
    'a restore as %s with the peer changes %j is allowed to replace the member in the directory',
    async (name, peers) => {
      expect((await restore(name, { replace: true, peers })).movedAside).toEqual({ dataDir: OLD });
    },
  );

  it('a restore may replace another member that is not in the snapshot', async () => {
    files.put(SNAPSHOT, snapshotOf({ '1': MEMBERS['1'] }));
    expect((await restore('m1', { replace: true })).movedAside).toEqual({ dataDir: OLD });
  });
});
