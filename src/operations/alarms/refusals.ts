import { printable } from '../../base/index.ts';
import { formatId } from '../../base/member-ids.ts';
import { FORMER_MEMBER_FIX } from '../cluster/index.ts';
import { OperationError } from '../errors.ts';
import { type ActiveAlarm, type Usage, usagePercent, usageText } from './report.ts';

/** The periodic check of etcd 3.5 raises the alarm without a member. */
export function corruptError({ member, id }: ActiveAlarm, isMember: boolean): OperationError {
  const isKnown = id !== 0n;
  if (isKnown && !isMember) {
    return new OperationError('corrupt', `the former member ${formatId(id)} has left a CORRUPT alarm`, {
      details: [`hint: ${FORMER_MEMBER_FIX}`],
    });
  }
  const text = isKnown
    ? `${printable(member)} has a CORRUPT alarm: its data differ from those of the others`
    : 'the cluster has a CORRUPT alarm: the data of its members differ';
  const first = isKnown ? '' : 'etcdctl endpoint hashkv --cluster shows which member differs; ';
  return new OperationError('corrupt', text, {
    details: [
      'the alarm was not disarmed: the member would serve these data',
      `hint: ${first}etcdctl member replace ${isKnown ? formatId(id) : 'NAME'} --peer-urls=URL replaces it`,
    ],
  });
}

/** etcd does not defragment a running learner. @throws OperationError `full-learner` */
export function requireLearnerSpace(usage: readonly Usage[], maxUsage: number): void {
  const full = usage.find((each) => each.isLearner && usagePercent(each) > maxUsage);
  if (full === undefined) return;
  const text = `the learner ${printable(full.name)} has ${usageText([full])} and would raise the alarm again`;
  throw new OperationError('full-learner', text, {
    details: [
      'etcd does not defragment a running learner',
      `hint: etcdctl member promote ${formatId(full.id)}, or etcdctl member remove ${formatId(full.id)}`,
      'hint: or run etcdctl compaction --latest, stop the learner, run etcdutl defrag on its host, and start it',
    ],
  });
}

/** @throws OperationError `still-full` */
export function requireSpace(usage: readonly Usage[], maxUsage: number): void {
  const full = usage.filter((each) => usagePercent(each) > maxUsage);
  if (full.length === 0) return;
  const names = full.map(({ name }) => printable(name)).join(', ');
  const text = `the keys themselves need the space: ${usageText(full)} on ${names}, more than ${maxUsage}%`;
  throw new OperationError('still-full', text, {
    details: ['hint: delete keys, or raise --quota-backend-bytes on the servers'],
  });
}
