/** Facts that contradict "ok" fail it, although a member answers. */
import { expect } from 'vitest';
import type { PortHolder } from '../../../../src/host/machine/facts/index.ts';
import { describeCause } from './causes/describe-cause.ts';
import { ago, NO_RECORDS, pod, runsOf, SIGNAL, times, under, unit } from './causes/past-runs.ts';
import { clientUrl, cluster, stoppedNode } from './causes/scenes.ts';
import { dataOf, networkOf, nodeOf } from './node-facts.ts';

const heldBy =
  (changes: Partial<PortHolder['process']>, host = '127.0.0.1') =>
  (): PortHolder[] => [
    {
      host,
      port: '2379',
      process: { pid: 7, name: 'etcd', service: undefined, isMember: false, isSupervised: false, ...changes },
    },
  ];

const answering = (failedUnit: string | undefined, portHolders: () => PortHolder[]) =>
  cluster(undefined, {
    node: nodeOf({ isStopped: true, data: dataOf(0n), portHolders }),
    records: async () => [{ ...NO_RECORDS, supervisor: unit([], { failedUnit }) }],
  });

describeCause('port-in-use', {
  checks: ['node'],
  reports: {
    'a failed unit, and another etcd with the same cluster ID': [
      answering('etcd.service', heldBy({})),
      { level: 'fail', fix: expect.stringContaining('process 7') },
    ],
    'a failed unit whose member was started by hand': answering('etcd.service', heldBy({ isMember: true })),
  },
  ignores: {
    'a member that was started by hand, if its unit has not failed': answering(undefined, heldBy({ isMember: true })),
    'a failed unit that has just started etcd again': answering(
      'etcd.service',
      heldBy({ isMember: true, isSupervised: true }),
    ),
    'the same port at another address': answering('etcd.service', heldBy({}, '10.0.0.9')),
    "the member's own process, which has started since doctor looked for it": stoppedNode({
      portHolders: heldBy({ isMember: true }),
      network: networkOf({ acceptsConnections: async () => true }),
    }),
  },
});

const deadlines = [{ name: 'livenessProbe', action: 'true', minMs: 80_000, maxMs: 145_000 }] as const;
const signals = (count: number, period: number, changes: Parameters<typeof pod>[1] = { deadlines }) =>
  under(pod(runsOf(times(count, SIGNAL), { period }), changes));

describeCause('restart-loop', {
  reports: {
    'three signals, each at the deadline of a probe': [
      signals(3, 90),
      { level: 'fail', fix: expect.stringContaining('a probe in etcd.yaml') },
    ],
    "three signals for which the pod's events name a probe": signals(3, 600, {
      stopReason: { kind: 'probe', timeMs: ago(6), message: 'failed' },
    }),
  },
  ignores: {
    'two signals at the deadline of a probe': signals(2, 90),
    'three signals before a probe can have failed': signals(3, 20),
    'three signals long after the deadline of a probe': signals(3, 600),
    'three signals in a pod without probes': signals(3, 90, {}),
  },
});

const refusedAt = (...refusing: string[]) =>
  cluster(undefined, {
    apiServer: {
      servers: [clientUrl(1), clientUrl(2)],
      acceptsConnections: async () => true,
      refusal: async (url) => (refusing.includes(url) ? 'it wants TLS' : undefined),
    },
  });

describeCause('api-server-without-etcd', {
  reports: {
    'open ports that all refuse the API server': [
      refusedAt(clientUrl(1), clientUrl(2)),
      { level: 'fail', text: expect.stringContaining('it wants TLS') },
    ],
  },
  ignores: { 'an API server that can connect at one of its URLs': refusedAt(clientUrl(1)) },
});
