import { dirname, join } from 'node:path';
import { discardTree, makeDirectoriesDurably } from '../../base/files/directories.ts';
import { type FileSystem, workError } from '../../base/index.ts';
import { segmentFileName } from '../schema/index.ts';
import { WalError } from './errors.ts';
import { EMPTY_SNAPSHOT, encodeHardState, encodeSnapshotMark, type SnapshotMark } from './messages.ts';
import { logExists } from './names.ts';
import { PageBuffer } from './page-buffer.ts';
import { RecordEncoder, RecordType } from './records.ts';

export interface NewLog {
  /** Written at the start of every segment. */
  readonly metadata: Uint8Array;
  readonly segmentBytes: number;
  /** Set if the log continues an existing database: the last entry that the database contains. */
  readonly start?: SnapshotMark | undefined;
}

/**
 * Creates a write-ahead log atomically, in a directory that must not contain a log yet. If the directory does not
 * exist, it is created under a temporary name and then renamed. An existing directory may be a mount point, which
 * cannot be renamed, so in that case only the segment file is renamed.
 */
export function createLog(files: FileSystem, directory: string, log: NewLog): void {
  if (logExists(files, directory)) throw new WalError('exists', `wal: a log exists in '${directory}'`);
  if (files.stat(directory)) createSegment(files, directory, log);
  else createDirectory(files, directory, log);
}

function createSegment(files: FileSystem, directory: string, log: NewLog): void {
  const staging = join(directory, '0.tmp');
  const path = join(directory, segmentFileName(0n, 0n));
  let made = staging;
  try {
    writeFirstSegment(files, staging, log);
    files.rename(staging, path);
    made = path;
    files.syncDirectory(directory);
  } catch (error) {
    discardTree(files, made);
    throw workError(error);
  }
}

function createDirectory(files: FileSystem, directory: string, log: NewLog): void {
  const staging = `${directory}.tmp`;
  removeStaging(files, staging);
  let made = staging;
  try {
    makeDirectoriesDurably(files, staging);
    writeFirstSegment(files, join(staging, segmentFileName(0n, 0n)), log);
    files.syncDirectory(staging);
    files.rename(staging, directory);
    made = directory;
    files.syncDirectory(dirname(directory));
  } catch (error) {
    discardTree(files, made);
    throw workError(error);
  }
}

/**
 * Removes the files that an earlier, crashed attempt has left in the staging directory. Throws `exists` if the
 * directory contains any other file.
 */
function removeStaging(files: FileSystem, staging: string): void {
  const found = files.stat(staging);
  if (!found) return;
  const isOwn = found.kind === 'directory' && files.list(staging).every((name) => name === segmentFileName(0n, 0n));
  if (!isOwn) throw new WalError('exists', `wal: '${staging}' is in the way: move it, or name another --wal-dir`);
  files.removeTree(staging);
}

function writeFirstSegment(files: FileSystem, path: string, { metadata, segmentBytes, start }: NewLog): void {
  using file = files.open(path, 'replace');
  // Node has no fallocate. etcd also uses truncate where the file system does not support fallocate.
  file.truncate(segmentBytes);
  const encoder = new RecordEncoder();
  const buffer = new PageBuffer(file, 0);
  buffer.append(encoder.encode(RecordType.CRC));
  buffer.append(encoder.encode(RecordType.METADATA, metadata));
  buffer.append(encoder.encode(RecordType.SNAPSHOT, encodeSnapshotMark(EMPTY_SNAPSHOT)));
  if (start) {
    const { index: commit, term } = start;
    buffer.append(encoder.encode(RecordType.SNAPSHOT, encodeSnapshotMark(start)));
    buffer.append(encoder.encode(RecordType.STATE, encodeHardState({ term, vote: 0n, commit })));
  }
  buffer.flush();
  file.fsync();
}
