import { assert } from '../assert.ts';
import { quote } from './quote.ts';
import { TextError } from '../text/text-error.ts';

/** The limits of Go's 64-bit integers. */
export const maxInt64 = 0x7fff_ffff_ffff_ffffn;
export const minInt64 = -0x8000_0000_0000_0000n;
export const maxUint64 = 0xffff_ffff_ffff_ffffn;

type Fault = 'invalid syntax' | 'value out of range';

/**
 * Go's strconv.ParseInt for 64 bits. With base 0, the prefix of the text (`0x`, `0o`, `0b`, `0`) selects the base, and
 * underscores may separate digits.
 * @throws {TextError} `strconv.ParseInt: parsing "zz": invalid syntax` or `…: value out of range`
 */
export function parseInt64(text: string, base = 10): bigint {
  const isNegative = text.startsWith('-');
  const unsigned = isNegative || text.startsWith('+') ? text.slice(1) : text;
  const limit = isNegative ? -minInt64 : maxInt64;
  const magnitude = parseMagnitude(unsigned, base);
  if (typeof magnitude === 'string') throw new NumberError('ParseInt', text, magnitude);
  if (magnitude > limit) throw new NumberError('ParseInt', text, 'value out of range');
  return isNegative ? -magnitude : magnitude;
}

/**
 * Go's strconv.ParseUint for 64 bits; no sign is allowed.
 * @throws {TextError} as {@link parseInt64}, with `ParseUint`
 */
export function parseUint64(text: string, base = 10): bigint {
  const magnitude = parseMagnitude(text, base);
  if (typeof magnitude === 'string') throw new NumberError('ParseUint', text, magnitude);
  return magnitude;
}

/**
 * Go's strconv.ParseBool: 1, t, T, true, TRUE, True and their opposites.
 * @throws {TextError} `strconv.ParseBool: parsing "maybe": invalid syntax`
 */
export function parseBool(text: string): boolean {
  if (/^(1|t|T|true|TRUE|True)$/.test(text)) return true;
  if (/^(0|f|F|false|FALSE|False)$/.test(text)) return false;
  throw new NumberError('ParseBool', text, 'invalid syntax');
}

/**
 * Reads the digits one by one to report the same error as Go, which stops at the first problem. If the value overflows
 * before an invalid digit, the error is "value out of range".
 */
function parseMagnitude(text: string, base: number): bigint | Fault {
  assert(base === 0 || (base >= 2 && base <= 36), `base ${base} is neither 0 nor 2 to 36`);
  if (text === '') return 'invalid syntax';
  const [digits, radix] = base === 0 ? splitPrefix(text) : [text, base];
  const step = BigInt(radix);
  let value = 0n;
  for (const character of digits) {
    if (character === '_' && base === 0) continue;
    const digit = /^[0-9a-zA-Z]$/.test(character) ? Number.parseInt(character, 36) : radix;
    if (digit >= radix) return 'invalid syntax';
    value = value * step + BigInt(digit);
    if (value > maxUint64) return 'value out of range';
  }
  return text.includes('_') && !hasValidUnderscores(text) ? 'invalid syntax' : value;
}

function splitPrefix(text: string): [digits: string, radix: number] {
  if (!text.startsWith('0')) return [text, 10];
  const radix = { b: 2, o: 8, x: 16 }[text[1]?.toLowerCase() ?? ''];
  return radix !== undefined && text.length >= 3 ? [text.slice(2), radix] : [text.slice(1), 8];
}

/** Every underscore must follow a digit or the base prefix and precede a digit. */
function hasValidUnderscores(text: string): boolean {
  const digits = text.replace(/^0[box]/i, '0');
  return !digits.startsWith('_') && !digits.endsWith('_') && !digits.includes('__');
}

/** Go's strconv.NumError. */
export class NumberError extends TextError {
  readonly fault: Fault;

  constructor(fn: string, text: string, fault: Fault) {
    super(`strconv.${fn}: parsing ${quote(text)}: ${fault}`);
    this.fault = fault;
  }
}
