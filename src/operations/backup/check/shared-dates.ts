/**
 * Recognises a date that is part of a name and not the time of a backup, as in `shop-20240115/Mon.db` for a cluster that
 * was built on that day. The backups of one day, such as those of three members, share a date too. So the backups must
 * show that they were made at other times.
 */
import { DAY_MS } from '../../../base/time/units.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { findDate, type NamedDate } from './dates.ts';
import { COPY_WINDOW_MS } from './lineages.ts';
import type { NamedFile } from './name-times.ts';
import type { SharedDate, UndatedBackup } from './results.ts';

/** Fewer backups could well be of one day, and have been copied at different times. */
const MANY = 3;
/** Backups that were written further apart are not of one day, in any time zone. */
const BEYOND_A_DAY_MS = 1.5 * DAY_MS;

type NamedBackup = NamedFile &
  Pick<UndatedBackup, 'root' | 'fingerprint' | 'revision'> & { readonly isNamedItself: boolean };

interface OwnName extends NamedFile {
  readonly sharedDate?: SharedDate;
}

interface Dated {
  readonly backup: NamedBackup;
  readonly date: NamedDate;
}

/** Returns the names of the backups, in the same order, without the dates that they only share. */
export function withoutSharedDates(backups: readonly NamedBackup[]): OwnName[] {
  const dated = backups.flatMap((backup) => {
    const date = findDate(backup.name, backup.writtenMs);
    return date === undefined ? [] : [{ backup, date }];
  });
  const names = new Map<NamedBackup, OwnName>();
  for (const underRoot of groupBy(dated, ({ backup }) => rootOf(backup)).values()) {
    const days = [...groupBy(underRoot, ({ date }) => dayOf(date)).values()];
    for (const sharing of days) {
      const finding = judge(sharing, days.length === 1);
      if (finding === 'own') continue;
      for (const each of sharing) {
        const { name, writtenMs } = each.backup;
        const sharedDate = { text: name.slice(each.date.start, each.date.end), isDoubtful: finding === 'doubtful' };
        names.set(each.backup, { name: withoutDate(each), writtenMs, sharedDate });
      }
    }
  }
  return backups.map((backup) => names.get(backup) ?? backup);
}

/** Files that a shell pattern has expanded to are judged together, although each is a path of its own. */
const rootOf = ({ root, isNamedItself }: NamedBackup): string => (isNamedItself ? '' : root);

const dayOf = ({ readings: [first] }: NamedDate): string => new Date(first?.earliestMs ?? 0).toDateString();

const withoutDate = ({ backup: { name }, date: { start, end } }: Dated): string =>
  `${name.slice(0, start)}#${name.slice(end)}`;

/** @param isOnlyDay whether no backup has another date, which would show that the job puts the date in its names */
function judge(sharing: readonly Dated[], isOnlyDay: boolean): 'own' | 'shared' | 'doubtful' {
  const oldestFirst = sharing.toSorted((a, b) => a.backup.writtenMs - b.backup.writtenMs);
  // A copy tells nothing about when its data was saved.
  const different = [...groupBy(oldestFirst, ({ backup }) => backup.fingerprint ?? '')].flatMap(
    ([fingerprint, [first]]) => (fingerprint === '' || first === undefined ? [] : [first]),
  );
  if (different.length < MANY) return 'own';
  const otherDays = different.flatMap((each) => {
    const other = findDate(withoutDate(each), each.backup.writtenMs);
    return other === undefined ? [] : dayOf(other);
  });
  if (new Set(otherDays).size >= MANY) return 'shared';
  const runs = separateRuns(different.map(({ backup }) => backup));
  const [first, last] = [runs[0], runs.at(-1)];
  if (first === undefined || last === undefined || runs.length < MANY) return 'own';
  if (last.writtenMs - first.writtenMs > BEYOND_A_DAY_MS) return 'shared';
  const isLongPast = ({ date }: Dated): boolean =>
    date.readings.every(({ hasTime, latestMs }) => !hasTime && first.writtenMs - latestMs > DAY_MS);
  return isOnlyDay && sharing.every(isLongPast) ? 'doubtful' : 'own';
}

/**
 * Returns the last backups that look like successive runs of a job: they were not written together, and their revisions
 * do not fall. Both the argument and the result have the oldest backup first.
 */
function separateRuns(backups: readonly NamedBackup[]): NamedBackup[] {
  const runs: NamedBackup[] = [];
  let later: NamedBackup | undefined;
  for (const backup of backups.toReversed()) {
    const isApart = later === undefined || later.writtenMs - backup.writtenMs >= COPY_WINDOW_MS;
    if (isApart && (backup.revision ?? 0n) <= (runs.at(-1)?.revision ?? backup.revision ?? 0n)) runs.push(backup);
    later = backup;
  }
  return runs.toReversed();
}
