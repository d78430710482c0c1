import { etcdctl } from '../../base/index.ts';
import type { MemberStatus } from './status.ts';

/** The member IDs of the CORRUPT alarms that are known. */
export const corruptIds = (status: MemberStatus | undefined): bigint[] =>
  (status?.alarms ?? []).flatMap(({ id, alarm }) => (alarm === 'CORRUPT' ? [id] : []));

/** A CORRUPT alarm stays when its member is replaced or the cluster is restored. */
export const formerMemberFix = (): string =>
  `if \`${etcdctl`doctor --only=hash`}\` finds no difference: ${etcdctl`alarm disarm`}`;

/** Whether a CORRUPT alarm names the member that sent this status. */
export const hasOwnCorruptAlarm = (status: MemberStatus | undefined): boolean =>
  corruptIds(status).some((id) => id === status?.header?.member_id);
