import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { Spool } from '../../../../src/base/files/spool.ts';
import { ClientError } from '../../../../src/client/errors.ts';
import { callPackedRange } from '../../../../src/client/pages/packed-call.ts';
import { isLate, isTooLarge, readPages } from '../../../../src/client/pages/pages.ts';
import { RangeCollector } from '../../../../src/client/pages/spooled-range.ts';
import { Deframer, encodeFrame } from '../../../../src/protocol/grpc/framing.ts';
import { RangeResponse } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import { type PackedRange, packedRange } from '../../../../src/protocol/wire/packed-range.ts';
import { memorySpool } from '../../../support/fakes/key-store.ts';

function encoded(sizes: readonly number[], more = false): Uint8Array {
  const kvs = sizes.map((size, n) => ({ key: Buffer.from(`k${n}`), value: Buffer.alloc(size, n) }));
  return packedRange.encodeResponse(
    RangeResponse.fromPartial({ header: { revision: 7n }, kvs, more, count: BigInt(kvs.length) }),
  );
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const encodedAgain = (range: PackedRange): string => hex(packedRange.encodeResponse({ ...range, kvs: [...range.kvs] }));

/** Receives each frame as the response to one attempt of a call, which times out unless the last frame is complete. */
const receive = (frames: readonly Uint8Array[], maxBytes = Infinity): Promise<PackedRange> =>
  callPackedRange(async (method) => {
    let response: Uint8Array | undefined;
    for (const frame of frames)
      new Deframer(maxBytes, undefined, method.divert).push(frame, (bytes) => (response = bytes));
    if (response === undefined) throw new ClientError('rpc', 'context deadline exceeded', { code: 4 });
    return method.decode(response);
  }, 100);

const frameOf = (...sizes: number[]): Uint8Array => encodeFrame(encoded(sizes), Infinity);

it('a spooled response has the same content as the message, wherever its chunks end', async () => {
  const sizes = fc.array(fc.nat(300), { maxLength: 30 });
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 1, max: 400 }), fc.nat(500), fc.boolean(), (values, chunk, memory, more) => {
      const message = encoded(values, more);
      const spool = new Spool(memorySpool(memory));
      const close = vi.spyOn(spool, 'close');
      const collector = new RangeCollector(spool, 64);
      for (let at = 0; at < message.length; at += chunk) collector.push(message.subarray(at, at + chunk));
      const range = collector.finish();
      const fields = packedRange.decode(message).kvs.encoded().map(hex).join('');
      expect(encodedAgain(range)).toBe(hex(message));
      expect(range.kvs.encoded().map(hex).join('')).toBe(fields);
      expect([...range.kvs.parts()].flatMap((part) => part.encoded().map(hex)).join('')).toBe(fields);
      expect(close).toHaveBeenCalledOnce();
    }),
  );
});

it('a very large page is requested once, and yielded in parts', async () => {
  const read = vi.fn<() => Promise<PackedRange>>(() => receive([frameOf(400_000, 400_000, 400_000, 400_000, 400_000)]));
  const lengths: number[] = [];
  for await (const kvs of (await readPages(read, {})).pages) lengths.push(kvs.length);
  expect([lengths, read.mock.calls.length]).toEqual([[2, 2, 1], 1]);
});

it.each([5, 500])('a retry with a value of %i bytes keeps nothing of the broken response before it', async (size) => {
  expect(encodedAgain(await receive([frameOf(200, 200).subarray(0, 300), frameOf(size)]))).toBe(hex(encoded([size])));
});

it('a timeout counts as too large only if a large response was arriving', async () => {
  const errors = await Promise.all(
    [50, 500].map((size) => receive([frameOf(size).subarray(0, 20)]).catch((error: unknown) => error)),
  );
  expect([errors.map(isLate), errors.map(isTooLarge)]).toEqual([
    [true, true],
    [false, true],
  ]);
});

it("the user's limit also applies to a response that would be spooled", async () => {
  await expect(receive([frameOf(500)], 400)).rejects.toThrow('larger than max');
});

it('a spooled message that ends within a field is refused', async () => {
  await expect(receive([encodeFrame(encoded([500]).subarray(0, 300), Infinity)])).rejects.toThrow('cannot decode');
});
