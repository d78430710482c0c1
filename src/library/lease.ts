import { childController } from '../base/index.ts';
import { openSession } from '../client/concurrency/index.ts';
import { isLeaseGone } from '../client/index.ts';
import { CALL, check, checkFields, TTL } from './check.ts';
import type { Connection } from './connection.ts';
import { isOutage } from './errors.ts';
import type { GrantedLease } from './handles.ts';
import type { CallOptions } from './options.ts';

/** Resolves when the lease no longer exists. @throws EtcdError */
export async function revokeLease(connection: Connection, ID: bigint, options: CallOptions): Promise<void> {
  try {
    await connection.call({ method: 'Lease/LeaseRevoke', isWrite: true }, options, ({ lease }, bounds) =>
      lease.leaseRevoke({ ID }, bounds).catch((error: unknown) => {
        if (!isLeaseGone(error)) throw error;
      }),
    );
  } catch (error) {
    if (isOutage(error)) connection.noteOutage();
    throw error;
  }
}

/** See Etcd.lease. */
export async function grantLease(
  connection: Connection,
  ttlSeconds: number,
  options: CallOptions,
): Promise<GrantedLease> {
  check('ttlSeconds', ttlSeconds, TTL);
  checkFields('options', options, CALL);
  const session = await connection.call({ method: 'Lease/LeaseGrant', isWrite: true }, options, (client, bounds) =>
    openSession(client, ttlSeconds, bounds),
  );
  // Closing the client does not fire `lost`, because the program has chosen to let the lease expire.
  const renewing = childController(connection.closed, session.lost);
  renewing.signal.addEventListener('abort', () => void session.orphan());
  async function stopRenewing(): Promise<void> {
    renewing.abort();
    await session.orphan();
  }
  let isRevoked = false;
  async function revoke(limits: CallOptions = {}): Promise<void> {
    checkFields('options', limits, CALL);
    await stopRenewing();
    try {
      if (!isRevoked) await revokeLease(connection, session.lease, limits);
      isRevoked = true;
    } catch (error) {
      // Ignore an outage if `lost` has fired, because the program already treats the lease as ended. Revoking a lost
      // lease is only a precaution, in case a new etcd leader has restarted its TTL.
      if (!session.lost.aborted || !isOutage(error)) throw error;
    }
  }
  return {
    id: session.lease,
    lost: session.lost,
    revoke,
    stopRenewing,
    [Symbol.asyncDispose]: () => connection.awaitRelease(revoke()),
  };
}
