import { assert, integer, nat, property, uint8Array } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Crc32cStream, crc32c, crc32cRange } from '../../../src/base/crc32c.ts';

/** CRC-32C by its definition, one bit at a time. */
function bitwise(bytes: Uint8Array, seed = 0): number {
  let crc = ~seed;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return ~crc >>> 0;
}

const ascending = Uint8Array.from({ length: 32 }, (_, i) => i);

describe('crc32c', () => {
  // Check value of the catalogue of CRC algorithms, then the examples of RFC 3720, appendix B.4.
  it.each([
    ['nothing', new Uint8Array(), 0],
    ['"123456789"', Buffer.from('123456789'), 0xe3069283],
    ['32 zeros', new Uint8Array(32), 0x8a9136aa],
    ['32 ones', new Uint8Array(32).fill(0xff), 0x62a8ab43],
    ['ascending', ascending, 0x46dd794e],
    ['descending', ascending.toReversed(), 0x113fdb5c],
  ])('crc32c returns the published checksum of %s', (_, bytes, expected) => {
    expect(crc32c(bytes)).toBe(expected);
  });

  it('crc32c equals the bitwise definition for every length, seed and offset', async () => {
    await assert(
      property(uint8Array({ maxLength: 200 }), integer({ min: 0, max: 0xffffffff }), (bytes, seed) => {
        expect(crc32c(bytes, seed)).toBe(bitwise(bytes, seed));
      }),
    );
  });

  it('crc32c can continue from the checksum of the previous piece', async () => {
    await assert(
      property(uint8Array({ maxLength: 100 }), nat({ max: 100 }), (bytes, at) => {
        const cut = Math.min(at, bytes.length);
        expect(crc32c(bytes.subarray(cut), crc32c(bytes.subarray(0, cut)))).toBe(crc32c(bytes));
        expect(crc32cRange(bytes, cut, bytes.length, crc32cRange(bytes, 0, cut))).toBe(crc32c(bytes));
      }),
    );
  });

  it.each([
    [-1, 4],
    [0, 33],
    [5, 4],
  ])('crc32cRange rejects the range %i..%i of a 32-byte array', (start, end) => {
    expect(() => crc32cRange(ascending, start, end)).toThrow(RangeError);
  });
});

it('Crc32cStream gives the checksum of all its pieces', () => {
  const bytes = Buffer.from('..123456789..');
  const stream = new Crc32cStream(crc32c(Buffer.from('12')));
  stream.update(bytes, 4, 7);
  stream.update(bytes.subarray(7, 11));
  expect(stream.value).toBe(0xe3069283);
});
