import { expect, it } from 'vitest';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import { denied } from '../../cluster/simulated-cluster.ts';
import { examine, factsOf, statusOf, up } from '../facts.ts';
import { networkOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import {
  clientUrl,
  cluster,
  emptyData,
  failedWith,
  failing,
  fails,
  hangs,
  peerUrl,
  servingNode,
  silentNode,
  stoppedNode,
  warns,
  withThird,
} from './scenes.ts';

const withPeerUrl = (url: string) => () => factsOf([up(1, {}, { peerURLs: [url] })]);

describeCause('plaintext', {
  reports: { 'a peer URL without TLS': [withPeerUrl('http://10.0.0.1:2380'), { level: 'warn', member: 'm1' }] },
  ignores: { 'a peer URL without TLS on loopback': withPeerUrl('http://127.0.1.1:2380') },
});

const LOOPBACK = 'https://127.0.0.1:2379';
const listensAt = (host: string) =>
  stoppedNode({ settings: settingsOf({ 'listen-peer-urls': `https://${host}:2380` }) });
const behindRouter = (isForwarded: boolean) =>
  servingNode({
    settings: settingsOf({ 'advertise-client-urls': 'https://203.0.113.5:2379' }),
    network: networkOf({ acceptsConnections: async () => isForwarded }),
  });

/** The node has two networks, and no data yet. */
const withAddressOfSecond = stoppedNode({
  data: emptyData,
  network: networkOf({ addresses: () => ['198.51.100.10', '10.0.0.1'] }),
  settings: settingsOf({
    'listen-client-urls': LOOPBACK,
    'advertise-client-urls': LOOPBACK,
    'listen-peer-urls': peerUrl(2),
    'initial-advertise-peer-urls': peerUrl(2),
    'initial-cluster-state': 'existing',
  }),
});

it("doctor does not take a node with another member's address for that member", async () => {
  const { findings } = await examine({ ...withAddressOfSecond(), statusAt: async () => statusOf(2) }, 'node');
  expect(findings.map(({ code }) => code)).toEqual(['address-not-on-node']);
  expect(findings[0]?.fix).toMatch(/^10\.0\.0\.2 belongs to m2/);
});

it('doctor does not replace a member under a peer URL whose address the node has lost', async () => {
  const network = networkOf({ hasAddress: async (address) => address !== '10.0.0.1', addresses: () => ['10.0.0.9'] });
  const { findings } = await examine(stoppedNode({ data: emptyData, network })(), 'node');
  expect(findings.find(({ code }) => code === 'data-lost')?.fix).toMatch(/correct its address.*run doctor here again/);
});

describeCause('address-not-on-node', {
  reports: {
    'a listen address that the node lacks': [listensAt('10.0.0.9'), fails('m1', { host: '10.0.0.9' })],
    "another member's address, which the fix leaves to that member": [
      withAddressOfSecond,
      { edits: ['listen-peer-urls', 'initial-advertise-peer-urls'].map((flag) => ({ flag, value: peerUrl(1) })) },
    ],
    'an advertised address at which nothing answers': [behindRouter(false), warns('m1', { host: '203.0.113.5' })],
  },
  ignores: {
    'a wildcard as the listen address': listensAt('0.0.0.0'),
    'the advertised address of a router that forwards connections': behindRouter(true),
  },
});

const peerPortAccepts = networkOf({ acceptsConnections: async (url) => url === peerUrl(1) });

describeCause('port-in-use', {
  reports: { 'a listener at the port of a stopped member': [stoppedNode({ network: peerPortAccepts }), fails('m1')] },
  ignores: {
    'the port of a running member': silentNode({ network: peerPortAccepts, process: settingsOf() }),
    'a listener on a node whose processes cannot be seen': silentNode({ network: peerPortAccepts }),
  },
});

const advertises = (clientURLs: string[], endpoint = clientUrl(1)) =>
  cluster([{ ...up(1, {}, { clientURLs }), endpoint }]);
const WILDCARD = 'https://0.0.0.0:2379';
const LOCAL = 'https://localhost:2379';

describeCause('client-url-local', {
  reports: {
    'a remote member that advertises only localhost': [advertises([LOCAL]), warns('m1', { id: '1' })],
    "a remote member that advertises only IPv6's wildcard": [advertises(['https://[::]:2379']), warns('m1')],
    "a member that advertises 0.0.0.0, seen from the member's own host": [
      advertises([WILDCARD], WILDCARD),
      { level: 'warn', fix: expect.stringContaining(`=${clientUrl(1)}`) },
    ],
    'a member that advertises 0.0.0.0 beside its address': [
      advertises([WILDCARD, clientUrl(1)]),
      { fix: expect.stringContaining(`=${clientUrl(1)}`) },
    ],
    'a member that advertises localhost, and that was called at its address from its own host': [
      cluster([{ ...up(1, {}, { clientURLs: [LOCAL] }), endpoint: LOCAL }], {
        unlisted: async () => [{ endpoint: clientUrl(1), answer: statusOf(1) }],
      }),
      { fix: expect.stringContaining(`=${clientUrl(1)}`) },
    ],
  },
  ignores: {
    'a member that also advertises its address': advertises([LOCAL, clientUrl(1)]),
    'a member that was reached at localhost': advertises([LOCAL], LOCAL),
  },
});

describeCause('wrong-member', {
  reports: {
    'a client URL at which another member answers': [
      withThird(failing(3, { problem: 'other-member' })),
      fails('m3', { id: '3' }),
    ],
  },
  ignores: {
    'such a member if the other members are connected to it': withThird(
      failing(3, { problem: 'other-member', connection: { witness: 'm1', isUp: true } }),
    ),
  },
});

type Answer = Awaited<ReturnType<Facts['unlisted']>>[number]['answer'];

const unlisted = (answer: Answer, isBehindProxy = false) =>
  cluster(undefined, { unlisted: async () => [{ endpoint: clientUrl(9), answer }], isBehindProxy });

describeCause('endpoint-unreachable', {
  reports: {
    'an unlisted endpoint that refuses connections': [unlisted(failedWith('connection refused')), fails()],
    'an unlisted endpoint that accepts connections, and may wait in another cluster': [
      () => ({ ...unlisted(failedWith('the server sends nothing'))(), peer: async () => hangs }),
      {
        fix: expect.stringMatching(
          /^an etcd that waits for the quorum of another cluster.*keep its data.*doctor --local/,
        ),
      },
    ],
  },
  ignores: { 'an unlisted endpoint that only denies the request': unlisted(denied()) },
});

describeCause('endpoint-not-a-member', {
  reports: {
    'an endpoint whose ID is not in the member list': [unlisted(statusOf(9)), fails()],
    'an endpoint with the ID of a member, but another cluster ID': [
      unlisted(statusOf(1, { header: { member_id: 1n, cluster_id: 8n } })),
      fails(),
    ],
  },
  ignores: {
    'a second address of a member': unlisted(statusOf(1)),
    'a member that a gRPC proxy hides': unlisted(statusOf(9), true),
  },
});
