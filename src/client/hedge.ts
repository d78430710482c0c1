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
  readonly #sentAtMs = performance.now();
  readonly #delayMs: number;
  readonly #outer: Hedge<Res> | undefined;
  readonly #send: Send<Res>;
  #first: RetiredCall | undefined;
  #timer: NodeJS.Timeout | undefined;
  #stop: AbortController | undefined;

  /**
   * @param delayMs the minimum time between the two requests
   * @param outer given if the first request is itself the second request of a hedge. The delay of that hedge is then
   * doubled, so that a slow and costly read is sent only a few times.
   */
  constructor(delayMs: number, outer: Hedge<Res> | undefined, send: Send<Res>) {
    this.#delayMs = outer ? 2 * outer.#delayMs : delayMs;
    this.#outer = outer;
    this.#send = send;
  }

  start(first: RetiredCall): void {
    if (this.#first !== undefined) return;
    this.#first = first;
    const leftMs = this.#sentAtMs + this.#delayMs - performance.now();
    this.#timer = setTimeout(() => void this.#sendSecond(first), Math.max(leftMs, 0));
  }

  firstAnswers(): void {
    this.cancel();
    for (let outer = this.#outer; outer !== undefined; outer = outer.#outer) outer.#first?.end();
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.outcome = undefined;
    this.#stop?.abort();
  }

  async #sendSecond(first: RetiredCall): Promise<void> {
    this.#stop = childController(first.options.signal);
    this.outcome = this.#send(this.#stop.signal, this);
    await this.outcome.catch(() => undefined);
    if (this.outcome !== undefined) first.end();
    this.#stop.abort();
  }
}
