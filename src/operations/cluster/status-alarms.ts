import type { StatusResponse } from '../../wire/index.ts';

/** The alarms of the whole cluster, which each member lists. The periodic check of etcd 3.5 names no member: ID 0. */
export const alarmsIn = (status: StatusResponse | undefined): { id: bigint; alarm: string }[] =>
  (status?.errors ?? []).flatMap((error) => {
    const [, id = '0', alarm] = /(?:memberID:(\d+)\s+)?alarm:(\w+)/.exec(error) ?? [];
    return alarm === undefined ? [] : [{ id: BigInt(id), alarm }];
  });

/** The member IDs of the CORRUPT alarms. */
export const corruptIds = (status: StatusResponse | undefined): bigint[] =>
  alarmsIn(status).flatMap(({ id, alarm }) => (alarm === 'CORRUPT' ? [id] : []));

/** A CORRUPT alarm stays when its member is replaced or the cluster is restored. */
export const FORMER_MEMBER_FIX = 'if etcdctl doctor --only=hash finds no difference: etcdctl alarm disarm';

/** Whether a CORRUPT alarm names the member that sent this status. */
export const hasOwnCorruptAlarm = (status: StatusResponse | undefined): boolean =>
  corruptIds(status).some((id) => id === status?.header?.member_id);
