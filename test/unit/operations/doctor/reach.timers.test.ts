import { describe, expect, it } from 'vitest';
import { type DoctorOptions, runDoctor } from '../../../../src/operations/doctor/index.ts';
import { badVerdict } from '../../../../src/cli/command-parts/doctor/screen/verdict.ts';
import { activePeers, finish, SimulatedCluster, timeout } from '../cluster/simulated-cluster.ts';
import { doctor } from './run-doctor.ts';
import { downFix } from './wording.ts';
import { spansOf } from '../../../support/advice.ts';

const peers = (...active: number[]): string =>
  active.map((value, at) => `etcd_network_active_peers{Remote="${at + 2}"} ${value}`).join('\n');

/** As in k0s, all members advertise one URL, which leads to m1. */
const loopbackOnly = (metrics: string | undefined) => new SimulatedCluster().set({ clientURLs: ['c1'], metrics });

async function skips(cluster: SimulatedCluster, options: DoctorOptions): Promise<string[]> {
  const { results } = await finish(runDoctor(cluster.dependencies(), options));
  return results.flatMap(({ check, skipped }) => skipped.map(({ code, member }) => `${check} ${code} ${member}`));
}

describe('members that cannot be reached from here', () => {
  it('doctor passes although it cannot reach some members, even the leader, if a reachable member reports that it is connected to them', async () => {
    expect(await doctor(loopbackOnly(peers(1, 1)).with({ leader: 2n }))).toEqual(['ok']);
  });

  it('doctor skips unreachable members, but still checks the leader and the alarms', async () => {
    expect(await skips(loopbackOnly(peers(1, 1)), { checks: ['members', 'leader', 'alarms'] })).toEqual([
      'members out-of-reach m2',
      'members out-of-reach m3',
    ]);
  });

  it('unreachable members make doctor --strict fail', async () => {
    expect(await doctor(loopbackOnly(peers(1, 1)), { checks: ['members'], isStrict: true })).toEqual(['not ok']);
  });

  it('the hash check does not pass while members are unreachable', async () => {
    expect(await doctor(loopbackOnly(peers(1, 1)), { checks: ['hash'] })).toContain(
      'unknown hash-unavailable m2: no hash: cannot be reached from here, but is connected to m1',
    );
  });

  it('doctor fails for a member that neither it nor another member can reach, and suggests member replace', async () => {
    expect(await doctor(loopbackOnly(peers(1, 0)), { checks: ['members'] })).toEqual([
      'not ok',
      'fail member-down m3: does not answer at c1: another member (m1) answers there; m1 has no connection to it',
      downFix('3', 'p3'),
      'id 3',
    ]);
  });

  it('the state of unreachable members is unknown without metrics', async () => {
    expect((await doctor(loopbackOnly(undefined), { checks: ['members'] })).slice(0, 3)).toEqual([
      'not ok',
      'unknown member-unreachable m2: does not answer at c1: another member (m1) answers there; it is down, or cannot be reached from here',
      expect.stringContaining('--metrics-urls'),
    ]);
  });

  it('if the only reachable member has no leader, doctor says that the other members may still have a leader', async () => {
    expect(await doctor(loopbackOnly(peers(0, 0)).set({ state: 'cut off' }, 1), { checks: ['leader'] })).toEqual([
      'not ok',
      'fail no-leader cluster: there is no leader at m1; the other members cannot be asked from here, and may have a leader',
      'run doctor on the hosts of the other members; if hosts or data are lost for good, and no quorum can be started: etcdctl help recovery',
      'answering 1 needed 2',
    ]);
  });

  it.each([
    [
      'is named in the endpoints',
      (cluster: SimulatedCluster) => cluster.with({ endpoints: ['c1', 'c3'] }).set({ state: 'down' }, 3),
    ],
    [
      'accepts a request and does not answer',
      (cluster: SimulatedCluster) => cluster.set({ before: { status: () => timeout() } }, 3),
    ],
  ])('doctor fails for a member that %s, even though the other members are connected to it', async (_what, change) => {
    const cluster = change(new SimulatedCluster().set({ metrics: peers(1, 1) }));
    expect((await doctor(cluster, { checks: ['members'] }))[1]).toMatch(/^fail member-unreachable m3/);
  });
});

describe('a voter that is connected, but gives this client no answer', () => {
  const RECEIVING = 'etcd_network_snapshot_send_inflights_total{To="3"} 1';

  /** @param matches the entries that m3 has acknowledged at each reading. The leader's log ends at 9000 */
  function membersCheck(matches: number[], metric = '', peers: SimulatedCluster['peers'] = {}) {
    const cluster = new SimulatedCluster().set({ metrics: `${activePeers({ 2: 1, 3: 1 })}\n${metric}` }, 1);
    const { access, inspector } = cluster.set({ state: 'down' }, 3).with({ peers }).dependencies();
    const page = async () => {
      const progress = { 1: { match: 9000 }, 3: { match: matches.length > 1 ? matches.shift() : matches[0] } };
      return { status: 200, text: JSON.stringify({ 'raft.status': { progress } }) };
    };
    return finish(runDoctor({ access, print: spansOf, inspector: { ...inspector, page } }, { checks: ['members'] }));
  }

  it.each<[string, number[], string?]>([
    ['has all entries', [9000]],
    ['is catching up', [100, 5000]],
    ['is receiving a snapshot', [100], RECEIVING],
  ])('doctor passes such a voter if it %s', async (_, matches, metric) => {
    expect(await membersCheck(matches, metric)).toMatchObject({ isOk: true, findings: [] });
  });

  it('doctor fails such a voter if it stays behind, and the verdict counts it as missing', async () => {
    const report = await membersCheck([100]);
    expect(report.findings).toMatchObject([{ level: 'fail', code: 'member-lagging', member: 'm3' }]);
    expect(badVerdict(report, undefined)).toBe('one more failure would lose the quorum: m3 does not catch up');
  });

  it.each([[[9000]], [[5, 9000]]])(
    'doctor fails such a voter if its client port accepts the connection: %j',
    async (reached) => {
      expect((await membersCheck(reached, '', { c3: { kind: 'hangs', error: 'no answer in time' } })).isOk).toBe(false);
    },
  );
});

it('doctor logs in again if a balancer has passed the login to a member that is cut off', async () => {
  const cluster = new SimulatedCluster().set({ state: 'cut off' }, 3).with({ hasPassword: true });
  const deps = cluster.dependencies();
  const access = { ...deps.access, client: () => deps.access.connect({ endpoints: ['c3'] }) };
  const { results } = await finish(runDoctor({ ...deps, access }, { checks: ['leader'] }));
  expect(results[0]?.findings).toMatchObject([{ code: 'member-cut-off', member: 'm3' }]);
});

describe('etcd 3.3', () => {
  const old = () => new SimulatedCluster().set({ status: { version: '3.3.15', dbSizeInUse: 0n, dbSizeQuota: 0n } });

  it('doctor reads the alarms of etcd 3.3 with the Alarm RPC', async () => {
    const cluster = old().with({ alarms: [{ memberID: 2n, alarm: 1 }] });
    expect((await doctor(cluster, { checks: ['alarms'] }))[1]).toMatch(/^fail alarm-nospace m2/);
  });

  it('doctor reports the alarms of etcd 3.3 as unknown without a quorum', async () => {
    expect(await doctor(old().set({ state: 'cut off' }), { checks: ['alarms'] })).toEqual([
      'not ok',
      'unknown not-checked cluster: not checked: etcd 3.3 lists its alarms only with a quorum',
    ]);
  });

  it('doctor skips the quota check of an etcd 3.3 member without metrics', async () => {
    const cluster = old().set({ metrics: undefined }, 2).set({ metrics: 'etcd_server_quota_backend_bytes 1000' }, 1, 3);
    expect(await skips(cluster, { checks: ['quota'] })).toEqual(['quota no-metrics m2']);
  });
});
