import type { ResponseHeader } from '../../protocol/wire/index.ts';

/** Whether the member with this ID answers a progress request only after all earlier events. Never rejects. */
export type IsProgressOrdered = (memberId: bigint) => Promise<boolean>;

const MIN_INTERVAL_MS = 1000;
/**
 * Each watch adds this much time to the interval between progress requests, because every progress response has to be
 * passed to every watch.
 */
const INTERVAL_PER_WATCH_MS = 10;

interface Watched {
  /** The last progress revision that was delivered to the watch. */
  reportedRevision: bigint;
  /**
   * Ignore progress responses below this revision, because the server may have sent them before it created the watch.
   */
  readonly validFrom: bigint;
}

/**
 * Sends regular progress requests on one Watch stream. By itself, etcd reports progress only every ten minutes, so an
 * idle watch could otherwise resume at a revision that has been compacted.
 */
export class WatchProgress<Watch> {
  readonly #isOrdered: IsProgressOrdered;
  readonly #request: () => void;
  readonly #watches = new Map<Watch, Watched>();
  #memberId = 0n;
  #isOrderedMember = false;
  /**
   * The number of unanswered requests. It may never return to 0, because the server drops requests while a watch
   * catches up.
   */
  #unanswered = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(isOrdered: IsProgressOrdered, request: () => void) {
    this.#isOrdered = isOrdered;
    this.#request = request;
  }

  /** @param header the header of the response that confirmed the watch's creation */
  add(watch: Watch, header: ResponseHeader | undefined): void {
    this.#memberId = header?.member_id ?? 0n;
    const validFrom = this.#unanswered === 0 ? 0n : (header?.revision ?? 0n) + 1n;
    this.#watches.set(watch, { reportedRevision: 0n, validFrom });
    this.#schedule();
  }

  remove(watch: Watch): void {
    this.#watches.delete(watch);
    if (this.#watches.size > 0) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /**
   * Whether a progress request from this object is still unanswered. If so, the next response without a watch ID is
   * taken as the answer to that request.
   */
  get isAsking(): boolean {
    return this.#unanswered > 0;
  }

  /**
   * Handles a progress response. Returns the watches that should now be told that they are up to date with `revision`.
   */
  take(revision: bigint): Watch[] {
    this.#unanswered -= 1;
    const advanced: Watch[] = [];
    for (const [watch, watched] of this.#watches) {
      if (revision < watched.validFrom || revision <= watched.reportedRevision) continue;
      watched.reportedRevision = revision;
      advanced.push(watch);
    }
    return advanced;
  }

  #schedule(): void {
    if (this.#watches.size === 0) return;
    const intervalMs = Math.max(MIN_INTERVAL_MS, this.#watches.size * INTERVAL_PER_WATCH_MS);
    this.#timer ??= setTimeout(() => void this.#ask(), intervalMs).unref();
  }

  async #ask(): Promise<void> {
    this.#isOrderedMember ||= this.#memberId !== 0n && (await this.#isOrdered(this.#memberId));
    this.#timer = undefined;
    if (this.#isOrderedMember) {
      this.#unanswered += 1;
      this.#request();
    }
    this.#schedule();
  }
}
