/**
 * Reads the revision and the applied index of a database. It reads only a few pages, and imports none of the other
 * readers.
 */
import { openDatabase, type Database } from '../../../storage/bbolt/index.ts';
import type { FileSystem } from '../../../base/index.ts';
import { storedPosition } from '../stored-position.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';

export interface DatabasePosition {
  readonly revision: bigint;
  /** The index of the last applied log entry. Undefined if the database may have only a lower bound for it. */
  readonly appliedIndex: bigint | undefined;
}

/** @throws SnapshotError, BboltError */
export function positionOf(database: Database): DatabasePosition {
  const { index, precision } = storedPosition(database);
  return { revision: revisionBounds(database, 0n).revision, appliedIndex: precision === 'exact' ? index : undefined };
}

/** @throws SnapshotError, BboltError, FileError */
export function positionOfFile(files: FileSystem, path: string): DatabasePosition {
  const database = openDatabase(path, files);
  try {
    return positionOf(database);
  } finally {
    database.close();
  }
}
