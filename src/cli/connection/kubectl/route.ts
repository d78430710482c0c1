/** kubectl/: connects to etcd pods through `kubectl port-forward`. Loaded only for `--kube-pod`. */
import { Deadline, hint, shellWord, warning } from '../../../base/index.ts';
import type { Client, ClientConfig } from '../../../client/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import type { Connection } from '../contexts/connection.ts';
import { tcpAddressOf } from '../hosts.ts';
import type { TargetTraits } from '../target-traits.ts';
import type { Io } from '../../io/io.ts';
import type { Run } from '../../io/run.ts';
import { readCertificates, readSource, suggestedFiles } from './certificates.ts';
import { KubectlError, routeError } from './errors.ts';
import { contextCommand } from './fetch-advice.ts';
import { readPods, searchPods } from './find-pods.ts';
import { Forwards } from './forwards.ts';
import { Kubectl } from './kubectl.ts';
import { defaultEndpoint, type Pod, type Pods } from './pod.ts';
import { type KubeTarget, targetOf } from './target.ts';

/**
 * Gives each member a client URL that identifies its pod. A URL that several members advertise, such as a Service URL,
 * is dropped if the member has another URL. If the member has no other URL, the shared URL gets the host of the
 * member's peer URL.
 */
export function withOwnUrls(members: readonly Member[]): Member[] {
  return members.map((member) => {
    const {
      clientURLs,
      peerURLs: [peerUrl = ''],
    } = member;
    const own = clientURLs.filter(
      (url) => !members.some((other) => other !== member && other.clientURLs.includes(url)),
    );
    if (own.length > 0) return { ...member, clientURLs: own };
    const [shared = ''] = clientURLs;
    if (!URL.canParse(shared) || !URL.canParse(peerUrl)) return member;
    const { protocol, port } = new URL(shared);
    return { ...member, clientURLs: [`${protocol}//${new URL(peerUrl).hostname}:${port}`] };
  });
}

/** Returns a client whose member list has URLs at which each member can be reached through its pod. */
const withReachableMembers = (client: Client): Client => ({
  ...client,
  cluster: {
    ...client.cluster,
    memberList: async (...args) => {
      const response = await client.cluster.memberList(...args);
      return { ...response, members: withOwnUrls(response.members) };
    },
  },
});

const DEFAULT_CLIENT_PORT = 2379;
/**
 * The timeout for opening a port-forward is this margin plus twice the time that it took to log in and list the pods.
 */
const START_MARGIN_MS = 3000;

type OpenClient<Notices> = (config: ClientConfig, notices: Notices) => Promise<Client>;

export interface Route {
  readonly target: KubeTarget;
  readonly kubectl: Kubectl;
  readonly pods: Pods;
  /** Whether a value of `--kube-pod` names a member of this cluster. */
  hasPod(kubePod: string): boolean;
  /**
   * Opens the port-forwards that a command such as `endpoint status` needs from the start. Returns a function that
   * opens its clients.
   */
  clientsFor<Notices>(command: TargetTraits, openClient: OpenClient<Notices>): Promise<OpenClient<Notices>>;
}

/** Returns the kubectl for the namespace of a connection's pod, and starts to read the pods. */
export async function locate(
  io: Io,
  connection: Connection,
): Promise<{ kubectl: Kubectl; pod: string; pods: Promise<Pods> }> {
  const target = targetOf(connection);
  if (target.pod !== undefined) {
    const kubectl = new Kubectl(io, target);
    return { kubectl, pod: target.pod, pods: readPods(kubectl, target.namespace, target.pod) };
  }
  const pods = await searchPods(io, target);
  const { namespace, name } = pods.named;
  return { kubectl: new Kubectl(io, { ...target, namespace }), pod: name, pods: Promise.resolve(pods) };
}

/**
 * Logs in, reads pods and certificates, and opens the first port-forward, before any timeout of the command starts.
 * @param connection if it has no endpoints, the named pod is the endpoint
 * @param contextName the context that has exactly this connection, if any
 * @param examinesStoppedPod whether the command goes on if the named pod or its node does not accept a port-forward
 * @throws {CliError} exit code 2 if kubectl fails
 */
export async function openRoute(
  { io, reporter }: Run,
  connection: Connection,
  config: ClientConfig,
  contextName: string | undefined,
  examinesStoppedPod: boolean = false,
): Promise<{ client: ClientConfig; route: Route }> {
  const startMs = performance.now();
  const { kubectl, pod, pods: reading } = await locate(io, connection);
  const forwards = new Forwards(kubectl);
  // Start the port-forward now, without waiting for it. Each kubectl call is slow, so the calls run in parallel with
  // each other and with loading the client code.
  forwards.localPort(pod, portOf(config.endpoints)).catch(() => undefined);
  const named = reading.then((pods) => pods.named);
  const [pods, certificates, { PodTunnel }, { within }] = await Promise.all([
    reading,
    readCertificates(kubectl, named, connection, contextName),
    import('./pod-tunnel.ts'),
    import('../../../client/index.ts'),
    named,
    config.tls && import('../../../client/tls/tls.ts'),
    config.tls && import('node:tls'),
  ]);
  const tls = config.tls && { tls: { ...config.tls, contents: new Map(certificates) } };
  const endpoints = connection.endpoints === undefined ? [defaultEndpoint(pods)] : config.endpoints;
  if (portOf(endpoints) !== portOf(config.endpoints)) forwards.close(pod, portOf(config.endpoints));
  const timeoutMs = 2 * (performance.now() - startMs) + START_MARGIN_MS;
  const client = { ...config, ...tls, endpoints, tunnel: new PodTunnel(pods, forwards, timeoutMs) };
  const open = ({ name }: Pod): Promise<number> => forwards.localPort(name, portOf(endpoints));
  const openBriefly = (each: Pod): Promise<number> => within(open(each), { deadline: Deadline.after(timeoutMs) });
  await requireCertificate(kubectl, client, pods.named, connection, contextName);
  await (endpoints.length === 1 ? open : openBriefly)(pods.named).catch((error: unknown) => {
    // If the user gave endpoints, they may point to other pods. A failure of only the named pod or its node therefore
    // does not end the command.
    const isGeneral = error instanceof KubectlError && error.reason !== 'pod' && error.reason !== 'node';
    if (isGeneral || (connection.endpoints === undefined && !examinesStoppedPod)) throw error;
  });
  if (!hasCredentials(client)) {
    reporter.report(
      warning`connecting without authentication; other users of this machine can use the forwarded port too`,
    );
  }
  const target = { ...targetOf(connection), namespace: pods.named.namespace, pod };
  const clientsFor: Route['clientsFor'] = async (command, openClient) => {
    if (command.surveysMembers) await Promise.allSettled(pods.all.map(openBriefly));
    if (command.printsMemberUrls) return openClient;
    return async (each, notices) => {
      const opened = await openClient(each, notices);
      return each.tunnel === undefined ? opened : withReachableMembers(opened);
    };
  };
  const names = [connection.kubePod, ...pods.all.map(({ namespace, name }) => `${namespace}/${name}`)];
  return { client, route: { target, kubectl, pods, clientsFor, hasPod: (kubePod) => names.includes(kubePod) } };
}

const portOf = ([endpoint = '']: readonly string[]): number => tcpAddressOf(endpoint)?.port ?? DEFAULT_CLIENT_PORT;

const isPlaintext = ({ endpoints }: ClientConfig): boolean => endpoints.every((url) => url.startsWith('http:'));

const hasCredentials = (config: ClientConfig): boolean =>
  config.user !== undefined || config.jwt !== undefined || (Boolean(config.tls?.certFile) && !isPlaintext(config));

/**
 * Fails with hints if a client certificate is missing. Private keys are never read from the cluster unless the user
 * names them.
 */
async function requireCertificate(
  kubectl: Kubectl,
  config: ClientConfig,
  pod: Pod,
  connection: Connection,
  contextName: string | undefined,
): Promise<void> {
  const files = suggestedFiles(pod);
  if (config.tls !== undefined || files === undefined || isPlaintext(config)) return;
  const flags = Object.entries(files).map(([flag, source]) => shellWord(`--${flag}=${source}`));
  // Reading the public certificate of the authority shows whether the image has a program that can read files.
  const isReadable =
    !files.cacert.startsWith('pod:') ||
    (await readSource(kubectl, pod, files.cacert).catch(() => undefined)) !== undefined;
  throw routeError(
    `etcd in ${pod.name} requires a client certificate`,
    hint`to fetch it once and keep it in a context: ${contextCommand(pod, connection, contextName, { fetchCertificates: true })}`,
    ...(isReadable ? [hint`or read it for each command: add ${flags.join(' ')}`] : []),
  );
}
