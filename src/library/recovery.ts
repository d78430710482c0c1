/**
 * The retry policy shared by the long-running helpers: `lead`, `register`, live maps, `observe` and waiting for a lock.
 */
import { Deadline } from '../base/index.ts';
import { type CallBounds, hasReason, isTemporary, pause, TOO_MANY_BYTES } from '../client/index.ts';
import { GrpcError } from '../protocol/grpc/index.ts';
import { EtcdError, isOutage, reportError, toEtcdError } from './errors.ts';

const FIRST_WAIT_MS = 50;
const MAX_WAIT_MS = 2000;
/** The backoff is at most a quarter of the TTL, so that most of the TTL is left for the requests after the wait. */
const WAITS_PER_TTL = 4;
/** A repeated error is reported only once in this period. After this long without errors, the backoff is reset. */
const QUIET_MS = 10_000;

/** An error that the library detects itself and that retrying cannot fix. */
export class MisuseError extends EtcdError {}

export interface RecoveryOptions {
  readonly ttlSeconds?: number | undefined;
  readonly onError?: ((error: Error) => void) | undefined;
}

/**
 * The retry policy of one long-running operation, such as `lead` or `register`. Decides whether to try again after an
 * error, reports the error, and waits before the next attempt.
 */
export class Recovery {
  /** The latest error other than an outage. Cleared when etcd accepts the retried requests again. */
  refusal: EtcdError | undefined;
  readonly #onError: RecoveryOptions['onError'];
  readonly #maxWaitMs: number;
  #hasStarted = false;
  #waitMs = FIRST_WAIT_MS;
  #quietAt = Deadline.after(0);
  #reported = { message: '', until: Deadline.after(0) };

  constructor({ ttlSeconds = Number.POSITIVE_INFINITY, onError }: RecoveryOptions) {
    this.#onError = onError;
    this.#maxWaitMs = Math.min(MAX_WAIT_MS, (ttlSeconds * 1000) / WAITS_PER_TTL);
  }

  /**
   * Records that etcd has accepted the operation's requests, which proves that its credentials and arguments are valid.
   */
  accepted(): void {
    this.#hasStarted = true;
    this.refusal = undefined;
  }

  /**
   * Resolves when the failed operation should be tried again.
   * @throws the failure as an EtcdError, if it is permanent or the deadline passes; or the signal's reason, if it fires
   */
  async after(failure: unknown, bounds: CallBounds): Promise<void> {
    const error = toEtcdError(failure, bounds.signal);
    if (bounds.signal?.aborted || !(error instanceof EtcdError) || this.#isFinal(error)) throw error;
    if (!isRoutine(error)) {
      this.refusal = error;
      this.#report(error);
    }
    await this.wait(bounds).catch(() => Promise.reject(toEtcdError(error, bounds.signal)));
  }

  /**
   * Waits with exponential backoff. The time is randomized so that clients do not all retry together. @throws GrpcError
   */
  wait(bounds: CallBounds): Promise<void> {
    this.#waitMs = this.#quietAt.hasPassed ? FIRST_WAIT_MS : Math.min(2 * this.#waitMs, this.#maxWaitMs);
    this.#quietAt = Deadline.after(QUIET_MS);
    return pause((0.5 + Math.random() / 2) * this.#waitMs, bounds);
  }

  /**
   * Whether an error is permanent, so that retrying is pointless (docs/reference/library-errors.md lists these errors). Once the same
   * requests have succeeded, only an invalid option is permanent. Any other error then comes from a change in the
   * cluster, which may be reverted.
   */
  #isFinal(error: EtcdError): boolean {
    if (error.reason === 'options') return true;
    if (this.#hasStarted) return false;
    const { reason, message } = error;
    if (reason === 'denied') return !hasReason(message, 'old-auth-revision');
    return error instanceof MisuseError || hasReason(message, 'empty-key', 'too-many-operations', ...TOO_MANY_BYTES);
  }

  #report(error: EtcdError): void {
    if (error.message === this.#reported.message && !this.#reported.until.hasPassed) return;
    this.#reported = { message: error.message, until: Deadline.after(QUIET_MS) };
    reportError(error, this.#onError);
  }
}

/** Outages and compactions are not reported, because helpers such as `lead` and `liveMap` are meant to hide them. */
const isRoutine = (error: EtcdError): boolean =>
  isOutage(error) || isInterruption(error) || isHistoryGone(error) || hasReason(error.message, 'lease-not-found');

/** A proxy resets the stream when its member goes down, and an overloaded member refuses requests for a moment. */
const isInterruption = ({ reason, cause }: EtcdError): boolean =>
  reason === 'refused' && cause instanceof GrpcError && isTemporary(cause);

export const isHistoryGone = ({ reason, message }: EtcdError): boolean =>
  reason === 'compacted' || hasReason(message, 'future-revision');
