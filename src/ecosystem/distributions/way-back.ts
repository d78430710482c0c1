/**
 * How a member comes back into a cluster that has a quorum. `doctor`, `inspect`, `member replace` and `help recovery`
 * take their steps from here, and a test compares the manual's table with them.
 */
import { isIP } from 'node:net';
import { formatId } from '../../base/etcd/member-ids.ts';
import { hostOf, isLoopback } from '../../base/etcd/member-urls.ts';
import { type Advice, bare, etcdctl, inline, joinAdvice, type ShellCommand, systemCommand } from '../../base/index.ts';
import { type Distribution, recordOf } from './catalogue.ts';

/**
 * What is left of the member on its host.
 * - `sound`: its definition, which is its manifest, unit or configuration file, and data that etcd can read.
 * - `defined`: its definition, but no usable data.
 * - `new`: nothing, because the host was installed again or is gone.
 */
type HostState = 'sound' | 'defined' | 'new';

export const RUN_AND_START = 'run this command, and start etcd with the settings that it prints';

export interface Returning {
  /** The member's entry in the member list, or undefined if the list lacks it. `id` may be a placeholder. */
  readonly entry: { readonly id: bigint | string; readonly hasStarted: boolean } | undefined;
  readonly name?: string | undefined;
  readonly peerUrls?: readonly string[] | undefined;
  /** The endpoints of the cluster, if the current connection may lead elsewhere. */
  readonly endpoints?: string | undefined;
  /** Undefined if it is unknown how the members were installed. */
  readonly distribution?: Distribution | undefined;
}

export type WayBack =
  /** etcd is started with its data. */
  | { readonly kind: 'start' }
  /** The data is set aside, and etcd is started with the settings for joining. The member list stays as it is. */
  | { readonly kind: 'start-empty' }
  /** The data is set aside, the command is run, and etcd is started with the settings that the command prints. */
  | { readonly kind: 'replace' | 'add'; readonly command: ShellCommand }
  /** The steps need nothing from the member's old host. */
  | { readonly kind: 'new-host' | 'managed'; readonly steps: Advice };

/** The host's state `new` always has steps of its own. */
export function wayBack(member: Returning, host: 'new', tag?: typeof etcdctl): WayBack & { readonly steps: Advice };
/** @param tag builds the commands, if they need another connection than the current one */
export function wayBack(member: Returning, host: HostState, tag?: typeof etcdctl): WayBack;
export function wayBack(member: Returning, host: HostState, tag = etcdctl): WayBack {
  const { entry, name, peerUrls = [], endpoints, distribution } = member;
  if (entry !== undefined && host === 'sound') return { kind: 'start' };
  const { title, managesMembers } = distribution === undefined ? {} : recordOf(distribution);
  if (managesMembers) {
    const steps = `${title} manages the members itself: follow its procedure to remove this node and to join it anew, and keep a copy of the data directory`;
    return { kind: 'managed', steps };
  }
  const id = typeof entry?.id === 'bigint' ? formatId(entry.id) : entry?.id;
  const urls = peerUrls.join(',') || 'PEER-URL';
  const add = tag`member add ${name || 'NAME'} --peer-urls=${urls} ${{ endpoints }}`;
  if (host === 'new') {
    const join = joinSteps(member, add);
    const remove = id && { ...bare(tag`member remove ${id} ${{ endpoints }}`), form: 'block' as const };
    return { kind: 'new-host', steps: remove ? joinAdvice(['remove the member: ', remove, '; then ', join]) : join };
  }
  if (id === undefined) return { kind: 'add', command: add };
  // A member that has run cannot come back under its old ID without its log.
  return entry?.hasStarted
    ? { kind: 'replace', command: tag`member replace ${id} --peer-urls=${urls} ${{ endpoints }}` }
    : { kind: 'start-empty' };
}

/** `kubeadm join` adds the member itself, and fails halfway if the member was added before. */
function joinSteps({ distribution, peerUrls = [] }: Returning, add: ShellCommand): Advice {
  if (distribution !== 'kubeadm') {
    const unlessKubeadm = distribution
      ? []
      : ['with kubeadm, run ', inline('kubeadm join --control-plane'), '. Otherwise '];
    return joinAdvice([...unlessKubeadm, `${RUN_AND_START}: `, bare(add)]);
  }
  // Without an address, kubeadm takes the address of the default route.
  const address = peerUrls.map(hostOf).find((host) => isIP(host) !== 0 && !isLoopback(host));
  // `kubeadm init phase upload-certs` could copy the files, but fails on a node without a default route.
  return joinAdvice([
    'copy ca.*, sa.*, front-proxy-ca.* and etcd/ca.* in /etc/kubernetes/pki from a working node to the new node. On the working node, ',
    inline(systemCommand('kubeadm', 'token', 'create', '--print-join-command')),
    " prints the arguments for the join. On the new node, add them to this command, which needs that node's address: ",
    bare(systemCommand('kubeadm', 'join', '--control-plane', `--apiserver-advertise-address=${address ?? 'ADDRESS'}`)),
  ]);
}
