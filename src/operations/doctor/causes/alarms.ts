/** Alarms, which stop writes until they are disarmed. Since etcd 3.4, a member lists them even without a leader. */
import { etcdctl } from '../../../base/index.ts';
import { formerMemberFix, isLockAlarm, LOCK_ALARM_NAME } from '../../cluster/index.ts';
import { nospaceFix } from '../advice/quota.ts';
import { failure, when } from '../cause.ts';
import { activeAlarms } from '../evidence/databases.ts';
import type { Facts } from '../evidence/facts.ts';
import { bare, inline, phrase } from '../fix.ts';

const alarms = async (facts: Facts) =>
  (await activeAlarms(facts)).map(({ id, alarm }) => {
    const member = facts.members.find(({ ID }) => ID === id);
    return {
      kind: alarm === 'NOSPACE' || alarm === 'CORRUPT' ? alarm : 'other',
      ...(id !== 0n && { subject: member ?? { ID: id, name: isLockAlarm(id) ? LOCK_ALARM_NAME : '' } }),
      isOfFormerMember: id !== 0n && member === undefined && !facts.isBehindProxy,
      values: { alarm },
    };
  });

export const alarmNospace = failure('alarm-nospace', {
  summary: 'A database has reached its quota, and writes are refused.',
  explains: ['quota-nearly-full'],
  alarms: when(alarms, 'NOSPACE', async (_, facts) => ({
    text: 'alarm NOSPACE: the database has reached its quota, and writes are refused',
    fix: await nospaceFix(facts),
  })),
});

export const alarmCorrupt = failure('alarm-corrupt', {
  summary: "etcd has found that the members' data differ, and writes are refused.",
  explains: ['read-failed', 'leases-not-expiring'],
  // Other fixes, such as the fix for NOSPACE, change the members' data before it has been compared.
  comesFirst: true,
  alarms: when(alarms, 'CORRUPT', ({ isOfFormerMember }) => {
    if (isOfFormerMember)
      return { text: 'alarm CORRUPT of a former member: writes are refused', fix: formerMemberFix() };
    const fix = phrase`keep the data of all members, and leave the alarm on. This command finds the member that differs and prints the next steps, but makes each member read all its data: ${bare(etcdctl`doctor --hash`)}. Only if it finds no difference, and ${inline(etcdctl`doctor --only=hash`)} passes, run ${inline(etcdctl`alarm disarm`)}`;
    return { text: 'alarm CORRUPT: the data of the members differ', fix };
  }),
});

export const alarmOther = failure('alarm-other', {
  summary: 'An alarm of an unknown kind is active.',
  alarms: when(alarms, 'other', ({ values }) => ({
    text: `alarm ${values.alarm}: writes may be refused`,
    fix: bare(etcdctl`alarm list`),
  })),
});
