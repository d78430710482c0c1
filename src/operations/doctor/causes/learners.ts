/** Learners that do not work, or that could vote. */
import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { giveUp } from '../advice/give-up.ts';
import { removeIfGone, startOrRemove } from '../advice/rejoin.ts';
import { failure, forEach, warning, when } from '../cause.ts';
import { learnerStates } from '../evidence/facts.ts';
import { listAccess } from '../evidence/list-change.ts';
import { isLeaderless, learnerConditions } from '../evidence/member-conditions.ts';
import { leaderApplied } from '../evidence/progress.ts';
import { idOf } from '../evidence/subject.ts';
import { bare, fallback, onHost, phrase } from '../fix.ts';

/** etcd promotes a learner once it has this share of the leader's log. */
const READY_SHARE = 0.9;

export const learnerReady = warning('learner-ready', {
  summary: 'A learner has caught up, and can be promoted.',
  learners: forEach(learnerStates, async (state, facts) => {
    const { subject } = state;
    const reached = await leaderApplied(facts);
    if (state.status === undefined || isLeaderless(state) || reached === undefined) return false;
    if (Number(state.status.raftAppliedIndex) < READY_SHARE * Number(reached)) return false;
    const { endpoints } = await listAccess(facts);
    const fix = bare(etcdctl`member promote ${formatId(subject.ID)} ${{ endpoints }}`);
    return { text: 'learner that has caught up, but does not vote', fix, values: idOf(subject) };
  }),
});

export const learnerWithoutLeader = failure('learner-without-leader', {
  summary: 'A learner runs, but has no leader.',
  learners: forEach(learnerStates, (state) => {
    const fix = 'check its connection to the other members';
    return isLeaderless(state) && { text: 'learner that has no leader', fix, values: idOf(state.member) };
  }),
});

export const learnerNotStarted = warning('learner-not-started', {
  summary: 'A learner was added, but has never joined.',
  learners: when(learnerConditions, 'not-started', (learner, facts) => ({
    text: 'learner that was never started',
    fix: startOrRemove(facts, learner),
  })),
});

export const learnerUnreachable = warning('learner-unreachable', {
  summary: 'A learner does not answer.',
  learners: when(learnerConditions, 'unreachable', (learner, facts) =>
    giveUp(facts, learner, {
      text: `learner: ${learner.error.summary()}`,
      steps: (clearance) =>
        onHost(phrase`start etcd there${learner.hasQuorum ? fallback(removeIfGone(clearance, learner)) : ''}`),
    }),
  ),
});
