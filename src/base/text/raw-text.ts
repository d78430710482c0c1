import { concatBytes } from '../bytes.ts';
import { forEachRune, utf8DecodeStrict, utf8Encode } from './utf8.ts';

const rawBase = 0xdc00; // a byte that is not UTF-8 becomes the lone surrogate 0xdc00 + byte

/**
 * Converts any bytes to a string that {@link rawTextBytes} converts back to the same bytes, so that user input reaches
 * etcd unchanged. Valid UTF-8 is decoded as usual; each invalid byte becomes a lone surrogate (like Python's
 * surrogateescape, PEP 383).
 */
export function rawText(bytes: Uint8Array): string {
  const whole = utf8DecodeStrict(bytes);
  if (whole !== undefined) return whole;
  let text = '';
  forEachRune(bytes, (rune, at) => {
    text += String.fromCodePoint(rune < 0 ? rawBase + (bytes[at] ?? 0) : rune);
  });
  return text;
}

/**
 * Whether a string of {@link rawText} has bytes that are not valid UTF-8. The pattern has explicit code points, because
 * V8 needs some time at each start to build the set for \p{Surrogate}.
 */
export const hasRawBytes = (text: string): boolean => /[\ud800-\udfff]/u.test(text);

/** Returns the bytes of a string made by {@link rawText}; for any other string, its UTF-8. */
export function rawTextBytes(text: string): Uint8Array {
  if (!hasRawBytes(text)) return utf8Encode(text);
  const parts = text.split(/([\ud800-\udfff])/u).map((part) => {
    const raw = part.length === 1 ? part.charCodeAt(0) - rawBase : -1;
    return raw >= 0x80 && raw <= 0xff ? Uint8Array.of(raw) : utf8Encode(part);
  });
  return concatBytes(parts);
}
