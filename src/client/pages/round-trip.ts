/**
 * A server counts as distant only if its fastest response takes at least this long. Shorter times mostly measure the
 * server's work, not the network.
 */
const MIN_DISTANT_MS = 8;
/**
 * Fetching a page should take at most as long as this many round trips. MAX_PAGE_MS also keeps that time far below the
 * request timeout on a slow link.
 */
const ROUND_TRIPS_PER_PAGE = 10;
const MAX_PAGE_MS = 750;
/** How many keys etcd can count in a millisecond. READ_KEYS_PER_MS is how many it can return without their values. */
const COUNTED_KEYS_PER_MS = 2000;
const READ_KEYS_PER_MS = 300;

/** Estimates the round-trip time to a server from the fastest request, and derives page sizes from it. */
export class RoundTrip {
  #fastestMs = Number.POSITIVE_INFINITY;
  #lastMs = 0;

  /** Wraps `send` so that the duration of each request is recorded. */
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

  /** The factor by which the next response may be larger than the last response. 0 if the server is nearby. */
  get growth(): number {
    return this.#ms && Math.min(ROUND_TRIPS_PER_PAGE * this.#ms, MAX_PAGE_MS) / this.#lastMs;
  }

  /** How many keys the server can count in the time of one round trip. 0 if the server is nearby. */
  get countedKeys(): number {
    return Math.floor(this.#ms * COUNTED_KEYS_PER_MS);
  }

  /** How many keys (without values) the server can read in the time of one round trip. 0 if the server is nearby. */
  get readKeys(): number {
    return Math.floor(this.#ms * READ_KEYS_PER_MS);
  }

  get #ms(): number {
    return this.#fastestMs >= MIN_DISTANT_MS && Number.isFinite(this.#fastestMs) ? this.#fastestMs : 0;
  }
}
