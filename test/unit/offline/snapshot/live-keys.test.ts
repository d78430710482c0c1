import { assert, property, constantFrom, nat } from 'fast-check';
import { describe, expect, it } from 'vitest';
import { allKeys, type KeyRange, prefixRange } from '../../../../src/base/index.ts';
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { liveKeys, type LiveKeysOptions } from '../../../../src/offline/snapshot/read/live-keys.ts';
import { KeyValueReader } from '../../../../src/storage/schema/index.ts';
import { anyHistory } from './histories.ts';
import { History } from '../../../support/offline/history.ts';

const PATH = '/db';

interface Found {
  readonly key: string;
  readonly modRevision: bigint;
  readonly version: bigint;
  readonly createRevision: bigint;
  readonly lease: bigint;
  readonly value: string;
}

async function found(history: History, options: LiveKeysOptions): Promise<Found[]> {
  const database = openDatabase(PATH, history.write(PATH));
  const keys: Found[] = [];
  for await (const live of liveKeys(database, options)) {
    const { value, create_revision: createRevision, mod_revision: modRevision, ...rest } = live.read();
    expect(modRevision).toBe(live.modRevision);
    expect(value).toHaveLength(live.valueSize);
    keys.push({ ...rest, createRevision, modRevision, key: live.key.toString(), value: value.toString() });
  }
  return keys;
}

/** Computes the expected keys directly from the records. */
function expected(history: History, revision: bigint, { key: start, range_end }: KeyRange): Found[] {
  const end =
    range_end.length === 0 ? Buffer.concat([start, Buffer.of(0)]) : range_end[0] === 0 ? undefined : range_end;
  const newest = new Map<string, Found | undefined>();
  const reader = new KeyValueReader();
  for (const record of history.records) {
    const key = Buffer.from(record.key);
    if (record.main > revision || Buffer.compare(key, start) < 0 || (end && Buffer.compare(key, end) >= 0)) continue;
    reader.read(record.value, 0, record.value.length);
    const { createRevision, modRevision, version, lease } = reader;
    const value = Buffer.from(reader.value).toString();
    newest.set(
      record.key,
      record.tombstone ? undefined : { key: record.key, modRevision, version, createRevision, lease, value },
    );
  }
  const keys = [...newest.keys()].sort();
  return keys.flatMap((key) => newest.get(key) ?? []);
}

const bytes = (text: string): Buffer => Buffer.from(text);
const range = constantFrom<KeyRange>(
  allKeys(),
  prefixRange(bytes('key1')),
  prefixRange(bytes('x')),
  { key: bytes('key3'), range_end: bytes('') },
  { key: bytes('key10'), range_end: bytes('key5') },
  { key: bytes('key5'), range_end: bytes('\0') },
);

describe('the keys at a revision', () => {
  it('liveKeys returns the newest record of each key in order, for any memory budget', async () => {
    await assert(
      property(
        anyHistory,
        range,
        nat({ max: 100 }),
        constantFrom(1, 300, 1000, 10 ** 6),
        async (history, keys, back, budget) => {
          const least = history.compactRevision > 1n ? history.compactRevision : 1n;
          const at = history.revision - (BigInt(back) % (history.revision - least + 1n));
          expect(await found(history, { range: keys, revision: at, budget })).toEqual(expected(history, at, keys));
          expect(await found(history, { range: keys, budget })).toEqual(expected(history, history.revision, keys));
        },
      ),
      { numRuns: 100 },
    );
  });

  it('liveKeys scans the database once, even if its keys need a temporary file', async () => {
    const history = new History();
    const names = Array.from({ length: 1500 }, (_, n) => `${(n * 7) % 1500}`.padEnd(1000, '.'));
    history.commit(names.map((name) => [name, 'v']));
    let scans = 0;
    const keys = await found(history, {
      budget: 200_000,
      onProgress: (done, total) => (scans += Number(done === total)),
    });
    expect([keys.map(({ key }) => key).join() === names.toSorted().join(), scans]).toEqual([true, 1]);
  });

  it('liveKeys returns keys in byte order', async () => {
    const history = new History();
    const names = ['é', 'z', '~', '\u{1f600}', 'a', 'Z', '0', '\u0001'];
    history.commit(names.map((name) => [name, name]));
    const inOrder = names.toSorted((a, b) => Buffer.compare(bytes(a), bytes(b)));
    for (const budget of [1, 10 ** 6])
      expect((await found(history, { budget })).map(({ key }) => key)).toEqual(inOrder);
  });

  it('liveKeys skips the empty record that marks a revision bump', async () => {
    const history = new History();
    history.commit([['a', '1']]);
    history.force({ key: '', main: 1000n, sub: 0n, tombstone: false, value: Buffer.alloc(0) });
    history.scheduled = 1000n;
    expect((await found(history, {})).map(({ key }) => key)).toEqual(['a']);
  });

  it('liveKeys rejects a compacted or future revision', async () => {
    const history = new History();
    for (let i = 0; i < 5; i++) history.commit([['a', `${i}`]]);
    history.compact(4n);
    await expect(found(history, { revision: 3n })).rejects.toThrow('mvcc: required revision has been compacted');
    await expect(found(history, { revision: 7n })).rejects.toThrow('mvcc: required revision is a future revision');
    expect(await found(history, { revision: 4n })).toMatchObject([{ key: 'a', value: '2', version: 3n }]);
  });

  it('liveKeys stops when it is aborted', async () => {
    const history = new History();
    history.commit([['a', '1']]);
    await expect(found(history, { signal: AbortSignal.abort(new Error('stopped')) })).rejects.toThrow('stopped');
  });
});
