import { describe, expect, it } from 'vitest';
import { denied, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { defrag } from './run-defrag.ts';

describe('the cluster is not defragmented', () => {
  it('defrag --cluster refuses to start if the members report two different leaders', async () => {
    const cluster = new SimulatedCluster().set({ status: { leader: 3n } }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('defrag --cluster refuses to start if a member is cut off', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('defrag --cluster refuses to start if there is no leader', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('defrag --cluster refuses to start if a member is down', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m3 does not answer, so defragmenting would take a second member out of service',
      'connection refused',
      'hint: fix m3 first; defrag without --cluster also works in a degraded cluster',
    ]);
  });

  it('defrag --cluster refuses to start if a member applies no log entries', async () => {
    const cluster = new SimulatedCluster().set({ state: 'stalled' }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m3 is behind or cut off: a read failed (context deadline exceeded)',
      'no answer',
    ]);
  });

  it("defrag --cluster refuses to start if a member's client URL leads to another member", async () => {
    const cluster = new SimulatedCluster().set({ clientURLs: ['c1'] }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: c1, the client URL of m3, leads to another member',
      'm3 is not known to be connected to the cluster',
      'hint: if it is running, name each member in --endpoints, or run on each host: etcdctl defrag',
    ]);
  });

  it('defrag --cluster refuses to start if the user may not read the status', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied } });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m1 cannot be asked at c1 (etcdserver: permission denied)',
      'hint: use a user with the role root',
    ]);
  });

  it.each([2n, 0n])(
    'defrag --cluster refuses a CORRUPT alarm with the member ID %s, and blames no member',
    async (memberID) => {
      const cluster = new SimulatedCluster().with({ alarms: [{ memberID, alarm: 2 }] });
      expect(await defrag(cluster)).toEqual([
        'no change',
        'not ok, 3 left',
        'unsafe: no member may be defragmented now: the cluster has a CORRUPT alarm: the data of its members differ',
        'hint: the alarm may name a sound member; to compare the members and get the next steps: etcdctl doctor --hash',
      ]);
    },
  );

  it('defrag --cluster refuses to start if it cannot take the lock', async () => {
    const cluster = new SimulatedCluster().set({ before: { leaseGrant: () => timeout() } });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the lock could not be taken: context deadline exceeded',
      'no answer',
    ]);
  });

  it('defrag --cluster stops if a voter was added during the run', async () => {
    const cluster = new SimulatedCluster();
    setTimeout(() => cluster.add(), 50);
    // A member's own list may not have the new voter yet.
    for (const member of cluster.members)
      member.before.memberList = ({ linearizable }) => expect(linearizable).toBe(true);
    expect(await defrag(cluster)).toEqual([
      'defragment m2',
      'not ok, m2 done, 2 left',
      'unsafe: no member may be defragmented now: the list of members has changed',
      'hint: run the command again',
    ]);
  });

  it('defrag --cluster does not continue until the defragmented member has caught up with the leader', async () => {
    const cluster = new SimulatedCluster().set({ status: { raftIndex: 8899n, raftAppliedIndex: 8899n } }, 2);
    expect(await defrag(cluster, { timeoutMs: 3000 })).toEqual([
      'defragment m2',
      'not ok, m2 failed, 2 left',
      'it is defragmented, but does not serve requests yet: the member has not caught up with the leader',
    ]);
  });

  it('defrag --cluster stops if the defragmented member has lost its leader', async () => {
    const cluster = new SimulatedCluster();
    setTimeout(() => cluster.set({ status: { leader: 0n } }, 2), 50);
    expect(await defrag(cluster, { timeoutMs: 3000 })).toEqual([
      'defragment m2',
      'not ok, m2 failed, 2 left',
      'it is defragmented, but does not serve requests yet: the member has not caught up with the leader',
    ]);
  });

  it('defrag --cluster defragments nothing after an interrupt', async () => {
    const cluster = new SimulatedCluster().set({ status: { leader: 3n } }, 3);
    setTimeout(() => cluster.interrupt.abort(), 10);
    expect(await defrag(cluster)).toEqual(['no change', 'not ok, 3 left', 'This operation was aborted']);
  });
});
