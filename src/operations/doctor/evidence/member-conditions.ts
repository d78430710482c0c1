/** Decides why a member of the member list does not work, from its answers and from the answer at its peer URL. */
import type { ClientError } from '../../../client/index.ts';
import type { ConnectFailure, PeerCluster } from '../../../client/inspect/index.ts';
import { followsLeader, majorityOf } from '../../cluster/index.ts';
import type { Values } from '../report.ts';
import { classified, type Facts, learnerStates, type MemberItem, voterStates } from './facts.ts';
import { type ListAccess, listAccess } from './list-change.ts';
import { type AnswerAt, askMember, failureOf, showsRunningMember } from './peers.ts';
import { isUnanswered } from './metrics.ts';
import { situations } from './node/situation.ts';
import { isOutOfReach, isRouteIndirect, type KnownMember } from './reach.ts';
import { idOf } from './subject.ts';

/** What the peer port of a member shows if the member runs, but serves no clients. */
type Running =
  | { readonly kind: 'in-other-cluster'; readonly cluster: PeerCluster }
  | { readonly kind: 'locked' | 'client-port-closed' | 'busy' | 'waits-for-quorum' | 'stalled' };

type Outcome =
  | Running
  | { readonly kind: 'certificate-refused' | 'certificate-not-loaded' | 'not-started' }
  /** At the member's client URL, another cluster or another member answers. */
  | { readonly kind: 'other-cluster-answers' | 'other-member-answers' }
  /** `down` is confirmed by another member. `down-or-hidden` is seen through a tunnel or a balancer. */
  | { readonly kind: 'down' | 'down-or-hidden' | 'unreachable' }
  /** The member is connected to the leader, but does not catch up. */
  | { readonly kind: 'falls-behind' };

/** What the ports of a member show, after its status could not be read. */
interface Symptoms extends ListAccess {
  readonly values: Values;
  readonly error: ClientError;
  readonly peer: AnswerAt;
  /** Why no connection to the member's client URL can be made. */
  readonly failure: ConnectFailure | undefined;
  readonly isIndirect: boolean;
}

export type MemberCondition = MemberItem & Symptoms & Outcome;

export const isLeaderless = ({ status, problem }: KnownMember): boolean =>
  status?.leader === 0n || problem === 'no-leader';

/** Whether a member gave no answer that says anything about its health. */
export const isUnasked = (state: KnownMember): boolean =>
  state.problem === 'denied' ||
  isOutOfReach(state) ||
  state.defragmentation !== undefined ||
  (state.member.isLearner && state.problem === 'other-member' && state.connection === undefined);

export const voterConditions = classified(voterStates, diagnose);
export const learnerConditions = classified(learnerStates, diagnose);

/** Only this client is known to fail with such a member, which may well vote. */
const MAY_VOTE: readonly Outcome['kind'][] = [
  'down-or-hidden',
  'client-port-closed',
  'certificate-refused',
  'certificate-not-loaded',
  'other-member-answers',
];

/**
 * The voters that do not work, for the verdict and for the quorum's guard. A new member that cannot join exits, so it
 * counts as `mayRun` too.
 */
export async function missingVoters(facts: Facts) {
  const voters = await voterStates(facts);
  const silent = (await voterConditions(facts)).filter(({ kind }) => !MAY_VOTE.includes(kind));
  const cutOff = voters.some(followsLeader) ? voters.filter(isLeaderless) : [];
  // A voter that has a leader, but cannot serve a read that other voters serve, does not get or apply the log.
  const reads = await facts.reads();
  const stuck = reads.some(({ error }) => !error) ? reads.filter(({ error }) => error) : [];
  const hidden = ((await facts.hiddenPeers()) ?? []).filter(({ isUp, isMember }) => isUp === false && isMember);
  return [
    ...hidden.map(({ id }) => ({ member: { ID: id, name: '' }, mayRun: false })),
    ...silent.map(({ member, kind }) => ({ member, mayRun: kind !== 'down' && kind !== 'unreachable' })),
    ...[...cutOff, ...stuck].map(({ member }) => ({ member, mayRun: true })),
  ];
}

/** Whether a majority of the voters has a process. A peer port shows that even if it refuses this client's certificate. */
export async function doesMajorityRun(facts: Facts): Promise<boolean> {
  const [voters, conditions, [situation]] = await Promise.all([
    voterStates(facts),
    voterConditions(facts),
    situations(facts),
  ]);
  if (voters.length > 0) {
    const waiting = conditions.filter(({ peer, kind }) => showsRunningMember(peer) && kind !== 'in-other-cluster');
    const answering = voters.filter((state) => state.problem === undefined || isLeaderless(state));
    return answering.length + waiting.length >= majorityOf(voters.length);
  }
  if (situation === undefined || situation.asked.length === 0) return false;
  const { asked, failures, other, isRunning } = situation;
  const running = asked.filter((url) => failures.get(url) === 'locked' || other?.urls.includes(url));
  return running.length + Number(isRunning) >= majorityOf(asked.length + 1);
}

async function diagnose(state: KnownMember, facts: Facts): Promise<(Symptoms & Outcome)[]> {
  const { member, endpoint, error } = state;
  if (error === undefined || followsLeader(state) || isLeaderless(state) || isUnasked(state)) return [];
  const access = await listAccess(facts);
  const isIndirect = facts.isBehindProxy || isRouteIndirect(await facts.states());
  const isDirect = state.problem === 'unreachable' && !isIndirect && endpoint !== undefined;
  const [peer, atClientUrl] = await Promise.all([
    askMember(facts, member),
    isDirect ? facts.peer(endpoint) : undefined,
  ]);
  const failure = atClientUrl && failureOf(atClientUrl);
  const symptoms = { values: idOf(member), error, peer, failure, ...access, isIndirect };
  const running = await runningOutcome(facts, state, symptoms);
  return [{ ...symptoms, ...(member.isLearner ? ofLearner(state, running) : ofVoter(state, symptoms, running)) }];
}

async function runningOutcome(facts: Facts, state: KnownMember, symptoms: Symptoms): Promise<Running | undefined> {
  const [{ endpoint }, { error, peer, hasQuorum }] = [state, symptoms];
  if (peer.kind === 'etcd' && peer.clusterId !== facts.clusterId) return { kind: 'in-other-cluster', cluster: peer };
  if (!showsRunningMember(peer)) return undefined;
  if (peer.kind === 'locked' && endpoint === undefined) return { kind: 'locked' };
  const atClientUrl = endpoint === undefined ? 'hangs' : (await facts.peer(endpoint)).kind;
  // The client port answers HTTP requests, but the request for the status, which needs the database, got no answer.
  if (atClientUrl === 'other-service' && isUnanswered(error)) return { kind: 'busy' };
  if (atClientUrl !== 'hangs') return { kind: 'client-port-closed' };
  return { kind: hasQuorum ? 'stalled' : 'waits-for-quorum' };
}

function ofVoter({ problem, connection }: KnownMember, { error, isIndirect }: Symptoms, running?: Running): Outcome {
  if (error.obstacle === 'certificate') return { kind: 'certificate-refused' };
  // etcd loads its certificate and key for each handshake, and sends the TLS alert "internal error" if it cannot load
  // them. These words come from the TLS library.
  if (/alert internal error/.test(error.summary())) return { kind: 'certificate-not-loaded' };
  if (connection?.fallsBehind) return { kind: 'falls-behind' };
  // If this client connects through a tunnel or a balancer, it may be unable to reach the client URL of a running
  // member.
  const isConclusive = problem === 'not-started' || (problem === 'unreachable' && !isIndirect);
  if (running !== undefined && (isConclusive || running.kind === 'in-other-cluster')) return running;
  if (problem === 'not-started') return { kind: 'not-started' };
  if (problem === 'other-cluster' && !isIndirect) return { kind: 'other-cluster-answers' };
  if (connection !== undefined) return { kind: 'down' };
  if (isIndirect) return { kind: 'down-or-hidden' };
  return { kind: problem === 'other-member' ? 'other-member-answers' : 'unreachable' };
}

function ofLearner({ endpoint }: KnownMember, running: Running | undefined): Outcome {
  if (running !== undefined && (endpoint === undefined || running.kind === 'in-other-cluster')) return running;
  return { kind: endpoint === undefined ? 'not-started' : 'unreachable' };
}
