import { counted } from './plural.ts';

import { DAY_MS } from './day.ts';

const UNITS = [
  ['day', DAY_MS],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

/** Formats a duration for people, in the largest unit of which it has at least two: `90 seconds`, `3 hours`. */
export function roughDuration(ms: number): string {
  const [unit, unitMs] = UNITS.find(([, length]) => ms >= 2 * length) ?? ['second', 1000];
  return counted(Math.max(1, Math.round(ms / unitMs)), unit);
}
