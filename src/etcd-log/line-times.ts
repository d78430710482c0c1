/** Chooses the time of each entry, and keeps track of the parts that the log does not give. */
import type { PlacedEntry } from './entries.ts';
import type { Clock, Position } from './log.ts';

const ZONE_STEP_MS = 15 * 60_000;
const DAY_MS = 24 * 3600_000;

const roundedTo = (stepMs: number, ms: number): number => Math.round(ms / stepMs) * stepMs;

export class LineTimes {
  /**
   * How far this host's clock is ahead of UTC. A time without a zone is taken for a time of that clock. The present
   * offset applies to the whole log, so that the latest times are right.
   */
  readonly #offsetMs: number;
  readonly #withoutZone: Clock;
  /** All of syslog's times share this clock, so that the year of a later line also reaches the earlier lines. */
  readonly #syslog: { lacks: Clock['lacks']; shiftMs: number };
  /** What is added to syslog's times. */
  #correctionMs: number;

  constructor(nowMs: number) {
    this.#offsetMs = 0 - new Date(nowMs).getTimezoneOffset() * 60_000;
    this.#withoutZone = { lacks: 'zone', shiftMs: this.#offsetMs };
    this.#syslog = { lacks: 'year', shiftMs: this.#offsetMs };
    this.#correctionMs = -this.#offsetMs;
  }

  /**
   * etcd's own time gives syslog's times their year and zone.
   * @param hasRuns whether a run has begun. From then on `timeMs` keeps its base, or runs would change places.
   */
  positionOf({ entry, wrapper, number }: PlacedEntry, hasRuns: boolean): Position {
    if (wrapper.timeMs === undefined || wrapper.isTimeGuessed !== true) {
      const { timeMs, lacksZone } = wrapper.timeMs === undefined ? entry : wrapper;
      return lacksZone && timeMs !== undefined
        ? { number, timeMs: timeMs - this.#offsetMs, clock: this.#withoutZone }
        : { number, timeMs, clock: undefined };
    }
    if (entry.timeMs !== undefined && (!hasRuns || this.#syslog.lacks === 'year')) {
      const aheadMs = roundedTo(ZONE_STEP_MS, entry.timeMs - wrapper.timeMs);
      // Without a zone, etcd's time gives only the year, because its container may have another zone than the host.
      if (!hasRuns) this.#correctionMs = entry.lacksZone ? roundedTo(DAY_MS, aheadMs) - this.#offsetMs : aheadMs;
      this.#syslog.lacks = entry.lacksZone ? 'zone' : undefined;
      this.#syslog.shiftMs = aheadMs - this.#correctionMs;
    }
    return { number, timeMs: wrapper.timeMs + this.#correctionMs, clock: this.#syslog };
  }
}
