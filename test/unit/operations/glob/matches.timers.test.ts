import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { parseGlob } from '../../../../src/operations/glob/index.ts';
import { readMatches } from '../../../../src/operations/list/index.ts';
import { countingIndex } from '../../../support/fakes/counting-index.ts';
import { bytes, text } from '../../../support/fakes/key-store.ts';

// On a busy machine, the real clock would make the server seem distant.
beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

const numbered = (prefix: string, length: number): string[] => Array.from({ length }, (_, n) => `${prefix}${1000 + n}`);

/** Compares the matches and their values with a test of every key, and returns the server's cost. */
async function checkMatches(
  keys: readonly string[],
  pattern: string,
  sizeOf: (key: string) => number,
  values = Infinity,
) {
  const { read, sorted, cost } = countingIndex(keys, sizeOf);
  const glob = parseGlob(pattern);
  const found: string[] = [];
  for await (const { kvs } of readMatches(read, glob, { values }))
    for (const { key, value } of kvs) found.push(`${text(key)}=${found.length < values && value.length}`);
  expect(found).toEqual(
    sorted.filter((key) => glob.matches(bytes(key))).map((key, n) => `${key}=${n < values && sizeOf(key)}`),
  );
  return cost;
}

it('skipping loses no match and no value, for any pattern and keys', async () => {
  const key = fc.string({
    unit: fc.constantFrom('/', '/', 'a', 'b', '\xc3\xa9', '\xff', '\0'),
    minLength: 1,
    maxLength: 5,
  });
  const pattern = fc.string({
    unit: fc.constantFrom('/', '*/', 'a', 'b', 'é', '*', '*', '?', '**', '\\'),
    minLength: 1,
    maxLength: 4,
  });
  const keys = fc.array(key, { maxLength: 200, size: 'max' });
  const property = fc.property(
    keys,
    pattern,
    fc.constantFrom(1, 9000),
    fc.constantFrom(0, 3, Infinity),
    async (names, glob, size, values) => {
      await checkMatches(names, glob, ({ length }) => length * size, values);
    },
  );
  await fc.assert(property, { numRuns: 200 });
});

it.each(['/s/*/port', '/s/**/port', '/s/*7/p*'])(
  '%s needs no request for each of many small folders',
  async (pattern) => {
    const keys = numbered('/s/', 2000).flatMap((folder) => ['a', 'host', 'port'].map((leaf) => `${folder}/${leaf}`));
    const { requests, loadedBytes } = await checkMatches(keys, pattern, () => 20);
    expect(requests).toBeLessThan(40);
    expect(loadedBytes / (20 * keys.length)).toBeLessThan(1.3);
  },
);

it.each(['/r/*/shop/*', '/r/*/*op/*', '/r/*/s**', '/r/*'])(
  '%s skips the large folders that cannot match',
  async (pattern) => {
    const keys = ['/r/events', '/r/pods', '/r/secrets'].flatMap((kind) => [
      ...numbered(`${kind}/db/`, 2000),
      ...numbered(`${kind}/shop/`, 10),
      ...numbered(`${kind}/web/`, 2000),
    ]);
    const { requests, sent } = await checkMatches(keys, pattern, () => 1000);
    expect(requests).toBeLessThan(50);
    expect(sent).toBeLessThan(keys.length / 5);
  },
);

it('large values between rare matches are not sent', async () => {
  expect((await checkMatches(numbered('/k', 300), '/k*7', () => 100_000)).builtBytes).toBeLessThan(40 * 100_000);
});
