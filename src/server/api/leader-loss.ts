import type { Clock } from '../../base/index.ts';
import type { MemberApi } from '../member/index.ts';

/** Streams end after this many election timeouts without a leader. Waiting costs clients less than reopening them. */
const PATIENCE = 3;

/** Calls its listeners once when the member has had no leader for `PATIENCE` election timeouts. */
export class LeaderLoss {
  readonly #member: MemberApi;
  readonly #clock: Clock;
  readonly #patienceMs: number;
  readonly #listeners = new Set<() => void>();
  readonly #stopListening: () => void;
  #cancelTimer: (() => void) | undefined;

  constructor(member: MemberApi, clock: Clock, electionTimeoutMs: number) {
    this.#member = member;
    this.#clock = clock;
    this.#patienceMs = PATIENCE * electionTimeoutMs;
    this.#stopListening = member.onLeaderChange(() => this.#follow());
    this.#follow();
  }

  /** Returns a function that removes the listener. */
  onLoss(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  stop(): void {
    this.#stopListening();
    this.#cancelTimer?.();
    this.#listeners.clear();
  }

  #follow(): void {
    if (this.#member.hasLeader()) {
      this.#cancelTimer?.();
      this.#cancelTimer = undefined;
    } else {
      this.#cancelTimer ??= this.#clock.after(this.#patienceMs, () => this.#tell());
    }
  }

  #tell(): void {
    this.#cancelTimer = undefined;
    const listeners = Array.from(this.#listeners);
    this.#listeners.clear();
    for (const listener of listeners) listener();
  }
}
