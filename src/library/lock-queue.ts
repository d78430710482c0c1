/**
 * Code shared by locks and elections: waiting in a queue under a lease, and detecting that the lock or leadership is
 * lost.
 */
import { childController, Deadline } from '../base/index.ts';
import {
  isExpired,
  openSession,
  PROMPT_RELEASE_MS,
  type Released,
  type Session,
  untilAnswered,
  wasLost,
  withoutValue,
} from '../client/concurrency/index.ts';
import { isTransient, mayHaveBeenApplied } from '../client/outcome.ts';
import { type CallBounds, ClientError, pause, within } from '../client/index.ts';
import { GrpcError } from '../protocol/grpc/index.ts';
import { Compare_CompareResult, Compare_CompareTarget } from '../protocol/wire/index.ts';
import { BOOLEAN, CALL, FUNCTION, type Rules, TTL } from './check.ts';
import type { Connection } from './connection.ts';
import { EtcdError, toEtcdError } from './errors.ts';
import type { Lock } from './handles.ts';
import { keyBytes } from './keys.ts';
import { isLeaseGone } from './lease.ts';
import type { TurnOptions } from './options.ts';
import { Recovery } from './recovery.ts';
import type { Scope } from './scope.ts';

const READS_PER_TTL = 8;
const TTL_SECONDS = 30;
const RETRY_MS = 200;
/**
 * The number of attempts to revoke a lease left over from a failed release. A few attempts suffice: they are made right
 * after etcd has answered another request, and the lease expires anyway.
 */
const REVOKE_ATTEMPTS = 4;

export const TURN: Rules = { ...CALL, ttlSeconds: TTL, etcd3: BOOLEAN, onError: FUNCTION };

/** A key that represents a held lock or leadership, and is attached to the holder's lease. */
export interface Claim {
  readonly key: string;
  readonly revision: bigint;
  untilGone(signal: AbortSignal): Promise<void>;
}

export type Claims<Kind extends Claim = Claim> = readonly [Kind, ...Kind[]];

/**
 * Creates a session and runs `enter`, which waits for the lock or leadership. If the session expires during the wait,
 * starts over with a new session.
 * @param recovery decides whether to retry after errors other than outages. Without it, such errors fail the call.
 * @throws EtcdError
 */
export async function acquire<Result>(
  connection: Connection,
  { ttlSeconds = TTL_SECONDS, timeoutMs = Number.POSITIVE_INFINITY, signal }: TurnOptions,
  recovery: Recovery | undefined,
  enter: (session: Session, signal: AbortSignal) => Promise<Result>,
): Promise<readonly [Session, Result]> {
  const stop = childController(signal, connection.closed);
  const bounds = { signal: stop.signal, deadline: Deadline.after(timeoutMs) };
  try {
    for (;;) {
      let session: Session | undefined;
      try {
        session = await untilAnswered(() => openSession(connection.client, ttlSeconds, bounds), bounds);
        await revokeAbandoned(connection, bounds);
        return [session, await within(enter(session, stop.signal), bounds)];
      } catch (error) {
        // Ignore a failed clean-up: the original error is more useful, and the lease expires anyway.
        if (session !== undefined) await release(connection, session, bounds).catch(() => undefined);
        const failure = isExpired(error) ? session?.lost.reason?.cause : error;
        if (failure === undefined || isLeaseGone(failure)) await pause(RETRY_MS, bounds);
        else if (recovery === undefined || bounds.deadline.hasPassed) throw failure;
        else await recovery.after(failure, bounds);
      }
    }
  } catch (error) {
    if (stop.signal.aborted || !bounds.deadline.hasPassed) throw toEtcdError(error, stop.signal);
    if (recovery?.refusal !== undefined) throw recovery.refusal;
    if (!(error instanceof GrpcError)) throw toEtcdError(error);
    throw new EtcdError('timeout', error.details, ['the lock or leadership was not acquired in time']);
  } finally {
    stop.abort();
  }
}

export const recoveryOf = ({ ttlSeconds = TTL_SECONDS, onError }: TurnOptions): Recovery =>
  new Recovery({ ttlSeconds, onError });

/**
 * Revokes the leases of locks that could not be released during an outage. A new etcd leader restarts the TTL of every
 * lease, so the client would otherwise wait a long time behind its own old key.
 */
async function revokeAbandoned(connection: Connection, bounds: CallBounds): Promise<void> {
  const { client, abandonedLeases } = connection;
  if (abandonedLeases.size === 0) return;
  async function revoke(ID: bigint): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await client.lease.leaseRevoke({ ID }, connection.bounds());
        return;
      } catch (error) {
        if (isLeaseGone(error) || attempt === REVOKE_ATTEMPTS) return;
      }
      await pause(RETRY_MS, { signal: connection.closed });
    }
  }
  const revocations = Array.from(abandonedLeases, revoke);
  abandonedLeases.clear();
  await within(Promise.allSettled(revocations), bounds);
}

export interface Turn {
  readonly lock: Lock;
  /** Fires the lock's signal. Used when the holder detects the loss before the watch does. */
  readonly lose: () => void;
  /** Releases the lock at the end of its work, and returns whether it was lost before. @param onRefusal gets a failure */
  readonly finish: (onRefusal: (error: unknown) => void) => Promise<boolean>;
}

/**
 * Called once a session has got the lock or leadership. Watches the session's keys, in order to detect a loss. The
 * first of `claims` is the key that the holder sees as `held.key`.
 */
export function hold<Value>(scope: Scope<Value>, session: Session, claims: Claims, { signal }: TurnOptions): Turn {
  const { connection } = scope;
  const lost = new AbortController();
  const over = childController(session.lost, connection.closed);
  function lose(cause?: unknown): void {
    const reason = new DOMException('the lock or leadership was lost', 'AbortError');
    lost.abort(cause === undefined ? reason : Object.assign(reason, { cause }));
    over.abort();
  }
  const onOver = (): void => lose(toEtcdError(session.lost.reason?.cause));
  over.signal.addEventListener('abort', onOver);
  if (over.signal.aborted) onOver();
  // If the watch fails, treat the lock as lost, because the holder could no longer detect a real loss.
  const onFailure = (error: unknown): void => (over.signal.aborted ? undefined : lose(toEtcdError(error)));
  let isKeyGone = false;
  const onGone = (): void => {
    if (over.signal.aborted) return;
    isKeyGone = true;
    lose();
  };
  for (const claim of claims) claim.untilGone(over.signal).then(onGone, onFailure);
  untilFoundGone(session, claims, over.signal).then(onGone, onFailure);
  let released: Promise<Released> | undefined;
  const letGo = (): Promise<Released> => {
    over.signal.removeEventListener('abort', onOver);
    over.abort();
    return (released ??= release(connection, session, signal ? { signal } : {}, claims));
  };
  const end = async (): Promise<void> => void (await letGo());
  const finish: Turn['finish'] = async (onRefusal) => {
    const refusals: unknown[] = [];
    async function tryRelease(): Promise<Released> {
      // Revoking the lease also succeeds if the key was deleted, and the watch may not have reported that deletion yet.
      const stop = childController(signal, connection.closed);
      try {
        const deadline = Deadline.after(PROMPT_RELEASE_MS);
        if (!isKeyGone && (await within(isAnyGone(session, claims, stop.signal), { deadline }))) isKeyGone = true;
      } catch (error) {
        // A refusal is reported and an outage is not, which is also the rule for the revocation.
        if (error instanceof ClientError && !stop.signal.aborted) refusals.push(toEtcdError(error));
      } finally {
        stop.abort();
      }
      return letGo().catch((error: unknown) => (refusals.push(error), 'unknown'));
    }
    const isLost = (await wasLost(lost.signal.aborted, tryRelease)) || isKeyGone;
    // The user's callback may close the client, so it must not run before the release.
    for (const refusal of refusals) onRefusal(refusal);
    return isLost;
  };
  const [{ key, revision }] = claims;
  const name = scope.name(keyBytes(key));
  const lock = { signal: lost.signal, key: name, revision, release: end, [Symbol.asyncDispose]: end };
  return { lock, lose: onGone, finish };
}

/**
 * Reads the holder's keys once per TTL, and resolves when one of them is gone. This is a fallback in case a proxy
 * breaks the watch but still forwards lease renewals.
 */
async function untilFoundGone(session: Session, claims: Claims, signal: AbortSignal): Promise<void> {
  do await pause(session.ttlSeconds * 1000, { signal });
  while (!(await isAnyGone(session, claims, signal)));
}

async function isAnyGone(session: Session, claims: Claims, signal: AbortSignal): Promise<boolean> {
  const responses = await Promise.all(claims.map(({ key }) => readWithinTtl(session, keyBytes(key), signal)));
  return responses.some(({ kvs }) => kvs[0]?.lease !== session.lease);
}

/** While the response is late, further requests go out, because a load balancer may have chosen a frozen member. */
function readWithinTtl({ client, ttlSeconds }: Session, key: Uint8Array, parent: AbortSignal) {
  const stop = childController(parent);
  const bounds = { signal: stop.signal };
  const reads = Array.from({ length: READS_PER_TTL }, async (_, earlier) => {
    if (earlier > 0) await pause((earlier * ttlSeconds * 1000) / READS_PER_TTL, bounds);
    return untilAnswered(() => client.kv.range(withoutValue(key), bounds), bounds);
  });
  return within(Promise.race(reads), { deadline: Deadline.after(ttlSeconds * 1000) }).finally(() => stop.abort());
}

/**
 * Revokes the lease, which deletes all its keys. If that fails, the lease expires, or the next `acquire` revokes it.
 * @throws EtcdError if etcd refuses both the revocation and the deletion of the keys in `claims`
 */
export async function release(
  connection: Connection,
  session: Session,
  bounds: CallBounds,
  claims: readonly Claim[] = [],
): Promise<Released> {
  let found: Released = 'unknown';
  async function revoke(): Promise<void> {
    try {
      const closing = session.close(connection.bounds()).then((): Released => 'held');
      found = await closing.catch(async (error: unknown): Promise<Released> => {
        if (isLeaseGone(error)) return error instanceof ClientError && mayHaveBeenApplied(error) ? 'unknown' : 'gone';
        if (isTransient(error)) throw error;
        // etcd refused to revoke the lease. After a failed attempt to lock, `claims` is empty, so a key that may have
        // been created cannot be deleted directly. Throw, so that the lease is remembered and the next `acquire`
        // revokes it.
        if (claims.length === 0) throw error;
        // The revocation was refused, because somebody attached a key to the lease that this user may not delete.
        // Delete only our own keys instead.
        for (const { key } of claims) await deleteOwn(connection, keyBytes(key), session.lease);
        return 'held';
      });
    } catch (error) {
      connection.abandonedLeases.add(session.lease);
      if (isTransient(error)) connection.noteOutage();
      else if (!connection.closed.aborted) throw toEtcdError(error);
    }
  }
  await connection.awaitRelease(revoke(), bounds);
  return found;
}

async function deleteOwn(connection: Connection, key: Uint8Array, lease: bigint): Promise<void> {
  const compare = [{ key, result: Compare_CompareResult.EQUAL, target: Compare_CompareTarget.LEASE, lease }];
  await connection.client.kv.txn({ compare, success: [{ request_delete_range: { key } }] }, connection.bounds());
}
