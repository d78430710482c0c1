/** The files that each Kubernetes distribution uses to run etcd, in that distribution's format and at its paths. */
import { dump } from 'js-yaml';
import { type Authority, issueAuthority } from '../../../src/server/pki/index.ts';
import type { NodeRoot } from './node-root.ts';

/** Flags of etcd, without dashes in front. */
export type EtcdFlags = Readonly<Record<string, string>>;

export interface Ports {
  readonly client: number;
  readonly peer: number;
  readonly metrics: number;
  readonly http: number;
}

export interface Built {
  /** The flags to start etcd with. Their paths are paths on the node. */
  readonly flags: EtcdFlags;
  /** The file that etcdctl should report as the source of its settings. */
  readonly source: string;
  /** The client certificate that etcdctl should choose. */
  readonly cert?: string;
}

/** A loopback address that represents the node's own IP address. */
export const NODE_IP = '127.0.0.2';
export const ROOT_PASSWORD = 'hunter2:"$x';

const DAY_MS = 86_400_000;
const validity = { notBefore: new Date(Date.now() - DAY_MS), notAfter: new Date(Date.now() + 365 * DAY_MS) };

export async function authority(root: NodeRoot, ...paths: string[]): Promise<Authority> {
  const made = await issueAuthority(`ca of ${paths[0]}`.slice(-60), validity);
  for (const path of paths) root.put(path, made.cert);
  return made;
}

/** Writes a certificate and its key, and returns their paths on the node. */
export async function issue(
  root: NodeRoot,
  by: Authority,
  cert: string,
  { usages = ['client'], hosts = ['localhost', '127.0.0.1', '::1', NODE_IP], isExpired = false }: Request = {},
): Promise<{ cert: string; key: string }> {
  const until = isExpired ? { ...validity, notAfter: new Date(Date.now() - DAY_MS / 2) } : validity;
  const pair = await by.issue({ commonName: 'node1', hosts, usages }, until);
  const key = cert.replace(/\.crt$/, '.key').replace(/\.pem$/, '-key.pem');
  root.put(cert, pair.cert);
  root.put(key, pair.key);
  return { cert, key };
}

interface Request {
  readonly usages?: readonly ('server' | 'client')[];
  readonly hosts?: readonly string[];
  readonly isExpired?: boolean;
}

interface Paths {
  readonly ca: string;
  readonly server: string;
  readonly peer: string;
  readonly peerCa?: string;
  readonly client: string;
  /** The path of a second copy of the CA certificate, which is used for clients. */
  readonly clientCa?: string;
}

async function withTls(root: NodeRoot, paths: Paths): Promise<EtcdFlags> {
  const ca = await authority(root, paths.ca, paths.clientCa ?? paths.ca);
  const peerCa = paths.peerCa === undefined ? ca : await authority(root, paths.peerCa);
  await issue(root, ca, paths.client);
  const server = await issue(root, ca, paths.server, { usages: ['server', 'client'] });
  const peer = await issue(root, peerCa, paths.peer, { usages: ['server', 'client'] });
  return {
    'cert-file': server.cert,
    'key-file': server.key,
    'trusted-ca-file': paths.ca,
    'client-cert-auth': 'true',
    'peer-cert-file': peer.cert,
    'peer-key-file': peer.key,
    'peer-trusted-ca-file': paths.peerCa ?? paths.ca,
    'peer-client-cert-auth': 'true',
  };
}

const member = ({ client, peer }: Ports, dataDir: string, hosts: string[], scheme = 'https', name = 'node1') => ({
  name,
  'data-dir': dataDir,
  'listen-client-urls': hosts.map((host) => `${scheme}://${host}:${client}`).join(),
  'advertise-client-urls': `${scheme}://${hosts.includes(NODE_IP) ? NODE_IP : '127.0.0.1'}:${client}`,
  'listen-peer-urls': `${scheme}://${NODE_IP}:${peer}`,
  'initial-advertise-peer-urls': `${scheme}://${NODE_IP}:${peer}`,
  'initial-cluster': `${name}=${scheme}://${NODE_IP}:${peer}`,
});

export const asArgs = (flags: EtcdFlags): string[] =>
  Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);

const asVariables = (flags: EtcdFlags): Record<string, string> =>
  Object.fromEntries(
    Object.entries(flags).map(([flag, value]) => [`ETCD_${flag.toUpperCase().replaceAll('-', '_')}`, value]),
  );

const asLines = (flags: EtcdFlags, quote = ''): string =>
  Object.entries(asVariables(flags))
    .map(([name, value]) => `${name}=${quote}${value}${quote}\n`)
    .join('');

/** @param mounts maps each path in the container to a folder on the node */
export function manifest(name: string, containers: readonly object[], mounts: Record<string, string> = {}): string {
  const entries = Object.entries(mounts);
  const volumeMounts = entries.map(([mountPath], at) => ({ mountPath, name: `dir${at}` }));
  const volumes = entries.map(([, path], at) => ({ hostPath: { path }, name: `dir${at}` }));
  const spec = { containers: containers.map((each) => ({ ...each, volumeMounts })), hostNetwork: true, volumes };
  return dump(
    { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec },
    { noRefs: true, noArrayIndent: true, lineWidth: -1 },
  );
}

async function kubeadm(root: NodeRoot, ports: Ports): Promise<Built> {
  const pki = '/etc/kubernetes/pki/etcd';
  const client = `${pki}/healthcheck-client.crt`;
  const flags = {
    ...member(ports, '/var/lib/etcd', ['127.0.0.1', NODE_IP]),
    'listen-metrics-urls': `http://127.0.0.1:${ports.metrics}`,
    ...(await withTls(root, { ca: `${pki}/ca.crt`, server: `${pki}/server.crt`, peer: `${pki}/peer.crt`, client })),
  };
  const source = '/etc/kubernetes/manifests/etcd.yaml';
  const mounts = { '/var/lib/etcd': '/var/lib/etcd', [pki]: pki };
  root.put(source, manifest('etcd', [{ name: 'etcd', command: ['etcd', ...asArgs(flags)] }], mounts));
  return { flags, source, cert: client };
}

async function kubespray(root: NodeRoot, ports: Ports): Promise<Built> {
  const ssl = '/etc/ssl/etcd/ssl';
  const [server, client] = [`${ssl}/member-node1.pem`, `${ssl}/admin-node1.pem`];
  const tls = await withTls(root, { ca: `${ssl}/ca.pem`, server, peer: server, client });
  const flags = { ...member(ports, '/var/lib/etcd', [NODE_IP, '127.0.0.1']), ...tls };
  const events = { ...member({ ...ports, client: ports.http }, '/var/lib/etcd-events', ['127.0.0.1']), ...tls };
  for (const [name, own] of Object.entries({ etcd: flags, 'etcd-events': events })) {
    root.put(`/etc/${name}.env`, `# Environment file for etcd\n${asLines(own)}`);
    const unit = `[Service]\nType=notify\nEnvironmentFile=/etc/${name}.env\nExecStart=/usr/local/bin/etcd\n`;
    root.put(`/etc/systemd/system/${name}.service`, unit);
  }
  return { flags, source: '/etc/etcd.env', cert: client };
}

const rancher = (name: 'k3s' | 'rke2') =>
  async function build(root: NodeRoot, ports: Ports, dataDir = `/var/lib/rancher/${name}`): Promise<Built> {
    const folder = `${dataDir}/server/tls/etcd`;
    const server = `${folder}/server-client.crt`;
    const tls = await withTls(root, {
      ca: `${folder}/server-ca.crt`,
      server,
      client: `${folder}/client.crt`,
      peerCa: `${folder}/peer-ca.crt`,
      peer: `${folder}/peer-server-client.crt`,
    });
    const plain = {
      ...member(ports, `${dataDir}/server/db/etcd`, ['127.0.0.1', NODE_IP]),
      'listen-client-http-urls': `https://127.0.0.1:${ports.http}`,
      'listen-metrics-urls': `http://127.0.0.1:${ports.metrics}`,
    };
    const section = (prefix: string) => ({
      ...Object.fromEntries(['cert-file', 'key-file', 'trusted-ca-file'].map((key) => [key, tls[prefix + key]])),
      'client-cert-auth': true,
    });
    const source = `${dataDir}/server/db/etcd/config`;
    root.put(
      source,
      dump({ ...plain, 'client-transport-security': section(''), 'peer-transport-security': section('peer-') }),
    );
    const pod = manifest('etcd', [{ name: 'etcd', command: ['etcd'], args: [`--config-file=${source}`] }]);
    if (name === 'rke2') {
      root.put(`${dataDir}/agent/pod-manifests/etcd.yaml`, pod);
      root.process(700, ['etcd', `--config-file=${source}`]);
    }
    return { flags: { ...plain, ...tls }, source, cert: server };
  };

async function k0s(root: NodeRoot, ports: Ports): Promise<Built> {
  const pki = '/var/lib/k0s/pki';
  const client = `${pki}/apiserver-etcd-client.crt`;
  const paths = { ca: `${pki}/etcd/ca.crt`, server: `${pki}/etcd/server.crt`, peer: `${pki}/etcd/peer.crt`, client };
  const flags = { ...member(ports, '/var/lib/k0s/etcd', ['127.0.0.1']), ...(await withTls(root, paths)) };
  root.process(1, ['/usr/local/bin/k0s', 'controller']);
  root.process(710, ['/var/lib/k0s/bin/etcd', ...asArgs(flags)]);
  return { flags, source: '/proc/710', cert: client };
}

async function openshift(root: NodeRoot, ports: Ports): Promise<Built> {
  const [onNode, inPod] = ['/etc/kubernetes/static-pod-resources/etcd-certs', '/etc/kubernetes/static-pod-certs'];
  const ca = `${onNode}/configmaps/etcd-all-bundles/server-ca-bundle.crt`;
  const peer = `${onNode}/secrets/etcd-all-certs/etcd-peer-node1.crt`;
  const flags = {
    ...member(ports, '/var/lib/etcd', ['0.0.0.0']),
    'listen-client-http-urls': `https://0.0.0.0:${ports.http}`,
    'listen-metrics-urls': `https://0.0.0.0:${ports.metrics}`,
    ...(await withTls(root, { ca, server: peer.replace('etcd-peer', 'etcd-serving'), peer, client: peer })),
  };
  const { name, 'data-dir': dataDir, 'initial-cluster': _, ...rest } = flags;
  const args = asArgs({ ...rest, 'listen-client-urls': `${rest['listen-client-urls']},unixs://${NODE_IP}:0` });
  const script = `#!/bin/sh
set -euo pipefail
etcdctl member list || true
ETCD_INITIAL_CLUSTER=$(discover-etcd-initial-cluster --data-dir=/var/lib/etcd)
export ETCD_INITIAL_CLUSTER
time while [ -n "$(ss -Htan '( sport = 2379 )')" ]; do sleep 1; done
export ETCD_NAME=\${NODE_node1_ETCD_NAME}
exec nice -n -19 ionice -c2 -n0 etcd \\
  ${args.join(' \\\n  ').replaceAll(NODE_IP, '${NODE_node1_IP}')} || mv /a /b
`;
  const env = Object.entries({
    ETCDCTL_CACERT: ca,
    ETCDCTL_CERT: peer,
    ETCDCTL_KEY: peer.replace(/crt$/, 'key'),
    ETCDCTL_ENDPOINTS: `https://${NODE_IP}:${ports.client},https://127.0.0.3:${ports.client}`,
    ETCD_DATA_DIR: dataDir,
    NODE_node1_ETCD_NAME: name,
    NODE_node1_IP: NODE_IP,
  }).map(([variable, value]) => ({ name: variable, value }));
  const containers = [
    { name: 'etcdctl', command: ['/bin/bash', '-c', 'trap TERM INT; sleep infinity & wait'], env },
    { name: 'etcd-metrics', command: ['/bin/sh', '-c', 'exec nice -n -18 etcd grpc-proxy start'], env },
    { name: 'etcd', command: ['/bin/sh', '-c', script], env },
  ];
  const pod = JSON.stringify({ containers }).replaceAll(onNode, inPod);
  const source = '/etc/kubernetes/manifests/etcd-pod.yaml';
  root.put(source, manifest('etcd', (JSON.parse(pod) as { containers: object[] }).containers, { [inPod]: onNode }));
  return { flags, source, cert: peer };
}

async function kops(root: NodeRoot, ports: Ports): Promise<Built> {
  const pki = '/mnt/master-vol-1/pki/token';
  const client = '/srv/kubernetes/kube-apiserver/etcd-client.crt';
  const tls = await withTls(root, {
    ca: `${pki}/clients/ca.crt`,
    server: `${pki}/clients/server.crt`,
    peerCa: `${pki}/peers/ca.crt`,
    peer: `${pki}/peers/me.crt`,
    clientCa: '/srv/kubernetes/kube-apiserver/etcd-ca.crt',
    client,
  });
  const flags = { ...member(ports, '/mnt/master-vol-1/data/token', ['0.0.0.0'], 'https', 'etcd-a'), ...tls };
  const other = { ...ports, client: ports.http };
  const events = { ...member(other, '/mnt/master-vol-2/data/token', ['0.0.0.0'], 'https', 'etcd-events-a'), ...tls };
  for (const [at, own] of [events, flags].entries()) {
    const inPod = Object.entries(own).map(([flag, value]) => [flag, value.replace(/^\/mnt/, '/rootfs/mnt')] as const);
    root.process(720 + at, ['/opt/etcd-v3.5.21/etcd'], asVariables(Object.fromEntries(inPod)));
  }
  const command = ['/bin/sh', '-c', 'mkfifo /tmp/pipe; exec /etcd-manager --cluster-name=etcd > /tmp/pipe 2>&1'];
  root.put(
    '/etc/kubernetes/manifests/etcd.manifest',
    manifest('etcd-manager-main', [{ name: 'etcd-manager', command }]),
  );
  return { flags, source: '/proc/721', cert: client };
}

function bitnami(root: NodeRoot, ports: Ports): Built {
  const flags = member(ports, '/bitnami/etcd/data', ['0.0.0.0'], 'http');
  const file = '/opt/bitnami/etcd/secrets/password';
  root.put(file, `${ROOT_PASSWORD}\n`);
  root.process(1, ['etcd'], { BITNAMI_APP_NAME: 'etcd', ETCD_ROOT_PASSWORD_FILE: file, ...asVariables(flags) });
  return { flags, source: '/proc/1' };
}

export const DEBIAN_UNIT = `[Unit]
Description=etcd

[Service]
Environment=DAEMON_ARGS=
Environment=ETCD_NAME=%H
Environment=ETCD_DATA_DIR=/var/lib/etcd/default
EnvironmentFile=-/etc/default/%p
User=etcd
ExecStart=/usr/bin/etcd $DAEMON_ARGS
`;

function debian(root: NodeRoot, ports: Ports): Built {
  const flags = member(ports, '/var/lib/etcd/default', ['127.0.0.1'], 'http');
  const { 'data-dir': _, ...changed } = flags;
  root.put('/usr/lib/systemd/system/etcd.service', DEBIAN_UNIT);
  root.put('/etc/default/etcd', `## The member's name.\n# ETCD_NAME="default"\n${asLines(changed, '"')}`);
  return { flags, source: '/etc/default/etcd' };
}

function rhel(root: NodeRoot, ports: Ports): Built {
  const flags = member(ports, '/var/lib/etcd/default.etcd', ['127.0.0.1'], 'http');
  const args = ['name', 'data-dir', 'listen-client-urls'].map(
    (flag) => `--${flag}=\\"\${${Object.keys(asVariables({ [flag]: '' }))[0]}}\\"`,
  );
  const start = `ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd ${args.join(' ')}"`;
  root.put('/usr/lib/systemd/system/etcd.service', `[Service]\nEnvironmentFile=-/etc/etcd/etcd.conf\n${start}\n`);
  root.put('/etc/etcd/etcd.conf', `#[Member]\n#ETCD_CORS=""\n${asLines(flags, '"')}`);
  return { flags, source: '/etc/etcd/etcd.conf' };
}

export const nodeLayouts = {
  kubeadm,
  kubespray,
  k3s: rancher('k3s'),
  rke2: rancher('rke2'),
  k0s,
  openshift,
  kops,
  bitnami,
  debian,
  rhel,
} satisfies Record<string, (root: NodeRoot, ports: Ports) => Built | Promise<Built>>;
