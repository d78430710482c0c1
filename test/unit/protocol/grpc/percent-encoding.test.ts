import { assert, property, string } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodePercent, encodePercent } from '../../../../src/protocol/grpc/percent-encoding.ts';

describe('encodePercent', () => {
  it.each([
    ['plain text, all of it: ~!"#$&', 'plain text, all of it: ~!"#$&'],
    ['100%', '100%25'],
    ['a\nb', 'a%0Ab'],
    ['ü', '%C3%BC'],
    ['\x7f', '%7F'],
  ])('encodePercent encodes %j correctly', (message, encoded) => expect(encodePercent(message)).toBe(encoded));

  it('decodePercent reverses encodePercent for any text', async () => {
    await assert(
      property(string({ unit: 'grapheme' }), (message) => {
        expect(encodePercent(message)).toMatch(/^[\x20-\x7e]*$/);
        expect(decodePercent(encodePercent(message))).toBe(message);
      }),
    );
  });
});

describe('decodePercent', () => {
  it.each([
    ['', ''],
    ['plain', 'plain'],
    ['a%20b', 'a b'],
    ['100%', '100%'],
    ['%zz%2', '%zz%2'],
    ['%e2%9c%93 done', '✓ done'],
    ['%E2%9C%93', '✓'],
    ['%25%32%35', '%25'],
    ['%ff', '\ufffd'],
  ])('decodePercent decodes %j as %j', (text, decoded) => {
    expect(decodePercent(text)).toBe(decoded);
  });

  it('decodePercent reverses standard percent-encoding', async () => {
    await assert(
      property(string({ unit: 'grapheme' }), (text) => {
        expect(decodePercent(encodeURIComponent(text))).toBe(text);
      }),
    );
  });
});
