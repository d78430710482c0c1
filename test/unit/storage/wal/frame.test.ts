import { assert, property, uint8Array } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { frame, readFrameHeader } from '../../../../src/storage/wal/frame.ts';

const header = (hex: string) => readFrameHeader(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

describe('a frame', () => {
  it('a WAL frame consists of a length field, the record and zero padding to a multiple of 8', async () => {
    await assert(
      property(uint8Array({ maxLength: 5000 }), (record) => {
        const bytes = frame(record);
        expect(bytes.length % 8).toBe(0);
        expect(bytes.subarray(8, 8 + record.length)).toEqual(record);
        expect(bytes.subarray(8 + record.length).every((byte) => byte === 0)).toBe(true);
        if (record.length === 0) return;
        const found = readFrameHeader(bytes);
        expect(found).toEqual({
          recordBytes: record.length,
          paddingBytes: bytes.length - 8 - record.length,
        });
      }),
    );
  });

  it.each([
    ['of one byte', 1, '01000000 00000087'],
    ['of eight bytes', 8, '08000000 00000000'],
    ['of 22 bytes', 22, '16000000 00000082'],
    ['of 300 bytes', 300, '2c010000 00000084'],
  ])('a WAL frame (%s) begins with the expected length field', (_, length, word) => {
    expect(Buffer.from(frame(new Uint8Array(length)).subarray(0, 8)).toString('hex')).toBe(word.replace(' ', ''));
  });
});

describe('a length field', () => {
  it('a length field of zero ends the WAL', () => {
    expect(header('00000000 00000000')).toBeUndefined();
  });

  it.each([
    ['padding that the length does not need', '08000000 00000081', 8, 1],
    ['padding that the length needs, left out', '09000000 00000000', 9, 0],
    ['padding without its mark', '09000000 00000007', 9, 0],
    ['bits that mean nothing', '09000000 000000c7', 9, 7],
    ['padding of nothing', '00000000 00000084', 0, 4],
  ])('a WAL length field with %s is read as etcd reads it', (_, word, recordBytes, paddingBytes) => {
    expect(header(word)).toEqual({ recordBytes, paddingBytes });
  });

  it('a WAL length field can hold a 56-bit length', () => {
    expect(header('00000000 00000100')).toEqual({ recordBytes: 2 ** 48, paddingBytes: 0 });
    expect(header('f8ffffff ffffff00')?.recordBytes).toBeGreaterThan(2 ** 55);
  });
});
