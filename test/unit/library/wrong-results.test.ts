/** The library rejects where a result would be wrong: after work without its lock, and for bytes that are no text. */
import { once } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import { bytes, connect, type Held } from '../../../src/library/index.ts';
import { all, eventually, linkTo, open, setUp } from '../../support/library.ts';

describe('withLock', () => {
  async function setUpRevoking() {
    const { cluster, etcd } = await setUp();
    const revoke = async ({ key }: Held): Promise<void> => {
      const { lease } = (await etcd.get(key))!;
      await cluster.client().leaseClient.leaseRevoke({ ID: String(lease) });
    };
    return { etcd, revoke };
  }

  it('withLock rejects if its lease was revoked while the work ran, even if the work has succeeded', async () => {
    const { etcd, revoke } = await setUpRevoking();
    const rejection = { reason: 'refused', message: expect.stringContaining('"job" was lost during its work') };
    await expect(etcd.withLock('job', revoke, { ttlSeconds: 600 })).rejects.toMatchObject(rejection);
  });

  it('withLock rejects with the error of failed work, although the lock was lost too', async () => {
    const { etcd, revoke } = await setUpRevoking();
    const failure = new Error('the work has failed');
    await expect(etcd.withLock('job', (held) => revoke(held).then(() => Promise.reject(failure)))).rejects.toBe(
      failure,
    );
  });
});

it('lead rejects, and does not repeat its work, if its key is deleted just before the work ends', async () => {
  const { cluster, access } = await setUp();
  const { link, endpoints } = await linkTo(cluster);
  const [etcd, other] = [await open({ endpoints }), await open(access)];
  const onLost = vi.fn();
  let terms = 0;
  async function work({ key }: Held): Promise<number> {
    terms++;
    // The news of the deletion must not arrive before the work has ended.
    link.silence(() => true);
    await other.delete(key);
    link.heal();
    return terms;
  }
  await expect(etcd.lead('job', work, { onLost })).rejects.toThrow('"job" was lost during its work');
  expect([terms, onLost.mock.calls.length]).toEqual([1, 1]);
});

it('lead repeats only the work that has returned at its signal', async () => {
  const { etcd } = await setUp();
  const onLost = vi.fn();
  const heedless = vi.fn(async ({ key }: Held) => {
    await etcd.delete(key);
    await eventually(() => expect(onLost).toHaveBeenCalled());
  });
  await expect(etcd.lead('job', heedless, { onLost })).rejects.toThrow('was lost during its work');
  expect(heedless).toHaveBeenCalledOnce();
  let terms = 0;
  async function loop({ key, signal }: Held): Promise<number> {
    if (++terms === 1) await Promise.all([once(signal, 'abort'), etcd.delete(key)]);
    return terms;
  }
  expect(await etcd.lead('job', loop, { onLost })).toBe(2);
});

it('close waits for the release of a lock whose work has just ended', async () => {
  const { etcd: other, access } = await setUp();
  const etcd = await open(access);
  let closed: Promise<void> | undefined;
  await etcd.withLock('job', async () => void setImmediate(() => void (closed = etcd.close())), { ttlSeconds: 600 });
  await closed;
  expect(await all(other.keys({ prefix: 'job/' }))).toEqual([]);
});

describe('a value that is not UTF-8', () => {
  const BINARY = Uint8Array.of(0x6b, 0xff);

  it('get and list reject the value, and name the codec for bytes', async () => {
    const { etcd } = await setUp({ data: { k: BINARY } });
    await expect(etcd.get('k')).rejects.toThrow('withValues(bytes)');
    await expect(all(etcd.list({ prefix: 'k' }))).rejects.toThrow('withValues(bytes)');
  });

  it('the codec for bytes reads the value, and keys lists its key', async () => {
    const { etcd } = await setUp({ data: { k: BINARY } });
    expect([...(await etcd.withValues(bytes).get('k'))!.value]).toEqual([...BINARY]);
    expect(await all(etcd.keys({ prefix: 'k' }))).toEqual(['k']);
  });

  it('a live map reports the value, and keeps the other keys', async () => {
    const { etcd } = await setUp({ data: { k1: BINARY, k2: 'text \ufffd' } });
    const onError = vi.fn();
    await using map = await etcd.liveMap({ prefix: 'k' }, { onError });
    expect([...map.keys()]).toEqual(['k2']);
    expect(onError).toHaveBeenCalledOnce();
  });
});

it('register writes a value above maxResponseBytes once, and writes it again only after its deletion', async () => {
  const { etcd: direct, access } = await setUp();
  const etcd = await open({ ...access, maxResponseBytes: 10_000 });
  const onError = vi.fn();
  await using _registration = await etcd.register('k', 'v'.repeat(20_000), { onError });
  const revision = (await direct.get('k'))!.createRevision;
  await direct.delete('k');
  await eventually(async () => expect(await direct.get('k')).toMatchObject({ createRevision: revision + 2n }));
  expect(await direct.put('later', '')).toBe(revision + 3n);
  expect(onError.mock.calls.flat().join()).not.toContain('larger');
});

it('transferring the buffer of an empty value breaks no other value', async () => {
  const { etcd, access } = await setUp({ data: { a: '', b: '' } });
  await using binary = await connect({ ...access, values: bytes });
  const values = [(await binary.get('a'))!, ...(await Array.fromAsync(binary.list({ prefix: '' })))].map(
    ({ value }) => value,
  );
  const buffers = values.map(({ buffer }) => buffer as ArrayBuffer);
  expect(new Set(buffers).size).toBe(3);
  structuredClone(values, { transfer: buffers });
  expect([(await etcd.get('a'))?.value, await all(etcd.list({ prefix: '' }))]).toMatchObject([
    '',
    [{ value: '' }, { value: '' }],
  ]);
});
