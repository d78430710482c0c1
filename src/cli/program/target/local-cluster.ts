/**
 * Checks a command line that has both `--local` and endpoints. The endpoints are useful while this node's member is
 * down. But they may also come from an alias, and lead to a cluster that has nothing to do with this node.
 */
import { Deadline, hint, warning } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { hostOf, isLoopback } from '../../../base/etcd/member-urls.ts';
import { ClientError } from '../../../client/index.ts';
import { initialCluster, listOf } from '../../../host/machine/facts/index.ts';
import type { LocalMember } from '../../../host/machine/index.ts';
import { type ClusterIdentity, identifyCluster, mayBeOneCluster } from '../../../operations/cluster/index.ts';
import { includesEndpoint, type Settings, shownEndpoint, tcpAddressOf } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';
import type { OtherCluster } from '../command.ts';
import type { Context } from '../context.ts';
import type { Invocation } from '../invocation.ts';

interface Answer extends ClusterIdentity {
  readonly peerUrls: readonly string[];
}

/**
 * Where an endpoint leads.
 * - `split`: to a cluster that counts this node among its members, while the node's etcd runs apart from it.
 * - `unconfirmed`: to a cluster that does not know this node, while the node has no data that names its cluster.
 */
type Relation = 'this-member' | 'this-cluster' | 'split' | 'other-cluster' | 'unconfirmed' | 'silent';

interface Placed {
  readonly endpoint: string;
  readonly relation: Relation;
  readonly clusterId?: bigint;
}

const FOR_THIS_MEMBER = `for this node's member, leave out the endpoints; if an alias adds them, begin the line with "command"`;

const isOnLoopback = (url: string): boolean => isLoopback(tcpAddressOf(url)?.host ?? 'localhost');

/** A loopback address that a container advertises leads to another program on the node. */
const validOnNode = ({ isIsolated }: LocalMember, urls: readonly string[]): string[] =>
  urls.filter((url) => !isIsolated || !isOnLoopback(url));

async function ask(context: Context, endpoints: readonly string[], timeoutMs: number): Promise<Answer | undefined> {
  if (endpoints.length === 0) return undefined;
  const bounds = { deadline: Deadline.after(timeoutMs) };
  try {
    const client = await context.connect({ endpoints });
    const [identity, { members }] = await Promise.all([
      identifyCluster(client, bounds),
      client.cluster.memberList({}, bounds),
    ]);
    return { ...identity, peerUrls: members.flatMap(({ peerURLs }) => peerURLs) };
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

/** Whether a member list has this node's member, or a member of its `--initial-cluster`. */
function sharesPeer({ definition }: LocalMember, { peerUrls }: Answer): boolean {
  if (definition === undefined) return false;
  const known = [
    ...listOf(definition, 'initial-advertise-peer-urls'),
    ...initialCluster(definition).map(({ url }) => url),
  ];
  return known.some((url) => includesEndpoint(peerUrls, url));
}

async function relationToRunning(context: Context, local: LocalMember, own: Answer, answer: Answer): Promise<Relation> {
  if (await mayBeOneCluster(own, answer, () => context.freshBounds()))
    return own.memberId === answer.memberId ? 'this-member' : 'this-cluster';
  // Clusters with default settings share their peer URL and all their IDs.
  return own.memberId !== answer.memberId && sharesPeer(local, answer) ? 'split' : 'other-cluster';
}

async function relationToFiles(local: LocalMember, endpoint: string, answer: Answer): Promise<Relation> {
  // Default settings give the same peer URL and IDs on every host, so these prove nothing about another host.
  const isTelling = isOnLoopback(endpoint) || !answer.peerUrls.every(isOnLoopback);
  if (isTelling && sharesPeer(local, answer)) return 'this-cluster';
  const { dataDirectoryOf, isAddressOfNode } = await import('../../../host/machine/examine/index.ts');
  // A static pod is stopped by moving its manifest away. The node's address then shows that the cluster lists it.
  const isListed = answer.peerUrls.some((url) => !isOnLoopback(url) && isAddressOfNode(hostOf(url)));
  if (local.definition === undefined && isListed) return 'this-cluster';
  const stored = local.definition && dataDirectoryOf(local.definition, local.root)?.read();
  if (stored?.kind !== 'member') return 'unconfirmed';
  if (stored.clusterId !== answer.clusterId) return 'other-cluster';
  return isTelling ? 'this-cluster' : 'unconfirmed';
}

/**
 * Returns the settings with a preference for this node's member.
 * @throws {CliError} exit code 1 if the command would save, change or judge another cluster
 */
export async function checkLocalCluster(
  context: Context,
  line: Invocation,
  settings: Settings,
  local: LocalMember,
): Promise<Settings> {
  const { client, commandTimeoutMs } = settings;
  const { endpointUse } = line.command;
  const endpoints = client.endpoints.filter((endpoint) => endpoint !== '');
  const ownUrls = [local.clientUrl ?? [], validOnNode(local, local.advertisedUrls)].flat();
  const named = endpoints.filter((endpoint) => includesEndpoint(ownUrls, endpoint));
  if (named.length === endpoints.length || (endpointUse === 'compared' && named.length > 0)) return settings;

  const shortMs = Math.min(client.dialTimeoutMs || Infinity, commandTimeoutMs);
  const own = await ask(context, named.length > 0 ? named : ownUrls.slice(0, 1), shortMs);
  const place = async (endpoint: string): Promise<Placed> => {
    if (named.includes(endpoint)) return { endpoint, relation: own ? 'this-member' : 'silent' };
    if (own && includesEndpoint(validOnNode(local, own.allUrls), endpoint))
      return { endpoint, relation: 'this-cluster' };
    const answer = await ask(context, [endpoint], commandTimeoutMs);
    if (answer === undefined) return { endpoint, relation: 'silent' };
    const relation = await (own
      ? relationToRunning(context, local, own, answer)
      : relationToFiles(local, endpoint, answer));
    return { endpoint, relation, clusterId: answer.clusterId };
  };
  const placed = await Promise.all(endpoints.map(place));
  await judge(context, line, local, placed);

  const preferredEndpoint = placed.find(({ relation }) => relation === 'this-member')?.endpoint;
  if (preferredEndpoint !== undefined) return { ...settings, client: { ...client, preferredEndpoint } };
  // A command that waits would act on whichever cluster answers there later.
  if (
    own &&
    (endpointUse === 'one' || line.mutation === true) &&
    placed.every(({ relation }) => relation === 'silent')
  ) {
    const text = `--local was given, but ${endpoints.map(shownEndpoint).join()} does not answer, and is not in this node's member list`;
    throw commandError(`${text}: nothing was done`, [hint`${FOR_THIS_MEMBER}`]);
  }
  if (endpointUse === 'one' && !line.set.has('onlyEndpoints'))
    context.report(warning`this node's member answers at none of the given endpoints, so another member is used`);
  return settings;
}

async function judge(context: Context, line: Invocation, local: LocalMember, placed: readonly Placed[]): Promise<void> {
  const { command, options, mutation, set } = line;
  const find = (wanted: Relation): Placed | undefined => placed.find(({ relation }) => relation === wanted);
  // The steps that let this node rejoin act on the other side of a split. With both sides, chance would pick the side.
  const other = find('other-cluster') ?? (find('this-member') && find('split'));
  const doubted = other ?? find('unconfirmed');
  if (doubted === undefined) return;
  const finding = describe(doubted);
  // A node without data joins through such an endpoint. Then the user has named it, or the node's own CA vouches for it.
  const mayBeJoining =
    set.has('onlyEndpoints') || local.connection.cacert !== undefined || command.endpointUse === 'compared';
  // doctor's steps add a member while its manifest is away. Nothing then tells which entry would be this node's.
  if (other === undefined && local.definition === undefined && set.has('onlyEndpoints')) return;
  if (other === undefined && mayBeJoining) return context.inform(warning`${finding.text}`);
  if (mutation === false && command.purpose === undefined) return context.report(warning`${finding.text}`);
  if (command.diagnoses === undefined) throw commandError(`${finding.text}: nothing was done`, [hint`${finding.fix}`]);
  await command.diagnoses(context, options, { otherCluster: finding });
  throw commandError('--local and the endpoints name different clusters');
}

function describe({ endpoint, relation, clusterId = 0n }: Placed): OtherCluster {
  const address = shownEndpoint(endpoint);
  const isCertain = relation !== 'unconfirmed';
  const clause = isCertain ? "is not the cluster of this node's member" : 'does not know this node';
  const forOther = isCertain ? 'leave out --local' : `write --only-endpoints=${address}`;
  return {
    text: `--local was given, but ${address} belongs to the cluster ${formatId(clusterId)}, which ${clause}`,
    fix: `${FOR_THIS_MEMBER}. For the other cluster, ${forOther}`,
  };
}
