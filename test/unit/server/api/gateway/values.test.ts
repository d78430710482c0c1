import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TextError } from '../../../../../src/base/index.ts';
import { jsonValues } from '../../../../../src/server/api/gateway/values.ts';

async function valuesOf(chunks: readonly Uint8Array[]): Promise<unknown[]> {
  const values: unknown[] = [];
  async function* body(): AsyncGenerator<Uint8Array> {
    yield* chunks;
  }
  for await (const value of jsonValues(body())) values.push(JSON.parse(Buffer.from(value, 'latin1').toString()));
  return values;
}

describe('a body of several JSON values', () => {
  it('jsonValues yields every value of a body, however the body is split into chunks', async () => {
    const object = fc.dictionary(fc.string(), fc.oneof(fc.string(), fc.integer(), fc.boolean(), fc.array(fc.string())));
    await fc.assert(
      fc.property(
        fc.array(object, { maxLength: 4 }),
        fc.array(fc.integer({ min: 1, max: 9 })),
        async (objects, sizes) => {
          const bytes = Buffer.from(objects.map((each) => JSON.stringify(each)).join('\n'));
          const chunks: Uint8Array[] = [];
          let at = 0;
          for (const size of [...sizes, bytes.length]) {
            chunks.push(bytes.subarray(at, at + size));
            at += size;
          }
          expect(await valuesOf(chunks)).toEqual(JSON.parse(JSON.stringify(objects)));
        },
      ),
      { numRuns: 50 },
    );
  });

  it.each([
    ['', []],
    [' \n', []],
    ['{}{}', [{}, {}]],
    ['{"a":"}{\\"]"} null', [{ a: '}{"]' }, null]],
  ])('jsonValues splits the request body %j into separate JSON values', async (text, values) => {
    expect(await valuesOf([Buffer.from(text)])).toEqual(values);
  });

  /** The messages are those that etcd 3.7.1 returns. */
  it.each([
    ['x', "invalid character 'x' looking for beginning of value"],
    ['nonsense', "invalid character 'o' in literal null (expecting 'u')"],
    ['nul', 'unexpected EOF'],
    ['{', 'unexpected EOF'],
    ['{"a"', 'unexpected EOF'],
    ['-', 'unexpected EOF'],
    ['{]', "invalid character ']' looking for beginning of object key string"],
    ["{'a':1}", "invalid character '\\'' looking for beginning of object key string"],
    ['{"a":1,}', "invalid character '}' looking for beginning of object key string"],
    ['{"a" 1}', "invalid character '1' after object key"],
    ['{"a":1 "b":2}', "invalid character '\"' after object key:value pair"],
    ['{"a":01}', "invalid character '1' after object key:value pair"],
    ['[1 2]', "invalid character '2' after array element"],
    ['-x', "invalid character 'x' in numeric literal"],
    ['1.x', "invalid character 'x' after decimal point in numeric literal"],
    ['1ex', "invalid character 'x' in exponent of numeric literal"],
    ['"\t"', "invalid character '\\t' in string literal"],
    ['"\\x"', "invalid character 'x' in string escape code"],
    ['"\\u12x4"', "invalid character 'x' in \\u hexadecimal character escape"],
  ])("jsonValues rejects invalid JSON with Go's message: %j", async (text, message) => {
    await expect(valuesOf([Buffer.from(text)])).rejects.toEqual(new TextError(message));
    const single = [...Buffer.from(text)].map((byte) => Uint8Array.of(byte));
    await expect(valuesOf(single)).rejects.toEqual(new TextError(message));
  });

  it('jsonValues yields the values that precede a syntax error', async () => {
    async function* body(): AsyncGenerator<Uint8Array> {
      yield Buffer.from('{} 12x');
    }
    const values = jsonValues(body());
    expect((await values.next()).value).toBe('{}');
    expect((await values.next()).value).toBe('12');
    await expect(values.next()).rejects.toBeInstanceOf(TextError);
  });
});
