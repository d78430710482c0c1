import { nodeFiles } from '../../../base/files/node-files.ts';
import { FileError, type FileSystem, onRelease, type Releasable, workError } from '../../../base/index.ts';
import { lockFile, type TakeLock } from '../../../base/files/file-lock.ts';
import type { TemporarySpace } from '../../../base/files/temporary-space.ts';
import type { SnapshotSource } from './stream.ts';
import { dataDirPaths, existingDataDir, KEY_BUCKET } from '../../../storage/schema/index.ts';
import { openDatabase } from '../../../storage/bbolt/index.ts';
import { hasDigest } from './digest.ts';
import { formatOfFile } from './packed/formats.ts';
import type { KeyFile } from './packed/age.ts';

/** A database that can be read until `release` is called. */
export interface DatabaseSource extends Releasable {
  readonly path: string;
  /** The file system in which to open `path`. */
  readonly files: FileSystem;
}

export interface SourceOptions {
  /** How long to wait for a server to release its lock on the database; Infinity waits forever. */
  readonly lockTimeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly files?: FileSystem;
  readonly lock?: TakeLock;
  readonly identity?: KeyFile | undefined;
  /** Takes the temporary file of a stream or packed file. */
  readonly temporarySpace?: TemporarySpace | undefined;
}

/** Whether a path is a snapshot that etcd's own restore accepts: a file that is not packed, and has its digest. */
export function isPlainSnapshot(files: FileSystem, path: string): boolean {
  try {
    const info = files.stat(path);
    return info?.kind === 'file' && hasDigest(info.size) && formatOfFile(files, path) === undefined;
  } catch (thrown) {
    const error = workError(thrown);
    if (error instanceof FileError) return false;
    throw error;
  }
}

export const lockForReading: TakeLock = (path, timeoutMs, signal) => lockFile(path, 'shared', timeoutMs, signal);

/**
 * Opens a database for reading. The source is a snapshot file, a member's database or data directory, a stream, or a
 * packed file. A stream or packed file is first written to a private temporary file. A member's database gets bbolt's
 * shared lock, so that no server writes to it. A snapshot, recognized by its digest, needs no lock.
 * @throws SnapshotError of `snapshotChunks`; FileError, with code EWOULDBLOCK after the lock timeout; the signal's
 * reason
 */
export async function openSource(source: SnapshotSource, options: SourceOptions): Promise<DatabaseSource> {
  const { files = nodeFiles, signal, lock = lockForReading } = options;
  if (typeof source !== 'string' || formatOfFile(files, source)) {
    const [{ snapshotChunks }, { spool }] = await Promise.all([import('./packed/snapshot.ts'), import('./spool.ts')]);
    const spooled = await spool(files, snapshotChunks(source, { ...options, files }), options);
    return { path: spooled.path, files: spooled.files, ...onRelease(() => spooled.remove()) };
  }
  const info = files.stat(source);
  if (!info) throw new FileError('stat', source, 'ENOENT', 'no such file or directory');
  if (info.kind === 'file' && hasDigest(info.size)) return { path: source, files, ...onRelease(() => undefined) };
  const path = info.kind === 'directory' ? existingDataDir(files, source).database : source;
  // Opening a named pipe would block until another process writes to it.
  if (path !== source && files.stat(path)?.kind === 'other')
    throw new FileError('open', path, 'EINVAL', 'not a regular file');
  const held = await lock(path, options.lockTimeoutMs, signal);
  return { path, files, ...onRelease(held.release) };
}

/**
 * Whether a directory is the data directory of a member. Kubespray's backup folder only looks like one: beside the
 * snapshot, it has a copy of the v2 store, whose `member/snap/db` has no bucket for keys.
 * @throws FileError
 */
export function isDataDirectory(files: FileSystem, directory: string): boolean {
  const path = dataDirPaths(directory).database;
  const kind = files.stat(path)?.kind;
  if (kind !== 'file') return kind !== undefined;
  try {
    using database = openDatabase(path, files);
    return database.bucket(KEY_BUCKET) !== undefined || files.list(directory).length === 1;
  } catch {
    return true; // the command that reads the database reports the damage
  }
}
