import { crc32c, crc32cRange } from '../../base/crc32c.ts';
import { type EntryFields, lengthSize, writeEntry, writeLength } from '../schema/index.ts';
import { WalRecord } from '../../protocol/wire/disk.ts';
import { frame, FRAME_HEADER_BYTES, frameInPlace } from './frame.ts';

/** The record types of etcd's WAL. */
export const RecordType = { METADATA: 1, ENTRY: 2, STATE: 3, CRC: 4, SNAPSHOT: 5 } as const;

/**
 * The maximum number of bytes before a record's data: the frame's length field, and the record's type, checksum and
 * data length.
 */
const HEAD_BYTES = 24;
/**
 * The maximum number of bytes that a framed entry needs besides its data: `HEAD_BYTES`, the entry's other fields, and
 * the padding.
 */
const OVERHEAD_BYTES = 64;
const KEPT_BYTES = 16 * 1024;

/** Encodes and frames records. Each record contains the running checksum of all data up to and including its own. */
export class RecordEncoder {
  readonly #kept = new Uint8Array(KEPT_BYTES);
  #crc: number;

  /** @param crc the running checksum of all earlier records */
  constructor(crc = 0) {
    this.#crc = crc;
  }

  get crc(): number {
    return this.#crc;
  }

  /** Returns the framed record. Without `data`, the record contains only the running checksum. */
  encode(type: number, data?: Uint8Array): Uint8Array {
    if (data) this.#crc = crc32c(data, this.#crc);
    return frame(WalRecord.encode({ type, crc: this.#crc, data }).finish());
  }

  /**
   * Encodes an entry and frames it like `encode`, but without intermediate copies. The result is valid until the next
   * call.
   */
  encodeEntry(entry: EntryFields): Uint8Array {
    const room = entry.data.length + OVERHEAD_BYTES;
    const bytes = room <= KEPT_BYTES ? this.#kept : new Uint8Array(room);
    const end = writeEntry(bytes, HEAD_BYTES, entry);
    this.#crc = crc32cRange(bytes, HEAD_BYTES, end, this.#crc);
    // The start of the record is only known now. The checksum precedes the data, and the length of its varint depends
    // on its value.
    const start = HEAD_BYTES - 4 - lengthSize(this.#crc) - lengthSize(end - HEAD_BYTES);
    bytes[start] = 0x08;
    bytes[start + 1] = RecordType.ENTRY;
    bytes[start + 2] = 0x10;
    const at = writeLength(bytes, start + 3, this.#crc);
    bytes[at] = 0x1a;
    writeLength(bytes, at + 1, end - HEAD_BYTES);
    return bytes.subarray(start - FRAME_HEADER_BYTES, frameInPlace(bytes, start, end - start));
  }
}
