import type { JsonObject, JsonValue } from '../../base/text/parse-json.ts';
import { TextError, utf8Decode } from '../../base/index.ts';
import { checkDepth, finite } from './decoder-limit.ts';

const base64Tag = 22;

/**
 * Decodes CBOR (RFC 8949) as Kubernetes reads it: byte strings are text, unless a tag asks for base64. The API server
 * writes neither lists of indefinite length nor numbers of more than 64 bits.
 * @throws {TextError} if it is damaged
 */
export function parseCbor(bytes: Uint8Array): JsonValue {
  const reader = new CborReader(bytes);
  const value = reader.value(0);
  if (!reader.isDone) throw new TextError('something follows the value');
  return value;
}

class CborReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isDone(): boolean {
    return this.#at === this.#bytes.length;
  }

  value(depth: number, isBase64 = false): JsonValue {
    checkDepth(depth);
    const first = this.#bytes[this.#take(1)] ?? 0;
    const major = first >> 5;
    const minor = first & 0x1f;
    if (major === 7) return this.#simple(minor);
    const argument = this.#argument(minor);
    switch (major) {
      case 0:
        return argument;
      case 1:
        return -1n - argument;
      case 2:
      case 3:
        return this.#text(argument, isBase64);
      case 4:
        return this.#list(this.#count(argument), depth);
      case 5:
        return this.#map(this.#count(argument), depth);
      default:
        return this.value(depth + 1, argument === BigInt(base64Tag));
    }
  }

  /** The list grows with its items, because each of several nested lists can claim all remaining bytes. */
  #list(length: number, depth: number): JsonValue[] {
    const items: JsonValue[] = [];
    while (items.length < length) items.push(this.value(depth + 1));
    return items;
  }

  #map(length: number, depth: number): JsonObject {
    const map: JsonObject = Object.create(null);
    for (let i = 0; i < length; i++) {
      const key = this.value(depth + 1);
      if (typeof key !== 'string') throw new TextError('a key is no text');
      map[key] = this.value(depth + 1);
    }
    return map;
  }

  #text(length: bigint, isBase64: boolean): string {
    const count = this.#count(length);
    const start = this.#take(count);
    const bytes = this.#bytes.subarray(start, start + count);
    return isBase64 ? bytes.toBase64() : utf8Decode(bytes);
  }

  #simple(minor: number): JsonValue {
    if (minor === 20 || minor === 21) return minor === 21;
    if (minor === 22) return null;
    if (minor === 25) return finite(halfFloat(this.#view.getUint16(this.#take(2))));
    if (minor === 26) return finite(this.#view.getFloat32(this.#take(4)));
    if (minor === 27) return finite(this.#view.getFloat64(this.#take(8)));
    throw new TextError(`there is no simple value ${minor}`);
  }

  #argument(minor: number): bigint {
    if (minor < 24) return BigInt(minor);
    if (minor === 24) return BigInt(this.#view.getUint8(this.#take(1)));
    if (minor === 25) return BigInt(this.#view.getUint16(this.#take(2)));
    if (minor === 26) return BigInt(this.#view.getUint32(this.#take(4)));
    if (minor === 27) return this.#view.getBigUint64(this.#take(8));
    throw new TextError('a length is not given');
  }

  /** Checks a count of bytes or items against the remaining input. Each item needs at least one byte. */
  #count(argument: bigint): number {
    if (argument > BigInt(this.#bytes.length - this.#at)) throw new TextError('unexpected end');
    return Number(argument);
  }

  #take(length: number): number {
    const start = this.#at;
    if (length > this.#bytes.length - start) throw new TextError('unexpected end');
    this.#at += length;
    return start;
  }
}

function halfFloat(bits: number): number {
  const exponent = (bits >> 10) & 0x1f;
  const fraction = bits & 0x3ff;
  if (exponent === 0x1f) return (bits & 0x8000 ? -1 : 1) * (fraction === 0 ? Infinity : Number.NaN);
  const size = exponent === 0 ? fraction * 2 ** -24 : (1 + fraction / 1024) * 2 ** (exponent - 15);
  return bits & 0x8000 ? -size : size;
}
