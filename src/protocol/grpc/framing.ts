import { GrpcError, ReceiveLimitError } from './errors.ts';
import { StatusCode } from './status.ts';
import type { Divert } from './types.ts';

/** Each message is preceded by one byte of flags and its length as a four-byte big-endian integer. */
export const FRAME_HEADER_BYTES = 5;

const IDENTITY = 0;
const COMPRESSED = 1;
const NOTHING: Uint8Array = Buffer.alloc(0);

/**
 * Adds the frame header to a message.
 * @throws GrpcError (ResourceExhausted) if the message is larger than `maxBytes`
 */
export function encodeFrame(message: Uint8Array, maxBytes: number): Uint8Array {
  const length = message.byteLength;
  if (length > maxBytes) {
    const details = `trying to send message larger than max (${length} vs. ${maxBytes})`;
    throw new GrpcError(StatusCode.ResourceExhausted, details, { unprocessed: true });
  }
  const frame = framePrefix(length, length);
  frame.set(message, FRAME_HEADER_BYTES);
  return frame;
}

/** Returns the frame header of a message, followed by `room` bytes of free space. */
export function framePrefix(length: number, room = 0): Uint8Array {
  const frame = Buffer.allocUnsafe(FRAME_HEADER_BYTES + room);
  frame[0] = IDENTITY;
  frame[1] = length >>> 24;
  frame[2] = length >>> 16;
  frame[3] = length >>> 8;
  frame[4] = length;
  return frame;
}

/**
 * A frame header announces the length of its message, but at most this much memory is allocated in advance. The buffer
 * for a larger message grows as its data arrives.
 */
const TRUSTED_BYTES = 256 * 1024;
/** The buffer grows by a large factor, because each growth copies the data received so far. */
const GROWTH = 8;

/**
 * Splits a byte stream into messages, wherever the chunk boundaries are. Each chunk is copied immediately, because the
 * reader may reuse the chunk's memory. If a header announces a huge message, the memory is allocated only as the data
 * arrives.
 */
export class Deframer {
  readonly #maxBytes: number;
  readonly #inflate: ((bytes: Uint8Array) => Uint8Array) | undefined;
  readonly #divert: Divert | undefined;
  #diverted: ReturnType<Divert>;
  #headerBytes = 0;
  #flags = IDENTITY;
  #message = NOTHING;
  #messageBytes = 0;
  /**
   * The number of bytes of the current message that have not arrived yet. While the header is being read, this holds
   * the part of the length field read so far.
   */
  #missingBytes = 0;

  /** @param inflate decompresses a message; without it, compressed messages are rejected */
  constructor(maxBytes: number, inflate?: (bytes: Uint8Array) => Uint8Array, divert?: Divert) {
    this.#maxBytes = maxBytes;
    this.#inflate = inflate;
    this.#divert = divert;
  }

  /** The memory allocated for the message that is partially received. */
  get heldBytes(): number {
    return this.#message.byteLength;
  }

  /** True if no message is partially received. */
  get isBetweenMessages(): boolean {
    return this.#headerBytes === 0;
  }

  /**
   * Adds a chunk and passes each message that is now complete to `deliver`, in order.
   * @throws GrpcError if a message is too large, or is compressed and no `inflate` was given. The rest of the stream is
   * then unreadable.
   */
  push(chunk: Uint8Array, deliver: (message: Uint8Array) => void): void {
    let offset = 0;
    while (offset < chunk.byteLength) {
      if (this.#headerBytes < FRAME_HEADER_BYTES) offset = this.#takeHeader(chunk, offset);
      else offset = this.#takeBody(chunk, offset);
      if (this.#headerBytes === FRAME_HEADER_BYTES && this.#missingBytes === 0) deliver(this.#takeMessage());
    }
  }

  #takeHeader(chunk: Uint8Array, offset: number): number {
    const end = Math.min(chunk.byteLength, offset + FRAME_HEADER_BYTES - this.#headerBytes);
    for (let at = offset; at < end; at += 1) {
      const byte = chunk[at] ?? 0;
      if (this.#headerBytes === 0) this.#flags = byte;
      else this.#missingBytes = this.#missingBytes * 256 + byte;
      this.#headerBytes += 1;
    }
    if (this.#headerBytes === FRAME_HEADER_BYTES) this.#checkHeader();
    return end;
  }

  #checkHeader(): void {
    if (this.#flags === COMPRESSED && this.#inflate === undefined) {
      throw new GrpcError(StatusCode.Internal, 'received a compressed message, though no compression was agreed on');
    }
    if (this.#flags !== IDENTITY && this.#flags !== COMPRESSED) {
      throw new GrpcError(StatusCode.Internal, `received a message with unknown flags ${this.#flags}`);
    }
    const bytes = this.#missingBytes;
    const refusal = bytes > this.#maxBytes ? new ReceiveLimitError(bytes, this.#maxBytes) : undefined;
    this.#diverted = this.#divert?.(bytes, refusal);
    if (refusal !== undefined && this.#diverted === undefined) throw refusal;
  }

  #takeBody(chunk: Uint8Array, offset: number): number {
    const end = Math.min(chunk.byteLength, offset + this.#missingBytes);
    const bytes = chunk.subarray(offset, end);
    if (this.#diverted === undefined) this.#append(bytes);
    else this.#diverted(bytes);
    this.#missingBytes -= bytes.byteLength;
    return end;
  }

  #append(bytes: Uint8Array): void {
    const needed = this.#messageBytes + bytes.byteLength;
    if (needed > this.#message.byteLength) this.#makeRoom(needed);
    this.#message.set(bytes, this.#messageBytes);
    this.#messageBytes = needed;
  }

  /**
   * Enlarges the buffer. The sizes are counted down from the message's length, so that the last buffer to be discarded is
   * small.
   */
  #makeRoom(neededBytes: number): void {
    let roomBytes = this.#messageBytes + this.#missingBytes;
    while (roomBytes > Math.max(TRUSTED_BYTES, GROWTH * neededBytes)) roomBytes = Math.ceil(roomBytes / GROWTH);
    const before = this.#message;
    this.#message = Buffer.allocUnsafe(roomBytes);
    if (this.#messageBytes > 0) this.#message.set(before.subarray(0, this.#messageBytes));
  }

  #takeMessage(): Uint8Array {
    const message = this.#message;
    this.#message = NOTHING;
    this.#messageBytes = 0;
    this.#headerBytes = 0;
    return this.#flags === COMPRESSED && this.#inflate !== undefined ? this.#inflate(message) : message;
  }
}
