/** The programs that a real node gets from the host, and their paths in the node. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { currentProgram } from '../current-build.ts';
import { type EtcdRelease, findRelease, findReleases, SERIES } from '../servers/binaries.ts';
import { kubernetesFolder, minorReleaseIn } from '../servers/kubernetes.ts';

export interface NodeOptions {
  /**
   * `systemd` runs Debian's package as etcd.service. `kubeadm` runs etcd and the control plane as static pods. `docker`
   * has the image `etcd:1`, and no container yet.
   */
  readonly kind: 'systemd' | 'kubeadm' | 'docker';
  /**
   * The node's etcd. Default: the package's own for `systemd`, 3.3 under Kubernetes 1.16, and otherwise the newest that
   * is found.
   */
  readonly etcd?: EtcdRelease | undefined;
}

export const BUILDS = ['node', 'standalone'] as const;
export type Build = (typeof BUILDS)[number];

/** Go's etcdctl of the node's etcd release. */
export const GO_ETCDCTL = {
  systemd: '/usr/bin/etcdctl',
  kubeadm: '/opt/etcd/etcdctl',
  docker: '/opt/etcd/etcdctl',
} as const;

type Mount = readonly [onHost: string, inNode: string];

const PROJECT = fileURLToPath(new URL('../../..', import.meta.url));
const PACKAGE = '/opt/package';
const NODE_PROGRAMS = ['kubeadm', 'kubectl', 'kubelet'];
const POD_PROGRAMS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** The release of a kubeadm node: 34 for Kubernetes 1.34. */
export const KUBERNETES_MINOR = minorReleaseIn(kubernetesFolder()) ?? 0;

/** The kind for host.sh. The kubelet of Kubernetes 1.16 runs its pods in Docker, through its dockershim. */
export const hostKindOf = ({ kind }: NodeOptions): NodeOptions['kind'] | 'dockershim' =>
  kind === 'kubeadm' && KUBERNETES_MINOR === 16 ? 'dockershim' : kind;

const kubeProgram = (name: string): string => join(kubernetesFolder(), name);
const imageEtcd = (options: NodeOptions): EtcdRelease | undefined =>
  options.etcd ??
  (hostKindOf(options) === 'dockershim' ? findRelease('3.3') : findReleases(process.env, SERIES).at(-1));

/** Returns which program the host lacks for this node, or undefined if it has all programs. */
export function missingProgram(options: NodeOptions): string | undefined {
  if (options.kind === 'systemd') return undefined;
  const missing = [...NODE_PROGRAMS, ...POD_PROGRAMS].find((name) => !existsSync(kubeProgram(name)));
  if (missing !== undefined && options.kind === 'kubeadm') return `needs ${missing} (KUBE_BIN=<directory>)`;
  return imageEtcd(options) === undefined ? 'needs a real etcd (ETCD_BIN_35=<directory>)' : undefined;
}

export function toolsOf(build: Build): Readonly<Record<'etcdctl' | 'etcdutl', string>> {
  const path = (tool: string): string =>
    build === 'node' ? `${PACKAGE}/bin/${tool}.js` : `${PACKAGE}/dist/standalone/${tool}`;
  return { etcdctl: path('etcdctl'), etcdutl: path('etcdutl') };
}

export function mountsOf(options: NodeOptions): Mount[] {
  // The node runs the executable by its path below the mount, where nothing could check it.
  currentProgram(join(PROJECT, 'dist/standalone/etcdctl'));
  const ours: Mount[] = [
    [process.execPath, '/usr/local/bin/node'],
    ...['package.json', 'bin', 'dist', 'node_modules'].map(
      (name): Mount => [join(PROJECT, name), `${PACKAGE}/${name}`],
    ),
  ];
  if (options.kind === 'systemd') return [...ours, ...etcdMounts(options.etcd, '/usr/bin')];
  if (options.kind === 'docker') return [...ours, ...etcdMounts(imageEtcd(options), '/opt/etcd')];
  return [
    ...ours,
    ...etcdMounts(imageEtcd(options), '/opt/etcd'),
    ...NODE_PROGRAMS.map((name): Mount => [kubeProgram(name), `/usr/bin/${name}`]),
    ...POD_PROGRAMS.map((name): Mount => [kubeProgram(name), `/opt/kubernetes/${name}`]),
  ];
}

const etcdMounts = (release: EtcdRelease | undefined, folder: string): Mount[] =>
  (['etcd', 'etcdctl', 'etcdutl'] as const).flatMap((tool): Mount[] => {
    const path = release?.[tool];
    return path === undefined ? [] : [[path, `${folder}/${tool}`]];
  });
