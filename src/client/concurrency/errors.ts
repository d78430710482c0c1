import type { WatchUpdate } from '../api.ts';

/** An error of a lock or an election, with the message of etcd's Go client. */
export class ConcurrencyError extends Error {
  override readonly name = 'ConcurrencyError';
  /** True if the session's lease has expired, so that etcd has deleted its key in the lock or election. */
  readonly isExpired: boolean;

  constructor(message: string, { isExpired = false } = {}) {
    super(message);
    this.isExpired = isExpired;
  }
}

const expired = (what: string): ConcurrencyError =>
  new ConcurrencyError(`${what}: session is expired`, { isExpired: true });

export const sessionExpired = (): ConcurrencyError => expired('mutex');
export const candidacyExpired = (): ConcurrencyError => expired('election');
export const isExpired = (error: unknown): boolean => error instanceof ConcurrencyError && error.isExpired;
export const notLeader = (): ConcurrencyError => new ConcurrencyError('election: not leader');
export const interrupted = (): ConcurrencyError => new ConcurrencyError('context canceled');
export const lostWatcher = (): ConcurrencyError => new ConcurrencyError('lost watcher waiting for delete');

/** The reason why a watch was canceled: the failed call with its explanations, or else the server's text. */
export const cancellationError = ({ error, cancelReason }: WatchUpdate): Error =>
  error ?? new ConcurrencyError(cancelReason);
