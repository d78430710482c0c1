// @also mutation
import { afterEach, describe, expect, it } from 'vitest';
import type { LogEvent } from '../../../../src/base/index.ts';
import { Member } from '../../../../src/server/member/index.ts';
import { restore } from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, Lab, peerUrl, put, range, type SomeOptions, valueOf } from './support.ts';

let lab: Lab;
let events: LogEvent[] = [];
afterEach(async () => {
  await lab.stop();
  events = [];
});

const SNAP = '/data/member/snap';
const WAL = '/data/member/wal';
const DB = `${SNAP}/db`;
const KEYS = 30;

const onDisk = (files: MemoryFiles, dataDir = '/data', walDir?: string): SomeOptions => ({
  storage: { dataDir, walDir, files, segmentBytes: 2000 },
  log: (event) => void events.push(event),
});

/** Returns the files of a stopped single member that has stored the test's keys. */
async function stopped(options: SomeOptions = {}): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  lab = await Lab.start(1, { ...onDisk(files), ...options });
  const [member] = lab.members.splice(0);
  for (let i = 0; i < KEYS; i++) await lab.wait(member!.kv.put(put(`k${i}`, `${i}`), ANYONE));
  await lab.wait(member!.stop());
  return files;
}

async function start(options: SomeOptions, i = 0): Promise<Member> {
  const member = await lab.add({ ...lab.options(i), ...options });
  await lab.wait(member.whenReady);
  return member;
}

async function stop(member: Member): Promise<void> {
  lab.members.splice(lab.members.indexOf(member), 1);
  await lab.wait(member.stop());
}

async function keysOf(member: Member): Promise<number> {
  const { count } = await lab.wait(member.kv.range(range('k', { range_end: Buffer.from('l') }), ANYONE));
  return Number(count);
}

/** Checks that the member has the keys, accepts new keys, and has all of them after another restart. */
async function expectKept(options: SomeOptions, i = 0): Promise<void> {
  const member = await start(options, i);
  expect(await keysOf(member)).toBe(KEYS);
  const { header } = await lab.wait(member.kv.put(put('k-new', 'new'), ANYONE));
  expect(header?.revision).toBe(BigInt(KEYS + 2));
  await stop(member);
  const again = await start(options, i);
  expect(await keysOf(again)).toBe(KEYS + 1);
  const members = await lab.wait(again.cluster.list({ linearizable: true }, ANYONE));
  expect(members.members.map(({ ID, name }) => [ID, name])).toEqual([[again.id, `m${i}`]]);
}

const failure = (options: SomeOptions, i = 0): Promise<string> =>
  Member.start({ ...lab.options(i), ...options }).then(
    () => 'it started',
    (error: unknown) => String(error),
  );

const everything = (files: MemoryFiles, directory = '/data'): string[] =>
  files.list(directory).flatMap((name) => {
    const path = `${directory}/${name}`;
    if (files.stat(path)?.kind === 'directory') return everything(files, path);
    return `${path} ${Buffer.from(files.bytes(path)).toString('base64')}`;
  });

describe('a database whose log is not there', () => {
  it('a member keeps its keys when it starts with a new, empty log directory', async () => {
    const files = await stopped();
    await expectKept(onDisk(files, '/data', '/fast/wal'));
    expect(files.list('/fast/wal')[0]).toBe('0000000000000000-0000000000000000.wal');
  });

  it.each([[5], [10_000]])(
    'a member keeps its keys when its log was removed, with a snapshot every %i entries',
    async (snapshotCount) => {
      const files = await stopped({ snapshotCount });
      files.removeTree(WAL);
      await expectKept({ ...onDisk(files), snapshotCount });
    },
  );

  it('a member that starts from only a copied database file keeps the keys and forms a one-member cluster', async () => {
    const files = await stopped();
    files.put('/copy/member/snap/db', files.bytes(DB));
    await expectKept(onDisk(files, '/copy'), 3);
  });

  it('a member with a database but no WAL keeps its keys even if the power fails during its recovery', async () => {
    const files = await stopped();
    files.removeTree(WAL);
    files.syncDirectory('/data/member');
    const counted = files.crash();
    await stop(await start(onDisk(counted)));
    for (let at = 1; at < counted.calls.length; at += 7) {
      const trial = files.crash();
      trial.fault = (_, __, call) => (call >= at ? 'EIO' : undefined);
      await failure(onDisk(trial));
      for (const member of lab.members.splice(0)) await lab.wait(member.kill());
      const after = trial.crash();
      const member = await start(onDisk(after));
      expect(await keysOf(member)).toBe(KEYS);
      await stop(member);
    }
  });

  it('a member with a database but no WAL refuses to start if --initial-cluster has several members, and says what to do', async () => {
    const files = await stopped();
    files.removeTree(WAL);
    const before = everything(files);
    const initialCluster = new Map([0, 1, 2].map((i) => [`m${i}`, [peerUrl(i)]]));
    expect(await failure({ ...onDisk(files), initialCluster })).toContain('etcdutl snapshot restore');
    expect(everything(files)).toEqual(before);
  });

  it('a member with a database but no WAL renames the old database when it joins an existing cluster', async () => {
    const files = await stopped();
    files.removeTree(WAL);
    const before = files.bytes(DB).slice();
    const single = await start({ initialCluster: new Map([['m1', [peerUrl(1)]]]) }, 1);
    await lab.wait(single.kv.put(put('k-other', 'cluster'), ANYONE));
    await lab.wait(single.cluster.add({ peerURLs: [peerUrl(0)], isLearner: false }, ANYONE));
    const initialCluster = new Map([0, 1].map((i) => [`m${i}`, [peerUrl(i)]]));
    const member = await start({ ...onDisk(files), initialCluster, initialClusterState: 'existing' });
    expect(await keysOf(member)).toBe(1);
    const [old] = files.list(SNAP).filter((name) => name.endsWith('.old'));
    expect(Buffer.compare(files.bytes(`${SNAP}/${old}`), before)).toBe(0);
  });
});

describe('a database that is missing', () => {
  it.each([[5], [10_000]])(
    'a missing database is rebuilt from a complete log, with a snapshot every %i entries',
    async (snapshotCount) => {
      const files = await stopped({ snapshotCount, maxWalFiles: 0 });
      files.remove(DB);
      await expectKept({ ...onDisk(files), snapshotCount, maxWalFiles: 0 });
    },
  );

  it('an old copy of the database is brought up to date from the log', async () => {
    const files = new MemoryFiles();
    const options = { ...onDisk(files), snapshotCount: 5, maxWalFiles: 0 };
    lab = await Lab.start(1, options);
    const [member] = lab.members.splice(0);
    for (let i = 0; i < 12; i++) await lab.wait(member!.kv.put(put(`k${i}`, `${i}`), ANYONE));
    await lab.pass(200);
    const old = files.bytes(DB).slice();
    for (let i = 12; i < KEYS; i++) await lab.wait(member!.kv.put(put(`k${i}`, `${i}`), ANYONE));
    await lab.wait(member!.stop());
    files.put(DB, old);
    await expectKept(options);
  });

  it('a missing database is not replaced by an empty database if the start of the log was purged', async () => {
    const files = await stopped({ snapshotCount: 5, maxWalFiles: 1 });
    files.remove(DB);
    expect(files.list(WAL)[0]).not.toContain('0000000000000000-');
    const before = everything(files);
    expect(await failure(onDisk(files))).toMatch(
      /MemberStartError: .*cannot bring it up to date.*etcdutl inspect \/data /,
    );
    expect(everything(files)).toEqual(before);
  });

  it('a missing database is not rebuilt from the log of a restored member, because that log lacks the keys', async () => {
    const files = await stopped();
    const initialAdvertisePeerUrls = [peerUrl(0)];
    await restore({
      source: DB,
      dataDir: '/restored',
      name: 'm0',
      initialCluster: `m0=${peerUrl(0)}`,
      initialClusterToken: 'etcd-cluster',
      initialAdvertisePeerUrls,
      skipHashCheck: true,
      files,
    });
    const options = onDisk(files, '/restored');
    const member = await start(options);
    expect(await keysOf(member)).toBe(KEYS);
    expect(valueOf(await lab.wait(member.kv.range(range('k1'), ANYONE)))).toBe('1');
    await stop(member);
    files.remove('/restored/member/snap/db');
    expect(await failure(options)).toContain('the keys were restored from a snapshot');
    expect(files.list('/restored/member/snap')).not.toContain('db');
  });
});
