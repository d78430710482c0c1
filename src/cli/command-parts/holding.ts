import { Deadline, messageOf } from '../../base/index.ts';
import { type CallBounds, ClientError, within } from '../../client/index.ts';
import {
  acquire,
  type Claim,
  type Owner,
  release,
  type Released,
  type Session,
} from '../../client/concurrency/index.ts';
import { GrpcError } from '../../protocol/grpc/index.ts';
import type { Context } from '../program/context.ts';
import { type CliError, commandError, withDetails } from '../errors/errors.ts';

/** Why a lock or a leadership is no longer held. */
export type Ending = 'interrupted' | 'lost';

/** Waits until the user sends a signal or the session's lease is lost. */
export function heldUntil(interrupted: AbortSignal, { lost }: Session): Promise<Ending> {
  return new Promise((resolve) => {
    const check = (): void => {
      if (!interrupted.aborted && !lost.aborted) return;
      interrupted.removeEventListener('abort', check);
      lost.removeEventListener('abort', check);
      resolve(interrupted.aborted ? 'interrupted' : 'lost');
    };
    interrupted.addEventListener('abort', check);
    lost.addEventListener('abort', check);
    check();
  });
}

/** Says why a session counts as lost. Returns undefined if etcd has reported that its lease is gone. */
export function causeOfLoss({ lost, overdueCause, ttlSeconds }: Session): string | undefined {
  if (overdueCause !== undefined) return `no renewal was confirmed within the TTL of ${ttlSeconds}s: ${overdueCause}`;
  const failure: unknown = lost.reason?.cause;
  return failure === undefined ? undefined : `the lease could not be renewed: ${messageOf(failure)}`;
}

/** @param message Go's message */
export function lossError(message: string, session: Session): CliError {
  const cause = causeOfLoss(session);
  return commandError(message, cause === undefined ? [] : [cause]);
}

/** After the read of its key has waited through an outage in vain, a holder gives the release only this time. */
const LAST_ATTEMPT_MS = 1000;

interface Wait<Own> {
  /** Names the prize in messages, e.g. `the lock`. */
  readonly what: string;
  readonly ttlSeconds: number;
  /** Ends the wait. */
  readonly signal: AbortSignal;
  /** Limits the grant of a lease, until the command has joined the queue. */
  readonly grantBounds: () => CallBounds;
  /** Limits the release of a place in the queue. The default is the timeout of one request. */
  readonly leaveBounds?: () => CallBounds | undefined;
  /** Waits for the turn of a session, and calls `onQueued` once the session is known to be in the queue. */
  readonly enter: (session: Session, onQueued: () => void) => Promise<Own>;
}

export interface Held<Own> {
  readonly session: Session;
  readonly claim: Own;
  /** How long the end of the work waits through an outage: `--command-timeout`, or as long as the lease blocks others. */
  readonly patienceMs: number;
  /**
   * Releases the lock or leadership, so that other clients can acquire it immediately.
   * @param isOutage whether another request has just used up `patienceMs`
   * @throws {CliError} with the cause, and how long other clients may have to wait
   */
  readonly giveUp: (isOutage?: boolean) => Promise<Released>;
}

/** The end of a wait is no failed request. */
function asCommandError(error: unknown): never {
  throw error instanceof GrpcError ? commandError(error.details) : error;
}

/** Acquires a lock or leadership, and runs `use`. If `use` has not given it up, that is tried once afterwards. */
export async function holding<Own extends Claim>(
  context: Context,
  { what, ttlSeconds, signal, grantBounds, leaveBounds, enter }: Wait<Own>,
  use: (held: Held<Own>) => Promise<void>,
): Promise<void> {
  const client = await within(context.client(), { signal }).catch(asCommandError);
  const owner: Owner = { client, abandonedLeases: new Set(), closed: signal, bounds: () => context.freshBounds() };
  const leave = (session: Session): Promise<unknown> =>
    release(owner, session, [], leaveBounds?.()).catch(() => undefined);
  let isQueued = false;
  const [session, claim] = await acquire(owner, {
    ttlSeconds,
    bounds: { signal },
    grantBounds: () => (isQueued ? {} : grantBounds()),
    enter: (own) => enter(own, () => (isQueued = true)),
    leave,
    endsIfRemoved: true,
  }).catch(asCommandError);

  const { commandTimeoutMs, hasExplicitTimeout } = context.settings;
  const patienceMs = hasExplicitTimeout ? commandTimeoutMs : Math.max(commandTimeoutMs, session.ttlSeconds * 1000);
  let released: Promise<Released> | undefined;
  async function releaseInTime(isOutage = false): Promise<Released> {
    const deadline = Deadline.after(isOutage ? Math.min(patienceMs, LAST_ATTEMPT_MS) : patienceMs);
    try {
      return await release(owner, session, [claim], { deadline });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const consequence = `${what} may stay held until its lease expires, ${session.ttlSeconds}s after it was last renewed`;
      throw withDetails(error, [consequence, ...error.details]);
    }
  }
  try {
    await use({ session, claim, patienceMs, giveUp: (isOutage) => (released ??= releaseInTime(isOutage)) });
  } finally {
    if (released === undefined) await leave(session);
  }
}
