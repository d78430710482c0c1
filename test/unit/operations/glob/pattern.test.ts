import { expect, it } from 'vitest';
import { rangeContains, rawText, rawTextBytes } from '../../../../src/base/index.ts';
import { parseGlob } from '../../../../src/operations/glob/index.ts';

it.each([
  ['/a/*', ['/a/', '/a/b', '/a/.b', '/a/b\nc'], ['/a', '/a/b/', '/a/b/c', 'x/a/b']],
  ['/a/?', ['/a/b', '/a/ä', '/a/😀', '/a/\udcff', '/a/\n'], ['/a/', '/a//', '/a/bc']],
  ['/a/**', ['/a/', '/a/b/c', '/a/\n/'], ['/a']],
  ['/a/**/b', ['/a/b', '/a/x/b', '/a/x/y/b', '/a//b'], ['/a/xb', '/a/b/c']],
  ['**/b', ['b', '/b', 'a/b'], ['ab']],
  ['/a**/b', ['/a/b', '/ax/y/b'], ['/ab']],
  ['/a/***b', ['/a/b', '/a/x/yb'], ['/a/c']],
  ['/a/../*', ['/a/../b'], ['/b', '/a/xy/b']],
  ['\\*\\?\\\\*', ['*?\\', '*?\\a'], ['a?\\', '*a\\']],
  ['a\\', ['a\\'], ['a']],
  ['[ab]{c,d}(e|f)+$^\n*', ['[ab]{c,d}(e|f)+$^\n'], ['ace']],
  ['*\udc80', ['a\udc80'], ['a\udc81', 'a\ufffd', '💀']],
  ['😀?', ['😀a'], ['😁a']],
])('the pattern %j matches %j, but not %j', (pattern, matching, others) => {
  const { matches, range } = parseGlob(pattern);
  expect([...matching, ...others].filter((key) => matches(rawTextBytes(key)))).toEqual(matching);
  expect(matching.filter((key) => !rangeContains(range, rawTextBytes(key)))).toEqual([]);
});

it.each([
  ['/a/b*/c', '/a/b', '/a/c'],
  ['/a\\*?', '/a*', '/a+'],
  ['*', '\0', '\0'],
  ['/a/b', '/a/b', ''],
])('the pattern %j reads the range from %j to %j', (pattern, key, end) => {
  const { range } = parseGlob(pattern);
  expect([rawText(range.key), rawText(range.range_end)]).toEqual([key, end]);
});

it('a pattern with which a backtracking matcher would never end is answered', () => {
  expect(parseGlob(`${'**a'.repeat(40)}b?`).matches(rawTextBytes(`${'a'.repeat(10_000)}b`))).toBe(false);
});
