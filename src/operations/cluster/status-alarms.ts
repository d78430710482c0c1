import { etcdctl } from '../../base/index.ts';
import { type CallBounds, type Client, ClientError } from '../../client/index.ts';
import { isDenied, requestFailure } from './failures.ts';
import type { MemberStatus } from './status.ts';
import { supports } from '../../protocol/wire/releases.ts';

/** The member IDs in the CORRUPT alarms that a status lists. */
export const corruptIds = (status: MemberStatus | undefined): bigint[] =>
  (status?.alarms ?? []).flatMap(({ id, alarm }) => (alarm === 'CORRUPT' ? [id] : []));

/** The fix for a CORRUPT alarm that remained after its member was replaced or the cluster was restored. */
export const formerMemberFix = (): string =>
  `if \`${etcdctl`doctor --only=hash`}\` finds no difference: ${etcdctl`alarm disarm`}`;

/** Whether a CORRUPT alarm names the member that sent this status. */
export const hasOwnCorruptAlarm = (status: MemberStatus | undefined): boolean =>
  corruptIds(status).some((id) => id === status?.header?.member_id);

/**
 * Whether the member may be so old that, past its quota, it raises NOSPACE for a transaction that writes nothing. No read
 * and no dry run may send a transaction to such a member, unless the member is known to have room.
 */
export async function mayAlarmOnRead({ maintenance }: Client, bounds: CallBounds): Promise<boolean> {
  const status = await maintenance.status(bounds).catch(requestFailure);
  // Only later releases ask for a permission.
  if (status instanceof ClientError) return !isDenied(status);
  return !supports(status.version, 'readingTxnsPastQuota');
}
