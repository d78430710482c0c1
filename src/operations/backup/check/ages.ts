/** Decides when the data of each backup was saved. */
import { join, resolve, sep } from 'node:path';
import { groupBy } from '../../../base/collections/group-by.ts';
import { canCountersFollow, isMemberDatabase } from '../../../offline/snapshot/index.ts';
import { withoutOrderOfCopying } from './copy-order.ts';
import { EARLIEST_MS } from './dates.ts';
import { isOtherCluster } from './lineages.ts';
import { timesInNames } from './name-times.ts';
import type { CheckedBackup, ExaminedFile, UndatedBackup } from './results.ts';
import { withoutSharedDates } from './shared-dates.ts';

/** Returns the backups with their times, the newest first. */
export function withAges(backups: readonly UndatedBackup[], nowMs: number): CheckedBackup[] {
  const dated = groupBy(withoutOrderOfCopying(withOwnTimes(backups, nowMs)).toSorted(newestFirst), ({ root }) => root);
  return withTimesOfOriginals([...dated.values()].flatMap(withoutTimesOfRestores)).toSorted(newestFirst);
}

const newestFirst = (a: CheckedBackup, b: CheckedBackup): number =>
  (b.savedAtMs ?? 0) - (a.savedAtMs ?? 0) ||
  Number(a.copyOf !== undefined) - Number(b.copyOf !== undefined) ||
  (b.modifiedMs ?? 0) - (a.modifiedMs ?? 0);

const writtenMsOf = ({ modifiedMs = 0, archivedMs = 0 }: ExaminedFile): number =>
  Math.min(...[modifiedMs, archivedMs].map((ms) => (ms < EARLIEST_MS ? Infinity : ms)));

function withOwnTimes(backups: readonly UndatedBackup[], nowMs: number): CheckedBackup[] {
  const names = withoutSharedDates(
    backups.map((backup) => {
      const writtenMs = writtenMsOf(backup);
      return {
        ...backup,
        isNamedItself: isNamedItself(backup),
        name: `${ownPart(backup)}/${backup.entry ?? ''}`,
        writtenMs: writtenMs === Infinity ? nowMs : writtenMs,
      };
    }),
  );
  const nameTimes = timesInNames(names);
  return backups.map((backup, at) => {
    const nameTime = nameTimes[at];
    // Use the time in the name or the time when the file was written, whichever is earlier. Copying a file renews its
    // mtime, and a backup cannot be newer than its file.
    const earlierMs = Math.min(nameTime?.latestMs ?? Infinity, writtenMsOf(backup));
    const savedAtMs = earlierMs === Infinity || backup.modifiedMs === undefined ? backup.modifiedMs : earlierMs;
    const timeFrom = earlierMs === nameTime?.latestMs ? 'name' : 'mtime';
    return { ...backup, savedAtMs, ownTimeMs: savedAtMs, timeFrom, nameTime, sharedDate: names[at]?.sharedDate };
  });
}

/**
 * Returns the end of a backup's path, in which to search for the backup's date. It starts at the folder that the user
 * named, and always includes the folder that holds the backup.
 */
function ownPart({ path, root }: ExaminedFile): string {
  const names = resolve(path).split(sep);
  // A data directory can have its date five levels up, as in kubeadm-backup-etcd-TIME/etcd/member/snap/db.
  const around = isMemberDatabase(path) ? 5 : 2;
  return names.slice(Math.max(0, Math.min(resolve(root).split(sep).length - 1, names.length - around))).join('/');
}

/** Whether the user named this backup directly, as a file or as a data directory, instead of a folder around it. */
export const isNamedItself = ({ path, root }: Pick<ExaminedFile, 'path' | 'root'>): boolean =>
  [root, join(root, 'member/snap/db'), join(root, 'snap/db')].includes(path);

export const isDirectory = ({ path, entry }: CheckedBackup): boolean => isMemberDatabase(entry ?? path);

/**
 * Marks the age of a data directory as unknown if the directory may come from a trial restore, which puts old data in a
 * new directory. A directory's time is trusted only if its name has a date and its data continues the preceding
 * snapshot. A restored directory does not continue the snapshot, because it has a new Raft log.
 * @param backups the backups found under one path, the newest first
 */
function withoutTimesOfRestores(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const snapshots = backups.filter((backup) => backup.identity && !isDirectory(backup));
  return backups.map((backup) => {
    const { identity, entry, nameTime, savedAtMs = 0 } = backup;
    if (identity === undefined || !isDirectory(backup) || (backups.length === 1 && isNamedItself(backup)))
      return backup;
    const withoutTime = (why: string): CheckedBackup => ({
      ...backup,
      savedAtMs: undefined,
      ownTimeMs: undefined,
      detail: `a data directory of unknown age: ${why}`,
    });
    if (entry === undefined && nameTime === undefined) return withoutTime('its name has no date');
    const before = snapshots.find((snapshot) => (snapshot.savedAtMs ?? 0) <= savedAtMs);
    if (before?.identity === undefined) return backup;
    const isLater = identity.revision > before.identity.revision && canCountersFollow(before.identity, identity);
    return isLater && !isOtherCluster(before, backup)
      ? backup
      : withoutTime('it may have been restored from a snapshot');
  });
}

/**
 * Gives each copy of a backup the time of the original. An idle cluster can produce identical snapshots that are not
 * copies. For such a cluster, only a file without a date in its name, such as latest.db, is treated as a copy. That
 * file gets the time of the last identical snapshot that has a date.
 */
function withTimesOfOriginals(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const comparable = backups.filter(
    ({ fingerprint, savedAtMs }) => fingerprint !== undefined && savedAtMs !== undefined,
  );
  const copies = new Map<CheckedBackup, CheckedBackup>();
  for (const equal of groupBy(comparable.toSorted(newestFirst), ({ fingerprint = '' }) => fingerprint).values()) {
    // Identical encrypted files count as copies although their content is unknown, because encrypting the same data
    // twice gives different bytes.
    const isUnique = equal.every(({ identity }) => identity?.isUnique ?? true);
    const original = isUnique ? equal.at(-1) : equal.find(({ nameTime }) => nameTime !== undefined);
    if (original === undefined) continue;
    const { savedAtMs, timeFrom, nameTime, path: copyOf } = original;
    for (const backup of equal) {
      if (backup.savedAtMs !== savedAtMs && (isUnique || backup.nameTime === undefined))
        copies.set(backup, { ...backup, savedAtMs, timeFrom, nameTime, copyOf });
    }
  }
  return backups.map((backup) => copies.get(backup) ?? backup);
}
