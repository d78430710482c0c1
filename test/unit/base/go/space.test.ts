import { expect, it } from 'vitest';
import { scanWord, trimSpace } from '../../../../src/base/go/space.ts';

it("trimSpace removes exactly Unicode's white space, as Go does", () => {
  const characters = [...Array.from({ length: 0x3100 }, (_, code) => String.fromCharCode(code)), '\ufeff'];
  expect(characters.filter((each) => trimSpace(`${each}a${each}`) === 'a')).toEqual(
    characters.filter((each) => /\p{White_Space}/u.test(each)),
  );
});

it('trimSpace returns an empty text for a text of spaces', () => {
  expect(['', ' \u3000\u0085'].map(trimSpace)).toEqual(['', '']);
});

it('scanWord ends a word at U+0085, but not at U+FEFF', () => {
  expect(scanWord('\u00a0a\ufeffb\u0085c')).toBe('a\ufeffb');
});
