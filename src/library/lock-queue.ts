/**
 * The library's side of locks and elections: its errors, its signal for a loss, and how long it waits for a release.
 */
import { childController, Deadline } from '../base/index.ts';
import {
  acquire,
  type Claim as StoredClaim,
  isAnyGone,
  release,
  type Released,
  type Session,
  wasLost,
} from '../client/concurrency/index.ts';
import { isTransient } from '../client/outcome.ts';
import { type CallBounds, pause } from '../client/index.ts';
import { GrpcError } from '../protocol/grpc/index.ts';
import { BOOLEAN, CALL, FUNCTION, type Rules, TTL } from './check.ts';
import type { Connection } from './connection.ts';
import { EtcdError, toEtcdError } from './errors.ts';
import type { Lock } from './handles.ts';
import { keyBytes } from './keys.ts';
import type { TurnOptions } from './options.ts';
import { Recovery } from './recovery.ts';
import type { Scope } from './scope.ts';

const TTL_SECONDS = 30;

export const TURN: Rules = { ...CALL, ttlSeconds: TTL, etcd3: BOOLEAN, onError: FUNCTION };

/** A claim that its holder can watch. */
export interface Claim extends StoredClaim {
  untilGone(signal: AbortSignal): Promise<void>;
}

export type Claims<Kind extends Claim = Claim> = readonly [Kind, ...Kind[]];

/**
 * Creates a session and runs `enter`, which waits for the lock or leadership.
 * @param recovery decides whether to retry after errors other than outages. Without it, such errors fail the call.
 * @throws EtcdError
 */
export async function awaitTurn<Result>(
  connection: Connection,
  { ttlSeconds = TTL_SECONDS, timeoutMs = Number.POSITIVE_INFINITY, signal }: TurnOptions,
  recovery: Recovery | undefined,
  enter: (session: Session, signal: AbortSignal) => Promise<Result>,
): Promise<readonly [Session, Result]> {
  using stop = childController(signal, connection.closed);
  const bounds = { signal: stop.signal, deadline: Deadline.after(timeoutMs) };
  try {
    return await acquire(connection, {
      ttlSeconds,
      bounds,
      enter: (session) => enter(session, stop.signal),
      leave: (session) => leave(connection, session, bounds),
      recover: recovery && ((failure) => recovery.after(failure, bounds)),
    });
  } catch (error) {
    if (stop.signal.aborted || !bounds.deadline.hasPassed) throw toEtcdError(error, stop.signal);
    if (recovery?.refusal !== undefined) throw recovery.refusal;
    if (!(error instanceof GrpcError)) throw toEtcdError(error);
    throw new EtcdError('timeout', error.details, ['the lock or leadership was not acquired in time']);
  }
}

export const recoveryOf = ({ ttlSeconds = TTL_SECONDS, onError }: TurnOptions): Recovery =>
  new Recovery({ ttlSeconds, onError });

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
    return (released ??= leave(connection, session, signal ? { signal } : {}, claims));
  };
  const end = async (): Promise<void> => void (await letGo());
  const finish: Turn['finish'] = async (onRefusal) => {
    const refusals: unknown[] = [];
    const reading = childController(signal, connection.closed);
    const ending = wasLost(session, claims, {
      bounds: { deadline: connection.bounds().deadline, signal: reading.signal },
      seemedLost: lost.signal.aborted,
      onRefusal: (error) => refusals.push(toEtcdError(error)),
      release(isOutage) {
        reading.abort();
        if (isOutage) connection.noteOutage();
        // A later `release()` must not report the refusal again.
        return (released = letGo().catch((error: unknown): Released => (refusals.push(error), 'unknown')));
      },
    });
    const isLost = (await connection.delayClose(ending)) || isKeyGone;
    if (isLost) lose();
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
  const ttlMs = session.ttlSeconds * 1000;
  do await pause(ttlMs, { signal });
  while (!(await isAnyGone(session, claims, { signal, deadline: Deadline.after(ttlMs) })));
}

/**
 * Releases the session, and does not wait long through an outage. The lease then expires, or the next turn revokes it.
 * @throws EtcdError if etcd refuses the release
 */
export async function leave(
  connection: Connection,
  session: Session,
  bounds: CallBounds,
  claims: readonly Claim[] = [],
): Promise<Released> {
  let found: Released = 'unknown';
  async function revoke(): Promise<void> {
    try {
      found = await release(connection, session, claims);
    } catch (error) {
      if (isTransient(error)) connection.noteOutage();
      else if (!connection.closed.aborted) throw toEtcdError(error);
    }
  }
  await connection.awaitRelease(revoke(), bounds);
  return found;
}
