/**
 * wal/: reads and writes etcd's write-ahead log (WAL) and .snap files in
 * etcd's exact file formats. `repairLog` removes a last record that a crash
 * cut short. All other damage throws a `WalError` with the file and the offset.
 * Entries are read one at a time; all file access uses the FileSystem of `base`.
 */
export { createLog } from './create-log.ts';
export { WalError, type WalPosition } from './errors.ts';
export {
  EMPTY_HARD_STATE,
  EMPTY_SNAPSHOT,
  type Entry,
  type HardState,
  type MemberIds,
  decodeEntry,
  decodeHardState,
  decodeMemberIds,
  decodeSnapshotMark,
  encodeMemberIds,
  type SnapshotMark,
} from './messages.ts';
export { findLogStart } from './log-start.ts';
export { lastSegment, logExists } from './names.ts';
export { beginsWithRestore, type LogContent, readEntries, readLog, readMemberIds, readSnapshotMarks } from './read.ts';
export { RecordType } from './records.ts';
export { repairLog } from './repair.ts';
export { CURRENT_RULES, type ReadRules, readRulesOf } from './rules.ts';
export { RecordScanner } from './scan.ts';
export { isFinalHardState } from './damaged-length.ts';
export { readNewestSnapFile, readSnapFile, type Snapshot, writeSnapFile, writeSnapFileAsync } from './snap-file.ts';
export { LogWriter, SEGMENT_BYTES, type WriterOptions } from './writer.ts';
