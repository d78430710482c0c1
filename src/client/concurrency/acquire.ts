/** Waits for a lock or a leadership. The commands and the library both do that here. */
import type { CallBounds } from '../api.ts';
import { pause, within } from '../pause.ts';
import { isLeaseGone } from '../reasons.ts';
import { isExpired } from './errors.ts';
import type { Owner } from './release.ts';
import { openSession, type Session } from './session.ts';
import { untilAnswered } from './until-answered.ts';

const RETRY_MS = 200;
/**
 * The number of attempts to revoke a lease left over from a failed release. A few attempts suffice: they are made right
 * after etcd has answered another request, and the lease expires anyway.
 */
const REVOKE_ATTEMPTS = 4;

export interface Acquisition<Result> {
  readonly ttlSeconds: number;
  /** Limits the whole wait, across all places in the queue. */
  readonly bounds: CallBounds;
  /** Returns a further limit for the grant of the next lease. */
  readonly grantBounds?: () => CallBounds;
  /** Waits in the queue under a session. */
  readonly enter: (session: Session) => Promise<Result>;
  /** Releases the session of a failed attempt. */
  readonly leave: (session: Session) => Promise<unknown>;
  /** Whether the wait ends if somebody has revoked the waiter's lease or deleted its key, as in Go's etcdctl. */
  readonly endsIfRemoved?: boolean;
  /** Resolves if the wait goes on after an error other than an outage. Without it, such an error ends the wait. */
  readonly recover?: ((failure: unknown) => Promise<void>) | undefined;
}

/**
 * Creates a session and runs `enter`. A waiter holds nothing that it could lose, so it queues again with a new session
 * if its session expires.
 * @throws the errors of `enter` and `recover`, ClientError, or GrpcError if the bounds end the wait
 */
export async function acquire<Result>(
  owner: Owner,
  { ttlSeconds, bounds, grantBounds, enter, leave, endsIfRemoved, recover }: Acquisition<Result>,
): Promise<readonly [Session, Result]> {
  for (;;) {
    let session: Session | undefined;
    try {
      const grant = { ...bounds, ...grantBounds?.() };
      session = await untilAnswered(() => openSession(owner.client, ttlSeconds, grant), grant);
      await revokeAbandoned(owner, bounds);
      return [session, await within(enter(session), bounds)];
    } catch (error) {
      const isRemoved = session?.hasLapsed === false;
      // Ignore a failed clean-up: the original error is more useful, and the lease expires anyway.
      if (session !== undefined) await leave(session).catch(() => undefined);
      const failure = isExpired(error) ? session?.lost.reason?.cause : error;
      const isGone = failure === undefined || isLeaseGone(failure);
      if (isGone && isRemoved && endsIfRemoved) throw error;
      if (isGone) await pause(RETRY_MS, bounds);
      else if (recover === undefined || bounds.deadline?.hasPassed) throw failure;
      else await recover(failure);
    }
  }
}

/**
 * Revokes the leases of locks that could not be released during an outage. A new etcd leader restarts the TTL of every
 * lease, so the client would otherwise wait a long time behind its own old key.
 */
async function revokeAbandoned(owner: Owner, bounds: CallBounds): Promise<void> {
  const { client, abandonedLeases } = owner;
  if (abandonedLeases.size === 0) return;
  async function revoke(ID: bigint): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await client.lease.leaseRevoke({ ID }, owner.bounds());
        return;
      } catch (error) {
        if (isLeaseGone(error) || attempt === REVOKE_ATTEMPTS) return;
      }
      await pause(RETRY_MS, { signal: owner.closed });
    }
  }
  const revocations = Array.from(abandonedLeases, revoke);
  abandonedLeases.clear();
  await within(Promise.allSettled(revocations), bounds);
}
