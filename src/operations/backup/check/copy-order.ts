/**
 * Corrects the times of backups whose mtimes only show when they were copied. The zone of a name is often unknown, so
 * the time of a copy can fit several names of a job, and the order of copying would then decide which is the newest.
 */
import { groupBy } from '../../../base/index.ts';
import { COPY_WINDOW_MS, gapMsOf } from './lineages.ts';
import type { NameTime } from './name-times.ts';
import { jobKeyOf } from './names.ts';
import type { CheckedBackup } from './results.ts';

/** A backup with a clear date in its name, and with an mtime that is early enough to be the time of the save. */
type NamedBackup = CheckedBackup & { readonly nameTime: NameTime; readonly savedAtMs: number };

const hasPlausibleMtime = (backup: CheckedBackup): backup is NamedBackup =>
  backup.timeFrom === 'mtime' && backup.nameTime?.isSettled === true && backup.savedAtMs !== undefined;

/** Only ever makes a backup older. */
export function withoutOrderOfCopying(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const named = backups.filter(hasPlausibleMtime).toSorted((a, b) => b.nameTime.earliestMs - a.nameTime.earliestMs);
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
 * written before midnight UTC, the names are in local time, and the mtime is from a copy.
 */
const wasCopiedNextMorning = ({ nameTime, savedAtMs }: NamedBackup, next: NamedBackup): boolean =>
  !nameTime.hasTime && savedAtMs >= next.nameTime.earliestMs && next.savedAtMs <= nameTime.latestMs;
