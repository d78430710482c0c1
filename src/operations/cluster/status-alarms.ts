import { advice, type Advice, etcdctl, inline } from '../../base/index.ts';
import type { MemberStatus } from './status.ts';

/** The member IDs in the CORRUPT alarms that a status lists. */
export const corruptIds = (status: MemberStatus | undefined): bigint[] =>
  (status?.alarms ?? []).flatMap(({ id, alarm }) => (alarm === 'CORRUPT' ? [id] : []));

/** The fix for a CORRUPT alarm that remained after its member was replaced or the cluster was restored. */
export const formerMemberFix = (): Advice =>
  advice`if ${inline(etcdctl`doctor --only=hash`)} finds no difference: ${etcdctl`alarm disarm`}`;

/** Whether a CORRUPT alarm names the member that sent this status. */
export const hasOwnCorruptAlarm = (status: MemberStatus | undefined): boolean =>
  corruptIds(status).some((id) => id === status?.header?.member_id);
