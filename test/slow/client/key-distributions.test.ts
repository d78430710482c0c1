import { describe, expect, it } from 'vitest';
import { readPages } from '../../../src/client/pages/pages.ts';
import { listInParts, listKeys } from '../../../src/operations/list/index.ts';
import { countingIndex } from '../../support/fakes/counting-index.ts';
import { bytes, text } from '../../support/fakes/key-store.ts';
import { Random } from '../../support/random.ts';

const KEYS = 100_000;
const PAGE_KEYS = 1000;
const hex = (random: Random): string => random.below(2 ** 32).toString(16);
const named = (seed: number): string => hex(new Random(seed));

describe.each<[string, (n: number, random: Random) => string]>([
  ['numbers', (n) => `/k${n}`],
  ['hashes', (_, random) => `/${hex(random)}`],
  ['random bytes', (_, random) => `/${String.fromCodePoint(random.below(256), random.below(256), random.below(256))}`],
  [
    'extreme bytes',
    (_, random) => `/${Array.from({ length: random.below(40) }, () => random.pick(['\0', '\xff', '/'])).join('')}`,
  ],
  ['a long common prefix', (n) => `/${'\xff'.repeat(200)}${n}`],
  ['numbered folders', (n) => `/folder-${10 + (n % 20)}/${n}`],
  ['folders with long names', (n) => `/${named(n % 40)}-production/a-long-name-of-a-deployment-${n}`],
  ['folders of all sizes', (n, random) => `/${named(Math.floor(1 / (random.next() + 1e-3)))}/${n}`],
])('keys with %s are read efficiently', (_name, keyOf) => {
  const indexOf = () => {
    const random = new Random(1);
    return countingIndex(['.', '0', ...Array.from({ length: KEYS }, (_, n) => keyOf(n, random))]);
  };

  it('reading a range in pages returns all keys, without making the server count the same keys many times', async () => {
    const { read, sorted, cost } = indexOf();
    const found: string[] = [];
    const { pages } = await readPages(
      read,
      { key: bytes('/'), range_end: bytes('0') },
      { keys: PAGE_KEYS, bytes: 1e6 },
    );
    for await (const kvs of pages) found.push(...kvs.map(({ key }) => text(key)));
    expect(found.join() === sorted.slice(1, -1).join()).toBe(true);
    // If every page request extended to the end of the range, the server would count each key 50 times.
    expect(cost.walked / KEYS).toBeLessThan(10);
    expect(cost.requests).toBeLessThan((5 * KEYS) / PAGE_KEYS);
  });

  it.each([listKeys, listInParts])(
    'listing the folders under a prefix gives the exact number of keys in each folder (%#)',
    async (list) => {
      const { read, sorted, cost } = indexOf();
      const expected = new Map<string, number>();
      for (const key of sorted.slice(1, -1)) {
        const level = key.slice(0, key.indexOf('/', 1) + 1) || key;
        expected.set(level, (expected.get(level) ?? 0) + 1);
      }
      const found: string[] = [];
      for await (const { entries } of list(read, { prefix: bytes('/'), delimiter: bytes('/'), counts: true })) {
        found.push(...entries.map((entry) => `${text(entry.name)},${entry.keys}`));
      }
      expect(found.join() === [...expected].join()).toBe(true);
      expect(cost.walked / KEYS).toBeLessThan(10);
    },
  );
});
