import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { bytes, json, keyBytes } from '../../../src/library/index.ts';
import { all, eventually, linkTo, open, setUp } from '../../support/library.ts';

it('a namespace confines ranges, transactions, watches and locks to its prefix', async () => {
  const { etcd, cluster } = await setUp({ data: { a: '', 'n/m/a': '1', 'n/z': '' } });
  const inner = etcd.namespace('n/').namespace('m/');
  expect((await (await inner.watch({ prefix: '' }, { initial: true })).next()).value).toMatchObject({ key: 'a' });
  const nested = { transaction: { do: [{ put: 'a', value: '2', previous: true }] } };
  const { results } = await inner.withLock('l', ({ key }) =>
    inner.transaction({ if: [{ key, exists: true }], do: [nested] }),
  );
  expect(results[0]?.transaction?.results).toMatchObject([{ entries: [{ key: 'a', value: '1' }] }]);
  expect(await inner.delete({ from: '' })).toBe(1n);
  expect(await cluster.dump()).toEqual({ a: '', 'n/z': '' });
});

it('listing returns binary keys without loss, and applies a limit across pages', async () => {
  const { etcd } = await setUp();
  const keys = Array.from({ length: 128 }, (_, index) => Uint8Array.of(128 + index));
  await etcd.transaction({ do: keys.map((put) => ({ put, value: '' })) });
  expect(await all(etcd.keys({ prefix: '' }, { limit: 110 }), keyBytes)).toEqual(keys.slice(0, 110));
});

it('a slow loop over keys() gets all keys, even if the revision being listed is compacted meanwhile', async () => {
  const { etcd } = await setUp({
    data: Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`k${index}`, ''])),
  });
  const onPage = vi.fn();
  subscribe('tracing:etcdctl:request:asyncEnd', onPage);
  onTestFinished(() => void unsubscribe('tracing:etcdctl:request:asyncEnd', onPage));
  const keys = etcd.keys({ prefix: '' });
  await keys.next();
  // The pages have 8, 64 and 28 keys.
  await eventually(() => expect(onPage).toHaveBeenCalledTimes(3));
  await etcd.rpc.kv.compact({ revision: await etcd.put('later', '') });
  expect(await all(keys)).toHaveLength(99);
});

it('a key expires after its ttlSeconds, even after an update', async () => {
  const { etcd, cluster } = await setUp({ clock: 'virtual' });
  await etcd.put('a', '1', { ttlSeconds: 60 });
  await etcd.update('a', () => '2');
  await cluster.clock.advance(59_000);
  expect(await cluster.dump()).toEqual({ a: '2' });
  await cluster.clock.advance(2000);
  expect(await cluster.dump()).toEqual({});
});

it('a decoding error names the key, and says whether a write was applied', async () => {
  const { etcd, access } = await setUp({ data: { a: 'secret' } });
  const message = 'cannot decode the value of "a": not valid JSON in UTF-8';
  await expect(etcd.withValues(json()).get('a')).rejects.toMatchObject({
    key: 'a',
    message,
    mayHaveBeenApplied: false,
  });
  await expect(etcd.withValues(json()).put('a', 1, { previous: true })).rejects.toMatchObject({
    mayHaveBeenApplied: true,
  });
  await etcd.withValues(bytes).put('b', Uint8Array.of(255));
  await expect(etcd.update('b', (old) => `${old}!`)).rejects.toMatchObject({ key: 'b' });
  const refusal = { reason: 'refused', mayHaveBeenApplied: false };
  await expect(etcd.put('a', '', { lease: 1n })).rejects.toMatchObject(refusal);
  await expect((await open({ ...access, maxRequestBytes: 5 })).put('a', '123456')).rejects.toMatchObject(refusal);
});

describe('update and atomically', () => {
  it('200 concurrent updates of one key need few attempts', async () => {
    const { etcd } = await setUp();
    const increment = vi.fn((old: string | undefined) => String(Number(old ?? 0) + 1));
    await Promise.all(Array.from({ length: 200 }, () => etcd.update('n', increment)));
    expect((await etcd.get('n'))?.value).toBe('200');
    expect(increment.mock.calls.length).toBeLessThan(500);
  });

  it.each([
    [false, ['11', '22']],
    [true, ['22']],
  ])(
    'atomically() reads all keys at one revision and retries after a conflict (compacted: %s)',
    async (compacts, expected) => {
      const { etcd, cluster } = await setUp({ data: { a: '1', b: '1' } });
      const seen: string[] = [];
      await etcd.atomically(async (draft) => {
        const a = await draft.get('a');
        if (a === '1') {
          const { revision } = await etcd.transaction({ do: ['a', 'b'].map((put) => ({ put, value: '2' })) });
          if (compacts) await etcd.rpc.kv.compact({ revision });
        }
        draft.delete('c');
        draft.put('c', `${a}${await draft.get('b')}`);
        seen.push((await draft.get('c'))!);
      });
      expect([seen, await cluster.dump('c')]).toEqual([expected, { c: '22' }]);
    },
  );

  it("update() notices a changed value even if the key's revision is the same, as can happen after a restore", async () => {
    const before = await setUp({ data: { n: '500' } });
    const after = await setUp({ data: { n: '7' } });
    const { link, endpoints } = await linkTo(before.cluster);
    const { port } = link;
    const etcd = await open({ endpoints });
    await etcd.update('n', async (old) => {
      if (old === '500') {
        link.close();
        await linkTo(after.cluster, port);
        await etcd.get('n');
      }
      return String(Number(old) + 1);
    });
    expect(await after.cluster.dump()).toEqual({ n: '8' });
  });

  it('atomically() can write 128 keys, or a value of the maximum size, in one request', async () => {
    const keys = Array.from({ length: 128 }, (_, index) => `k${index}`);
    const large = 'v'.repeat(1_500_000);
    const { etcd } = await setUp({ data: { ...Object.fromEntries(keys.map((key) => [key, '1'])), large } });
    await etcd.atomically((draft) => keys.forEach((key) => draft.put(key, '2')));
    expect((await etcd.get('k127'))?.value).toBe('2');
    expect(await etcd.update('large', (old) => `${old}!`)).toHaveLength(large.length + 1);
  });

  it('put() copies a byte value when it is called, and the callback of update() may modify its byte value in place', async () => {
    const { etcd, cluster } = await setUp();
    const raw = etcd.withValues(bytes);
    const buffer = Buffer.from('1');
    await raw.atomically((draft) => {
      draft.put('a', buffer);
      draft.put('b', buffer.fill('2'));
    });
    await Promise.all([raw.put('c', buffer), raw.put('d', buffer.fill('3'))]);
    await raw.update('d', (old) => old!.fill(0x34), { timeoutMs: 30_000 });
    expect(await cluster.dump()).toEqual({ a: '1', b: '2', c: '2', d: '4' });
  });

  it('update() times out even while its callback is still running', async () => {
    const { etcd } = await setUp();
    await expect(etcd.update('a', () => new Promise(() => undefined), { timeoutMs: 50 })).rejects.toMatchObject({
      mayHaveBeenApplied: false,
    });
  });
});

it('a live map applies whole transactions, and leaves out values that it cannot decode', async () => {
  const { etcd } = await setUp({ data: { a: '1', b: '1', c: '1' } });
  const seen: unknown[] = [];
  const onError = vi.fn();
  const map = await etcd
    .withValues(json())
    .liveMap({ prefix: '' }, { onError, onChange: ({ type }) => void seen.push([type, ...map]) });
  expect([map.size, map.isCurrent]).toEqual([3, true]);
  const { revision } = await etcd.transaction({
    do: [{ put: 'a', value: '2' }, { delete: 'b' }, { put: 'c', value: '{' }],
  });
  await eventually(() => expect(map.revision).toBe(revision));
  expect(seen).toEqual(['put', 'delete', 'delete'].map((type) => [type, ['a', 2]]));
  expect(onError.mock.calls).toMatchObject([[{ key: 'c' }]]);
  await etcd.close();
  expect(map.isCurrent).toBe(false);
});

it('request traces contain no values', async () => {
  const { etcd, cluster } = await setUp();
  const listener = vi.fn();
  subscribe('tracing:etcdctl:request:asyncEnd', listener);
  await etcd.put('a', 'secret');
  await etcd.get('a');
  unsubscribe('tracing:etcdctl:request:asyncEnd', listener);
  expect(listener.mock.calls.map(([trace]) => trace)).toEqual(
    ['KV/Put', 'KV/Range'].map((method) => ({ method, key: 'a', endpoints: cluster.endpoints })),
  );
});
