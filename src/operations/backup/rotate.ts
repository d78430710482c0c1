import { bugBehind } from '../../base/bugs.ts';
import { type FileSystem, isMissingFile, messageOf, type Warning, warning } from '../../base/index.ts';
import { BackupError, bugText } from './errors.ts';
import type { BackupFile } from './files.ts';
import type { Histories } from './histories.ts';
import { type Retention, type Rule, rulesKeeping } from './retention.ts';

export interface Rotation {
  /** The paths of the older snapshots that were removed. */
  readonly removed: readonly string[];
  /** Warnings to show to the user. */
  readonly warnings: readonly Warning[];
}

interface Series {
  readonly saved: BackupFile;
  /**
   * The backups that existed before the snapshot was taken, the most recent first. Later backups belong to a concurrent
   * run, and two runs must not remove each other's backups.
   */
  readonly earlier: readonly BackupFile[];
  readonly keep: Retention;
}

type OnProgress = (done: number, total: number) => void;

/**
 * Returns the rules that keep `saved` and each backup that it continues. A backup without a rule is to be removed. A damaged
 * backup is left out, so it is neither removed nor counted.
 * @param end the time from which `keep.within` counts back
 */
export async function planRotation(
  histories: Histories,
  { saved, earlier, keep }: Series,
  end: Date,
  onProgress?: OnProgress,
): Promise<{ rules: Map<BackupFile, Rule[]>; warnings: Warning[] }> {
  const paths = new Set(earlier.map(({ path }) => path));
  const candidates = histories.backupsOf(saved.history).filter(({ path }) => paths.has(path));
  const warnings: Warning[] = [];
  const intact: BackupFile[] = [];
  for (const [done, file] of candidates.entries()) {
    onProgress?.(done, candidates.length);
    if (await histories.isIntact(file)) intact.push(file);
    else warnings.push(...damageWarnings(histories, file));
  }
  return { rules: rulesKeeping([saved, ...intact], keep, end), warnings };
}

function damageWarnings({ readErrors }: Histories, file: BackupFile): Warning[] {
  const error = readErrors.get(file);
  if (isMissingFile(error)) return [];
  const bug = bugBehind(error);
  const problem = bug
    ? `${file.path}: ${bugText(bug)}`
    : `${file.path} is damaged or unreadable${error ? ` (${error.message})` : ''}`;
  return [warning`${problem}: it was not removed, and does not count as a backup`];
}

/** Removes outdated backups, but only if the cluster was neither restored nor wiped between them and `saved`. */
export async function rotate(
  files: FileSystem,
  histories: Histories,
  series: Series,
  onProgress?: OnProgress,
): Promise<Rotation> {
  const { saved, earlier } = series;
  const { rules, warnings } = await planRotation(histories, series, saved.savedAt, onProgress);
  const removed = [...rules].filter(([, keeping]) => keeping.length === 0).map(([{ path }]) => path);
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
  // A series whose backups are all damaged cannot be continued. That is no sign of another history.
  const damaged: BackupFile[] = [];
  for (const file of histories.backupsOf(saved.history - 1)) {
    if (await histories.isIntact(file)) break;
    damaged.push(file);
    warnings.push(...damageWarnings(histories, file));
  }
  const unopened = new Set([...histories.gaps.keys(), ...damaged].map(({ path }) => path));
  const others = earlier.filter(({ history, path }) => history !== saved.history && !unopened.has(path));
  return { removed, warnings: [...otherHistoryWarnings(others), ...gapWarnings(histories), ...warnings] };
}

const andOlder = (latest: BackupFile, more: number): string =>
  more === 0 ? latest.path : `${latest.path} and ${more} older`;

function otherHistoryWarnings([latest, ...more]: readonly BackupFile[]): Warning[] {
  if (latest === undefined) return [];
  const lostKey = [latest, ...more].some(({ isEncrypted }) => isEncrypted)
    ? ', or a run lacked the key of its previous backup'
    : '';
  const causes = `the cluster was restored or emptied, or shares its ID with another cluster${lostKey}`;
  return [
    warning`backups from a different cluster history are kept (${andOlder(latest, more.length)}): ${causes}. Move or delete them when you no longer need them`,
  ];
}

function gapWarnings({ gaps }: Histories): Warning[] {
  const [first] = gaps;
  if (first === undefined) return [];
  const [latest, problem] = first;
  return [
    warning`backups that cannot be opened are neither counted nor removed, and no backup before them is removed (${andOlder(latest, gaps.size - 1)}): ${problem}`,
  ];
}
