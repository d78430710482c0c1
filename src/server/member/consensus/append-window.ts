import type { Clock } from '../../../base/index.ts';
import type { Message } from '../../raft/index.ts';

/** How many appends may be under way to each follower: to distant ones as many as in etcd, to near ones a single one. */
const DISTANT = 512;
const NEAR = 1;
/** With a faster commit the followers are near. It includes the time of their disks. */
const NEAR_MS = 4;
/** The fastest of so many commits counts: it waited for nothing but the network and the disks. */
const COMMITS = 32;

/**
 * Chooses how many appends a leader sends to a follower before it waits for a response. If the network is fast, one at a
 * time is best: what arrives meanwhile is sent together, so that all members process fewer messages, and write their log
 * less often. If it is slow, requests would wait for a second round trip.
 */
export class AppendWindow {
  readonly #clock: Clock;
  readonly #limit: (messages: number) => void;
  /** The last index of the append that is timed; 0 if none is. */
  #timed = 0n;
  #sinceMs = 0;
  #isNear = true;
  /** A tick has passed since the timed append was sent. */
  #isLate = false;
  #commits = 0;
  #fastestMs = Number.POSITIVE_INFINITY;

  /** @param limit sets how many appends may be under way */
  constructor(clock: Clock, limit: (messages: number) => void) {
    this.#clock = clock;
    this.#limit = limit;
    limit(NEAR);
  }

  sent({ type, index, entries }: Message): void {
    if (this.#timed > 0n || type !== 'MsgApp' || entries.length === 0) return;
    this.#timed = index + BigInt(entries.length);
    this.#sinceMs = this.#clock.nowMs();
    this.#isLate = false;
  }

  tick(): void {
    this.#isLate = true;
  }

  /**
   * Whether new entries could not be sent now. Proposals then wait, and the leader writes them to its log in one batch.
   * They wait until the next tick at most, so that requests fail as in etcd if the quorum is lost.
   */
  isFull(commit: bigint): boolean {
    return this.#isNear && !this.#isLate && commit < this.#timed;
  }

  committed(index: bigint): void {
    if (this.#timed === 0n || index < this.#timed) return;
    this.#timed = 0n;
    this.#fastestMs = Math.min(this.#fastestMs, this.#clock.nowMs() - this.#sinceMs);
    this.#commits += 1;
    if (this.#commits < COMMITS) return;
    this.#isNear = this.#fastestMs < NEAR_MS;
    this.#limit(this.#isNear ? NEAR : DISTANT);
    this.#commits = 0;
    this.#fastestMs = Number.POSITIVE_INFINITY;
  }

  /** Forgets an append that may never be committed. */
  reset(): void {
    this.#timed = 0n;
  }
}
