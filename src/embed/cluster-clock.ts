import { type Clock, nextTurn, type Repetition, systemClock } from '../base/index.ts';
import { VirtualClock } from '../base/time/virtual-clock.ts';
import type { ClusterClock } from './api.ts';
import { StartError } from './options.ts';

/** A cluster counts as idle after this many turns of the event loop without activity. */
const QUIET_TURNS = 4;

/**
 * Clients can keep a cluster busy forever, so `catchUp` gives up after this many turns with activity. A leadership
 * transfer needs about ten.
 */
const MAX_ACTIVE_TURNS = 1000;
/** File operations of other code look like the members' own, so `catchUp` also gives up if nothing happens this long. */
const MAX_SILENCE_MS = 5000;
/** During `advance`, clients may send requests freely in this many turns. Afterwards, their requests wait for the clock. */
const MAX_CLIENT_TURNS = 100;
/** The requests that wait for the clock are let in at most this often during one `advance`. */
const MAX_RELEASES = 100;
/** Clients that send nothing for this long are not in a loop, as when they react to the expiry of leases. */
const MIN_CLIENT_PAUSE_MS = 500;

/** Tells the virtual clock whether the members are still busy, so that it knows when it can advance. */
export interface Activity {
  /** Whether all work in progress is waiting for the clock. */
  readonly isQuiet: boolean;
  /** A string that changes whenever anything happens, except for heartbeats between healthy members. */
  readonly state?: string;
  /** Whether all members are running and follow the same leader, and no network fault is set. */
  readonly isHealthy?: boolean;
}

/** The clock of the members. Tests can advance it if it is virtual. */
export class EmbeddedClock implements ClusterClock {
  readonly members: Clock;
  readonly #virtual: VirtualClock | undefined;
  readonly #started: StartedClock | undefined;
  readonly #advances = new Set<Promise<void>>();
  readonly #activity: Activity;
  readonly #heartbeatMs: number;
  readonly #electionMs: number;
  #turn = 0;
  /** The turns of the running advances in which clients have sent requests since their last pause. */
  readonly #clientTurns = new Set<number>();
  #admittedAtMs = 0;
  readonly #heldRequests: (() => void)[] = [];

  constructor(kind: 'system' | 'virtual', activity: Activity, heartbeatMs: number, electionTicks: number) {
    this.#virtual = kind === 'virtual' ? new VirtualClock() : undefined;
    this.#started = this.#virtual && new StartedClock(this.#virtual);
    this.members = this.#started ?? systemClock;
    this.#activity = activity;
    this.#heartbeatMs = heartbeatMs;
    this.#electionMs = electionTicks * heartbeatMs;
  }

  get isVirtual(): boolean {
    return this.#virtual !== undefined;
  }

  nowMs(): number {
    return this.members.nowMs();
  }

  /** A text that stays the same while nothing happens in the cluster. Undefined while the members are busy. */
  get progress(): string | undefined {
    return this.isQuiet ? `${this.nowMs()} ${this.#activity.state}` : undefined;
  }

  /** Whether no message, file operation or timer without a delay is pending. */
  get isQuiet(): boolean {
    return this.#activity.isQuiet && this.#started?.hasDueTimers !== true;
  }

  advance(durationMs: number): Promise<void> {
    const done: Promise<void> = this.#advance(durationMs).finally(() => {
      this.#advances.delete(done);
      this.#clientTurns.clear();
      this.#releaseRequests();
    });
    this.#advances.add(done);
    return done;
  }

  /**
   * Returns a promise if a client's request has to wait. The clock moves only while the members are idle, which they would
   * never be beside a client that writes in a loop. Turns are counted instead of real time, so that a run can be repeated.
   */
  admit(): Promise<void> | undefined {
    if (this.#advances.size === 0) return undefined;
    const hasPaused = this.#heldRequests.length === 0 && this.nowMs() - this.#admittedAtMs >= MIN_CLIENT_PAUSE_MS;
    if (hasPaused) this.#clientTurns.clear();
    if (this.#clientTurns.size >= MAX_CLIENT_TURNS) return new Promise((resolve) => this.#heldRequests.push(resolve));
    this.#clientTurns.add(this.#turn);
    this.#admittedAtMs = this.nowMs();
    return undefined;
  }

  #releaseRequests(): void {
    if (this.#heldRequests.length > 0) this.#admittedAtMs = this.nowMs();
    for (const release of this.#heldRequests.splice(0)) release();
  }

  /** Resolves when the members cannot get any further without a new call of `advance`. */
  async whenStill(): Promise<void> {
    do {
      await Promise.allSettled(this.#advances);
      await this.catchUp();
    } while (this.#advances.size > 0);
  }

  /** Lets the members finish the work that needs no time. Unlike `#settle`, it also ends while clients keep them busy. */
  async catchUp(): Promise<void> {
    let { state } = this.#activity;
    let activeTurns = 0;
    let activeAtMs = performance.now();
    await this.#settle(() => {
      const before = state;
      state = this.#activity.state;
      if (state === before) return performance.now() - activeAtMs > MAX_SILENCE_MS;
      activeAtMs = performance.now();
      return ++activeTurns > MAX_ACTIVE_TURNS;
    });
  }

  async #advance(durationMs: number): Promise<void> {
    const clock = this.#virtual;
    if (clock === undefined) throw new StartError("the cluster uses the system clock: start it with clock: 'virtual'");
    if (!(durationMs >= 0 && durationMs < Number.POSITIVE_INFINITY)) {
      throw new RangeError(`advance needs a finite duration of at least 0 milliseconds, not ${durationMs}`);
    }
    const endMs = clock.nowMs() + durationMs;
    let [quietSinceMs, releaseAtMs] = [clock.nowMs(), 0];
    await this.#settle();
    let { state } = this.#activity;
    for (let nextMs = clock.nextDueMs(); nextMs !== undefined && nextMs <= endMs; nextMs = clock.nextDueMs()) {
      clock.advance(Math.max(0, nextMs - clock.nowMs()), true);
      if (nextMs >= releaseAtMs) {
        releaseAtMs = nextMs + durationMs / MAX_RELEASES;
        this.#releaseRequests();
      }
      await this.#settle();
      const newState = this.#activity.state;
      if (newState !== state) quietSinceMs = clock.nowMs();
      state = newState;
      this.#skip(clock, endMs, clock.nowMs() - quietSinceMs);
    }
    clock.advance(Math.max(0, endMs - clock.nowMs()));
    await this.#settle();
  }

  /**
   * Speeds up `advance` by jumping over a period in which only heartbeats would happen. In a healthy cluster, that is
   * safe once nothing has changed for two heartbeat intervals. In an unhealthy cluster, it is safe once nothing has
   * changed for two election timeouts, because a member without a leader acts within that time. The jump is a whole
   * number of heartbeat intervals or election timeouts respectively.
   */
  #skip(clock: VirtualClock, endMs: number, quietMs: number): void {
    const { isHealthy } = this.#activity;
    if (quietMs <= (isHealthy ? 2 * this.#heartbeatMs : 2 * this.#electionMs)) return;
    const stepMs = isHealthy ? this.#heartbeatMs : this.#electionMs;
    const idleMs = Math.min(endMs, clock.idleUntilMs(quietMs)) - clock.nowMs();
    const count = Math.ceil(idleMs / stepMs) - 1;
    if (count > 0) clock.skip(count * stepMs);
  }

  /** Waits until all work in progress is finished: messages between members, responses and writes. */
  async #settle(givesUp = (): boolean => false): Promise<void> {
    for (let turn = 0; turn < QUIET_TURNS && !givesUp(); turn++) {
      await nextTurn();
      this.#turn += 1;
      if (!this.isQuiet) turn = -1;
    }
  }
}

/**
 * A virtual clock on which timers with a delay of 0 fire without a call to `advance`. Members use such timers to yield
 * to other work.
 */
class StartedClock implements Clock {
  readonly #clock: VirtualClock;
  #willRun = false;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  get hasDueTimers(): boolean {
    return this.#willRun;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  wallMs(): number {
    return this.#clock.wallMs();
  }

  after(delayMs: number, callback: () => void, repetition?: Repetition): () => void {
    if (delayMs <= 0 && !this.#willRun) {
      this.#willRun = true;
      setImmediate(() => this.#run());
    }
    return this.#clock.after(delayMs, callback, repetition);
  }

  #run(): void {
    this.#willRun = false;
    this.#clock.advance(0);
  }
}
