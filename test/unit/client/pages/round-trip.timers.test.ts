import { afterEach, expect, it, vi } from 'vitest';
import { type ReadRange, readPages } from '../../../../src/client/pages/pages.ts';
import { listInParts } from '../../../../src/operations/list/index.ts';
import { countingIndex } from '../../../support/fakes/counting-index.ts';
import { bytes } from '../../../support/fakes/key-store.ts';

afterEach(() => void vi.useRealTimers());

const KEYS = 50_000;
const value = new Uint8Array(1000);
const index = () => countingIndex(Array.from({ length: KEYS }, (_, n) => `/folder-${10 + (n % 20)}/key-${n}`));

/** Reads all keys on a fake clock, and returns the number of keys in each page. */
async function pageSizes(roundTripMs: number, keysPerMs: number): Promise<number[]> {
  vi.useFakeTimers({ toFake: ['performance'] });
  const { read } = index();
  const distant: ReadRange = async (request) => {
    const response = await read(request);
    vi.advanceTimersByTime(roundTripMs + response.kvs.length / keysPerMs);
    return { ...response, kvs: response.kvs.map((kv) => ({ ...kv, value })) };
  };
  const sizes: number[] = [];
  for await (const kvs of (await readPages(distant, { key: bytes('/'), range_end: bytes('0') })).pages)
    sizes.push(kvs.length);
  expect(sizes.reduce((sum, size) => sum + size)).toBe(KEYS);
  return sizes;
}

it('the page size of a range read grows to 4 MB if the server has a high latency', async () => {
  const sizes = await pageSizes(40, 100);
  expect(sizes.length).toBeLessThanOrEqual(17);
  expect(Math.max(...sizes)).toBeLessThan(4000);
});

it.each([
  ['a near server', 1, 100],
  ['a slow link', 40, 0.5],
])('the page size of a range read stays at 1 MiB with %s', async (_what, roundTripMs, keysPerMs) => {
  expect(Math.max(...(await pageSizes(roundTripMs, keysPerMs)))).toBeLessThan(1049);
});

it('listing folders on a high-latency server reads all keys of small folders, which saves a request per folder', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const { read } = index();
  let requests = 0;
  const distant: ReadRange = (request) => {
    if (Buffer.from(request.key!).toString().startsWith('/f')) requests++;
    vi.advanceTimersByTime(40);
    return read(request);
  };
  const counts: (number | undefined)[] = [];
  for await (const { entries } of listInParts(distant, { prefix: bytes('/'), delimiter: bytes('/'), counts: true }))
    counts.push(...entries.map(({ keys }) => keys));
  expect(counts).toEqual(Array.from({ length: 20 }, () => 2500));
  expect(requests).toBeLessThanOrEqual(7);
});
