import { describe, expect, it } from 'vitest';
import { Deadline, sleep } from '../../../../src/base/index.ts';
import { newLockAlarmId } from '../../../../src/operations/cluster/index.ts';
import { denied, finish, inTurn, LOCK_ID, rpcError, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { defrag, start } from './run-defrag.ts';

describe('the lock', () => {
  it("defrag waits for another run's lock until the timeout", async () => {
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

  it('during a NOSPACE alarm, defrag still waits for another run that already holds the lock', async () => {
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

  it("defrag does not take the lock while a member's metrics report a defragmentation", async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy', metrics: 'etcd_disk_defrag_inflight 1' }, 3);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'no change',
      'not ok, 1 left',
      'notice: Waiting for another defragmentation to finish',
      'unsafe: no member may be defragmented now: another defragmentation is still running',
      'hint: run the command again later',
    ]);
  });

  it("defrag takes the lock if an unresponsive member's metrics report no defragmentation", async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy', metrics: 'etcd_disk_defrag_inflight 0' }, 3);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: no answer from m3, and m2 will not answer either until it is defragmented',
    ]);
  });

  it('defrag takes the lock if a member is unresponsive but there is no sign of another run', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }, 3);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: no answer from m3, and m2 will not answer either until it is defragmented',
    ]);
  });

  it('defrag keeps waiting for the lock if a member stops answering because another run is defragmenting it', async () => {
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

  it('defrag requests the lock again after one failure', async () => {
    const cluster = new SimulatedCluster().set({ before: { leaseGrant: inTurn(timeout()) } });
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
    ]);
  });

  it.each([timeout(), rpcError('etcdserver: lease already exists')])(
    'defrag --cluster does not wait for its own lock after "%s"',
    async (error) => {
      const cluster = new SimulatedCluster().set({ after: { leaseGrant: ({ ID }) => ID === LOCK_ID && error } });
      const lines = await defrag(cluster, { timeoutMs: 2000 });
      expect(lines[1]).toMatch(/^ok/);
      expect(lines.join()).not.toContain('Waiting');
      expect([cluster.leases.size, cluster.leaseExpiry.hasPassed]).toEqual([0, true]);
    },
  );

  it.each([
    ['another run', 16n, [newLockAlarmId()]],
    ['a run of an earlier release', 15n, []],
  ])('defrag does not mistake the lock that %s has just taken for its own', async (_, lockTtl, claims) => {
    const cluster = new SimulatedCluster();
    const overtake = ({ ID }: { ID: bigint }): void => {
      if (ID !== LOCK_ID) return;
      for (const claim of claims) cluster.leases.add(claim);
      cluster.with({ lockTtl, leaseExpiry: Deadline.never });
    };
    const lines = await defrag(cluster.set({ before: { leaseGrant: overtake } }), { timeoutMs: 2000 });
    expect([lines[0], lines[2]]).toEqual(['no change', 'notice: Waiting for another defragmentation to finish']);
    expect([...cluster.leases]).toEqual(claims);
  });

  it('defrag of an endpoint continues without the lock if the lock is denied', async () => {
    const cluster = new SimulatedCluster().set({ state: 'busy' }, 3).set({ before: { leaseGrant: denied } });
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: continuing without the lock that prevents concurrent defragmentations: etcdserver: permission denied',
      'notice: Warning: no answer from m3, and m2 will not answer either until it is defragmented',
    ]);
  });

  it('defrag requests the lock from the member with the highest applied index', async () => {
    const cluster = new SimulatedCluster().set({ state: 'stalled' }, 1).set({ status: { raftAppliedIndex: 1n } }, 1);
    expect(await defrag(cluster, { endpoints: ['c2'], timeoutMs: 2000 })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
    ]);
  });

  it('defrag refuses to start if its lock has expired in the meantime', async () => {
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
  it.each(['cluster', 'own member'])(
    'three concurrent defrag runs never overlap and leave no lock behind: %s',
    async (scope) => {
      const cluster = new SimulatedCluster()
        .set({ size }, 2)
        .with({ alarms, defragMs: scope === 'cluster' ? 100 : 20_000 });
      const runs = ['c1', 'c2', 'c3'].map((endpoint) =>
        start(cluster, scope === 'cluster' ? {} : { endpoints: [endpoint] }),
      );
      expect((await finish(Promise.all(runs))).map(({ failure }) => failure)).toEqual([
        undefined,
        undefined,
        undefined,
      ]);
      expect([cluster.maxBusy, cluster.alarms, cluster.leaseExpiry.hasPassed]).toEqual([1, alarms, true]);
    },
  );
});

it("defrag renews its lock's lease during a long defragmentation, and stops renewing it afterwards", async () => {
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

it("defrag does not revoke the next run's lease after its own lease has expired", async () => {
  const cluster = new SimulatedCluster().with({ defragMs: 20_000 }).set({ before: { keepAliveOnce: denied } });
  setTimeout(() => cluster.with({ leaseExpiry: Deadline.never }).set({ before: {} }), 16_000);
  await defrag(cluster, { endpoints: ['c2'] });
  expect(cluster.leaseExpiry).toBe(Deadline.never);
});

it("defrag removes the alarm that a killed run used as its lock, but only after the lock's TTL", async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: newLockAlarmId(), alarm: 1 }] });
  await defrag(cluster, { endpoints: ['c2'] });
  expect([cluster.changes, cluster.alarms]).toEqual([['defragment m2'], []]);
  expect(performance.now()).toBeGreaterThan(18_000);
});

it('defrag removes the alarm that it uses as a lock if the real NOSPACE alarm was disarmed meanwhile', async () => {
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

it('defrag warns if it cannot remove the alarm that it used as a lock', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }] });
  cluster.set({ before: { alarm: ({ action }) => action === 2 && timeout() } });
  expect((await defrag(cluster, { endpoints: ['c2'] })).at(-1)).toMatch(
    /^warning: Warning: the NOSPACE alarm .* may still be set/,
  );
});

it('defrag keeps the alarm that it uses as a lock until the member has finished', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }] });
  const running = start(cluster, { endpoints: ['c2'] });
  await finish(sleep(50));
  expect([cluster.m(2).state, cluster.alarms.length]).toEqual(['busy', 2]);
  await finish(running);
});

it('defrag removes the alarm that it raised as a lock if it does not get the lock', async () => {
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 1 }], leaseExpiry: Deadline.never });
  await defrag(cluster, { endpoints: ['c2'], timeoutMs: 1000 });
  expect(cluster.alarms).toEqual([{ memberID: 1n, alarm: 1 }]);
});

it('defrag uses a fixed lease ID as its lock, even during a CORRUPT alarm', async () => {
  const requests: unknown[] = [];
  const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 1n, alarm: 2 }] });
  cluster.set({ before: { leaseGrant: (request) => requests.push(request) } });
  await defrag(cluster, { endpoints: ['c2'] });
  expect(requests.at(-1)).toEqual({ ID: 0x646566726167n, TTL: 16n });
});
