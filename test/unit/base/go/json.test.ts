import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AssertionFailure } from '../../../../src/base/assert.ts';
import { formatJson, quoteJson } from '../../../../src/base/go/json.ts';
import { fromHex, recorded } from '../testdata.ts';

describe('quoteJson', () => {
  it.each(recorded<[string, string]>('quote-json'))('quoteJson turns the hex bytes %s into %s', (hex, quoted) => {
    expect(quoteJson(fromHex(hex))).toBe(quoted);
  });

  it('quoteJson quotes a string like its UTF-8 bytes', () => {
    expect(quoteJson('<é>\u2028\b')).toBe('"\\u003cé\\u003e\\u2028\\b"');
    expect(quoteJson('\ud800')).toBe('"\ufffd"');
    expect(quoteJson('😀')).toBe('"😀"');
  });

  it('JSON.parse reverses quoteJson', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        expect(JSON.parse(quoteJson(text))).toBe(text);
      }),
    );
  });
});

describe('formatJson', () => {
  it.each(recorded<[string, string]>('json-float'))('formatJson writes the number %s as %s', (text, written) => {
    expect(formatJson(Number(text))).toBe(written);
  });

  it('formatJson writes every kind of value, and keeps the order of object members', () => {
    const value = {
      z: 13173989514183604169n,
      a: [null, true, false, -1n, 0.5, [], {}],
      gone: undefined,
      'a<b': 'x&y',
      bytes: Uint8Array.of(0xff, 0x00),
      none: new Uint8Array(),
    };
    expect(formatJson(value)).toBe(
      '{"z":13173989514183604169,"a":[null,true,false,-1,0.5,[],{}],"a\\u003cb":"x\\u0026y","bytes":"/wA=","none":""}',
    );
    expect(formatJson(-0)).toBe('-0');
  });

  it('formatJson encodes only the bytes of a view, not its whole buffer', () => {
    expect(formatJson(Uint8Array.of(1, 2, 3, 4).subarray(1, 3))).toBe('"AgM="');
  });

  it('formatJson rejects NaN and Infinity', () => {
    expect(() => formatJson(Number.NaN)).toThrow(AssertionFailure);
    expect(() => formatJson([Number.POSITIVE_INFINITY])).toThrow(AssertionFailure);
  });
});
