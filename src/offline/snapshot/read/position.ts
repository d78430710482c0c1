/** Opens a database, and reads its counters. It reads only a few pages, and imports none of the other readers. */
import { openDatabase, type Database } from '../../../storage/bbolt/index.ts';
import type { FileSystem } from '../../../base/index.ts';
import { type StoredPosition, storedPosition } from '../stored-position.ts';
import { type RevisionBounds, revisionBounds } from '../verify/revision-bounds.ts';

/** The counters of a database that never decrease, unless the cluster is restored or wiped. */
export type DatabasePosition = RevisionBounds & StoredPosition;

/** @throws SnapshotError, BboltError */
export function positionOf(database: Database): DatabasePosition {
  return { ...revisionBounds(database, 0n), ...storedPosition(database) };
}

/** Opens a database file for the duration of `work`. */
export async function withDatabase<T>(
  files: FileSystem,
  path: string,
  work: (database: Database) => T | Promise<T>,
): Promise<T> {
  using database = openDatabase(path, files);
  return await work(database);
}

/** Like `withDatabase`, for a synchronous read. */
export function readDatabase<T>(files: FileSystem, path: string, read: (database: Database) => T): T {
  using database = openDatabase(path, files);
  return read(database);
}
