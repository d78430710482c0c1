import { describe, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { newLockAlarmId, sleep } from '../../../../src/operations/cluster/index.ts';
import { denied, finish, inTurn, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { defrag, start } from './run-defrag.ts';

describe('the lock', () => {
  it('is waited for until the timeout', async () => {
    const cluster = new SimulatedCluster();
    cluster.leaseExpiry = Deadline.never;
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'no change',
      'not ok, 1 left',
      'notice: Waiting for another defragmentation to finish',
      'unsafe: no member may be defragmented now: another defragmentation is still running',
      'hint: run the command again later',
    ]);
  });

  it('of a run that began before NOSPACE still counts', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 2n, alarm: 1 }] });
    cluster.leaseExpiry = Deadline.never;
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'no change',
      'not ok, 1 left',
      'notice: Waiting for another defragmentation to finish',
      'unsafe: no member may be defragmented now: another defragmentation is still running',
      'hint: run the command again later',
    ]);
  });

  it('is not taken while a member reports a defragmentation', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy', metrics: 'etcd_disk_defrag_inflight 1' }, 3);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'no change',
      'not ok, 1 left',
      'notice: Waiting for another defragmentation to finish',
      'unsafe: no member may be defragmented now: another defragmentation is still running',
      'hint: run the command again later',
    ]);
  });

  it('is taken if a silent member reports none', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy', metrics: 'etcd_disk_defrag_inflight 0' }, 3);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: no answer from m3, and none from m2 until it is done',
    ]);
  });

  it('is taken if a member is silent without a sign of another run', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }, 3);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: no answer from m3, and none from m2 until it is done',
    ]);
  });

  it('is not skipped if the member that was asked has become busy', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).before.alarm = () => cluster.set({ state: 'busy' }, 1) && timeout();
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'no change',
      'not ok, 1 left',
      'notice: Waiting for another defragmentation to finish',
      'unsafe: no member may be defragmented now: another defragmentation is still running',
      'hint: run the command again later',
    ]);
  });

  it('is tried again after one failure', async () => {
    const cluster = new SimulatedCluster().set({ before: { leaseGrant: inTurn(timeout()) } });
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
    ]);
  });

  it('is skipped if it is refused', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }, 3).set({ before: { leaseGrant: denied } });
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: continuing without the lock against other defragmentations: etcdserver: permission denied',
      'notice: Warning: no answer from m3, and none from m2 until it is done',
    ]);
  });

  it('is asked of the member that has applied most', async () => {
    const cluster = new SimulatedCluster().set({ state: 'stalled' }, 1).set({ status: { raftAppliedIndex: 1n } }, 1);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
    ]);
  });

  it('must still be held when the defragmentation starts', async () => {
    const cluster = new SimulatedCluster().set({ before: { keepAliveOnce: denied, range: () => sleep(15_000) } });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the lock has expired',
      'hint: run the command again',
    ]);
  });
});

describe.each([
  ['with space', 600n, []],
  ['under NOSPACE', 600n, [{ memberID: 1n, alarm: 1 as const }]],
  ['at the quota without an alarm', 936n, []],
])('three runs at once, %s', (_state, size, alarms) => {
  it.each(['cluster', 'own member'])('never overlap and leave nothing behind: %s', async (scope) => {
    const cluster = new SimulatedCluster()
      .set({ size }, 2)
      .with({ alarms, defragMs: scope === 'cluster' ? 100 : 20_000 });
    const runs = ['c1', 'c2', 'c3'].map((endpoint) =>
      start(cluster, scope === 'cluster' ? {} : { endpoints: [endpoint] }),
    );
    expect((await finish(Promise.all(runs))).map(({ failure }) => failure)).toEqual([undefined, undefined, undefined]);
    expect([cluster.maxBusy, cluster.alarms, cluster.leaseExpiry.hasPassed]).toEqual([1, alarms, true]);
  });
});

it('renews the lease during a long defragmentation, and not afterwards', async () => {
  const cluster = new SimulatedCluster().with({ defragMs: 60_000 });
  const running = start(cluster, { endpoints: ['c1'] });
  await finish(sleep(20_000));
  expect(cluster.leaseExpiry.remainingMs()).toBe(13_000);
  cluster.interrupt.abort();
  await finish(running);
  cluster.leaseExpiry = Deadline.after(cluster.leaseExpiry.remainingMs() + 5000);
  await finish(sleep(5000));
  expect(cluster.leaseExpiry.hasPassed).toBe(true);
});

it('leaves the lease of the next run alone after its own has expired', async () => {
  const cluster = new SimulatedCluster().with({ defragMs: 20_000 }).set({ before: { keepAliveOnce: denied } });
  setTimeout(() => cluster.with({ leaseExpiry: Deadline.never }).set({ before: {} }), 16_000);
  await defrag(cluster, { endpoints: ['c2'] });
  expect(cluster.leaseExpiry).toBe(Deadline.never);
});

it('removes the alarm of a killed run, but not before its time', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: newLockAlarmId(), alarm: 1 }] });
  await defrag(cluster, { endpoints: ['c2'] });
  expect([cluster.changes, cluster.alarms]).toEqual([['defragment m2'], []]);
  expect(performance.now()).toBeGreaterThan(18_000);
});

it('withdraws its alarm if the real one was disarmed meanwhile', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }] });
  let during: unknown;
  cluster.set({
    before: {
      alarm: ({ action }) => action === 1 && (cluster.alarms = []),
      defragment: () => (during = cluster.alarms),
    },
  });
  await defrag(cluster, { endpoints: ['c2'] });
  expect(during).toEqual([]);
});

it('warns if its alarm cannot be removed', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }] });
  cluster.set({ before: { alarm: ({ action }) => action === 2 && timeout() } });
  expect((await defrag(cluster, { endpoints: ['c2'] })).at(-1)).toMatch(
    /^warning: Warning: the NOSPACE alarm .* may remain/,
  );
});

it('keeps its alarm for as long as the member defragments', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }] });
  const running = start(cluster, { endpoints: ['c2'] });
  await finish(sleep(50));
  expect([cluster.m(2).state, cluster.alarms.length]).toEqual(['busy', 2]);
  await finish(running);
});

it('leaves no alarm when it does not get the lock', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }], leaseExpiry: Deadline.never });
  await defrag(cluster, { endpoints: ['c2'], timeoutMs: 1000 });
  expect(cluster.alarms).toEqual([{ memberID: 1n, alarm: 1 }]);
});

it('asks for the same lease on every host, whatever other alarms there are', async () => {
  const requests: unknown[] = [];
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 2 }] });
  cluster.set({ before: { leaseGrant: (request) => requests.push(request) } });
  await defrag(cluster, { endpoints: ['c2'] });
  expect(requests).toEqual([{ ID: 0x646566726167n, TTL: 15n }]);
});
