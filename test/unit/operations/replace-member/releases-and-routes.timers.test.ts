import { describe, expect, it } from 'vitest';
import { activePeers, SimulatedCluster, STATUS_OF_33 } from '../cluster/simulated-cluster.ts';
import { replace } from './run-replace.ts';

describe('replaceMember without learners', () => {
  const of33 = (size = 3) => new SimulatedCluster(size).set({ status: STATUS_OF_33 });

  it('on etcd 3.3, member replace adds a voter before it removes a running member', async () => {
    expect(await replace(of33(), 3, { name: 'm4' })).toEqual(['add voter p4, remove m3 at m1']);
  });

  it('on etcd 3.3, member replace begins by removing an old member that is down', async () => {
    expect(await replace(of33().set({ state: 'down' }, 3), 3)).toEqual(['remove m3 at m1, add voter p4']);
  });

  it.each([
    ['one member has 3.3', new Map([[2, STATUS_OF_33]]), ''],
    ['the version of the cluster is 3.3', new Map(), 'etcd_cluster_version{cluster_version="3.3"} 1'],
  ])('on etcd 3.4, member replace adds a voter instead of a learner if %s', async (_, statuses, metrics) => {
    const cluster = new SimulatedCluster().set({ status: { version: '3.4.23' }, metrics }).set({ state: 'down' }, 3);
    for (const [id, status] of statuses) cluster.set({ status }, id);
    expect(await replace(cluster, 3)).toEqual(['remove m3 at m1, add voter p4']);
  });

  it('on etcd 3.3, member replace keeps the old member while the new one has not caught up', async () => {
    const cluster = of33();
    const add = cluster.add.bind(cluster);
    cluster.add = (changes) => add({ ...changes, state: 'stalled' });
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual([
      'add voter p4',
      'failed: etcdctl endpoint health --cluster --wait=10m',
      'not_started: etcdctl member remove 3',
      'not-ready: the new member is not in service: m4 has not caught up',
      'hint: the new member already counts for the quorum, so start it or remove it: etcdctl member remove 4',
    ]);
  });

  it('on etcd 3.3, member replace keeps the voter that an interrupted run has added', async () => {
    const cluster = of33(4).set({ name: '', clientURLs: [] }, 4);
    setTimeout(() => cluster.set({ name: 'm4', clientURLs: ['c4'] }, 4), 2000);
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual(['remove m3 at m1']);
  });

  it('on etcd 3.3, member replace refuses to replace the only member', async () => {
    expect((await replace(of33(1), 1, { name: 'm2' }))[0]).toBe(
      'refused: etcd 3.3.15 has no learners: with a second voting member, the cluster has no quorum until the new member runs',
    );
  });

  it('on etcd 3.3, member replace refuses to run while another member is down', async () => {
    expect((await replace(of33().set({ state: 'down' }, 2), 3, { name: 'm4' }))[0]).toBe(
      'refused: before 3.5.30 and 3.6.11, etcd adds no member while another member is out of service',
    );
  });
});

describe('replaceMember through one tunnel', () => {
  it('through a tunnel to one member, member replace removes a running member last', async () => {
    const cluster = new SimulatedCluster().tunnel({ 2: 1, 3: 1, 4: 1 });
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual(['add learner p4, promote m4, remove m3 at m1']);
  });

  it('through a tunnel to one member, member replace begins by removing an old member that has lost its connection', async () => {
    const cluster = new SimulatedCluster().tunnel({ 2: 1, 3: 0 });
    expect(await replace(cluster, 3)).toEqual(['remove m3 at m1, add learner p4, promote m4']);
  });

  it('through a tunnel to one member, member replace refuses to run without metrics, but does not claim that the quorum is lost', async () => {
    expect((await replace(new SimulatedCluster().tunnel(), 3)).slice(0, 2)).toEqual([
      'refused: m2, m3 cannot be reached from here, and there are no metrics that show which members are running',
      'the cluster has a quorum',
    ]);
  });

  it('member replace refuses to replace the only member that the tunnel reaches', async () => {
    const cluster = new SimulatedCluster().tunnel().set({ metrics: activePeers({ 2: 1, 3: 1 }) }, 1);
    expect(await replace(cluster, 1, { name: 'm4' })).toEqual([
      'refused: m1 is the only member that can be reached from here',
      'hint: run this command on the host of m2 or m3',
    ]);
  });
});
