import { isUtf8 } from 'node:buffer';

/** The code point with which Go replaces invalid UTF-8. */
export const replacementRune = 0xfffd;

const encoder = new TextEncoder();
/* Created on first use, because short commands need none. */
let decoder: InstanceType<typeof TextDecoder> | undefined;

/** Encodes a string as UTF-8. A lone surrogate becomes U+FFFD. */
export function utf8Encode(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Decodes bytes that are completely valid UTF-8; otherwise returns undefined. */
export function utf8DecodeStrict(bytes: Uint8Array): string | undefined {
  if (!isUtf8(bytes)) return undefined;
  // Buffer's methods take any Uint8Array, so no Buffer has to be created.
  return Buffer.prototype.toString.call(bytes);
}

/**
 * Decodes bytes that may not be valid UTF-8. Each invalid byte becomes one U+FFFD, as when Go ranges over a string;
 * TextDecoder would replace several bytes of an incomplete sequence with a single one.
 */
export function utf8Decode(bytes: Uint8Array): string {
  const whole = utf8DecodeStrict(bytes);
  if (whole !== undefined) return whole;
  let text = '';
  forEachRune(bytes, (rune) => {
    text += String.fromCodePoint(rune < 0 ? replacementRune : rune);
  });
  return text;
}

/** Decodes bytes that are known to be valid UTF-8. */
export function utf8DecodeValid(bytes: Uint8Array): string {
  decoder ??= new TextDecoder('utf-8', { ignoreBOM: true });
  return decoder.decode(bytes);
}

/** The length of a code point in UTF-8; 1 for -1, which stands for an invalid byte. */
export function runeLength(rune: number): number {
  if (rune < 0x80) return 1;
  if (rune < 0x800) return 2;
  return rune < 0x10000 ? 3 : 4;
}

/** Whether UTF-8 can encode a number as a code point: at most U+10FFFF and not a surrogate. */
export function isRune(value: number): boolean {
  return value >= 0 && value <= 0x10ffff && !(value >= 0xd800 && value <= 0xdfff);
}

/** Calls `visit` with each code point and the offset of its first byte; -1 stands for one invalid byte. */
export function forEachRune(bytes: Uint8Array, visit: (rune: number, at: number) => void): void {
  for (let at = 0; at < bytes.length;) {
    const rune = runeAt(bytes, at);
    visit(rune, at);
    at += runeLength(rune);
  }
}

/**
 * Returns the code point that starts at an offset, or -1 if the bytes are not valid UTF-8 (also for overlong forms and
 * surrogates).
 */
export function runeAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return first;
  if (first < 0xc2 || first > 0xf4) return -1;
  const length = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  let rune = first & (0x7f >> length);
  for (let i = 1; i < length; i++) {
    const next = bytes[at + i] ?? 0;
    if ((next & 0xc0) !== 0x80) return -1;
    rune = (rune << 6) | (next & 0x3f);
  }
  const smallest = length === 2 ? 0x80 : length === 3 ? 0x800 : 0x10000;
  return rune >= smallest && isRune(rune) ? rune : -1;
}
