import { join } from 'node:path';
import { crc32c } from '../../base/crc32c.ts';
import { discardTree } from '../../base/files/directories.ts';
import { readFully, writeFully } from '../../base/files/read-write.ts';
import type { FileSystem } from '../../base/index.ts';
import { type ConfState, RaftSnapshot, SnapshotFile } from '../../protocol/wire/disk.ts';
import { isSnapFileName, snapFileName } from '../schema/index.ts';
import { WalError } from './errors.ts';
import type { SnapshotMark } from './messages.ts';

/** The largest .snap file that is read. It equals etcd's size limit for a message between members. */
const MAX_FILE_BYTES = 512 * 1024 * 1024;

/** A raft snapshot: the membership and the content of etcd's v2 store (`data`) at a position in the log. */
export interface Snapshot {
  readonly index: bigint;
  readonly term: bigint;
  readonly confState: ConfState;
  readonly data: Uint8Array;
}

/** Writes a .snap file durably and atomically, replacing an existing file of that name. Returns its path. */
export function writeSnapFile(files: FileSystem, directory: string, snapshot: Snapshot): string {
  const { bytes, path, temporary } = planSnapFile(directory, snapshot);
  try {
    {
      using file = files.open(temporary, 'replace');
      writeFully(file, bytes, 0);
      file.fsync();
    }
    files.rename(temporary, path);
  } catch (error) {
    discardTree(files, temporary);
    throw error;
  }
  files.syncDirectory(directory);
  return path;
}

/** Like `writeSnapFile`, without blocking. If it fails, the member ends, and its next start removes the temporary file. */
export async function writeSnapFileAsync(files: FileSystem, directory: string, snapshot: Snapshot): Promise<void> {
  const { bytes, path, temporary } = planSnapFile(directory, snapshot);
  {
    using file = files.open(temporary, 'replace');
    writeFully(file, bytes, 0);
    await file.fdatasyncAsync();
  }
  files.rename(temporary, path);
  await files.syncDirectoryAsync(directory);
}

function planSnapFile(directory: string, snapshot: Snapshot): { bytes: Uint8Array; path: string; temporary: string } {
  const { index, term, confState, data } = snapshot;
  const body = RaftSnapshot.encode({ data, metadata: { conf_state: confState, index, term } }).finish();
  const bytes = SnapshotFile.encode({ crc: crc32c(body), data: body }).finish();
  const name = snapFileName(term, index);
  // Both etcd and this server remove files with the prefix `tmp.` when they start.
  return { bytes, path: join(directory, name), temporary: join(directory, `tmp.${name}`) };
}

/** Reads a .snap file; throws `corrupt` if it is damaged or empty. */
export function readSnapFile(files: FileSystem, path: string): Snapshot {
  const bytes = readFile(files, path);
  const broken = (reason: string, cause?: unknown): WalError =>
    new WalError('corrupt', `snap: ${reason}: in file '${path}'`, undefined, { cause });
  let envelope: SnapshotFile;
  let body: RaftSnapshot;
  try {
    envelope = SnapshotFile.decode(bytes);
  } catch (cause) {
    throw broken('not a snapshot', cause);
  }
  const { crc = 0, data = new Uint8Array(0) } = envelope;
  if (crc === 0 || data.length === 0) throw broken('empty snapshot');
  if (crc !== crc32c(data)) throw broken('crc mismatch');
  try {
    body = RaftSnapshot.decode(data);
  } catch (cause) {
    throw broken('not a snapshot', cause);
  }
  const { conf_state = emptyConfState(), index = 0n, term = 0n } = body.metadata ?? {};
  return { index, term, confState: conf_state, data: body.data ?? new Uint8Array(0) };
}

/**
 * Returns the newest snapshot that is recorded in the log (`marks`) and has an undamaged .snap file. Returns undefined
 * if there is none. Calls `onBroken` for each damaged file that it skips.
 */
export function readNewestSnapFile(
  files: FileSystem,
  directory: string,
  marks: readonly SnapshotMark[],
  onBroken: (path: string, error: WalError) => void = () => {},
): Snapshot | undefined {
  const names = files.list(directory).filter(isSnapFileName);
  for (const name of names.reverse()) {
    const path = join(directory, name);
    try {
      const snapshot = readSnapFile(files, path);
      if (marks.some(({ index, term }) => index === snapshot.index && term === snapshot.term)) return snapshot;
    } catch (error) {
      if (!(error instanceof WalError)) throw error;
      onBroken(path, error);
    }
  }
  return undefined;
}

const emptyConfState = (): ConfState => ({ voters: [], learners: [], voters_outgoing: [], learners_next: [] });

function readFile(files: FileSystem, path: string): Uint8Array {
  using file = files.open(path, 'read');
  const size = file.size();
  if (size > MAX_FILE_BYTES)
    throw new WalError('corrupt', `snap: file is too large (${size} bytes): in file '${path}'`);
  const bytes = new Uint8Array(size);
  return bytes.subarray(0, readFully(file, bytes, 0));
}
