/**
 * Finds a member's files from any path that a user may give. Users may copy the database's path from etcd's messages,
 * or the log's path from etcd's flags.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { etcdutl, FileError, type FileSystem, hint, ifReadable, isDeniedFile } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { type DataDirPaths, dataDirPaths, parseSegmentFileName } from '../../storage/schema/index.ts';
import { hasDigest } from '../snapshot/source/digest.ts';
import { logExists } from '../../storage/wal/index.ts';

/**
 * The files of the user's input. A path is undefined if that kind of input has no such file, as a snapshot has no log.
 * A path that is set may still lead to a missing file.
 */
export interface SourcePaths {
  readonly dataDir?: string | undefined;
  readonly snapDir?: string | undefined;
  readonly database?: string | undefined;
  readonly walDir: string | undefined;
}

/**
 * Finds the files of a source. `path` may be a data directory, one of its subdirectories, a database, a snapshot or a
 * log.
 */
export function findSource(files: FileSystem, path: string, walDir: string | undefined): SourcePaths {
  const info = files.stat(path);
  if (!info) throw new FileError('stat', path, 'ENOENT', 'no such file or directory');
  requireLog(files, walDir);
  if (info.kind === 'directory') return inDirectory(files, path, walDir);
  const directory = dirname(path);
  if (parseSegmentFileName(basename(path))) return inDirectory(files, directory, walDir);
  // Ignore a log next to a backup, because it may belong to any cluster that was restored later.
  if (hasDigest(info.size)) return { database: path, walDir };
  if (nameOf(directory) === 'snap') return { ...inMember(files, parentOf(directory), walDir), database: path };
  // The user may be allowed to read a file without being allowed to list its directory.
  const own = ifReadable(() => files.list(directory), isDeniedFile) ? [directory] : [];
  const beside = [...own, join(directory, 'wal'), dataDirPaths(directory).walDir];
  return { database: path, walDir: walDir ?? beside.find((each) => logExists(files, each)) };
}

function inDirectory(files: FileSystem, path: string, walDir: string | undefined): SourcePaths {
  const has = (...names: string[]): boolean => files.stat(join(path, ...names)) !== undefined;
  if (has('member')) return dataDirPaths(path, walDir);
  if (nameOf(path) === 'member' || has('snap', 'db') || logExists(files, join(path, 'wal')))
    return inMember(files, path, walDir);
  const isLog = logExists(files, path);
  const isInMember = nameOf(parentOf(path)) === 'member' || files.stat(join(parentOf(path), 'snap', 'db'));
  if (isInMember && nameOf(path) === (isLog ? 'wal' : 'snap')) return inMember(files, parentOf(path), walDir);
  if (isLog) return { walDir: walDir ?? path, database: has('db') ? join(path, 'db') : undefined };
  if (walDir !== undefined) return dataDirPaths(path, walDir);
  throw new OperationError('no-data-dir', `${path} is not a data directory: it has no member directory`);
}

/** A copy of the `member` directory may have another name. etcd cannot start on such a copy, so it has no `dataDir`. */
function inMember(files: FileSystem, memberDir: string, walDir: string | undefined): SourcePaths {
  if (nameOf(memberDir) === 'member') return dataDirPaths(parentOf(memberDir), walDir);
  const snapDir = join(memberDir, 'snap');
  const own = join(memberDir, 'wal');
  return { snapDir, database: join(snapDir, 'db'), walDir: walDir ?? (logExists(files, own) ? own : undefined) };
}

const nameOf = (path: string): string => basename(resolve(path));
const parentOf = (path: string): string => join(path, '..');

/** The data directory that contains a path. */
export function findDataDir(files: FileSystem, path: string, walDir: string | undefined): DataDirPaths {
  const found = findSource(files, path, walDir);
  const paths = found.dataDir === undefined ? undefined : dataDirPaths(found.dataDir, walDir);
  const isOtherFile = found.database === path && basename(path) !== 'db';
  if (paths && !isOtherFile) return paths;
  const hints =
    found.database === path
      ? [hint`check a snapshot or database file: ${etcdutl`snapshot verify ${path}`}`]
      : [hint`list the entries of its log: ${etcdutl`wal ${path} ${{ walDir }}`}`];
  throw new OperationError('no-data-dir', `${path} is not a data directory`, { details: hints });
}

/** Like `findSource`, but throws if there is no log. */
export function findLog(files: FileSystem, path: string, walDir: string | undefined): SourcePaths & { walDir: string } {
  const found = findSource(files, path, walDir);
  if (found.walDir === undefined) throw noLog(`${path} has no write-ahead log beside it`);
  requireLog(files, found.walDir);
  return { ...found, walDir: found.walDir };
}

/**
 * Throws if the directory given with `--wal-dir` has no log, so that a mistyped path is not mistaken for a lost log.
 */
function requireLog(files: FileSystem, walDir: string | undefined): void {
  if (walDir !== undefined && !logExists(files, walDir)) throw noLog(`no write-ahead log in ${walDir}`);
}

const noLog = (message: string): OperationError =>
  new OperationError('no-log', message, {
    details: [hint`--wal-dir=DIR names the directory with the .wal files, as it does for etcd`],
  });
