// @also mutation
/** A member starts on files that a crash or an operator has left in an unusual state. */
import { afterEach, expect, it } from 'vitest';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { ANYONE, Lab, peerUrl, put, range, type SomeOptions, valueOf } from './support.ts';

const DB = '/data/member/snap/db';

let lab: Lab;
afterEach(() => lab.stop());

const on = (files: MemoryFiles) => ({ storage: { dataDir: '/data', files, segmentBytes: 100_000 } });

async function restart(files: MemoryFiles, options: SomeOptions = {}, i = 0) {
  await lab.stop();
  lab = new Lab();
  return lab.add({ ...lab.options(i), ...on(files), ...options });
}

async function addLearner(files: MemoryFiles) {
  await lab.wait(lab.leader.cluster.add({ peerURLs: [peerUrl(1)], isLearner: true }, ANYONE));
  const initialCluster = new Map([0, 1].map((i) => [`m${i}`, [peerUrl(i)]]));
  const learner = await lab.add({ ...lab.options(1), ...on(files), initialCluster, initialClusterState: 'existing' });
  await lab.wait(learner.whenReady);
  return learner;
}

it('a member refuses a database that is ahead of its log, and data of a newer release', async () => {
  const files = new MemoryFiles();
  lab = await Lab.start(1, on(files));
  await lab.pass(200);
  const older = files.crash();
  await lab.wait(lab.leader.kv.put(put('a', '1'), ANYONE));
  await lab.wait(lab.leader.stop());
  older.put(DB, files.bytes(DB));
  await expect(restart(older)).rejects.toThrow('they do not belong together');
  await expect(restart(files, { version: '3.6.0' })).rejects.toThrow('invalid downgrade');
});

it('--force-new-cluster refuses a database that is ahead of its log, and leaves the log as it was', async () => {
  const files = new MemoryFiles();
  lab = await Lab.start(1, on(files));
  // The forced start would append the removal of this learner.
  await lab.wait(lab.leader.cluster.add({ peerURLs: [peerUrl(1)], isLearner: true }, ANYONE));
  const older = files.crash();
  for (const key of ['a', 'b']) await lab.wait(lab.leader.kv.put(put(key, '1'), ANYONE));
  await lab.wait(lab.leader.stop());
  older.put(DB, files.bytes(DB));
  const segment = '/data/member/wal/0000000000000000-0000000000000000.wal';
  const contents = () => [segment, DB].map((path) => Buffer.from(older.bytes(path)).toString('base64'));
  const before = contents();
  await expect(restart(older, { forceNewCluster: true })).rejects.toThrow('they do not belong together');
  expect(contents()).toEqual(before);
});

it('a member that crashed before it wrote its first entry starts as a new member', async () => {
  const files = new MemoryFiles();
  let crashed: MemoryFiles | undefined;
  files.fault = (operation, path) =>
    void (operation === 'write' && path.includes('/wal/') && (crashed ??= files.crash()));
  lab = await Lab.start(1, on(files));
  const member = await restart(crashed!);
  await lab.wait(member.whenReady);
  expect(member.leaderId).toBe(member.id);
});

it('a member that crashed before it installed a received snapshot installs it at the next start', async () => {
  lab = await Lab.start(1, { snapshotCount: 5, snapshotCatchUpEntries: 1 });
  for (let i = 0; i < 15; i++) await lab.wait(lab.leader.kv.put(put('a', String(i)), ANYONE));
  const files = new MemoryFiles();
  let crashed: MemoryFiles | undefined;
  files.fault = (_, path) => void (path.endsWith(`.snap.db ${DB}`) && (crashed ??= files.crash()));
  await addLearner(files);
  const member = await restart(crashed!, {}, 1);
  expect(valueOf(await lab.wait(member.kv.range(range('a', { serializable: true }), ANYONE)))).toBe('14');
});

it('--force-new-cluster makes a learner the only voter, with its data', async () => {
  lab = await Lab.start(1);
  await lab.wait(lab.leader.kv.put(put('a', '1'), ANYONE));
  const files = new MemoryFiles();
  await lab.wait((await addLearner(files)).stop());
  const member = await restart(files, { forceNewCluster: true }, 1);
  await lab.wait(member.whenReady);
  expect((await lab.wait(member.cluster.list({ linearizable: true }, ANYONE))).members).toMatchObject([
    { peerURLs: [peerUrl(1)], isLearner: false },
  ]);
  expect(valueOf(await lab.wait(member.kv.range(range('a'), ANYONE)))).toBe('1');
});

it('a disarmed alarm stays disarmed after a restart', async () => {
  lab = await Lab.start(1);
  const [GET, ACTIVATE, DEACTIVATE] = [0, 1, 2] as const;
  const alarm = (action: 0 | 1 | 2) =>
    lab.wait(lab.leader.maintenance.alarm({ action, memberID: lab.leader.id, alarm: 1 }, ANYONE));
  await alarm(ACTIVATE);
  await alarm(DEACTIVATE);
  await lab.pass(1000);
  await lab.leaderAmong([await lab.restart(lab.leader)]);
  expect((await alarm(GET)).alarms).toEqual([]);
});
