/** How to make room in a database. No fix removes data while one member merely has too small a quota. */
import { etcdctl, etcdutl, formatSize, printable } from '../../../base/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { isLockAlarm } from '../../cluster/index.ts';
import type { Growth } from '../../growth/index.ts';
import { activeAlarms, databaseGrowth, fullestDatabase, roomInLargestQuota, SHARES } from '../evidence/databases.ts';
import type { Facts } from '../evidence/facts.ts';
import { memberName } from '../evidence/subject.ts';
import { bare, type Fix, inline, phrase } from '../fix.ts';

export const defragFix = ({ isLearner }: Member): Fix =>
  isLearner
    ? phrase`etcd does not defragment a running learner: promote it first, or stop it and run: ${bare(etcdutl`defrag --data-dir=DIR`)}`
    : phrase`defragment, which pauses each member in turn: ${bare(etcdctl`defrag --cluster`)}`;

/** Returns the fix that gives the full members the largest quota in the cluster, if that quota is enough. */
export async function largerQuotaFix(facts: Facts): Promise<string | undefined> {
  const room = await roomInLargestQuota(facts);
  const small = room?.full.map(({ subject, quota }) => `${memberName(subject)} (${formatSize(quota)})`).join(' and ');
  if (!room || !small) return undefined;
  return `the members' quotas differ: restart ${small} with --quota-backend-bytes=${room.largest}, which is the largest quota in the cluster`;
}

export function keysFix({ busiest }: Growth): Fix {
  const writer =
    busiest === undefined
      ? ''
      : `stop the client that writes to ${printable(busiest)} if it writes more than it should; `;
  return phrase`${writer}delete keys, or raise --quota-backend-bytes=BYTES on the servers. ${inline(etcdctl`du`)} shows the large prefixes, but reads all keys`;
}

/** Returns the fix for a database that is full of current keys, or undefined if that is not known to be the case. */
export async function fixForFullKeys(facts: Facts): Promise<Fix | undefined> {
  const database = await fullestDatabase(facts);
  if (database === undefined || database.share < SHARES.full) return undefined;
  const [found] = await databaseGrowth(facts);
  return found?.kind === 'keys' ? keysFix(found.growth) : undefined;
}

export async function nospaceFix(facts: Facts): Promise<Fix> {
  // Do not suggest `alarm disarm` if it would also remove a CORRUPT alarm, or the alarm that `defrag` uses as its lock.
  const mayDisarm = (await activeAlarms(facts)).every(({ id, alarm }) => alarm === 'NOSPACE' && !isLockAlarm(id));
  if (mayDisarm && (await roomInLargestQuota(facts)) !== undefined) {
    const [quotaFix, disarm] = [await largerQuotaFix(facts), bare(etcdctl`alarm disarm`)];
    return quotaFix === undefined
      ? phrase`every database has room again, but etcd keeps the alarm until you run: ${disarm}`
      : phrase`${quotaFix}. Then run: ${disarm}`;
  }
  const resolve = phrase`remove the history if necessary, and defragment one member after the other: ${bare(etcdctl`alarm resolve`)}`;
  // If the current keys fill the quota, they must be deleted first, or `alarm resolve` keeps the alarm.
  const first = await fixForFullKeys(facts);
  return first === undefined ? resolve : phrase`${first}. Then ${resolve}`;
}
