/** What locks and elections share: waiting in a queue under a lease, and noticing the loss of the place. */
import { childController, Deadline } from '../base/index.ts';
import { ConcurrencyError, isExpired, openSession, type Session, untilAnswered } from '../client/concurrency/index.ts';
import { type CallBounds, ClientError, pause, within } from '../client/index.ts';
import { BOOLEAN, CALL, type Rules, TTL } from './check.ts';
import type { Connection } from './connection.ts';
import { EtcdError, toEtcdError } from './errors.ts';
import type { Lock } from './handles.ts';
import { keyBytes } from './keys.ts';
import type { TurnOptions } from './options.ts';
import type { Scope } from './scope.ts';

const TTL_SECONDS = 30;
const RETRY_MS = 200;
/** How long a cancelled call waits for its clean-up, which then continues in the background. */
const CLEANUP_GRACE_MS = 100;

export const TURN: Rules = { ...CALL, ttlSeconds: TTL, etcd3: BOOLEAN };

/** A key that is held under a session's lease. */
export interface Claim {
  readonly key: string;
  readonly revision: bigint;
  untilGone(signal: AbortSignal): Promise<void>;
}

export type Claims<Kind extends Claim = Claim> = readonly [Kind, ...Kind[]];

/** Runs `enter` with a new session, and again if the session expires while it waits. @throws EtcdError */
export async function enterQueue<Result>(
  connection: Connection,
  { ttlSeconds = TTL_SECONDS, timeoutMs = Number.POSITIVE_INFINITY, signal }: TurnOptions,
  enter: (session: Session, signal: AbortSignal) => Promise<Result>,
): Promise<readonly [Session, Result]> {
  const stop = childController(signal, connection.closed);
  const bounds = { signal: stop.signal, deadline: Deadline.after(timeoutMs) };
  try {
    for (;;) {
      const session = await untilAnswered(() => openSession(connection.client, ttlSeconds, bounds), bounds);
      try {
        await revokeAbandoned(connection, bounds);
        return [session, await within(enter(session, stop.signal), bounds)];
      } catch (error) {
        await release(connection, session, bounds);
        if (!isExpired(error) && !isLeaseGone(error)) throw error;
      }
      await pause(RETRY_MS, bounds);
    }
  } catch (error) {
    throw toEtcdError(asRefusal(error), stop.signal);
  } finally {
    stop.abort();
  }
}

const isLeaseGone = (error: unknown): boolean =>
  error instanceof ClientError && error.message.includes('requested lease not found');

/** A new etcd leader restarts the TTL of every lease, so after an outage a client would wait behind its own old key. */
async function revokeAbandoned(connection: Connection, bounds: CallBounds): Promise<void> {
  const { client, abandonedLeases } = connection;
  if (abandonedLeases.size === 0) return;
  const revocations = Array.from(abandonedLeases, (ID) => client.lease.leaseRevoke({ ID }, connection.bounds()));
  // One more attempt is enough: etcd has just responded, and the leases also expire.
  abandonedLeases.clear();
  await within(Promise.allSettled(revocations), bounds);
}

export const asRefusal = (error: unknown): unknown =>
  error instanceof ConcurrencyError ? new EtcdError('refused', error.message) : error;

/** Watches the claims of a session that is at the head of the queue. The first one is the holder's key. */
export function hold<Value>(scope: Scope<Value>, session: Session, claims: Claims, { signal }: TurnOptions): Lock {
  const lost = new AbortController();
  const over = childController(session.lost, scope.connection.closed);
  const lose = (): void => lost.abort(new DOMException('the lock or leadership was lost', 'AbortError'));
  over.signal.addEventListener('abort', lose);
  if (over.signal.aborted) lose();
  // If this fails, the lease still tells of the loss.
  for (const claim of claims) claim.untilGone(over.signal).then(lose, () => undefined);
  let released: Promise<void> | undefined;
  const end = (): Promise<void> => {
    over.signal.removeEventListener('abort', lose);
    over.abort();
    return (released ??= release(scope.connection, session, signal ? { signal } : {}));
  };
  const [{ key, revision }] = claims;
  return { signal: lost.signal, key: scope.name(keyBytes(key)), revision, release: end, [Symbol.asyncDispose]: end };
}

/** Revokes the lease, which deletes all claims. If that fails, it expires, or the next `enterQueue` revokes it. */
export async function release(connection: Connection, session: Session, bounds: CallBounds): Promise<void> {
  const revoked = session.close(connection.bounds()).catch((error: unknown) => {
    if (!isLeaseGone(error)) connection.abandonedLeases.add(session.lease);
  });
  await within(revoked, bounds)
    .catch(() => within(revoked, { deadline: Deadline.after(CLEANUP_GRACE_MS) }))
    .catch(() => undefined);
}
