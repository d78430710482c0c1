/** Compares what a command printed with what a page shows. */

/** Patterns for text that differs between runs, with their replacements. They are applied in this order. */
const VARYING: readonly (readonly [RegExp, string])[] = [
  // The last digits of an ID in front of a date are not a year.
  [
    /(?<![\da-f])\d{4}-?\d\d-?\d\d(?:[T _-]\d\d[:-]?\d\d(?:[:-]?\d\d(?:\.\d+)?)?Z?)|\d{4}-\d\d-\d\d|\d\d:\d\d:\d\d/g,
    '<time>',
  ],
  [/\b(?:localhost|\d+(?:\.\d+){3}):\d+/g, '<address>'],
  [/\b(?:\d+(?:\.\d+)? ?(?:ns|µs|ms|s|m|h))+\b/g, '<duration>'],
  [/\b\d+(?:\.\d+)? ?(?:[kKMGT]i?)?B\b/g, '<size>'],
  [/\b\d+(?:\.\d+)?%/g, '<percentage>'],
  [/\b(?:[\da-f]{12,}|(?=[a-f]*\d)[\da-f]{6,})\b/g, '<id>'],
  // The width of a table column depends on its values, so shorten all table borders.
  [/([─-])\1{2,}/g, '$1$1$1'],
  [/(?<=\S) +/g, ' '],
  [/ +$/gm, ''],
];

export const normalized = (text: string): string =>
  `${VARYING.reduce((result, [pattern, name]) => result.replaceAll(pattern, name), text).trimEnd()}\n`;

const escaped = (text: string): string => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);

/** In `shown`, `…` matches any text within a line. On a line of its own, it matches any number of lines. */
export function isShown(printed: string, shown: string): boolean {
  const lines = normalized(shown).split('\n').slice(0, -1);
  const patterns = lines.map((line) =>
    line.trim() === '…' ? '(?:.*\n)*' : `${line.split('…').map(escaped).join('.*')}\n`,
  );
  return new RegExp(`^${patterns.join('')}$`).test(normalized(printed));
}
