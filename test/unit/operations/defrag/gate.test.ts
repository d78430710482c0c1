import { describe, expect, it } from 'vitest';
import { denied, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { defrag } from './run-defrag.ts';

describe('the cluster is not defragmented', () => {
  it('with two different leaders', async () => {
    const cluster = new SimulatedCluster().set({ status: { leader: 3n } }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('with a member that is cut off', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('without a leader', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the members do not agree on a leader',
      'hint: to see the cause: etcdctl doctor',
    ]);
  });

  it('with a member that is down', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m3 does not answer, and another member would be out of service too',
      'connection refused',
      'hint: fix m3 first; defrag without --cluster also works in a degraded cluster',
    ]);
  });

  it('with a member that applies nothing', async () => {
    const cluster = new SimulatedCluster().set({ state: 'stalled' }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m3 is behind or cut off: a read failed (context deadline exceeded)',
      'no answer',
    ]);
  });

  it('with a shared client URL', async () => {
    const cluster = new SimulatedCluster().set({ clientURLs: ['c1'] }, 3);
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: c1, the client URL of m3, leads to another member',
      'm3 is not known to be connected to the cluster',
      'hint: if it is running, name each member in --endpoints, or run on each host: etcdctl defrag',
    ]);
  });

  it('without permission', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied } });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m1 cannot be asked at c1 (etcdserver: permission denied)',
      'hint: use a user with the role root',
    ]);
  });

  it('with a corrupt member', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 2n, alarm: 2 }] });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: m2 has a CORRUPT alarm: the data of the members differ',
      'hint: to see which member differs: etcdctl endpoint hashkv --cluster',
      'hint: to replace it: etcdctl member replace NAME --peer-urls=URL',
    ]);
  });

  it('with a corruption of an unknown member', async () => {
    const cluster = new SimulatedCluster().with({ alarms: [{ memberID: 0n, alarm: 2 }] });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the cluster has a CORRUPT alarm: the data of the members differ',
      'hint: to see which member differs: etcdctl endpoint hashkv --cluster',
      'hint: to replace it: etcdctl member replace NAME --peer-urls=URL',
    ]);
  });

  it('without the lock', async () => {
    const cluster = new SimulatedCluster().set({ before: { leaseGrant: () => timeout() } });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, 3 left',
      'unsafe: no member may be defragmented now: the lock could not be taken: context deadline exceeded',
      'no answer',
    ]);
  });

  it('any further after a voter was added', async () => {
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

  it('any further until the member has caught up with the leader', async () => {
    const cluster = new SimulatedCluster().set({ status: { raftIndex: 8899n, raftAppliedIndex: 8899n } }, 2);
    expect(await defrag(cluster, { timeoutMs: 3000 })).toEqual([
      'defragment m2',
      'not ok, m2 failed, 2 left',
      'it is defragmented, but does not serve requests yet: the member has not caught up with the leader',
    ]);
  });

  it('any further if the member has lost its leader', async () => {
    const cluster = new SimulatedCluster();
    setTimeout(() => cluster.set({ status: { leader: 0n } }, 2), 50);
    expect(await defrag(cluster, { timeoutMs: 3000 })).toEqual([
      'defragment m2',
      'not ok, m2 failed, 2 left',
      'it is defragmented, but does not serve requests yet: the member has not caught up with the leader',
    ]);
  });

  it('after an interrupt', async () => {
    const cluster = new SimulatedCluster().set({ status: { leader: 3n } }, 3);
    setTimeout(() => cluster.interrupt.abort(), 10);
    expect(await defrag(cluster)).toEqual(['no change', 'not ok, 3 left', 'This operation was aborted']);
  });
});
