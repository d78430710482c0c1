import { counted } from '../text/plural.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './units.ts';

const UNITS = [
  ['day', DAY_MS],
  ['hour', HOUR_MS],
  ['minute', MINUTE_MS],
] as const;

/** Formats a duration for people, in the largest unit of which it has at least two: `90 seconds`, `3 hours`. */
export function roughDuration(ms: number): string {
  const [unit, unitMs] = UNITS.find(([, length]) => ms >= 2 * length) ?? ['second', 1000];
  return counted(Math.max(1, Math.round(ms / unitMs)), unit);
}
