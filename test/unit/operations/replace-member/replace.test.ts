import { describe, expect, it } from 'vitest';
import { denied, inTurn, rpcError, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { progress, replace } from './run-replace.ts';

describe('replaceMember', () => {
  it('removes a member that is down first, and reuses its URL', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p3'] })).toEqual(['remove m3 at m1, add learner p3, promote m4']);
  });

  it('replaces a member that is cut off through the others', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 1).with({ leader: 2n });
    expect(await replace(cluster, 1)).toEqual(['remove m1 at m2, add learner p4, promote m4']);
  });

  it('removes a running member last', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual(['add learner p4, promote m4, remove m3 at m1']);
  });

  it('hands the leadership of a single member to the new one', async () => {
    const cluster = new SimulatedCluster(1);
    expect(await replace(cluster, 1, { name: 'm2' })).toEqual(['add learner p4, promote m2, lead m2, remove m1 at m2']);
  });

  it('moves no leadership that has moved meanwhile', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).before.memberPromote = () => (cluster.leader = 3n);
    expect(await replace(cluster, 1, { name: 'm4' })).toEqual(['add learner p4, promote m4, remove m1 at m2']);
  });

  it('changes nothing in a dry run', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 1, { name: 'a b', peerURLs: ['p4', 'p5'], isDryRun: true })).toEqual([
      'no change',
      "planned: etcdctl member add 'a b' --learner --peer-urls=p4,p5",
      'planned: etcdctl member promote p4 --wait=10m',
      'planned: etcdctl move-leader m2',
      'planned: etcdctl member remove 1',
    ]);
  });

  it('continues with the learner of an interrupted run', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ name: '', peerURLs: ['q4', 'p4'] }, 4);
    expect(await replace(cluster, 3, { name: 'm4', peerURLs: ['p4', 'q4'] })).toEqual(['promote m4, remove m3 at m1']);
  });

  it('only promotes a learner that has taken over the name', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4);
    expect(await replace(cluster, 4)).toEqual(['promote m4']);
  });

  it('keeps the old member if the others have lost their majority meanwhile', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).before.memberPromote = () => cluster.set({ state: 'down' }, 2, 4);
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual([
      'add learner p4, promote m4',
      'failed: etcdctl member remove 3',
      'refused: 1 of 3 voting members are known to be in service, and 2 are needed',
      'm2 does not answer',
      'm4 does not answer',
      'the cluster has a quorum now',
    ]);
  });

  it('waits until etcd accepts changes', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'down' }, 3)
      .set({ before: { memberAdd: inTurn(rpcError('etcdserver: unhealthy cluster')) } });
    expect(await replace(cluster, 3)).toEqual(['remove m3 at m1, add learner p4, promote m4']);
  });

  it('does not wait for that forever', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'down' }, 3)
      .set({ before: { memberAdd: () => rpcError('etcdserver: unhealthy cluster') } });
    expect(await replace(cluster, 3)).toEqual([
      'remove m3 at m1',
      'failed: etcdctl member add m3 --learner --peer-urls=p4',
      'not_started: etcdctl member promote p4 --wait=10m',
      'etcdserver: unhealthy cluster',
    ]);
  });

  it('lists what is left after a failure', async () => {
    const cluster = new SimulatedCluster().set({ before: { memberPromote: inTurn(denied()) } });
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual([
      'add learner p4',
      'failed: etcdctl member promote 4 --wait=10m',
      'not_started: etcdctl member remove 3',
      'etcdserver: permission denied',
    ]);
  });

  it('starts no step after an interrupt', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).before.memberPromote = () => cluster.interrupt.abort();
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual([
      'add learner p4, promote m4',
      'failed: etcdctl member remove 3',
      'This operation was aborted',
    ]);
  });

  it('works on 3.7 with a second member down', async () => {
    const cluster = new SimulatedCluster(5).set({ state: 'down' }, 3, 4).set({ status: { version: '3.7.1' } });
    expect(await replace(cluster, 4)).toEqual(['remove m4 at m1, add learner p4, promote m6']);
  });
});

describe('planReplacement refuses', () => {
  it('a second member that is down before 3.7', async () => {
    const cluster = new SimulatedCluster(5).set({ state: 'down' }, 3, 4);
    expect(await replace(cluster, 4)).toEqual([
      'refused: before 3.7, etcd adds no member while another is out of service',
      'm3 does not answer',
      'hint: start or remove these members first',
    ]);
  });

  it('the peer URL of another member', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p9', ' P2/'] })).toEqual([
      'refused: p2 is already a peer URL of m2',
      'hint: give another URL; if that member is the new one of an earlier run, finish with: etcdctl member remove OLD_MEMBER',
    ]);
  });

  it('the peer URL of the running member', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 3, { name: 'm4', peerURLs: ['p3'] })).toEqual([
      'refused: p3 is already a peer URL of m3',
      'hint: give another URL; if that member is the new one of an earlier run, finish with: etcdctl member remove OLD_MEMBER',
    ]);
  });

  it('the peer URL of a learner with another name', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4);
    expect(await replace(cluster, 3, { name: 'm5' })).toEqual([
      'refused: p4 is already a peer URL of m4',
      'hint: give another URL; if that member is the new one of an earlier run, finish with: etcdctl member remove OLD_MEMBER',
    ]);
  });

  it('a repeated peer URL', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p4', 'p4'] })).toEqual(['refused: a peer URL is given twice']);
  });

  it('the name of another member', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { name: 'm2' })).toEqual([
      'refused: member 2 is already named m2',
      'hint: give another --name',
    ]);
  });

  it('a name that --initial-cluster cannot hold', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { name: 'a,b' })).toEqual([
      'refused: the name of a member must not contain "," or "="',
    ]);
  });

  it('a second learner', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p3'] })).toEqual([
      'refused: m4 is a learner, and by default etcd allows only one',
      'hint: promote or remove it first; with a higher --max-learners, use member remove and member add --learner',
    ]);
  });

  it('a cluster without a quorum', async () => {
    const cluster = new SimulatedCluster(4)
      .set({ isLearner: true }, 4)
      .set({ state: 'down' }, 3)
      .set({ state: 'cut off' }, 2)
      .set({ before: { range: () => timeout() } });
    expect(await replace(cluster, 3)).toEqual([
      'refused: 1 of 3 voting members are in service, and 2 are needed',
      'm2 has no leader',
      'm3 does not answer',
      'hint: start them first; if their disks are gone: etcdctl help recovery',
    ]);
  });

  it('a member whose status is denied', async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied } }, 3);
    expect(await replace(cluster, 3)).toEqual([
      'refused: m3 cannot be asked at c3 (etcdserver: permission denied)',
      'hint: use a user with the role root',
    ]);
  });

  it('a member behind a shared URL', async () => {
    const cluster = new SimulatedCluster().set({ clientURLs: ['c1'] }, 3);
    expect(await replace(cluster, 3)).toEqual([
      'refused: m3 cannot be asked at c1 (another member (m1) answers there)',
      'hint: name each member in --endpoints, or use member remove and member add',
    ]);
  });

  it('a running member without a new name', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 3)).toEqual([
      'name-needed: the new member needs a name of its own: m3 is running, give --name',
    ]);
  });

  it('a member without any name', async () => {
    const cluster = new SimulatedCluster().set({ name: '', clientURLs: [] }, 3);
    expect(await replace(cluster, 3)).toEqual([
      'name-needed: the new member needs a name of its own: 3 has none, give --name',
    ]);
  });
});

describe('the progress', () => {
  it('names each step and its result', async () => {
    const cluster = new SimulatedCluster().set({ before: { memberPromote: inTurn(timeout()) } });
    expect(await progress(cluster, 1, { name: 'm4' })).toEqual([
      'step 1/4 add m4 as a learner, with p4',
      'added',
      'step 2/4 wait until m4 has started and caught up, then promote it',
      'waiting m4: 100% of 50 revisions',
      'promoted',
      'step 3/4 move leadership from m1 to m2',
      'moved',
      'step 4/4 remove m1',
      'removed',
    ]);
  });

  it('says that a learner is kept', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ state: 'down' }, 3);
    expect(await progress(cluster, 3)).toEqual([
      'step 1/3 remove m3',
      'removed',
      'step 2/3 keep the learner m4, with p4',
      'added',
      'step 3/3 wait until m4 has started and caught up, then promote it',
      'promoted',
    ]);
  });
});
