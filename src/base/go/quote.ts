import { isPrint } from './print.ts';
import { isRune, replacementRune, runeAt, runeLength, utf8DecodeValid, utf8Encode } from '../text/utf8.ts';

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const HEX_DIGITS = '0123456789abcdef';
/** The maximum length of the escape sequence for one byte: `\xNN`. */
const MAX_ESCAPE_BYTES = 4;

/** The letters of the escape sequences for the consecutive control characters from `\a` to `\r`. */
const ESCAPE_LETTERS = 'abtnvfr';
const BELL = 0x07;
const CARRIAGE_RETURN = 0x0d;

/**
 * `quote` writes into this buffer, and creates no string per character and no buffer per value, because values such as
 * Kubernetes objects are long, numerous and full of escapes.
 */
let scratch = new Uint8Array(0);

/**
 * Go's strconv.Quote (fmt's %q): returns the bytes as a double-quoted Go string literal. Printable characters are
 * unchanged; bytes that are not valid UTF-8 become `\xNN`.
 */
export function quote(value: Uint8Array | string): string {
  if (typeof value === 'string' && /^[ !#-[\]-~]*$/.test(value)) return `"${value}"`;
  const bytes = typeof value === 'string' ? utf8Encode(value) : value;
  const most = bytes.length * MAX_ESCAPE_BYTES + 2;
  if (scratch.length < most) scratch = new Uint8Array(most);
  const to = scratch;
  let end = 0;
  to[end++] = QUOTE;
  for (let at = 0; at < bytes.length;) {
    const byte = bytes[at] ?? 0;
    const rune = byte < 0x80 ? byte : runeAt(bytes, at);
    if (byte >= 0x20 && byte < 0x7f) {
      if (byte === QUOTE || byte === BACKSLASH) to[end++] = BACKSLASH;
      to[end++] = byte;
      at++;
    } else if (byte >= BELL && byte <= CARRIAGE_RETURN) {
      to[end++] = BACKSLASH;
      to[end++] = ESCAPE_LETTERS.charCodeAt(byte - BELL);
      at++;
    } else if (rune < 0x80) {
      to[end++] = BACKSLASH;
      to[end++] = 0x78; // x
      to[end++] = HEX_DIGITS.charCodeAt(byte >> 4);
      to[end++] = HEX_DIGITS.charCodeAt(byte & 15);
      at++;
    } else if (isPrint(rune)) {
      for (let left = runeLength(rune); left > 0; left--) to[end++] = bytes[at++] ?? 0;
    } else {
      for (const character of escapeRune(rune, '"')) to[end++] = character.charCodeAt(0);
      at += runeLength(rune);
    }
  }
  to[end++] = QUOTE;
  return utf8DecodeValid(to.subarray(0, end));
}

/** Go's %q for a rune: returns a single-quoted character literal. An invalid code point becomes U+FFFD. */
export function quoteRune(rune: number): string {
  return `'${escapeRune(isRune(rune) ? rune : replacementRune, "'")}'`;
}

function escapeRune(rune: number, delimiter: string): string {
  const character = String.fromCodePoint(rune);
  if (character === delimiter || character === '\\') return `\\${character}`;
  if (isPrint(rune)) return character;
  const letter = ESCAPE_LETTERS[rune - BELL];
  if (letter !== undefined) return `\\${letter}`;
  if (rune < 0x20 || rune === 0x7f) return `\\x${hex(rune, 2)}`;
  return rune < 0x10000 ? `\\u${hex(rune, 4)}` : `\\U${hex(rune, 8)}`;
}

function hex(value: number, width: number): string {
  return value.toString(16).padStart(width, '0');
}
