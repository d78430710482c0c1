/** Checks files and folders of backups, whatever has made them: is there one, is each sound, and is one recent? */
import { basename, join, resolve, sep } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Clock, formatDuration } from '../../../base/index.ts';
import { isMemberDatabase, seriesOf } from '../../../offline/snapshot/index.ts';
import { localDisk } from '../disk.ts';
import { type BackupState, type Examined, type ExamineOptions, examine } from './examine.ts';
import { type Found, findFiles } from './find.ts';
import { timeInName, withoutPacking } from './names.ts';

export interface CheckOptions extends ExamineOptions {
  readonly clock: Pick<Clock, 'wallMs'>;
  /** The greatest age of the newest sound backup. */
  readonly maxAgeMs?: number | undefined;
  /** Tests replace the wait for a file that may still be written. */
  readonly wait?: (ms: number) => Promise<void>;
}

export interface CheckedBackup extends Omit<Examined, 'state' | 'modifiedMs'> {
  readonly path: string;
  readonly state: BackupState;
  readonly size: number | undefined;
  /** Undefined for a path that cannot be read. */
  readonly savedAtMs: number | undefined;
  readonly timeFrom: 'name' | 'mtime';
}

export interface BackupProblem {
  readonly code: 'none' | 'damaged' | 'unreadable' | 'unchecked' | 'stale';
  readonly message: string;
}

export interface BackupCheck {
  readonly nowMs: number;
  /** The newest first. */
  readonly backups: readonly CheckedBackup[];
  /** The newest sound one. */
  readonly newest: CheckedBackup | undefined;
  readonly ignored: readonly { readonly path: string; readonly detail: string }[];
  /** Empty if the check has passed. */
  readonly problems: readonly BackupProblem[];
}

type Result = Omit<CheckedBackup, 'state'> & Pick<Examined, 'state'> & { readonly root: string };

/** A file that has not changed for this long is not being written. */
const SETTLED_MS = 2000;
/** How far the clock of a backup's host may be ahead. */
const MAX_SKEW_MS = 60 * 60_000;
/** Earlier times are placeholders, as in reproducible archives. */
const EARLIEST_MS = Date.UTC(2013, 0);

/** @param paths files, data directories, and folders, which are searched @throws BackupError, the signal's reason */
export async function checkBackups(paths: readonly string[], options: CheckOptions): Promise<BackupCheck> {
  const results: Result[] = [];
  for (const root of new Set(paths)) {
    for (const found of findFiles(options.files, root)) results.push(...(await checkFile(found, root, options)));
  }
  const series = new Set(results.filter(isBackup).map(({ path }) => seriesOf(basename(path))));
  const judged = results.map((result): Result => {
    const isExpected = result.state === 'other' && series.has(seriesOf(basename(result.path)));
    return isExpected ? { ...result, state: 'damaged' } : result;
  });
  const backups = withTimesOfOriginals(judged.filter(isBackup)).toSorted(
    (a, b) => (b.savedAtMs ?? 0) - (a.savedAtMs ?? 0),
  );
  const nowMs = options.clock.wallMs();
  const sound = backups.filter(({ state }) => state === 'sound');
  // A time in the future would hide for as long that the job has stopped.
  const newest = sound.find(({ savedAtMs = 0 }) => savedAtMs <= nowMs + MAX_SKEW_MS);
  const problems = [
    ...[...new Set(paths)].flatMap((path) =>
      emptyProblems(
        path,
        judged.filter(({ root }) => root === path),
      ),
    ),
    ...countProblems(backups, newest ?? sound[0]),
    ...(options.maxAgeMs === undefined || sound.length === 0 ? [] : ageProblems(newest, nowMs, options.maxAgeMs)),
  ];
  return { nowMs, backups, newest, ignored: judged.filter((result) => !isBackup(result)), problems };
}

const isBackup = (result: Result): result is Result & CheckedBackup =>
  result.state !== 'other' && result.state !== 'ignored';

async function checkFile({ path, ignored, error }: Found, root: string, options: CheckOptions): Promise<Result[]> {
  const { files, clock, signal, wait = (ms) => sleep(ms, undefined, signal && { signal }) } = options;
  const unopened = { path, root, size: undefined, savedAtMs: undefined, timeFrom: 'mtime' } as const;
  if (ignored !== undefined) return [{ ...unopened, state: 'ignored', detail: ignored }];
  if (error) return [{ ...unopened, state: 'unreadable', detail: error.message }];
  const [size, modifiedMs] = [files.stat(path)?.size, localDisk.modifiedMs(path) ?? 0];
  // A member that runs in a folder is not waited for.
  const isNamed = path === root || path === join(root, 'member/snap/db');
  const examined = await examine(path, isNamed ? options : { ...options, lockTimeoutMs: 0 });
  if (examined.some(({ state }) => state !== 'sound' && state !== 'unchecked')) {
    const quietMs = clock.wallMs() - modifiedMs;
    const isDamaged = examined.some(({ state }) => state === 'damaged');
    if (isDamaged && Math.abs(quietMs) < SETTLED_MS) await wait(SETTLED_MS - Math.max(0, quietMs));
    const sizeNow = files.stat(path)?.size;
    if (sizeNow !== size || localDisk.modifiedMs(path) !== modifiedMs)
      return [{ ...unopened, state: 'ignored', detail: sizeNow === undefined ? 'removed meanwhile' : 'being written' }];
  }
  return examined.map(({ modifiedMs: archivedMs = 0, ...result }) => {
    const writtenMs = Math.min(...[modifiedMs, archivedMs].map((ms) => (ms < EARLIEST_MS ? Infinity : ms)));
    const namedMs = timeInName(`${ownPart(path, root)}/${result.entry ?? ''}`, writtenMs);
    // A copy has a new mtime, and a backup is not newer than its file.
    const savedAtMs = Math.min(namedMs ?? Infinity, writtenMs);
    const timeFrom = savedAtMs === namedMs ? 'name' : 'mtime';
    return { ...result, path, root, size, savedAtMs: savedAtMs === Infinity ? modifiedMs : savedAtMs, timeFrom };
  });
}

/** The end of a path that can have the time of the backup: all from `root` on, and at least the folder around it. */
function ownPart(path: string, root: string): string {
  const names = resolve(path).split(sep);
  // kubeadm-backup-etcd-TIME/etcd/member/snap/db
  const around = isMemberDatabase(path) ? 5 : 2;
  return names.slice(Math.max(0, Math.min(resolve(root).split(sep).length - 1, names.length - around))).join('/');
}

/** A copy or link such as latest.db is as old as the same snapshot with a time in its name. */
function withTimesOfOriginals(backups: readonly CheckedBackup[]): CheckedBackup[] {
  const named = backups.filter(({ digest, timeFrom }) => digest !== undefined && timeFrom === 'name');
  const times = new Map(
    named.toSorted((a, b) => (a.savedAtMs ?? 0) - (b.savedAtMs ?? 0)).map((each) => [each.digest, each.savedAtMs]),
  );
  return backups.map((backup) => {
    const savedAtMs = timeInName(backup.path) === undefined ? times.get(backup.digest) : undefined;
    return savedAtMs === undefined ? backup : { ...backup, savedAtMs, timeFrom: 'name' };
  });
}

function emptyProblems(root: string, results: readonly Result[]): BackupProblem[] {
  if (results.some(isBackup)) return [];
  const only = results.length === 1 ? results[0] : undefined;
  const why = only && (only.path === root ? only.detail : `${basename(only.path)}: ${only.detail}`);
  return [{ code: 'none', message: `no backup in ${root}${why === undefined ? '' : ` (${why})`}` }];
}

function countProblems(backups: readonly CheckedBackup[], newest: CheckedBackup | undefined): BackupProblem[] {
  const checked = new Set(backups.filter(({ state }) => state === 'sound').map(({ path }) => withoutPacking(path)));
  // One that is older than a sound backup, or is the encrypted copy of one, is not needed for a restore.
  const isNeeded = ({ path, savedAtMs = 0 }: CheckedBackup): boolean =>
    savedAtMs > (newest?.savedAtMs ?? -Infinity) && !checked.has(withoutPacking(path));
  const problem = (code: BackupState & BackupProblem['code'], what: string): BackupProblem[] => {
    const count = backups.filter((each) => each.state === code && (code !== 'unchecked' || isNeeded(each))).length;
    return count === 0 ? [] : [{ code, message: `${count} of ${backups.length} backups ${what}` }];
  };
  return [
    ...problem('damaged', 'damaged'),
    ...problem('unreadable', 'could not be read'),
    ...problem('unchecked', `cannot be checked, and ${newest ? 'no newer one' : 'none'} is known to be sound`),
  ];
}

function ageProblems(newest: CheckedBackup | undefined, nowMs: number, maxAgeMs: number): BackupProblem[] {
  if (newest?.savedAtMs === undefined)
    return [{ code: 'stale', message: 'the time of every sound backup is in the future: check the clocks' }];
  const ageMs = nowMs - newest.savedAtMs;
  if (ageMs <= maxAgeMs) return [];
  const age = durationText(Math.ceil(ageMs / 1000) * 1000);
  return [{ code: 'stale', message: `the newest sound backup is ${age} old, more than ${durationText(maxAgeMs)}` }];
}

const durationText = (ms: number): string => formatDuration(BigInt(Math.round(ms)) * 1_000_000n);
