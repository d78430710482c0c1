const PREFIX_BITS = 48n;
const COUNTER_BITS = 8n;
const SUFFIX_MASK = (1n << PREFIX_BITS) - 1n;
const TIME_MASK = (1n << 40n) - 1n;

/**
 * Generates request ids that are unique within the cluster and across restarts. As in etcd, an id has three parts: the
 * low 16 bits of the member id, 40 bits of the start time in milliseconds, and an 8-bit counter. When the counter
 * overflows, it carries into the time bits.
 */
export class RequestIds {
  readonly #prefix: bigint;
  #suffix: bigint;

  constructor(memberId: bigint, wallMs: number) {
    this.#prefix = BigInt.asUintN(16, memberId) << PREFIX_BITS;
    this.#suffix = (BigInt(Math.trunc(wallMs)) & TIME_MASK) << COUNTER_BITS;
  }

  /**
   * Keeps ids unique across restarts if the start time does not change, as on a virtual clock that stands still. The
   * member would otherwise take a replayed entry for the answer to a new request, and repeat the ids of its leases.
   * @param restarts how often the member was restarted on this clock
   * @param lastIndex the end of the log, which separates the runs of a data directory on different clocks with the same time
   */
  skipEarlierRuns(restarts: number, lastIndex: bigint): void {
    this.#suffix += (BigInt(restarts) << 32n) + (lastIndex << 16n);
  }

  next(): bigint {
    this.#suffix = (this.#suffix + 1n) & SUFFIX_MASK;
    return this.#prefix | this.#suffix;
  }
}
