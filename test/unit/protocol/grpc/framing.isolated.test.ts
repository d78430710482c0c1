import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Deframer, encodeFrame, FRAME_HEADER_BYTES, framePrefix } from '../../../../src/protocol/grpc/framing.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { itWith } from '../../../support/skipped.ts';

const NO_LIMIT = 2 ** 31 - 1;

function deframe(chunks: readonly Uint8Array[], maxBytes = NO_LIMIT): { messages: Uint8Array[]; deframer: Deframer } {
  const deframer = new Deframer(maxBytes);
  const messages: Uint8Array[] = [];
  for (const chunk of chunks) deframer.push(chunk, (message) => messages.push(message));
  return { messages, deframer };
}

/** Splits bytes at the given offsets, modulo the length. Some pieces may be empty. */
function cut(bytes: Uint8Array, places: readonly number[]): Uint8Array[] {
  const sorted = places.map((place) => place % (bytes.byteLength + 1)).sort((a, b) => a - b);
  return [0, ...sorted].map((start, index) => bytes.subarray(start, sorted[index] ?? bytes.byteLength));
}

const message = fc.oneof(fc.uint8Array({ maxLength: 20 }), fc.uint8Array({ minLength: 500, maxLength: 1000 }));

describe('framing', () => {
  it('a gRPC frame has a flags byte and a big-endian length before the message', () => {
    expect([...encodeFrame(new Uint8Array([7, 8, 9]), NO_LIMIT)]).toEqual([0, 0, 0, 0, 3, 7, 8, 9]);
    expect([...encodeFrame(new Uint8Array(0), NO_LIMIT)]).toEqual([0, 0, 0, 0, 0]);
    const long = encodeFrame(new Uint8Array(0x01_02_03), NO_LIMIT);
    expect([...long.subarray(0, FRAME_HEADER_BYTES)]).toEqual([0, 0, 1, 2, 3]);
  });

  it('the deframer yields the same messages however the bytes are split', async () => {
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 8 }), fc.array(fc.nat(), { maxLength: 30 }), (messages, places) => {
        const bytes = Buffer.concat(messages.map((each) => encodeFrame(each, NO_LIMIT)));
        const { messages: found, deframer } = deframe(cut(bytes, places));
        expect(found.map((each) => [...each])).toEqual(messages.map((each) => [...each]));
        expect(deframer.isBetweenMessages).toBe(true);
      }),
    );
  });

  it('the deframer knows whether a truncated stream ended between messages', async () => {
    await fc.assert(
      fc.property(fc.array(message, { minLength: 1, maxLength: 5 }), fc.nat(), (messages, place) => {
        const frames = messages.map((each) => encodeFrame(each, NO_LIMIT));
        const bytes = Buffer.concat(frames);
        const end = place % (bytes.byteLength + 1);
        let boundary = 0;
        const boundaries = new Set([0, ...frames.map((frame) => (boundary += frame.byteLength))]);
        expect(deframe([bytes.subarray(0, end)]).deframer.isBetweenMessages).toBe(boundaries.has(end));
      }),
    );
  });

  it('the deframer returns messages that do not share memory with the input', () => {
    const chunk = Buffer.from(encodeFrame(Buffer.from('original'), NO_LIMIT));
    const { messages } = deframe([chunk]);
    chunk.fill(0);
    expect(Buffer.from(messages[0]!).toString()).toBe('original');
  });

  it('the deframer delivers the valid messages that precede an invalid message', () => {
    const good = encodeFrame(Buffer.from('good'), NO_LIMIT);
    const deframer = new Deframer(4);
    const messages: string[] = [];
    const bytes = Buffer.concat([good, encodeFrame(Buffer.from('too long'), NO_LIMIT)]);
    expect(() => deframer.push(bytes, (each) => messages.push(Buffer.from(each).toString()))).toThrow(GrpcError);
    expect(messages).toEqual(['good']);
  });
});

describe('limits', () => {
  it.each([
    [4, 4],
    [0, 0],
  ])('a message of %d bytes is accepted with a limit of %d bytes', (length, limit) => {
    expect(deframe([encodeFrame(new Uint8Array(length), limit)], limit).messages).toHaveLength(1);
  });

  it('the error for an oversized outgoing message names the limit', () => {
    expect(() => encodeFrame(new Uint8Array(2_200_010), 2_097_152)).toThrowError(
      expect.objectContaining({
        code: StatusCode.ResourceExhausted,
        details: 'trying to send message larger than max (2200010 vs. 2097152)',
        unprocessed: true,
      }),
    );
  });

  it('an oversized incoming message is rejected as soon as its header arrives', () => {
    const header = encodeFrame(new Uint8Array(11), NO_LIMIT).subarray(0, FRAME_HEADER_BYTES);
    expect(() => deframe([header], 10)).toThrowError(
      expect.objectContaining({
        code: StatusCode.ResourceExhausted,
        details: 'grpc: received message larger than max (11 vs. 10)',
      }),
    );
  });

  itWith('/proc on Linux')('the deframer rejects a huge length without allocating memory for it', () => {
    expect(() => deframe([new Uint8Array([0, 255, 255, 255, 255])])).toThrow(
      'grpc: received message larger than max (4294967295 vs. 2147483647)',
    );
    const before = process.memoryUsage().arrayBuffers;
    const { messages, deframer } = deframe([new Uint8Array([0, 127, 255, 255, 255, 1])]);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(1_000_000);
    expect(messages).toEqual([]);
    expect(deframer.isBetweenMessages).toBe(false);
  });

  it('the deframer discards only small buffers while a large message arrives, and allocates little in advance', () => {
    const length = 20_000_000;
    const chunk = new Uint8Array(16_000);
    const { messages, deframer } = deframe([framePrefix(length)]);
    const sizes = new Set<number>();
    for (let received = chunk.length; received < length; received += chunk.length) {
      deframer.push(chunk, (message) => messages.push(message));
      sizes.add(deframer.heldBytes);
      expect(deframer.heldBytes).toBeLessThanOrEqual(Math.max(256 * 1024, 8 * received));
    }
    expect([...sizes].slice(-2)).toEqual([length / 8, length]);
  });
});

describe('flags', () => {
  it.each([
    [1, 'received a compressed message, though no compression was agreed on'],
    [2, 'received a message with unknown flags 2'],
    [255, 'received a message with unknown flags 255'],
  ])('a gRPC frame with the flags %d is rejected', (flags, details) => {
    expect(() => deframe([new Uint8Array([flags, 0, 0, 0, 0])])).toThrowError(
      expect.objectContaining({ code: StatusCode.Internal, details }),
    );
  });
});
