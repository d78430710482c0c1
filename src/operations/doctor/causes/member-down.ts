/** Members that do not run, or that run and serve no clients. Most of these findings are symptoms. */
import { etcdctl, etcdutl } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { ClientError } from '../../../client/index.ts';
import { majorityOf, votersOf } from '../../cluster/index.ts';
import { endFix, endText, thenStart } from '../advice/endings.ts';
import { stopOf } from '../advice/logged.ts';
import {
  ALONE_FIX,
  BLOCKED,
  FIREWALL_FIX,
  listenFlag,
  METRICS_FIX,
  onItsHost,
  PEER_FIX,
  PEERS_FIX,
  PROXY_FIX,
  REACH_FIX,
  REUNITE_FIX,
  startThere,
} from '../advice/reach.ts';
import { startOrRemove, waysBack } from '../advice/rejoin.ts';
import { startFix } from '../advice/restart.ts';
import { type Detection, type Detections, failure, forEach, when } from '../cause.ts';
import { type Facts, voterStates } from '../evidence/facts.ts';
import { type History, histories } from '../evidence/histories.ts';
import {
  isLeaderless,
  learnerConditions,
  type MemberCondition,
  voterConditions,
} from '../evidence/member-conditions.ts';
import { unjoinedPeers } from '../evidence/logged.ts';
import { otherData } from '../evidence/node/other-data.ts';
import { hearsNoPeer, type Situation, situations } from '../evidence/node/situation.ts';
import type { Absence } from '../evidence/risk.ts';
import { silentConditions } from '../evidence/silent-cluster.ts';
import { idOf } from '../evidence/subject.ts';
import { atTime } from '../times.ts';
import { bare, fallback, type Fix, inline, onHost, orRecover, phrase, variant } from '../fix.ts';
import { readLog } from '../advice/restart-loop.ts';
import { isUnderPresentSettings } from '../evidence/restart-loop.ts';

const UNLESS_MIDWAY = 'if you are in the middle of a restore or a replacement, finish its steps. Otherwise ';

export const memberStopped = failure('member-stopped', {
  summary:
    'etcd does not run on this node, or is down at the end of its log, and no cause was found other than a missing manifest.',
  explains: ['member-down', 'member-unreachable', 'member-not-started', 'learner-not-started', 'learner-unreachable'],
  isLastResort: true,
  node: forEach(situations, async (situation, facts) => {
    const { node, other, stored, isRunning } = situation;
    if (isRunning || hearsNoPeer(situation)) return false;
    const { path: manifest, movedTo } = facts.host?.missingManifest ?? {};
    if (movedTo !== undefined)
      return {
        text: `etcd does not run on this node, because its manifest ${manifest} is missing. It was moved to ${movedTo}`,
        fix: phrase`${UNLESS_MIDWAY}${stored?.kind === 'empty' && !other ? await withoutData(situation, facts) : node.advice.start}`,
        explainsEnd: true,
      };
    const text = node.isStopped ? 'etcd does not run on this node' : 'etcd does not answer on this node';
    const [history] = await histories(facts);
    const end =
      history?.stopped && isUnderPresentSettings(history.stopped, history.supervisor) ? history.stopped.end : undefined;
    // An exit that is on record says more than a guess about the data.
    if (history !== undefined && end?.kind === 'error' && end.line === undefined)
      return {
        text: `${text}. Its last run ${endText(end)}`,
        brief: { text: 'doctor knows no cause for this end', quotes: [] },
        fix: thenStart(history, endFix(history, end) ?? readLog(history)),
      };
    if (stored?.kind === 'empty' && other === undefined)
      return { text: `${text}, and ${node.data?.path} has no data`, fix: await withoutData(situation, facts) };
    const { path, walDir } = stored?.kind === 'member' ? (node.data ?? {}) : {};
    const inspect =
      path === undefined ? '' : phrase`; if it exits again: ${bare(etcdutl`inspect ${path} ${{ walDir }}`)}`;
    const stop = history && stopOf(history);
    return {
      text: stop === undefined ? text : `${text}. ${stop}`,
      fix: phrase`${startFix(situation, history?.member !== undefined)}${inspect}`,
      brief: stop === undefined ? undefined : { text: 'etcd was stopped, and did not fail by itself', quotes: [] },
    };
  }),
  members: withoutManifest,
  log: forEach(histories, downWithoutCause),
});

async function withoutManifest(facts: Facts): Promise<Detections> {
  const { host, listError } = facts;
  if (host?.missingManifest === undefined || host.missingManifest.movedTo !== undefined) return false;
  const down = (await voterConditions(facts)).find(({ member }) => member.peerURLs.some((url) => host.has(url)));
  // In a container, the manifest and the process of a member that runs may be hidden.
  if (down === undefined && !(listError instanceof ClientError && listError.obstacle === 'connection')) return false;
  return {
    subject: down?.subject,
    text: `etcd does not run on this node, because its manifest ${host.missingManifest.path} is missing`,
    fix: `${UNLESS_MIDWAY}put etcd's manifest back. If it is lost, copy it from another control plane node, and give it this node's name and address. Then run doctor here again`,
    explainsEnd: true,
  };
}

/** Members that are started without their data can form an empty cluster, so the start is only for a new member. */
async function withoutData(situation: Situation, facts: Facts): Promise<Fix> {
  // The data guard puts the steps for that data first.
  if ((await otherData(facts))[0]?.startsEmpty) return startFix(situation);
  const fix = phrase`if it has had data, check that its disk is mounted, and run ${inline(etcdctl`doctor --only-endpoints=${'URL'}`)} with another member's URL; otherwise ${startFix(situation)}`;
  return situation.asked.length > 0 ? orRecover(fix) : fix;
}

/** The other ends have causes of their own: an error, a kill, a start that failed, or a loop. */
function downWithoutCause(history: History): Detections {
  const { condition, stopped, loop, records, situation } = history;
  if (condition !== 'down' || stopped === undefined || loop !== undefined) return false;
  const stop = stopOf(history);
  if (stop === undefined && stopped.end.kind !== 'reboot' && stopped.end.kind !== 'unknown') return false;
  const state = records.isGiven
    ? `down${stopped.mayBeStopping ? ' or shutting down' : ''} at the end of its log`
    : 'down';
  const text = `etcd is ${state}. ${stop ?? `Its last run ${endText(stopped.end)}`}`;
  if (situation !== undefined) return { text, fix: startFix(situation, history.member !== undefined) };
  if (stopped.end.kind !== 'signal')
    return { text, fix: phrase`start etcd again. If it does not start, ${onItsHost()}` };
  const fix = phrase`if that stop was planned, start etcd again. Otherwise, find the sender. A kubelet stops etcd if a probe fails, if the manifest changes, or if its cgroup driver differs from the container runtime's. systemd stops a start that takes too long. To tell these apart, ${onItsHost()}`;
  return { text, fix };
}

export const memberStopping = failure('member-stopping', {
  summary: 'etcd is shutting down. That takes several seconds for each listener while clients have watches.',
  explains: ['member-down', 'member-unreachable', 'member-not-serving', 'endpoint-unreachable'],
  log: forEach(
    histories,
    (history) =>
      history.condition === 'stopping' && {
        text: `etcd is shutting down. ${stopOf(history)}`,
        fix: 'wait until it has stopped. If this is a restart, run doctor again once etcd is back',
      },
  ),
});

const noAnswer = ({ endpoint, error }: MemberCondition): string => `does not answer at ${endpoint}: ${error.summary()}`;

async function silent(member: Absence, facts: Facts): Promise<Detection> {
  const { peer, hasQuorum } = member;
  const isBlocked = member.failure !== undefined && member.failure in BLOCKED;
  const hangs = !isBlocked && peer.kind === 'hangs';
  const text = `${noAnswer(member)}${hangs ? '; its peer port also accepts connections without answering, so the process hangs' : ''}`;
  const restart = onHost('check the disk and the memory of its host, and restart etcd there');
  const first = isBlocked ? FIREWALL_FIX : hangs ? restart : startThere();
  if (!hasQuorum) return { text, fix: orRecover(first) };
  const { ifDataLost, ifHostNew } = await waysBack(facts, member);
  if (isBlocked) return { text, fix: phrase`${first}${ifHostNew}` };
  const onScreen =
    ifDataLost && phrase`. If only its data is lost, that prints the steps of ${inline('member replace')}`;
  const both = phrase`${variant(ifDataLost, 'screen', onScreen)}${ifHostNew}`;
  // A host with a process of etcd is not new, and neither is the host that doctor has examined.
  return { text, fix: phrase`${first}${hangs ? fallback(ifDataLost) : variant(both, 'local', fallback(ifDataLost))}` };
}

/** The members behind a gRPC proxy that have not answered, and that are known to be down or not known to be up. */
const behindProxy = (areDown: boolean, found: Detection) => async (facts: Facts) =>
  ((await facts.hiddenPeers()) ?? [])
    .filter(({ isUp, isMember }) => !isUp && (isUp === false && isMember) === areDown)
    .map(({ id: ID }) => ({ ...found, subject: { ID, name: '' }, fix: PROXY_FIX, values: idOf({ ID }) }));

export const memberDown = failure('member-down', {
  summary: 'A voter does not answer, and another member has no connection to it either.',
  explains: ['no-leader', 'read-failed'],
  members: [
    when(voterConditions, 'down', async (member, facts) => {
      const { text, fix } = await silent(member, facts);
      const either = member.isIndirect ? '' : ' either';
      return { text: `${text}; ${member.connection?.witness} has no connection to it${either}`, fix };
    }),
    behindProxy(true, { text: 'another member has no connection to it' }),
  ],
});

export const memberUnreachable = failure('member-unreachable', {
  summary: 'A voter does not answer, and no other member can say whether it runs.',
  explains: ['no-leader', 'read-failed'],
  members: [
    when(voterConditions, 'unreachable', silent),
    when(voterConditions, 'down-or-hidden', (member) => ({
      level: 'unknown',
      text: `${noAnswer(member)}; it is down, or cannot be reached from here`,
      fix: member.hasQuorum
        ? `${REACH_FIX}; or, to read its state from another member's metrics, ${METRICS_FIX}`
        : REACH_FIX,
    })),
    behindProxy(false, {
      level: 'unknown',
      text: 'does not answer through the proxy, and nothing shows that it is connected: it may be down, or was removed',
    }),
  ],
});

export const memberNotStarted = failure('member-not-started', {
  summary: 'A voter was added, but has never joined. In a log, a member that was added has not connected since.',
  explains: ['no-leader', 'even-voters'],
  members: when(voterConditions, 'not-started', (member, facts) => ({
    text: 'was added, but never started, and counts for the quorum',
    fix: startOrRemove(facts, member),
  })),
  log: forEach(unjoinedPeers, ({ peer, line, level, hasNoLeader }) => ({
    level,
    text: `the member ${peer} was added${atTime(line)}, and has not connected since. Probably it was never started, or has a wrong peer URL${hasNoLeader ? '. It counts for the quorum, which is now lost' : ''}`,
    fix: phrase`start the new member with the settings that ${inline('member add')} has printed. To get these settings again, or the way out if it cannot run, ask this member: ${bare(etcdctl`doctor --only-endpoints=${'URL'}`)}`,
    values: { id: peer },
  })),
});

const runs = ({ peer }: MemberCondition): string => `is running (its peer URL ${peer.url} answers)`;
const waits = (member: MemberCondition): string =>
  `${runs(member)}, but it serves no clients until it is connected to a quorum of the members`;
const levelFor = ({ subject }: MemberCondition) => (subject.isLearner ? 'warn' : 'fail');
const LOCKED = "This client's certificates are not accepted at that port";

function notServing(member: MemberCondition, facts: Facts): Detections {
  const { kind, endpoint, error } = member;
  const coveredBy = ['member-stopping'] as const;
  const found = (text: string, fix: Fix): Detection => ({ level: levelFor(member), text, fix, coveredBy });
  if (kind === 'locked')
    return found(`has not joined, although a server listens at its peer URL. ${LOCKED}`, onItsHost());
  if (kind === 'busy')
    return found(
      `${runs(member)} and accepts connections at ${endpoint}, but answers no request. Either it is being defragmented, or it waits for its disk`,
      onHost(
        'look at the end of its log. If it has begun to defragment, wait for that to finish; otherwise check its disk',
      ),
    );
  if (kind === 'stalled' && !member.subject.isLearner && votersOf(facts).length === 1)
    return found(
      `${runs(member)}, but it serves no clients`,
      phrase`${ALONE_FIX}; to check its open files too, ${onItsHost()}`,
    );
  if (kind === 'stalled')
    return found(
      `${waits(member)}, or while it has too many open files`,
      phrase`${PEER_FIX}; to check its open files too, ${onItsHost()}`,
    );
  return (
    kind === 'client-port-closed' &&
    found(
      `${runs(member)}, but it cannot be reached at its client URL ${endpoint}: ${error.summary()}`,
      onHost(
        `make it listen at that URL (${listenFlag('client', [endpoint ?? 'URL'])}), and open that port; or correct its --advertise-client-urls`,
      ),
    )
  );
}

export const memberNotServing = failure('member-not-serving', {
  summary: 'A member answers at its peer URL, but serves no clients.',
  explains: ['no-leader', 'member-cut-off'],
  members: [
    forEach(voterConditions, notServing),
    when(silentConditions, 'locked', () => ({
      text: `serves no clients, although its peer port answers with TLS. ${LOCKED}`,
      fix: onItsHost(),
    })),
    when(silentConditions, 'client-port-fails', ({ url, endpoint }) => ({
      text: `is running (its peer port answers at ${url}), but no request succeeds at ${endpoint}`,
      fix: phrase`check the connection flags against its --listen-client-urls and certificates; or, ${onItsHost()}`,
      coveredBy: ['member-stopping'],
    })),
    when(silentConditions, 'not-joined', ({ url, cluster, running, voters }) => ({
      text: `is running (its peer port answers at ${url}), ${voters === 1 ? 'but it serves no clients' : `as are enough members for a quorum (${running} of ${voters}), but it has not joined them`}`,
      fix: phrase`${voters === 1 ? ALONE_FIX : PEERS_FIX}; or, ${onItsHost()}`,
      values: { cluster_id: formatId(cluster.clusterId), answering: running, needed: majorityOf(voters) },
    })),
  ],
  learners: forEach(learnerConditions, notServing),
});

const LEADERLESS = { text: 'is running, but has no leader', fix: REUNITE_FIX };

const waiting = (member: MemberCondition): Detection => ({
  ...LEADERLESS,
  level: levelFor(member),
  text: waits(member),
});

export const memberWithoutLeader = failure('member-without-leader', {
  summary: 'A member runs, but has no leader.',
  members: [
    forEach(voterStates, (state) => isLeaderless(state) && { ...LEADERLESS, values: idOf(state.member) }),
    when(voterConditions, 'waits-for-quorum', waiting),
  ],
  learners: when(learnerConditions, 'waits-for-quorum', waiting),
});
