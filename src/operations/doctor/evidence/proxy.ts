/**
 * Finds the members behind `etcd grpc-proxy`, whose member list contains only the proxy itself. The members are known
 * only from their answers and metrics.
 */
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import {
  connectToAny,
  type MetricsDependencies,
  observePeers,
  peersIn,
  readStatus,
  sampleStatus,
  surveyMembers,
} from '../../cluster/index.ts';
import type { ClusterAccess } from '../../cluster-access.ts';
import type { MemberMetrics } from './metrics.ts';
import { bestWitness } from './reach.ts';

/** The number of status requests, enough for a round robin to reach every member of the largest cluster. */
const SAMPLES = 14;

/**
 * Returns the members that have answered. Their URLs are unknown, and their IDs are used as names.
 * @throws ClientError if no member answers
 */
export async function surveyBehindProxy(access: ClusterAccess) {
  const client = await connectToAny(access);
  const [first, others] = await Promise.all([
    readStatus(client, access.freshBounds()).catch(() => readStatus(client, access.freshBounds())),
    sampleStatus(client, SAMPLES, access.freshBounds()),
  ]);
  const statuses = new Map([first, ...others].map((status) => [status.header?.member_id ?? 0n, status]));
  const members = [...statuses]
    .map(([ID, { isLearner }]): Member => ({ ID, name: formatId(ID), isLearner, clientURLs: [], peerURLs: [] }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const directory = { clusterId: first.header?.cluster_id ?? 0n, members, isConfirmed: false };
  const clientURLs = access.endpoints.filter((endpoint) => endpoint !== '');
  const states = await surveyMembers(access, {
    ...directory,
    members: members.map((each) => ({ ...each, clientURLs })),
  });
  return { directory, states: states.map((state) => ({ ...state, member: { ...state.member, clientURLs: [] } })) };
}

/** A member behind a proxy that has not answered, but appears as a peer in another member's metrics. */
export interface HiddenPeer {
  readonly id: bigint;
  /** Undefined if the metrics are inconclusive. */
  readonly isUp: boolean | undefined;
  /** False if the peer may have been removed from the cluster. */
  readonly isMember: boolean;
}

/** Finds the members behind a proxy that have not answered. Returns undefined if no metrics can be read. */
export async function findHiddenPeers(
  deps: MetricsDependencies,
  members: readonly Member[],
  metrics: readonly MemberMetrics[],
): Promise<HiddenPeer[] | undefined> {
  const witness = bestWitness(metrics);
  if (witness === undefined) return undefined;
  const { ids, isCurrent } = peersIn(witness.metrics.samples);
  const hidden = ids.filter((id) => !members.some(({ ID }) => ID === id));
  const verdicts = await observePeers(deps, witness, hidden);
  return hidden.map((id) => ({ id, isUp: verdicts.get(id), isMember: isCurrent }));
}
