import { NO_BYTES } from '../../base/index.ts';
import type { KeyValue } from './index.ts';
import { joinHalves } from './int64.ts';

/** A protobuf message cannot be decoded. The text says why. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

const VARINT = 0;
const FIXED64 = 1;
const LENGTH = 2;
const FIXED32 = 5;

/**
 * Decodes mvccpb.KeyValue (key 1, create_revision 2, mod_revision 3, version 4, value 5, lease 6) without allocating
 * objects, because a database contains millions. Like Go's decoder, accepts fields in any order, uses the last value of
 * each, and skips unknown fields. Keeps 64-bit numbers as two halves, and converts them to bigint only on access.
 */
export class KeyValueReader {
  #bytes: Uint8Array = NO_BYTES;
  /** The last decoded number, as two unsigned halves. */
  #high = 0;
  #low = 0;
  keyStart = 0;
  keyEnd = 0;
  valueStart = 0;
  valueEnd = 0;
  /**
   * The values of the numeric protobuf fields 2, 3, 4 and 6. The two 32-bit halves of field n are at indexes 2n and 2n
   * + 1.
   */
  readonly #numbers = new Uint32Array(14);

  /** @throws DecodeError */
  read(bytes: Uint8Array, start: number, end: number): void {
    this.#bytes = bytes;
    this.keyStart = this.keyEnd = this.valueStart = this.valueEnd = start;
    this.#numbers.fill(0);
    for (let at = start; at < end;) {
      // Known tags and most numbers are a single byte, so read that case inline to avoid a function call.
      let tag = bytes[at] ?? 0;
      if (tag < 0x80) at += 1;
      else {
        at = this.#readNumber(bytes, at, end);
        tag = this.#high > 0 ? 0 : this.#low;
      }
      if (tag < 8) throw new DecodeError('an illegal field number');
      at = this.#readField(bytes, tag >>> 3, tag & 7, at, end);
    }
  }

  /** The buffer that was passed to `read`. */
  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** A view of the key. It is valid as long as the bytes passed to `read`. */
  get key(): Uint8Array {
    return view(this.#bytes, this.keyStart, this.keyEnd);
  }

  /** A view of the value. It is valid as long as the bytes passed to `read`. */
  get value(): Uint8Array {
    return view(this.#bytes, this.valueStart, this.valueEnd);
  }

  /** Returns the decoded message. Its key and value are views of the original bytes. */
  keyValue(withValue = true): KeyValue {
    return {
      key: this.key,
      create_revision: this.createRevision,
      mod_revision: this.modRevision,
      version: this.version,
      value: withValue ? this.value : NO_BYTES,
      lease: this.lease,
    };
  }

  get createRevision(): bigint {
    return this.#number(2);
  }

  get modRevision(): bigint {
    return this.#number(3);
  }

  get version(): bigint {
    return this.#number(4);
  }

  get lease(): bigint {
    return this.#number(6);
  }

  /** Returns the number in field 2, 3, 4 or 6 if it is below 2^32; otherwise -1. Needs no bigint. */
  small(field: number): number {
    return this.#numbers[field * 2] === 0 ? (this.#numbers[field * 2 + 1] ?? 0) : -1;
  }

  get hasLease(): boolean {
    return this.#numbers[12] !== 0 || this.#numbers[13] !== 0;
  }

  /** Whether this record created the key: its `version` is 1. */
  get isFirstVersion(): boolean {
    return this.#numbers[8] === 0 && this.#numbers[9] === 1;
  }

  /** Whether `version` is at least 1, as in every record that etcd writes for a client. */
  get hasVersion(): boolean {
    const high = this.#numbers[8] ?? 0;
    return high < 0x8000_0000 && (high !== 0 || this.#numbers[9] !== 0);
  }

  /** Whether `create_revision` equals the given revision, which is passed as two 32-bit halves. */
  isCreatedAt(high: number, low: number): boolean {
    return this.#numbers[4] === high && this.#numbers[5] === low;
  }

  /**
   * Whether `mod_revision` equals the given revision and `create_revision` is not later. The revision is passed as two
   * 32-bit halves.
   */
  fitsRevision(high: number, low: number): boolean {
    const createdHigh = this.#numbers[4] ?? 0;
    const isCreated = createdHigh === high ? (this.#numbers[5] ?? 0) <= low : createdHigh < high;
    return isCreated && this.#numbers[6] === high && this.#numbers[7] === low;
  }

  #number(field: number): bigint {
    return joinHalves(this.#numbers[field * 2] ?? 0, this.#numbers[field * 2 + 1] ?? 0);
  }

  /** Decodes a field and returns the position after it. */
  #readField(bytes: Uint8Array, field: number, type: number, start: number, end: number): number {
    const first = start < end ? (bytes[start] ?? 0) : 0x80;
    if (type === VARINT) {
      if (first < 0x80 && field <= 6) {
        this.#numbers[field * 2] = 0;
        this.#numbers[field * 2 + 1] = first;
        return start + 1;
      }
      const after = this.#readNumber(bytes, start, end);
      if (field <= 6) {
        this.#numbers[field * 2] = this.#high;
        this.#numbers[field * 2 + 1] = this.#low;
      }
      return after;
    }
    if (type === LENGTH) {
      const isShort = first < 0x80;
      const from = isShort ? start + 1 : this.#readNumber(bytes, start, end);
      const length = isShort ? first : this.#high > 0 ? Number.POSITIVE_INFINITY : this.#low;
      const after = skip(from, length, end);
      if (field === 1) {
        this.keyStart = from;
        this.keyEnd = after;
      } else if (field === 5) {
        this.valueStart = from;
        this.valueEnd = after;
      }
      return after;
    }
    if (type === FIXED64) return skip(start, 8, end);
    if (type === FIXED32) return skip(start, 4, end);
    throw new DecodeError(`field ${field} has wire type ${type}`);
  }

  /** Decodes a varint into `#high` and `#low`, and returns the position after it. */
  #readNumber(bytes: Uint8Array, start: number, end: number): number {
    let low = 0;
    let high = 0;
    let at = start;
    for (let shift = 0; at < end; shift += 7) {
      const byte = bytes[at++] ?? 0;
      if (shift < 28) low |= (byte & 0x7f) << shift;
      else if (shift > 28) high |= (byte & 0x7f) << (shift - 32);
      else {
        low |= byte << 28;
        high = (byte & 0x7f) >>> 4;
      }
      if (byte < 0x80) {
        if (shift === 63 && byte > 1) break;
        this.#low = low >>> 0;
        this.#high = high >>> 0;
        return at;
      }
      if (shift === 63) break;
    }
    throw new DecodeError(
      at < end || at - start === 10 ? 'a number longer than 64 bits' : 'unexpected end of the message',
    );
  }
}

function skip(start: number, length: number, end: number): number {
  if (length > end - start) throw new DecodeError('unexpected end of the message');
  return start + length;
}

/** `Buffer.subarray` would be slower and would return a Buffer. */
function view(bytes: Uint8Array, start: number, end: number): Uint8Array {
  return start === end ? NO_BYTES : new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start);
}
