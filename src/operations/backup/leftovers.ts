/** The partial files that killed runs have left in a folder of backups. A running save holds a lock on its partial file. */
import { join } from 'node:path';
import { DAY_MS } from '../../base/time/units.ts';
import { type FileLock, tryLockFile } from '../../base/files/file-lock.ts';
import { volumeOf } from '../../base/files/volume.ts';
import { discardTree } from '../../base/files/directories.ts';
import { attempt, codeOf, type FileSystem, messageOf, printable, detailsOf } from '../../base/index.ts';
import type { Disk } from './disk.ts';
import { BackupError } from './errors.ts';
import { PartFileError } from './part-file.ts';

/** A lock on a network share may not reach other hosts. */
const locksTell = (path: string): boolean => attempt(() => volumeOf(path).isShared) === false;

export const lockPartFile = (path: string): FileLock | undefined =>
  locksTell(path) ? attempt(() => tryLockFile(path, 'shared')) : undefined;

function hasEnded(files: FileSystem, path: string): boolean {
  // A run takes its lock between creating the file and writing to it.
  if (!locksTell(path) || !files.stat(path)?.size) return false;
  using lock = attempt(() => tryLockFile(path, 'exclusive'));
  return lock?.held === true;
}

interface Folder {
  readonly files: FileSystem;
  readonly disk: Disk;
  readonly directory: string;
  readonly clusterId: string;
}

/** Removes the files of the runs that have ended, or have not written for a day. Returns the paths of the other files. */
export function removeLeftovers({ files, disk, directory, clusterId }: Folder, nowMs: number): string[] {
  const pattern = new RegExp(`^etcd-${clusterId}-\\d+\\.db\\.part$`);
  const left: string[] = [];
  const names = files.list(directory);
  // A running save loses only the record of its comparisons, which the next run can repeat.
  const ofComparisons = new RegExp(`^\\.etcd-${clusterId}-h\\d+\\.compared\\.[\\da-f-]{36}$`);
  for (const name of names.filter((each) => ofComparisons.test(each))) discardTree(files, join(directory, name));
  for (const name of names.filter((each) => pattern.test(each))) {
    const path = join(directory, name);
    if (nowMs - (disk.modifiedMs(path) ?? nowMs) > DAY_MS || hasEnded(files, path)) discardTree(files, path);
    else left.push(path);
  }
  return left;
}

/** Names the remaining partial files in the error of a full disk, because they may be what fills it. */
export function withLeftovers(error: unknown, paths: readonly string[]): unknown {
  const code = codeOf(error instanceof PartFileError ? error.cause : error);
  const isFull =
    (error instanceof BackupError && error.reason === 'no-space') || code === 'ENOSPC' || code === 'EDQUOT';
  if (!isFull || paths.length === 0) return error;
  const cause = `if no other save is running, remove what a killed run has left: ${printable(paths.join(', '))}`;
  return new BackupError('no-space', messageOf(error), { details: [...detailsOf(error), cause], cause: error });
}
