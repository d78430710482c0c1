import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8Decode, utf8DecodeStrict, utf8Encode } from '../../../../src/base/index.ts';
import { runeAt } from '../../../../src/base/text/utf8.ts';
import { fromHex } from '../testdata.ts';

const r = '\ufffd';

describe('utf8Decode', () => {
  // Expect one U+FFFD for each invalid byte, as when Go ranges over a string.
  it.each([
    ['', ''],
    ['666f6f', 'foo'],
    ['efbbbf61', '\ufeffa'],
    ['f09f9880', '😀'],
    ['ff', r],
    ['61c3', `a${r}`],
    ['c328', `${r}(`],
    ['e28228', `${r}${r}(`],
    ['f09f98', r + r + r],
    ['eda080', r + r + r],
    ['c0af', r + r],
    ['f4908080', r + r + r + r],
    ['efbfbd', r],
  ])('utf8Decode decodes the hex bytes %s as Go does', (hex, text) => {
    expect(utf8Decode(fromHex(hex))).toBe(text);
  });

  it('utf8Decode reverses utf8Encode', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        expect(utf8Decode(utf8Encode(text))).toBe(text);
        expect(utf8DecodeStrict(utf8Encode(text))).toBe(text);
      }),
    );
  });
});

describe('utf8DecodeStrict', () => {
  it('utf8DecodeStrict returns undefined for bytes that are not UTF-8', () => {
    expect(utf8DecodeStrict(fromHex('61ff'))).toBeUndefined();
    expect(utf8DecodeStrict(fromHex('efbbbf'))).toBe('\ufeff');
  });
});

describe('utf8Encode', () => {
  it('utf8Encode replaces a lone surrogate with U+FFFD', () => {
    expect(utf8Encode('a\ud800b').toHex()).toBe('61efbfbd62');
  });
});

describe('runeAt', () => {
  it('runeAt rejects exactly the bytes that a strict UTF-8 decoder rejects', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 4, minLength: 1 }), (bytes) => {
        const rune = runeAt(bytes, 0);
        const width = rune < 0 ? 0 : utf8Encode(String.fromCodePoint(rune)).length;
        const decodes = [1, 2, 3, 4].some((n) => {
          const text = utf8DecodeStrict(bytes.subarray(0, n));
          return text !== undefined && Array.from(text).length === 1 && n <= bytes.length;
        });
        expect(rune >= 0).toBe(decodes);
        if (rune >= 0) expect(utf8DecodeStrict(bytes.subarray(0, width))).toBe(String.fromCodePoint(rune));
      }),
    );
  });
});
