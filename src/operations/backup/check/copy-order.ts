/**
 * Corrects the times of backups whose mtimes only show when they were copied. The zone of a name is often unknown, so
 * the time of a copy can fit several names of a job, and the order of copying would then decide which is the newest.
 */
import { groupBy } from '../../../base/collections/group-by.ts';
import { WRITING_MS } from './dates.ts';
import { COPY_WINDOW_MS, gapMsOf } from './lineages.ts';
import type { NameTime } from './name-times.ts';
import { jobKeyOf } from './names.ts';
import type { CheckedBackup } from './results.ts';

/** A backup with a clear date in its name. Its time may still depend on its mtime. */
type NamedBackup = CheckedBackup & { readonly nameTime: NameTime; readonly savedAtMs: number };

const dependsOnMtime = (backup: CheckedBackup): backup is NamedBackup =>
  backup.nameTime?.isSettled === true &&
  (backup.timeFrom === 'mtime' || !backup.nameTime.hasTime) &&
  backup.savedAtMs !== undefined;

/** A correction never makes a backup newer. */
export function withoutOrderOfCopying(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const named = backups.filter(dependsOnMtime).toSorted((a, b) => b.nameTime.earliestMs - a.nameTime.earliestMs);
  const corrected = new Map<CheckedBackup, NamedBackup>();
  const correct = (backup: NamedBackup, savedAtMs: number, timeFrom: CheckedBackup['timeFrom']): void => {
    if (savedAtMs < backup.savedAtMs) corrected.set(backup, { ...backup, savedAtMs, ownTimeMs: savedAtMs, timeFrom });
  };
  for (const job of groupBy(named, jobKeyOf).values()) {
    const dates = [...groupBy(job, ({ nameTime }) => String(nameTime.earliestMs)).values()];
    for (const [at, [next]] of dates.entries()) {
      if (next === undefined) continue;
      for (const backup of dates[at + 1] ?? []) {
        if (wasCopiedNextMorning(backup, next)) correct(backup, next.nameTime.earliestMs - 1000, 'name');
        else if (gapMsOf(next, backup) < COPY_WINDOW_MS)
          correct(backup, (corrected.get(next) ?? next).savedAtMs - 1, 'mtime');
      }
    }
  }
  return backups.map((backup) => corrected.get(backup) ?? backup);
}

/**
 * East of Greenwich, an mtime in the next morning fits a name whose day is in UTC. But if the backup of the next day was
 * written before midnight UTC, or only minutes after this file, the names are in local time, and the mtime is from
 * a copy.
 */
const wasCopiedNextMorning = ({ nameTime, savedAtMs }: NamedBackup, next: NamedBackup): boolean =>
  !nameTime.hasTime &&
  savedAtMs >= next.nameTime.earliestMs &&
  next.savedAtMs <= Math.max(nameTime.latestMs, savedAtMs + WRITING_MS);
