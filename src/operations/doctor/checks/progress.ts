import { formatId } from '../../../base/member-ids.ts';
import { answeringVoters, type Facts } from '../facts.ts';
import { type Finding, levelOf, memberName, notChecked } from '../finding.ts';
import { compareRevisions } from '../revisions.ts';
import type { Check } from './check.ts';

/** In entries of the log. At 5,000 etcd refuses requests. */
const lagLimits = { warn: 1000, fail: 5000 };
/** The share of the leader's log from which on etcd lets a learner vote. */
const READY_SHARE = 0.9;

/** How far the voting members are behind the leader in applying the log, and whether all reach its revision. */
export const checkLag: Check = async (facts) => {
  const voters = answeringVoters(await facts.states());
  const reached = await leaderApplied(facts);
  if (voters.length === 0) return [];
  if (reached === undefined) return [{ level: 'unknown', text: 'not checked: no leader answers' }];
  const findings = await Promise.all(
    voters.map(async (state): Promise<Finding[]> => {
      const { member, status } = state;
      if (status.leader === 0n)
        return [{ level: 'unknown', member: memberName(member), text: 'not checked: it has no leader' }];
      if (levelOf(Number(reached - status.raftAppliedIndex), lagLimits) === undefined) return [];
      // Under load the leader may have answered later. A second answer, which is later than the leader's, is certain.
      const again = await facts.statusOf(state);
      const lag = Number(reached - again.raftAppliedIndex);
      const level = levelOf(lag, lagLimits);
      if (level === undefined) return [];
      return [
        {
          level,
          member: memberName(member),
          text: `is ${lag} entries behind the leader; at ${lagLimits.fail} it refuses requests`,
          fix: 'its disk or processor is too slow, or it has just started: run this again in a minute',
          values: { lag },
        },
      ];
    }),
  );
  const lagging = findings.flat();
  const behind = await compareRevisions(facts);
  return [
    ...lagging,
    ...behind.filter(({ member, level }) => level === 'fail' || !lagging.some((each) => each.member === member)),
  ];
};

/** Learners that could vote, do not answer or were never started. */
export const checkLearners: Check = async (facts) => {
  const learners = (await facts.states()).filter(({ member }) => member.isLearner);
  const reached = await leaderApplied(facts);
  return learners.flatMap((state): Finding[] => {
    const { member, endpoint, status, problem, error } = state;
    if (problem === 'denied' || problem === 'other-member') return notChecked(state);
    const id = formatId(member.ID);
    const common = { level: 'warn', member: memberName(member), values: { id } } as const;
    if (status?.leader === 0n || problem === 'no-leader') {
      return [
        {
          ...common,
          level: 'fail',
          text: 'learner that has no leader',
          fix: 'check its connection to the other members',
        },
      ];
    }
    if (status === undefined) {
      const text = endpoint === undefined ? 'learner that was never started' : `learner: ${error.summary()}`;
      return [{ ...common, text, fix: `start etcd there, or remove it: etcdctl member remove ${id}` }];
    }
    const isReady = reached !== undefined && Number(status.raftAppliedIndex) >= READY_SHARE * Number(reached);
    if (!isReady) return [];
    return [{ ...common, text: 'learner that has caught up, but does not vote', fix: `etcdctl member promote ${id}` }];
  });
};

async function leaderApplied(facts: Facts): Promise<bigint | undefined> {
  const voters = answeringVoters(await facts.states());
  return voters.find(({ member, status }) => member.ID === status.leader)?.status.raftAppliedIndex;
}
