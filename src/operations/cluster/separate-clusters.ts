/**
 * Finds endpoints that belong to different clusters. Equal cluster IDs prove nothing. etcd derives the IDs from the
 * peer URLs, so all hosts that were restored or started with the default flags have the same IDs. --force-new-cluster
 * keeps the IDs too.
 */
import { formatId } from '../../base/etcd/member-ids.ts';
import { withoutScheme } from '../../base/etcd/member-urls.ts';
import { type Client, ClientError, failedWith } from '../../client/index.ts';
import type { Member } from '../../protocol/wire/index.ts';
import { connectTo } from './connections.ts';
import { isDenied, requestFailure } from './failures.ts';
import { metricValue } from './inspector.ts';
import { type MetricsDependencies, readMetricsOf } from './member-metrics.ts';
import { memberName } from './members.ts';
import { readLinearizable } from './probe.ts';
import { type MemberStatus, readStatus } from './status.ts';
import { isAnswering, type MemberState } from './view.ts';

/** What one endpoint says about itself and its cluster. */
export interface EndpointView {
  readonly endpoint: string;
  readonly client: Client;
  /** If the user may not read the status, this has only the header of the member list. */
  readonly status: Pick<MemberStatus, 'header'> & Partial<MemberStatus>;
  /** The endpoint's member list. Undefined for a learner, which refuses to list the members. */
  readonly members: readonly Member[] | undefined;
}

interface Comparing extends MetricsDependencies {
  /** Is told of two endpoints that count as one cluster only because their comparison has run out of time. */
  readonly onUnfinished?: (a: string, b: string) => void;
}

/** The endpoints of one cluster. */
export type ClusterGroup = readonly [EndpointView, ...EndpointView[]];

/**
 * Asks each member that answers and each other given endpoint, and groups them by cluster.
 * @param unlisted the given endpoints that no member advertises
 */
export async function groupByCluster(
  deps: MetricsDependencies,
  survey: Promise<readonly MemberState[]>,
  unlisted: readonly string[],
): Promise<ClusterGroup[]> {
  const given = deps.access.endpoints.map(withoutScheme);
  const ofMember = async (state: MemberState): Promise<EndpointView[]> => {
    if (isAnswering(state)) return [{ ...state, members: await listAt(deps, state.client) }];
    // An advertised URL such as localhost may lead to an unrelated server. So if another server answers at a member's
    // URL, include that server only if the user gave the URL as an endpoint.
    const isForeign = state.problem === 'other-cluster' || state.problem === 'other-member';
    const { endpoint = '' } = state;
    return isForeign && given.includes(withoutScheme(endpoint)) ? viewAt(deps, endpoint) : [];
  };
  const [listed, others] = await Promise.all([
    survey.then((states) => Promise.all(states.map(ofMember))),
    Promise.all(unlisted.map((endpoint) => viewAt(deps, endpoint))),
  ]);
  let groups: ClusterGroup[] = [];
  for (const view of [...listed.flat(), ...others.flat()]) groups = await addToGroups(deps, groups, view);
  return groups;
}

/** A proxy and a learner have no member list, so another endpoint represents their group if there is one. */
const representativeOf = (group: ClusterGroup): EndpointView =>
  group.find(({ members }) => members !== undefined) ?? group[0];

/** Adds an endpoint to the group of its cluster, or to a new group. If all endpoints agree, this sends no request. */
export async function addToGroups(
  deps: Comparing,
  groups: readonly ClusterGroup[],
  view: EndpointView,
): Promise<ClusterGroup[]> {
  const isApartFrom = async (group: ClusterGroup): Promise<boolean> => {
    const withList = representativeOf(group);
    const sameMember = group.find((each) => idOf(each) === idOf(view)) ?? withList;
    if (await areSeparate(deps, sameMember, view)) return true;
    return sameMember !== withList && areSeparate(deps, withList, view);
  };
  const own = (await Promise.all(groups.map(isApartFrom))).indexOf(false);
  return own < 0 ? [...groups, [view]] : groups.map((group, at) => (at === own ? [...group, view] : group));
}

/** Names the endpoints of a group, and the ID, the members and the revision of their cluster. */
export function describeGroup(group: ClusterGroup, show = (endpoint: string) => endpoint): string {
  const view = representativeOf(group);
  const endpoints = [...new Set(group.map(({ endpoint }) => show(endpoint)))].join(', ');
  const names = view.members === undefined ? '' : ` with ${view.members.map(memberName).toSorted().join(', ')}`;
  const { revision = 0n } = view.status.header ?? {};
  // The header of a member list has no revision.
  return `${endpoints} (cluster ${formatId(clusterIdOf(view))}${names}${revision === 0n ? '' : `, revision ${revision}`})`;
}

const idOf = ({ status }: Pick<EndpointView, 'status'>): bigint => status.header?.member_id ?? 0n;
export const clusterIdOf = ({ status }: EndpointView): bigint => status.header?.cluster_id ?? 0n;

async function viewAt(deps: MetricsDependencies, endpoint: string): Promise<EndpointView[]> {
  const client = await connectTo(deps.access, endpoint).catch(requestFailure);
  if (client instanceof ClientError) return [];
  const view = await viewEndpoint(deps, endpoint, client);
  return view instanceof ClientError ? [] : [view];
}

/** Asks an endpoint for its status and its member list. Returns the error if it does not say who it is. */
export async function viewEndpoint(
  deps: MetricsDependencies,
  endpoint: string,
  client: Client,
): Promise<EndpointView | ClientError> {
  const status = await readStatus(client, deps.access.freshBounds()).catch(requestFailure);
  if (status instanceof ClientError && !isDenied(status)) return status;
  const list = await readList(deps, client);
  if (!(status instanceof ClientError)) return { endpoint, client, status, members: list?.members };
  return list === undefined ? status : { endpoint, client, status: { header: list.header }, members: list.members };
}

async function readList({ access }: MetricsDependencies, { cluster }: Client) {
  const answer = await cluster.memberList({ linearizable: false }, access.freshBounds()).catch(requestFailure);
  // A gRPC proxy lists itself, without an ID.
  return answer instanceof ClientError || answer.members.every(({ ID }) => ID === 0n) ? undefined : answer;
}

const listAt = async (deps: MetricsDependencies, client: Client): Promise<readonly Member[] | undefined> =>
  (await readList(deps, client))?.members;

async function areSeparate(deps: Comparing, a: EndpointView, b: EndpointView): Promise<boolean> {
  if (clusterIdOf(a) !== clusterIdOf(b)) return true;
  if (a.endpoint === b.endpoint) return false;
  if (await listsDiffer(deps, a, b)) return true;
  return idOf(a) === idOf(b) && (await areTwoProcesses(deps, a, b));
}

const listText = (members: readonly Member[] | undefined): string | undefined =>
  members
    ?.map(({ ID, peerURLs, clientURLs }) => [ID, ...peerURLs.toSorted(), ...clientURLs.toSorted()].join())
    .toSorted()
    .join(' ');

const areKnownToDiffer = (a: string | undefined, b: string | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b;

/**
 * Whether two endpoints really have different member lists. A member that is behind or cut off just has an older list.
 * So a difference counts only if both members prove a quorum, and the first list does not change meanwhile.
 */
async function listsDiffer(deps: Comparing, a: EndpointView, b: EndpointView): Promise<boolean> {
  if (!areKnownToDiffer(listText(a.members), listText(b.members))) return false;
  if (a.status.leader === 0n || b.status.leader === 0n) return false;
  const currentList = async ({ client }: EndpointView): Promise<string | undefined> => {
    const read = await readLinearizable(client, deps.access.freshBounds()).catch(requestFailure);
    return read instanceof ClientError ? undefined : listText(await listAt(deps, client));
  };
  const [before, other, after] = [await currentList(a), await currentList(b), await currentList(a)];
  if ([before, other, after].includes(undefined)) deps.onUnfinished?.(a.endpoint, b.endpoint);
  return before === after && areKnownToDiffer(before, other);
}

/**
 * Whether two addresses lead to different etcd processes. It reads counters at both addresses in turn. The counters of
 * a single process never decrease, so a decrease reveals a second process.
 */
async function areTwoProcesses({ access, inspector, onUnfinished }: Comparing, a: EndpointView, b: EndpointView) {
  const ofStatus = async ({ client }: EndpointView): Promise<number[]> => {
    const status = await readStatus(client, access.freshBounds());
    if (idOf({ status }) !== idOf(a)) throw new Error('a balancer has passed the request to another member');
    return [status.raftTerm, status.raftIndex, status.header?.revision ?? 0n].map(Number);
  };
  const ofMetrics = async ({ endpoint }: EndpointView): Promise<number[]> => {
    const samples = await readMetricsOf(inspector, idOf(a), endpoint, access.requestTimeoutMs, 1, false);
    return ['go_memstats_mallocs_total', 'process_cpu_seconds_total'].map((name) => metricValue(samples, name) ?? 0);
  };
  const goesBack = async (read: (view: EndpointView) => Promise<number[]>): Promise<boolean> => {
    const [before, between, after] = [await read(a), await read(b), await read(a)];
    return between.some((value, at) => value < (before[at] ?? 0) || value > (after[at] ?? 0));
  };
  // A restart between two readings also resets counters, so the counters must decrease in two separate tries.
  const goesBackTwice = (read: typeof ofStatus): Promise<boolean> =>
    goesBack(read)
      .then((result) => result && goesBack(read))
      .catch((error: unknown) => {
        if (failedWith(error, 'deadline-exceeded')) onUnfinished?.(a.endpoint, b.endpoint);
        return false;
      });
  return (await goesBackTwice(ofStatus)) || goesBackTwice(ofMetrics);
}
