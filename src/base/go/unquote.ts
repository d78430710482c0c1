import { closingQuote } from '../text/closing-quote.ts';
import { TextError } from '../text/text-error.ts';
import { isRune, utf8Encode } from '../text/utf8.ts';

const controls: Readonly<Record<string, number>> = { a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11, '\\': 92, '"': 34 };

/**
 * Go's strconv.Unquote for double-quoted and back-quoted literals. Returns bytes, because `\xNN` can produce invalid
 * UTF-8.
 * @throws {TextError} `invalid syntax`
 */
export function unquote(text: string): Uint8Array {
  const delimiter = text[0];
  if (text.length >= 2 && text.endsWith(delimiter ?? '')) {
    const inner = text.slice(1, -1);
    if (delimiter === '"') return unescape(inner);
    // Go removes carriage returns from raw literals.
    if (delimiter === '`' && !inner.includes('`')) return utf8Encode(inner.replaceAll('\r', ''));
  }
  throw invalid();
}

/** A quoted literal found in a text: its bytes, and the index after its closing quote. */
export interface ScannedQuote {
  readonly bytes: Uint8Array;
  readonly next: number;
}

/**
 * Reads one quoted string at an index, like fmt.Sscanf with %q, but does not skip leading spaces. Keeps carriage
 * returns in a back-quoted string, unlike {@link unquote}.
 * @throws {TextError} `expected quoted string`, `EOF` (nothing left), `unexpected EOF` (no closing quote) or `invalid
 * syntax`
 */
export function scanQuoted(text: string, at: number): ScannedQuote {
  if (at >= text.length) throw new TextError('EOF');
  const delimiter = text[at];
  if (delimiter !== '"' && delimiter !== '`') throw new TextError('expected quoted string');
  const end = delimiter === '`' ? text.indexOf('`', at + 1) : closingQuote(text, at + 1);
  if (end < 0) throw new TextError('unexpected EOF');
  const inner = text.slice(at + 1, end);
  return { bytes: delimiter === '`' ? utf8Encode(inner) : unescape(inner), next: end + 1 };
}

/** Matches one element of a double-quoted string: plain text or one escape sequence. */
const token =
  /(?<plain>[^\\"\n]+)|\\(?:(?<control>[abfnrtv\\"])|(?<octal>[0-7]{3})|x(?<byte>[\da-fA-F]{2})|u(?<short>[\da-fA-F]{4})|U(?<long>[\da-fA-F]{8}))/gy;

/** Decodes the content of a double-quoted string. */
function unescape(inner: string): Uint8Array {
  // No escape is shorter than the bytes that it stands for.
  const bytes = new Uint8Array(Buffer.byteLength(inner));
  let length = 0;
  let at = 0;
  for (const match of inner.matchAll(token)) {
    const part = tokenBytes(match.groups ?? {});
    bytes.set(part, length);
    length += part.length;
    at += match[0].length;
  }
  if (at !== inner.length) throw invalid();
  return bytes.slice(0, length);
}

function tokenBytes(groups: Readonly<Record<string, string | undefined>>): Uint8Array {
  const { plain, control, octal, byte, short, long } = groups;
  if (plain !== undefined) return utf8Encode(plain);
  if (control !== undefined) return Uint8Array.of(controls[control] ?? 0);
  if (byte !== undefined) return Uint8Array.of(Number.parseInt(byte, 16));
  if (octal !== undefined) {
    const value = Number.parseInt(octal, 8);
    if (value > 0xff) throw invalid();
    return Uint8Array.of(value);
  }
  const rune = Number.parseInt(short ?? long ?? '', 16);
  if (!isRune(rune)) throw invalid();
  return utf8Encode(String.fromCodePoint(rune));
}

function invalid(): TextError {
  return new TextError('invalid syntax');
}
