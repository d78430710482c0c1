import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/errors.ts';
import { eachKey, isCompacted, readPages, type ReadRange } from '../../../../src/client/pages/pages.ts';
import type { Init, KeyValue, RangeRequest } from '../../../../src/protocol/wire/index.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';

const all = { key: Uint8Array.of(0), range_end: Uint8Array.of(0) };
const header = { cluster_id: 1n, member_id: 2n, revision: 77n, raft_term: 3n };

const tooLarge = new ClientError('rpc', 'grpc: received message larger than max (180000 vs. 100000)', { code: 8 });
const compacted = new ClientError('rpc', 'etcdserver: mvcc: required revision has been compacted', { code: 11 });

/** A member with keys `00000`, `00001`, … whose values have the given sizes; it refuses answers above `maxBytes`. */
function member(sizes: readonly number[], maxBytes = Number.POSITIVE_INFINITY) {
  const store = sizes.map((size, n) => ({
    key: Buffer.from(String(n).padStart(5, '0')),
    value: new Uint8Array(size),
  }));
  const answers: number[] = [];
  const client = fakeClient({
    kv: {
      range: Array.from({ length: 10_000 }, () => ({ key, limit = 0n }: Init<RangeRequest>) => {
        const rest = store.filter((kv) => Buffer.compare(kv.key, key ?? all.key) >= 0);
        const kvs = rest.slice(0, Number(limit));
        const bytes = kvs.reduce((sum, kv) => sum + kv.value.length, 0);
        if (bytes > maxBytes) return tooLarge;
        answers.push(kvs.length);
        return { header, kvs, more: rest.length > kvs.length, count: BigInt(rest.length) };
      }),
    },
  });
  const read: ReadRange = (request) => client.kv.range(request);
  return { client, read, answers, keys: store.map(({ key }) => key.toString()) };
}

async function keysOf(pages: AsyncIterable<readonly KeyValue[]>): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of eachKey(pages)) keys.push(Buffer.from(key).toString());
  return keys;
}

describe('readPages', () => {
  it('readPages yields every key once, in order, all at the revision of the first page', async () => {
    const { client, read, keys } = member(Array.from({ length: 3000 }, () => 10));
    const { revision, count, pages } = await readPages(read, { ...all, serializable: true });
    expect({ revision, count }).toEqual({ revision: 77n, count: 3000n });
    expect(await keysOf(pages)).toEqual(keys);
    const [first, ...others] = client.requests('kv.range');
    expect(first).toEqual({ ...all, serializable: true, limit: 8n });
    expect(others.length).toBeGreaterThan(1);
    for (const request of others) expect(request).toMatchObject({ revision: 77n, serializable: true });
  });

  it('readPages reads at the requested revision', async () => {
    const { client, read } = member(Array.from({ length: 20 }, () => 10));
    const { revision, pages } = await readPages(read, { ...all, revision: 5n });
    await keysOf(pages);
    expect(revision).toBe(5n);
    expect(client.requests('kv.range')).toMatchObject([{ revision: 5n }, { revision: 5n }]);
  });

  it('readPages uses small pages for large values', async () => {
    const { read, answers, keys } = member(Array.from({ length: 60 }, () => 300_000));
    expect(await keysOf((await readPages(read, all)).pages)).toEqual(keys);
    expect(Math.max(...answers.slice(1))).toBe(4);
  });

  it('readPages requests fewer keys if a response is too large, down to a single key', async () => {
    const sizes = [...Array.from({ length: 500 }, () => 10), ...Array.from({ length: 40 }, () => 90_000)];
    const { read, answers, keys } = member(sizes, 100_000);
    expect(await keysOf((await readPages(read, all)).pages)).toEqual(keys);
    expect(answers).toContain(1);
  });

  it.each([
    [
      'is behind',
      new ClientError('rpc', 'etcdserver: mvcc: required revision is a future revision'),
      'future revision',
    ],
    [
      'belongs to another cluster',
      { header: { ...header, cluster_id: 9n }, kvs: [], more: false, count: 0n },
      'different clusters',
    ],
  ])('readPages retries a later page a few times if the member %s', async (_what, answer, message) => {
    const { read, keys } = member(Array.from({ length: 20 }, () => 10));
    const reading = async (times: number) => {
      const wrong = async () => (answer instanceof Error ? Promise.reject(answer) : answer);
      return keysOf((await readPages((page) => (page.revision && times-- > 0 ? wrong() : read(page)), all)).pages);
    };
    expect(await reading(2)).toEqual(keys);
    await expect(reading(99)).rejects.toThrow(message);
  });

  it('readPages fails if a single key exceeds the response limit', async () => {
    const { read } = member([10, 200, 10], 100);
    const { pages } = await readPages(read, { ...all, key: Buffer.from('00002') });
    expect(await keysOf(pages)).toEqual(['00002']);
    await expect(readPages(read, { ...all, key: Buffer.from('00001') })).rejects.toBe(tooLarge);
  });

  it('if the revision is compacted between two pages, readPages yields the keys read so far and then throws', async () => {
    const client = fakeClient({
      kv: { range: [{ header, kvs: [{ key: Buffer.from('a') }], more: true, count: 2n }, compacted] },
    });
    const { pages } = await readPages((request) => client.kv.range(request), all);
    const keys: string[] = [];
    const reading = async (): Promise<void> => {
      for await (const { key } of eachKey(pages)) keys.push(Buffer.from(key).toString());
    };
    const error: unknown = await reading().catch((failure: unknown) => failure);
    expect(keys).toEqual(['a']);
    expect(isCompacted(error)).toBe(true);
    expect(isCompacted(tooLarge)).toBe(false);
  });
});
