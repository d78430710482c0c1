const units = ['kB', 'MB', 'GB', 'TB', 'PB', 'EB'];

// go-humanize chooses the unit by dividing logarithms. Because of rounding errors, it switches to the next unit
// slightly too early, and this factor reproduces that: 999,999,999,999,996 bytes are `1.0 PB`, and one byte less is
// `1000 TB`.
const nearlyOne = 1 - 4.9e-15;

/**
 * Formats a size like go-humanize's Bytes: `512 B`, `20 kB`, `2.1 MB`. Units are powers of 1000.
 * @param bytes zero or more, within 64 bits
 */
export function formatSize(bytes: bigint | number): string {
  const size = Number(bytes);
  if (size < 10) return `${size} B`;
  let unit = 'B';
  let unitBytes = 1;
  for (const larger of units) {
    if (size / (unitBytes * 1000) < nearlyOne) break;
    unitBytes *= 1000;
    unit = larger;
  }
  const tenths = Math.floor((size / unitBytes) * 10 + 0.5);
  return `${tenths < 100 ? (tenths / 10).toFixed(1) : roundHalfToEven(tenths / 10)} ${unit}`;
}

function roundHalfToEven(value: number): number {
  const whole = Math.round(value);
  return value % 1 === 0.5 && whole % 2 === 1 ? whole - 1 : whole;
}

const decimalFactors: Readonly<Record<string, bigint>> = {
  '': 1n,
  k: 1000n,
  m: 1000n ** 2n,
  g: 1000n ** 3n,
  t: 1000n ** 4n,
};
const binaryFactors: Readonly<Record<string, bigint>> = { k: 1n << 10n, m: 1n << 20n, g: 1n << 30n, t: 1n << 40n };

/**
 * Parses a size such as `512`, `100MB`, `100MiB` or Kubernetes' `100Mi` into bytes. Returns undefined if the text is
 * not a size.
 */
export function parseSize(text: string): bigint | undefined {
  const [, whole, fraction = '', unit = '', binary] = /^(\d+)(?:\.(\d{1,9}))?\s*([kmgt]?)(i?)b?$/i.exec(text) ?? [];
  const factors = binary ? binaryFactors : decimalFactors;
  const factor = factors[unit.toLowerCase()];
  if (whole === undefined || factor === undefined) return undefined;
  return (BigInt(whole + fraction) * factor) / 10n ** BigInt(fraction.length);
}
