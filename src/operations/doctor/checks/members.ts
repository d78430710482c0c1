import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/member-ids.ts';
import { followsLeader, isAnswering } from '../../cluster/index.ts';
import { measured, memberName, METRICS_FIX, notChecked, type Observation, REACH_FIX } from '../finding.ts';
import { type HiddenPeer, noMemberList, PROXY_FIX } from '../proxy.ts';
import { isOutOfReach, isRouteIndirect, type KnownMember } from '../reach.ts';
import type { Finding, FindingCode } from '../report.ts';
import type { Check } from './check.ts';

/** Whether all voting members answer, or are connected to one that does. */
export const checkMembers: Check = async (facts) => {
  const [states, problems] = await Promise.all([facts.states(), facts.endpointProblems()]);
  if (facts.isBehindProxy) {
    const known = states.flatMap((state) => voterFindings(state, { hasQuorum: false, isIndirect: true }));
    return [...known, ...((await facts.hiddenPeers()) ?? []).flatMap(peerFindings), ...problems, noMemberList];
  }
  const voters = states.filter(({ member }) => !member.isLearner);
  const hasQuorum =
    voters.filter(followsLeader).length > voters.length / 2 ||
    (await facts.reads()).some(({ error }) => error === undefined);
  const situation = { hasQuorum, isIndirect: isRouteIndirect(states) };
  return [
    ...voters.flatMap((state) => voterFindings(state, situation)),
    ...problems,
    ...evenNumber(voters.length),
    measured({
      voting_members: voters.length,
      answering: voters.filter(isAnswering).length,
      out_of_reach: voters.filter(isOutOfReach).length,
    }),
  ];
};

interface Situation {
  /** Without a quorum the list of the members cannot be changed. */
  readonly hasQuorum: boolean;
  readonly isIndirect: boolean;
}

function voterFindings(state: KnownMember, { hasQuorum, isIndirect }: Situation): Observation[] {
  if (followsLeader(state)) return [];
  const { member, endpoint, problem, error, connection } = state;
  const id = formatId(member.ID);
  const fail = (code: FindingCode, text: string, fix: string): [Finding] => [
    { level: 'fail', code, member: memberName(member), text, fix, values: { id } },
  ];
  if (problem === undefined || problem === 'no-leader')
    return fail('member-without-leader', 'is running, but has no leader', 'see the check leader');
  if (problem === 'denied' || isOutOfReach(state)) return notChecked(state);
  if (problem === 'not-started') {
    const fix = `start etcd there, or remove it: ${etcdctl`member remove ${id}`}`;
    return fail('member-not-started', 'was added, but never started, and counts for the quorum', fix);
  }
  const text = `does not answer at ${endpoint}: ${error.summary()}`;
  if (error.obstacle === 'certificate') return fail('certificate-refused', text, 'see the check certificates');
  const replace = etcdctl`member replace ${id} --peer-urls=${member.peerURLs.join(',')}`;
  const orReplace = (first: string): string => (hasQuorum ? `${first}; if its data is lost: ${replace}` : first);
  if (problem === 'other-cluster' && !isIndirect)
    return fail(
      'wrong-cluster',
      text,
      orReplace('check its data directory and --advertise-client-urls, and that a restore has left out no member'),
    );
  if (connection !== undefined) {
    const down = `${text}; ${connection.witness} has no connection to it${isIndirect ? '' : ' either'}`;
    return fail('member-down', down, orReplace('start etcd there'));
  }
  if (isIndirect) {
    const fix = hasQuorum ? `${REACH_FIX}; or, to learn it from another member, ${METRICS_FIX}` : REACH_FIX;
    const [finding] = fail('member-unreachable', `${text}; it is down, or cannot be reached from here`, fix);
    return [{ ...finding, level: 'unknown' }];
  }
  if (problem === 'other-member')
    return fail('wrong-member', text, 'correct its --advertise-client-urls, or name each member in --endpoints');
  return fail('member-unreachable', text, orReplace('start etcd there'));
}

function peerFindings({ id, isUp, isMember }: HiddenPeer): Finding[] {
  if (isUp) return [];
  const common = { member: formatId(id), fix: PROXY_FIX, values: { id: formatId(id) } };
  if (isUp === false && isMember)
    return [{ ...common, level: 'fail', code: 'member-down', text: 'another member has no connection to it' }];
  const text = 'does not answer through the proxy, and is not known to be connected: it may be down, or was removed';
  return [{ ...common, level: 'unknown', code: 'member-unreachable', text }];
}

/** An even number tolerates no more failures than one member less. */
function evenNumber(count: number): Finding[] {
  if (count % 2 === 1) return [];
  return [
    {
      level: 'warn',
      code: 'even-voters',
      text: `${count} voting members survive the loss of ${count / 2 - 1}, as ${count - 1} would`,
      fix: 'use an odd number of voting members: add one, or remove one',
      values: { voting_members: count },
    },
  ];
}
