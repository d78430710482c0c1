import { advice, etcdctl, hint, printable, sleep, warning } from '../../base/index.ts';
import { advisedReleases, mendedFaultsOf } from '../../ecosystem/upgrade/index.ts';
import { quotaOf, withSizes } from '../cluster/index.ts';
import type { DefragDependencies } from './dependencies.ts';
import { refusal } from './gate.ts';
import { isLeader, type LeaderMove, moveLeadership } from './leader.ts';
import type { DefragLock } from './lock.ts';
import { defragmentMember } from './member.ts';
import type { Queue } from './queue.ts';
import { type DefragMember, type DefragReport, ELSEWHERE, freeText, memberLabel } from './report.ts';
import { describeTarget, MemberFailure, type Target, UnreachedMember } from './target.ts';
import { hasMinFree, isSkipped, type Thresholds } from './thresholds.ts';

export interface DefragOptions {
  readonly thresholds: Thresholds;
  /** Whether leadership is moved away before the leader is defragmented. */
  readonly movesLeader: boolean;
  readonly waitBetweenMs: number;
  readonly isDryRun: boolean;
}

export interface DefragRun {
  readonly report: DefragReport;
  /** The error that made the run fail, if any. The report has what was done until then. */
  readonly failure: unknown;
  /** The endpoints that could not be reached before that failure, and after which the run continued. */
  readonly unreached?: readonly MemberFailure[];
}

/**
 * Defragments one member at a time, because a member serves no requests while it defragments. A failure ends the run,
 * because that member may still be busy and two members must not be out of service at once. The exception is an endpoint
 * that cannot be reached.
 */
export async function defragment(
  deps: DefragDependencies,
  queue: Queue,
  options: DefragOptions,
  checkRelease = releaseChecker(deps),
): Promise<DefragRun> {
  const { isDryRun, thresholds } = options;
  const members: DefragMember[] = [];
  let leaderMoved: LeaderMove | undefined;
  const skip = (member: Omit<DefragMember, 'result'>, reason: string, kind: 'notice' | 'warning'): void => {
    members.push({ ...member, result: 'left_out', reason });
    if (!isDryRun)
      deps.onProgress({ kind, text: `Skipped etcd member[${member.endpoint || 'not started'}]: ${reason}` });
  };
  const take = async (next: Target, lock: DefragLock | undefined): Promise<void> => {
    const target = await measured(deps, next, options);
    const member = describeTarget(target);
    const quota = thresholds.maxUsage === undefined ? undefined : await quotaOf(deps, target);
    if (!target.isBalanced && isSkipped(target.status, quota, thresholds))
      return skip(member, freeText(member), 'notice');
    try {
      await checkRelease(target);
      if (target.isBalanced && (hasMinFree(thresholds) || options.movesLeader)) {
        throw refusal(`${target.endpoint} is a load balancer that may send each request to a different member`, [
          hint`--min-free and --move-leader need the address of one member`,
        ]);
      }
      leaderMoved = (await prepareLeader(deps, target, options)) ?? leaderMoved;
      deps.signal.throwIfAborted();
      if (lock?.isHeld === false) throw refusal('the lock has expired', [hint`run the command again`]);
    } catch (error) {
      members.push({ ...member, result: 'not_started' });
      throw error;
    }
    members.push(isDryRun ? { ...member, result: 'planned' } : await defragmentMember(deps, target));
  };
  for (const learner of queue.learners) skip(learner, 'it is a learner', 'warning');
  const unreached: MemberFailure[] = [];
  let failure: unknown;
  try {
    while (queue.waiting.length > 0) {
      if (members.at(-1)?.result === 'done') await sleep(options.waitBetweenMs, deps.signal);
      deps.signal.throwIfAborted();
      try {
        await using lock = isDryRun ? undefined : await queue.lock();
        await take(await queue.next(), lock);
      } catch (error) {
        if (!(error instanceof UnreachedMember)) throw error;
        unreached.push(error);
        members.push(error.outcome);
      }
    }
    failure = unreached.pop() ?? (isDryRun ? undefined : queue.elsewhere?.error());
  } catch (error) {
    failure = error;
    if (error instanceof MemberFailure) members.push(error.outcome);
  }
  for (const member of queue.waiting) members.push({ ...member, result: 'not_started' });
  for (const member of queue.elsewhere?.members ?? [])
    members.push({ ...member, result: isDryRun ? 'left_out' : 'not_started', reason: `it ${ELSEWHERE}` });
  return {
    report: { members, ...(leaderMoved && { leaderMoved }), isDryRun, ok: failure === undefined },
    failure,
    unreached,
  };
}

export type CheckRelease = (member: Pick<Target, 'status' | 'isBalanced'>) => Promise<void>;

/**
 * Returns a function that warns once for each release whose defragmentation can damage data, if a later patch release
 * mends that. It throws if the cause of that damage is present on this node.
 */
export function releaseChecker({ onProgress, findStaleCopy }: DefragDependencies): CheckRelease {
  const warned = new Set<string>();
  return async ({ status: { version, header }, isBalanced }) => {
    const fault = mendedFaultsOf(version).find(({ isInDefrag }) => isInDefrag);
    const ids = { clusterId: header?.cluster_id ?? 0n, memberId: isBalanced ? undefined : header?.member_id };
    const stale = fault?.reusesStaleCopy && (await findStaleCopy?.(ids));
    if (stale) {
      throw refusal(`etcd ${printable(version)} would bring deleted keys back from ${printable(stale)}`, [
        hint`remove that file, which a killed defragmentation has left, and run the command again`,
      ]);
    }
    if (fault === undefined || warned.has(version)) return;
    warned.add(version);
    const check = fault.reusesStaleCopy ? '' : advice`. To compare the members' data: ${etcdctl`doctor --hash`}`;
    const remedy = advice`Keep a snapshot, and upgrade to ${advisedReleases(version)}${check}`;
    onProgress({
      kind: 'reminder',
      text: warning`etcd ${printable(version)} has a known bug: ${fault.effect}. ${remedy}`,
    });
  };
}

/** Adds the free space from the metrics, if the status lacks it and it is needed. */
async function measured(deps: DefragDependencies, target: Target, options: DefragOptions): Promise<Target> {
  const hasLimit = hasMinFree(options.thresholds);
  if (target.status.dbSizeInUse !== undefined || !(hasLimit || options.isDryRun)) return target;
  const status = await withSizes(deps, target);
  if (status.dbSizeInUse === undefined && hasLimit) {
    const text = warning`${memberLabel(target)} reports its free space only in its metrics, which were not found, so --min-free cannot skip it`;
    deps.onProgress({ kind: 'warning', text });
  }
  return { ...target, status };
}

async function prepareLeader(
  deps: DefragDependencies,
  target: Target,
  { movesLeader, isDryRun }: DefragOptions,
): Promise<LeaderMove | undefined> {
  if (!isLeader(target) || !target.hasPeers || target.isBalanced) return undefined;
  if (movesLeader) return isDryRun ? undefined : moveLeadership(deps, target);
  const text = warning`${memberLabel(target)} is the leader: no lease is renewed until it is done, unless --move-leader is given`;
  deps.onProgress({ kind: 'notice', text });
  return undefined;
}
