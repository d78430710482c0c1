/** Uses the reachable members to learn about members that this host cannot reach, which may still be healthy. */
import type { Member } from '../../protocol/wire/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectToAny } from './connections.ts';
import { findMetrics, type MetricsDependencies } from './member-metrics.ts';
import { observePeers } from './peers.ts';
import { readLinearizable } from './probe.ts';
import { type AnsweringMember, followsLeader, isAnswering, type MemberState } from './view.ts';

/** The voters that answer and follow a leader. */
export const servingVoters = (states: readonly MemberState[]): AnsweringMember[] =>
  states.filter(isAnswering).filter((state) => followsLeader(state) && !state.member.isLearner);

export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;

/** Whether a linearizable read succeeds. That proves a quorum, even if this host can reach only a few members. */
export async function provesQuorum(access: ClusterAccess, states: readonly MemberState[]): Promise<boolean> {
  // A proxy or a denied status request hides which member answers, but a linearizable read still gets through.
  const isHidden = states.some(({ problem }) => problem === 'proxy' || problem === 'denied');
  const clients = [
    ...servingVoters(states).map(async ({ client }) => client),
    ...(isHidden ? [connectToAny(access)] : []),
  ];
  const reads = clients.map(async (client) => readLinearizable(await client, access.freshBounds()));
  return Promise.any(reads).then(
    () => true,
    () => false,
  );
}

/**
 * Whether no request reached the member. In contrast, a member that accepts a connection but does not answer is busy or
 * frozen.
 */
const hasNoRoute = ({ problem, error }: MemberState): boolean =>
  problem === 'other-member' ||
  problem === 'other-cluster' ||
  (problem === 'unreachable' && error.obstacle !== undefined);

/** A member that cannot be reached from here, in a cluster that has a quorum, and that is not known to be down. */
interface RemoteMember {
  readonly member: Member;
  /**
   * True if metrics show that another member is connected to this member. False if the only evidence is the quorum,
   * which needs some of the unreachable members.
   */
  readonly isConnected: boolean;
}

/**
 * Returns the members that are running although this host cannot reach them. If there are no metrics and the reachable
 * members alone form a majority, nothing shows that an unreachable member runs, so it counts as down.
 */
export async function findRemoteMembers(
  deps: MetricsDependencies,
  states: readonly MemberState[],
): Promise<RemoteMember[]> {
  const missing = states.filter(hasNoRoute).map(({ member }) => member);
  if (missing.length === 0 || !(await provesQuorum(deps.access, states))) return [];
  const serving = servingVoters(states);
  const connected = await askAboutPeers(deps, serving, missing);
  const needsMissing = serving.length < majorityOf(states.filter(({ member }) => !member.isLearner).length);
  return missing
    .filter(({ ID }) => connected.get(ID) ?? needsMissing)
    .map((member) => ({ member, isConnected: connected.has(member.ID) }));
}

async function askAboutPeers(
  deps: MetricsDependencies,
  serving: readonly AnsweringMember[],
  peers: readonly Member[],
): Promise<ReadonlyMap<bigint, boolean>> {
  const witness = serving.find(({ member, status }) => status.leader === member.ID) ?? serving[0];
  const metrics = witness && (await findMetrics(deps, witness));
  if (witness === undefined || metrics?.samples === undefined) return new Map();
  const ids = peers.map(({ ID }) => ID);
  return observePeers(deps, { id: witness.member.ID, leader: witness.status.leader, metrics }, ids);
}

/** The voters that could take over from a leader, the least behind first. */
export const successorsOf = (leader: bigint, states: readonly MemberState[]): AnsweringMember[] =>
  servingVoters(states)
    .filter(({ member, status }) => status.leader === leader && member.ID !== leader)
    .toSorted((a, b) => Number(b.status.raftAppliedIndex - a.status.raftAppliedIndex));
