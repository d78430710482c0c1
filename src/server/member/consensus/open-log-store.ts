import { dirname } from 'node:path';
import { makeDirectoriesDurably } from '../../../base/files/directories.ts';
import type { Snapshot } from '../../raft/index.ts';
import {
  createLog,
  decodeMemberIds,
  encodeMemberIds,
  lastSegment,
  LogWriter,
  readSnapshotMarks,
  repairLog,
  SEGMENT_BYTES,
  WalError,
  writeSnapFile,
} from '../../../storage/wal/index.ts';
import { wireConfState } from '../../../storage/schema/index.ts';
import { MemberStartError } from '../errors.ts';
import { setAsideBrokenSnaps } from '../storage/clean-snap-dir.ts';
import { DiskLogStore, fromDisk } from './disk-log-store.ts';
import type { LogPlace } from './log-place.ts';
import { type LogReader, startOfLog } from './log-start.ts';
import { LogStorage, type LogStore } from './log-store.ts';

/** The ids of the member to which a log belongs. */
export interface MemberIds {
  readonly memberId: bigint;
  readonly clusterId: bigint;
}

/** Creates the log of a new member without data. @throws FileError, WalError */
export function createLogStore({ files, paths, lock, writer: options }: LogPlace, ids: MemberIds): LogStore {
  const writer = LogWriter.create(files, paths.walDir, encodeMemberIds(ids), options);
  lock?.take(lastSegment(files, paths.walDir).path);
  return new DiskLogStore(files, paths.snapDir, writer, new LogStorage());
}

/** Creates a log for a database that contains all changes up to `snapshot`. @throws FileError, WalError */
export function createLogAfter(place: LogPlace, ids: MemberIds, { data, ...position }: Snapshot): void {
  const { files, paths, writer } = place;
  const start = { ...position, confState: wireConfState(position.confState) };
  makeDirectoriesDurably(files, dirname(paths.walDir));
  // etcd before 3.7 needs the .snap file to start.
  writeSnapFile(files, paths.snapDir, { ...start, data });
  createLog(files, paths.walDir, {
    metadata: encodeMemberIds(ids),
    segmentBytes: writer.segmentBytes ?? SEGMENT_BYTES,
    start,
  });
}

interface ReadLog {
  readonly logStore: LogStore;
  readonly ids: MemberIds;
}

/**
 * Reads a log, starting at the newest snapshot that the database has reached. If a crash left an incomplete record at
 * the end of the log, this repairs the log and reads it again.
 * @throws FileError, WalError, MemberStartError
 */
export function reopenLogStore(place: LogPlace, reader: LogReader): ReadLog {
  place.lock?.take(lastSegment(place.files, place.paths.walDir).path);
  try {
    return readWholeLog(place, reader);
  } catch (error) {
    if (!(error instanceof WalError) || error.fault !== 'torn') throw error;
    repairLog(place.files, place.paths.walDir, place.log);
    return readWholeLog(place, reader);
  }
}

function readWholeLog(place: LogPlace, reader: LogReader): ReadLog {
  const { files, paths, log, writer: options } = place;
  const marks = readSnapshotMarks(files, paths.walDir);
  setAsideBrokenSnaps(files, paths.snapDir, marks, log);
  const start = startOfLog(place, marks, reader);
  const storage = new LogStorage();
  if (start.index > 0n) storage.beginAfter(start);
  const { writer, content, entries } = LogWriter.open(files, paths.walDir, start, fromDisk, options);
  storage.append(entries);
  const commit = content.hardState.commit > start.index ? content.hardState.commit : start.index;
  storage.setHardState({ ...content.hardState, commit });
  if (!content.metadata) throw new MemberStartError(`the log in '${paths.walDir}' has no member ID`);
  const logStore = new DiskLogStore(files, paths.snapDir, writer, storage);
  return { logStore, ids: decodeMemberIds(content.metadata, paths.walDir) };
}
