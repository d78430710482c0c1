import { formatId } from '../../../base/member-ids.ts';
import { followsLeader, FORMER_MEMBER_FIX, isAnswering, isLockAlarm, LOCK_ALARM_NAME } from '../../cluster/index.ts';
import { type Finding, memberName, notChecked } from '../finding.ts';
import type { Check } from './check.ts';

const fixes: Readonly<Record<string, string>> = {
  NOSPACE: 'etcdctl alarm resolve',
  CORRUPT: 'etcdctl endpoint hashkv --cluster tells which member differs; remove it, and add it again without data',
};

const effects: Readonly<Record<string, string>> = {
  NOSPACE: 'the database has reached its quota, and writes are refused',
  CORRUPT: 'the data of the members differ',
};

/** Every member names all alarms in its status, also without a leader, when the list of alarms cannot be had. */
export const checkAlarms: Check = async (facts) => {
  const alarms = new Map<string, Finding>();
  const states = await facts.states();
  for (const { status } of states.filter(isAnswering)) {
    for (const { id, alarm } of status.alarms ?? []) {
      const member = facts.members.find(({ ID }) => ID === id);
      const other = isLockAlarm(id) ? LOCK_ALARM_NAME : formatId(id);
      const isLeftOver = alarm === 'CORRUPT' && id !== 0n && member === undefined;
      alarms.set(`${id} ${alarm}`, {
        level: 'fail',
        ...(id !== 0n && { member: member === undefined ? other : memberName(member) }),
        text: `alarm ${alarm}: ${effects[alarm] ?? 'writes may be refused'}`,
        fix: fixes[alarm] ?? 'etcdctl alarm list',
        ...(isLeftOver && { text: 'alarm CORRUPT of a former member: writes are refused', fix: FORMER_MEMBER_FIX }),
        values: { alarm },
      });
    }
  }
  // A member without a leader may have missed an alarm that the others know.
  return [...alarms.values(), ...(states.some(followsLeader) ? [] : states.flatMap(notChecked))];
};
