import { expect } from 'vitest';
import type { LocalNode } from '../../../../../src/host/machine/facts/index.ts';
import { withoutList } from '../facts.ts';
import { dataOf, type Flags, networkOf, nodeOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';
import { clientUrl, cluster, silentNode, stoppedNode } from './scenes.ts';

const LOOPBACK = 'https://127.0.0.1:2379';

function inContainer(flags: Flags, changes: Partial<LocalNode> = {}) {
  const settings = settingsOf({ 'listen-client-urls': LOOPBACK, 'advertise-client-urls': LOOPBACK, ...flags });
  return silentNode({ settings, process: settings, isIsolated: true, network: undefined, ...changes });
}
const published = { isPublished: (port: string) => port === '2379' };

const calledAt =
  (endpoint: string, network = networkOf()) =>
  () => ({ ...inContainer({}, { isIsolated: false, network })(), endpoints: [endpoint] });

describeCause('client-port-local', {
  reports: {
    "a member on loopback that is called by its host's name": [
      calledAt('m1.example:2379'),
      {
        level: 'fail',
        edits: [
          { flag: 'listen-client-urls', value: `${LOOPBACK},${clientUrl(1)}` },
          { flag: 'advertise-client-urls', value: 'https://m1.example:2379' },
        ],
      },
    ],
    'a published port behind which etcd listens at the loopback address': [
      inContainer({}, published),
      { level: 'fail', edits: [{ flag: 'listen-client-urls', value: 'https://0.0.0.0:2379' }] },
    ],
    'a pod that advertises its name, and listens at the loopback address': [
      inContainer({ 'advertise-client-urls': 'https://etcd-0.etcd:2379' }),
      { level: 'warn' },
    ],
  },
  ignores: {
    'a container that listens at all of its addresses': inContainer(
      { 'listen-client-urls': 'https://0.0.0.0:2379' },
      published,
    ),
    'an endpoint on another host': calledAt(clientUrl(2)),
    'an endpoint with another port': calledAt('10.0.0.1:12379'),
    "a proxy that listens at the host's address": calledAt(
      clientUrl(1),
      networkOf({ acceptsConnections: async () => true }),
    ),
    'an etcd that serves only its own pod': inContainer({}),
    "a member in the node's network": inContainer({}, { ...published, isIsolated: false }),
  },
});

const GONE = clientUrl(9);
const apiServerOf = (servers: string[], alive: string[] = []) => ({
  apiServer: { servers, acceptsConnections: async (url: string) => alive.includes(url) },
});
const besideMember = (servers: string[], alive: string[]) =>
  cluster(undefined, { node: nodeOf({ data: dataOf(0n) }), ...apiServerOf(servers, alive) });

describeCause('api-server-without-etcd', {
  reports: {
    'a node without a member whose external etcd is gone': [
      () => withoutList(apiServerOf([GONE])),
      { level: 'fail', values: { servers: GONE } },
    ],
    'a member that serves, but not at the address that the API server calls': [
      besideMember([LOOPBACK], []),
      { level: 'fail', fix: expect.stringContaining(clientUrl(1)) },
    ],
    'one outdated address among several': [besideMember([clientUrl(1), GONE], [clientUrl(1)]), { level: 'warn' }],
  },
  ignores: {
    'an external etcd that accepts connections': () => withoutList(apiServerOf([GONE], [GONE])),
    'a member of the list that is down, beside one that works': besideMember(
      [clientUrl(1), clientUrl(2)],
      [clientUrl(1)],
    ),
    "the node's own member while it is stopped": () => ({ ...stoppedNode()(), ...apiServerOf([LOOPBACK]) }),
    'an API server whose --etcd-servers is unknown': () => withoutList(apiServerOf([])),
  },
});
