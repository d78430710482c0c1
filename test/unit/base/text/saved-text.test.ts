import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { decodeSavedText } from '../../../../src/base/index.ts';
import { asUtf8 } from '../../../../src/base/text/saved-stream.ts';

const TEXT = 'größe 😀\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const byteByByte = (bytes: Buffer): Readable => Readable.from([...bytes].map((byte) => Uint8Array.of(byte)));

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE', utf16(`\ufeff${TEXT}`).swap16()],
])('text in %s is read from a file, and from a stream that is split anywhere', async (_, bytes) => {
  expect(decodeSavedText(bytes)).toBe(TEXT);
  expect(await buffer(asUtf8(byteByByte(bytes)))).toEqual(Buffer.from(TEXT));
});

it.each([
  ['UTF-16LE without a mark', utf16('name')],
  ['UTF-16BE without a mark', utf16('name').swap16()],
  ['UTF-32', Buffer.from('fffe00006e000000', 'hex')],
])('the error for a file in %s names the encoding', (_, bytes) => {
  expect(() => decodeSavedText(bytes)).toThrow('it seems to be UTF-32, or UTF-16 without a byte order mark');
});

it.each(['', 'ff', 'ef', 'efbb61', 'ff0061', '6100fffe'])('a stream of the bytes "%s" is not changed', async (hex) => {
  const bytes = Buffer.from(hex, 'hex');
  expect(await buffer(asUtf8(byteByByte(bytes)))).toEqual(bytes);
});

it('a stream keeps invalid UTF-8 after a byte order mark', async () => {
  expect(await buffer(asUtf8(byteByByte(Buffer.from('efbbbf61ff', 'hex'))))).toEqual(Buffer.from('61ff', 'hex'));
});

it('a typed line feed is passed on before more input arrives', async () => {
  const typed = new Readable({ read: () => undefined });
  typed.push('\n');
  const chunks = asUtf8(typed);
  expect((await chunks.next()).value).toEqual(Buffer.from('\n'));
  typed.push(null);
});
