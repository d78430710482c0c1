/**
 * Distinguishes a member that is down from a member that only this host cannot reach, for example through a tunnel or
 * on k0s.
 */
import { formatId } from '../../../base/etcd/member-ids.ts';
import { withoutScheme } from '../../../base/etcd/member-urls.ts';
import { sleep } from '../../../base/index.ts';
import {
  type AnsweringMember,
  findMetrics,
  followsLeader,
  isAnswering,
  memberName,
  type MemberState,
  type MetricsDependencies,
  metricValue,
  observePeers,
  readDebugVars,
  type Witness,
} from '../../cluster/index.ts';
import { isAutoTls } from './certificates/chains.ts';
import { isDefragmenting, isUnanswered, type MemberMetrics } from './metrics.ts';

/**
 * The state of a member. If the member could not be queried, `connection` may say whether another member is connected
 * to it.
 */
export type KnownMember = MemberState & {
  readonly connection?: { readonly witness: string; readonly isUp: boolean; readonly fallsBehind?: boolean };
  /** Set if the member does not answer because it is being defragmented. With `alone`, no other voter serves either. */
  readonly defragmentation?: 'others-serve' | 'alone';
};

/** Whether the member is working in the cluster, although this host cannot reach it. */
export const isOutOfReach = ({ connection }: KnownMember): boolean =>
  connection?.isUp === true && !connection.fallsBehind;

/** Whether the member gives this host no answer, although nothing is wrong with the member or with the cluster. */
export const isExcused = (state: KnownMember): boolean =>
  isOutOfReach(state) || state.defragmentation === 'others-serve';

/**
 * Whether the members that answer do so only through a tunnel or a shared address. In that case, other members may be
 * healthy although they do not answer.
 */
export function isRouteIndirect(states: readonly MemberState[]): boolean {
  const answering = states.filter(isAnswering);
  const isDirect = ({ member, endpoint }: AnsweringMember): boolean =>
    states.every((other) => other.member.clientURLs.includes(endpoint) === (other.member === member));
  return answering.length > 0 && !answering.some(isDirect);
}

/** Marks the members that do not answer because they are being defragmented. */
export function withDefragmentations(deps: MetricsDependencies, states: readonly KnownMember[]) {
  const othersServe = states.some((state) => !state.member.isLearner && followsLeader(state));
  return Promise.all(
    states.map(async (state): Promise<KnownMember> => {
      const { problem, endpoint, error, member } = state;
      if (problem !== 'unreachable' || endpoint === undefined || !isUnanswered(error)) return state;
      if (!(await isDefragmenting(deps, endpoint, member.ID))) return state;
      return { ...state, defragmentation: othersServe ? 'others-serve' : 'alone' };
    }),
  );
}

/** For each member that could not be queried, adds whether another member is connected to it. */
export async function withConnections(
  deps: MetricsDependencies,
  states: readonly MemberState[],
  metrics: () => Promise<readonly MemberMetrics[]>,
): Promise<readonly KnownMember[]> {
  const isRefused = states.some(({ error }) => error?.obstacle === 'certificate');
  const trusted = isRefused ? (await deps.inspector.certificateFiles()).filter(({ flag }) => flag === '--cacert') : [];
  const isPinned = trusted.length > 0 && trusted.every(({ certificate }) => isAutoTls(certificate));
  const missing = states.filter((state) => mayBeOutOfReach(state, deps.access.endpoints, isPinned));
  if (missing.length === 0) return states;
  const witness = bestWitness(await metrics());
  if (witness === undefined) return states;
  const ids = missing.map(({ member }) => member.ID);
  const verdicts = await observePeers(deps, witness, ids);
  const leader = states.filter(isAnswering).find(({ member, status }) => member.ID === status.leader);
  const withConnection = async (state: MemberState): Promise<KnownMember> => {
    const { ID, isLearner } = state.member;
    const isUp = verdicts.get(ID);
    if (isUp === undefined) return state;
    const progress = isUp && leader && !isLearner ? await progressOf(deps, leader, ID) : undefined;
    // A member that accepts the connection is within reach, so it is never skipped.
    if (isUp && progress !== 'behind' && (await hangs(deps, state))) return state;
    return { ...state, connection: { witness: witness.name, isUp, fallsBehind: progress === 'behind' } };
  };
  return Promise.all(states.map(withConnection));
}

const hangs = async ({ inspector }: MetricsDependencies, { problem, endpoint }: MemberState): Promise<boolean> =>
  problem === 'unreachable' && endpoint !== undefined && (await inspector.peer(endpoint, 1000)).kind === 'hangs';

/** Longer than the leader usually waits for a connection over which it could send a snapshot. */
const CATCH_UP_MS = 5000;

/** A member answers heartbeats over its own connections, but gets a snapshot only if the leader can connect to it. */
async function progressOf(deps: MetricsDependencies, leader: AnsweringMember, id: bigint) {
  const read = async () => {
    const [vars, { samples = [] }] = await Promise.all([
      readDebugVars(deps, leader.endpoint),
      findMetrics(deps, leader),
    ]);
    const own = samples.filter(({ labels }) => labels.get('To') === formatId(id));
    const failures = metricValue(own, 'etcd_network_snapshot_send_failures') ?? 0;
    const [reached, latest] = [vars.acknowledged(id), vars.acknowledged(leader.member.ID)];
    return {
      failures,
      isCurrent: reached === undefined ? failures === 0 : reached >= leader.status.raftIndex,
      isReceiving: Boolean(metricValue(own, 'etcd_network_snapshot_send_inflights_total')),
      lag: (latest ?? 0n) - (reached ?? 0n),
    };
  };
  const first = await read();
  if (first.isCurrent) return first.isReceiving ? 'catching-up' : 'current';
  await sleep(CATCH_UP_MS, deps.access.freshBounds().signal);
  const last = await read();
  const isStuck = last.lag > 0n && last.lag >= first.lag && !first.isReceiving && !last.isReceiving;
  return !last.isCurrent && (isStuck || last.failures > first.failures) ? 'behind' : 'catching-up';
}

/** Returns the leader if its metrics can be read, or else any follower with readable metrics. */
export function bestWitness(all: readonly MemberMetrics[]): (Witness & { readonly name: string }) | undefined {
  const witnesses = all.flatMap(({ state, metrics }) =>
    followsLeader(state) && metrics.error === undefined
      ? { id: state.member.ID, name: memberName(state.member), leader: state.status.leader, metrics }
      : [],
  );
  return witnesses.find(({ id, leader }) => id === leader) ?? witnesses[0];
}

/**
 * Whether the member may be healthy and merely unreachable from this host. Returns false if the member was reached, or
 * if the user named it as an endpoint.
 * @param isPinned whether this client trusts only one member's auto-TLS certificate, which no other member can present
 */
function mayBeOutOfReach(state: MemberState, endpoints: readonly string[], isPinned: boolean): boolean {
  const { member, problem, error } = state;
  if (problem === 'other-member' || problem === 'other-cluster') return true;
  if (problem !== 'unreachable') return false;
  if (error.obstacle !== 'connection' && !(isPinned && error.obstacle === 'certificate')) return false;
  return !member.clientURLs.some((url) => endpoints.map(withoutScheme).includes(withoutScheme(url)));
}
