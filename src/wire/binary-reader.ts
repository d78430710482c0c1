/** The longest text that is read byte by byte. */
const SHORT_TEXT = 32;
const MAX_DEPTH = 100;

const WireType = { Varint: 0, Bits64: 1, Bytes: 2, Group: 3, GroupEnd: 4, Bits32: 5 } as const;

let decoder: InstanceType<typeof TextDecoder> | undefined;

function decodeText(bytes: Uint8Array): string {
  decoder ??= new TextDecoder('utf-8', { ignoreBOM: true });
  return decoder.decode(bytes);
}

/** Reads protobuf's wire format, for the generated codecs. All methods throw an Error on malformed bytes. */
export class BinaryReader {
  pos = 0;
  readonly len: number;
  /** Set by the codecs. */
  __tsProtoDecodeDepth = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.len = bytes.length;
  }

  /** Also reads tags. Higher bits are dropped. */
  uint32(): number {
    const first = this.#bytes[this.pos];
    if (first !== undefined && first < 0x80) {
      this.pos += 1;
      return first;
    }
    // Most lengths have two bytes at most.
    const second = this.#bytes[this.pos + 1];
    if (first !== undefined && second !== undefined && second < 0x80) {
      this.pos += 2;
      return (first & 0x7f) | (second << 7);
    }
    return Number(BigInt.asUintN(32, this.uint64()));
  }

  int32(): number {
    return this.uint32() | 0;
  }

  int64(): bigint {
    return BigInt.asIntN(64, this.uint64());
  }

  uint64(): bigint {
    if (this.#bytes[this.pos] === 0) {
      this.pos += 1;
      return 0n;
    }
    // A number can hold seven bytes of a varint exactly.
    let value = 0;
    let scale = 1;
    for (let count = 0; count < 7; count += 1) {
      const byte = this.#byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return BigInt(value);
      scale *= 0x80;
    }
    let rest = 0;
    for (let shift = 0; shift < 21; shift += 7) {
      const byte = this.#byte();
      rest |= (byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, (BigInt(rest) << 49n) | BigInt(value));
    }
    throw new Error('a number that is too long');
  }

  bool(): boolean {
    return this.uint64() !== 0n;
  }

  /** Returns a view of the message. */
  bytes(): Uint8Array {
    const start = this.#pass();
    return this.#bytes.subarray(start, this.pos);
  }

  /** Invalid UTF-8 becomes U+FFFD. */
  string(): string {
    const start = this.#pass();
    if (this.pos - start > SHORT_TEXT) return decodeText(this.#bytes.subarray(start, this.pos));
    let text = '';
    for (let at = start; at < this.pos; at += 1) {
      const code = this.#bytes[at] ?? 0;
      if (code > 0x7f) return decodeText(this.#bytes.subarray(start, this.pos));
      text += String.fromCharCode(code);
    }
    return text;
  }

  /** Passes over a field of this wire type. @param field its number, if it is checked at the end of a group */
  skip(wireType: number, field?: number, depth = 0): void {
    if (wireType === WireType.Varint) this.uint64();
    else if (wireType === WireType.Bits64) this.#advance(8);
    else if (wireType === WireType.Bytes) this.#pass();
    else if (wireType === WireType.Bits32) this.#advance(4);
    else if (wireType === WireType.Group && depth < MAX_DEPTH) this.#skipGroup(field, depth + 1);
    else throw new Error(`a field of wire type ${wireType}`);
  }

  #skipGroup(group: number | undefined, depth: number): void {
    for (;;) {
      const tag = this.uint32();
      const field = tag >>> 3;
      if (field === 0) throw new Error('an illegal field number');
      if ((tag & 7) !== WireType.GroupEnd) this.skip(tag & 7, field, depth);
      else if (group === undefined || group === field) return;
      else throw new Error('a group that another one ends');
    }
  }

  #byte(): number {
    const byte = this.#bytes[this.pos];
    if (byte === undefined) throw new RangeError('a message that ends within a field');
    this.pos += 1;
    return byte;
  }

  /** Passes over a length and the bytes that it counts. Returns their start. */
  #pass(): number {
    const length = this.uint32();
    const start = this.pos;
    this.#advance(length);
    return start;
  }

  #advance(bytes: number): void {
    this.pos += bytes;
    if (this.pos > this.len) throw new RangeError('a message that ends within a field');
  }
}
