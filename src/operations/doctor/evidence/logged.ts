/** What a member's log proposes, after the present state has confirmed or refuted it. */
import { isIP } from 'node:net';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { addressOf, hostOf, isLoopback } from '../../../base/etcd/member-urls.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { followsLeader } from '../../cluster/index.ts';
import {
  type Assessment,
  assess,
  type LogEvent,
  type LogLine,
  type Run,
  ruleOf,
} from '../../../host/etcd-log/index.ts';
import type { Level } from '../report.ts';
import { derived, type Facts } from './facts.ts';
import { type History, histories } from './histories.ts';
import { localHistory } from './node/history.ts';
import { membershipFaults } from './node/membership.ts';
import type { KnownMember } from './reach.ts';
import { isUnderPresentSettings } from './restart-loop.ts';
import { isSameSubject, type Subject } from './subject.ts';
import { isComplete, isSet } from '../../../host/machine/facts/index.ts';

export interface LoggedMember extends History, Assessment {
  /** The member's own answer. Undefined for a log that the user has given. */
  readonly state: KnownMember | undefined;
}

export interface LoggedProblem {
  readonly subject: Subject | undefined;
  readonly member: LoggedMember;
  /** The most telling of the events that propose one cause. */
  readonly event: LogEvent;
  /** The peers or callers that these events name. */
  readonly parties: readonly string[];
  /** For a member that could not join, the event that says why its peers did not answer. */
  readonly reason?: LogEvent | undefined;
  /** Whether the event explains the end of a run. */
  readonly isEnding: boolean;
  /** `warn` if the member works in spite of the problem, and `unknown` if the log does not show whether it does. */
  readonly level: Level;
  /** Whether the event happened just before an end that nothing else explains. */
  readonly precedesEnd?: boolean;
  /** The node does not show at present what etcd has complained about. */
  readonly isGoneNow: boolean;
  /** Set if the event does not tell why it happens. */
  readonly symptom?: Symptom;
}

interface Symptom {
  /** Whether the member's log also shows a failure that is no mere symptom. */
  readonly hasCause: boolean;
  /** The lines that may hold the cause. Only one of a member's symptoms has them. */
  readonly notUnderstood: readonly LogLine[];
}

/** A run that is older than this has got past the error that ended the run before it. */
const STARTING_MS = 60_000;
/** etcd complains about a peer or a caller every five seconds at least. */
const ONGOING_MS = 15_000;
/** A request that waits for a leader ends within this time. */
const REQUEST_TIMEOUT_MS = 15_000;
/** A restart of a peer takes less time. */
const PEER_RESTART_MS = 60_000;

/** A fault that etcd has logged so shortly before an unexplained end is the best lead to its reason. */
const LEAD_MS = 60_000;
const MAX_QUOTED_LINES = 3;

export const loggedMembers = derived(async (facts): Promise<LoggedMember[]> => {
  const [all, states] = await Promise.all([histories(facts), facts.states()]);
  return all.flatMap((history) => {
    const { member, records, subject } = history;
    if (member === undefined) return [];
    if (records.isGiven) return { ...history, ...assess(member, undefined, facts.now.getTime()), state: undefined };
    const assessment = assess(member, facts.now.getTime());
    // Another etcd may answer under the member's name and ID.
    const state = history.situation?.isDisplaced
      ? undefined
      : states.find((each) => isSameSubject(each.member, subject));
    const isPast = assessment.failed !== undefined && isHistory(assessment.failed, history, state);
    return { ...history, ...assessment, ...(isPast && { failed: undefined }), state };
  });
});

function isHistory(failed: Run, { current, supervisor, situation }: History, state: KnownMember | undefined): boolean {
  if ((state !== undefined && followsLeader(state)) || (current?.uptimeMs ?? 0) > STARTING_MS) return true;
  const event = 'event' in failed.ending ? failed.ending.event : undefined;
  if (event?.code !== 'setting-refused' && event?.code !== 'initial-cluster-differs') return false;
  const flag = /^--(.+)/.exec(event.details.setting ?? '')?.[1];
  const settings = situation?.node.settings;
  const isRemoved =
    event.rule === 'unknown-flag' &&
    flag !== undefined &&
    settings !== undefined &&
    isComplete(settings) &&
    !isSet(settings, flag);
  return (
    (isRemoved && supervisor === undefined) ||
    (supervisor?.showsEdits === true && !isUnderPresentSettings({ endMs: failed.last.timeMs }, supervisor))
  );
}

export const loggedProblems = derived(async (facts): Promise<LoggedProblem[]> => {
  const [members, states] = await Promise.all([loggedMembers(facts), facts.states()]);
  return (await Promise.all(members.map((member) => problemsOf(facts, member, states)))).flatMap(withSymptoms);
});

/** The complaints about a peer that was added and has never connected. They are reported under a cause of their own. */
const isOfUnjoined = ({ unjoined }: LoggedMember, { topic, details }: LogEvent): boolean =>
  topic === 'absence' && unjoined.has(details.peer ?? '');

/** Only for a given log. Otherwise the member list shows who has never started. */
export const unjoinedPeers = derived(async (facts) =>
  (await loggedMembers(facts)).flatMap((member) => {
    const { records, problems, failed, subject, unjoined } = member;
    if (!records.isGiven || failed !== undefined) return [];
    const noLeader = problems.find(({ code }) => code === 'no-leader');
    return [...unjoined].flatMap(([peer, line]) => {
      const event = problems.find((each) => isOfUnjoined(member, each) && each.details.peer === peer) ?? noLeader;
      if (event === undefined) return [];
      return { subject, peer, line, level: levelOf(member, event), hasNoLeader: noLeader !== undefined };
    });
  }),
);

/**
 * A peer port rejects doctor's probes, and a probe of a host name cannot be marked as such. Older releases do not say
 * which port was called. A log that the user has given may come from a cluster that doctor has never probed.
 */
export function mayBeOwnProbe({ rule, details: { listener } }: LogEvent, { isGiven }: History['records']): boolean {
  const lacksCertificate = rule === 'caller-without-certificate';
  return isGiven
    ? listener === 'peer' && lacksCertificate
    : listener === 'peer' || (listener === undefined && lacksCertificate);
}

/** A run of doctor without the right TLS flags is rejected for these reasons, and cannot mark its connections. */
const isRejectedTool = ({ rule, details: { listener, caller } }: LogEvent, isLocalOnly: boolean): boolean =>
  ['caller-without-tls', 'caller-without-certificate', 'caller-refuses-certificate'].includes(rule) &&
  (isLoopback(hostOf(`http://${caller}`)) ? listener !== 'peer' : listener === 'client' && !isLocalOnly);

/** A few runs of doctor on this host are over within half a minute, whereas a real client goes on. */
export const mayBeOwnRun = (event: LogEvent, { isGiven }: History['records']): boolean =>
  !isGiven && isRejectedTool(event, true) && (event.last.timeMs ?? Number.NaN) - (event.line.timeMs ?? 0) < 30_000;

const isSymptom = ({ topic }: LogEvent): boolean => topic === 'absence' || topic === 'slowness';

/** @param problems the problems of one member */
function withSymptoms(problems: readonly LoggedProblem[]): LoggedProblem[] {
  const symptoms = problems.filter(({ event, isEnding }) => !isEnding && isSymptom(event));
  const hasCause = problems.some((problem) => problem.level !== 'warn' && !symptoms.includes(problem));
  const worst = symptoms.find(({ level }) => level !== 'warn') ?? symptoms[0];
  const errorsLast = worst?.member.notUnderstood.toSorted((a, b) => Number(a.isError) - Number(b.isError)) ?? [];
  return problems.map((problem) => {
    const notUnderstood = problem === worst ? errorsLast.slice(-MAX_QUOTED_LINES) : [];
    return symptoms.includes(problem) ? { ...problem, symptom: { hasCause, notUnderstood } } : problem;
  });
}

async function problemsOf(
  facts: Facts,
  member: LoggedMember,
  states: readonly KnownMember[],
): Promise<LoggedProblem[]> {
  const { failed, problems, records, subject } = member;
  const ending = failed !== undefined && 'event' in failed.ending ? failed.ending.event : undefined;
  const peerOf = ({ details }: LogEvent): KnownMember | undefined =>
    states.find((each) => formatId(each.member.ID) === details.peer);
  // Without a leader, all requests wait, however fast the disk is.
  const hasNoLeader = records.isGiven && problems.some(({ code }) => code === 'no-leader');
  const kept = problems
    .filter((event) => !(event.code === 'slow-requests' && (hasNoLeader || endsWithOutage(member.last, event))))
    .filter((event) => !isOfUnjoined(member, event))
    .filter((event) => event.code !== ending?.code && (failed === undefined || !isSideEffect(event)))
    .filter(
      (event) => records.isGiven || precedesEnd(member, event) || isConfirmed(facts, member, event, peerOf(event)),
    );
  const lasting = [...groupBy(kept, ({ code }) => code).values()].map((events): LoggedProblem => {
    // A line about a peer says more than a line about a caller, which may be anybody.
    const event =
      events.find(({ rule }) => rule === 'request-failed') ??
      events.find(({ details }) => details.peer !== undefined) ??
      events.toSorted((a, b) => (b.longestMs ?? 0) - (a.longestMs ?? 0))[0] ??
      events[0];
    const alike = events.filter(({ rule }) => rule === event.rule);
    return {
      subject: (event.rule.startsWith('peer-certificate') ? peerOf(event)?.member : undefined) ?? subject,
      member,
      event,
      parties: [
        ...new Set(
          alike.flatMap(
            (each) =>
              peerOf(each)?.member.name || (each.details.peer ?? each.details.caller ?? each.details.address ?? []),
          ),
        ),
      ],
      isEnding: false,
      level: levelOf(member, event),
      precedesEnd: precedesEnd(member, event),
      isGoneNow: false,
    };
  });
  if (ending === undefined) return lasting;
  const isGoneNow = await isGone(facts, member, ending);
  const reason = ending.rule === 'no-peer-answers' ? problems.find(({ topic }) => topic === 'absence') : undefined;
  return [
    { subject, member, event: ending, reason, parties: [], isEnding: true, level: 'fail', isGoneNow },
    ...lasting,
  ];
}

/** Whether a symptom was last seen while the member had no leader, although it has a leader again. */
const endsWithOutage = ({ events }: Run, { last: { timeMs = Number.NaN } }: LogEvent): boolean =>
  events.some(
    (outage) =>
      outage.code === 'no-leader' &&
      !outage.isDuringStart &&
      outage.count >= (ruleOf(outage).threshold?.count ?? 1) &&
      timeMs >= (outage.line.timeMs ?? Number.NaN) - REQUEST_TIMEOUT_MS &&
      timeMs <= (outage.last.timeMs ?? Number.NaN) + REQUEST_TIMEOUT_MS,
  );

/** A member that fails also loses its peers and its leader. */
const isSideEffect = (event: LogEvent): boolean => isSymptom(event) || event.code === 'wrong-member';

/** Leaves out the causes that never end etcd, and the symptoms, which lead nowhere. */
function precedesEnd({ stopped, failed, situation }: LoggedMember, event: LogEvent): boolean {
  const run = failed ?? (stopped?.end.kind === 'planned' ? undefined : stopped?.logged);
  if (run === undefined || ('event' in run.ending && run.ending.event !== undefined)) return false;
  const { per } = ruleOf(event);
  const isHarmless = per === 'caller' || event.code === 'clock-differs' || event.code === 'force-new-cluster';
  // Two clusters cannot be compared while all members are down. A start is safe, because they refuse each other.
  if (event.code === 'wrong-cluster' && situation?.asked.length && situation.other === undefined) return false;
  if (!run.events.includes(event) || isSideEffect(event) || isHarmless) return false;
  return !((run.last.timeMs ?? 0) - (event.last.timeMs ?? Number.NaN) > LEAD_MS);
}

function isConfirmed(facts: Facts, member: LoggedMember, event: LogEvent, peer: KnownMember | undefined): boolean {
  const { state, current, failed } = member;
  // doctor contacts the members itself, so it does not need the log to know who is missing.
  if (event.topic === 'absence' || mayBeOwnRun(event, member.records)) return false;
  const answers = state?.status !== undefined;
  if (event.topic === 'alarm') return !answers;
  // A log that was just rotated is a fragment too, but nobody has cut it out for these lines.
  if (member.doubtful.includes(event)) return false;
  // The last complaints of a member that was stopped in order may be long out of date.
  if (current === undefined) return failed !== undefined;
  // The checks of the state judge these causes better.
  if (event.topic !== undefined || event.code === 'data-differ') return !answers;
  if (event.details.peer === undefined && event.details.caller === undefined)
    return !answers || event.code === 'disk-failing' || isOngoing(facts, event);
  const isPeerWell = peer !== undefined && followsLeader(peer) && state !== undefined && followsLeader(state);
  return !isPeerWell && isOngoing(facts, event);
}

const isOngoing = ({ now }: Facts, { last }: LogEvent): boolean => now.getTime() - (last.timeMs ?? 0) < ONGOING_MS;

function levelOf(member: LoggedMember, event: LogEvent): Level {
  const { state, last, problems, doubtful, records } = member;
  const { topic, rule } = event;
  if (precedesEnd(member, event)) return 'fail';
  // On a node, the log's alarm counts only while the member does not answer, and that fails the run already.
  if (topic === 'alarm') return event.mayBeOver || !records.isGiven ? 'warn' : 'fail';
  if ((topic === 'slowness' || topic === 'figure') && !(rule === 'request-failed' && records.isGiven)) return 'warn';
  // A client that is turned away is not the reason why a member has no leader.
  if (!records.isGiven && isRejectedTool(event, false)) return 'warn';
  if (event.code === 'leases-not-expiring' && !doubtful.includes(event)) return 'fail';
  if (state !== undefined) return followsLeader(state) ? 'warn' : 'fail';
  const hasNoLeader = problems.some((each) => each.code === 'no-leader' && !doubtful.includes(each));
  const isBearable = !hasNoLeader && leavesMemberServing(event);
  if (last.wasReady && isBearable) return 'warn';
  // Only a line with the level "info" would show that the peer or the leader is back.
  const hidesEnd = last.isQuiet && ruleOf(event).problem !== undefined && topic !== undefined;
  return hidesEnd || doubtful.includes(event) || (isBearable && (!last.hasStart || last.isQuiet)) ? 'unknown' : 'fail';
}

function leavesMemberServing(event: LogEvent): boolean {
  const lastedMs = (event.last.timeMs ?? 0) - (event.line.timeMs ?? 0);
  if (event.topic === 'absence' || event.code === 'peer-name-unresolved') return lastedMs < PEER_RESTART_MS;
  return (
    event.rule === 'removed-caller' || (event.details.caller !== undefined && event.code !== 'certificate-expired')
  );
}

async function isGone(
  facts: Facts,
  { situation, current }: LoggedMember,
  { rule, code, details }: LogEvent,
): Promise<boolean> {
  // The files or the member list may have changed since that run.
  if (situation !== undefined && ['data-unreadable', 'data-lost', 'member-removed'].includes(code)) {
    const [{ answer, damage }, faults] = await Promise.all([localHistory(facts), membershipFaults(facts)]);
    return answer !== 'unknown' && damage === undefined && faults.length === 0;
  }
  const { network, data } = situation?.node ?? {};
  const url = `http://${details.address}`;
  const host = details.address === undefined ? undefined : addressOf(url)?.host;
  if (rule === 'disk-full')
    return (
      data?.volumes().every(({ freeBytes, hasFreeInodes }) => hasFreeInodes && freeBytes > 2 ** 30) === true &&
      data.volumes().length > 0
    );
  // The address comes from the log, so it is only contacted if it is one of this node's own addresses.
  if (network === undefined || host === undefined || !isIP(host) || !(await network.hasAddress(host))) return false;
  if (rule === 'port-in-use') return current === undefined && !(await network.acceptsConnections(url));
  return rule === 'address-not-on-node';
}
