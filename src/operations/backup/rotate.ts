import { bugBehind } from '../../base/bugs.ts';
import { type FileSystem, isMissingFile, messageOf, type Warning, warning } from '../../base/index.ts';
import { BackupError, bugText } from './errors.ts';
import type { BackupFile } from './files.ts';
import type { Histories } from './histories.ts';
import { outdated, type Retention } from './retention.ts';

export interface Rotation {
  /** The paths of the older snapshots that were removed. */
  readonly removed: readonly string[];
  /** Warnings to show to the user. */
  readonly warnings: readonly Warning[];
}

/**
 * Removes outdated backups, but only if the cluster was neither restored nor wiped between them and `saved`. A damaged
 * backup is not removed, and does not count towards the number to keep.
 * @param earlier the backups that existed before the snapshot was taken, the most recent first. Later backups belong to
 * a concurrent run, and two runs must not remove each other's backups.
 */
export async function rotate(
  files: FileSystem,
  histories: Histories,
  { saved, earlier, keep }: { saved: BackupFile; earlier: readonly BackupFile[]; keep: Retention },
  onProgress?: (done: number, total: number) => void,
): Promise<Rotation> {
  const warnings = otherHistoryWarnings(earlier.filter(({ history }) => history !== saved.history));
  const paths = new Set(earlier.map(({ path }) => path));
  const intact: BackupFile[] = [];
  const candidates = histories.backupsOf(saved.history).filter(({ path }) => paths.has(path));
  for (const [done, file] of candidates.entries()) {
    onProgress?.(done, candidates.length);
    const [isIntact, error] = [await histories.isIntact(file), histories.readErrors.get(file)];
    const bug = bugBehind(error);
    const problem = bug
      ? `${file.path}: ${bugText(bug)}`
      : `${file.path} is damaged or unreadable${error ? ` (${error.message})` : ''}`;
    if (isIntact) intact.push(file);
    else if (!isMissingFile(error))
      warnings.push(warning`${problem}: it was not removed, and does not count as a backup`);
  }
  const removed = outdated([saved, ...intact], keep).map(({ path }) => path);
  for (const path of removed) {
    try {
      files.remove(path);
    } catch (error) {
      if (isMissingFile(error)) continue; // another run was faster
      throw new BackupError('not-rotated', `${saved.path} was saved, but ${path} cannot be removed`, {
        details: [messageOf(error)],
        cause: error,
      });
    }
  }
  return { removed, warnings };
}

function otherHistoryWarnings([latest, ...more]: readonly BackupFile[]): Warning[] {
  if (latest === undefined) return [];
  const which = more.length === 0 ? latest.path : `${latest.path} and ${more.length} older`;
  return [
    warning`${
      `backups from a different cluster history are kept (${which}): the cluster was restored or emptied, or shares its ID with another cluster. ` +
      'Move or delete them when you no longer need them'
    }`,
  ];
}
