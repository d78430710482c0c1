const NUMBER = /^(-?)(?:0|([1-9]\d*))(?:\.(\d+))?(?:[eE]([+-]?\d+))?(?![-+.\w])/;

/** The maximum number of digits of a 64-bit integer. */
const MAX_DIGITS = 20;

/**
 * Parses an integer as protobuf's JSON mapping defines it, which includes `1e2` and `1.0`. Returns undefined if the text
 * is not an integer or is out of range.
 */
export function integerOf(text: string, least: bigint, most: bigint): bigint | undefined {
  const match = NUMBER.exec(text);
  if (match === null || text.trimEnd() !== text) return undefined;
  const [, sign = '', whole = '', decimals = '', power = '0'] = match;
  const fraction = decimals.replace(/0+$/, '');
  if (whole === '' && fraction === '') return 0n;
  const exponent = Number(power);
  // After the exponent has moved the decimal point, no digit except 0 may follow it.
  const digits = whole + fraction;
  const size = whole.length + exponent;
  if (size < 1 || size > MAX_DIGITS || /[1-9]/.test(digits.slice(size))) return undefined;
  const integer = BigInt(sign + digits.slice(0, size).padEnd(size, '0'));
  return integer < least || integer > most ? undefined : integer;
}
