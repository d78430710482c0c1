import { cause, etcdctl, etcdutl, formatSize, hint, printable } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { CORRUPT_TEXT, corruptHint, formerMemberFix, memberName } from '../cluster/index.ts';
import type { Scope } from '../defrag/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type ActiveAlarm, type Usage, usagePercent, usageText } from './report.ts';

/** The error for a CORRUPT alarm. The member ID can be 0, because the periodic check of etcd 3.5 names no member. */
export function corruptError({ id }: ActiveAlarm, isMember: boolean): OperationError {
  if (id !== 0n && !isMember) {
    return new OperationError('corrupt', `the former member ${formatId(id)} left a CORRUPT alarm behind`, {
      details: [hint`${formerMemberFix()}`],
    });
  }
  return new OperationError('corrupt', CORRUPT_TEXT, {
    details: ['the alarm was not disarmed: a member would then serve wrong data', corruptHint()],
  });
}

/**
 * Refuses to continue if a learner is too full, because etcd does not defragment a running learner.
 * @throws OperationError `full-learner`
 */
export function requireLearnerSpace(usage: readonly Usage[], maxUsage: number): void {
  const full = usage.find((each) => each.isLearner && usagePercent(each) > maxUsage);
  if (full === undefined) return;
  const text = `the learner ${printable(full.name)} has ${usageText([full])} and would raise the alarm again`;
  throw new OperationError('full-learner', text, {
    details: [
      'etcd does not defragment a running learner',
      hint`promote it: ${etcdctl`member promote ${formatId(full.id)}`}`,
      hint`or remove it: ${etcdctl`member remove ${formatId(full.id)}`}`,
      hint`or compact the history, stop the learner, and run this on its host: ${etcdutl`defrag --data-dir=DIR`}`,
    ],
  });
}

/**
 * Refuses to continue if a learner's size is unknown, because a learner can raise the alarm too.
 * @throws OperationError `out-of-reach`
 */
export function requireKnownLearners({ remote }: Scope): void {
  const names = (remote?.states ?? []).map(({ member }) => memberName(member)).join(', ');
  if (names === '') return;
  throw new OperationError('out-of-reach', `the learner ${names} cannot be reached from here: its size is unknown`, {
    details: [
      hint`on the learner's host, check that its database is under the quota: ${etcdctl`endpoint status --only-endpoints=ITS_CLIENT_URL`}`,
    ],
  });
}

/** Refuses to remove the history for a write that would not fit afterwards either. */
export function requireRoom(usage: readonly Usage[], neededBytes: number): void {
  const small = usage.find(({ quota }) => quota > 0n && neededBytes >= quota);
  if (small === undefined) return;
  throw new OperationError('still-full', 'a compaction would not free enough space: no history was removed', {
    details: [
      cause`the keys would take about ${formatSize(Math.ceil(neededBytes))}, and the quota of ${printable(small.name)} is ${formatSize(small.quota)}`,
      hint`delete keys, or raise --quota-backend-bytes=BYTES on the servers`,
    ],
  });
}

/** @throws OperationError `still-full`, or `history-kept` if keeping less history might free enough space */
export function requireSpace(
  usage: readonly Usage[],
  { maxUsage, keep }: { readonly maxUsage: number; readonly keep: bigint },
): void {
  const full = usage.filter((each) => usagePercent(each) > maxUsage);
  if (full.length === 0) return;
  const names = full.map(({ name }) => printable(name)).join(', ');
  const amount = `${usageText(full)} on ${names}, more than ${maxUsage}%`;
  if (keep > 0n) {
    throw new OperationError(
      'history-kept',
      `the database is still too full with the history retained by --keep=${keep}: ${amount}`,
      {
        details: [hint`give a smaller --keep, or remove all history: ${etcdctl`alarm resolve`}`],
      },
    );
  }
  throw new OperationError('still-full', `the current keys alone make the database too full: ${amount}`, {
    details: [hint`delete keys, or raise --quota-backend-bytes=BYTES on the servers`],
  });
}
