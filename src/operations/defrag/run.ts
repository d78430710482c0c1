import { quotaOf, sleep, withSizes } from '../cluster/index.ts';
import type { DefragDependencies } from './dependencies.ts';
import { refusal } from './gate.ts';
import { isLeader, type LeaderMove, moveLeadership } from './leader.ts';
import type { DefragLock } from './lock.ts';
import { defragmentMember } from './member.ts';
import type { Queue } from './queue.ts';
import { type DefragMember, type DefragReport, freeText, memberLabel } from './report.ts';
import { describeTarget, MemberFailure, type Target } from './target.ts';
import { isSkipped, type Thresholds } from './thresholds.ts';

export interface DefragOptions {
  readonly thresholds: Thresholds;
  /** Whether leadership is moved away before the leader is defragmented. */
  readonly movesLeader: boolean;
  readonly waitBetweenMs: number;
  readonly isDryRun: boolean;
}

export interface DefragRun {
  readonly report: DefragReport;
  /** The error that ended the run early, if any. The report has what was done until then. */
  readonly failure: unknown;
}

/**
 * Defragments one member after the other, because a member that defragments serves no requests. The first failure ends
 * the run: the member may still be busy, and no second one may be out of service with it.
 */
export async function defragment(deps: DefragDependencies, queue: Queue, options: DefragOptions): Promise<DefragRun> {
  const { isDryRun, thresholds } = options;
  const members: DefragMember[] = [];
  let leaderMoved: LeaderMove | undefined;
  const skip = (member: Omit<DefragMember, 'result'>, reason: string, kind: 'notice' | 'warning'): void => {
    members.push({ ...member, result: 'left_out', reason });
    if (!isDryRun)
      deps.onProgress({ kind, text: `Skipped etcd member[${member.endpoint || 'not started'}]: ${reason}` });
  };
  const take = async (next: Target, lock: DefragLock | undefined): Promise<void> => {
    const target = next.status.dbSizeInUse === undefined ? { ...next, status: await withSizes(deps, next) } : next;
    const member = describeTarget(target);
    const quota = thresholds.maxUsage === undefined ? undefined : await quotaOf(deps, target);
    if (isSkipped(target.status, quota, thresholds)) return skip(member, freeText(member), 'notice');
    try {
      leaderMoved = (await prepareLeader(deps, target, options)) ?? leaderMoved;
      deps.signal.throwIfAborted();
      if (lock?.isHeld === false) throw refusal('the lock has expired', ['hint: run the command again']);
    } catch (error) {
      members.push({ ...member, result: 'not_started' });
      throw error;
    }
    members.push(isDryRun ? { ...member, result: 'planned' } : await defragmentMember(deps, target));
  };
  for (const learner of queue.learners) skip(learner, 'it is a learner', 'warning');
  let failure: unknown;
  try {
    while (queue.waiting.length > 0) {
      if (members.at(-1)?.result === 'done') await sleep(options.waitBetweenMs, deps.signal);
      deps.signal.throwIfAborted();
      const lock = isDryRun ? undefined : await queue.lock();
      try {
        await take(await queue.next(), lock);
      } finally {
        await lock?.release();
      }
    }
  } catch (error) {
    failure = error;
    if (error instanceof MemberFailure) members.push(error.outcome);
  }
  for (const member of queue.waiting) members.push({ ...member, result: 'not_started' });
  return { report: { members, ...(leaderMoved && { leaderMoved }), isDryRun, ok: failure === undefined }, failure };
}

async function prepareLeader(
  deps: DefragDependencies,
  target: Target,
  { movesLeader, isDryRun }: DefragOptions,
): Promise<LeaderMove | undefined> {
  if (!isLeader(target) || !target.hasPeers) return undefined;
  if (movesLeader) return isDryRun ? undefined : moveLeadership(deps, target);
  const text = `Warning: ${memberLabel(target)} is the leader: no lease is renewed until it is done, unless --move-leader is given`;
  deps.onProgress({ kind: 'notice', text });
  return undefined;
}
