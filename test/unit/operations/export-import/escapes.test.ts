import { expect, it } from 'vitest';
import { escapeUnsafe } from '../../../../src/operations/export-import/index.ts';

it('an export has text in UTF-8, except on Windows', () => {
  expect([false, true].map((isWindows) => escapeUnsafe('"商😀"', isWindows))).toEqual([
    '"商😀"',
    '"\\u5546\\ud83d\\ude00"',
  ]);
});

it.each(['0085', '009b', '2028', '202e', 'feff', 'fffd'])('an export escapes U+%s on every system', (code) => {
  expect(escapeUnsafe(String.fromCodePoint(Number.parseInt(code, 16)), false)).toBe(`\\u${code}`);
});
