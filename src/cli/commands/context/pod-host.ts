/**
 * In a `kubectl exec` alias, a loopback endpoint means the pod's host. kubeadm gives all clusters the same paths and
 * ports, so files and an open port on this machine do not prove that the alias means this machine's etcd.
 */
import { join, normalize } from 'node:path';
import { hostOf, isLoopback, isWildcard } from '../../../base/etcd/member-urls.ts';
import { isOwnAddress } from '../../../client/inspect/index.ts';
import { type Connection, homeDirectory, tcpAddressOf } from '../../connection/index.ts';
import { KubectlError, locate, type Pod } from '../../connection/kubectl/index.ts';
import type { KubectlExec } from '../../connection/pasted/index.ts';
import { CliError } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';

const NODE_KUBECONFIG = '/etc/kubernetes/admin.conf';

export const defaultKubeconfig = (env: Io['env']): string => join(homeDirectory(env) || '~', '.kube', 'config');

/** The unresolved parts of an alias that may select a cluster. */
const SELECTORS = ['context', 'kubeconfig', 'flags', '--server', '-s', '--cluster'];

/** Further spellings of a loopback address, and the names that distributions give it in /etc/hosts. */
const OTHER_LOOPBACK =
  /^(localhost[46]?(\.localdomain[46]?)?|.+\.localhost|ip6-(localhost|loopback)|::ffff:127\.[\d.]+|[0:]+:0*1|0)\.?$/;

const isRelative = (host: string): boolean => isLoopback(host) || isWildcard(host) || OTHER_LOOPBACK.test(host);

/**
 * Whether an endpoint of the alias depends on where etcdctl runs, as a Unix socket and the default endpoint also do.
 * @param typed the flags of `context add`, whose endpoints replace the alias's endpoints
 */
export function hasRelativeEndpoint({ endpoints, discoverySrv }: Connection, typed: Connection): boolean {
  if (typed.endpoints !== undefined || typed.discoverySrv !== undefined) return false;
  if (endpoints === undefined) return discoverySrv === undefined;
  return endpoints.some((endpoint) => endpoint !== '' && isRelative(tcpAddressOf(endpoint)?.host ?? ''));
}

export const selectsUnknownCluster = ({ unresolved }: KubectlExec): boolean =>
  unresolved.some((part) => SELECTORS.includes(part));

/** kubectl's default file selects no cluster, unless the alias names that file to override KUBECONFIG. */
export function selectsCluster({ env }: Io, { kubeContext, kubeconfig }: Connection): boolean {
  if (kubeContext !== undefined) return true;
  const paths = [kubeconfig, env['KUBECONFIG']].flatMap((path) => (path ? normalize(path) : []));
  return paths[0] !== normalize(NODE_KUBECONFIG) && paths.some((path) => path !== defaultKubeconfig(env));
}

/** Whether a pod of the connection's etcd cluster has an address of this machine. Undefined if kubectl cannot answer. */
export async function hasPodHere(io: Io, connection: Connection): Promise<boolean | undefined> {
  try {
    const { all } = await (await locate(io, connection)).pods;
    return all.flatMap(addressesOf).some(isOwnAddress);
  } catch (error) {
    if (error instanceof KubectlError) return undefined;
    // A cluster that lacks the named pod is another cluster, but a search without a result shows nothing.
    if (error instanceof CliError) return /(^|\/)auto$/.test(connection.kubePod ?? '') ? undefined : false;
    throw error;
  }
}

/** The node's address does not count, because a pod with its own network is not behind the node's loopback address. */
function addressesOf(pod: Pod): string[] {
  const advertised = pod.hasHostNetwork ? pod.setting('advertise-client-urls').split(',').map(hostOf) : [];
  return [...pod.ips, ...advertised.filter((host) => !isRelative(host))];
}
