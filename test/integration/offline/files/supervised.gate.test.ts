/**
 * A supervisor starts real etcd while an offline command changes the member's files. At whichever step that happens, etcd
 * serves exactly the old data or exactly the new data, or it fails and its next start succeeds.
 */
import { cpSync, linkSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { FileError } from '../../../../src/base/index.ts';
import { compact } from '../../../../src/offline/rescue/index.ts';
import { defragment, migrate, parseTargetVersion, restoreMember } from '../../../../src/offline/snapshot/index.ts';
import { findRelease, findReleases } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { EtcdMember } from '../../../support/servers/etcd-member.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64, Gateway } from '../../../support/servers/gateway.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { blockWhileStarting, openFiles, type Stepped, stepped } from './stepped-files.ts';

const FLAGS = ['--heartbeat-interval=10', '--election-timeout=50'];
const SLOW = { timeout: 300_000 };
const RELEASES = [findRelease('3.3') ?? [], findReleases(process.env, ['3.5', '3.7'])].flat();

/** The revision and the value of the only key. */
const OLD = '5 after the backup';
const RESTORED = '1000000002 in the backup';
const EMPTY = '1 none';

type Writer = (system: Stepped) => Promise<unknown>;

const freeBytes = (): number => 2 ** 40;

describeReleases(RELEASES, 'etcd that starts during an offline command:', (release) => {
  let source: EtcdCluster;
  let endpoint: string;
  let member: EtcdMember;
  let walDir: string | undefined;
  const inDirectory = (name: string): string => join(source.directory, name);
  const dataDir = (): string => inDirectory('m1.data');
  const database = (): string => join(dataDir(), 'member/snap/db');

  beforeAll(async () => {
    source = await startCluster({ release, flags: FLAGS });
    const put = (value: string) => source.gateway.call('kv/put', { key: base64('k'), value: base64(value) });
    await put('in the backup');
    await source.members[0]!.stop();
    cpSync(database(), inDirectory('backup.db'));
    await source.start();
    for (let i = 0; i < 3; i++) await put('after the backup');
    await source.members[0]!.stop();
    renameSync(dataDir(), inDirectory('original'));
    // Remove the log's preallocated space, so that it is quick to copy.
    const log = inDirectory('original/member/wal');
    for (const name of readdirSync(log)) truncateSync(join(log, name), 64 * 1024);
    endpoint = `127.0.0.1:${(await lastingPorts(1))[0]}`;
  }, SLOW.timeout);
  afterEach(() => member?.kill());
  afterAll(() => source.stop());

  function layOut({ hasMember = true, separateLog = false } = {}): void {
    for (const name of readdirSync(source.directory).filter((each) => /^(m1\.|log|linked)/.test(each)))
      rmSync(inDirectory(name), { recursive: true });
    walDir = separateLog ? inDirectory('log') : undefined;
    mkdirSync(dataDir());
    if (hasMember) cpSync(inDirectory('original'), dataDir(), { recursive: true });
    if (hasMember && walDir) renameSync(join(dataDir(), 'member/wal'), walDir);
    const flags = [
      ...FLAGS,
      ...['listen-peer', 'initial-advertise-peer'].map((name) => `--${name}-urls=unix://m1:1`),
      ...['listen-client', 'advertise-client'].map((name) => `--${name}-urls=http://${endpoint}`),
      '--initial-cluster=m1=unix://m1:1',
      ...(walDir ? [`--wal-dir=${walDir}`] : []),
    ];
    member = new EtcdMember({ binary: release.etcd, name: 'm1', directory: source.directory, flags });
  }

  function startEtcd(): void {
    member.start();
    blockWhileStarting(member.pid!);
  }

  /** Returns the data that the started etcd serves, and kills it. Returns undefined if etcd exits by itself. */
  async function servedData(): Promise<string | undefined> {
    const gateway = new Gateway(endpoint);
    type Range = { header: { revision: string }; kvs?: { value: string }[] };
    let range: Range | undefined;
    const read = async () =>
      (range = await gateway.call<Range>('kv/range', { key: base64('k') }).catch(() => undefined));
    await expect.poll(async () => !member.alive || (await read()) !== undefined, { interval: 10 }).toBe(true);
    gateway.close();
    if (!range) return undefined;
    // An etcd that serves from a file that is no longer the database would lose its writes.
    const locked = openFiles(member.pid!).flatMap(({ inode, isLocked }) => (isLocked ? inode : []));
    expect(locked).toContain(statSync(database()).ino);
    await member.kill();
    return `${range.header.revision} ${range.kvs ? Buffer.from(range.kvs[0]!.value, 'base64').toString() : 'none'}`;
  }

  function servedAtNextStart(): Promise<string | undefined> {
    member.start();
    return servedData();
  }

  /** Runs the command repeatedly, and calls `interfere` before a later step on each run. */
  async function* eachStep(
    prepare: () => unknown,
    write: Writer,
    interfere: (step: string, isFirstTime: boolean) => void,
  ) {
    for (let at = 0; ; at++) {
      await prepare();
      const steps: string[] = [];
      const system = stepped((step) => void (steps.push(step) > at && interfere(step, steps.length === at + 1)));
      const error = await write(system).then(
        () => undefined,
        (reason: unknown) => String(reason),
      );
      if (steps.length > at) yield { step: `step ${at}, ${steps[at]}`, error };
      else return expect(error).toBeUndefined();
    }
  }

  /** Returns the outcomes in the order of the steps, without repetitions. */
  async function checkStartAtEachStep(prepare: () => unknown, write: Writer, before: string, after: string) {
    const outcomes: string[] = [];
    for await (const { step, error } of eachStep(prepare, write, (_, isFirstTime) => isFirstTime && startEtcd())) {
      const first = await servedData();
      expect(error ?? 'done', step).toMatch(/^done$|etcd runs on|etcd was started|such as a running etcd/);
      expect(first ?? (await servedAtNextStart()), `${step}\n${member.logTail()}`).toBe(error ? before : after);
      outcomes.push(error ? 'command refuses' : first ? 'etcd serves' : 'etcd fails');
    }
    return outcomes.filter((outcome, i) => outcome !== outcomes[i - 1]);
  }

  const restoreWith =
    (free: () => number): Writer =>
    ({ files, lock }) =>
      restoreMember({
        source: inDirectory('backup.db'),
        name: 'm1',
        dataDir: dataDir(),
        ...(walDir && { walDir }),
        replace: true,
        autoBump: true,
        skipHashCheck: true,
        files,
        machine: { lock, isLogInUse: () => false, freeBytes: free },
      });
  const restore = restoreWith(freeBytes);
  const defrag: Writer = (system) => defragment({ ...system, dataDir: dataDir(), lockTimeoutMs: 0 });
  const REPLACED = ['command refuses', 'etcd fails', 'etcd serves'];

  it.each([false, true])(
    'restore --replace is safe if etcd is started at any moment during the restore (separate WAL directory: %s)',
    SLOW,
    async (separateLog) => {
      expect(await checkStartAtEachStep(() => layOut({ separateLog }), restore, OLD, RESTORED)).toEqual(REPLACED);
    },
  );

  it.each([false, true])(
    'a restore on a host without existing data is safe if etcd is started at any moment during the restore (separate WAL directory: %s)',
    SLOW,
    async (separateLog) => {
      const prepare = () => layOut({ hasMember: false, separateLog });
      const outcomes = await checkStartAtEachStep(prepare, restore, EMPTY, RESTORED);
      expect(outcomes).toEqual(separateLog ? REPLACED : ['command refuses', 'etcd serves']);
    },
  );

  it('offline defrag is safe if etcd is started at any moment during the command', SLOW, async () => {
    expect(await checkStartAtEachStep(layOut, defrag, OLD, OLD)).toEqual(REPLACED);
  });

  it('offline compact is safe if etcd is started at any moment during the command', SLOW, async () => {
    const write: Writer = (system) => compact({ ...system, freeBytes }, { dataDir: dataDir(), lockTimeoutMs: 0 });
    expect(await checkStartAtEachStep(layOut, write, OLD, OLD)).toEqual(REPLACED);
  });

  it('migrate is safe if etcd is started at any moment during the command', SLOW, async ({ skip }) => {
    skip(release.series === '3.3', 'etcd 3.3 has no storage version');
    const to =
      (version: string): Writer =>
      (system) =>
        migrate({ ...system, dataDir: dataDir(), target: parseTargetVersion(version), lockTimeoutMs: 0 });
    // Both releases can start on 3.6 files, so migrate from 3.6 to the release's own version.
    const prepare = async (): Promise<void> => {
      layOut();
      await to('3.6')(stepped(() => undefined));
    };
    const outcomes = await checkStartAtEachStep(prepare, to(release.series), OLD, OLD);
    expect(outcomes).toEqual(['command refuses', 'etcd serves']);
  });

  it(
    'after a restore is killed at any step, etcd serves only the old data, serves only the new data, or fails to start',
    SLOW,
    async () => {
      // A killed process changes no more files, and loses its locks.
      const kill = (step: string): void => {
        if (!step.startsWith('unlock')) throw new FileError('write', dataDir(), 'EIO', 'killed');
      };
      const outcomes = new Set<string | undefined>();
      for await (const { step } of eachStep(layOut, restore, kill)) {
        const served = await servedAtNextStart();
        if (served === undefined && !outcomes.has(served)) {
          expect((await runOffline('etcdutl', ['inspect', dataDir()])).out, step).toContain('restore was killed');
          await restore(stepped(() => undefined));
          expect(await servedAtNextStart(), step).toBe(RESTORED);
        }
        outcomes.add(served);
      }
      expect([...outcomes]).toEqual([OLD, undefined, RESTORED]);
    },
  );

  it.each(['a hard link', 'no room for a copy'])(
    'if etcd starts during an offline command and the old database cannot be invalidated, etcd keeps its old files (cause: %s)',
    SLOW,
    async (reason) => {
      layOut();
      let free = 2 ** 40;
      if (reason === 'a hard link') linkSync(database(), inDirectory('linked.db'));
      const system = stepped((step) => {
        if (step === `lock ${dataDir()}`) free = 0;
        if (step.startsWith('link') && step.includes('db.old.')) startEtcd();
        // The command gives etcd a second to take the lock, which may be too little on a busy machine.
        if (step.startsWith('lock') && step.includes('db.old.')) blockWhileStarting(member.pid!);
      });
      const write = reason === 'a hard link' ? defrag : restoreWith(() => free);
      await expect(write(system)).rejects.toThrow('etcd was started');
      expect(await servedData(), member.logTail()).toBe(OLD);
      expect(readdirSync(source.directory).filter((name) => name.includes('.old-'))).toEqual([]);
    },
  );
});
