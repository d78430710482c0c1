/** Reads how long leases have left, for people. A script gets Go's output, and causes no further request. */
import type { CallBounds, Client } from '../../client/index.ts';
import type { RemainingTtls } from '../printers/index.ts';
import type { Context } from '../program/context.ts';
import { isScreen, showsRemarks } from '../io/audience.ts';

/** Each lease takes a request to the leader. */
export const MAX_LEASES = 100;

/** Leaves out the leases whose request fails, because the time only adds to an answer that is complete without it. */
export async function readTtls({ lease }: Client, ids: readonly bigint[], bounds: CallBounds): Promise<RemainingTtls> {
  const read = (ID: bigint) =>
    lease.leaseTimeToLive({ ID }, bounds).then(
      ({ TTL }) => [[ID, TTL] as const],
      () => [],
    );
  return new Map((await Promise.all(ids.map(read))).flat());
}

/** Returns the times for a table that a person reads, and otherwise undefined. */
export async function ttlsForTable(context: Context, leases: readonly bigint[]): Promise<RemainingTtls | undefined> {
  const { io, settings } = context;
  if (settings.format !== 'table' || !isScreen(io.stdout) || !showsRemarks(context)) return undefined;
  const ids = [...new Set(leases)].filter((id) => id !== 0n);
  if (ids.length === 0) return undefined;
  if (ids.length > MAX_LEASES)
    context.inform(`the time left is shown for the first ${MAX_LEASES} of ${ids.length} leases`);
  return readTtls(await context.client(), ids.slice(0, MAX_LEASES), context.freshBounds());
}
