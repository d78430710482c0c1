import { isPrint } from './print.ts';
import { isRune, replacementRune, runeAt, runeLength, utf8DecodeValid, utf8Encode } from '../text/utf8.ts';

const BACKSLASH = 0x5c;
const HEX_DIGITS = '0123456789abcdef';
/** The maximum length of the escape sequence for one byte: `\xNN`. */
const MAX_ESCAPE_BYTES = 4;

const named: ReadonlyMap<number, string> = new Map([
  [0x07, '\\a'],
  [0x08, '\\b'],
  [0x09, '\\t'],
  [0x0a, '\\n'],
  [0x0b, '\\v'],
  [0x0c, '\\f'],
  [0x0d, '\\r'],
]);

/**
 * Go's strconv.Quote (fmt's %q): returns the bytes as a double-quoted Go string literal. Printable characters are
 * unchanged; bytes that are not valid UTF-8 become `\xNN`.
 */
export function quote(value: Uint8Array | string): string {
  if (typeof value === 'string' && /^[ !#-[\]-~]*$/.test(value)) return `"${value}"`;
  const bytes = typeof value === 'string' ? utf8Encode(value) : value;
  // Write into a buffer instead of creating a string per character, because values such as Kubernetes objects are long
  // and full of escapes.
  const to = Buffer.allocUnsafe(bytes.length * MAX_ESCAPE_BYTES);
  let end = 0;
  for (let at = 0; at < bytes.length;) {
    const byte = bytes[at] ?? 0;
    if (byte >= 0x20 && byte < 0x7f && byte !== 0x22 && byte !== BACKSLASH) {
      to[end++] = byte;
      at++;
      continue;
    }
    const rune = runeAt(bytes, at);
    const next = at + runeLength(rune);
    if (rune < 0 || (rune < 0x20 && !named.has(rune))) end = writeHexEscape(to, end, byte);
    else if (rune === 0x22 || rune === BACKSLASH || !isPrint(rune)) end = writeAscii(to, end, escapeRune(rune, '"'));
    else for (; at < next; at += 1) to[end++] = bytes[at] ?? 0;
    at = next;
  }
  return `"${utf8DecodeValid(to.subarray(0, end))}"`;
}

/** This function and `writeAscii` return the position after the last byte written. */
function writeHexEscape(to: Uint8Array, at: number, byte: number): number {
  to[at] = BACKSLASH;
  to[at + 1] = 0x78; // x
  to[at + 2] = HEX_DIGITS.charCodeAt(byte >> 4);
  to[at + 3] = HEX_DIGITS.charCodeAt(byte & 15);
  return at + 4;
}

function writeAscii(to: Uint8Array, at: number, text: string): number {
  for (let index = 0; index < text.length; index += 1) to[at + index] = text.charCodeAt(index);
  return at + text.length;
}

/** Go's %q for a rune: returns a single-quoted character literal. An invalid code point becomes U+FFFD. */
export function quoteRune(rune: number): string {
  return `'${escapeRune(isRune(rune) ? rune : replacementRune, "'")}'`;
}

function escapeRune(rune: number, delimiter: string): string {
  const character = String.fromCodePoint(rune);
  if (character === delimiter || character === '\\') return `\\${character}`;
  if (isPrint(rune)) return character;
  const short = named.get(rune);
  if (short !== undefined) return short;
  if (rune < 0x20 || rune === 0x7f) return `\\x${hex(rune, 2)}`;
  return rune < 0x10000 ? `\\u${hex(rune, 4)}` : `\\U${hex(rune, 8)}`;
}

function hex(value: number, width: number): string {
  return value.toString(16).padStart(width, '0');
}
