import { assert } from '../../../base/index.ts';
import { PeerError } from '../errors.ts';

/** Collects received chunks and returns their bytes in pieces of any requested length. */
export class ByteQueue {
  #chunks: Uint8Array[] = [];
  /** The number of bytes already taken from the first chunk. */
  #taken = 0;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    // Store a plain Uint8Array, because `subarray` is several times slower on a Buffer.
    this.#chunks.push(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    this.#length += chunk.length;
  }

  /**
   * Removes `count` bytes and returns them; undefined if fewer are available. They may share memory with the received
   * chunk.
   */
  take(count: number): Uint8Array | undefined {
    if (count > this.#length) return undefined;
    const first = this.#chunks[0];
    if (first === undefined || this.#taken + count > first.length) return this.#gather(count);
    return this.#takeFirst(first, count);
  }

  /** Removes and returns all remaining bytes. */
  rest(): Uint8Array[] {
    const [first, ...others] = this.#chunks;
    const rest = first === undefined ? [] : [first.subarray(this.#taken), ...others];
    this.#chunks = [];
    this.#taken = 0;
    this.#length = 0;
    return rest;
  }

  #takeFirst(first: Uint8Array, count: number): Uint8Array {
    const start = this.#taken;
    this.#taken += count;
    this.#length -= count;
    if (this.#taken === first.length) {
      this.#chunks.shift();
      this.#taken = 0;
    }
    return first.subarray(start, start + count);
  }

  #gather(count: number): Uint8Array {
    const bytes = new Uint8Array(count);
    for (let filled = 0; filled < count;) {
      const [first] = this.#chunks;
      assert(first !== undefined, 'the chunks are as long as the queue');
      const piece = this.#takeFirst(first, Math.min(count - filled, first.length - this.#taken));
      bytes.set(piece, filled);
      filled += piece.length;
    }
    return bytes;
  }
}

/** Reads a 64-bit big-endian length or count. @throws PeerError `malformed` if it exceeds the limit */
export function readCount(bytes: Uint8Array, limit: number): number {
  let count = 0;
  for (let at = 0; at < 8; at += 1) count = count * 256 + (bytes[at] ?? 0);
  if (count <= limit) return count;
  throw new PeerError('malformed', `a length of ${readUint64(bytes)} exceeds the limit of ${limit}`);
}

export const readUint64 = (bytes: Uint8Array): bigint =>
  new DataView(bytes.buffer, bytes.byteOffset, 8).getBigUint64(0);
