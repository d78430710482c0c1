/** `doctor` compares the member list with the other endpoints and with the peer ports. */
import { describe, expect, it } from 'vitest';
import { parseMetrics, type PeerAnswer } from '../../../../src/client/inspect/index.ts';
import type { MemberState } from '../../../../src/operations/cluster/index.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { readLeaderGauges } from '../../../../src/operations/doctor/evidence/metrics.ts';
import { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { down, examine, factsOf, memberOf, up, withoutList } from './facts.ts';
import { doctor } from './run-doctor.ts';

const own: PeerAnswer = { kind: 'etcd', clusterId: 0n, members: [] };
const closed: PeerAnswer = { kind: 'closed', error: 'connection refused' };
const firewall: PeerAnswer = { kind: 'unknown', error: 'no answer in time' };

const peers =
  (answers: Record<string, PeerAnswer>, others: PeerAnswer = own) =>
  async (url: string) =>
    answers[url] ?? others;

async function findings(states: MemberState[] | undefined, changes: Partial<Facts>): Promise<string[]> {
  const result = await examine(factsOf(states, changes), 'members');
  return result.findings.map(({ level, code, member }) => `${level} ${code} ${member}`);
}

/** The metrics of m1, which say whether it can connect to m3. */
const dialled = (value: number): Partial<Facts> => ({
  metrics: async () => [
    { state: up(1), metrics: { url: '', samples: parseMetrics(`etcd_network_active_peers{Remote="3"} ${value}`) } },
  ],
});

describe('the peer URL of a member that serves clients', () => {
  const third = 'https://10.0.0.3:2380';
  const onPeerNetwork = [up(1), up(2), up(3, {}, { peerURLs: ['https://192.168.0.3:2380'] })];

  it('a firewall that drops or rejects connections to all peer ports gives no finding', async () => {
    expect(await findings(undefined, { peer: peers({}, firewall) })).toEqual([]);
    expect(await findings(undefined, { peer: peers({}, closed), ...dialled(1) })).toEqual([]);
    expect(await findings(undefined, { peer: peers({}, closed) })).toEqual([]);
  });

  it('doctor reports no problem for a member whose peer URL is on a separate network and that listens on all addresses', async () => {
    const peer = peers({ [third]: own }, firewall);
    expect(await findings(onPeerNetwork, { peer })).toEqual([]);
    expect(await findings(onPeerNetwork, { peer, ...dialled(1) })).toEqual([]);
  });

  it('a member on a separate peer network fails if the other members cannot connect to it either', async () => {
    const peer = peers({ [third]: own }, firewall);
    expect(await findings(onPeerNetwork, { peer, ...dialled(0) })).toEqual(['fail peer-url-differs m3']);
  });

  it("doctor ignores a metric that shows a member as disconnected if that member's peer URL answers", async () => {
    expect(await findings(undefined, { peer: peers({}), ...dialled(0) })).toEqual([]);
  });

  it('a member that has begun to use TLS is told to update its peer URL', async () => {
    const states = [up(1), up(2), up(3, {}, { peerURLs: ['http://10.0.0.3:2380'] })];
    const peer = peers({ 'http://10.0.0.3:2380': firewall, [third]: { kind: 'locked', error: 'bad certificate' } });
    const result = await examine(factsOf(states, { peer, ...dialled(0) }), 'members');
    expect(result.findings).toMatchObject([{ fix: `etcdctl member update 3 --peer-urls=${third}` }]);
  });

  it("doctor does not probe a remote member's peer URL if that URL names localhost", async () => {
    const states = [up(1, {}, { peerURLs: ['http://localhost:2380'] })];
    const asked: string[] = [];
    const peer = async (url: string) => (asked.push(url), closed);
    expect(await findings(states, { peer })).toEqual([]);
    expect(asked).toEqual(['https://10.0.0.1:2380', 'http://10.0.0.1:2380']);
  });
});

describe('a member that serves no clients', () => {
  const states = [up(1), up(2), down(3, 'https://10.0.0.3:2379')];

  it('a member whose peer port answers is not reported as down', async () => {
    const peer = peers({ 'https://10.0.0.3:2379': closed });
    const result = await examine(factsOf(states, { peer }), 'members');
    expect(result.findings).toMatchObject([
      { code: 'member-not-serving', fix: expect.stringContaining('--listen-client-urls=https://10.0.0.3:2379') },
    ]);
  });

  it('if a member belongs to another cluster, doctor sends the operator to its host, where its data can be compared', async () => {
    const peer = peers({ 'https://10.0.0.3:2380': { kind: 'etcd', clusterId: 9n, members: [memberOf(3)] } });
    const result = await examine(factsOf(states, { peer }), 'members');
    expect(result.findings).toMatchObject([{ code: 'wrong-cluster', fix: 'on its host, run: etcdctl doctor --local' }]);
  });
});

describe('the clocks of the members', () => {
  const withClocks = (aheadMs: number, uncertaintyMs: number): Partial<Facts> => ({
    peer: peers({}),
    peerClock: async (url) => ({ aheadMs: 60_000 + (url.includes('.2:') ? aheadMs : 0), uncertaintyMs }),
  });

  it("doctor names only the member whose clock differs, regardless of this client's clock", async () => {
    expect(await findings(undefined, withClocks(-3000, 10))).toEqual(['warn clock-differs m2']);
  });

  it('a clock difference that a slow answer can explain gives no finding', async () => {
    expect(await findings(undefined, withClocks(1800, 500))).toEqual([]);
  });
});

describe('several endpoints', () => {
  it('two addresses of one member are not mistaken for two clusters while the revision grows', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'alias1'] });
    cluster.set({ before: { status: () => void (cluster.m(1).revision += 1n) } }, 1);
    expect(await doctor(cluster, { checks: ['leader'] })).toEqual(['ok']);
  });

  it('separate clusters fail the leader check, and their hashes are not compared', async () => {
    const cluster = new SimulatedCluster().with({ endpoints: ['c1', 'c3'] }).set({ clusterId: 8n }, 3);
    cluster.members.length = 2;
    const lines = await doctor(cluster, { checks: ['leader'], hash: true });
    expect(lines).toContainEqual(
      expect.stringMatching(/^fail separate-clusters .*c1, c2 \(cluster 7 .*; c3 \(cluster 8 /),
    );
    expect(lines).toContainEqual(expect.stringMatching(/^unknown hashes-not-comparable/));
  });
});

it('if no client request succeeds, the metrics still reveal a member that has no leader', async () => {
  const deps = new SimulatedCluster().dependencies();
  const samples = parseMetrics('etcd_server_id{server_id="a1"} 1\netcd_server_has_leader 0');
  const inspector = { ...deps.inspector, metricsUrls: ['m'], metrics: async () => samples };
  const leaderGauges = () => readLeaderGauges({ ...deps, inspector });
  const { findings } = await examine(withoutList({ leaderGauges }), 'members');
  expect(findings.map(({ code, member }) => [code, member])).toEqual([
    ['no-leader', 'a1'],
    ['no-answer', undefined],
  ]);
});
