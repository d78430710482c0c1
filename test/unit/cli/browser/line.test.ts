import { expect, it } from 'vitest';
import { paint, span, wrapLine } from '../../../../src/cli/browser/line.ts';

const rowsOf = (text: string, width: number): string[] =>
  Array.from(wrapLine([span(text)], width), (row) => row.map((each) => each.text).join(''));

const [FLAG, FAMILY, HEART] = ['\u{1f1e9}\u{1f1ea}', '\u{1f468}\u200d\u{1f469}\u200d\u{1f467}', '\u2764\ufe0f'];

it.each([FLAG, FAMILY, HEART])('a row takes %s whole, as a character of two columns', (character) => {
  expect(rowsOf(`a${character}${character}b`, 4)).toEqual([`a${character}`, `${character}b`]);
  expect(paint([span(`ab${character}c`)], 4, false)).toBe('ab…');
});

it('an accent stays in the row of its letter', () => {
  expect(rowsOf('abe\u0301c', 3)).toEqual(['abe\u0301', 'c']);
});
