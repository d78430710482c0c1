import { describe, expect, it } from 'vitest';
import { denied, inTurn, rpcError, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { progress, replace } from './run-replace.ts';

describe('replaceMember', () => {
  it('member replace begins by removing an old member that is down, and reuses its URL', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p3'] })).toEqual(['remove m3 at m1, add learner p3, promote m4']);
  });

  it('member replace sends its requests to the other members if the old member is cut off', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 1).with({ leader: 2n });
    expect(await replace(cluster, 1)).toEqual(['remove m1 at m2, add learner p4, promote m4']);
  });

  it('if the old member is still running, member replace removes it only after promoting the new member', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual(['add learner p4, promote m4, remove m3 at m1']);
  });

  it('member replace moves leadership from the only member to the new member', async () => {
    const cluster = new SimulatedCluster(1);
    expect(await replace(cluster, 1, { name: 'm2' })).toEqual(['add learner p4, promote m2, lead m2, remove m1 at m2']);
  });

  it('member replace does not move leadership if the old member no longer leads', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).before.memberPromote = () => (cluster.leader = 3n);
    expect(await replace(cluster, 1, { name: 'm4' })).toEqual(['add learner p4, promote m4, remove m1 at m3']);
  });

  it('member replace changes nothing in a dry run', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 1, { name: 'a b', peerURLs: ['p4', 'p5'], isDryRun: true })).toEqual([
      'no change',
      "planned: etcdctl member add 'a b' --learner --peer-urls=p4,p5",
      'planned: etcdctl member promote p4 --wait=10m',
      'planned: etcdctl move-leader m2',
      'planned: etcdctl member remove 1',
    ]);
  });

  it('member replace continues with the learner of an interrupted run', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ name: '', peerURLs: ['q4', 'p4'] }, 4);
    expect(await replace(cluster, 3, { name: 'm4', peerURLs: ['p4', 'q4'] })).toEqual(['promote m4, remove m3 at m1']);
  });

  it('if a learner already has the given name, member replace just promotes that learner', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4);
    expect(await replace(cluster, 4)).toEqual(['promote m4']);
  });

  it('member replace keeps the old member if the other members have lost their majority meanwhile', async () => {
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

  it('member replace waits until etcd accepts membership changes', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'down' }, 3)
      .set({ before: { memberAdd: inTurn(rpcError('etcdserver: unhealthy cluster')) } });
    expect(await replace(cluster, 3)).toEqual(['remove m3 at m1, add learner p4, promote m4']);
  });

  it('member replace gives up if etcd keeps refusing membership changes', async () => {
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

  it('member replace lists the remaining steps after a failure', async () => {
    const cluster = new SimulatedCluster().set({ before: { memberPromote: inTurn(denied()) } });
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual([
      'add learner p4',
      'failed: etcdctl member promote 4 --wait=10m',
      'not_started: etcdctl member remove 3',
      'etcdserver: permission denied',
    ]);
  });

  it('member replace starts no step after an interrupt', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(1).before.memberPromote = () => cluster.interrupt.abort();
    expect(await replace(cluster, 3, { name: 'm4' })).toEqual([
      'add learner p4, promote m4',
      'failed: etcdctl member remove 3',
      'This operation was aborted',
    ]);
  });

  it('member replace works on etcd 3.7 while a second member is down', async () => {
    const cluster = new SimulatedCluster(5).set({ state: 'down' }, 3, 4).set({ status: { version: '3.7.1' } });
    expect(await replace(cluster, 4)).toEqual(['remove m4 at m1, add learner p4, promote m6']);
  });
});

describe('planReplacement refuses', () => {
  it('member replace refuses to run before etcd 3.5.30 while a second member is down', async () => {
    const cluster = new SimulatedCluster(5).set({ state: 'down' }, 3, 4).set({ status: { version: '3.5.29' } });
    expect(await replace(cluster, 4)).toEqual([
      'refused: before 3.5.30 and 3.6.11, etcd adds no member while another member is out of service',
      'm3 does not answer',
      'hint: start or remove these members first',
    ]);
  });

  it('member replace refuses the peer URL of another member', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p9', ' P2/'] })).toEqual([
      'refused: p2 is already a peer URL of m2',
      'hint: give another URL; if an earlier member replace added that member, finish with: etcdctl member remove OLD_MEMBER',
    ]);
  });

  it('member replace refuses the peer URL of the running member', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 3, { name: 'm4', peerURLs: ['p3'] })).toEqual([
      'refused: p3 is already a peer URL of m3',
      'hint: give another URL; if an earlier member replace added that member, finish with: etcdctl member remove OLD_MEMBER',
    ]);
  });

  it('member replace refuses the peer URL of a learner with another name', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4);
    expect(await replace(cluster, 3, { name: 'm5' })).toEqual([
      'refused: p4 is already a peer URL of m4',
      'hint: give another URL; if an earlier member replace added that member, finish with: etcdctl member remove OLD_MEMBER',
    ]);
  });

  it('member replace refuses a repeated peer URL', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p4', 'p4'] })).toEqual(['refused: a peer URL is given twice']);
  });

  it('member replace refuses the name of another member', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { name: 'm2' })).toEqual([
      'refused: member 2 is already named m2',
      'hint: give another --name',
    ]);
  });

  it('member replace refuses a name that --initial-cluster cannot hold', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { name: 'a,b' })).toEqual([
      'refused: the name of a member must not contain "," or "="',
    ]);
  });

  it('member replace refuses to add a second learner', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ state: 'down' }, 3);
    expect(await replace(cluster, 3, { peerURLs: ['p3'] })).toEqual([
      'refused: m4 is a learner, and by default etcd allows only one',
      'hint: promote or remove it first; with a higher --max-learners, use member remove and member add --learner',
    ]);
  });

  it('member replace --dry-run refuses a second learner also if the old member runs', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4);
    const [refusal] = await replace(cluster, 3, { name: 'm5', peerURLs: ['p5'], isDryRun: true });
    expect(refusal).toBe('refused: m4 is a learner, and by default etcd allows only one');
  });

  it('member replace refuses to run in a cluster without a quorum', async () => {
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

  it("member replace refuses to run if the user may not read a member's status", async () => {
    const cluster = new SimulatedCluster().set({ before: { status: denied } }, 3);
    expect(await replace(cluster, 3)).toEqual([
      'refused: m3 cannot be asked at c3 (etcdserver: permission denied)',
      'hint: use a user with the role root',
    ]);
  });

  it("member replace refuses to run if a member's client URL leads to another member", async () => {
    const cluster = new SimulatedCluster().set({ clientURLs: ['c1'] }, 3);
    expect(await replace(cluster, 3)).toEqual([
      'refused: m3 cannot be asked at c1 (another member (m1) answers there)',
      'hint: name each member in --endpoints, or use member remove and member add',
    ]);
  });

  it('member replace refuses to replace a running member unless the new member gets a different name', async () => {
    const cluster = new SimulatedCluster();
    expect(await replace(cluster, 3)).toEqual([
      'name-needed: the new member needs a name of its own: m3 is running, give --name=NAME',
    ]);
  });

  it('member replace requires --name if the old member has no name', async () => {
    const cluster = new SimulatedCluster().set({ name: '', clientURLs: [] }, 3);
    expect(await replace(cluster, 3)).toEqual([
      'name-needed: the new member needs a name of its own: 3 has no name, give --name=NAME',
    ]);
  });
});

describe('the progress', () => {
  it('member replace reports each step and its result', async () => {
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

  it('member replace reports that it keeps the learner of an earlier run', async () => {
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
