import { type CancelSignal, type Clock, encodeUint64, isError, latin1 } from '../../../base/index.ts';
import type { Metrics } from '../../metrics/index.ts';
import type { ReadState } from '../../raft/index.ts';
import { etcdErrors } from '../../../protocol/wire/etcd-error.ts';

/**
 * An unanswered ReadIndex request is sent again after this time, because a message may have been lost or there may have
 * been no leader.
 */
const RETRY_MS = 500;

export interface ReadIndexDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly timeoutMs: number;
  nextId(): bigint;
  /** Sends a ReadIndex request to the leader. The result is passed to `answered`. */
  ask(context: Uint8Array): void;
  untilApplied(index: bigint): Promise<void>;
}

interface Reader {
  readonly settle: () => void;
  readonly fail: (error: Error) => void;
  /** Such a reader waits only for the leader's answer, and not for this member's state. */
  readonly isConfirmation?: true;
}

/** A ReadIndex request, shared by all readers that were waiting when it was first sent. */
interface Round {
  readonly readers: readonly Reader[];
  /**
   * The ids under which this ReadIndex request and its retries were sent. An answer with any other id is ignored,
   * because it belongs to an earlier request and its index may be too old for these readers.
   */
  readonly ids: Set<string>;
  readonly cancelTimeout: () => void;
  cancelRetry: () => void;
}

/**
 * Linearizable reads by raft's ReadIndex, without a log entry. A member may answer from its own state once it has
 * applied everything that the leader had committed when the read arrived. Only one request is pending at a time. Reads
 * that arrive after it was sent wait for the next request, because the pending answer may be out of date for them.
 */
export class ReadIndex {
  readonly #deps: ReadIndexDeps;
  #waiting: Reader[] = [];
  #round: Round | undefined;
  #isBeginning = false;
  /**
   * True if the leader has returned the read index, but this member has not yet applied all entries up to that index.
   */
  #isCatchingUp = false;
  #isConfirmationWaiting = false;
  #closed: Error | undefined;

  constructor(deps: ReadIndexDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves when the state is recent enough for a linearizable read.
   * @throws EtcdError timeout, leaderChanged, stopped, canceled
   */
  catchUp(signal?: CancelSignal): Promise<void> {
    if (this.#closed) return Promise.reject(this.#closed);
    if (signal?.aborted) return Promise.reject(etcdErrors.canceled());
    return new Promise((settle, fail) => {
      if (!signal) this.#waiting.push({ settle, fail });
      else {
        const abort = (): void => fail(etcdErrors.canceled());
        const forget = (): void => signal.removeEventListener('abort', abort);
        signal.addEventListener('abort', abort, { once: true });
        this.#waiting.push({
          settle: () => (forget(), settle()),
          fail: (error) => (forget(), fail(error)),
        });
      }
      this.#beginSoon();
    });
  }

  /**
   * Resolves when a quorum has confirmed the leader. Unlike `catchUp`, it does not wait for this member's disk, or for
   * the reads that do.
   * @throws EtcdError timeout, leaderChanged, stopped
   */
  confirm(): Promise<void> {
    if (this.#closed) return Promise.reject(this.#closed);
    return new Promise((settle, fail) => {
      this.#waiting.push({ settle, fail, isConfirmation: true });
      this.#isConfirmationWaiting = true;
      this.#beginSoon();
    });
  }

  answered(states: readonly ReadState[]): void {
    const round = this.#round;
    const state = round && states.findLast(({ context }) => round.ids.has(latin1(context)));
    if (round && !state) this.#deps.metrics.add('etcd_server_slow_read_indexes_total');
    if (!round || !state) return;
    this.#end(round);
    this.#isCatchingUp = true;
    for (const { settle, isConfirmation } of round.readers) if (isConfirmation) settle();
    void this.#finish(round, state.index);
    this.#beginSoon();
  }

  /** Fails the pending request, because it was sent to the previous leader. */
  leaderChanged(): void {
    const round = this.#round;
    if (!round) return;
    this.#end(round);
    this.#deps.metrics.add('etcd_server_read_indexes_failed_total');
    for (const { fail } of round.readers) fail(etcdErrors.leaderChanged());
    this.#beginSoon();
  }

  /**
   * Sends the pending ReadIndex request again when a new leader has committed its first entry. A leader does not answer
   * ReadIndex requests before that.
   */
  firstCommitInTerm(): void {
    if (this.#round) this.#ask(this.#round);
  }

  close(error: Error): void {
    this.#closed = error;
    const round = this.#round;
    if (round) this.#end(round);
    for (const { fail } of [...(round?.readers ?? []), ...this.#waiting]) fail(error);
    this.#waiting = [];
  }

  /**
   * Sends the next ReadIndex request in a microtask, so that all reads that arrive in the same event loop turn share
   * one request.
   */
  #beginSoon(): void {
    if (this.#isBeginning || this.#round || (this.#isCatchingUp && !this.#isConfirmationWaiting)) return;
    this.#isBeginning = true;
    queueMicrotask(() => {
      this.#isBeginning = false;
      if (this.#waiting.length > 0 && !this.#round && !this.#closed) this.#begin();
    });
  }

  #begin(): void {
    const readers = this.#waiting;
    this.#waiting = [];
    this.#isConfirmationWaiting = false;
    const { clock, timeoutMs } = this.#deps;
    const cancelTimeout = clock.after(timeoutMs, () => this.#timedOut(round));
    const round: Round = { readers, ids: new Set(), cancelTimeout, cancelRetry: () => undefined };
    this.#round = round;
    this.#ask(round);
  }

  #ask(round: Round): void {
    round.cancelRetry();
    round.cancelRetry = this.#deps.clock.after(RETRY_MS, () => this.#ask(round));
    const context = encodeUint64(this.#deps.nextId());
    round.ids.add(latin1(context));
    this.#deps.ask(context);
  }

  #timedOut(round: Round): void {
    this.#end(round);
    this.#deps.metrics.add('etcd_server_slow_read_indexes_total');
    for (const { fail } of round.readers) fail(etcdErrors.timeout());
    this.#beginSoon();
  }

  async #finish({ readers }: Round, index: bigint): Promise<void> {
    try {
      await this.#deps.untilApplied(index);
      for (const { settle } of readers) settle();
    } catch (error) {
      const reason = isError(error) ? error : etcdErrors.stopped();
      for (const { fail } of readers) fail(reason);
    }
    this.#isCatchingUp = false;
    if (this.#waiting.length > 0) this.#beginSoon();
  }

  #end(round: Round): void {
    round.cancelTimeout();
    round.cancelRetry();
    this.#round = undefined;
  }
}
