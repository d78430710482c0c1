/** Fills in the columns of `endpoint status` that old etcd releases do not report. */

import { sleep, systemClock } from '../../../base/index.ts';
import type { Client } from '../../../client/index.ts';
import {
  createInspector,
  type MemberStatus,
  memberStatus,
  withAlarms,
  withSizes,
} from '../../../operations/cluster/index.ts';
import type { StatusResponse } from '../../../protocol/wire/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import type { Context } from '../../program/context.ts';
import type { StatusColumn } from '../../printers/status-columns.ts';

/**
 * Adds the values that an old etcd leaves out of its status response. A size that cannot be found out stays 0, and is
 * printed as an empty cell.
 * @param wanted the columns for which additional requests may be sent
 * @param sizesMs the time after which the search for the sizes is given up
 */
export async function completeStatus(
  context: Context,
  {
    client,
    endpoint,
    response,
  }: { readonly client: Client; readonly endpoint: string; readonly response: StatusResponse },
  wanted: readonly StatusColumn[],
  sizesMs?: number,
): Promise<StatusResponse> {
  const status = memberStatus(response);
  const lacksSize =
    (status.dbSizeInUse === undefined && (wanted.includes('in-use') || wanted.includes('not-in-use'))) ||
    (status.dbSizeQuota === undefined && (wanted.includes('quota') || wanted.includes('of-quota')));
  const lacksAlarms = status.alarms === undefined && wanted.includes('errors');
  const access = { ...clusterAccess(context), ...(sizesMs && { requestTimeoutMs: sizesMs }) };
  const readSizes = (): Promise<MemberStatus> => {
    const sizes = withSizes({ access, inspector: createInspector(context.settings.client) }, { endpoint, status });
    return sizesMs === undefined
      ? sizes
      : Promise.race([sizes, sleep(sizesMs, undefined, systemClock).then(() => status)]);
  };
  const [{ dbSizeInUse = 0n, dbSizeQuota = 0n }, { alarms }] = await Promise.all([
    lacksSize ? readSizes() : status,
    lacksAlarms ? withAlarms({ client, status }, context.freshBounds()) : status,
  ]);
  // Describe each alarm in the words that newer etcd releases use in their status response.
  const errors = alarms?.map(({ id, alarm }) => `memberID:${id} alarm:${alarm} `) ?? [
    status.leader === 0n ? 'etcdserver: no leader' : 'the alarms could not be read',
  ];
  const { raftAppliedIndex } = status;
  return { ...response, raftAppliedIndex, dbSizeInUse, dbSizeQuota, ...(lacksAlarms && { errors }) };
}
