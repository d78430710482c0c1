/** The ways in which distributions and operators deploy etcd, with the checks that `doctor` must skip in each. */
import {
  byConnection,
  byRequest,
  grpcProxy,
  haproxy,
  missingHaproxy,
  type StartBalancer,
} from '../../../support/servers/balancers.ts';
import { commandLine, type Flags, type Node, type Nodes, type Setup } from './nodes.ts';

export interface Layout extends Setup {
  /** Whether the layout uses `--listen-client-http-urls`, which was added in etcd 3.4.25 and 3.5.8. */
  readonly isGrpcOnly?: boolean;
  /** Why the layout cannot be built on this machine. */
  readonly missing?: string | undefined;
  /** Returns the flags with which an operator connects, apart from the certificate flags. */
  connect(cluster: Nodes, followers: readonly number[]): string[] | Promise<string[]>;
  /** The codes of the skips that `doctor` must report. */
  readonly skips?: readonly string[];
  /** Whether `doctor` waits for its whole command timeout even while the cluster is healthy. */
  readonly waitsForTimeout?: boolean;
  /** The fault that `doctor` has to find at a follower afterwards. Default: `kill`. */
  readonly fault?: 'kill' | 'pause';
  /** The code of the finding for that fault. The default, `member-down`, requires the metrics of another member. */
  readonly symptom?: RegExp;
  /** The release in which no reachable source reveals that a follower has failed. */
  readonly hidesFaultsIn?: string;
}

const onNode =
  (scheme: string, port = 2379) =>
  (cluster: Nodes) => [`--endpoints=${scheme}://${cluster.nodes[0]!.lo}:${port}`];

const clients = ({ lo, ip }: Node, scheme = 'https', port = 2379): Flags => ({
  'listen-client-urls': `${scheme}://${lo}:${port},${scheme}://${ip}:${port}`,
  'advertise-client-urls': `${scheme}://${ip}:${port}`,
});

/** Nothing listens at the advertised URL. */
const remote = ({ lo, ip }: Node): Flags => ({
  'listen-client-urls': `http://${lo}:4001`,
  'advertise-client-urls': `http://${ip}:4001`,
});

const inPod = ({ ip, ports }: Node): Flags => ({
  'listen-client-urls': `https://127.0.0.1:${ports[0]}`,
  'advertise-client-urls': `https://${ip}:2379`,
  'listen-metrics-urls': `http://127.0.0.1:${ports[1]}`,
});

async function behind(cluster: Nodes, start: StartBalancer, urls = cluster.urls): Promise<string[]> {
  const balancer = await start(urls);
  cluster.balancers.push(balancer);
  return [`--endpoints=${balancer.url}`];
}

const k3s = {
  tls: 'separate',
  isGrpcOnly: true,
  flags: (node) => ({
    ...clients(node),
    'listen-client-http-urls': `https://${node.lo}:2382`,
    'listen-metrics-urls': `http://${node.lo}:2381`,
  }),
} satisfies Partial<Layout>;

export const layouts: Readonly<Record<string, Layout>> = {
  'kubeadm, on a node': {
    tls: 'shared',
    flags: (node) => ({ ...clients(node), 'listen-metrics-urls': `http://${node.lo}:2381` }),
    connect: onNode('https'),
  },
  'kubeadm, through kubectl': {
    tls: 'shared',
    flags: inPod,
    connect(cluster) {
      const declared = { 'listen-metrics-urls': 'http://127.0.0.1:2381' };
      cluster.installKubectl((flags) => commandLine({ ...flags, ...declared }), [2379, 2381]);
      return ['--kube-pod=kube-system/m1'];
    },
    skips: ['out-of-reach'],
  },
  'a gRPC-only pod with an unusual port for metrics, through kubectl': {
    tls: 'shared',
    isGrpcOnly: true,
    flags: (node) => ({ ...inPod(node), 'listen-client-http-urls': `https://${node.lo}:2382` }),
    connect(cluster) {
      const declared = { 'listen-metrics-urls': 'http://127.0.0.1:8080' };
      cluster.installKubectl((flags) => commandLine({ ...flags, ...declared }), [2379, 8080]);
      return ['--kube-pod=kube-system/m1'];
    },
    skips: ['out-of-reach'],
  },
  'RKE2, through kubectl': {
    ...k3s,
    flags: (node) => ({ ...inPod(node), 'listen-client-http-urls': `https://${node.lo}:2382` }),
    connect(cluster) {
      cluster.installKubectl(() => ['etcd', '--config-file=config'], [2379, 2381]);
      return ['--kube-pod=kube-system/m1'];
    },
    skips: ['out-of-reach'],
  },
  'k3s, on a node': { ...k3s, connect: onNode('https'), skips: ['no-metrics'], symptom: /member-(down|unreachable)/ },
  'k3s, with --metrics-urls': {
    ...k3s,
    connect: (cluster) => [
      ...onNode('https')(cluster),
      `--metrics-urls=${cluster.flags.map((flags) => flags['listen-metrics-urls']).join()}`,
    ],
  },
  k0s: {
    tls: 'shared',
    flags: ({ lo }, first) => ({
      'listen-client-urls': `https://${lo}:2379`,
      'advertise-client-urls': `https://${first.lo}:2379`,
    }),
    connect: onNode('https'),
    skips: ['not-compared', 'out-of-reach'],
  },
  Talos: {
    tls: 'shared',
    isGrpcOnly: true,
    flags: (node) => ({ ...clients(node), 'listen-client-http-urls': `https://${node.ip}:2383` }),
    connect: onNode('https'),
  },
  OpenShift: {
    tls: 'separate',
    isGrpcOnly: true,
    flags: (node) => ({
      ...clients(node),
      'listen-client-http-urls': `https://${node.ip}:2381`,
      'listen-metrics-urls': `https://${node.ip}:9978`,
    }),
    connect: onNode('https'),
  },
  'kops, with 2381 as a peer port': {
    tls: 'separate',
    peerPort: 2381,
    flags: (node) => clients(node, 'https', 4002),
    connect: onNode('https', 4002),
  },
  'Bitnami, with a password': {
    flags: (node) => clients(node, 'http'),
    async connect(cluster) {
      for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable'])
        await cluster.etcdctl(line);
      return [...onNode('http')(cluster), '--user=root:secret', '--dial-timeout=8s'];
    },
  },
  'one tunnel to a follower': {
    flags: remote,
    connect: (cluster, [follower = 0]) => behind(cluster, byConnection, [cluster.urls[follower]!]),
    skips: ['not-compared', 'out-of-reach'],
    waitsForTimeout: true,
    fault: 'pause',
  },
  'behind HAProxy': { missing: missingHaproxy(), flags: remote, connect: (cluster) => behind(cluster, haproxy) },
  'balanced by request': {
    flags: remote,
    connect: (cluster) => behind(cluster, byRequest),
    skips: ['no-metrics'],
    symptom: /member-unreachable/,
  },
  'behind etcd grpc-proxy': {
    flags: remote,
    connect: (cluster) => behind(cluster, grpcProxy(cluster.release.etcd)),
    skips: ['no-member-list', 'no-metrics'],
    symptom: /member-(down|unreachable)|metrics-unreadable/,
    hidesFaultsIn: '3.3',
  },
};
