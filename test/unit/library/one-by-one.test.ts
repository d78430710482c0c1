import { describe, expect, it } from 'vitest';
import { OneByOne } from '../../../src/library/one-by-one.ts';

async function* lists(...all: readonly (readonly number[])[]): AsyncGenerator<readonly number[], undefined, undefined> {
  for (const list of all) {
    await Promise.resolve();
    yield list;
  }
}

const tenfold = (item: number): number => {
  if (item === 13) throw new Error('13 is refused');
  return item * 10;
};

describe('items of lists', () => {
  it('come in order', async () => {
    const items: number[] = [];
    for await (const item of new OneByOne(lists([1, 2], [], [3]), tenfold)) items.push(item);
    expect(items).toEqual([10, 20, 30]);
  });

  it('come in order to calls that do not wait for each other', async () => {
    const all = new OneByOne(lists([1, 2], [3]), tenfold);
    const results = await Promise.all([all.next(), all.next(), all.next(), all.next()]);
    expect(results.map(({ value }) => value)).toEqual([10, 20, 30, undefined]);
  });

  it('end with one that cannot be made, after those before it', async () => {
    const all = new OneByOne(lists([1, 13, 2]), tenfold);
    expect(await all.next()).toEqual({ done: false, value: 10 });
    await expect(all.next()).rejects.toThrow('13 is refused');
    expect(await all.next()).toEqual({ done: true, value: undefined });
  });

  it('end when the reader leaves, also while it waits', async () => {
    const all = new OneByOne(lists([1, 2], [3]), tenfold);
    const pending = all.next();
    await all.return();
    await pending;
    expect(await all.next()).toEqual({ done: true, value: undefined });
  });
});
