import type { FileSystem } from '../../base/index.ts';
import { WalError } from './errors.ts';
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

/**
 * Called for each entry after the snapshot, in the order in which the entries were written. An index can appear again
 * after a change of leader. The new entry then replaces the old entry at that index and all later entries, none of
 * which were committed.
 */
export type EntryVisitor = (entry: Entry) => void;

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
  /** Set if a crash cut the last record short; see `repairLog`. */
  readonly tornTail: TornTail | undefined;
  /** Where the next record is to be written. */
  readonly end: { readonly path: string; readonly offset: number };
  /** The running checksum at `end`. */
  readonly crc: number;
}

/**
 * Reads a log, beginning after the snapshot `start`. The log must contain a record of that snapshot. Each entry is
 * passed to `visit` and is not kept in memory. Throws `WalError`.
 */
export function readLog(
  files: FileSystem,
  directory: string,
  start: SnapshotMark,
  visit: EntryVisitor = () => {},
  rules = CURRENT_RULES,
): LogContent {
  const log = new LogState(start, visit);
  const reader = scan(files, selectSegments(files, directory, start.index), rules, (record) => log.take(record));
  if (!log.knowsStart) {
    const wanted = `index ${start.index}, term ${start.term}`;
    throw new WalError('snapshot-missing', `wal: snapshot not found: ${wanted} in '${directory}'`);
  }
  const { metadata, hardState, lastIndex } = log;
  return { metadata, hardState, lastIndex, tornTail: reader.tornTail, end: reader.position, crc: reader.crc };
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
  const reader = new RecordReader(files, [listSegments(files, directory)[0]]);
  try {
    for (let record = reader.next(); record; record = reader.next()) {
      if (record.type === RecordType.METADATA) return decodeMemberIds(record.data, record.position.path);
    }
    return undefined;
  } finally {
    reader.close();
  }
}

/** The first leader of a cluster has term 2, so only `snapshot restore` records a snapshot of term 1. Throws `WalError`. */
export function beginsWithRestore(files: FileSystem, directory: string): boolean {
  const reader = new RecordReader(files, [listSegments(files, directory)[0]]);
  try {
    for (let record = reader.next(); record; record = reader.next()) {
      if (record.type === RecordType.ENTRY && decodeEntry(record.data, record.position).term > 1n) return false;
      if (record.type === RecordType.SNAPSHOT && decodeSnapshotMark(record.data, record.position).term === 1n)
        return true;
    }
    return false;
  } finally {
    reader.close();
  }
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
  const reader = new RecordReader(files, segments, rules);
  try {
    for (let record = reader.next(); record; record = reader.next()) take(record);
  } finally {
    reader.close();
  }
  return reader;
}

/** The state of the log after the records read so far. */
class LogState {
  readonly #start: SnapshotMark;
  readonly #visit: EntryVisitor;
  metadata: Uint8Array | undefined;
  hardState = EMPTY_HARD_STATE;
  lastIndex = 0n;
  knowsStart = false;
  /** The index of the last entry after `start`. The next entry's index may be at most one higher. */
  #lastEntry: bigint;

  constructor(start: SnapshotMark, visit: EntryVisitor) {
    this.#start = start;
    this.#visit = visit;
    this.#lastEntry = start.index;
  }

  take(record: LogRecord): void {
    const { type, data, position } = record;
    switch (type) {
      case RecordType.ENTRY:
        return this.#entry(record);
      case RecordType.STATE:
        this.hardState = decodeHardState(data, position);
        return undefined;
      case RecordType.METADATA:
        if (this.metadata && Buffer.compare(this.metadata, data) !== 0) {
          throw new WalError('metadata-conflict', 'wal: conflicting metadata found', position);
        }
        this.metadata = Uint8Array.from(data);
        return undefined;
      case RecordType.SNAPSHOT:
        return this.#snapshot(record);
      case RecordType.CRC:
        return undefined; // RecordReader has checked it.
      default:
        throw new WalError('corrupt', `unexpected block type ${type}`, position);
    }
  }

  #entry({ data, position }: LogRecord): void {
    const entry = decodeEntry(data, position);
    if (entry.index > this.#start.index) {
      if (entry.index > this.#lastEntry + 1n) {
        throw new WalError('corrupt', `wal: entry ${entry.index} follows entry ${this.#lastEntry}`, position);
      }
      this.#lastEntry = entry.index;
      this.#visit(entry);
    }
    this.lastIndex = entry.index;
  }

  #snapshot({ data, position }: LogRecord): void {
    const mark = decodeSnapshotMark(data, position);
    if (this.lastIndex < mark.index) this.lastIndex = mark.index;
    if (mark.index !== this.#start.index) return;
    if (mark.term !== this.#start.term) {
      const terms = `term ${mark.term} where ${this.#start.term} was expected`;
      throw new WalError('snapshot-mismatch', `wal: snapshot mismatch: ${terms}`, position);
    }
    this.knowsStart = true;
  }
}
