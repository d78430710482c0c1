import type { FileSystem } from '../../base/index.ts';
import { WalError } from './errors.ts';
import { LogState } from './log-state.ts';
import {
  decodeEntry,
  decodeHardState,
  decodeMemberIds,
  decodeSnapshotMark,
  EMPTY_HARD_STATE,
  type Entry,
  type HardState,
  type MemberIds,
  type SnapshotMark,
} from './messages.ts';
import { listSegments, type Segments, selectSegments } from './names.ts';
import { type LogRecord, RecordReader, type TornTail } from './record-reader.ts';
import { RecordType } from './records.ts';
import { CURRENT_RULES, type ReadRules } from './rules.ts';

/** Returns the value to keep for an entry, or undefined to keep nothing. It is also called for entries that are replaced later. */
export type EntryPicker<T> = (entry: Entry) => T | undefined;

export interface LogContent {
  /** The metadata at the start of every segment; undefined if the log has none. */
  readonly metadata: Uint8Array | undefined;
  /** The newest hard state; all zero if the log has none. */
  readonly hardState: HardState;
  /**
   * The index after which the next entry will be written. It is the index of the last entry, or of a snapshot if that
   * is newer.
   */
  readonly lastIndex: bigint;
  /** The entries above this index were replaced, although no entry after `start` has taken their place. */
  readonly lastLiveIndex: bigint;
  /** Set if a crash cut the last record short; see `repairLog`. */
  readonly tornTail: TornTail | undefined;
  /** Where the next record is to be written. */
  readonly end: { readonly path: string; readonly offset: number };
  /** The running checksum at `end`. */
  readonly crc: number;
}

/**
 * Reads a log, beginning after the snapshot `start`. The log must contain a record of that snapshot. `visit` receives
 * the record of each later entry in the order of writing, even if the entry was replaced afterwards. Use `readEntries`
 * for the entries that count. Throws `WalError`.
 */
export function readLog(
  files: FileSystem,
  directory: string,
  start: SnapshotMark,
  visit: (entry: Entry) => void = () => {},
  rules = CURRENT_RULES,
): LogContent {
  const log = new LogState(start, visit);
  const reader = scan(files, selectSegments(files, directory, start.index), rules, (record) => log.take(record));
  if (!log.knowsStart) {
    const wanted = `index ${start.index}, term ${start.term}`;
    throw new WalError('snapshot-missing', `wal: snapshot not found: ${wanted} in '${directory}'`);
  }
  log.finish();
  const { metadata, hardState, lastIndex, lastLiveIndex } = log;
  const { tornTail, position: end, crc } = reader;
  return { metadata, hardState, lastIndex, lastLiveIndex, tornTail, end, crc };
}

/**
 * Reads a log as `readLog` does, and returns the values that `pick` has made of its entries, in the order of the log.
 * An entry counts unless a later record has replaced it, whether it is committed or not. An entry replaces the earlier
 * entries at its own index and above, and a leader's snapshot replaces a log that contradicts it. Throws `WalError`.
 */
export function readEntries<T>(
  files: FileSystem,
  directory: string,
  start: SnapshotMark,
  pick: EntryPicker<T>,
): LogContent & { readonly entries: T[] } {
  const indexes: bigint[] = [];
  const entries: T[] = [];
  const dropAbove = (index: bigint): void => {
    for (; (indexes.at(-1) ?? 0n) > index; indexes.pop()) entries.pop();
  };
  const content = readLog(files, directory, start, (entry) => {
    dropAbove(entry.index - 1n);
    const value = pick(entry);
    if (value === undefined) return;
    indexes.push(entry.index);
    entries.push(value);
  });
  dropAbove(content.lastLiveIndex);
  return { ...content, entries };
}

/**
 * Returns the valid snapshots that are recorded in the log, oldest first. A snapshot whose index is above the log's
 * last commit index is left out. Such a snapshot record remains if etcd crashed after writing it, but before writing
 * the hard state that commits it.
 */
export function readSnapshotMarks(files: FileSystem, directory: string, rules = CURRENT_RULES): SnapshotMark[] {
  const marks: SnapshotMark[] = [];
  let { commit } = EMPTY_HARD_STATE;
  scan(files, listSegments(files, directory), rules, ({ type, data, position }) => {
    if (type === RecordType.SNAPSHOT) marks.push(decodeSnapshotMark(data, position));
    if (type === RecordType.STATE) ({ commit } = decodeHardState(data, position));
  });
  return marks.filter((mark) => mark.index <= commit);
}

/** Reads the member and cluster ids from the start of the log's oldest segment. Throws `WalError`. */
export function readMemberIds(files: FileSystem, directory: string): MemberIds | undefined {
  using reader = new RecordReader(files, [listSegments(files, directory)[0]]);
  for (let record = reader.next(); record; record = reader.next()) {
    if (record.type === RecordType.METADATA) return decodeMemberIds(record.data, record.position.path);
  }
  return undefined;
}

/** The first leader of a cluster has term 2, so only `snapshot restore` records a snapshot of term 1. Throws `WalError`. */
export function beginsWithRestore(files: FileSystem, directory: string): boolean {
  using reader = new RecordReader(files, [listSegments(files, directory)[0]]);
  for (let record = reader.next(); record; record = reader.next()) {
    if (record.type === RecordType.ENTRY && decodeEntry(record.data, record.position).term > 1n) return false;
    if (record.type === RecordType.SNAPSHOT && decodeSnapshotMark(record.data, record.position).term === 1n)
      return true;
  }
  return false;
}

/**
 * Passes all records to `take`. Returns the closed reader, from which the caller can still get the end position and the
 * final checksum.
 */
function scan(
  files: FileSystem,
  segments: Segments,
  rules: ReadRules,
  take: (record: LogRecord) => void,
): RecordReader {
  using reader = new RecordReader(files, segments, rules);
  for (let record = reader.next(); record; record = reader.next()) take(record);
  return reader;
}
