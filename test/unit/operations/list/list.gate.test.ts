import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import {
  type ListEntry,
  listInParts,
  listKeys,
  listKubernetes,
  type ListOptions,
  treeOf,
} from '../../../../src/operations/list/index.ts';
import { countingIndex } from '../../../support/fakes/counting-index.ts';
import { bytes, text } from '../../../support/fakes/key-store.ts';

const all = { prefix: bytes(''), delimiter: bytes('/'), counts: true };
const shown = ({ name, isPrefix, keys }: ListEntry): string => `${text(name)}${isPrefix ? '*' : ''}=${keys}`;
const numbered = (prefix: string, length: number): string[] => Array.from({ length }, (_, n) => `${prefix}${1000 + n}`);

async function list(keys: readonly string[], options: Partial<ListOptions> = {}, lister = listKeys) {
  const index = countingIndex(keys);
  const read = vi.fn<typeof index.read>(index.read);
  const names: string[] = [];
  for await (const { entries } of lister(read, { ...all, ...options })) names.push(...entries.map(shown));
  return { names, cost: index.cost, requests: read.mock.calls.flat() };
}

describe('listKeys', () => {
  it.each<[Partial<ListOptions>, string]>([
    [{}, 'a=1 a/*=3 b/=1'],
    [{ counts: false }, 'a=undefined a/*=undefined b/=undefined'],
    [{ prefix: bytes('a/') }, 'a/=1 a/x/*=2'],
    [{ depth: 2 }, 'a=1 a/=1 a/x/*=2 b/=1'],
    [{ depth: Number.POSITIVE_INFINITY }, 'a=1 a/=1 a/x/1=1 a/x/2=1 b/=1'],
    [{ prefix: bytes('z') }, ''],
  ])('listKeys lists a few keys with one request (%#)', async (options, expected) => {
    const { names, requests } = await list(['a', 'a/', 'a/x/1', 'a/x/2', 'b/'], options);
    expect(names.join(' ')).toBe(expected);
    expect(requests).toMatchObject([{ keys_only: true }]);
  });

  it.each([true, false])(
    'listKeys does not download every key under a large prefix, and reads at a single revision (with counts: %s)',
    async (counts) => {
      const folders = ['f1/', 'f2/', 'f3/', 'f4/'];
      const { names, cost, requests } = await list([...folders.flatMap((name) => numbered(name, 1500)), 'f3', 'f30'], {
        counts,
      });
      const expected = 'f1/*=1500 f2/*=1500 f3=1 f3/*=1500 f30=1 f4/*=1500';
      expect(names.join(' ')).toBe(counts ? expected : expected.replaceAll(/=\d+/g, '=undefined'));
      expect(cost.sent).toBeLessThan(800);
      expect(cost.walked).toBeLessThan(16_000);
      expect(new Set(requests.slice(1).map(({ revision }) => revision))).toEqual(new Set([1n]));
    },
  );

  it.each([
    ['b/1', 'b/*'],
    ['c', 'b/'],
  ])(
    'listKeys decides correctly whether the last entry of a page is a key or a prefix (next key: %s)',
    async (next, name) => {
      const { names } = await list([...numbered('a/', 4), 'b/', next], { counts: false });
      expect(names[1]).toBe(`${name}=undefined`);
    },
  );

  it('listKeys uses a larger page size after a page that contains no nested keys', async () => {
    const { names, requests } = await list(numbered('k', 300), { revision: 7n });
    expect(names).toEqual(numbered('k', 300).map((name) => `${name}=1`));
    expect(requests).toMatchObject([
      { limit: 5n, revision: 7n },
      { key: Buffer.from('k1004'), revision: 7n },
      { limit: 80n, revision: 7n },
      { key: Buffer.from('k1084'), revision: 7n },
      { limit: 1360n, revision: 7n, range_end: bytes('\0') },
    ]);
  });

  it('listKeys stops after a prefix of 0xff bytes, the highest possible prefix', async () => {
    expect((await list(numbered('\xff', 130), { delimiter: bytes('\xff') })).names).toEqual(['\xff*=130']);
  });
});

describe('listInParts', () => {
  it('listInParts returns the same entries as listKeys', async () => {
    const name = fc.string({ unit: fc.constantFrom('/', '0', 'a', 'b', 'z', '{', '\xff'), maxLength: 3 });
    const groups = fc.array(fc.tuple(name, fc.constantFrom(0, 1, 127, 128, 129, 300)), { maxLength: 12 });
    const property = fc.property(groups, name, fc.boolean(), async (sizes, prefix, counts) => {
      const keys = sizes.flatMap(([each, size]) => [each, `${each}/`, ...numbered(`${each}/`, size)].filter(Boolean));
      const options = { prefix: bytes(prefix.slice(0, 1)), counts };
      expect((await list(keys, options, listInParts)).names).toEqual((await list(keys, options)).names);
    });
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });

  it('listInParts avoids having the server count the same keys repeatedly, and reads at a single revision', async () => {
    const folders = ['events/', 'leases/', 'pods/', 'secrets/', 'services/'];
    const keys = folders.flatMap((name) => numbered(name, 6000));
    const { names, cost, requests } = await list(keys, {}, listInParts);
    expect(names).toEqual(folders.map((name) => `${name}*=6000`));
    expect(cost.walked).toBe(36_000);
    expect(new Set(requests.slice(1).map(({ revision }) => revision))).toEqual(new Set([1n]));
  });

  it('listInParts yields nothing if access to a later part is denied', async () => {
    const { read } = countingIndex(['a', 'z']);
    const denying: typeof read = (request) =>
      text(request.key!) === 'z' ? Promise.reject(new Error('denied')) : read(request);
    await expect(listInParts(denying, all).next()).rejects.toThrow('denied');
  });
});

/** The entries of a tree, found in the plainest way. */
function expectedTree(
  keys: readonly string[],
  prefix: string,
  depth: number,
  above: readonly boolean[] = [],
): string[] {
  const nameOf = (key: string): string => key.slice(0, key.indexOf('/', prefix.length) + 1) || key;
  return [...new Set(keys.map(nameOf))].flatMap((name, at, names) => {
    const below = keys.filter((key) => nameOf(key) === name);
    const [isPrefix, isLast] = [below.some((key) => key !== name), [...above, at === names.length - 1]];
    const line = `${name}${isPrefix ? '*' : ''}=${below.length} ${prefix.length} ${isLast.join()}`;
    return [line, ...(isPrefix && depth > 1 ? expectedTree(below, name, depth - 1, isLast) : [])];
  });
}

it('a tree has every name with its number of keys and its place, for any keys and depth', async () => {
  const name = fc.string({ unit: fc.constantFrom('/', '/', '0', 'a', '\0', '\xff'), minLength: 1, maxLength: 5 });
  const groups = fc.array(fc.tuple(name, fc.constantFrom(0, 0, 1, 4, 5, 40)), { maxLength: 25, size: 'max' });
  const property = fc.property(groups, fc.constantFrom(1, 2, 3, Infinity), async (sizes, depth) => {
    const { read, sorted } = countingIndex(sizes.flatMap(([each, size]) => [each, ...numbered(each, size)]));
    async function* entries() {
      for await (const page of listInParts(read, { ...all, depth })) yield* page.entries;
    }
    const lines: string[] = [];
    for await (const entry of treeOf(entries(), { ...all, depth }))
      lines.push(`${shown(entry)} ${entry.parentLength} ${entry.isLast.join()}`);
    expect(lines).toEqual(expectedTree(sorted, '', depth));
  });
  await fc.assert(property);
});

it.each([
  [4, 120, 100_000, { requests: 10, loadedShare: 0.1 }],
  [60, 50, 1_000_000, { requests: 70, loadedShare: 0.15 }],
  [3000, 3, 20, { requests: 20, loadedShare: 1.1 }],
  [300, 60, 20, { requests: 40, loadedShare: 1.1 }],
])('listing %i folders of %i values with %i bytes stays below %j', async (folders, keys, size, most) => {
  const { read, cost } = countingIndex(
    numbered('f', folders).flatMap((name) => numbered(`${name}/`, keys)),
    () => size,
  );
  let names = 0;
  for await (const { entries } of listKeys(read, { ...all, counts: false })) names += entries.length;
  expect(names).toBe(folders);
  expect(cost.requests).toBeLessThan(most.requests);
  expect(cost.loadedBytes / (folders * keys * size)).toBeLessThan(most.loadedShare);
});

it('listKubernetes counts the objects in each namespace', async () => {
  const index = countingIndex(['/registry/pods/shop/a', '/registry/secrets/db/a', '/registry/secrets/shop/a', 'x']);
  const read = vi.fn<typeof index.read>(index.read);
  const names: string[] = [];
  for await (const entry of listKubernetes(read, { ...all, revision: 5n }, 'namespace')) names.push(shown(entry));
  expect(names).toEqual(['db*=1', 'shop*=2']);
  expect(read.mock.calls.flat()).toMatchObject([{ keys_only: true, revision: 5n }]);
});
