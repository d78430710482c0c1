import { crc32c } from '../../base/crc32c.ts';
import type { File, FileSystem } from '../../base/index.ts';
import { WalRecord } from '../../protocol/wire/disk.ts';
import { WalError, type WalPosition } from './errors.ts';
import { FRAME_HEADER_BYTES } from './frame.ts';
import type { Segment, Segments } from './names.ts';
import { RecordType } from './records.ts';
import { CURRENT_RULES, type ReadRules } from './rules.ts';
import { type Frame, SegmentReader } from './segment-reader.ts';
import { isShortened, isWellFormed } from './damaged-length.ts';

const SECTOR_BYTES = 512;

/** A record whose checksum is correct. `data` stays valid after the next read. */
export interface LogRecord {
  readonly type: number;
  readonly data: Uint8Array;
  readonly position: WalPosition;
}

/** The position of a last record that a crash cut short. */
export interface TornTail extends WalPosition {
  /**
   * - `interrupted`: a disk sector of the record has only zeros
   * - `overrun`: the record extends past the end of the file
   * - `shortened`: a field extends past the end of the record, and the `ReadRules` accept that
   */
  readonly kind: 'interrupted' | 'overrun' | 'shortened';
  readonly reason: string;
}

/**
 * Reads the records of consecutive segments and verifies their running checksum. If the last record of the last segment
 * was cut short, reading ends there and `tornTail` is set. Any other damage throws `corrupt`.
 */
export class RecordReader {
  readonly #files: FileSystem;
  readonly #segments: Segments;
  readonly #rules: ReadRules;
  #current = 0;
  #segment: Segment;
  #file: File;
  #reader: SegmentReader;
  #crc = 0;
  #tornTail: TornTail | undefined;

  constructor(files: FileSystem, segments: Segments, rules = CURRENT_RULES) {
    this.#rules = rules;
    this.#files = files;
    this.#segments = segments;
    this.#segment = segments[0];
    this.#file = files.open(this.#segment.path, 'read');
    this.#reader = new SegmentReader(this.#file, rules);
  }

  /** The next record; undefined at the end of the log. */
  next(): LogRecord | undefined {
    while (!this.#tornTail) {
      const position = { path: this.#segment.path, offset: this.#reader.offset };
      const frame = this.#reader.next();
      if (frame.kind === 'end') {
        if (!this.#advance()) return undefined;
      } else {
        return this.#decode(frame, position);
      }
    }
    return undefined;
  }

  /** Set when the reader has found a last record that was cut short. */
  get tornTail(): TornTail | undefined {
    return this.#tornTail;
  }

  /** The end of the last valid record. */
  get position(): WalPosition {
    return this.#tornTail ?? { path: this.#segment.path, offset: this.#reader.offset };
  }

  /** The checksum of all data read. */
  get crc(): number {
    return this.#crc;
  }

  close(): void {
    this.#file.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #advance(): boolean {
    const segment = this.#segments[this.#current + 1];
    if (!segment) return false;
    const file = this.#files.open(segment.path, 'read');
    this.#file.close();
    this.#file = file;
    this.#reader = new SegmentReader(file, this.#rules);
    this.#segment = segment;
    this.#current++;
    return true;
  }

  #decode(frame: Exclude<Frame, { kind: 'end' }>, position: WalPosition): LogRecord | undefined {
    if (frame.kind === 'overrun') return this.#torn('overrun', frame.reason, position);
    if (frame.kind === 'invalid') throw new WalError('corrupt', `wal: ${frame.reason}`, position);
    const bytes = frame.bytes.subarray(0, frame.recordBytes);
    const record = decodeRecord(bytes);
    const problem = record ? this.#check(record) : 'wal: not a record';
    if (record && !problem) return { type: record.type, data: record.data, position };
    // A checksum record cannot be the result of an interrupted write. It is the first record of a segment, and a
    // segment gets its final name only after its first records are durable.
    const isSeed = record?.type === RecordType.CRC;
    if (!isSeed && this.#isLastSegment && hasZeroSector(frame.bytes, position.offset + FRAME_HEADER_BYTES)) {
      return this.#torn('interrupted', 'record written in part', position);
    }
    if (this.#rules.endsAtShortenedRecord && isShortened(bytes))
      return this.#torn('shortened', 'record with a damaged length', position);
    throw new WalError('corrupt', problem ?? 'wal: not a record', position);
  }

  /** Adds a record to the running checksum. Returns the error text if the record's own checksum differs. */
  #check(record: DecodedRecord): string | undefined {
    const isSeed = record.type === RecordType.CRC;
    const crc = isSeed ? this.#crc : crc32c(record.data, this.#crc);
    // Before any data has been read, a checksum record cannot be verified. Its value then starts the running checksum.
    if (record.crc !== crc && !(isSeed && crc === 0)) {
      return `walpb: crc mismatch: expected: ${record.crc.toString(16)} computed: ${crc.toString(16)}`;
    }
    this.#crc = record.crc;
    return undefined;
  }

  get #isLastSegment(): boolean {
    return this.#current === this.#segments.length - 1;
  }

  #torn(kind: TornTail['kind'], reason: string, position: WalPosition): undefined {
    if (!this.#isLastSegment) throw new WalError('corrupt', `wal: ${reason}, and more segments follow`, position);
    this.#tornTail = { ...position, kind, reason };
  }
}

interface DecodedRecord {
  readonly type: number;
  readonly crc: number;
  readonly data: Uint8Array;
}

const NO_DATA = new Uint8Array(0);

export function decodeRecord(bytes: Uint8Array): DecodedRecord | undefined {
  try {
    const { type = 0, crc = 0, data = NO_DATA } = WalRecord.decode(bytes);
    // Our protobuf decoder stops at a zero byte, such as padding, where etcd's decoder fails. A record whose length is
    // too large would then hide the records that this length covers.
    const endsWithData = data !== NO_DATA && data.byteOffset + data.length === bytes.byteOffset + bytes.length;
    return endsWithData || isWellFormed(bytes) ? { type, crc, data } : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Whether a disk sector of a record contains only zeros. Segments are filled
 * with zeros in advance and disks write whole sectors, so a zero sector means
 * that a crash interrupted the write. Other damage does not look like this.
 */
function hasZeroSector(bytes: Uint8Array, fileOffset: number): boolean {
  for (let at = 0; at < bytes.length;) {
    const end = Math.min(at + SECTOR_BYTES - ((fileOffset + at) % SECTOR_BYTES), bytes.length);
    if (bytes.subarray(at, end).every((byte) => byte === 0)) return true;
    at = end;
  }
  return false;
}
