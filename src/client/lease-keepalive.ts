import { Deadline } from '../base/index.ts';
import { GrpcError, StatusCode } from '../protocol/grpc/index.ts';
import type { Init, LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '../protocol/wire/index.ts';
import type { CallBounds, KeepAliveBounds } from './api.ts';
import { linkSignals } from './concurrency/abort.ts';
import { pause, within } from './pause.ts';
import { clientClosed } from './retry.ts';
import type { DuplexStream, StreamSource } from './stream-source.ts';

/** A stream of the LeaseKeepAlive RPC. */
export type KeepAliveStream = DuplexStream<Init<LeaseKeepAliveRequest>, LeaseKeepAliveResponse>;

export type KeepAliveSource = StreamSource<KeepAliveStream>;

/**
 * The number of unread responses to keep. Older ones are dropped: the lease is renewed whether or not they are read.
 */
const QUEUE_LIMIT = 16;
/** The time that clientv3 waits before it opens a new stream. */
const REPLACEMENT_WAIT_MS = 500;
/** The number of renewals per TTL. */
const RENEWALS_PER_TTL = 3;

/**
 * Renews a lease every third of its TTL, even if the reader is slow, and yields the responses. Ends when the server
 * reports that the lease is gone, when the TTL has passed without a response, or when the signal fires.
 * @throws ClientError when the server rejects the request, or the deadline passes
 */
export async function* keepAlive(
  id: bigint,
  source: KeepAliveSource,
  { expiry = Deadline.never, onOverdue, ...bounds }: KeepAliveBounds,
): AsyncGenerator<LeaseKeepAliveResponse, undefined, undefined> {
  const queue: LeaseKeepAliveResponse[] = [];
  const stop = new AbortController();
  const onAbort = (): void => stop.abort();
  bounds.signal?.addEventListener('abort', onAbort);
  if (bounds.signal?.aborted) stop.abort();
  let wake: (() => void) | undefined;
  let end: { readonly error: unknown } | undefined;
  const renewal = new Renewal(id, source, { ...bounds, signal: stop.signal }, expiry, (response) => {
    if (queue.push(response) > QUEUE_LIMIT) queue.shift();
    wake?.();
  });
  const finish = (error?: unknown): void => {
    end = { error };
    wake?.();
  };
  renewal.run().then((outcome) => {
    if (outcome === 'overdue') onOverdue?.();
    finish();
  }, finish);
  try {
    for (;;) {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) yield next;
      if (end !== undefined) break;
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
    if (end.error !== undefined && !stop.signal.aborted) throw await source.fail(end.error, bounds);
  } finally {
    bounds.signal?.removeEventListener('abort', onAbort);
    stop.abort();
  }
}

/** Renews one lease, and opens a new stream whenever one ends. */
class Renewal {
  readonly #id: bigint;
  readonly #source: KeepAliveSource;
  readonly #bounds: CallBounds;
  readonly #onAnswer: (response: LeaseKeepAliveResponse) => void;
  /**
   * When the lease expires without another renewal. It may be unknown before the first response. The TTL is counted
   * from when the renewal request was sent, so this time is never later than the real expiry on the server.
   */
  #expiry: Deadline;
  /** The time between renewals, and how long to wait for a response before opening another stream. */
  #answerTimeoutMs: number;

  constructor(
    id: bigint,
    source: KeepAliveSource,
    bounds: CallBounds,
    expiry: Deadline,
    onAnswer: (response: LeaseKeepAliveResponse) => void,
  ) {
    this.#id = id;
    this.#source = source;
    this.#bounds = bounds;
    this.#expiry = expiry;
    this.#answerTimeoutMs = expiry.remainingMs() / RENEWALS_PER_TTL;
    this.#onAnswer = onAnswer;
  }

  /** Returns when the server reports that the lease is gone, or when the TTL has passed without a response. */
  async run(): Promise<'gone' | 'overdue'> {
    for (;;) {
      try {
        const failure = await this.#oneStream();
        if (failure === 'gone') return failure;
        await this.#source.recovery.after(failure, this.#life);
      } catch (error) {
        if (this.#expiry.hasPassed) return 'overdue';
        throw error;
      }
    }
  }

  /**
   * The caller's signal and deadline. If the lease expires before that deadline, its expiry is the deadline instead.
   */
  get #life(): CallBounds {
    return { ...this.#bounds, deadline: this.#expiry.min(this.#bounds.deadline ?? Deadline.never) };
  }

  async #oneStream(): Promise<GrpcError | 'gone' | undefined> {
    // Stop waiting for the stream when the lease expires. But do not make that expiry the stream's own deadline,
    // because renewals extend the lease and the stream must stay open.
    const stream = await within(this.#source.open(this.#bounds), this.#life);
    const answers = stream[Symbol.asyncIterator]();
    try {
      for (let next = answers.next(); ; ) {
        const sentAtMs = performance.now();
        // A failed write also fails the stream, and reading from it returns that error.
        stream.write({ ID: this.#id }).catch(() => undefined);
        const answer = await this.#withTimeout(next);
        if (answer.done) return undefined;
        if (answer.value.TTL <= 0n) return 'gone';
        this.#take(answer.value, sentAtMs);
        next = answers.next();
        if (!(await this.#staysUntilNextRenewal(next))) return undefined;
      }
    } catch (error) {
      if (error instanceof GrpcError) return error;
      throw error;
    } finally {
      stream.cancel();
    }
  }

  #take(response: LeaseKeepAliveResponse, sentAtMs: number): void {
    const ttlMs = Number(response.TTL) * 1000;
    this.#expiry = Deadline.after(ttlMs - (performance.now() - sentAtMs));
    this.#answerTimeoutMs = ttlMs / RENEWALS_PER_TTL;
    this.#source.recovery.progressed();
    this.#onAnswer(response);
  }

  /**
   * Waits until the next renewal is due. If the stream ends before that, waits only briefly, so that a new stream is
   * opened early and time remains if the next server fails too.
   * @returns false when the stream has ended
   * @throws GrpcError if the deadline passes or the signal fires first
   */
  async #staysUntilNextRenewal(next: Promise<IteratorResult<LeaseKeepAliveResponse>>): Promise<boolean> {
    const over = new AbortController();
    const either = linkSignals(this.#bounds.signal, over.signal);
    const due = pause(this.#answerTimeoutMs, { ...this.#life, signal: either.signal }).then(() => true);
    const ended = next.then(
      ({ done }) => (done ? false : due),
      () => false,
    );
    const stays = await Promise.race([due, ended]).finally(() => {
      due.catch(() => undefined);
      over.abort();
      either.release();
    });
    // Do not wait for a new stream if the client is closed, because the wait would keep the process running.
    if (this.#source.recovery.isClosed === true) throw clientClosed();
    if (!stays) await pause(Math.min(REPLACEMENT_WAIT_MS, this.#answerTimeoutMs), this.#life);
    return stays;
  }

  /**
   * Waits for a response for a limited time. If this server hangs, enough time then remains to renew the lease on
   * another stream.
   */
  async #withTimeout<T>(answer: Promise<T>): Promise<T> {
    const answerDeadline = Deadline.after(this.#answerTimeoutMs);
    const responded = this.#source.expectResponse?.(this.#answerTimeoutMs);
    try {
      return await within(answer, {
        ...this.#bounds,
        deadline: answerDeadline.min(this.#life.deadline ?? Deadline.never),
      });
    } catch (error) {
      const isOurs = answerDeadline.hasPassed && !(this.#life.deadline?.hasPassed ?? false);
      if (!isOurs) throw error;
      this.#source.unanswered?.();
      throw new GrpcError(StatusCode.Unavailable, 'the server did not answer in time');
    } finally {
      responded?.();
    }
  }
}
