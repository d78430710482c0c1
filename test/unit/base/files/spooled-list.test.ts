import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Spool } from '../../../../src/base/files/spool.ts';
import { type Packing, SpooledList } from '../../../../src/base/files/spooled-list.ts';
import { MadeUpMachine } from '../../../support/fakes/temporary-space.ts';

interface Item {
  readonly text: string | undefined;
  readonly rank: bigint;
}

const packing: Packing<Item> = {
  pack: ({ text, rank }) => ({ bytes: [text === undefined ? undefined : Buffer.from(text)], numbers: [rank] }),
  unpack(fields) {
    const bytes = fields.optionalBytes();
    return { text: bytes && Buffer.from(bytes).toString(), rank: fields.number() };
  },
};

const item = fc
  .tuple(
    fc.constantFrom(undefined, 0, 1, 7000, 8000, 70_000),
    fc.constantFrom('a', 'b', 'c'),
    fc.constantFrom(-(2n ** 63n), -(2n ** 31n), -1n, 0n, 1n, 2n ** 31n, 2n ** 32n, 2n ** 63n - 1n),
  )
  .map(([length, letter, rank]): Item => ({ text: length === undefined ? undefined : letter.repeat(length), rank }));

const isKept = ({ rank }: Item): boolean => rank !== 1n;

it('two spooled lists that share one temporary file can be read, sorted and sliced like arrays', async () => {
  const property = fc.property(
    fc.array(item, { maxLength: 60, size: 'max' }),
    fc.constantFrom(0, 100_000, Infinity),
    (items, memoryBytes) => {
      const spool = new Spool({ space: new MadeUpMachine().space, memoryBytes });
      const [own, other] = [new SpooledList(packing, spool), new SpooledList(packing, spool)];
      for (const each of items) {
        own.push(each);
        other.push({ text: 'x'.repeat(5000), rank: 5n });
      }
      const list = own.items();
      const sorted = items.toSorted((a, b) => Number(a.rank - b.rank));
      expect(Array.from(list)).toEqual(items);
      expect([list.at(-1), list.at(items.length)]).toEqual([undefined, undefined]);
      const view = list
        .sortedByInt64(({ rank }) => rank)
        .filter(isKept)
        .slice(2, 30);
      expect(Array.from(view.map(({ text }) => text))).toEqual(
        sorted
          .filter(isKept)
          .slice(2, 30)
          .map(({ text }) => text),
      );
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

it('a spooled list writes the items that exceed its memory limit to a file', () => {
  const spool = new Spool({ space: new MadeUpMachine().space, memoryBytes: 100_000, maxMemoryBytes: 100_000 });
  const list = new SpooledList(packing, spool);
  for (let rank = 0n; rank < 5000n; rank++) list.push({ text: 'x'.repeat(200), rank });
  expect(spool.length).toBeGreaterThan(10);
  expect(list.items().at(2500)?.rank).toBe(2500n);
});

it('the bytes that were read from a spooled list stay valid while more items are pushed', () => {
  const views: Packing<Uint8Array> = { pack: (bytes) => ({ bytes: [bytes], numbers: [] }), unpack: (at) => at.bytes() };
  const list = new SpooledList(views, new Spool({ space: new MadeUpMachine().space, memoryBytes: 0 }));
  list.push(Uint8Array.of(1, 2, 3));
  const first = list.items().at(0);
  for (let count = 0; count < 40; count++) list.push(new Uint8Array(5000));
  expect(first).toEqual(Uint8Array.of(1, 2, 3));
});
