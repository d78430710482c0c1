import { describe, expect, it } from 'vitest';
import { sleep } from '../../../../src/base/index.ts';
import { ClientError } from '../../../../src/client/index.ts';
import {
  compactLatest,
  followsLeader,
  isAnswering,
  problemText,
  promoteMember,
  surveyMembers,
  viewCluster,
} from '../../../../src/operations/cluster/index.ts';
import { withText } from '../../../support/advice.ts';
import { denied, errorLines, finish, inTurn, rpcError, SimulatedCluster, timeout } from './simulated-cluster.ts';

const view = (cluster: SimulatedCluster) =>
  finish(viewCluster(cluster.dependencies().access)).then(
    ({ states }) =>
      states.map((state) =>
        followsLeader(state) ? state.endpoint : `${state.problem ?? 'answers'}: ${problemText(state)}`,
      ),
    errorLines,
  );

async function promote(cluster: SimulatedCluster, waitMs: number) {
  const lines: string[] = [];
  const deps = { ...cluster.dependencies(), onProgress: (text: string) => lines.push(text) };
  const end = await finish(promoteMember(deps, 4n, waitMs)).then(() => ['ok'], errorLines);
  return [...lines, ...cluster.changes, ...end];
}

const compact = (cluster: SimulatedCluster, keep: bigint) =>
  compactLatest(cluster.dependencies().access, { keep, physical: false }, () => ({})).then(
    (revision) => [String(revision), ...cluster.changes],
    errorLines,
  );

describe('viewCluster', () => {
  it('viewCluster says why each member could not be queried', async () => {
    const cluster = new SimulatedCluster(7)
      .set({ state: 'down' }, 2)
      .set({ clientURLs: ['c1'] }, 3)
      .set({ name: '', clientURLs: [] }, 4)
      .set({ clusterId: 26n }, 5)
      .set({ before: { status: denied } }, 6)
      .set({ state: 'cut off' }, 7);
    expect(await view(cluster)).toEqual([
      'c1',
      'unreachable: m2 does not answer',
      'other-member: m3 cannot be asked at c1 (another member (m1) answers there)',
      'not-started: 4 was never started',
      'other-cluster: m5 cannot be asked at c5 (a member of another cluster (1a) answers there)',
      'denied: m6 cannot be asked at c6 (etcdserver: permission denied)',
      'answers: m7 has no leader',
    ]);
  });

  it('viewCluster also says why each member could not be queried when a password is used, and reaches a learner', async () => {
    const cluster = new SimulatedCluster(4)
      .with({ hasPassword: true })
      .set({ state: 'down' }, 2)
      .set({ state: 'cut off' }, 3)
      .set({ isLearner: true }, 4);
    expect(await view(cluster)).toEqual(['c1', 'unreachable: m2 does not answer', 'no-leader: m3 has no leader', 'c4']);
  });

  it('viewCluster logs in at another endpoint if the first endpoint is cut off', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .with({ hasPassword: true })
      .set({ state: 'cut off' }, 1);
    expect(await view(cluster)).toEqual(['no-leader: m1 has no leader', 'c2', 'c3']);
  });

  it('viewCluster fails if no login succeeds', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .with({ hasPassword: true })
      .set({ state: 'cut off' });
    expect(await view(cluster)).toEqual(['context deadline exceeded', 'it sees no leader']);
  });

  it('viewCluster does not retry a refused login at another endpoint', async () => {
    const cluster = new SimulatedCluster()
      .with({ endpoints: ['c1', 'c2'] })
      .with({ hasPassword: true })
      .set({ before: { login: denied } }, 1);
    expect(await view(cluster)).toEqual(['etcdserver: permission denied']);
  });

  it('viewCluster uses the configured endpoints to find members that advertise the same URL', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c2', 'c3'] }).set({ clientURLs: ['c1'] });
    expect(await view(cluster)).toEqual(['c1', 'c2', 'c3']);
  });

  it('if a member advertises several URLs, viewCluster uses the URL at which that member answers', async () => {
    const cluster = new SimulatedCluster().set({ clientURLs: ['c1', 'c2'] }, 2);
    expect(await view(cluster)).toEqual(['c1', 'c2', 'c3']);
  });

  it.each(['by-connection', 'by-request'])('viewCluster finds each member behind the balancer %s', async (balancer) => {
    const cluster = new SimulatedCluster().tunnel().with({ endpoints: [balancer] });
    const { states } = await finish(viewCluster(cluster.dependencies().access));
    const hashes = states.filter(isAnswering).map(({ client }) => client.maintenance.hashKV({}, {}));
    expect((await finish(Promise.all(hashes))).map(({ header }) => header?.member_id)).toEqual([1n, 2n, 3n]);
  });

  it('viewCluster does not mistake a gRPC proxy for a member', async () => {
    const cluster = new SimulatedCluster(1).set({ ID: 0n, name: 'host' });
    expect(await view(cluster)).toEqual([
      'proxy: host cannot be asked at c1 (it is a gRPC proxy, which does not list the members of the cluster)',
    ]);
  });

  it('before etcd 3.5, viewCluster does not treat the member list as confirmed without a linearizable read', async () => {
    const cluster = new SimulatedCluster().set({ status: { version: '3.4.23' }, before: { range: () => timeout() } });
    expect(await finish(viewCluster(cluster.dependencies().access))).toMatchObject({ isConfirmed: false });
  });

  it('viewCluster escapes control characters in member names', async () => {
    const cluster = new SimulatedCluster().set({ name: 'a\nb', state: 'down' }, 2);
    expect(await view(cluster)).toEqual(['c1', 'unreachable: "a\\nb" does not answer', 'c3']);
  });

  it('viewCluster does not blame a member for invalid client settings', async () => {
    const cluster = new SimulatedCluster().set(
      { before: { status: () => new ClientError('config', 'no such file') } },
      2,
    );
    expect(await view(cluster)).toEqual(['no such file']);
  });
});

describe('promoteMember', () => {
  it('promoteMember retries until the learner is ready', async () => {
    const cluster = new SimulatedCluster(4)
      .set({ isLearner: true }, 4)
      .set({ revision: 10n }, 4)
      .set({ before: { memberPromote: inTurn(rpcError('not in sync with leader'), timeout()) } });
    expect(await promote(cluster, 9000)).toEqual([
      'm4: 20% of 50 revisions',
      'm4: 20% of 50 revisions',
      'promote m4',
      'ok',
    ]);
  });

  it('promoteMember gives up when the wait is over', async () => {
    const cluster = new SimulatedCluster(4)
      .set({ isLearner: true }, 4)
      .set({ name: '', clientURLs: [] }, 4)
      .set({ before: { memberPromote: () => rpcError('not in sync with leader') } });
    expect(await promote(cluster, 2000)).toEqual([
      '4 was never started',
      'not-ready: not in sync with leader',
      '4 was never started',
      'hint: to continue: etcdctl member promote 4 --wait=10m',
    ]);
  });

  it('promoteMember tries only once without --wait', async () => {
    const cluster = new SimulatedCluster().set({
      before: { memberPromote: () => rpcError('not in sync with leader') },
    });
    expect(await promote(cluster, 0)).toEqual([
      'not-ready: not in sync with leader',
      '4 is no longer a member',
      'hint: to wait until it has caught up: etcdctl member promote 4 --wait=10m',
    ]);
  });

  it('promoteMember does not retry after a timeout without --wait', async () => {
    const cluster = new SimulatedCluster(4).set({ before: { memberPromote: () => timeout() } });
    expect(await promote(cluster, 0)).toEqual(['context deadline exceeded', 'no answer']);
  });

  it('promoteMember accepts a promotion whose response was lost', async () => {
    const cluster = new SimulatedCluster(4).set({
      before: {
        memberList: inTurn(denied()),
        memberPromote: inTurn(timeout(), rpcError('etcdserver: can only promote a learner member')),
      },
    });
    expect(await promote(cluster, 9000)).toEqual(['4 is still a learner', 'ok']);
  });

  it('promoteMember fails for a member that is already a voter', async () => {
    const cluster = new SimulatedCluster(4).set({
      before: { memberPromote: () => rpcError('etcdserver: can only promote a learner member') },
    });
    expect(await promote(cluster, 9000)).toEqual(['etcdserver: can only promote a learner member']);
  });

  it('promoteMember reports a refusal that comes in a later attempt', async () => {
    const cluster = new SimulatedCluster(4)
      .set({ revision: 0n })
      .set({ before: { memberPromote: inTurn(timeout(), denied()) } });
    expect(await promote(cluster, 9000)).toEqual(['m4: 0% of 0 revisions', 'etcdserver: permission denied']);
  });

  it('promoteMember says how to continue after an interrupt', async () => {
    const cluster = new SimulatedCluster(4).set({ state: 'stalled' });
    setTimeout(() => cluster.interrupt.abort(), 10);
    expect(withText(await promote(cluster, 9000))).toEqual([
      'interrupted: 4 is still a learner',
      'To continue: etcdctl member promote 4 --wait=10m',
    ]);
  });
});

describe('compactLatest', () => {
  it('compactLatest works even if the user may not read the key that it requests to learn the revision', async () => {
    const cluster = new SimulatedCluster().set({ before: { range: denied } });
    expect(await compact(cluster, 49n)).toEqual(['1', 'compact 1']);
  });

  it('compactLatest does nothing if it is asked to keep all revisions', async () => {
    const cluster = new SimulatedCluster();
    expect(await compact(cluster, 50n)).toEqual(['0']);
  });

  it('compactLatest succeeds if the revision is already compacted', async () => {
    const cluster = new SimulatedCluster().set({
      before: { compact: () => rpcError('etcdserver: mvcc: required revision has been compacted', 11) },
    });
    expect(await compact(cluster, 0n)).toEqual(['50']);
  });

  it('compactLatest reports a denied request', async () => {
    const cluster = new SimulatedCluster().set({ before: { compact: denied } });
    expect(await compact(cluster, 0n)).toEqual(['etcdserver: permission denied']);
  });
});

it('the client logs in only once at each member', async () => {
  const cluster = new SimulatedCluster().with({ hasPassword: true, endpoints: ['alias1'] });
  const { access } = cluster.dependencies();
  await finish(surveyMembers(access, cluster.directory()));
  await finish(surveyMembers(access, cluster.directory()));
  expect(cluster.logins).toBe(3);
});

it('sleep can wait longer than one timer allows, and returns at once after an interrupt', async () => {
  const { interrupt } = new SimulatedCluster();
  await finish(sleep(2 ** 32, interrupt.signal));
  interrupt.abort();
  await finish(sleep(5, interrupt.signal));
  expect(performance.now()).toBe(2 ** 32);
});

it('promoteMember limits each request to the time that is left to wait', async () => {
  const cluster = new SimulatedCluster().set({ state: 'down' });
  await promote(cluster, 3000);
  // The time is that of one attempt plus one request for the member list.
  expect(performance.now()).toBe(3000 + 2000);
});
