/** Turns the bytes of keys and values into text for people. */
import { hexEscape, printable, quote, unprintable, utf8DecodeStrict } from '../../base/index.ts';
import type { Line, View } from './report.ts';

/** Formats a key as one line of text. Quotes it only if it has control characters or is not valid UTF-8. */
export function keyText(key: Uint8Array, isHex: boolean): string {
  return isHex ? hexEscape(key) : printable(key);
}

/** Formats a value like a key, but keeps its lines. */
export function valueText(value: Uint8Array, isHex: boolean): string {
  if (isHex) return hexEscape(value);
  const text = utf8DecodeStrict(value);
  if (text === undefined) return quote(value);
  if (!unprintable.test(text)) return text;
  return quote(value).replace(/\\./g, (escape) => (escape === '\\n' ? '\\n\n' : escape));
}

/** Returns a line that ends with a key. Files and pipes get its raw bytes, unless `--hex` is set. */
export const keyLine = (start: string, key: Uint8Array, { hex, columns }: View): Line =>
  hex || columns !== undefined ? start + keyText(key, hex) : start === '' ? key : [start, key];
