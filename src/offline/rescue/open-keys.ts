/**
 * The only way to open a user's path for its keys. The content decides what the path is. A snapshot has to match its
 * digest, and the files of a member need a log that can be read and has no newer values.
 */
import { basename } from 'node:path';
import { nodeFiles } from '../../base/files/node-files.ts';
import { allKeys, FileError, type FileSystem, type KeyRange, statIfPermitted } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { dataDirPaths, parseSegmentFileName } from '../../storage/schema/index.ts';
import type { SnapshotSource } from '../snapshot/index.ts';
import {
  type DatabaseSource,
  isDataDirectory,
  lockForReading,
  openSource,
  type SourceOptions,
} from '../snapshot/source/database-source.ts';
import type { MemberFiles } from './member-log.ts';

export interface OpenOptions extends SourceOptions {
  /** The keys that are read. Default: all keys. */
  readonly range?: KeyRange | undefined;
  /** The revision that is read. Default, and 0: the latest. A log cannot change an earlier revision. */
  readonly revision?: bigint | undefined;
  /**
   * - `skip-hash-check`: the user accepts a wrong digest. The log is still checked.
   * - `status`: the caller describes the database file itself, and reports a wrong digest after that.
   * - `verify`: the caller reports the damage of the database. A log may be ahead, but all of it has to be sound.
   */
  readonly exemption?: 'skip-hash-check' | 'status' | 'verify' | undefined;
}

/**
 * Returns the files of a member if a path is its data directory, `member`, `snap`, `wal` or a file of its log. A
 * database that is named directly is read as it is, without its log.
 * @throws FileError
 */
export async function findMember(files: FileSystem, path: string): Promise<MemberFiles | undefined> {
  const kind = statIfPermitted(files, path)?.kind;
  if (kind !== 'directory' && !(kind === 'file' && parseSegmentFileName(basename(path)))) return undefined;
  const { findSource } = await import('./paths.ts');
  try {
    const { database, ...found } = findSource(files, path, undefined);
    if (database === undefined || !files.stat(database)) return undefined;
    if (database === dataDirPaths(path).database && !isDataDirectory(files, path)) return undefined;
    // A named pipe in this place would be taken for a stream, and block the reader.
    if (files.stat(database)?.kind === 'other') throw new FileError('open', database, 'EINVAL', 'not a regular file');
    return { ...found, path, database };
  } catch (error) {
    if (error instanceof OperationError && error.reason === 'no-data-dir') return undefined;
    throw error;
  }
}

/**
 * Opens a snapshot, a packed file, a stream, a database, or the files of a stopped member, for the duration of `work`.
 * @throws the errors of `openSource`; SnapshotError `digest-wrong`; OperationError `log-ahead`, `log-unread`
 */
export async function withKeysOf<T>(
  source: SnapshotSource,
  options: OpenOptions,
  work: (opened: Pick<DatabaseSource, 'path' | 'files'>) => Promise<T>,
): Promise<T> {
  const { files = nodeFiles, lock = lockForReading, signal, range = allKeys(), revision = 0n, exemption } = options;
  const member = typeof source === 'string' ? await findMember(files, source) : undefined;
  using opened = await openSource(member?.database ?? source, options);
  if (exemption === undefined) {
    const { openDatabase } = await import('../snapshot/index.ts');
    const { requireOwnDigest } = await import('../snapshot/verify/verify.ts');
    // A file that is cut short, or is no database, gets that error instead of one about its digest.
    openDatabase(opened.path, opened.files).close();
    await requireOwnDigest(opened.files, opened.path, signal);
  }
  if (member !== undefined && exemption !== 'status' && revision <= 0n) {
    const { refuseNewerLog, requireSoundLog } = await import('./member-log.ts');
    const dependencies = { files, lock, signal };
    await (exemption === 'verify'
      ? requireSoundLog(dependencies, member)
      : refuseNewerLog(dependencies, member, range));
  }
  return await work(opened);
}
