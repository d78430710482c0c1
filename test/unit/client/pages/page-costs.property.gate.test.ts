import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { allKeys } from '../../../../src/base/index.ts';
import { UnfinishedResponse } from '../../../../src/client/pages/packed-call.ts';
import { type ReadRange, readPages, retriedPage, usualSize } from '../../../../src/client/pages/pages.ts';
import { countingIndex } from '../../../support/fakes/counting-index.ts';

const largePages = { keys: 500_000, bytes: 32 * 1024 * 1024 };
const pageSizes = fc.constantFrom(usualSize, largePages);
const repeated = (length: number, size: number): number[] => Array.from({ length }, () => size);
const anySizes = fc
  .array(fc.tuple(fc.constantFrom(1, 7, 60, 400, 2000), fc.constantFrom(0, 100, 5000, 200_000, 1_500_000)), {
    minLength: 1,
    maxLength: 6,
  })
  .map((runs) => runs.flatMap(([length, size]) => repeated(length, size)));
const step = [...repeated(6000, 100), ...repeated(200, 1_000_000)];

/** Reads all values, and compares the bytes that the server loads and encodes with the bytes for a single request. */
async function costOf(
  sizes: readonly number[],
  size = usualSize,
  maxBytes = Infinity,
  wrap = (read: ReadRange) => read,
) {
  const index = countingIndex(
    sizes.map((_, n) => String(n).padStart(5, '0')),
    (key) => sizes[Number(key)]!,
    maxBytes,
  );
  const keys: string[] = [];
  for await (const kvs of (await readPages(wrap(index.read), allKeys(), size)).pages)
    for (const { key } of kvs) keys.push(String(key));
  expect(keys.join() === index.sorted.join()).toBe(true);
  // A single large value may be the one that etcd loads beyond a page.
  const once = sizes.reduce((sum, bytes) => sum + 2 * bytes + 5, 3_000_000);
  return { ratio: (index.cost.loadedBytes + index.cost.builtBytes) / once, requests: index.cost.requests };
}

it('pages cost the server at most 1.2 times as much as a single request, for any order of sizes', async () => {
  const property = fc.property(anySizes, pageSizes, async (sizes, size) => {
    expect((await costOf(sizes, size)).ratio).toBeLessThan(1.2);
  });
  await fc.assert(property, { numRuns: 40 });
});

it('with a limit on responses, the server builds a value at most a few times, for any order of sizes', async () => {
  const property = fc.property(anySizes, pageSizes, fc.constantFrom(2e6, 8e6, 64e6), async (sizes, size, max) => {
    expect((await costOf(sizes, size, max)).ratio).toBeLessThan(3.6);
  });
  await fc.assert(property, { numRuns: 40 });
});

it('after a refusal, values of one size are still read in pages that suit the limit', async () => {
  expect((await costOf(repeated(10_000, 1000), largePages, 2e6)).requests).toBeLessThan(40);
});

it.each<[string, (read: ReadRange) => ReadRange]>([
  ['the reader has retried it with fewer keys', (read) => (page) => read(page).catch(() => read(retriedPage(page)))],
  [
    'it did not arrive in time',
    (read) => (page) => read(page).catch(() => Promise.reject(new UnfinishedResponse('rpc', 'late', { code: 4 }))),
  ],
  [
    'its refusal was wrapped in another error',
    (read) => (page) => read(page).catch((cause: Error) => Promise.reject(new Error(cause.message, { cause }))),
  ],
])('a large page is not requested again after %s', async (_what, wrap) => {
  expect((await costOf(step, usualSize, 50e6, wrap)).ratio).toBeLessThan(2.2);
});
