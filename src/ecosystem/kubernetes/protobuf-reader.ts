import { TextError } from '../../base/index.ts';
import { checkDepth } from './decoder-limit.ts';

/** How a field is encoded, from the last three bits of its tag. */
export const Wire = { Varint: 0, Fixed64: 1, Bytes: 2, Fixed32: 5 } as const;

/** Reads one protobuf message from part of a buffer. Throws a TextError for invalid input. */
export class ProtobufReader {
  readonly #buffer: Buffer;
  readonly #end: number;
  readonly #depth: number;
  #at: number;

  constructor(buffer: Buffer, start = 0, end = buffer.length, depth = 0) {
    checkDepth(depth);
    this.#depth = depth;
    this.#buffer = buffer;
    this.#at = start;
    this.#end = end;
  }

  get isDone(): boolean {
    return this.#at >= this.#end;
  }

  /** The next field: its number, and how it is encoded. */
  tag(): { readonly number: number; readonly wire: number } {
    const tag = this.#size();
    const number = Math.floor(tag / 8);
    if (number === 0) throw new TextError('a field has the number 0');
    return { number, wire: tag & 7 };
  }

  int64(): bigint {
    // Arithmetic on bigint is slow, and a number holds the first seven bytes exactly.
    let low = 0;
    for (let scale = 1; scale < 2 ** 49; scale *= 128) {
      const byte = this.#byte();
      low += (byte & 0x7f) * scale;
      if (byte < 0x80) return BigInt(low);
    }
    let value = BigInt(low);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.#byte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asIntN(64, value);
    }
    throw new TextError('an integer has more than ten bytes');
  }

  int32(): number {
    const first = this.#buffer[this.#at] ?? 0x80;
    return first < 0x80 ? this.#byte() : Number(BigInt.asIntN(32, this.int64()));
  }

  double(): number {
    return this.#buffer.readDoubleLE(this.#take(8));
  }

  text(): string {
    const length = this.#size();
    const start = this.#take(length);
    // Kubernetes stores its many empty strings too. The default encoding is UTF-8, and naming it costs a third more.
    return length === 0 ? '' : this.#buffer.toString(undefined, start, start + length);
  }

  bytes(): Buffer {
    const length = this.#size();
    const start = this.#take(length);
    return this.#buffer.subarray(start, start + length);
  }

  message(): ProtobufReader {
    const length = this.#size();
    const start = this.#take(length);
    return new ProtobufReader(this.#buffer, start, start + length, this.#depth + 1);
  }

  skip(wire: number): void {
    if (wire === Wire.Varint) this.int64();
    else if (wire === Wire.Fixed64) this.#take(8);
    else if (wire === Wire.Bytes) this.#take(this.#size());
    else if (wire === Wire.Fixed32) this.#take(4);
    else throw new TextError(`a field has the unknown wire type ${wire}`);
  }

  /** Tags and lengths: numbers of at most 35 bits. */
  #size(): number {
    const first = this.#byte();
    if (first < 0x80) return first;
    let value = first & 0x7f;
    for (let scale = 128; scale < 2 ** 35; scale *= 128) {
      const byte = this.#byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    throw new TextError('a length or field number is too large');
  }

  #byte(): number {
    if (this.isDone) throw new TextError('unexpected end');
    return this.#buffer[this.#at++] ?? 0;
  }

  /** Advances by `length` bytes and returns their start position. Throws if too few bytes remain. */
  #take(length: number): number {
    const start = this.#at;
    if (length > this.#end - start) throw new TextError('unexpected end');
    this.#at += length;
    return start;
  }
}
