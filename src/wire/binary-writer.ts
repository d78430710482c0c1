import { rawTextBytes } from '../base/index.ts';

const LEAST_BYTES = 1024;
/** Larger buffers are not kept for the next message. */
const MOST_KEPT_BYTES = 64 * 1024;
const MAX_VARINT_BYTES = 10;

/** Splits a 64-bit number into words. */
const words = new DataView(new ArrayBuffer(8));
const NO_BYTES = new Uint8Array(0);
/** The buffer of the last finished message, because most are small and short-lived. */
let spare: Uint8Array | undefined;

/**
 * Writes protobuf's wire format, for the generated codecs. They check that numbers fit their fields. Every field is one
 * call or two, because the code of a new process is not compiled yet when it has to write its first thousand messages.
 */
export class BinaryWriter {
  #bytes: Uint8Array;
  #end = 0;
  /** The starts of the messages within messages that are being written. */
  readonly #starts: number[] = [];

  constructor() {
    this.#bytes = spare ?? new Uint8Array(LEAST_BYTES);
    spare = undefined;
  }

  /** Returns what was written, and empties the writer. */
  finish(): Uint8Array {
    const message = this.#bytes.slice(0, this.#end);
    if (this.#bytes.length <= MOST_KEPT_BYTES) spare = this.#bytes;
    this.#bytes = NO_BYTES;
    this.#end = 0;
    return message;
  }

  /** Begins a message within the message, whose length is not known yet. */
  fork(): this {
    this.#starts.push(this.#end);
    return this.bool(false); // one byte for the length, as most need
  }

  /** Ends the message that `fork` began. */
  join(): this {
    const start = this.#starts.pop() ?? 0;
    const length = this.#end - start - 1;
    if (length < 0x80) {
      this.#bytes[start] = length;
      return this;
    }
    // The content moves up by the further bytes of its length.
    const further = Math.floor((31 - Math.clz32(length)) / 7);
    if (this.#end + further > this.#bytes.length) this.#makeRoom(further);
    this.#bytes.copyWithin(start + 1 + further, start + 1, this.#end);
    this.#end = start;
    this.uint32(length);
    this.#end += length;
    return this;
  }

  /** Also writes tags. */
  uint32(value: number): this {
    if (this.#end + MAX_VARINT_BYTES > this.#bytes.length) this.#makeRoom(MAX_VARINT_BYTES);
    const bytes = this.#bytes;
    let at = this.#end;
    let rest = value;
    for (; rest > 0x7f; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
    bytes[at++] = rest;
    this.#end = at;
    return this;
  }

  int32(value: number): this {
    return value < 0 ? this.int64(BigInt(value)) : this.uint32(value);
  }

  int64(value: bigint): this {
    return this.uint64(value);
  }

  uint64(value: bigint): this {
    const small = Number(value);
    if (small >= 0 && small < 2 ** 32) return this.uint32(small);
    words.setBigUint64(0, value);
    let high = words.getUint32(0);
    let low = words.getUint32(4);
    if (this.#end + MAX_VARINT_BYTES > this.#bytes.length) this.#makeRoom(MAX_VARINT_BYTES);
    const bytes = this.#bytes;
    let at = this.#end;
    for (; high > 0; high >>>= 7) {
      bytes[at++] = (low & 0x7f) | 0x80;
      low = ((high << 25) | (low >>> 7)) >>> 0;
    }
    for (; low > 0x7f; low >>>= 7) bytes[at++] = (low & 0x7f) | 0x80;
    bytes[at++] = low;
    this.#end = at;
    return this;
  }

  bool(value: boolean): this {
    if (this.#end === this.#bytes.length) this.#makeRoom(1);
    this.#bytes[this.#end++] = value ? 1 : 0;
    return this;
  }

  bytes(value: Uint8Array): this {
    const { length } = value;
    if (this.#end + MAX_VARINT_BYTES + length > this.#bytes.length) this.#makeRoom(MAX_VARINT_BYTES + length);
    if (length < 0x80) this.#bytes[this.#end++] = length;
    else this.uint32(length);
    this.#bytes.set(value, this.#end);
    this.#end += length;
    return this;
  }

  /** A lone surrogate becomes U+FFFD. */
  /** Keeps invalid UTF-8 from the command line, for the server to accept or refuse. */
  string(value: string): this {
    return value === '' ? this.bool(false) : this.bytes(rawTextBytes(value));
  }

  #makeRoom(bytes: number): void {
    const before = this.#bytes;
    this.#bytes = new Uint8Array(Math.max(2 * before.length, this.#end + bytes));
    this.#bytes.set(before);
  }
}
