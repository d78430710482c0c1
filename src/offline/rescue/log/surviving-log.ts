import { join } from 'node:path';
import { readFully } from '../../../base/files/read-write.ts';
import { maxUint64 } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { parseSegmentFileName } from '../../../storage/schema/index.ts';
import {
  decodeEntry,
  decodeHardState,
  decodeMemberIds,
  decodeSnapshotMark,
  type Entry,
  logExists,
  type MemberIds,
  RecordScanner,
  RecordType,
  WalError,
  type WalPosition,
} from '../../../storage/wal/index.ts';
import { EntryType } from '../../../protocol/wire/disk.ts';
import type { Input } from '../input.ts';
import { max, min } from '../ranges.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { decodeLogEntry, type LogEntry } from './requests.ts';

/** The largest segment file that is read. The limit is generous, since etcd starts a new segment after 64 MB. */
const MAX_SEGMENT_BYTES = 2 ** 30;
const WINDOW_BYTES = 256 * 1024;
/** The position of an entry is stored as three numbers: segment, offset and length. */
const PLACE_FIELDS = 3;

/** Consecutive entries. */
interface Run {
  readonly first: bigint;
  last: bigint;
  readonly places: number[];
}

/** The entries of a write-ahead log that have a correct checksum and were not replaced by a later leader. */
export class SurvivingLog {
  /** One message for each place where records are lost. */
  readonly damages: string[] = [];
  owner: MemberIds | undefined;
  commit = 0n;
  lastTerm = 0n;
  /** The index of the newest snapshot record. */
  snapshotIndex = 0n;
  /** Whether `snapshot restore` created the log. Such a log starts at index 1, but lacks the restored keys. */
  isRestored = false;
  /** Whether the log seems to end where etcd stopped writing, with no sign of lost entries after that. */
  hasCleanEnd = false;
  readonly #segments: Input[] = [];
  readonly #runs: Run[] = [];
  /** The commit index when damage was found; undefined if there is no damage after the last entry. */
  #commitAtDamage: bigint | undefined;

  /** The log is empty if the directory has none. */
  static *read(work: Workspace, directory: string | undefined): Steps<SurvivingLog> {
    const log = new SurvivingLog();
    if (directory === undefined || !logExists(work.files, directory)) return log;
    const names = work.files.list(directory).filter((name) => parseSegmentFileName(name));
    const inputs = names.map((name) => work.open(join(directory, name)));
    const largest = Math.max(0, ...inputs.map(({ size }) => size));
    if (largest > MAX_SEGMENT_BYTES)
      throw new OperationError('too-large', `a segment in ${directory} is larger than 1 GiB`);
    const scanner = new RecordScanner();
    work.begin('reading the log', inputs.length);
    for (const input of inputs) {
      yield* log.#readSegment(input, scanner);
      work.step();
    }
    log.hasCleanEnd = scanner.hasFreeSpace && log.#commitAtDamage === undefined && log.commit <= log.lastIndex;
    return log;
  }

  get exists(): boolean {
    return this.#segments.length > 0;
  }

  /** 0 if there are no entries. */
  get firstIndex(): bigint {
    return this.#runs[0]?.first ?? 0n;
  }

  /** The first entry after the last gap; 0 if there are no entries. */
  get lastRunIndex(): bigint {
    return this.#runs.at(-1)?.first ?? 0n;
  }

  get lastIndex(): bigint {
    return max(this.#runs.at(-1)?.last ?? 0n, min(this.snapshotIndex, this.commit));
  }

  /**
   * Returns the last index that can be reached from `index` without a gap. Returns `index` itself if the next entry is
   * missing.
   */
  reach(index: bigint): bigint {
    return this.#runs.find(({ first, last }) => first <= index + 1n && index < last)?.last ?? index;
  }

  /**
   * The entries from `from` to `to` that exist.
   * @param reusesMemory the bytes of an entry are then valid only until the next entry
   */
  *entries(from = 0n, to = maxUint64, { reusesMemory = false } = {}): Generator<LogEntry> {
    let window = { segment: -1, start: 0, bytes: Buffer.alloc(0) };
    for (const { first, last, places } of this.#runs) {
      const end = Number(min(to, last) - first);
      for (let i = Number(max(from, first) - first); i <= end; i++) {
        const [segment = 0, offset = 0, length = 0] = places.slice(i * PLACE_FIELDS, (i + 1) * PLACE_FIELDS);
        const file = this.#segments[segment]?.file;
        if (!file) return;
        if (segment !== window.segment || offset + length > window.start + window.bytes.length) {
          const size = from === to ? length : Math.max(length, WINDOW_BYTES);
          const isReused = reusesMemory && size <= window.bytes.length;
          window = { segment, start: offset, bytes: isReused ? window.bytes : Buffer.allocUnsafe(size) };
          readFully(file, window.bytes, offset);
        }
        const bytes = window.bytes.subarray(offset - window.start, offset - window.start + length);
        yield decodeLogEntry(decodeEntry(bytes, { path: file.path, offset }));
      }
    }
  }

  *#readSegment(input: Input, scanner: RecordScanner): Steps {
    const { path } = input.file;
    this.#segments.push(input);
    for (const record of scanner.scan(input.file)) {
      const position = { path, offset: record.offset };
      try {
        if (record.damage === undefined) this.#take(record.type, record.data, record.dataOffset, position);
        else this.#damaged(`${record.damage}: in file '${path}' at position: ${record.offset}`);
      } catch (error) {
        if (!(error instanceof WalError)) throw error;
        this.#damaged(error.message);
        if (error.fault === 'metadata-conflict') return;
      }
      yield;
    }
    if (input.badBlocks.size > 0) this.#damaged(`input/output error: in file '${path}'`);
  }

  #damaged(message: string): void {
    this.damages.push(message);
    this.#commitAtDamage ??= this.commit;
  }

  /** The checksum does not cover the type of a record, so the content must be plausible for the type. */
  #take(type: number, data: Uint8Array, dataOffset: number, position: WalPosition): void {
    if (type === RecordType.ENTRY) {
      const entry = decodeEntry(data, position);
      const isValid = entry.type === EntryType.NORMAL || entry.data.length > 0;
      if (!isValid || entry.index === 0n) throw new WalError('corrupt', 'invalid entry', position);
      this.#append(entry, dataOffset, data.length);
    } else if (type === RecordType.STATE) {
      this.commit = max(this.commit, decodeHardState(data, position).commit);
    } else if (type === RecordType.SNAPSHOT) {
      const { index, term } = decodeSnapshotMark(data, position);
      this.snapshotIndex = max(this.snapshotIndex, index);
      // A leader's snapshot that contradicts the log replaces the entries that were not committed.
      if (index > this.commit && this.#contradicts(index, term)) this.#truncate(this.commit);
      // Only a restore writes a snapshot of term 1, because the first leader of a cluster has term 2.
      if (term === 1n) this.isRestored = true;
    } else if (type === RecordType.METADATA) {
      const ids = decodeMemberIds(data, position.path);
      this.owner ??= ids;
      if (ids.memberId === this.owner.memberId && ids.clusterId === this.owner.clusterId) return;
      throw new WalError('metadata-conflict', 'the segment belongs to another member', position);
    } else if (type !== RecordType.CRC) throw new WalError('corrupt', `unexpected block type ${type}`, position);
  }

  #contradicts(index: bigint, term: bigint): boolean {
    const [own] = this.entries(index, index);
    return own ? own.term !== term : term > this.lastTerm;
  }

  #append({ index, term }: Entry, offset: number, length: number): void {
    // The records in the damaged part of the log may have overwritten entries that were still uncommitted at that
    // point. That is possible only if the term has changed.
    const mayBeReplaced = this.#commitAtDamage !== undefined && term !== this.lastTerm;
    if (mayBeReplaced) this.#truncate(this.#commitAtDamage ?? 0n);
    this.#truncate(index - 1n);
    let run = this.#runs.at(-1);
    if (!run || mayBeReplaced || run.last + 1n !== index)
      this.#runs.push((run = { first: index, last: index, places: [] }));
    run.last = index;
    run.places.push(this.#segments.length - 1, offset, length);
    this.lastTerm = term;
    this.#commitAtDamage = undefined;
  }

  #truncate(last: bigint): void {
    while ((this.#runs.at(-1)?.first ?? 0n) > last) this.#runs.pop();
    const run = this.#runs.at(-1);
    if (!run || run.last <= last) return;
    run.last = last;
    run.places.length = Number(last - run.first + 1n) * PLACE_FIELDS;
  }
}
