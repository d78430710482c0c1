import { formatMs, formatSize, type FileSystem, type LogSink, nodeFiles } from '../../base/index.ts';
import { lockFile, NOT_LOCKED, type TakeLock } from '../../base/file-lock.ts';
import { BboltError, defragmentFile, openDatabase } from '../../storage/bbolt/index.ts';
import { existingDataDir } from '../../storage/schema/index.ts';
import { SnapshotError } from './errors.ts';

export interface DefragmentOptions {
  readonly dataDir: string;
  /** How long to wait for a server to release its lock on the database; Infinity waits forever. */
  readonly lockTimeoutMs: number;
  readonly log?: LogSink;
  readonly signal?: AbortSignal | undefined;
  readonly files?: FileSystem;
  readonly lock?: TakeLock;
}

const lockForChange: TakeLock = (path, timeoutMs, signal) => lockFile(path, 'exclusive', timeoutMs, signal);

/**
 * Rewrites the database of a stopped member without its free pages. Replaces the file atomically, or leaves it
 * unchanged after an error.
 * @throws SnapshotError `invalid`; FileError, with code EWOULDBLOCK after the lock timeout; the signal's reason
 */
export async function defragment(options: DefragmentOptions): Promise<void> {
  const { files = nodeFiles, lock = lockForChange, log = () => undefined, signal } = options;
  const { database: path } = existingDataDir(files, options.dataDir);
  const held = await lock(path, options.lockTimeoutMs, signal);
  if (!held.held) log({ level: 'warn', message: NOT_LOCKED, fields: { path } });
  const startMs = performance.now();
  try {
    log({ level: 'info', message: 'defragmenting', fields: { path, ...sizeFields(pagesSize(files, path)) } });
    const { before, after } = await defragmentFile(files.linkTarget?.(path) ?? path, { signal }, files);
    const took = formatMs(performance.now() - startMs);
    const fields = { path, 'current-db-size-bytes-diff': after - before, ...sizeFields(after), took };
    log({ level: 'info', message: 'finished defragmenting directory', fields });
  } catch (error) {
    if (!(error instanceof BboltError)) throw error;
    throw new SnapshotError('invalid', error.message, { cause: error });
  } finally {
    held.release();
  }
}

/** Returns the size of all pages, which etcd reports. The file can be larger, because it grows in steps. */
function pagesSize(files: FileSystem, path: string): number {
  const database = openDatabase(path, files);
  database.close();
  return database.size;
}

const sizeFields = (bytes: number): { 'current-db-size-bytes': number; 'current-db-size': string } => ({
  'current-db-size-bytes': bytes,
  'current-db-size': formatSize(bytes),
});
