import { describe, expect, it } from 'vitest';
import { type DefragEvent } from '../../../../src/operations/defrag/index.ts';
import { denied, finish, rpcError, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { defrag, start } from './run-defrag.ts';

describe('defragment', () => {
  it('defrag starts with the follower that has the most free space, handles the leader last, and skips learners', async () => {
    const cluster = new SimulatedCluster(4)
      .set({ isLearner: true }, 4)
      .set({ size: 700n }, 1, 3)
      .set({ status: { raftAppliedIndex: 8900n } }, 2);
    expect(await defrag(cluster)).toEqual([
      'defragment m3, defragment m2, lead m3, defragment m1',
      'ok, m4 left_out, m3 done, m2 done, m1 done, 0 left',
      'warning: Skipped etcd member[c4]: it is a learner',
      'notice: Moved leadership from m1 to m3',
    ]);
  });

  it.each([
    ['3.3.27', []],
    ['3.7.4', []],
    ['3.3.15', ['defragmentation can corrupt data. Keep a snapshot, and upgrade to 3.3.27']],
    ['3.5.5', ['revisions can differ after a crash during defragmentation']],
    ['3.6.4', ['a snapshot that arrives during defragmentation can corrupt data']],
    ['3.3.19', []],
    ['3.6.5', []],
  ])('on etcd %s, defrag warns once of a known bug in defragmentation, if there is one', async (version, bugs) => {
    const said = await defrag(new SimulatedCluster().set({ status: { version } }));
    expect(said[1]).toMatch(/^ok, /);
    expect(said.filter((line) => line.includes('known bug'))).toEqual(
      bugs.map((bug) => expect.stringContaining(`reminder: Warning: etcd ${version} has a known bug: ${bug}`)),
    );
  });

  it.each([
    ['3.3.15', 'no change', /would bring deleted keys back from db\.tmp/],
    ['3.3.19', 'defragment m1', /^ok/m],
  ])('with the db.tmp of a killed defragmentation, defrag on etcd %s makes: %s', async (version, changes, line) => {
    const said = await defrag(new SimulatedCluster(1).set({ status: { version } }), {
      findStaleCopy: async () => 'db.tmp',
    });
    expect([said[0], said.join('\n')]).toEqual([changes, expect.stringMatching(line)]);
  });

  it('if the cluster has no leader, defrag waits until a leader is elected', async () => {
    const cluster = new SimulatedCluster(1).with({ leader: 0n });
    setTimeout(() => (cluster.leader = 1n), 4000);
    expect(await defrag(cluster)).toEqual(['defragment m1', 'ok, m1 done, 0 left']);
  });

  it('defrag waits for a member to catch up', async () => {
    const cluster = new SimulatedCluster().set({ status: { raftAppliedIndex: 1n } }, 2);
    setTimeout(() => cluster.set({ status: {} }), 4000);
    expect(await defrag(cluster, { endpoints: ['c2'] })).toEqual(['defragment m2', 'ok, m2 done, 0 left']);
  });

  it('defrag changes nothing in a dry run', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4).set({ before: { leaseGrant: denied } });
    expect(await defrag(cluster, { isDryRun: true })).toEqual([
      'no change',
      'ok, m4 left_out, m2 planned, m3 planned, m1 planned, 0 left',
    ]);
  });

  it('defrag stops at a member that does not finish in time', async () => {
    const cluster = new SimulatedCluster();
    expect(await defrag(cluster, { timeoutMs: 50 })).toEqual([
      'defragment m2',
      'not ok, m2 busy, 2 left',
      'context deadline exceeded',
      'no answer',
    ]);
  });

  it('defrag stops when it is interrupted', async () => {
    const cluster = new SimulatedCluster();
    setTimeout(() => cluster.interrupt.abort(), 50);
    expect(await defrag(cluster)).toEqual(['defragment m2', 'not ok, m2 busy, 2 left', 'context canceled']);
  });

  it('defrag stops if it is interrupted between two members', async () => {
    const cluster = new SimulatedCluster();
    setTimeout(() => cluster.interrupt.abort(), 500);
    expect(await defrag(cluster, { waitBetweenMs: 1000 })).toEqual([
      'defragment m2',
      'not ok, m2 done, 2 left',
      'This operation was aborted',
    ]);
  });

  it('defrag stops at a member that refuses the request', async () => {
    const cluster = new SimulatedCluster().set({ before: { defragment: denied } }, 3);
    expect(await defrag(cluster)).toEqual([
      'defragment m2',
      'not ok, m2 done, m3 failed, 1 left',
      'etcdserver: permission denied',
    ]);
  });

  it('defrag fails if the connection was lost and the file is unchanged', async () => {
    const cluster = new SimulatedCluster().set({ before: { defragment: () => rpcError('connection lost', 14) } });
    expect(await defrag(cluster)).toEqual([
      'no change',
      'not ok, m2 failed, 2 left',
      'connection lost',
      'it serves requests again, but its database is as large as before',
      'hint: its log tells why',
    ]);
  });

  it('defrag succeeds if the connection was lost and the file is smaller', async () => {
    const cluster = new SimulatedCluster(1);
    cluster.m(1).before.defragment = () => cluster.set({ size: 599n }) && rpcError('connection lost', 14);
    expect(await defrag(cluster)).toEqual(['no change', 'ok, m1 done, 0 left']);
  });

  it('defrag does not continue while a member that lost its connection may still be busy', async () => {
    const cluster = new SimulatedCluster();
    cluster.m(2).before.defragment = () => cluster.set({ state: 'down' }, 2) && rpcError('connection lost', 14);
    expect(await defrag(cluster, { timeoutMs: 2000 })).toEqual([
      'no change',
      'not ok, m2 busy, 2 left',
      'connection lost',
    ]);
  });

  it('defrag does not skip a member whose free space exactly equals the minimum', async () => {
    const cluster = new SimulatedCluster(1);
    expect(
      await defrag(cluster, { thresholds: { minFree: { bytes: 300n, percent: 50 }, maxUsage: undefined } }),
    ).toEqual(['defragment m1', 'ok, m1 done, 0 left']);
  });

  it('defrag skips a member with too few free bytes', async () => {
    const cluster = new SimulatedCluster(1);
    expect(
      await defrag(cluster, { thresholds: { minFree: { bytes: 301n, percent: 0 }, maxUsage: undefined } }),
    ).toEqual(['no change', 'ok, m1 left_out, 0 left', 'notice: Skipped etcd member[c1]: 300 B (50%) to give back']);
  });

  it('defrag skips a member whose percentage of free space is too small', async () => {
    const cluster = new SimulatedCluster(1);
    expect(await defrag(cluster, { thresholds: { minFree: { bytes: 0n, percent: 51 }, maxUsage: 61 } })).toEqual([
      'no change',
      'ok, m1 left_out, 0 left',
      'notice: Skipped etcd member[c1]: 300 B (50%) to give back',
    ]);
  });

  it('defrag includes a member near its quota, even with little free space', async () => {
    const cluster = new SimulatedCluster(1);
    expect(await defrag(cluster, { thresholds: { minFree: { bytes: 301n, percent: 0 }, maxUsage: 60 } })).toEqual([
      'defragment m1',
      'ok, m1 done, 0 left',
    ]);
  });

  it('defrag with --max-usage includes a member whose quota is unknown', async () => {
    const cluster = new SimulatedCluster(1).set({ status: { dbSizeQuota: 0n } }).set({ metrics: undefined });
    expect(await defrag(cluster, { thresholds: { minFree: { bytes: 301n, percent: 0 }, maxUsage: 99 } })).toEqual([
      'defragment m1',
      'ok, m1 done, 0 left',
    ]);
  });

  it('defrag with --max-usage skips a member that has no quota and little free space', async () => {
    const cluster = new SimulatedCluster(1)
      .set({ status: { dbSizeQuota: 0n } })
      .set({ metrics: 'etcd_server_quota_backend_bytes -1' });
    expect(await defrag(cluster, { thresholds: { minFree: { bytes: 301n, percent: 0 }, maxUsage: 1 } })).toEqual([
      'no change',
      'ok, m1 left_out, 0 left',
      'notice: Skipped etcd member[c1]: 300 B (50%) to give back',
    ]);
  });
});

describe('defragment with endpoints', () => {
  it('defrag of the given endpoints warns if other members are down', async () => {
    const cluster = new SimulatedCluster(5).set({ state: 'down' }, 3, 4);
    expect(await defrag(cluster, { endpoints: ['c2', 'c1'] })).toEqual([
      'defragment m2, defragment m1',
      'ok, m2 done, m1 done, 0 left',
      'notice: Warning: no answer from m3, m4, and m2 will not answer either until it is defragmented',
      'notice: Warning: no answer from m3, m4, and m1 will not answer either until it is defragmented',
      'notice: Warning: m1 is the leader: no lease is renewed until it is done, unless --move-leader is given',
    ]);
  });

  it('defrag works without a quorum', async () => {
    const cluster = new SimulatedCluster().set({ state: 'cut off' });
    expect(await defrag(cluster, { endpoints: ['c2'] })).toEqual([
      'defragment m2',
      'ok, m2 done, 0 left',
      'notice: Warning: continuing without the lock that prevents concurrent defragmentations: no member that answers has a leader',
    ]);
  });

  it('defrag of an endpoint continues without its lock if the user may not list the members', async () => {
    const cluster = new SimulatedCluster().set({ before: { memberList: denied } });
    expect(await defrag(cluster, { endpoints: ['c2'] })).toEqual([
      'defragment m2',
      'ok, c2 done, 0 left',
      'notice: Warning: continuing without the lock that prevents concurrent defragmentations: no member that answers has a leader',
    ]);
  });

  it('defrag handles a learner last, so that the voters are done before the learner refuses the request', async () => {
    const cluster = new SimulatedCluster(4).set({ isLearner: true }, 4);
    expect(await defrag(cluster, { endpoints: ['c4', 'c2', 'c3'] })).toEqual([
      'defragment m2, defragment m3',
      'not ok, m2 done, m3 done, c4 failed, 0 left',
      'etcdserver: rpc not supported for learner',
    ]);
  });

  it('defrag needs no lock for a single member', async () => {
    const cluster = new SimulatedCluster(1).set({ before: { leaseGrant: denied } });
    expect(await defrag(cluster, { endpoints: ['c1'], movesLeader: true })).toEqual([
      'defragment m1',
      'ok, m1 done, 0 left',
    ]);
  });

  it('defrag goes on after a dead endpoint, even with a password', async () => {
    const cluster = new SimulatedCluster().with({ hasPassword: true }).set({ state: 'down' }, 2);
    expect(await defrag(cluster, { endpoints: ['c2', 'c1'] })).toEqual([
      'defragment m1',
      'not ok, c2 failed, m1 done, 0 left',
      'notice: Warning: no answer from m2, and m1 will not answer either until it is defragmented',
      'notice: Warning: m1 is the leader: no lease is renewed until it is done, unless --move-leader is given',
      'context deadline exceeded',
      'connection refused',
    ]);
  });

  it('defrag does not blame a member for a refused login', async () => {
    const cluster = new SimulatedCluster().with({ hasPassword: true }).set({ before: { login: denied } });
    expect(await defrag(cluster, { endpoints: ['c2'] })).toEqual([
      'no change',
      'not ok, 1 left',
      'etcdserver: permission denied',
    ]);
  });

  it('defrag does not move leadership to a member that is cut off', async () => {
    const cluster = new SimulatedCluster(2).set({ state: 'cut off' }, 2);
    expect(await defrag(cluster, { endpoints: ['c1'], movesLeader: true })).toEqual([
      'no change',
      'not ok, 1 left',
      'leader-not-moved: leadership could not be moved from m1 to another member: no follower answers',
      'hint: --move-leader=false defragments m1 while it is still the leader, but no leases are renewed during that time',
    ]);
  });

  it('defrag stops if the leadership transfer fails', async () => {
    const cluster = new SimulatedCluster().set({ before: { moveLeader: () => timeout() } });
    expect(await defrag(cluster, { endpoints: ['c1'], movesLeader: true })).toEqual([
      'no change',
      'not ok, 1 left',
      'leader-not-moved: leadership could not be moved from m1 to m2: context deadline exceeded',
      'no answer',
      'hint: --move-leader=false defragments m1 while it is still the leader, but no leases are renewed during that time',
    ]);
  });

  it('defrag stops if the leader does not change after the transfer', async () => {
    const cluster = new SimulatedCluster().set({ status: { leader: 1n } });
    expect(await defrag(cluster, { endpoints: ['c1'], movesLeader: true })).toEqual([
      'lead m2',
      'not ok, 1 left',
      'leader-not-moved: leadership could not be moved from m1 to m2: no new leader after five seconds',
      'hint: --move-leader=false defragments m1 while it is still the leader, but no leases are renewed during that time',
    ]);
  });
});

it('defrag reports sizes, times and progress, and pauses only between members', async () => {
  const events: DefragEvent[] = [];
  const { report } = await finish(start(new SimulatedCluster(2), { waitBetweenMs: 1000 }, events));
  const done = { result: 'done', sizeBefore: 600n, sizeAfter: 300n, free: 300n, tookMs: 100 };
  expect(report).toEqual({
    ok: true,
    isDryRun: false,
    leaderMoved: { from: 1n, to: 2n },
    members: [
      { id: 2n, name: 'm2', endpoint: 'c2', ...done },
      { id: 1n, name: 'm1', endpoint: 'c1', ...done },
    ],
  });
  expect(events.map(({ kind }) => kind).join()).toBe(
    'started,defragmented,serving,notice,started,defragmented,serving',
  );
  expect(performance.now()).toBe(1200);
});

it('defrag reports the members whose defragmentation was not started', async () => {
  const cluster = new SimulatedCluster().set({ state: 'down' }, 2);
  expect((await finish(start(cluster))).report.members[0]).toEqual({
    id: 1n,
    name: 'm1',
    endpoint: 'c1',
    result: 'not_started',
  });
  expect((await finish(start(cluster, { endpoints: ['c2', 'c1'] }))).report.members).toEqual([
    { id: 0n, name: '', endpoint: 'c2', result: 'failed', reason: 'context deadline exceeded', tookMs: 5000 },
    expect.objectContaining({ name: 'm1', endpoint: 'c1', result: 'done' }),
  ]);
});
