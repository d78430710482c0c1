import { nodeFiles } from '../../base/files/node-files.ts';
import { discardTree } from '../../base/files/directories.ts';
import {
  formatMs,
  formatSize,
  type File,
  type FileSystem,
  type LogSink,
  onRelease,
  workError,
} from '../../base/index.ts';
import type { TakeLock } from '../../base/files/file-lock.ts';
import { BboltError, copyCompacted, openDatabase, runSteps } from '../../storage/bbolt/index.ts';
import { existingDataDir } from '../../storage/schema/index.ts';
import { SnapshotError } from './errors.ts';
import { LockedDatabase, lockForChange } from './member-files/locked-database.ts';
import { readDatabase } from './read/position.ts';

export interface DefragmentOptions {
  readonly dataDir: string;
  /** How long to wait for a server to release its lock on the database; Infinity waits forever. */
  readonly lockTimeoutMs: number;
  readonly log?: LogSink;
  readonly signal?: AbortSignal | undefined;
  /** Reports the bytes that are written. The total is the old size, which the new file need not reach. */
  readonly onProgress?: (doneBytes: number, totalBytes: number) => void;
  readonly files?: FileSystem;
  readonly lock?: TakeLock;
}

/**
 * Rewrites the database of a stopped member without its free pages. Replaces the file atomically, or leaves it
 * unchanged after an error.
 * @throws SnapshotError `invalid`, `exists`; FileError, with code EWOULDBLOCK after the lock timeout; the signal's reason
 */
export async function defragment(options: DefragmentOptions): Promise<void> {
  const { files = nodeFiles, lock = lockForChange, log = () => undefined, signal } = options;
  const { database: path } = existingDataDir(files, options.dataDir);
  using database = await LockedDatabase.lock(path, { files, lock, lockTimeoutMs: options.lockTimeoutMs, signal });
  const startMs = performance.now();
  const temporary = database.temporaryPath();
  try {
    const before = pagesSize(files, path);
    log({ level: 'info', message: 'defragmenting', fields: { path, ...sizeFields(before) } });
    const after = await writeCompacted(files, path, temporary, options);
    await database.replace(temporary);
    const took = formatMs(performance.now() - startMs);
    const fields = { path, 'current-db-size-bytes-diff': after - before, ...sizeFields(after), took };
    log({ level: 'info', message: 'finished defragmenting directory', fields });
  } catch (thrown) {
    const error = workError(thrown);
    discardTree(files, temporary);
    if (!(error instanceof BboltError)) throw error;
    throw new SnapshotError('invalid', error.message, { cause: error });
  }
}

/** Returns the size of the new file. Closes both files, because Windows cannot replace an open file. */
async function writeCompacted(
  files: FileSystem,
  from: string,
  to: string,
  { signal, onProgress }: DefragmentOptions,
): Promise<number> {
  const source = openDatabase(from, files);
  let target: File | undefined = undefined;
  using _files = onRelease(() => {
    source.close();
    target?.close();
  });
  target = files.open(to, 'create');
  target.copyAccess?.(from);
  await runSteps(copyCompacted(source, target), {
    signal,
    onTurn: () => onProgress?.(target?.size() ?? 0, source.size),
  });
  return target.size();
}

/** Returns the size of all pages, which etcd reports. The file can be larger, because it grows in steps. */
const pagesSize = (files: FileSystem, path: string): number => readDatabase(files, path, (database) => database.size);

const sizeFields = (bytes: number): { 'current-db-size-bytes': number; 'current-db-size': string } => ({
  'current-db-size-bytes': bytes,
  'current-db-size': formatSize(bytes),
});
