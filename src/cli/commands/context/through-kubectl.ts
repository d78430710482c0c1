import { accessSync, constants } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { advice, etcdctlAt, fileError, isPresent, messageOf, printable, shellWord } from '../../../base/index.ts';
import { acceptsConnections } from '../../../client/inspect/index.ts';
import type { Context } from '../../program/context.ts';
import {
  type Connection,
  expandHome,
  fileFlags,
  homeDirectory,
  tcpAddressOf,
  isInCluster,
  withoutOverridden,
} from '../../connection/index.ts';
import type { KubectlExec } from '../../connection/pasted/index.ts';
import { badArgs, CliError } from '../../errors/errors.ts';
import type { Io } from '../../io/io.ts';
import { Kubectl, locate, readCertificates, targetOf } from '../../connection/kubectl/index.ts';
import {
  defaultKubeconfig,
  hasPodHere,
  hasRelativeEndpoint,
  selectsCluster,
  selectsUnknownCluster,
} from './pod-host.ts';

/**
 * Stores kubectl's current context, kubeconfig and namespace in the connection, so that it always refers to the same
 * cluster.
 */
export async function pinned(io: Io, connection: Connection): Promise<Connection> {
  const target = targetOf(connection);
  const kubectl = new Kubectl(io, target);
  const config = async (...args: string[]): Promise<string> =>
    (await kubectl.output('config', ...args)).toString().trim();
  const kubeContext = target.context || (await config('current-context'));
  // Store the kubeconfig path too. The name of kubectl's context does not identify a cluster, because kubeadm uses the
  // same name for all clusters.
  const home = homeDirectory(io.env) || '~';
  const usual = defaultKubeconfig(io.env);
  const paths = (target.kubeconfig || io.env['KUBECONFIG'] || (isPresent(usual) ? usual : '')).split(delimiter);
  const kubeconfig = paths
    .filter((path) => path !== '')
    .map((path) => resolve(expandHome(path, home)))
    .join(delimiter);
  const fixed = { ...connection, kubeContext, ...(kubeconfig !== '' && { kubeconfig }) };
  if (target.namespace !== '' || target.pod === undefined) return fixed;
  const namespace = await config('view', '--minify', '-o', 'jsonpath={..namespace}');
  return { ...fixed, kubePod: `${namespace || 'default'}/${target.pod}` };
}

/** Tries to read the connection's pod and certificates. Returns the error, or undefined on success. */
export async function routeProblem(io: Io, connection: Connection, name: string): Promise<CliError | undefined> {
  try {
    const { kubectl, pods } = await locate(io, connection);
    await readCertificates(kubectl, Promise.resolve((await pods).named), connection, name);
    return undefined;
  } catch (error) {
    if (error instanceof CliError) return error;
    throw error;
  }
}

/** A connection through the pod, or the reason why a direct connection is used instead. */
type Route =
  { readonly kind: 'pod'; readonly connection: Connection } | { readonly kind: 'direct'; readonly reason: string };

const viaPod = (connection: Connection): Route => ({ kind: 'pod', connection });
const directly = (reason: string): Route => ({ kind: 'direct', reason });

const OR_DIRECT = ", or --direct for this machine's etcd";

/**
 * Chooses the route for a `kubectl exec` alias.
 * @param typed the flags of `context add`, which override the alias
 * @param needsPod true if a direct connection is not allowed
 */
export async function throughPod(
  context: Context,
  alias: Connection,
  exec: KubectlExec,
  typed: Connection,
  needsPod: boolean,
): Promise<Route> {
  const isAsked = typed.kubePod !== undefined;
  const unresolved = exec.unresolved.filter((field) => field !== 'container');
  const unstorable = `its ${unresolved.join(', ')} cannot be stored; use --kube-pod=NAMESPACE/POD`;
  const isRelative = hasRelativeEndpoint(alias, typed);
  if (isRelative && selectsUnknownCluster(exec) && !(isAsked && (typed.kubeContext ?? typed.kubeconfig)))
    throw badArgs(
      `the cluster of the alias is unknown: ${unstorable} with --kube-context=NAME${needsPod ? '' : OR_DIRECT}`,
    );
  // Fail instead of searching for an etcd pod, because kubectl's current context may point to a different cluster
  // than the alias.
  if (unresolved.length > 0 && needsPod && !isAsked) throw badArgs(`the pod of the alias is unknown: ${unstorable}`);
  const kept = withoutOverridden(alias, (flag) => typed[flag] !== undefined);
  const given: Connection = {
    ...kept,
    kubePod: [exec.namespace, exec.pod].filter(Boolean).join('/'),
    ...(exec.context && { kubeContext: exec.context }),
    ...(exec.kubeconfig && { kubeconfig: expandHome(exec.kubeconfig, homeDirectory(context.io.env) || '~') }),
    ...typed,
  };
  const inPod = Object.fromEntries(fileFlags.flatMap((flag) => (kept[flag] ? [[flag, `pod:${kept[flag]}`]] : [])));
  if (isAsked || needsPod) return viaPod({ ...given, ...inPod });
  const route = unresolved.length > 0 ? directly(unstorable) : await workingRoute(context, alias, given, inPod);
  if (route.kind === 'pod' || !isRelative || (await mayMeanThisMachine(context.io, exec, given))) return route;
  if (unresolved.length > 0) throw badArgs(`the alias may lead to another cluster, and ${unstorable}${OR_DIRECT}`);
  context.report(
    "No etcd pod of the alias's cluster is known to run on this machine, so the context uses kubectl. For this machine's etcd, add --direct",
  );
  return viaPod({ ...given, ...inPod });
}

/** If the pods are unknown, as without a quorum, an alias that selects no cluster is taken to mean this node's cluster. */
async function mayMeanThisMachine(io: Io, exec: KubectlExec, given: Connection): Promise<boolean> {
  const { unresolved, namespace } = exec;
  const isPlain = !selectsCluster(io, given);
  if (!unresolved.includes('pod') && !unresolved.includes('namespace')) return (await hasPodHere(io, given)) ?? isPlain;
  // Without the pod's name, the only etcd cluster of the namespace decides.
  if (namespace) return (await hasPodHere(io, { ...given, kubePod: `${namespace}/auto` })) ?? isPlain;
  // The alias may not mean the control plane's etcd, so that etcd can only show that kubectl leads to another cluster.
  return isPlain && (await hasPodHere(io, { ...given, kubePod: 'auto' })) !== false;
}

/**
 * Chooses a route by the files and ports that can be reached from here.
 * @param inPod the alias's files, as paths in the pod
 */
async function workingRoute(context: Context, alias: Connection, given: Connection, inPod: Connection): Promise<Route> {
  const { io } = context;
  let local: Connection;
  try {
    local = await pinned(io, given);
  } catch (error) {
    return directly(messageOf(error));
  }
  const remote = { ...local, ...inPod };
  const files = fileFlags.flatMap((flag) => local[flag] ?? []);
  if (Object.keys(alias).length === 0 || files.some((path) => isInCluster(path) || accessTo(path) === 'missing'))
    return viaPod(remote);
  const denied = files.find((path) => accessTo(path) === 'denied');
  if (denied !== undefined) {
    const direct = advice`sudo ${etcdctlAt({ local: true })`endpoint health`}`;
    context.report(
      advice`You cannot read ${printable(denied)}, so the context uses kubectl. To connect without kubectl: ${direct}`,
    );
    return viaPod(remote);
  }
  // The alias's certificate files exist on this machine, so it may be a control plane node. Prefer a direct connection
  // there, because kubectl stops working when etcd loses its quorum.
  if (await isReachable(context, local, files.length > 0))
    return directly(
      `this machine reaches etcd directly; add ${shellWord(`--kube-pod=${local.kubePod}`)} to go through kubectl anyway`,
    );
  if ((await routeProblem(io, remote, '')) === undefined) return viaPod(remote);
  const problem = await routeProblem(io, local, '');
  return problem === undefined ? viaPod(local) : directly(problem.message);
}

/** A file in a folder that the user cannot enter counts as denied, although it may not exist. */
function accessTo(path: string): 'readable' | 'denied' | 'missing' {
  try {
    accessSync(path, constants.R_OK);
    return 'readable';
  } catch (error) {
    return fileError('open', path, error).code === 'EACCES' ? 'denied' : 'missing';
  }
}

async function isReachable(
  { settings }: Context,
  { endpoints = ['127.0.0.1:2379'] }: Connection,
  hasCertificates: boolean,
): Promise<boolean> {
  // Without certificates, an unrelated etcd on this machine's localhost cannot be distinguished from the pod's etcd.
  const distinct = endpoints.filter((url) => hasCertificates || !isLocalhost(url));
  const results = await Promise.all(distinct.map((url) => acceptsConnections(url, settings.client.dialTimeoutMs)));
  return results.includes(true);
}

const isLocalhost = (url: string): boolean => tcpAddressOf(url)?.host === '127.0.0.1';
