import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/member-ids.ts';
import { formerMemberFix, isLockAlarm, LOCK_ALARM_NAME, type MemberStatus } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import { measured, memberName, notCheckedInReach } from '../finding.ts';
import type { Finding } from '../report.ts';
import type { Check } from './check.ts';
import { fixForFullKeys } from './growth.ts';
import { roomInLargestQuota } from './quotas.ts';

type Alarm = NonNullable<MemberStatus['alarms']>[number];

/** Since etcd 3.4, every member lists all alarms in its status, even without a leader. */
export const checkAlarms: Check = async (facts) => {
  const statuses = await facts.statusesWithAlarms();
  const alarms = new Map(
    statuses.flatMap((status) => status.alarms ?? []).map((each) => [`${each.id} ${each.alarm}`, each]),
  );
  const findings = await Promise.all([...alarms.values()].map((alarm) => findingOf(alarm, facts)));
  const known = statuses.filter((status) => status.alarms !== undefined);
  if (known.some(({ leader }) => leader !== 0n)) return findings.length > 0 ? findings : [measured({ alarms: 0 })];
  // A member without a leader may have missed an alarm that the others know.
  const unasked = (await facts.states()).flatMap(notCheckedInReach);
  const text = 'not checked: etcd 3.3 lists its alarms only with a quorum';
  const unlisted: Finding[] = known.length < statuses.length ? [{ level: 'unknown', code: 'not-checked', text }] : [];
  return [...findings, ...unlisted, ...unasked];
};

/**
 * The fix for NOSPACE. If the current keys fill the quota, they must be deleted first, or `alarm resolve` keeps the
 * alarm.
 */
export async function nospaceFix(facts: Facts): Promise<string> {
  const resolve = `remove all history, and defragment one member after the other: ${etcdctl`alarm resolve`}`;
  const gentle = await fixThatKeepsData(facts);
  if (gentle !== undefined) return gentle;
  const first = await fixForFullKeys(facts);
  return first === undefined ? resolve : `${first}. Then ${resolve}`;
}

/**
 * Returns the fix for NOSPACE if no data has to be removed. That is the case if the databases are no longer full, or if
 * only some members have too small a quota.
 */
async function fixThatKeepsData(facts: Facts): Promise<string | undefined> {
  // Do not suggest `alarm disarm` if it would also remove a CORRUPT alarm, or the alarm that `defrag` uses as its lock.
  const alarms = (await facts.statusesWithAlarms()).flatMap((status) => status.alarms ?? []);
  if (alarms.some(({ id, alarm }) => alarm !== 'NOSPACE' || isLockAlarm(id))) return undefined;
  const room = await roomInLargestQuota(facts);
  if (room === undefined) return undefined;
  const disarm = etcdctl`alarm disarm`;
  return room.quotaFix === undefined
    ? `every database has room again, but etcd keeps the alarm until you run: ${disarm}`
    : `${room.quotaFix}. Then run: ${disarm}`;
}

async function findingOf({ id, alarm }: Alarm, facts: Facts): Promise<Finding> {
  const { members, isBehindProxy } = facts;
  const member = members.find(({ ID }) => ID === id);
  const other = isLockAlarm(id) ? LOCK_ALARM_NAME : formatId(id);
  const common = {
    level: 'fail',
    ...(id !== 0n && { member: member === undefined ? other : memberName(member) }),
    values: { alarm },
  } as const;
  if (alarm === 'NOSPACE') {
    const text = 'alarm NOSPACE: the database has reached its quota, and writes are refused';
    return { ...common, code: 'alarm-nospace', text, fix: await nospaceFix(facts) };
  }
  if (alarm !== 'CORRUPT')
    return { ...common, code: 'alarm-other', text: `alarm ${alarm}: writes may be refused`, fix: etcdctl`alarm list` };
  if (id !== 0n && member === undefined && !isBehindProxy) {
    const text = 'alarm CORRUPT of a former member: writes are refused';
    return { ...common, code: 'alarm-corrupt', text, fix: formerMemberFix() };
  }
  const fix = `remove the member that differs, and add it again without data. This command finds that member, but makes each member read all its data: ${etcdctl`endpoint hashkv --cluster`}`;
  return { ...common, code: 'alarm-corrupt', text: 'alarm CORRUPT: the data of the members differ', fix };
}
