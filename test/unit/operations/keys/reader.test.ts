import { describe, expect, it, vi } from 'vitest';
import type { ClusterAccess } from '../../../../src/operations/index.ts';
import { connectToCurrent, openKeyReader } from '../../../../src/operations/keys/index.ts';
import { warningsIn } from '../../../support/advice.ts';
import { bytes, KeyStore, refusalOf, rpcError, text, unavailable } from '../../../support/fakes/key-store.ts';

const key = bytes('k');
const withoutQuorum: KeyStore['before'] = (method, request) =>
  method === 'range' && !('serializable' in request) ? unavailable() : undefined;

function twoMembers() {
  const [a, b] = [new KeyStore({ k: '' }), new KeyStore({ k: '' })];
  const connect = vi.fn<ClusterAccess['connect']>(async ({ endpoints }) => (endpoints?.[0] === 'b' ? b : a).client);
  return { a, b, connect, ...a.reading(), access: { ...a.access, endpoints: ['a', 'b'], connect } };
}

describe('openKeyReader', () => {
  it('a key reader reads without a quorum only if stale data is allowed, and then warns', async () => {
    const dependencies = Object.assign(new KeyStore({ k: '' }), { before: withoutQuorum }).reading();
    const doubt = expect.stringContaining('may lack recent writes');
    expect(await refusalOf(openKeyReader(dependencies, key))).toEqual([
      'not-current',
      'no member is known to have the latest data',
      doubt,
      "hint: --consistency=s reads a member's data even if it is out of date; to see the cause: etcdctl doctor",
    ]);
    expect(await (await openKeyReader(dependencies, key, true)).range({ key })).toMatchObject({ count: 1n });
    expect(warningsIn(dependencies.onWarning.mock.calls)).toEqual([[doubt]]);
  });

  it.each([14, 4])('a key reader switches to another member once after gRPC status %i', async (code) => {
    const { a, b, connect, ...dependencies } = twoMembers();
    const { signal } = new AbortController();
    const { range } = await openKeyReader({ ...dependencies, signal }, key);
    a.before = () => rpcError('down', code);
    await Promise.all([range({ key }), range({ key })]);
    expect(b.client.requests('maintenance.status')).toHaveLength(2);
    expect(connect).toHaveBeenCalledWith({ endpoints: ['b'] });
    expect(b.client.calls.at(-1)?.args).toEqual([{ key, serializable: true }, { signal }]);
  });

  it('a key reader requests only a few keys again after a page got no answer', async () => {
    const { a, b, ...dependencies } = twoMembers();
    const { range } = await openKeyReader(dependencies, key);
    a.before = () => rpcError('context deadline exceeded', 4);
    await range({ key, limit: 8000n });
    expect(b.client.requests('kv.range').at(-1)).toMatchObject({ limit: 32n });
  });

  it.each([
    ['waits for an overdue page if the member has a quorum', true, 40],
    ['replaces an overdue page by a small page if the member has no quorum', false, 32],
  ])('a key reader %s', async (_what, hasQuorum, keys) => {
    const store = new KeyStore(Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`k${n}`, ''])));
    const { kv } = store.client;
    const state = { isProbed: false };
    const packedRange: typeof kv.packedRange = async (request) => {
      if (request.serializable) return kv.packedRange(request);
      await (hasQuorum ? vi.waitUntil(() => state.isProbed, 30_000) : new Promise(() => undefined));
      return kv.packedRange(request);
    };
    const client = { ...store.client, kv: { ...kv, range: kv.range, packedRange } };
    const access = { ...store.access, requestTimeoutMs: 40, connect: async () => client };
    const { range } = await openKeyReader({ ...store.reading(), access }, key);
    store.before = (method, request) => {
      state.isProbed ||= 'count_only' in request;
      return hasQuorum ? undefined : withoutQuorum(method, request);
    };
    expect((await range({ key, range_end: bytes('l'), limit: 8000n })).kvs).toHaveLength(keys);
  });
});

describe('a reader behind a balancer', () => {
  /** After the probe, requests go to these stores in turn, and then to the up-to-date store. */
  async function readerThrough(...route: KeyStore[]) {
    const current = new KeyStore({ k: 'old', l: '' });
    current.put({ k: 'new' });
    const { kv } = current.client;
    const packedRange: typeof kv.packedRange = (...args) => (route.shift() ?? current).client.kv.packedRange(...args);
    const client = { ...current.client, kv: { ...kv, range: kv.range, packedRange } };
    const dependencies = current.reading();
    return openKeyReader(
      { ...dependencies, access: { ...current.access, requestTimeoutMs: 40, connect: async () => client } },
      key,
    );
  }
  const stale = () => new KeyStore({ k: 'old' });
  const foreign = () => Object.assign(new KeyStore({ k: 'foreign', l: '', m: '', n: '' }), { clusterId: 1n });

  it.each([0n, 4n])(
    'a key reader retries after an answer that is stale or from another cluster, at revision %s',
    async (revision) => {
      const { range } = await readerThrough(stale(), foreign(), stale(), stale());
      expect(text((await range({ key, revision })).kvs.at(0)!.value)).toBe('new');
    },
  );

  it('a key reader also sends a serializable read if the linearizable read gets no answer', async () => {
    const cutOff = stale();
    Object.assign(cutOff, { client: { kv: { packedRange: () => new Promise(() => undefined) } } });
    const { range } = await readerThrough(cutOff, stale());
    expect(text((await range({ key })).kvs.at(0)!.value)).toBe('new');
  });

  it('a key reader fails if all answers are stale', async () => {
    const { range } = await readerThrough(...Array.from({ length: 9 }, stale));
    expect((await refusalOf(range({ key })))[1]).toBe('the revision went back from 4 to 2 while the keys were read');
  });

  it("a key reader reports a future revision at once, with etcd's message", async () => {
    await expect((await readerThrough()).range({ key, revision: 9n })).rejects.toThrow('is a future revision');
  });
});

describe('connectToCurrent', () => {
  it('connectToCurrent avoids a member that has lost data, and still returns a client if the quorum is lost', async () => {
    const { a, b, access, onWarning } = twoMembers();
    b.put({ late: '' });
    expect((await connectToCurrent(access, key, onWarning)) === b.client).toBe(true);
    a.before = b.before = withoutQuorum;
    expect((await connectToCurrent(access, key, onWarning)) === a.client).toBe(true);
    expect(warningsIn(onWarning.mock.calls)).toEqual([[expect.stringContaining('a is at revision 2')]]);
    expect(b.client.requests('cluster.memberList')).toEqual([]);
  });
});
