import { describe, expect, it } from 'vitest';
import { type ResolveEvent, resolveAlarms } from '../../../../src/operations/alarms/index.ts';
import { newLockAlarmId } from '../../../../src/operations/cluster/index.ts';
import { textOf } from '../../../support/advice.ts';
import { activePeers, denied, finish, SimulatedCluster, STATUS_OF_33 } from '../cluster/simulated-cluster.ts';
import { resolve, start } from './run-resolve.ts';

/** With this limit, a member has room only after a compaction. */
const TIGHT = { maxUsage: 30 };

describe('resolveAlarms', () => {
  it('alarm resolve does nothing without an alarm', async () => {
    const cluster = new SimulatedCluster().set({ before: { roleList: denied } });
    expect(await resolve(cluster)).toEqual(['no change', 'ok, found [], 0 left']);
  });

  it('alarm resolve compacts, defragments and disarms', async () => {
    const cluster = new SimulatedCluster()
      .with({
        alarms: [
          { memberID: 2n, alarm: 1 },
          { memberID: 26n, alarm: 1 },
        ],
      })
      .set({ status: { dbSizeQuota: 9000n } }, 1)
      .set({ size: 999n }, 1);
    expect(await resolve(cluster, { maxUsage: 30 })).toEqual([
      'compact 45 physically, defragment m2, defragment m3, lead m2, defragment m1, disarm m2, disarm m26',
      'ok, found [m2, 1a], 0 left',
      'measured m2, 1a: 600 B of 1.0 kB used',
      'revision 45',
      'disarmed m2, 1a: 300 B of 1.0 kB used',
    ]);
  });

  it.each([
    ['only disarms if every file is below the limit', 600n, 'disarm m2'],
    ['keeps the history if a defragmentation is enough', 900n, 'defragment m2, lead m2, defragment m1, disarm m2'],
  ])('alarm resolve %s', async (_, size, changes) => {
    const cluster = new SimulatedCluster(2).with({ alarms: [{ memberID: 2n, alarm: 1 }] }).set({ size }, 1);
    expect((await resolve(cluster)).slice(0, 2)).toEqual([changes, 'ok, found [m2], 0 left']);
  });

  it.each([
    ["one member's data is above the limit", { status: { dbSizeInUse: 850n } }],
    ['the size in use is unknown', { status: STATUS_OF_33, metrics: 'etcd_server_quota_backend_bytes 1000' }],
  ])('alarm resolve compacts if %s', async (_, state) => {
    const cluster = new SimulatedCluster(2).with({ alarms: [{ memberID: 2n, alarm: 1 }] });
    expect((await resolve(cluster.set({ size: 900n, ...state }, 1)))[0]).toMatch(/^compact 45 .*disarm m2$/);
  });

  it('alarm resolve advises a snapshot before it compacts', async () => {
    const cluster = new SimulatedCluster(2)
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ status: STATUS_OF_33 });
    const advice: unknown[] = [];
    const onProgress = (event: ResolveEvent): void =>
      void (event.kind === 'reminder' && advice.push([textOf(event.text), cluster.changes.length]));
    const dependencies = { ...cluster.dependencies(), timeoutMs: undefined, onProgress };
    await finish(resolveAlarms(dependencies, cluster.directory(), { keep: 0n, maxUsage: 80, isDryRun: false }));
    expect(advice).toEqual([[expect.stringContaining('Keep a snapshot'), 0]]);
  });

  it('alarm resolve keeps the alarm if the keys need the space', async () => {
    const cluster = new SimulatedCluster(2).with({ alarms: [{ memberID: 2n, alarm: 1 }] });
    expect(await resolve(cluster, { maxUsage: 29, keep: 0n })).toEqual([
      'compact 50 physically, defragment m2, lead m2, defragment m1',
      'not ok, found [m2], 1 left',
      'measured m2: 600 B of 1.0 kB used',
      'revision 50',
      'still-full: the current keys alone make the database too full: 300 B of 1.0 kB used on m1, m2, more than 29%',
      'hint: delete keys, or raise --quota-backend-bytes=BYTES on the servers',
    ]);
  });

  it('alarm resolve points to --keep if the kept history still fills the quota', async () => {
    const cluster = new SimulatedCluster(2).with({ alarms: [{ memberID: 2n, alarm: 1 }] });
    expect((await resolve(cluster, { maxUsage: 29 })).slice(-2)).toEqual([
      'history-kept: the database is still too full with the history retained by --keep=5: 300 B of 1.0 kB used on m1, m2, more than 29%',
      'hint: give a smaller --keep, or remove all history: etcdctl alarm resolve',
    ]);
  });

  it('on etcd 3.3, alarm resolve waits until each member has compacted, and reads the quota from the metrics', async () => {
    const cluster = new SimulatedCluster(2)
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ status: STATUS_OF_33, metrics: 'etcd_server_quota_backend_bytes 1000' });
    expect(await resolve(cluster, TIGHT)).toEqual([
      `${'compact 45 physically, '.repeat(3)}defragment m2, lead m2, defragment m1, disarm m2`,
      'ok, found [m2], 0 left',
      'measured m2: 600 B of 1.0 kB used',
      'revision 45',
      'disarmed m2: 300 B of 1.0 kB used',
    ]);
  });

  it('if only one member is reachable, alarm resolve defragments that member and leaves the alarm active', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }] }).tunnel();
    expect(await resolve(cluster)).toEqual([
      'compact 45 physically, lead m2, defragment m1',
      'not ok, found [m1], 1 left',
      'measured m1: 600 B of 1.0 kB used',
      'revision 45',
      'out-of-reach: not defragmented: m2, m3 cannot be reached from here',
      'the cluster has a quorum',
      'hint: on the host of m2: etcdctl defrag --move-leader --only-endpoints=far2',
      'hint: on the host of m3: etcdctl defrag --move-leader --only-endpoints=far3',
    ]);
  });

  it('alarm resolve keeps the alarm while the size of a learner is unknown', async () => {
    const cluster = new SimulatedCluster(2)
      .with({ alarms: [{ memberID: 1n, alarm: 1 }] })
      .set({ isLearner: true, clientURLs: ['far2'] }, 2)
      .set({ metrics: activePeers({ 2: 1 }) }, 1);
    const lines = await resolve(cluster);
    expect(lines).toContain('not ok, found [m1], 1 left');
    expect(lines).toContain('out-of-reach: the learner m2 cannot be reached from here: its size is unknown');
  });

  it('alarm resolve changes nothing in a dry run', async () => {
    const cluster = new SimulatedCluster()
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ before: { alarm: ({ action }) => action && denied() } });
    expect(await resolve(cluster, { ...TIGHT, isDryRun: true })).toEqual([
      'no change',
      'ok, found [m2], 1 left',
      'measured m2: 600 B of 1.0 kB used',
      'revision 45',
    ]);
  });

  it("alarm resolve changes nothing if a learner's database is full", async () => {
    const cluster = new SimulatedCluster(4)
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ isLearner: true }, 4)
      .set({ size: 801n });
    expect(await resolve(cluster)).toEqual([
      'no change',
      'not ok, found [m2], 1 left',
      'measured m2: 801 B of 1.0 kB used',
      'full-learner: the learner m4 has 801 B of 1.0 kB used and would raise the alarm again',
      'etcd does not defragment a running learner',
      'hint: promote it: etcdctl member promote 4',
      'hint: or remove it: etcdctl member remove 4',
      'hint: or compact the history, stop the learner, and run this on its host: etcdutl defrag --data-dir=DIR',
    ]);
  });

  it('alarm resolve is not blocked by a learner that has free space, or by a learner that never started', async () => {
    const cluster = new SimulatedCluster(4)
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ isLearner: true, size: 800n }, 3, 4)
      .set({ name: '', clientURLs: [] }, 4);
    expect(await resolve(cluster)).toEqual([
      'defragment m2, lead m2, defragment m1, disarm m2',
      'ok, found [m2], 0 left',
      'measured m2: 800 B of 1.0 kB used',
      'disarmed m2: 800 B of 1.0 kB used',
    ]);
  });

  it('alarm resolve changes nothing if a learner is down', async () => {
    const cluster = new SimulatedCluster(4)
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ isLearner: true }, 4)
      .set({ state: 'down' }, 4);
    expect(await resolve(cluster)).toEqual([
      'no change',
      'not ok, found [m2], 1 left',
      'unknown-size: m4 does not answer: the size of its database is unknown',
      'connection refused',
      'hint: fix or remove this member, because it may raise the alarm again',
    ]);
  });

  it('alarm resolve changes nothing if a voter is cut off', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 2n, alarm: 1 }] }).set({ state: 'cut off' }, 3);
    expect(await resolve(cluster)).toEqual([
      'no change',
      'not ok, found [m2], 1 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('alarm resolve changes nothing if the user lacks the root role', async () => {
    const cluster = new SimulatedCluster()
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ before: { roleList: denied } });
    expect(await resolve(cluster)).toEqual([
      'no change',
      'not ok, found [m2], 1 left',
      'etcdserver: permission denied',
    ]);
  });

  it.each([2n, 0n])(
    'alarm resolve refuses a CORRUPT alarm with the member ID %s, and blames no member',
    async (memberID) => {
      const cluster = new SimulatedCluster().with({ alarms: [{ memberID, alarm: 2 }] });
      expect(await resolve(cluster)).toEqual([
        'no change',
        'not ok, found [], 1 left',
        'corrupt: the cluster has a CORRUPT alarm: the data of its members differ',
        'the alarm was not disarmed: a member would then serve wrong data',
        'hint: the alarm may name a sound member; to compare the members and get the next steps: etcdctl doctor --hash',
      ]);
    },
  );

  it('alarm resolve does not suggest member replace for the CORRUPT alarm of a removed member', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 26n, alarm: 2 }] });
    expect(await resolve(cluster)).toEqual([
      'no change',
      'not ok, found [], 1 left',
      'corrupt: the former member 1a left a CORRUPT alarm behind',
      'hint: if `etcdctl doctor --only=hash` finds no difference: etcdctl alarm disarm',
    ]);
  });

  it('alarm resolve keeps the alarm if a defragmentation fails', async () => {
    const cluster = new SimulatedCluster()
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ before: { defragment: denied } });
    expect(await resolve(cluster, TIGHT)).toEqual([
      'compact 45 physically',
      'not ok, found [m2], 1 left',
      'measured m2: 600 B of 1.0 kB used',
      'revision 45',
      'etcdserver: permission denied',
    ]);
  });

  it('alarm resolve uses the largest database size as the quota if the quota is unknown', async () => {
    const cluster = new SimulatedCluster()
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ status: { dbSizeQuota: 0n } })
      .set({ size: 700n }, 2);
    expect(await resolve(cluster)).toEqual([
      'compact 45 physically, defragment m2, defragment m3, lead m2, defragment m1, disarm m2',
      'ok, found [m2], 0 left',
      'measured m2: 700 B of 700 B used (guessed)',
      'revision 45',
      'disarmed m2: 300 B of 700 B used',
    ]);
  });

  it('alarm resolve disarms the alarms of members whose quota is disabled', async () => {
    const cluster = new SimulatedCluster(2)
      .with({ alarms: [{ memberID: 2n, alarm: 1 }] })
      .set({ status: { dbSizeQuota: -1n } })
      .set({ size: 700n }, 2);
    expect(await resolve(cluster)).toEqual([
      'disarm m2',
      'ok, found [m2], 0 left',
      'measured m2: 700 B used',
      'disarmed m2: 700 B used',
    ]);
  });

  it('alarm resolve fails if the alarm comes back', async () => {
    const cluster = new SimulatedCluster(2).with({ alarms: [{ memberID: 2n, alarm: 1 }] });
    cluster.m(1).before.alarm = ({ memberID }) => memberID === 2n && cluster.alarms.push({ memberID: 1n, alarm: 1 });
    expect(await resolve(cluster, TIGHT)).toEqual([
      'compact 45 physically, defragment m2, lead m2, defragment m1, disarm m2',
      'not ok, found [m2], 1 left',
      'measured m2: 600 B of 1.0 kB used',
      'revision 45',
      'raised-again: m1 raised NOSPACE again',
    ]);
  });

  it('alarm resolve does not compact if the only alarm is one that a killed defrag used as its lock', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: newLockAlarmId(), alarm: 1 }] });
    expect(await resolve(cluster)).toEqual(['no change', 'ok, found [defrag lock], 0 left']);
  });

  it('alarm resolve --dry-run keeps an alarm that a killed defrag used as its lock', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: newLockAlarmId(), alarm: 1 }] });
    expect(await resolve(cluster, { isDryRun: true })).toEqual(['no change', 'ok, found [defrag lock], 1 left']);
  });
});

it('alarm resolve waits until all members have removed the history, and reports each step', async () => {
  const cluster = new SimulatedCluster(2).with({ alarms: [{ memberID: 2n, alarm: 1 }] });
  setTimeout(() => cluster.set({ status: { dbSizeInUse: 200n } }, 2), 400);
  expect((await finish(start(cluster, TIGHT))).report).toMatchObject({
    compactedRevision: 45n,
    defrag: { ok: true },
    disarmed: [2n],
    usage: [{ size: 300n }, { size: 300n }],
  });
  expect(performance.now()).toBe(1200);
});

it('two concurrent runs of alarm resolve both succeed after an earlier run was killed', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 2n, alarm: 1 }] });
  cluster.alarms.push({ memberID: newLockAlarmId(), alarm: 1 });
  const runs = await finish(Promise.all([start(cluster, TIGHT), start(cluster, TIGHT)]));
  expect([runs.map(({ failure }) => failure), cluster.maxBusy, cluster.alarms]).toEqual([
    [undefined, undefined],
    1,
    [],
  ]);
});
