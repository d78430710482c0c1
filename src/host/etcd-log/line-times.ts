/** Chooses the time of each entry, and keeps track of the parts that the log does not give. */
import { DAY_MS, MINUTE_MS } from '../../base/time/units.ts';
import type { PlacedEntry } from './entries.ts';
import type { Clock, Position } from './log.ts';

const ZONE_STEP_MS = 15 * MINUTE_MS;

const roundedTo = (stepMs: number, ms: number): number => Math.round(ms / stepMs) * stepMs;

/** How far this host's clock is ahead of UTC at a moment. */
const offsetAt = (timeMs: number): number => 0 - new Date(timeMs).getTimezoneOffset() * MINUTE_MS;

/** A time without a zone is taken for a time of this host's clock, with the offset that the clock had then. */
class HostZone {
  #offsetMs: number;
  #lastMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: number) {
    this.#offsetMs = offsetAt(nowMs);
  }

  /** @param localMs the digits of a line, read as UTC */
  offsetOf(localMs: number): number {
    const fits = (offsetMs: number): boolean => offsetAt(localMs - offsetMs) === offsetMs;
    // When the clocks go back, an hour has two offsets. The later offset begins where the times of the log go back too.
    const goesBack = localMs < this.#lastMs - ZONE_STEP_MS;
    this.#lastMs = localMs;
    if (goesBack || !fits(this.#offsetMs))
      this.#offsetMs = [localMs + DAY_MS, localMs - DAY_MS].map(offsetAt).find(fits) ?? this.#offsetMs;
    return this.#offsetMs;
  }
}

interface SyslogTimes {
  lacks: Clock['lacks'];
  /** How far etcd's own times are ahead of syslog's times. */
  aheadMs: number;
}

export class LineTimes {
  readonly #zone: HostZone;
  /** All of syslog's times share this knowledge, so that the year of a later line also reaches the earlier lines. */
  readonly #syslog: SyslogTimes = { lacks: 'year', aheadMs: 0 };
  /** What is added to syslog's times, and whether the result is in UTC. */
  #base = { addedMs: 0, isUtc: false };

  constructor(nowMs: number) {
    this.#zone = new HostZone(nowMs);
  }

  /**
   * etcd's own time gives syslog's times their year and zone.
   * @param hasRuns whether a run has begun. From then on `timeMs` keeps its base, or runs would change places.
   */
  positionOf({ entry, wrapper, number }: PlacedEntry, hasRuns: boolean): Position {
    if (wrapper.timeMs === undefined || wrapper.isTimeGuessed !== true) {
      const { timeMs, lacksZone } = wrapper.timeMs === undefined ? entry : wrapper;
      if (!lacksZone || timeMs === undefined) return { number, timeMs, clock: undefined };
      const shiftMs = this.#zone.offsetOf(timeMs);
      return { number, timeMs: timeMs - shiftMs, clock: { lacks: 'zone', shiftMs } };
    }
    const syslog = this.#syslog;
    if (entry.timeMs !== undefined && (!hasRuns || syslog.lacks === 'year')) {
      const aheadMs = roundedTo(ZONE_STEP_MS, entry.timeMs - wrapper.timeMs);
      // Without a zone, etcd's time gives only the year, because its container may have another zone than the host.
      if (!hasRuns)
        this.#base = { addedMs: entry.lacksZone ? roundedTo(DAY_MS, aheadMs) : aheadMs, isUtc: !entry.lacksZone };
      syslog.lacks = entry.lacksZone ? 'zone' : undefined;
      syslog.aheadMs = aheadMs;
    }
    const { addedMs, isUtc } = this.#base;
    const correctionMs = addedMs - (isUtc ? 0 : this.#zone.offsetOf(wrapper.timeMs + addedMs));
    return { number, timeMs: wrapper.timeMs + correctionMs, clock: new SyslogClock(syslog, correctionMs) };
  }
}

class SyslogClock implements Clock {
  readonly #known: SyslogTimes;
  readonly #correctionMs: number;

  constructor(known: SyslogTimes, correctionMs: number) {
    this.#known = known;
    this.#correctionMs = correctionMs;
  }

  get lacks(): Clock['lacks'] {
    return this.#known.lacks;
  }

  get shiftMs(): number {
    return this.#known.aheadMs - this.#correctionMs;
  }
}
