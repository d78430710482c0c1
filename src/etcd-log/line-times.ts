/** Chooses the time of each entry, and keeps track of the parts that the log does not give. */
import type { PlacedEntry } from './entries.ts';
import type { Clock, Position } from './log.ts';

const ZONE_STEP_MS = 15 * 60_000;
const WITHOUT_ZONE: Clock = { lacks: 'zone', shiftMs: 0 };

export class LineTimes {
  /** All of syslog's times share this clock, so that the year of a later line also reaches the earlier lines. */
  #syslog: { lacks: Clock['lacks']; shiftMs: number } = { lacks: 'year', shiftMs: 0 };
  #appliedShiftMs = 0;

  /**
   * etcd's own time gives syslog's times their year and zone.
   * @param hasRuns whether a run has begun. From then on `timeMs` keeps its base, or runs would change places.
   */
  positionOf({ entry, wrapper, number }: PlacedEntry, hasRuns: boolean): Position {
    if (wrapper.timeMs === undefined || wrapper.isTimeGuessed !== true) {
      const { timeMs, lacksZone } = wrapper.timeMs === undefined ? entry : wrapper;
      return { number, timeMs, clock: lacksZone ? WITHOUT_ZONE : undefined };
    }
    if (entry.timeMs !== undefined && (!hasRuns || this.#syslog.lacks === 'year')) {
      const shiftMs = Math.round((entry.timeMs - wrapper.timeMs) / ZONE_STEP_MS) * ZONE_STEP_MS;
      const lacks = entry.lacksZone ? 'zone' : undefined;
      if (hasRuns) Object.assign(this.#syslog, { lacks, shiftMs });
      else {
        this.#syslog = { lacks, shiftMs: 0 };
        this.#appliedShiftMs = shiftMs;
      }
    }
    return { number, timeMs: wrapper.timeMs + this.#appliedShiftMs, clock: this.#syslog };
  }
}
