import { describe, expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../../../src/base/time/virtual-clock.ts';
import type { Client } from '../../../../src/client/index.ts';
import { countSharedLevels } from '../../../../src/operations/usage/first-level.ts';
import {
  findLargestKeys,
  measureHistory,
  measureUsage,
  type Usage,
  type UsageOptions,
} from '../../../../src/operations/usage/index.ts';
import { TemporarySpace } from '../../../../src/base/files/temporary-space.ts';
import { TemporarySnapshots } from '../../../../src/operations/history/index.ts';
import { fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { bytes, denied, KeyStore, refusalOf, text } from '../../../support/fakes/key-store.ts';
import { databaseOf, withDigest } from '../../../support/offline/scratch.ts';
import { History } from '../../../support/offline/history.ts';

const all: UsageOptions = { prefix: bytes(''), by: 'prefix', depth: 1, delimiter: bytes('/') };
const shown = ({ rows, total }: Usage): string =>
  [...rows, ...(total ? [total] : [])]
    .map(({ name, ...numbers }) => [name ? text(name) || 'all' : 'none', ...Object.values(numbers)].join(' '))
    .join(', ');
/** Builds a store from a map of each key to the total size of its key and value. */
const storeOf = (sizes: Record<string, number>): KeyStore =>
  new KeyStore(Object.fromEntries(Object.entries(sizes).map(([key, size]) => [key, 'v'.repeat(size - key.length)])));
const ten = (prefix: string) => Object.fromEntries(Array.from({ length: 10 }, (_, n) => [`${prefix}${n}`, 10]));

describe('measureUsage', () => {
  it.each<[Record<string, number>, Partial<UsageOptions>, string]>([
    [{}, {}, 'all 0 0'],
    [ten('/s/'), {}, '/s/ 10 100, all 10 100'],
    [{ '/r/a/1': 10, '/r/b/1': 20, '/r/b/2': 20, z: 5 }, {}, '/r/b/ 2 40, /r/a/ 1 10, all 4 55'],
    [{ '/j/1': 11, '/j/s/1': 89 }, {}, '/j/ 2 100, all 2 100'],
    [{ '/j/1': 10, '/j/s/1': 90 }, {}, '/j/s/ 1 90, all 2 100'],
    [{ '/a/1': 50, '/b/c/d/1': 10 }, { depth: 2 }, '/a/ 1 50, /b/c/ 1 10, all 2 60'],
    [{ '/a/b/c/1': 10, z: 9 }, { prefix: bytes('/a/') }, '/a/b/ 1 10, /a/ 1 10'],
    [{ '/a/1': 10 }, { depth: 0 }, 'all 1 10'],
    [{ '/a/1': 10 }, { delimiter: bytes('') }, 'all 1 10'],
    [{ '\xff::1': 10, 'b::1': 9 }, { delimiter: bytes('::') }, '\xff:: 1 10, b:: 1 9, all 2 19'],
    [{ '/registry/pods/shop/a': 30, z: 9 }, { by: 'namespace' }, 'shop 1 30, none 1 9, all 2 39'],
  ])('measureUsage sums up keys with the sizes %j (%#)', async (sizes, options, usage) => {
    expect(shown(await measureUsage(storeOf(sizes).reading(), { ...all, ...options }))).toBe(usage);
  });

  it.each([
    [{ '/a/b/1': 9, '/c/1': 9 }, 1],
    [{ '/a/1': 9, 'b/1': 9 }, 0],
    [{ '/a/1': 9, ...ten('x') }, 0],
    [{ '/a/b/1': 9, x: 9 }, 3],
  ])('countSharedLevels counts the levels that all keys share (%#)', async (sizes, levels) => {
    expect(await countSharedLevels(storeOf(sizes).client.kv.range, bytes('/'))).toBe(levels);
  });

  it('measureUsage starts over after one compaction, but fails after a second compaction or any other error', async () => {
    const store = storeOf(ten('k'));
    const dependencies = store.reading();
    const failures = [() => store.compact(), () => undefined, () => store.compact(), () => store.compact(), denied];
    store.before = (_, request) => ('revision' in request ? failures.shift()?.() : undefined);
    expect(shown(await measureUsage(dependencies, all))).toBe('all 10 100');
    expect(dependencies.onProgress.mock.calls).toEqual([
      [8, 10],
      [8, 10],
    ]);
    expect(await refusalOf(measureUsage(dependencies, all))).toEqual([
      'compacted',
      'the history was compacted twice while the keys were read',
      'hint: ask for a smaller prefix; du --history reads a snapshot, so a compaction cannot interrupt it',
    ]);
    await expect(measureUsage(dependencies, all)).rejects.toThrow('denied');
  });
});

describe('findLargestKeys', () => {
  it.each([
    ['size', 'e 9, b 7'],
    ['versions', 'f 2, a 1'],
  ] as const)('findLargestKeys ranks keys by %s', async (by, rows) => {
    const store = storeOf({ a: 2, b: 7, c: 7, d: 3, e: 9, f: 1, g: 7 });
    store.put({ f: '' });
    const usage = await findLargestKeys(store.reading(), { prefix: bytes(''), by, limit: 2 });
    expect([usage.of, shown(usage)]).toEqual(['key', rows]);
    expect(store.client.requests('kv.range').at(-1)).toMatchObject({ keys_only: by === 'versions' });
  });
});

function serving(maintenance: Client['maintenance'], clock = new VirtualClock()) {
  const snapshot: typeof maintenance.snapshot = (bounds) => maintenance.snapshot(bounds);
  const store = new KeyStore();
  const client = {
    ...store.client,
    maintenance: Object.create(store.client.maintenance, { snapshot: { value: snapshot } }),
  };
  const reading = store.reading();
  const { onProgress } = reading;
  const snapshots = new TemporarySnapshots({ space: new TemporarySpace(), clock, onProgress });
  onTestFinished(() => snapshots.close());
  return { ...reading, access: { ...store.access, connect: async () => client }, snapshots };
}

describe('measureHistory', () => {
  it.each([
    ['', '/j/ 0 0 17, /s/ 1 7 0, all 1 7 17'],
    ['/j', '/j/ 0 0 17, /j 0 0 17'],
  ])('measureHistory also lists a prefix whose keys have all been deleted (measuring %j)', async (prefix, usage) => {
    const history = new History();
    history.commit([
      ['/s/a/1', 'v'],
      ['/j/a/1', '12345'],
    ]);
    history.commit([['/j/a/1', undefined]]);
    const blob = withDigest(databaseOf(history));
    const dependencies = serving(
      fakeClient({ maintenance: { snapshot: stream([{ blob, remaining_bytes: 32n }]) } }).maintenance,
    );
    expect(shown(await measureHistory(dependencies, { ...all, prefix: bytes(prefix) }))).toBe(usage);
    expect(dependencies.onProgress.mock.calls).toEqual([[blob.length, blob.length + 32]]);
  });

  it.each([
    [5000, 'the member sent no data for 5s'],
    [4999, 'lost'],
  ])('measureHistory reports the right error after the download pauses for %i ms: %j', async (pauseMs, message) => {
    const clock = new VirtualClock();
    function* chunks(signal: AbortSignal | undefined) {
      clock.advance(4000);
      yield {};
      clock.advance(pauseMs);
      if (signal?.aborted || pauseMs < 5000) yield new Error('lost');
    }
    const { maintenance } = fakeClient({ maintenance: { snapshot: (bounds) => stream(chunks(bounds?.signal)) } });
    await expect(measureHistory(serving(maintenance, clock), all)).rejects.toThrow(message);
  });
});
