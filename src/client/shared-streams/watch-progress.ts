import type { ResponseHeader } from '../../protocol/wire/index.ts';

/** Whether the member with this ID answers a progress request only after all earlier events. Never rejects. */
export type IsProgressOrdered = (memberId: bigint) => Promise<boolean>;

const MIN_INTERVAL_MS = 1000;
/** Each answer is passed to every watch, so many watches are asked for less often. */
const INTERVAL_PER_WATCH_MS = 10;

interface Watched {
  /** The last revision that the watch was told of. */
  toldRevision: bigint;
  /** Answers below this revision may have been made before the server knew the watch. */
  readonly validFrom: bigint;
}

/**
 * Requests the progress of one Watch stream regularly. etcd reports it by itself only every ten minutes, so a quiet watch
 * would otherwise resume at a revision that has been compacted.
 */
export class WatchProgress<Watch> {
  readonly #isOrdered: IsProgressOrdered;
  readonly #request: () => void;
  readonly #watches = new Map<Watch, Watched>();
  #memberId = 0n;
  #isOrderedMember = false;
  /** The server drops a request while a watch is catching up, so this need not return to 0. */
  #unanswered = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(isOrdered: IsProgressOrdered, request: () => void) {
    this.#isOrdered = isOrdered;
    this.#request = request;
  }

  /** @param header of the response that has created the watch */
  add(watch: Watch, header: ResponseHeader | undefined): void {
    this.#memberId = header?.member_id ?? 0n;
    const validFrom = this.#unanswered === 0 ? 0n : (header?.revision ?? 0n) + 1n;
    this.#watches.set(watch, { toldRevision: 0n, validFrom });
    this.#schedule();
  }

  remove(watch: Watch): void {
    this.#watches.delete(watch);
    if (this.#watches.size > 0) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Whether an answer without a watch ID is one to a request of this object. */
  get isAsking(): boolean {
    return this.#unanswered > 0;
  }

  /** Takes an answer. Returns the watches that have got all events up to `revision`, and do not know it yet. */
  take(revision: bigint): Watch[] {
    this.#unanswered -= 1;
    const advanced: Watch[] = [];
    for (const [watch, watched] of this.#watches) {
      if (revision < watched.validFrom || revision <= watched.toldRevision) continue;
      watched.toldRevision = revision;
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
