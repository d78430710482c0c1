import { Deadline, messageOf } from '../../base/index.ts';
import { type CallBounds, ClientError } from '../../client/index.ts';
import type { Session } from '../../client/concurrency/index.ts';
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

/**
 * Runs `use`, then revokes the session's lease, even after a failure. Without the revocation, other clients would have
 * to wait for the TTL, as they do with Go's etcdctl. A failed revocation is ignored, because the lease expires anyway.
 */
export async function withSession<T>(context: Context, session: Session, use: () => Promise<T>): Promise<T> {
  try {
    return await use();
  } finally {
    await session.close(context.freshBounds()).catch(() => undefined);
  }
}

/**
 * Releases a lock or leadership, so that other clients can acquire it immediately.
 * Unless `--command-timeout` is given, it waits through an outage for as long as the lease would block other clients.
 * @param what names it in the error message, e.g. `the lock`
 * @throws {CliError} with the cause, and how long other clients may have to wait
 */
export async function giveUp<T>(
  { settings: { commandTimeoutMs, hasExplicitTimeout } }: Context,
  what: string,
  { ttlSeconds }: Session,
  release: (bounds: CallBounds) => Promise<T>,
): Promise<T> {
  const timeoutMs = hasExplicitTimeout ? commandTimeoutMs : Math.max(commandTimeoutMs, ttlSeconds * 1000);
  try {
    return await release({ deadline: Deadline.after(timeoutMs) });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const consequence = `${what} may stay held until its lease expires, ${ttlSeconds}s after it was last renewed`;
    throw withDetails(error, [consequence, ...error.lines()]);
  }
}
