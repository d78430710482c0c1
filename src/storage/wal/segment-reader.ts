import { readFully } from '../../base/files/read-write.ts';
import type { File } from '../../base/index.ts';
import { FRAME_HEADER_BYTES, readFrameHeader } from './frame.ts';
import { CURRENT_RULES, type ReadRules } from './rules.ts';

const WINDOW_BYTES = 256 * 1024;

/**
 * etcd's limit for a message from another member. A log therefore cannot
 * contain a larger record, and a larger length field means damage.
 */
const MAX_RECORD_BYTES = 512 * 1024 * 1024;

/**
 * - `record`: `bytes` is the record with its padding; `recordBytes` is its length without padding
 * - `end`: the length field is zero, or the file ends
 * - `overrun`: the frame extends past the end of the file
 * - `invalid`: the frame exceeds the size limit of a record
 */
export type Frame =
  | { readonly kind: 'record'; readonly bytes: Uint8Array; readonly recordBytes: number }
  | { readonly kind: 'end' }
  | { readonly kind: 'overrun'; readonly reason: string }
  | { readonly kind: 'invalid'; readonly reason: string };

/** Reads the frames of one segment in order. Buffers 256 KiB, or one record if that is larger. */
export class SegmentReader {
  readonly #file: File;
  readonly #size: number;
  readonly #rules: ReadRules;
  /**
   * The buffered part of the file. It is never overwritten with other data, because the returned records are views of
   * it.
   */
  #window = new Uint8Array(0);
  #windowStart = 0;
  #offset = 0;

  constructor(file: File, rules = CURRENT_RULES) {
    this.#rules = rules;
    this.#file = file;
    this.#size = file.size();
  }

  /**
   * The offset of the next frame. It advances only past valid records, so after any other kind of frame it still points
   * to that frame.
   */
  get offset(): number {
    return this.#offset;
  }

  /** Returns the next frame. `offset` advances only if it is a `record`. */
  next(): Frame {
    const remaining = this.#size - this.#offset;
    if (remaining <= 0) return { kind: 'end' };
    if (remaining < FRAME_HEADER_BYTES) return { kind: 'overrun', reason: 'length field cut short' };
    const word = this.#bytes(this.#offset, FRAME_HEADER_BYTES);
    if (!word) return this.#shrunk();
    const header = readFrameHeader(word);
    if (!header) return { kind: 'end' };
    const length = header.recordBytes + header.paddingBytes;
    if (length >= this.#rules.refusedRecordBytes)
      return { kind: 'invalid', reason: `record of ${length} bytes exceeds the limit of this etcd release` };
    if (length > remaining - FRAME_HEADER_BYTES) {
      return { kind: 'overrun', reason: `record of ${header.recordBytes} bytes where ${remaining} are left` };
    }
    if (length > MAX_RECORD_BYTES) return { kind: 'invalid', reason: `record of ${length} bytes is beyond all bounds` };
    const bytes = this.#bytes(this.#offset + FRAME_HEADER_BYTES, length);
    if (!bytes) return this.#shrunk();
    this.#offset += FRAME_HEADER_BYTES + length;
    return { kind: 'record', bytes, recordBytes: header.recordBytes };
  }

  #shrunk(): Frame {
    return { kind: 'overrun', reason: 'file is shorter than its size' };
  }

  /** Returns the bytes at an offset; undefined if the file ends before `offset + length`. */
  #bytes(offset: number, length: number): Uint8Array | undefined {
    const at = offset - this.#windowStart;
    if (at + length <= this.#window.length) return this.#window.subarray(at, at + length);
    const window = new Uint8Array(Math.max(length, Math.min(WINDOW_BYTES, this.#size - offset)));
    const filled = readFully(this.#file, window, offset);
    this.#window = window.subarray(0, filled);
    this.#windowStart = offset;
    return filled < length ? undefined : window.subarray(0, length);
  }
}
