import { childController } from '../base/index.ts';
import type { RetiredCall } from '../protocol/grpc/index.ts';

type Send<Res> = (signal: AbortSignal, hedge: Hedge<Res>) => Promise<Res>;

/**
 * Sends a second request for a repeatable call whose connection the client has left. The first request stays open, because
 * it may only be slow, and might never finish if it had to begin anew each time. The request whose response begins first
 * ends the other request, so that a large response is never received twice at once.
 */
export class Hedge<Res> {
  /** The outcome of the second request, if that request has been sent and not cancelled. */
  outcome: Promise<Res> | undefined;
  /** How many requests of the call come before the second request. */
  readonly depth: number;
  readonly #first: RetiredCall;
  readonly #outer: Hedge<Res> | undefined;
  readonly #timer: NodeJS.Timeout;
  readonly #stop: AbortController;

  /** @param outer given if the first request is itself the second request of a hedge */
  constructor(first: RetiredCall, outer: Hedge<Res> | undefined, delayMs: number, send: Send<Res>) {
    this.depth = (outer?.depth ?? 0) + 1;
    this.#first = first;
    this.#outer = outer;
    this.#stop = childController(first.options.signal);
    this.#timer = setTimeout(() => void this.#sendSecond(send), Math.max(delayMs, 0));
  }

  /** Ends the earlier requests, because the response to the second request has begun. */
  endEarlier(): void {
    this.#first.end();
    this.#outer?.endEarlier();
  }

  /** Ends the second request, or keeps it from being sent. */
  cancel(): void {
    clearTimeout(this.#timer);
    this.outcome = undefined;
    this.#stop.abort();
  }

  async #sendSecond(send: Send<Res>): Promise<void> {
    this.outcome = send(this.#stop.signal, this);
    await this.outcome.catch(() => undefined);
    if (this.outcome !== undefined) this.#first.end();
    this.#stop.abort();
  }
}
