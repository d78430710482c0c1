/** Below this, the time of a request is the server's work or noise, and not distance. */
const MIN_DISTANT_MS = 8;
/** A page should take at most this many round trips, and stay far below the timeout of a request on a slow link. */
const ROUND_TRIPS_PER_PAGE = 10;
const MAX_PAGE_MS = 750;
/** How many keys etcd counts, and reads without their values, in a millisecond. */
const COUNTED_KEYS_PER_MS = 2000;
const READ_KEYS_PER_MS = 300;

/** Estimates the round trip to a server as the time of the fastest request, and what else that time is worth. */
export class RoundTrip {
  #fastestMs = Number.POSITIVE_INFINITY;
  #lastMs = 0;

  /** Returns `send`, with the time of each answer recorded. */
  timed<Request, Response>(send: (request: Request) => Promise<Response>): (request: Request) => Promise<Response> {
    return async (request) => {
      const startMs = performance.now();
      const response = await send(request);
      this.#lastMs = performance.now() - startMs;
      this.#fastestMs = Math.min(this.#fastestMs, this.#lastMs);
      return response;
    };
  }

  get isDistant(): boolean {
    return this.#ms > 0;
  }

  /** How many times as large as the last answer the next one may be. 0 if the server is near. */
  get growth(): number {
    return this.#ms && Math.min(ROUND_TRIPS_PER_PAGE * this.#ms, MAX_PAGE_MS) / this.#lastMs;
  }

  /** How many keys the server counts in one round trip. 0 if it is near. */
  get countedKeys(): number {
    return Math.floor(this.#ms * COUNTED_KEYS_PER_MS);
  }

  /** How many keys without values it reads in one round trip. 0 if it is near. */
  get readKeys(): number {
    return Math.floor(this.#ms * READ_KEYS_PER_MS);
  }

  get #ms(): number {
    return this.#fastestMs >= MIN_DISTANT_MS && Number.isFinite(this.#fastestMs) ? this.#fastestMs : 0;
  }
}
