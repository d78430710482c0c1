import { expect, it, vi } from 'vitest';
import { parseMetrics } from '../../../../../src/client/inspect/index.ts';
import type { LocalNode } from '../../../../../src/host/machine/facts/local-node.ts';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import type { KnownMember } from '../../../../../src/operations/doctor/evidence/reach.ts';
import { peerUrlFaults } from '../../../../../src/operations/doctor/evidence/peers.ts';
import { factsOf, memberOf, probesOf, up, withMetrics } from '../facts.ts';
import { dataOf, networkOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  closed,
  cluster,
  etcdOf,
  failedWith,
  failing,
  fails,
  neverStarted,
  noPeerAnswers,
  peersList,
  peerUrl,
  ports,
  servingNode,
  silentNode,
  stoppedNode,
  uptime,
  warns,
  withoutService,
  withThird,
} from './scenes.ts';

/** The metrics of m1, which say whether it can connect to m3. */
const dialled = (value: number) => withMetrics(parseMetrics(`etcd_network_active_peers{Remote="3"} ${value}`));

const listedElsewhere = (isDialled: number) =>
  withThird(up(3, {}, { peerURLs: ['https://192.168.0.3:2380'] }), {
    ...ports({ [peerUrl(3)]: etcdOf(0n) }),
    ...dialled(isDialled),
  });
const refusedHere = (host: string) =>
  withThird(
    up(3, {}, { peerURLs: [`https://${host}:2380`] }),
    ports({ [`https://${host}:2380`]: closed, [peerUrl(3)]: etcdOf(0n) }),
  );
const listedAs = (url: string, others = [up(2), up(3)]) =>
  servingNode({ process: settingsOf() }, [up(1, {}, { peerURLs: [url] }), ...others]);
const withoutTls = [1, 2, 3].map((id) => memberOf(id, { peerURLs: [`http://10.0.0.${id}:2380`] }));

describeCause('peer-url-differs', {
  reports: {
    'a node whose member is listed with an old address': [
      listedAs(peerUrl(9)),
      {
        ...fails('m1', { peer_url: peerUrl(1) }),
        check: 'node',
        fix: `etcdctl member update 1 --peer-urls=${peerUrl(1)}`,
      },
    ],
    'a member at localhost whose new peer has cost it the quorum': [
      servingNode({}, [up(1, { leader: 0n }, { peerURLs: ['http://localhost:2380'] }), neverStarted(2)]),
      { fix: expect.stringMatching(/--force-new-cluster.*then run `etcdctl member update/) },
    ],
    'a single member that is listed with localhost': [listedAs('http://localhost:2380', []), warns('m1')],
    'a member that listens elsewhere, and that its peers cannot reach': [
      listedElsewhere(0),
      fails('m3', { id: '3', peer_url: peerUrl(3) }),
    ],
    'a working member of etcd 3.3 whose listed peer URL refuses only this client': [
      refusedHere('192.168.0.3'),
      { ...warns('m3'), fix: expect.not.stringContaining('member update') },
    ],
    'a silent member that is listed with http, and answers with https': [
      withoutService({ [peerUrl(1)]: etcdOf(0n, withoutTls) }),
      fails('m1'),
    ],
  },
  ignores: {
    'a member that is listed with a name of its address': listedAs('https://m1.example:2380'),
    'a working member of etcd 3.3 whose host name has another address here': refusedHere('node3'),
    'a member that its peers reach on a separate network': listedElsewhere(1),
  },
});

const closedPeerPort = ports({ [peerUrl(3)]: closed });

describeCause('peer-url-unreachable', {
  reports: {
    'a closed peer port of a member without a leader': [
      withThird(up(3, { leader: 0n }), closedPeerPort),
      fails('m3', { id: '3' }),
    ],
    'a closed peer port of a member that still has a leader': [
      withThird(up(3), { ...closedPeerPort, ...dialled(0) }),
      warns('m3'),
    ],
  },
  ignores: {
    'a peer port that is closed only for this client': withThird(up(3), { ...closedPeerPort, ...dialled(1) }),
    'an outdated metric about a peer port that answers': withThird(up(3), {
      ...ports({ [peerUrl(3)]: etcdOf(0n) }),
      ...dialled(0),
    }),
  },
});

function withoutNames(unresolved: RegExp, changes: Partial<LocalNode> = {}) {
  const members = [memberOf(1), ...[2, 3].map((id) => memberOf(id, { peerURLs: [`https://etcd-${id}:2380`] }))];
  const settings = settingsOf({ 'initial-cluster': undefined });
  return silentNode({
    settings,
    process: settings,
    data: dataOf(0n, { readList: () => ({ kind: 'list', members, isRemoved: false, isBlank: false }) }),
    network: networkOf({ resolve: async (host) => (unresolved.test(host) ? [] : [host]) }),
    ...changes,
  });
}

describeCause('peer-name-unresolved', {
  reports: { 'a node that resolves no name of a peer': [withoutNames(/^etcd-/), fails('m1')] },
  ignores: {
    'a node that resolves the name of one peer': withoutNames(/^etcd-3/),
    'a stopped member, which the names have not stopped': withoutNames(/^etcd-/, {
      process: undefined,
      isStopped: true,
    }),
  },
});

const proxying = (...urls: string[]): Partial<LocalNode> => ({
  process: settingsOf(),
  proxyVariable: (url) => (urls.includes(url) ? 'HTTPS_PROXY' : undefined),
});

describeCause('peers-behind-proxy', {
  reports: {
    'a silent member that uses a proxy for all peers': [silentNode(proxying(peerUrl(2), peerUrl(3))), fails('m1')],
  },
  ignores: {
    'a silent member that reaches one peer directly': silentNode(proxying(peerUrl(2))),
    'a member that has a leader through the proxy': servingNode({
      ...peersList(),
      ...proxying(peerUrl(2), peerUrl(3)),
    }),
  },
});

describeCause('peers-unreachable', {
  reports: {
    'a running member whose peers do not answer': [
      silentNode({ process: settingsOf(), ...noPeerAnswers }),
      fails('m1'),
    ],
    'a running member whose peers refuse its certificate': [
      silentNode({ process: settingsOf(), askPeer: async () => 'locked' }),
      fails('m1'),
    ],
  },
  ignores: {
    'a running member whose peers answer': silentNode({ process: settingsOf() }),
    'a stopped member whose peers do not answer': stoppedNode(noPeerAnswers),
    'peers whose names explain the silence': withoutNames(/^etcd-/),
  },
});

/** All clocks are a minute ahead of the clock of this client. */
const secondAheadBy = (aheadMs: number, uncertaintyMs = 0) =>
  cluster(undefined, {
    peer: async () => etcdOf(0n),
    peerClock: async (url) => ({ aheadMs: 60_000 + (url === peerUrl(2) ? aheadMs : 0), uncertaintyMs }),
  });

describeCause('clock-differs', {
  reports: { 'a clock that is over a second behind': [secondAheadBy(-1001), warns('m2', { difference_ms: -1001 })] },
  ignores: {
    'a clock that is a second ahead': secondAheadBy(1000),
    'a difference that slow answers can explain': secondAheadBy(2000, 500),
  },
});

it("doctor does not look for a peer port on the host of a sandbox's member that is cut off", async () => {
  const url = 'http://m3.invalid:2380';
  const peer = vi.fn((asked: string) => factsOf().peer(asked));
  await peerUrlFaults(factsOf([up(3, {}, { peerURLs: [url] })], { ...dialled(0), peer }));
  expect(peer.mock.calls.map(([asked]) => asked)).toEqual([]);
});

interface Links {
  /** The gauges of m2, by peer. A peer that has never connected has no gauge. */
  readonly gauges: Readonly<Record<number, number>>;
  readonly later?: Links['gauges'];
  readonly third?: KnownMember;
  readonly uptimeSeconds?: Readonly<Record<number, number>>;
  readonly facts?: Partial<Facts>;
}

function linksOfSecond({ gauges, later = gauges, third = up(3), uptimeSeconds = {}, facts }: Links) {
  const samplesOf = (id: number, values: Links['gauges']) =>
    parseMetrics(
      [
        uptime((uptimeSeconds[id] ?? 60) / 3600),
        ...Object.entries(values).map(([peer, value]) => `etcd_network_active_peers{Remote="${peer}"} ${value}`),
      ].join('\n'),
    );
  const metrics = [2, 3].map((id) => ({
    state: up(id),
    metrics: { url: '', samples: samplesOf(id, id === 2 ? gauges : {}) },
  }));
  const probes = probesOf({ laterMetrics: async () => samplesOf(2, later) });
  return withThird(third, { metrics: async () => metrics, probes, ...ports({ [peerUrl(3)]: etcdOf(0n) }), ...facts });
}

const CUT = { 1: 1, 3: 0 };

describeCause('peer-not-connected', {
  reports: {
    'a follower that has lost its connection to another follower': [
      linksOfSecond({ gauges: CUT }),
      warns('m2', { id: '2', peer_id: '3' }),
    ],
    'a follower that has never had that connection': linksOfSecond({ gauges: { 1: 1 } }),
    'a peer that only the leader reaches': linksOfSecond({
      gauges: CUT,
      third: failing(3, { connection: { witness: 'm1', isUp: true } }),
    }),
  },
  ignores: {
    'a removed member that is still in the metrics': linksOfSecond({ gauges: { 1: 1, 3: 1, 9: 0 } }),
    'etcd 3.3, which lacks the metric': linksOfSecond({ gauges: {} }),
    'a peer that is down': linksOfSecond({ gauges: CUT, third: failing(3), facts: ports({}) }),
    'a peer that has never started': linksOfSecond({ gauges: CUT, third: neverStarted(3) }),
    'a learner': linksOfSecond({ gauges: CUT, third: up(3, {}, { isLearner: true }) }),
    'a member that has just started': linksOfSecond({ gauges: CUT, uptimeSeconds: { 2: 2 } }),
    'a peer that has just started': linksOfSecond({ gauges: CUT, uptimeSeconds: { 3: 2 } }),
    'a peer that connects a moment later': linksOfSecond({ gauges: CUT, later: { 1: 1, 3: 1 } }),
    'a peer that was stopped after it had answered': linksOfSecond({
      gauges: CUT,
      facts: { statusOf: () => Promise.reject(failedWith('connection refused')) },
    }),
  },
});
