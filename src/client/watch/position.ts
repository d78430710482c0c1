import type { Event } from '../../protocol/wire/index.ts';

/** Tracks the events that a watch has delivered, and the revision at which it resumes after a lost connection. */
export class Position {
  #next: bigint;
  /** The latest progress that the server has reported. */
  #reported = 0n;
  #isResumed = false;

  /** @param startRevision the first revision to watch; 0: only changes after the watch is created */
  constructor(startRevision: bigint) {
    this.#next = startRevision;
  }

  /** The start revision for the next stream. */
  get startRevision(): bigint {
    return this.#reported > 0n && this.#reported >= this.#next ? this.#reported + 1n : this.#next;
  }

  /**
   * Records that the server created the watch at `revision`. A watch without a start revision begins at `revision + 1`.
   */
  created(revision: bigint): void {
    if (this.#next === 0n) this.#next = revision + 1n;
  }

  /** Call this before each new stream. If the new stream begins with earlier events, they are then not delivered. */
  resume(): void {
    this.#isResumed = this.#next > 0n;
  }

  /**
   * Returns the events of a response that have not been delivered yet. A response contains complete revisions, so the
   * watch resumes at the revision after its last event. The revision in the header cannot be used: it is ahead of the
   * events while a watch catches up.
   */
  take(events: readonly Event[]): readonly Event[] {
    const beginsEarly = this.#isResumed && revisionOf(events[0]) < this.#next;
    const fresh = beginsEarly ? events.filter((event) => revisionOf(event) >= this.#next) : events;
    const last = fresh.at(-1);
    if (last === undefined) return fresh;
    this.#next = revisionOf(last) + 1n;
    // Only the first events of a new stream can be too early.
    this.#isResumed = false;
    return fresh;
  }

  /**
   * Records that the server has sent all events up to `revision`. The watch can then resume even if those revisions are
   * compacted.
   */
  progress(revision: bigint): void {
    if (revision > this.#reported) this.#reported = revision;
  }
}

const revisionOf = (event: Event | undefined): bigint => event?.kv?.mod_revision ?? 0n;
