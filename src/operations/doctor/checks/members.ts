import { shellQuote } from '../../../base/index.ts';
import { formatId } from '../../../base/member-ids.ts';
import { followsLeader, type MemberState } from '../../cluster/index.ts';
import { type Finding, memberName, notChecked } from '../finding.ts';
import type { Check } from './check.ts';

/** Whether all voting members answer. With an even number, one more may fail the quorum than with one member less. */
export const checkMembers: Check = async (facts) => {
  const [states, problems] = await Promise.all([facts.states(), facts.endpointProblems()]);
  const voters = states.filter(({ member }) => !member.isLearner);
  // Without a quorum the list of the members cannot be changed.
  const hasQuorum = voters.filter(followsLeader).length > voters.length / 2;
  return [
    ...voters.flatMap((state) => voterFindings(state, hasQuorum)),
    ...problems.map((text): Finding => ({ level: 'fail', text, fix: 'correct --endpoints' })),
    ...evenNumber(voters.length),
  ];
};

function voterFindings(state: MemberState, hasQuorum: boolean): Finding[] {
  if (followsLeader(state)) return [];
  const { member, endpoint, problem, error } = state;
  const id = formatId(member.ID);
  const fail = (text: string, fix: string): Finding[] => [
    { level: 'fail', member: memberName(member), text, fix, values: { id } },
  ];
  if (problem === undefined || problem === 'no-leader')
    return fail('is running, but has no leader', 'see the check leader');
  if (problem === 'denied') return notChecked(state);
  if (problem === 'not-started') {
    return fail(
      'was added, but never started, and counts for the quorum',
      `start etcd there, or remove it: etcdctl member remove ${id}`,
    );
  }
  const text = `does not answer at ${endpoint}: ${error.summary()}`;
  if (error.obstacle === 'certificate') return fail(text, 'see the check certificates');
  if (problem === 'other-member')
    return fail(text, 'correct its --advertise-client-urls, or name each member in --endpoints');
  const first =
    problem === 'other-cluster' ? 'check its data directory and --advertise-client-urls' : 'start etcd there';
  const replace = `etcdctl member replace ${id} --peer-urls=${shellQuote(member.peerURLs.join(','))}`;
  return fail(text, hasQuorum ? `${first}; if its data is lost: ${replace}` : first);
}

function evenNumber(count: number): Finding[] {
  if (count % 2 === 1) return [];
  const survivors = count / 2 - 1;
  return [
    {
      level: 'warn',
      text: `${count} voting members survive the loss of ${survivors}, as ${count - 1} would`,
      fix: 'etcdctl member add: an odd number makes the best of them',
      values: { voting_members: count },
    },
  ];
}
