import { expect, it } from 'vitest';
import { maxOf, minOf, pushAll } from '../../../../src/base/collections/long-lists.ts';
import { widthOf } from '../../../../src/cli/printers/shorten.ts';

const numbers = Array.from({ length: 600_000 }, (_, n) => n + 1);

it('a list that is too long for the arguments of a call can be appended and compared', () => {
  const list = [7];
  pushAll(list, numbers);
  expect([list.length, minOf(list), maxOf(list)]).toEqual([600_001, 1, 600_000]);
});

it('the width of a column is found for any number of rows', () => {
  expect(widthOf(numbers.map(String))).toBe(6);
});
