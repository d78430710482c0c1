import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { List } from '../../../../src/base/collections/list.ts';

it('a list that is sorted in runs keeps the order of equal items, for any length of the runs', async () => {
  const ranks = fc.array(fc.constantFrom('', 'a', 'ab', 'b', '\xff'), { maxLength: 60, size: 'max' });
  await fc.assert(
    fc.property(ranks, fc.integer({ min: 1, max: 70 }), (texts, runItems) => {
      const items = texts.map((rank, at) => ({ rank, at }));
      const sorted = List.of(items)
        .slice(1)
        .sortedByText(({ rank }) => rank, runItems);
      expect([...sorted]).toEqual(
        items.slice(1).sort((a, b) => Buffer.compare(Buffer.from(a.rank), Buffer.from(b.rank))),
      );
    }),
  );
});
