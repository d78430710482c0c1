import { openSession } from '../client/concurrency/index.ts';
import { CALL, check, checkFields, TTL } from './check.ts';
import type { Connection } from './connection.ts';
import { EtcdError } from './errors.ts';
import type { GrantedLease } from './handles.ts';
import type { CallOptions } from './options.ts';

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
  async function revoke(limits: CallOptions = {}): Promise<void> {
    checkFields('options', limits, CALL);
    if (session.lost.aborted) return;
    try {
      await connection.call({ method: 'Lease/LeaseRevoke' }, limits, (_, bounds) => session.close(bounds));
    } catch (error) {
      // The lease is no longer renewed, so it expires.
      if (!(error instanceof EtcdError)) throw error;
    }
  }
  return {
    id: session.lease,
    lost: session.lost,
    revoke,
    stopRenewing: () => session.orphan(),
    [Symbol.asyncDispose]: () => revoke(),
  };
}
