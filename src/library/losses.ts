/** Tells a program which leadership or registration it has lost, and why. */
import { messageOf } from '../base/index.ts';
import type { Session } from '../client/concurrency/index.ts';
import { EtcdError, reportError, runCallback, toEtcdError } from './errors.ts';

interface LossCallbacks {
  readonly onLost?: ((loss: EtcdError) => void) | undefined;
  readonly onError?: ((error: Error) => void) | undefined;
}

/**
 * Describes the loss of a key that was attached to the lease of a session.
 * @param subject what was lost, such as `the leadership of "scheduler"`
 * @param watchFailure the error, if the key was given up because it can no longer be watched
 */
export function lossOf(subject: string, session: Session, watchFailure?: unknown): EtcdError {
  const lost = `${subject} was lost`;
  const failure = toEtcdError(session.lost.reason?.cause ?? watchFailure);
  if (failure !== undefined) {
    const step = session.lost.aborted ? 'its lease could not be renewed' : 'its key could not be watched';
    const reason = failure instanceof EtcdError ? failure.reason : 'refused';
    return new EtcdError(reason, `${lost}: ${step}: ${messageOf(failure)}`, [], failure);
  }
  if (session.overdueCause !== undefined) {
    const why = `its lease was not renewed within its TTL of ${session.ttlSeconds} s`;
    return new EtcdError(
      'unavailable',
      `${lost}: ${why}, because etcd was unavailable or this process was stalled`,
      [],
      new Error(session.overdueCause),
    );
  }
  // The watch usually sees the deletion before a renewal can tell that the lease is gone.
  const why = session.lost.aborted ? '' : 'its key was deleted, or ';
  return new EtcdError('refused', `${lost}: ${why}its lease was revoked or has expired`);
}

/** The error after work that has returned, although its lock or leadership was lost. @param signal the holder's signal */
export function lostDuringWork(subject: string, signal: AbortSignal): EtcdError {
  const message = `${subject} was lost during its work, so another holder may have run at the same time`;
  return new EtcdError('refused', message, [], signal.reason, { mayHaveBeenApplied: true });
}

/**
 * Passes a loss to `onLost`. A program that has neither callback gets a process warning. A program that has only
 * `onError` gets no warning, because it has chosen to keep the library's reports out of stderr.
 */
export function reportLoss(loss: EtcdError, { onLost, onError }: LossCallbacks): void {
  if (onLost !== undefined) void runCallback(() => onLost(loss), onError);
  else if (onError === undefined) reportError(loss);
}
