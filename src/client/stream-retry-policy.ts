import { GrpcError, StatusCode, TransportFailure } from '../protocol/grpc/index.ts';
import type { CallBounds } from './api.ts';
import type { Caller } from './caller.ts';
import { isRefusal } from './outcome.ts';
import { boundsError, jittered, pause } from './pause.ts';
import { clientClosed, isLearnerRefusal, isStaleToken, isTemporary, isUnavailable } from './retry.ts';

const FIRST_WAIT_MS = 2;
const LONGEST_WAIT_MS = 100;
/** The maximum number of unexpected failures in a row before a read gives up. */
const MAX_UNEXPECTED_FAILURES = 10;
/**
 * The user is notified after this many failures in a row. That takes a few seconds, longer than most elections and
 * restarts.
 */
const FAILURES_BEFORE_NOTICE = 50;

type PolicyCaller = Pick<
  Caller,
  'renewToken' | 'isClosed' | 'stalled' | 'maxLearnerRefusals' | 'beforeRetry' | 'hasUser'
>;

/**
 * - `renewal` goes on after every error but a refusal, because giving up hands a lock to a second holder.
 * - `watch` goes on after the errors that are known to pass, as in clientv3.
 * - `read` also gives up after MAX_UNEXPECTED_FAILURES.
 */
export type StreamKind = 'renewal' | 'watch' | 'read';

/** Decides whether to open a new stream after a stream has ended. */
export class StreamRetryPolicy {
  readonly #caller: PolicyCaller;
  readonly #kind: StreamKind;
  #hasWorked = false;
  #token: string | undefined;
  #renewals = 0;
  #failures = 0;
  #unexpectedFailures = 0;
  #learnerRefusals = 0;
  #waitMs = FIRST_WAIT_MS;

  constructor(caller: PolicyCaller, kind: StreamKind) {
    this.#caller = caller;
    this.#kind = kind;
  }

  /** Records the token of a new stream. */
  opened(token: string): void {
    this.#token = token;
  }

  get isClosed(): boolean {
    return this.#caller.isClosed;
  }

  /** Records that the current stream works, which resets all counters. */
  progressed(): void {
    this.#hasWorked = true;
    this.#renewals = 0;
    this.#failures = 0;
    this.#unexpectedFailures = 0;
    this.#waitMs = FIRST_WAIT_MS;
  }

  /**
   * Resolves, after a short wait or with a new token, when the caller should open another stream.
   * @param error the error that ended the stream; undefined if the server ended it without one
   * @throws GrpcError when a new stream would fail too
   */
  async after(error: GrpcError | undefined, bounds: CallBounds): Promise<void> {
    const over = boundsError(bounds);
    if (over !== undefined) throw error?.code === over.code ? error : over;
    if (this.isClosed) throw error ?? clientClosed();
    if (error !== undefined) {
      const failure = await this.#renewToken(error, bounds);
      if (failure === undefined) return;
      if (!this.#isPassing(failure)) throw failure;
    }
    // This error was not about the token, so start counting token renewals from 0 again. During a long outage, the
    // token may expire several times.
    this.#renewals = 0;
    this.#failures += 1;
    if (this.#failures === FAILURES_BEFORE_NOTICE) this.#caller.stalled();
    await pause(jittered(this.#waitMs), bounds);
    if (error !== undefined) this.#caller.beforeRetry(error);
    this.#waitMs = Math.min(2 * this.#waitMs, LONGEST_WAIT_MS);
  }

  /**
   * Returns undefined if a new token was obtained. Otherwise returns the stream's error, or the error that interrupted
   * the token renewal.
   */
  async #renewToken(error: GrpcError, bounds: CallBounds): Promise<GrpcError | undefined> {
    try {
      if (!(await this.#caller.renewToken(error, this.#renewals, bounds, this.#token))) return error;
      this.#renewals += 1;
      return undefined;
    } catch (failure) {
      if (failure instanceof GrpcError) return failure;
      throw failure;
    }
  }

  /** Whether the connection, a proxy or this member caused the error, and not the request. */
  #isPassing(error: GrpcError): boolean {
    if (isUnavailable(error)) return true;
    if (isLearnerRefusal(error) && !this.#hasWorked && ++this.#learnerRefusals >= this.#caller.maxLearnerRefusals)
      return false;
    // The request worked before, so a response that is not gRPC (a web page, a 404) now comes from a proxy whose
    // backends are down.
    const isProxy = this.#hasWorked && error.cause instanceof TransportFailure;
    if (isProxy || isTemporary(error) || isLearnerRefusal(error))
      return this.#kind !== 'read' || ++this.#unexpectedFailures <= MAX_UNEXPECTED_FAILURES;
    if (error.code === StatusCode.Internal) return this.#kind !== 'read';
    if (this.#kind !== 'renewal' || error.cause instanceof TransportFailure) return false;
    // While users or roles keep changing, even a new token can be outdated when it arrives. A configured token stays so.
    return isStaleToken(error.details) ? this.#caller.hasUser || !this.#token : !isRefusal(error);
  }
}
