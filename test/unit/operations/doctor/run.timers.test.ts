import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { denied, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { doctor } from './run-doctor.ts';
import { downFix } from './wording.ts';

describe('runDoctor', () => {
  it('doctor passes a healthy cluster', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['alias1', ''] }).set({ status: { dbSizeQuota: -1n } }, 2);
    expect(await doctor(cluster)).toEqual(['ok']);
  });

  it('doctor passes despite a warning, and --hash adds the hash check to the selected checks', async () => {
    const cluster = new SimulatedCluster(4);
    expect(await doctor(cluster, { checks: ['members'], hash: true })).toEqual([
      'ok',
      'warn even-voters cluster: 4 voting members tolerate the loss of 1, the same as a cluster of 3',
      'use an odd number of voting members: add one, or remove one',
      'voting_members 4',
    ]);
  });

  it('doctor --strict fails on a warning', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).with({ hasPassword: true });
    expect(await doctor(cluster, { checks: ['learners'], isStrict: true })).toEqual([
      'not ok',
      'warn learner-ready m4: learner that has caught up, but does not vote',
      'etcdctl member promote 4',
      'id 4',
    ]);
  });

  it('doctor reports checks as "unknown" if they could not run because a member is down', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }, 3).with({ endpoints: ['c1', 'http://c3'] });
    expect(await doctor(cluster, { hash: true })).toEqual([
      'not ok',
      'fail member-unreachable m3: does not answer at c3: context deadline exceeded: connection refused',
      downFix('3', 'p3'),
      'id 3',
      'unknown not-checked m3: not checked: it does not answer',
    ]);
  });

  it('doctor fails for a member that is cut off', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'cut off' }, 3)
      .set({ revision: 40n }, 3)
      .set({ status: { raftAppliedIndex: 8990n } }, 3);
    expect(await doctor(cluster, { hash: true })).toEqual([
      'not ok',
      'fail member-without-leader m3: is running, but has no leader',
      'start any member that is down, and check that the members reach each other at their peer URLs',
      'id 3',
      'fail member-cut-off m3: has no leader, but others do: it is cut off from them',
      'check the network, the peer URLs and the peer certificates between it and the others',
      'unknown not-checked m3: not checked: it has no leader',
      'unknown hash-unavailable m3: no hash: future revision',
      'unknown member-lagging m3: is at revision 40, m1 at 50, and has not caught up',
    ]);
  });

  it('doctor fails for a member that is cut off, even with a password', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }, 3).with({ hasPassword: true });
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'fail member-without-leader m3: is running, but has no leader',
      'start any member that is down, and check that the members reach each other at their peer URLs',
      'id 3',
      'fail member-cut-off m3: has no leader, but others do: it is cut off from them',
      'check the network, the peer URLs and the peer certificates between it and the others',
      'unknown not-checked m3: not checked: a login needs a leader',
    ]);
  });

  it('doctor fails for a member that applies no log entries', async () => {
    const cluster = new SimulatedCluster()
      .set({ state: 'stalled' }, 3)
      .set({ revision: 49n }, 3)
      .set({ status: { raftAppliedIndex: 8999n } }, 3);
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'fail read-failed m3: reports a leader, but cannot serve a linearizable read: context deadline exceeded',
      'check whether its disk or CPU is overloaded; check the network, the peer URLs and the peer certificates between it and the others',
      'unknown member-lagging m3: is at revision 49, m1 at 50, and has not caught up',
    ]);
  });

  it('doctor fails for a voter that never started', async () => {
    const cluster = new SimulatedCluster().set({ name: '', clientURLs: [] }, 3);
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'fail member-not-started p3: was added, but never started, and counts for the quorum',
      'if its host has data, keep it, and run `etcdctl doctor --local` there. Otherwise start etcd there with an empty data directory and --initial-cluster-state=existing --initial-cluster=NAME=p3,m1=p1,m2=p2; or remove it: etcdctl member remove 3',
      'id 3',
    ]);
  });

  it('doctor fails for URLs at which another server answers', async () => {
    const cluster = new SimulatedCluster(5).set({ clientURLs: ['c1'] }, 3).set({ clusterId: 8n }, 2);
    expect(await doctor(cluster, { checks: ['members'] })).toEqual([
      'not ok',
      'fail wrong-cluster m2: does not answer at c2: a member of another cluster (8) answers there',
      expect.stringMatching(
        /^check its data directory .* another client URL\. Otherwise each side may have writes of its own: \(1\) c1: revision 50, 100 keys, raft index 9000\. \(2\) c2: .*help recovery$/,
      ),
      'id 2',
      'fail wrong-member m3: does not answer at c1: another member (m1) answers there',
      expect.stringMatching(/^wait until m2 is back .*: correct its --advertise-client-urls, or name each member/),
      'id 3',
    ]);
  });

  it('doctor fails for endpoints that are dead or belong to another cluster', async () => {
    const cluster = new SimulatedCluster(4)
      .with({ endpoints: ['c1', 'c2', 'c3', 'c4'] })
      .set({ state: 'down' }, 3)
      .set({ before: { status: denied } }, 4);
    cluster.members.length = 1;
    expect(await doctor(cluster, { checks: ['members'] })).toEqual([
      'not ok',
      'fail endpoint-not-a-member cluster: the endpoint c2 is not a member of this cluster',
      'correct --endpoints',
      'fail endpoint-unreachable cluster: the endpoint c3 does not answer: context deadline exceeded: connection refused',
      expect.stringMatching(/^correct --endpoints: no member advertises this address/),
    ]);
  });

  it('doctor names a restore as a possible cause of an endpoint with another cluster ID', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c3'] }).set({ clusterId: 8n }, 3);
    cluster.members.length = 2;
    expect(await doctor(cluster, { checks: ['members'] })).toContain(
      'correct --endpoints, or check that no member was left out of a restore',
    );
  });

  it('doctor suggests starting the new member if an endpoint is down and a member has never started', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c3'] })
      .set({ name: '', clientURLs: [], state: 'down' }, 3);
    expect(await doctor(cluster, { checks: ['members'] })).toContain(
      'start the new member if this is its address, or correct --endpoints',
    );
  });

  it('doctor points to the certificates if a request fails with a certificate error', async () => {
    const cluster = new SimulatedCluster().set(
      { before: { status: () => new ClientError('rpc', 'expired', { obstacle: 'certificate' }) } },
      3,
    );
    expect(await doctor(cluster, { checks: ['members'] })).toEqual([
      'not ok',
      'fail certificate-refused m3: does not answer at c3: expired',
      'give --cacert=FILE, --cert=FILE and --key=FILE from the CA of that member, or renew the certificate that the error names',
      'id 3',
    ]);
  });

  it('doctor does not mistake a missing permission for a lost quorum', async () => {
    const cluster = new SimulatedCluster(2).set({ isLearner: true }, 2).set({ before: { status: denied } });
    expect(await doctor(cluster)).toEqual([
      'not ok',
      'unknown permission-denied m1: not checked: etcdserver: permission denied',
      'run doctor as a user with the role root',
      'unknown permission-denied m2: not checked: etcdserver: permission denied',
    ]);
  });

  it('doctor does not report members as down if they refuse a certificate whose CN is not a user', async () => {
    const status = () => new ClientError('rpc', 'etcdserver: user name not found');
    expect(await doctor(new SimulatedCluster(1).set({ before: { status } }), { checks: ['members'] })).toEqual([
      'not ok',
      'unknown permission-denied m1: not checked: etcdserver: user name not found',
      'run doctor as a user with the role root',
    ]);
  });

  it('doctor finds a lost quorum', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' }).set({ state: 'cut off' }, 1);
    expect(await doctor(cluster, { checks: ['leader', 'lag', 'alarms'] })).toEqual([
      'not ok',
      'fail no-leader cluster: there is no leader: 1 of 3 voting members answer, 2 are needed',
      "start the other members, and check that they can reach each other's peer URLs; if hosts or data are lost for good, and no quorum can be started: etcdctl help recovery",
      'answering 1 needed 2',
      'unknown not-checked cluster: not checked: no leader answers',
      'unknown not-checked m2: not checked: it does not answer',
      'unknown not-checked m3: not checked: it does not answer',
    ]);
  });

  it('doctor finds members that do not reach each other', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }).set({ state: 'down' }, 3);
    expect(await doctor(cluster, { checks: ['leader'] })).toEqual([
      'not ok',
      'fail no-leader cluster: there is no leader: 2 of 3 voting members answer, 2 are needed',
      "check that the members can reach each other's peer URLs, and accept each other's peer certificates",
      'answering 2 needed 2',
    ]);
  });

  it('doctor finds a lost quorum without logging in', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' }).with({ hasPassword: true });
    expect(await doctor(cluster, { checks: ['leader', 'quota'] })).toEqual([
      'not ok',
      'fail no-leader cluster: there is no leader at the endpoints: context deadline exceeded: it sees no leader',
      'start the other members, or name them in --endpoints; if hosts or data are lost for good, and no quorum can be started: etcdctl help recovery',
      'unknown not-checked cluster: not checked: a login needs a leader',
    ]);
  });

  it('doctor throws if no endpoint answers', async () => {
    const cluster = new SimulatedCluster().set({ state: 'down' });
    expect(await doctor(cluster)).toEqual(['context deadline exceeded', 'connection refused']);
  });

  it('doctor finds learners that are cut off or down', async () => {
    const cluster = new SimulatedCluster()
      .set({ isLearner: true }, 2, 3)
      .set({ state: 'cut off' }, 2)
      .set({ state: 'down' }, 3);
    expect(await doctor(cluster, { checks: ['learners', 'leader'] })).toEqual([
      'not ok',
      'fail learner-without-leader m2: learner that has no leader',
      'check its connection to the other members',
      'id 2',
      'warn learner-unreachable m3: learner: context deadline exceeded: connection refused',
      'start etcd there, or remove it if it is gone for good: etcdctl member remove 3',
      'id 3',
    ]);
  });
});

const replacing = (id: number): string =>
  `save a snapshot of each member with \`etcdctl snapshot save FILE --only-endpoints=URL\`. Then replace m${id}, which differs from the majority: on its host, stop etcd and rename the folder "member" in its data directory. Then run this command, and start etcd with the settings that it prints: etcdctl member replace ${id} --peer-urls=p${id} --only-endpoints=${['c1', 'c2', 'c3'].toSpliced(id - 1, 1).join()}`;

describe('the comparison of the data', () => {
  it('doctor names a member that lacks revisions by its latest hash, although the hashes of the common revision agree', async () => {
    const cluster = new SimulatedCluster().set({ revision: 40n }, 1);
    expect(await doctor(cluster, { checks: ['lag', 'hash'] })).toEqual([
      'not ok',
      'fail data-differ cluster: the data of the members differ at revision 50 and 40 (m2, m3: 1; m1: 1)',
      replacing(1),
      'revision 50',
    ]);
  });

  it('doctor replaces no member if the members that agree drop the entries of the log', async () => {
    const cluster = new SimulatedCluster().set({ revision: 3n }, 1).set({ before: { alarm: () => timeout() } }, 2, 3);
    const [, finding, fix] = await doctor(cluster, { checks: ['hash'] });
    expect(finding).toMatch(/^fail data-differ .*\. m2, m3 did not apply a new entry, as after a log was deleted$/);
    expect(fix).toMatch(/remove no member.*help recovery$/);
  });

  it('doctor accepts a member that is behind but catches up', async () => {
    const cluster = new SimulatedCluster().set({ revision: 49n }, 3).set({ status: { raftAppliedIndex: 8999n } }, 3);
    setTimeout(() => cluster.set({ revision: 50n }), 250);
    expect(await doctor(cluster, { checks: ['hash'] })).toEqual(['ok']);
  });

  it('doctor compares hashes even if the latest revision is compacted', async () => {
    const cluster = new SimulatedCluster().set({ compacted: 50n }).set({ hash: 2 }, 3);
    expect(await doctor(cluster, { checks: ['hash'] })).toEqual([
      'not ok',
      'fail data-differ cluster: the data of the members differ at revision 50 (m1, m2: 1; m3: 2)',
      replacing(3),
      'revision 50',
    ]);
  });

  it('doctor does not pass hashes that cover different ranges of revisions', async () => {
    const cluster = new SimulatedCluster().set({ compacted: 9n, hash: 2 }, 3);
    expect(await doctor(cluster, { checks: ['hash'] })).toEqual([
      'not ok',
      'unknown hashes-not-comparable cluster: the hashes cover different revisions: m1 0 to 50, m2 0 to 50, m3 9 to 50',
      'run doctor again; if the result is the same, a member has missed a compaction',
    ]);
  });

  it('doctor sees no hash mismatch when only one member has restarted since the last compaction', async () => {
    const cluster = new SimulatedCluster().set({ compacted: 9n });
    for (const member of [cluster.m(1), cluster.m(2)])
      member.before = { hashKV: ({ revision }) => (member.compacted = revision === 0n ? 9n : 0n) };
    expect(await doctor(cluster, { checks: ['hash'] })).toEqual(['ok']);
  });

  it('doctor waits for a compaction to reach all members before it compares hashes', async () => {
    const cluster = new SimulatedCluster().set({ compacted: 9n }, 3);
    setTimeout(() => cluster.set({ compacted: 9n }), 300);
    expect(await doctor(cluster, { checks: ['hash'] })).toEqual(['ok']);
  });

  it('doctor does not pass the hash check if a member returns no hash', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ before: { hashKV: () => timeout() } }, 2);
    expect(await doctor(cluster, { checks: ['hash'] })).toEqual([
      'not ok',
      'unknown hash-unavailable m2: no hash: context deadline exceeded',
      'give it more time with --command-timeout=5m',
    ]);
  });
});
