import { Deadline, Timer } from '../../base/index.ts';
import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import type { Init, LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '../../protocol/wire/index.ts';
import type { CallBounds } from '../api.ts';
import { boundsError, pause } from '../pause.ts';
import { clientClosed } from '../retry.ts';
import type { DuplexStream, StreamSource } from '../stream-source.ts';

/** A stream of the LeaseKeepAlive RPC. */
export type KeepAliveStream = DuplexStream<Init<LeaseKeepAliveRequest>, LeaseKeepAliveResponse>;

export type KeepAliveSource = StreamSource<KeepAliveStream>;

/** The server has reported that the lease is gone, or the TTL has passed without a response. */
export type Loss = { readonly kind: 'gone' } | { readonly kind: 'overdue'; readonly cause: string };

/** The time that clientv3 waits before it opens a new stream, or repeats a request. */
const RETRY_MS = 500;
const RENEWALS_PER_TTL = 3;
/** However long the TTL is, a second request follows an unanswered request after this time. */
const MAX_FIRST_WAIT_MS = 2000;

interface Request {
  readonly stream: KeepAliveStream;
  readonly sentAtMs: number;
  /** Ends the checks of the connection. */
  readonly responded: (() => void) | undefined;
}

/**
 * Renews one lease. While a response is late, further requests go out on other streams, and every response counts. A
 * stream carries one request at a time, because etcd handles the requests of a stream in turn: behind a slow request,
 * each further request would fall further behind.
 */
export class Renewal {
  readonly #id: bigint;
  readonly #source: KeepAliveSource;
  readonly #bounds: CallBounds;
  readonly #onAnswer: (response: LeaseKeepAliveResponse, expiry: Deadline) => void;
  /**
   * When the lease expires without another renewal. It may be unknown before the first response. The TTL is counted
   * from when the request was sent, so this time is never later than the real expiry on the server.
   */
  #expiry: Deadline;
  /** The time between renewals. It is infinite while the TTL is unknown. */
  #intervalMs: number;
  #nextRequest = Deadline.after(0);
  /** The unanswered requests, oldest first. */
  #requests: Request[] = [];
  /** The stream that has answered last, and waits for the next request. */
  #idle: KeepAliveStream | undefined;
  #isOpening = false;
  /** The last failure of a stream since the last response. */
  #failure: GrpcError | undefined;
  #end: Loss | { readonly kind: 'failed'; readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;

  /** @param bounds the caller has to abort its signal when `run` has ended */
  constructor(
    id: bigint,
    source: KeepAliveSource,
    bounds: CallBounds,
    expiry: Deadline,
    onAnswer: (response: LeaseKeepAliveResponse, expiry: Deadline) => void,
  ) {
    this.#id = id;
    this.#source = source;
    this.#bounds = bounds;
    this.#expiry = expiry;
    this.#intervalMs = expiry.remainingMs() / RENEWALS_PER_TTL;
    this.#onAnswer = onAnswer;
  }

  /** @throws GrpcError if the server refuses the renewal, the deadline passes or the signal fires */
  async run(): Promise<Loss> {
    this.#bounds.signal?.addEventListener('abort', () => this.#wake?.());
    // A known expiry comes from a grant, which has shown that the endpoints lead to etcd.
    if (this.#expiry.isFinite) this.#source.recovery.progressed();
    while ((this.#end ??= this.#timeIsUp()) === undefined) {
      if (this.#canSend && this.#nextRequest.hasPassed) this.#sendNext();
      await this.#nextChange();
    }
    this.#idle?.cancel();
    this.#idle = undefined;
    this.#requests.splice(0).forEach(cancel);
    if (this.#end.kind === 'failed') throw this.#end.error;
    return this.#end;
  }

  get #canSend(): boolean {
    return this.#idle !== undefined || !this.#isOpening;
  }

  #timeIsUp() {
    if (this.#expiry.hasPassed) return { kind: 'overdue', cause: this.#causeOfDelay() } as const;
    const error = boundsError(this.#bounds);
    return error && ({ kind: 'failed', error } as const);
  }

  #causeOfDelay(): string {
    if (this.#failure !== undefined) return this.#failure.details;
    return this.#requests.length > 0 || this.#isOpening ? 'no answer came from etcd' : 'this process was stalled';
  }

  async #nextChange(): Promise<void> {
    const end = this.#expiry.min(this.#bounds.deadline ?? Deadline.never);
    const waitMs = (this.#canSend ? end.min(this.#nextRequest) : end).remainingMs();
    using _timer = new Timer(Math.ceil(waitMs), () => this.#wake?.());
    await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  #sendNext(): void {
    const stream = this.#idle;
    this.#idle = undefined;
    if (stream !== undefined) return this.#send(stream);
    const unanswered = this.#requests.at(-1);
    if (unanswered !== undefined) this.#source.unanswered?.(unanswered.stream);
    void this.#open();
  }

  #send(stream: KeepAliveStream): void {
    const responded = this.#source.expectResponse?.(this.#intervalMs, stream);
    this.#requests.push({ stream, sentAtMs: performance.now(), responded });
    this.#nextRequest = Deadline.after(this.#waitForAnswerMs());
    // A failed write also fails the stream, and reading from it returns that error.
    stream.write({ ID: this.#id }).catch(() => undefined);
  }

  /** The wait doubles with each unanswered request, up to half of the interval, so that few streams are open. */
  #waitForAnswerMs(): number {
    const firstWaitMs = Number.isFinite(this.#intervalMs) ? MAX_FIRST_WAIT_MS : RETRY_MS;
    return Math.min(firstWaitMs * 2 ** (this.#requests.length - 1), this.#intervalMs / 2);
  }

  /** Sends a request on a new stream. The expiry is not that stream's deadline, because renewals extend the lease. */
  async #open(recovered?: Promise<void>): Promise<void> {
    this.#isOpening = true;
    try {
      await recovered;
      const stream = await this.#source.open(this.#bounds);
      if (this.#end !== undefined) return stream.cancel();
      this.#send(stream);
      void this.#read(stream);
    } catch (error) {
      this.#end ??= { kind: 'failed', error };
    } finally {
      this.#isOpening = false;
      this.#wake?.();
    }
  }

  async #read(stream: KeepAliveStream): Promise<void> {
    try {
      for await (const response of stream) this.#take(stream, response);
      this.#replace(stream, undefined);
    } catch (error) {
      if (error instanceof GrpcError) this.#replace(stream, error);
      else this.#end ??= { kind: 'failed', error };
    }
    this.#wake?.();
  }

  #take(stream: KeepAliveStream, response: LeaseKeepAliveResponse): void {
    const request = this.#requests.find((each) => each.stream === stream);
    if (request === undefined) return;
    this.#wake?.();
    if (response.TTL <= 0n) return void (this.#end ??= { kind: 'gone' });
    // The responses to older requests could not extend the lease any further.
    this.#requests.splice(0, this.#requests.indexOf(request)).forEach(cancel);
    this.#requests.shift()?.responded?.();
    this.#idle?.cancel();
    this.#idle = stream;
    this.#failure = undefined;

    const ttlMs = Number(response.TTL) * 1000;
    const tookMs = performance.now() - request.sentAtMs;
    this.#expiry = Deadline.after(ttlMs - tookMs);
    this.#intervalMs = ttlMs / RENEWALS_PER_TTL;
    const newest = this.#requests.at(-1);
    this.#nextRequest = Deadline.after(
      newest ? newest.sentAtMs + this.#waitForAnswerMs() - performance.now() : this.#intervalMs - tookMs,
    );
    this.#source.recovery.progressed();
    this.#onAnswer(response, this.#expiry);
  }

  /** Replaces a stream that has ended, even before the next renewal is due, so that time remains for further failures. */
  #replace(stream: KeepAliveStream, failure: GrpcError | undefined): void {
    const request = this.#requests.find((each) => each.stream === stream);
    const wasIdle = stream === this.#idle;
    // We have cancelled this stream ourselves.
    if (request === undefined && !wasIdle) return;
    const wasNewest = request === this.#requests.at(-1);
    cancel(request ?? { stream, responded: undefined });
    this.#requests = this.#requests.filter((each) => each !== request);
    if (wasIdle) this.#idle = undefined;
    this.#failure = failure ?? this.#failure;
    // etcd gives this code to the errors of its inner parts, which another member may not have.
    if (failure?.code === StatusCode.Unknown) this.#source.unanswered?.(stream);
    if (wasNewest && !this.#isOpening) void this.#open(this.#recover(wasIdle, failure));
  }

  async #recover(wasIdle: boolean, failure: GrpcError | undefined): Promise<void> {
    const { recovery } = this.#source;
    if (!wasIdle) return recovery.after(failure, this.#bounds);
    // Do not wait for a new stream if the client is closed, because the wait would keep the process running.
    if (recovery.isClosed === true) throw clientClosed();
    await pause(Math.min(RETRY_MS, this.#intervalMs), this.#bounds);
    await recovery.after(undefined, this.#bounds);
  }
}

function cancel({ stream, responded }: Omit<Request, 'sentAtMs'>): void {
  responded?.();
  stream.cancel();
}
