/** The quorum and the leader. */
import { formatId } from '../../../base/etcd/member-ids.ts';
import { ClientError, failedWith } from '../../../client/index.ts';
import {
  followsLeader,
  hasNoLeader,
  majorityOf,
  memberName as printableName,
  metricValue,
  votersOf,
} from '../../cluster/index.ts';
import { ALONE_FIX, PEER_FIX, PEERS_FIX, startOthersFix, withFailure } from '../advice/reach.ts';
import { type Detections, failure, forEach, listed, warning } from '../cause.ts';
import { answeringVoters, type Facts, hasQuorumIn, voterStates } from '../evidence/facts.ts';
import { sampledMembers } from '../evidence/latency.ts';
import { doesMajorityRun, isLeaderless, missingVoters, voterConditions } from '../evidence/member-conditions.ts';
import { failureOf } from '../evidence/peers.ts';
import { isRouteIndirect } from '../evidence/reach.ts';
import { type Attendance, silentConditions } from '../evidence/silent-cluster.ts';
import { memberName } from '../evidence/subject.ts';
import { isLocalhost } from '../evidence/urls.ts';
import { filterAsync } from '../lists.ts';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import { type Fix, orRecover } from '../fix.ts';

/** Some elections are normal, because starting the cluster and restarting members cause them. */
const MAX_NORMAL_ELECTIONS = 10;

/** Members that run cannot be started, and need no recovery. */
const unlessRunning = async (facts: Facts, fix: Fix): Promise<Fix> =>
  (await doesMajorityRun(facts)) ? `enough members run for a quorum, so ${PEERS_FIX}` : fix;

/** Reports a missing leader only if a member has said so itself. */
async function fromStatuses(facts: Facts): Promise<Detections> {
  const voters = await voterStates(facts);
  if (voters.some(followsLeader) || !voters.some(isLeaderless)) return false;
  const answering = voters.filter(({ problem }) => [undefined, 'no-leader', 'denied'].includes(problem)).length;
  const needed = majorityOf(voters.length);
  const values = facts.isBehindProxy ? undefined : { answering, needed };
  if (facts.isBehindProxy || (answering < needed && isRouteIndirect(voters))) {
    const names = answeringVoters(voters).map(({ member }) => memberName(member));
    const text = `there is no leader at ${names.join(', ')}; the other members cannot be asked from here, and may have a leader`;
    return { text, fix: orRecover('run doctor on the hosts of the other members'), values };
  }
  const text = `there is no leader: ${answering} of ${voters.length} voting members answer, ${needed} are needed`;
  const failures = (await voterConditions(facts)).map(({ failure }) => failure);
  return {
    text,
    fix:
      answering < needed
        ? await unlessRunning(facts, startOthersFix(failures))
        : voters.length === 1
          ? ALONE_FIX
          : PEERS_FIX,
    values,
  };
}

/** A member goes on naming a leader for an election timeout after the quorum is lost, or for longer if it is stuck. */
async function fromLostVoters(facts: Facts): Promise<Detections> {
  const voters = await voterStates(facts);
  const down = (await voterConditions(facts)).filter(({ kind }) => kind === 'down');
  const [answering, needed] = [voters.length - down.length, majorityOf(voters.length)];
  if (!voters.some(followsLeader) || answering >= needed || (await hasQuorumIn(facts))) return false;
  return {
    text: `there is no quorum: at most ${answering} of ${voters.length} voting members answer, ${needed} are needed`,
    fix: startOthersFix(down.map(({ failure }) => failure)),
    values: { answering, needed },
  };
}

const fromPeerPorts = forEach(silentConditions, async (found, facts) => {
  if (found.kind === 'metrics-show-no-leader') {
    const text =
      'runs, but its metrics show no leader: it serves no clients until it is connected to a quorum of the members';
    return { text, fix: await unlessRunning(facts, startOthersFix()), values: { id: found.subject.name } };
  }
  if (found.kind !== 'no-quorum') return false;
  const { cluster, running, voters, silent } = found;
  const names = silent.map(
    ({ member, answer }) => `${printableName(member)} (${withFailure(member.peerURLs.join(','), failureOf(answer))})`,
  );
  return {
    text: `there is no quorum, and a member that starts without a quorum serves no clients: ${running} of ${voters} voting members answer, ${majorityOf(voters)} are needed. No answer comes from ${names.join(', ')}`,
    fix: silentPeersFix(found),
    values: { cluster_id: formatId(cluster.clusterId), answering: running, needed: majorityOf(voters) },
  };
});

function silentPeersFix({ url, cluster, silent }: Attendance): Fix {
  const unresolved = silent.flatMap(({ answer }) => (failureOf(answer) === 'unresolved' ? hostOf(answer.url) : []));
  // The members may use a different DNS resolver than this client, so an unresolved name is not the certain cause.
  if (unresolved.length > 0)
    return orRecover(
      `check that the members can resolve ${unresolved.toSorted().join(', ')} (this client cannot). If they cannot, correct DNS or /etc/hosts; if they can, start the other members`,
    );
  if (isLocalhost(url) || cluster.members.some(({ peerURLs }) => peerURLs.includes(url)))
    return startOthersFix(silent.map(({ answer }) => failureOf(answer)));
  return orRecover(
    `start the other members. If the addresses have changed (${url} is not in the member list), give the hosts their old addresses back, or restore the cluster with --peer=NAME=URL`,
  );
}

/** A login fails without a leader. That is reported just as for a cluster without authentication. */
async function fromLogin(facts: Facts): Promise<Detections> {
  const { listError } = facts;
  if (!(listError instanceof ClientError && hasNoLeader(listError))) return false;
  const found = listed(await fromPeerPorts(facts));
  const fix = orRecover('start the other members, or name them in --endpoints');
  return found.length > 0
    ? found
    : { text: `there is no leader at the endpoints: ${listError.summary()}`, fix: await unlessRunning(facts, fix) };
}

export const noLeader = failure('no-leader', {
  summary: 'No member has a leader, so the cluster refuses writes.',
  explains: [
    'member-without-leader',
    'read-failed',
    'learner-without-leader',
    'peers-unreachable',
    'endpoint-unreachable',
    'no-answer',
  ],
  leader: [fromStatuses, fromLostVoters, fromLogin],
  members: fromPeerPorts,
});

export const memberCutOff = failure('member-cut-off', {
  summary: 'A voter has no leader, although other members have a leader.',
  explains: ['member-without-leader', 'terms-differ', 'member-lagging'],
  leader: forEach(voterStates, async (state, facts) => {
    const isCutOff = isLeaderless(state) && (await voterStates(facts)).some(followsLeader);
    return isCutOff && { text: 'has no leader, but others do: it is cut off from them', fix: PEER_FIX };
  }),
});

/**
 * A member can name a leader and still fail reads: shortly after it has lost the leader, or if it has stopped applying
 * the log.
 */
export const readFailed = failure('read-failed', {
  summary: 'A voter reports a leader, but fails a linearizable read.',
  leader: async (facts) =>
    (await facts.reads()).map(({ member: subject, error }) => {
      const text = `reports a leader, but cannot serve a linearizable read: ${error}`;
      const fix = votersOf(facts).length === 1 ? ALONE_FIX : `check whether its disk or CPU is overloaded; ${PEER_FIX}`;
      return error !== undefined && { subject, text, fix };
    }),
});

/**
 * Some etcd releases refuse every token after they have learned from a snapshot that authentication is enabled. A read
 * that is refused for its token still proves the quorum, but no user can use the member.
 */
export const tokenRefused = failure('token-refused', {
  summary: 'A member answers "invalid auth token", even after a new login.',
  leader: async (facts) => {
    const [reads, states] = [await facts.reads(), await facts.states()];
    const denied = answeringVoters(states).filter((state) =>
      reads.some(({ member, value, error }) => member.ID === state.member.ID && value === undefined && !error),
    );
    // Later releases need a valid token even for the status.
    const unasked = states.filter(({ error }) => failedWith(error, 'invalid-token'));
    const refusing = await filterAsync(denied, (state) => facts.probes.refusesToken(state));
    const fix =
      refusing.length < reads.length
        ? 'restart etcd there. If the members use JWT, first give this member the same --auth-token and keys as the other members'
        : 'if you gave a token, get a new token; otherwise check --auth-token and restart the members one at a time';
    const text = 'refuses reads with "invalid auth token"';
    return [...refusing, ...unasked].map(({ member }) => ({ subject: member, text, fix }));
  },
});

/** Separate clusters have their own leaders and terms, so the advice to wait would not help. */
async function votersOfOneCluster(facts: Facts) {
  const voters = answeringVoters(await facts.states());
  return voters.some(followsLeader) && (await facts.clusters()).length < 2 ? voters : [];
}

export const leadersDiffer = failure('leaders-differ', {
  summary: 'The members name different leaders.',
  leader: async (facts) => {
    const voters = await votersOfOneCluster(facts);
    if (new Set(voters.filter(followsLeader).map(({ status }) => status.leader)).size < 2) return false;
    const named = voters.map(({ member, status }) => `${memberName(member)} names ${formatId(status.leader)}`);
    const fix = 'run doctor again; if the result is the same, some members cannot reach the others';
    return { text: `the members name different leaders: ${named.join(', ')}`, fix };
  },
});

export const termsDiffer = warning('terms-differ', {
  summary: 'The members are in different raft terms.',
  leader: async (facts) => {
    const voters = await votersOfOneCluster(facts);
    if (new Set(voters.map(({ status }) => status.raftTerm)).size < 2) return false;
    const terms = voters.map(({ member, status }) => `${memberName(member)} ${status.raftTerm}`);
    const fix = 'run doctor again; if the result is the same, look at the network between the members';
    return { text: `the members are in different terms, so an election is under way: ${terms.join(', ')}`, fix };
  },
});

export const frequentElections = warning('frequent-elections', {
  summary:
    'A member has seen more than 10 elections, at a rate above one per hour. In a log, it has lost its leader four times.',
  leader: forEach(sampledMembers, async ({ subject, samples, hours }, facts) => {
    const changes = metricValue(samples, 'etcd_server_leader_changes_seen_total') ?? 0;
    const startedSeconds = metricValue(samples, 'process_start_time_seconds');
    if (startedSeconds === undefined || subject.isLearner || !(await voterStates(facts)).some(followsLeader))
      return false;
    if (changes <= MAX_NORMAL_ELECTIONS || changes <= hours) return false;
    return {
      text: `saw ${changes} elections in the ${hours < 1.5 ? 'hour' : `${Math.round(hours)} hours`} since it started`,
      fix: 'a slow leader causes elections: give etcd a faster disk or network, or raise --election-timeout on all members',
      values: { leader_changes: changes },
    };
  }),
});

export const evenVoters = warning('even-voters', {
  summary: 'The number of voters is even, which tolerates no more failures than one voter less.',
  members: async (facts) => {
    const count = facts.isBehindProxy ? 0 : votersOf(facts).length;
    if (count === 0 || count % 2 === 1) return false;
    const text = `${count} voting members tolerate the loss of ${count / 2 - 1}, the same as a cluster of ${count - 1}`;
    // Removing a member that works would bring a weakened cluster closer to the loss of its quorum.
    const isWhole =
      (await hasQuorumIn(facts)) && [...(await missingVoters(facts)), ...(await voterConditions(facts))].length === 0;
    const fix = isWhole
      ? 'use an odd number of voting members: add one, or remove one'
      : 'follow the other findings first, and change the number of voting members only when all of them work';
    return { text, fix, values: { voting_members: count } };
  },
});
