import { describe, expect, it } from 'vitest';
import { utf8Encode } from '../../../../src/base/index.ts';
import { type DecodedValue, decoderFor } from '../../../../src/ecosystem/kubernetes/index.ts';

describe('a value is recognised by its content', async () => {
  const decoder = await decoderFor([]);
  const decode = (value: Uint8Array): DecodedValue => decoder({ key: utf8Encode('foo'), value });

  it.each([
    ['text', 'bar', 'bar'],
    ['text', '{not json', '{not json'],
    ['json', '{"a":9007199254740993}', { a: 9007199254740993n }],
    ['kubernetes', '{"apiVersion":"example.com/v1","kind":"Widget"}', { apiVersion: 'example.com/v1', kind: 'Widget' }],
  ])('the type of a value is detected from its content: %s, %s', (type, text, value) => {
    expect(decode(utf8Encode(text))).toEqual({ type, value });
  });

  it('a value that is not valid UTF-8 gets the type base64', () => {
    expect(decode(Uint8Array.of(0xff))).toEqual({ type: 'base64', value: Uint8Array.of(0xff) });
  });
});
