/** Times in findings. */
import { timeInName } from '../../base/files/time-in-name.ts';
import { DAY_MS } from '../../base/time/units.ts';
import type { Position } from '../../host/etcd-log/index.ts';

export const timeText = (time: Date): string => time.toISOString().replace(/\.\d+Z$/, 'Z');

const WEEK_MS = 7 * DAY_MS;
export const isRecent = (time: Date | undefined, now: Date): time is Date => now.getTime() - Number(time) <= WEEK_MS;

/** Returns ` at TIME`, without a year or a zone that the log does not give. It is empty if the time is unknown. */
export function atTime({ timeMs, clock }: Partial<Position> = {}): string {
  if (timeMs === undefined) return '';
  const time = new Date(timeMs + (clock?.shiftMs ?? 0));
  if (clock?.lacks === undefined) return ` at ${timeText(time)}`;
  if (clock.lacks === 'zone') return ` at ${timeText(time).replace('T', ' ').slice(0, -1)}`;
  const [, day, month, , timeOfDay] = time.toUTCString().split(' ');
  return ` at ${month} ${day} ${timeOfDay}`;
}

/** Returns a phrase such as `in the 3 days since it started`. */
export function sinceStart(hours: number): string {
  if (hours < 1) return 'since it started';
  if (hours < 1.5) return 'in the hour since it started';
  return `in the ${hours < 48 ? `${Math.round(hours)} hours` : `${Math.round(hours / 24)} days`} since it started`;
}

/** `snapshot save` does not replace a file with data that it cannot confirm, so each printed file has a new name. */
export const newFileName = (stem: string, now: Date): string => `${stem}-${timeInName(now)}.db`;
