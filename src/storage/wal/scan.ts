import { crc32c } from '../../base/crc32c.ts';
import { readFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import { FRAME_HEADER_BYTES, readFrameHeader } from './frame.ts';
import { decodeRecord } from './record-reader.ts';
import { RecordType } from './records.ts';

const WINDOW_BYTES = 64 * 1024;
const ZEROS = Buffer.alloc(WINDOW_BYTES);
const TYPE_TAG = 0x08;
const CRC_TAG = 0x10;

/**
 * A result of the scan: either a record with a correct checksum, or a position at which damage has destroyed records. A
 * record's `data` is valid only until the next result, and begins at `dataOffset` in the segment.
 */
export type Scanned =
  | {
      readonly offset: number;
      readonly type: number;
      readonly data: Uint8Array;
      readonly dataOffset: number;
      readonly damage?: undefined;
    }
  | { readonly offset: number; readonly damage: string };

/**
 * Reads the records of damaged segments. Unlike `RecordReader`, it continues after damage. That is possible because
 * each record stores the running checksum: the first record after the damage provides the checksum for verifying the
 * later records.
 */
export class RecordScanner {
  #crc: number | undefined;
  /**
   * Whether the last scanned segment ended with unused preallocated space. A segment has no such space if it was
   * truncated, or if etcd had already started the next segment.
   */
  hasFreeSpace = false;

  /** Call it for each segment, in order. */
  *scan(file: File): Generator<Scanned> {
    const segment = new Window(file);
    const end = endOfContent(segment);
    if (end === 0) yield { offset: 0, damage: 'the segment is empty' };
    let isInDamage = false;
    let offset = 0;
    while (offset < end) {
      const record = recordAt(segment, offset);
      const damage = record ? this.#check(record) : 'invalid or incomplete record';
      if (damage !== undefined && !isInDamage) yield { offset, damage };
      if (damage === undefined && record)
        yield { offset, type: record.type, data: record.data, dataOffset: segment.offsetOf(record.data) };
      isInDamage = damage !== undefined;
      offset += record?.frameBytes ?? FRAME_HEADER_BYTES;
    }
    this.hasFreeSpace = offset + FRAME_HEADER_BYTES <= segment.length;
  }

  #check({ type, crc, data }: FramedRecord): string | undefined {
    const previous = this.#crc;
    this.#crc = crc;
    if (type !== RecordType.CRC) return crc32c(data, previous ?? 0) === crc ? undefined : 'crc mismatch';
    return previous === undefined || previous === crc ? undefined : 'does not continue the previous segment';
  }
}

interface FramedRecord {
  readonly type: number;
  readonly crc: number;
  readonly data: Uint8Array;
  readonly frameBytes: number;
}

/** The part of a segment that is in memory. A whole segment has 64 MB, which a small container cannot spare. */
class Window {
  readonly length: number;
  readonly #file: File;
  #bytes = Buffer.allocUnsafeSlow(WINDOW_BYTES);
  #start = 0;
  #end = 0;

  constructor(file: File) {
    this.#file = file;
    this.length = file.size();
  }

  at(offset: number): number | undefined {
    if (offset >= this.length) return undefined;
    this.#cover(offset, offset + 1);
    return this.#bytes[offset - this.#start];
  }

  /** The result is valid until the window is used again. */
  subarray(start: number, end: number): Buffer {
    this.#cover(start, end);
    return this.#bytes.subarray(start - this.#start, end - this.#start);
  }

  /** @param part a part of the last result of `subarray` */
  offsetOf(part: Uint8Array): number {
    return this.#start + part.byteOffset;
  }

  #cover(start: number, end: number): void {
    if (start >= this.#start && end <= this.#end) return;
    if (end - start > this.#bytes.length) this.#bytes = Buffer.allocUnsafeSlow(2 * (end - start));
    this.#start = start;
    this.#end = Math.min(this.length, Math.max(end, start + WINDOW_BYTES));
    readFully(this.#file, this.#bytes.subarray(0, this.#end - start), start);
  }
}

function recordAt(segment: Window, offset: number): FramedRecord | undefined {
  const start = offset + FRAME_HEADER_BYTES;
  if (segment.at(start) !== TYPE_TAG || segment.at(start + 2) !== CRC_TAG) return undefined;
  const header = readFrameHeader(segment.subarray(offset, start));
  if (!header) return undefined;
  const frameBytes = FRAME_HEADER_BYTES + header.recordBytes + header.paddingBytes;
  if (frameBytes % FRAME_HEADER_BYTES !== 0 || offset + frameBytes > segment.length) return undefined;
  const record = decodeRecord(segment.subarray(start, start + header.recordBytes));
  return record && { type: record.type, crc: record.crc, data: record.data, frameBytes };
}

/** The offset after the last byte that is not zero. */
function endOfContent(segment: Window): number {
  let end = segment.length;
  while (end >= ZEROS.length && ZEROS.equals(segment.subarray(end - ZEROS.length, end))) end -= ZEROS.length;
  const start = Math.max(0, end - ZEROS.length);
  return start + segment.subarray(start, end).findLastIndex((byte) => byte !== 0) + 1;
}
