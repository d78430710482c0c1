import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { rawText, rawTextBytes } from '../../../../src/base/index.ts';

describe('rawText', () => {
  it('rawTextBytes reverses rawText for any bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => {
        expect(Array.from(rawTextBytes(rawText(bytes)))).toEqual(Array.from(bytes));
      }),
    );
  });

  it('rawText decodes valid UTF-8 as usual, and ordinary strings are unchanged', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        expect(rawText(rawTextBytes(text))).toBe(text);
        expect(Buffer.from(rawTextBytes(text))).toEqual(Buffer.from(text));
      }),
    );
  });

  it('rawText turns each byte that is not UTF-8 into its own lone surrogate', () => {
    expect(rawText(Uint8Array.of(0x61, 0xff, 0xc3, 0xa9, 0xc3))).toBe('a\udcffé\udcc3');
  });
});
