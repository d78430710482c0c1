/**
 * `cp -r` gives each backup the time of the copy as its mtime, and copies in any order. A name without a zone or without a
 * time of day fits many mtimes, so an older backup could then pass for the newest. But a job saves its backups in the order
 * of their names. So the backup with the next date limits the time of the backup before it.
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

/** The latest time at which a backup can have been saved, and what shows that. */
type Limit = Pick<NamedBackup, 'savedAtMs' | 'timeFrom'>;

/** Lowers the time of each backup to its limit. No backup gets newer, so an old backup never passes for a recent backup. */
export function withoutOrderOfCopying(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const named = backups.filter(dependsOnMtime).toSorted((a, b) => b.nameTime.earliestMs - a.nameTime.earliestMs);
  const lowered = new Map<CheckedBackup, NamedBackup>();
  for (const job of groupBy(named, jobKeyOf).values()) {
    const newestDateFirst = [...groupBy(job, ({ nameTime }) => String(nameTime.earliestMs)).values()];
    for (const [at, [next]] of newestDateFirst.entries()) {
      if (next === undefined) continue;
      for (const backup of newestDateFirst[at + 1] ?? []) {
        const limit = limitByName(backup, next) ?? limitByMtime(backup, next, lowered.get(next) ?? next);
        if (limit !== undefined && limit.savedAtMs < backup.savedAtMs)
          lowered.set(backup, { ...backup, ...limit, ownTimeMs: limit.savedAtMs });
      }
    }
  }
  return backups.map((backup) => lowered.get(backup) ?? backup);
}

/**
 * Limits a backup that is named by its day to the last second before the day of `next`.
 *
 * In Tokyo, `etcd-20260120.db` may have an mtime of 08:00 on the 21st, which is 23:00 UTC on the 20th. That is the true time
 * of a job that takes its names from UTC. But such a job cannot have written `etcd-20260121.db` before midnight UTC, and a
 * daily job does not write two files within minutes. In both cases, the mtime is that of a copy.
 */
function limitByName(backup: NamedBackup, next: NamedBackup): Limit | undefined {
  const nextDayMs = next.nameTime.earliestMs;
  if (backup.nameTime.hasTime || backup.savedAtMs < nextDayMs) return undefined;
  const isNextWrittenOnSameDay = next.savedAtMs <= backup.nameTime.latestMs;
  const isNextWrittenWithinMinutes = next.savedAtMs <= backup.savedAtMs + WRITING_MS;
  if (!isNextWrittenOnSameDay && !isNextWrittenWithinMinutes) return undefined;
  return { savedAtMs: nextDayMs - 1000, timeFrom: 'name' };
}

/**
 * Limits a backup to the moment before `next`, which restores the order of the names. If the backup was written a minute or
 * more after `next`, the two were not copied together, and a wrong clock may have named `next`.
 * @param loweredNext `next` after its own limit was applied
 */
function limitByMtime(backup: NamedBackup, next: NamedBackup, loweredNext: NamedBackup): Limit | undefined {
  const isClearlyLater = gapMsOf(next, backup) >= COPY_WINDOW_MS;
  return isClearlyLater ? undefined : { savedAtMs: loweredNext.savedAtMs - 1, timeFrom: 'mtime' };
}
