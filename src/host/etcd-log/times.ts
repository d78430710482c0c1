/** Reads the times that etcd and the programs around it write. */
import { DAY_MS } from '../../base/time/units.ts';
import { monthOf } from './months.ts';

/** ISO 8601, and its variants with a space, slashes or a decimal comma. */
export const FULL_TIME = String.raw`\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?`;
const TIME_PARTS = /^(\d{4}.\d\d.\d\d.\d\d:\d\d):([0-5]\d)(?:[.,](\d{1,3})\d*)?([+-]\d\d:?\d\d)?/;
const YEAR_10000_MS = Date.UTC(10_000, 0);

/** `Date.parse` is slow, and most lines of a long log have the minute of the line before them. */
let latest = { minute: '', zone: '', timeMs: Number.NaN };

function parseMinute(minute: string, zone: string): number {
  if (minute === latest.minute && zone === latest.zone) return latest.timeMs;
  const [year, month, day, clock] = [minute.slice(0, 4), minute.slice(5, 7), minute.slice(8, 10), minute.slice(11)];
  latest = {
    minute,
    zone,
    timeMs: Date.parse(`${year}-${month}-${day}T${clock}${zone.slice(0, 3)}:${zone.slice(-2)}`),
  };
  return latest.timeMs;
}

/** Returns milliseconds since 1970. A time without a zone is read as UTC. */
export function parseFullTime(text: string): number | undefined {
  const [, minute, seconds, fraction = '', zone = '+0000'] = TIME_PARTS.exec(text) ?? [];
  if (minute === undefined) return undefined;
  const timeMs = parseMinute(minute, zone) + 1000 * Number(seconds) + Number(fraction.padEnd(3, '0'));
  // The first moment of 1970 stands for a time that was never set.
  return Number.isNaN(timeMs) || timeMs === 0 ? undefined : timeMs;
}

/** Whether a time is missing, or within the years that a log can have. */
export const isPossibleTime = (timeMs: number = 0): boolean => Math.abs(timeMs) < YEAR_10000_MS;

export const hasZone = (time: string): boolean => /(?:Z|[+-]\d\d:?\d\d)$/.test(time);

/** Reads syslog's `Dec 27 10:00:00`, which has no year. Returns undefined for an unknown month. */
export function parseSyslogTime(text: string, nowMs: number): number | undefined {
  const words = text.trim().split(/ +/);
  const [day = '', clock] = words.splice(-2);
  const month = monthOf(words.join(' '));
  if (month === undefined) return undefined;
  const inYear = (year: number): number | undefined =>
    parseFullTime(`${year}-${String(month).padStart(2, '0')}-${day.padStart(2, '0')} ${clock}`);
  // The log's zone may be ahead of UTC, and so already in the next year.
  const thisYear = new Date(nowMs + DAY_MS).getUTCFullYear();
  const timeMs = inYear(thisYear);
  return timeMs !== undefined && timeMs > nowMs + DAY_MS ? inYear(thisYear - 1) : timeMs;
}
