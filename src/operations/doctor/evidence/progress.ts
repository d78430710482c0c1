/** How far each member has applied the log, and whether the same log has led to the same revision. */
import { Deadline, sleep } from '../../../base/index.ts';
import type { AnsweringMember, MemberStatus } from '../../cluster/index.ts';
import { answeringStates, answeringVoters, classified, type Facts } from './facts.ts';
import { isExcused } from './reach.ts';

/** Thresholds for how many log entries a member is behind. etcd refuses requests when it is 5,000 entries behind. */
export const LAG_LIMITS = { warn: 1000, fail: 5000 };
const CATCH_UP_MS = 3000;
const POLL_MS = 100;
const LEAD_ATTEMPTS = 10;

/** Returns undefined if no leader answers. */
export async function leaderApplied(facts: Facts): Promise<bigint | undefined> {
  const states = await facts.states();
  const voters = answeringVoters(states);
  const leader = voters.find(({ member, status }) => member.ID === status.leader);
  if (leader !== undefined) return leader.status.raftAppliedIndex;
  // If the leader is unreachable, use the committed index that its followers report.
  const followers = voters.filter(({ status }) =>
    facts.isBehindProxy
      ? status.leader !== 0n
      : states.some((state) => state.member.ID === status.leader && isExcused(state)),
  );
  return followers.map(({ status }) => status.raftIndex).toSorted((a, b) => Number(b - a))[0];
}

/** The number of entries by which each voter is behind the leader. It is undefined for a voter without a leader. */
export const lags = classified(answeringStates, async (state, facts): Promise<{ lag: number | undefined }[]> => {
  const { member, status } = state;
  const reached = await leaderApplied(facts);
  if (reached === undefined || member.isLearner) return [];
  if (status.leader === 0n) return [{ lag: undefined }];
  // Under load, the member may only seem behind because the leader answered later. So ask the member again, now that
  // the leader has answered.
  const isClose = reached - status.raftAppliedIndex < LAG_LIMITS.warn;
  if (!isClose && (await hasCaughtUp(facts, state))) return [{ lag: 0 }];
  const { raftAppliedIndex } = isClose ? status : await facts.statusOf(state);
  return [{ lag: Math.max(0, Number(reached - raftAppliedIndex)) }];
});

/** etcd does not update the applied index of its status when it applies a snapshot. */
async function hasCaughtUp(facts: Facts, { member, status }: AnsweringMember): Promise<boolean> {
  const isNewest = (await answeringStates(facts)).every((each) => revisionOf(each.status) <= revisionOf(status));
  return isNewest && (await facts.reads()).some((read) => read.member.ID === member.ID && read.value !== undefined);
}

export const revisionOf = ({ header }: MemberStatus): bigint => header?.revision ?? 0n;

/**
 * Whether a member is proven to have no higher revision than another member had after the same log. Writes between the
 * readings only make it seem further ahead, so the readings are repeated for a while.
 * @param margin the number of revisions by which it has to be behind
 */
export async function isNeverAhead(facts: Facts, state: AnsweringMember, other: AnsweringMember, margin = 0n) {
  for (let attempt = 0; attempt < LEAD_ATTEMPTS; attempt++) {
    // `revisionGaps` explains why each revision needs a status of its own.
    const theirs = revisionOf(await facts.statusOf(other));
    const { raftIndex } = await facts.statusOf(other);
    if ((await facts.statusOf(state)).raftAppliedIndex < raftIndex) await sleep(POLL_MS);
    else if (revisionOf(await facts.statusOf(state)) + margin <= theirs) return true;
  }
  return false;
}

export type Gap = { readonly kind: 'same-log' | 'behind'; readonly revision: bigint; readonly newest: AnsweringMember };

/**
 * The members that do not reach the highest revision. A member that has applied the same log and still has a lower
 * revision has different data. A hash comparison can miss this, because all members may have the same data up to that
 * lower revision.
 */
export const revisionGaps = classified(answeringStates, async (state, facts): Promise<Gap[]> => {
  const states = await answeringStates(facts);
  const [newest = state] = states.toSorted((a, b) => Number(revisionOf(b.status) - revisionOf(a.status)));
  const deadline = Deadline.after(CATCH_UP_MS);
  let { status } = state;
  let hasApplied = false;
  let index: bigint | undefined;
  while (revisionOf(status) < revisionOf(newest.status)) {
    const gap = { revision: revisionOf(status), newest };
    if (hasApplied) return [{ ...gap, kind: 'same-log' }];
    // etcd 3.3 raises its revision before its index, so only a later status has the index of the newest revision.
    index ??= (await facts.statusOf(newest)).raftIndex;
    // etcd builds a status by reading the revision first and the applied index second. So the revision in this status
    // may be older than the applied index, and only the next status can prove a difference.
    hasApplied = status.raftAppliedIndex >= index;
    if (!hasApplied) {
      if (deadline.hasPassed || status.leader === 0n) return [{ ...gap, kind: 'behind' }];
      await sleep(POLL_MS);
    }
    status = await facts.statusOf(state);
  }
  return [];
});
