/**
 * Checks files and folders of backups made by any tool: a backup must exist, each must be sound, and one must be
 * recent.
 */
import { basename, dirname } from 'node:path';
import { groupBy } from '../../../base/collections/group-by.ts';
import { statIfPermitted } from '../../../base/index.ts';
import { pushAll } from '../../../base/collections/long-lists.ts';
import { localDisk } from '../disk.ts';
import { isUnconfirmed } from '../files.ts';
import { isNamedItself, withAges } from './ages.ts';
import { checksumPathsOf, compareChecksums, namesChecksumFile } from './checksums.ts';
import { findDate, WRITING_MS } from './dates.ts';
import { examine, LOST_DIGEST } from './examine.ts';
import { type Found, findFiles } from './find.ts';
import { formOf, hasSnapshotExtension, jobKeyOf, jobOf, withoutDates, withoutPacking } from './names.ts';
import {
  ageText,
  type BackupProblem,
  type BackupWarning,
  type CheckedBackup,
  type ExaminedFile,
  type Findings,
  isEncrypted,
  nameOf,
  type UndatedBackup,
} from './results.ts';
import { judgeSeries, type SeriesOptions } from './series.ts';
import { STRAY_DETAIL } from './strays.ts';
import { filesOpenForWriting, whyIncomplete, type WriterOptions } from './writers.ts';

export interface CheckOptions extends SeriesOptions, WriterOptions {
  /** Whether warnings fail the check too. */
  readonly strict?: boolean | undefined;
}

export interface BackupCheck extends Findings {
  /** Whether the check has passed. */
  readonly ok: boolean;
  readonly nowMs: number;
  /** All backups that were found, the newest first. */
  readonly backups: readonly CheckedBackup[];
  /** The newest backup under any of the paths that is sound, or is encrypted and accepted by the user. */
  readonly newest: CheckedBackup | undefined;
  /** The newest backup of each cluster that was found. */
  readonly clusters: readonly CheckedBackup[];
  readonly ignored: readonly { readonly path: string; readonly detail: string }[];
}

const CHECKSUM_FILE = 'a checksum file';

/** @param paths files, data directories, and folders, which are searched @throws BackupError, the signal's reason */
export async function checkBackups(paths: readonly string[], options: CheckOptions): Promise<BackupCheck> {
  const { files, warnings } = await examineAll([...new Set(paths)], options);
  const nowMs = options.clock.wallMs();
  const backups = withAges(files.filter(isBackup), nowMs);
  const problems = missingProblems([...new Set(paths)], files, backups.length > 0);
  const allSeries = splitIntoSeries(backups);
  const clusters: CheckedBackup[] = [];
  const strays = new Set<CheckedBackup>();
  for (const series of allSeries) {
    const verdict = await judgeSeries(series, nowMs, options);
    const prefix = allSeries.length > 1 ? `${series[0]?.root}: ` : '';
    pushAll(
      problems,
      verdict.problems.map(({ code, message }) => ({ code, message: prefix + message })),
    );
    pushAll(warnings, verdict.warnings);
    pushAll(clusters, verdict.clusters);
    for (const stray of verdict.strays ?? []) strays.add(stray);
  }
  const unchecked = backups.filter(
    (backup) => backup.state === 'unchecked' && !(isEncrypted(backup) && options.acceptEncrypted),
  );
  if (unchecked[0]) {
    const message = `${unchecked.length} of ${backups.length} backups were not checked, such as ${nameOf(unchecked[0])}`;
    warnings.push({ code: 'unchecked', message });
  }
  const ignored = files.filter((file) => !isBackup(file));
  const newest = backups.find((backup) => clusters.includes(backup));
  // A recent backup that was passed over explains why the newest backup is too old.
  const isStale = problems.some(({ code }) => code === 'stale');
  const latest = new Set([
    ...clusters,
    ...(isStale ? backups.filter(({ state }) => state === 'sound').slice(0, 1) : []),
  ]);
  for (const doubted of options.maxAgeMs === undefined ? [] : latest.values().filter(isUnconfirmed))
    problems.push({ code: 'stale', message: `the newest backup, ${nameOf(doubted)}, may lack committed writes` });
  const ok = problems.length === 0 && !(options.strict === true && warnings.length > 0);
  const described = backups.map((backup) => (strays.has(backup) ? { ...backup, detail: STRAY_DETAIL } : backup));
  return { ok, nowMs, backups: described, newest, clusters, ignored, problems, warnings };
}

/** Returns the backup that a folder stands for, and the reasons why the user may need another backup. */
export function choiceOf(check: BackupCheck): { chosen: CheckedBackup | undefined; doubts: string[] } {
  const { backups, newest } = check;
  const doubts = doubtsAboutNewest(check);
  if (newest?.state !== 'sound' || !newest.hasCorruptAlarm) return { chosen: newest, doubts };
  // The member that has sent this snapshot may be the member whose data is wrong.
  const other = backups
    .slice(backups.indexOf(newest))
    .find((each) => each.state === 'sound' && !each.hasCorruptAlarm && each.detail !== STRAY_DETAIL);
  if (other === undefined) return { chosen: newest, doubts };
  if ((other.revision ?? 0n) >= newest.revision) return { chosen: other, doubts };
  const doubt = `${nameOf(newest)} has a CORRUPT alarm, so its data may be wrong, and ${nameOf(other)} lacks its last writes`;
  return { chosen: undefined, doubts: [...doubts, doubt] };
}

function doubtsAboutNewest({ backups, newest, clusters, problems, warnings }: BackupCheck): string[] {
  const newer =
    backups
      .slice(0, newest && backups.indexOf(newest))
      .find((each) => each.savedAtMs !== undefined && !(each.state === 'sound' && isUnconfirmed(each))) ??
    (newest ? undefined : backups[0]);
  const findings = [...problems, ...warnings].filter(({ code }) =>
    ['empty', 'lost', 'history', 'cluster', 'age'].includes(code),
  );
  return [
    ...(newer
      ? [`the newest backup, ${nameOf(newer)}, cannot be used: ${newer.detail || 'its time is in the future'}`]
      : []),
    ...(clusters.length > 1 ? [`the backups come from ${clusters.length} clusters`] : []),
    ...findings.map(({ message }) => message),
  ];
}

const isBackup = (file: ExaminedFile): file is UndatedBackup => file.state !== 'other' && file.state !== 'ignored';

/**
 * Groups the backups into series that are judged separately, normally one for each path on the command line. Paths that
 * a shell expanded from a pattern such as etcd-*.db form a single series. Such paths are recognized because they differ
 * only in their dates, or are numbered files of one cluster.
 */
function splitIntoSeries(backups: readonly CheckedBackup[]): CheckedBackup[][] {
  const keys = new Map<string, string>();
  for (const { path, root, identity, sharedDate } of backups) {
    if (keys.has(root)) continue;
    // Ignore extensions such as .gz, because backup jobs often compress all backups but the newest.
    const name = withoutPacking(root);
    const undated = withoutDates(name);
    const job = sharedDate === undefined ? jobOf(name) : formOf(name);
    const isNumbered = path === root && (undated === name || sharedDate !== undefined);
    keys.set(root, isNumbered ? `${job}\0${identity?.memberIds[0]}` : undated);
  }
  return [...groupBy(backups, ({ root }) => keys.get(root) ?? root).values()];
}

async function examineAll(
  roots: readonly string[],
  options: CheckOptions,
): Promise<{ files: ExaminedFile[]; warnings: BackupWarning[] }> {
  const examined: ExaminedFile[] = [];
  for (const root of roots) {
    for (const found of findFiles(options.files, root)) pushAll(examined, await examineFound(found, root, options));
  }
  const checksumPaths = examined.flatMap(({ path, root, state, detail }) => {
    if (detail === CHECKSUM_FILE) return [path];
    const isAlone = path === root && (state === 'sound' || state === 'unchecked');
    return isAlone ? checksumPathsOf(path).filter((each) => statIfPermitted(options.files, each)) : [];
  });
  const { files, warnings } = await compareChecksums(
    withoutLostDigests(judgedByNeighbours(examined)),
    [...new Set(checksumPaths)],
    options,
  );
  const writing = files.some((file) => isBackup(file) && file.state !== 'sound') ? filesOpenForWriting() : [];
  for (const [at, file] of files.entries()) {
    const detail = isBackup(file) && file.state !== 'sound' ? await whyIncomplete(file, writing, options) : undefined;
    if (detail === undefined) continue;
    files[at] = { ...file, state: 'ignored', detail };
    const quietMs = options.clock.wallMs() - (localDisk.modifiedMs(file.path) ?? Infinity);
    if (quietMs > WRITING_MS)
      warnings.push({
        code: 'writing',
        message: `${file.path} is open for writing, but has not changed for ${ageText(quietMs)}`,
      });
  }
  return { files, warnings };
}

async function examineFound(
  { path, ignored, error }: Found,
  root: string,
  options: CheckOptions,
): Promise<ExaminedFile[]> {
  if (ignored !== undefined) return [{ path, root, state: 'ignored', detail: ignored }];
  if (error) return [{ path, root, state: 'unreadable', detail: error.message }];
  const file = { path, root, size: options.files.stat(path)?.size, modifiedMs: localDisk.modifiedMs(path) };
  if (file.modifiedMs === undefined) return [{ ...file, state: 'ignored', detail: 'removed meanwhile' }];
  if (namesChecksumFile(basename(path))) return [{ ...file, state: 'ignored', detail: CHECKSUM_FILE }];
  // If the search of a folder finds a data directory, do not wait for its database's file lock, which a running member
  // may hold.
  const results = await examine(path, isNamedItself(file) ? options : { ...options, lockTimeoutMs: 0 });
  return results.map((result) => ({ ...result, ...file }));
}

const nameFormOf = ({ path }: ExaminedFile): string => formOf(basename(path));

/** Returns a key that is the same for all files that one run of a backup job wrote. */
const runOf = ({ path, modifiedMs = 0 }: ExaminedFile): string | undefined => {
  const date = findDate(basename(path), modifiedMs);
  return date && `${dirname(path)}\0${basename(path).slice(date.start, date.end)}`;
};

/** Whether the date in a file's name is the only reason to treat the file as a damaged backup. */
const isGuess = (file: ExaminedFile): boolean =>
  file.state === 'damaged' &&
  file.entry === undefined &&
  ['empty', 'not a snapshot'].includes(file.detail) &&
  !hasSnapshotExtension(basename(file.path));

/**
 * Judges each file that holds no snapshot by its neighbours. The file counts as damaged if other files with similar
 * names are backups. Otherwise, if the same run saved a sound backup beside it, it is a companion file such as
 * etcd-members-DATE.
 */
function judgedByNeighbours(files: readonly ExaminedFile[]): ExaminedFile[] {
  const forms = new Set(files.filter((file) => isBackup(file) && !isGuess(file)).map(nameFormOf));
  const soundRuns = new Set(files.filter(({ state }) => state === 'sound').flatMap((file) => runOf(file) ?? []));
  const companions = new Set(files.filter((file) => isGuess(file) && soundRuns.has(runOf(file) ?? '')).map(nameFormOf));
  return files.map((file) => {
    if (forms.has(nameFormOf(file))) return file.state === 'other' ? { ...file, state: 'damaged' } : file;
    return isGuess(file) && companions.has(nameFormOf(file)) ? { ...file, state: 'other' } : file;
  });
}

const endOf = (file: ExaminedFile) => (file.state === 'sound' ? file.end : undefined);

/**
 * A database that ends at its last page is a copy of a member's file, or a snapshot that has lost its digest. It counts
 * as such a snapshot if the files with similar names have a digest.
 */
function withoutLostDigests(files: readonly ExaminedFile[]): ExaminedFile[] {
  if (!files.some((file) => endOf(file) === 'last page')) return [...files];
  const forms = new Set(files.filter((file) => endOf(file) === 'digest').map(jobKeyOf));
  return files.map((file) =>
    endOf(file) === 'last page' && forms.has(jobKeyOf(file))
      ? { ...file, ...LOST_DIGEST, identity: undefined, fingerprint: undefined }
      : file,
  );
}

function missingProblems(
  roots: readonly string[],
  files: readonly ExaminedFile[],
  hasBackups: boolean,
): BackupProblem[] {
  const byRoot = groupBy(files, ({ root }) => root);
  return roots.flatMap((root): BackupProblem[] => {
    const found = byRoot.get(root) ?? [];
    const only = found.length === 1 ? found[0] : undefined;
    // A shell pattern such as etcd-* also matches checksum files. So if other paths have backups, a path that is a
    // checksum file is not an error.
    if (found.some(isBackup) || (hasBackups && only?.path === root && only.detail === CHECKSUM_FILE)) return [];
    const why = only && (only.path === root ? only.detail : `${basename(only.path)}: ${only.detail}`);
    return [{ code: 'none', message: `no backup in ${root}${why === undefined ? '' : ` (${why})`}` }];
  });
}
