import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { sendInBatches } from '../../../../src/operations/guarded-writer/batches.ts';
import { List } from '../../../../src/base/collections/list.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { createInspector } from '../../../../src/operations/cluster/index.ts';
import { type GuardedChange, preflight } from '../../../../src/operations/guarded-writer/index.ts';
import { writeChanges } from '../../../../src/operations/guarded-writer/run.ts';
import { bytes, denied, KeyStore, refusalOf, rpcError } from '../../../support/fakes/key-store.ts';

const storeOf = ({ client, revision }: KeyStore) => ({
  client,
  revision,
  bounds: () => ({}),
  reconnect: async () => client,
});

const probe = (store: KeyStore, changes: GuardedChange[]) =>
  preflight(
    { ...store.reading(), inspector: createInspector(defaultSettings.client) },
    storeOf(store),
    List.of(changes),
  );

async function write(
  store: KeyStore,
  changes: GuardedChange[],
  options?: Parameters<typeof writeChanges>[2],
): Promise<void> {
  const { stop } = await writeChanges(storeOf(store), List.of(changes), options);
  if (stop !== undefined) throw stop.error;
}

const change = (key: string, value?: string, modRevision = 0n) => ({
  key: bytes(key),
  value: value === undefined ? undefined : bytes(value),
  modRevision,
});
const conflict = (detail: string) => ['conflict', 'another client modified a key', detail];

describe('sendInBatches', () => {
  it.each([
    'etcdserver: too many operations in txn request',
    'etcdserver: request is too large',
    'grpc: received message larger than max (9 vs. 8)',
  ])('sendInBatches halves the batches after the error %j', async (message) => {
    const sent: string[] = [];
    const send = async (batch: readonly string[]): Promise<void> => {
      sent.push(batch.join(''));
      if (batch.length > 2) throw rpcError(message, 3);
    };
    await sendInBatches('abcdefg', { sizeOf: () => 10, send, maxBytes: 40 });
    expect(sent).toEqual(['abcd', 'ab', 'cd', 'ef', 'g']);
  });

  it('sendInBatches prepares a batch while the previous batch is in flight, and sends it only afterwards', async () => {
    const steps: string[] = [];
    function* items(): Generator<string> {
      yield* 'abc';
      throw new Error('unreadable');
    }
    const send = async ([item]: readonly string[]): Promise<void> => {
      steps.push(`send ${item}`);
      for (let turn = 0; turn < 5; turn++) await nextTurn();
      steps.push(`sent ${item}`);
    };
    const prepare = ([item]: readonly string[]): void => void steps.push(`prepare ${item}`);
    await expect(sendInBatches(items(), { sizeOf: () => 1, prepare, send, maxItems: 1 })).rejects.toThrow('unreadable');
    expect(steps).toEqual(['prepare a', 'send a', 'prepare b', 'sent a', 'send b', 'sent b']);
  });

  it('sendInBatches splits a prepared batch if the previous batch has lowered the limits', async () => {
    const sent: string[] = [];
    const send = async (batch: readonly string[]): Promise<void> => {
      sent.push(batch.join(''));
      for (let turn = 0; turn < 5; turn++) await nextTurn();
      if (batch.length > 2) throw rpcError('etcdserver: too many operations in txn request', 3);
    };
    await sendInBatches('abcdefghij', { sizeOf: () => 1, prepare: () => undefined, send, maxItems: 4 });
    expect(sent).toEqual(['abcd', 'ab', 'cd', 'ef', 'gh', 'ij']);
  });

  it.each(['a', 'ab'])('sendInBatches never resends %j after a failure that is not about a limit', async (items) => {
    let calls = 0;
    const send = (): Promise<void> => Promise.reject(rpcError(`timeout ${++calls}`, 14));
    await expect(sendInBatches(items, { sizeOf: () => 1, send, sendAlone: send })).rejects.toThrow('timeout 1');
  });
});

describe('guarded writes', () => {
  it('the preflight probes with transactions that write nothing: first all keys with empty values, then the largest size', async () => {
    const store = new KeyStore({ b: '' });
    await probe(store, [change('a', 'v'.repeat(12)), change('b')]);
    expect(store.client.requests('kv.txn')).toMatchObject([
      {
        failure: [
          { request_put: { key: bytes('a'), value: bytes('') } },
          { request_delete_range: { key: bytes('b') } },
        ],
      },
      { failure: [{ request_put: { value: bytes('vv') } }] },
    ]);
    expect(store.keys()).toEqual({ b: '' });
  });

  it('a run grants one lease for each TTL in each transaction', async () => {
    const store = new KeyStore({ d: '' });
    const leased = ['a', 'b', 'c'].map((key) => ({ ...change(key, 'v'), ttl: 9n }));
    await write(store, [...leased, change('d', undefined, 2n)], { maxItems: 2 });
    expect([store.keys(), store.ttls.size, store.revision]).toEqual([{ a: 'v@9', b: 'v@9', c: 'v@9' }, 2, 4n]);
  });

  it('a run stops if the cluster is wiped midway', async () => {
    const store = new KeyStore({ x: '' });
    const options = { maxItems: 1, onWritten: () => store.replace() };
    expect(await refusalOf(write(store, [change('a', ''), change('b', '')], options))).toEqual([
      'history-changed',
      'the revision went back from 3 to 2',
      'the cluster was restored or wiped, and may have lost keys that were already written',
    ]);
  });
});

describe('a key that leaves no room for a compare', () => {
  const large = 'v'.repeat(95);
  const limits = { maxRequestBytes: 100 };

  it('a run can write and delete a key that is too large for a transaction', async () => {
    const store = Object.assign(new KeyStore({ [large]: '' }), limits);
    await probe(store, [change('a', large)]);
    await write(store, [change('a', large), change(large, undefined, 2n)]);
    expect(store.keys()).toEqual({ a: large });
  });

  it('if a run deletes an oversized key outside a transaction just after another client changed it, a run restores the key', async () => {
    const store = Object.assign(new KeyStore({ [large]: '' }), limits);
    store.before = (method) => {
      if (method === 'del') Object.assign(store, { maxRequestBytes: 1000 }).put({ [large]: 'theirs' });
    };
    expect(await refusalOf(write(store, [change(large, undefined, 2n)]))).toEqual(conflict(`modified: ${large}`));
    expect(store.keys()).toEqual({ [large]: 'theirs' });
  });

  it("a run does not overwrite another client's change, even if the new value is too large for a transaction", async () => {
    const store = Object.assign(new KeyStore({ a: 'theirs' }), limits);
    expect(await refusalOf(write(store, [change('a', large)]))).toEqual(conflict('modified: a'));
    expect(store.revision).toBe(2n);
  });

  it.each<[(store: KeyStore) => void, object]>([
    [(store) => store.del('a'), {}],
    [(store) => store.put({ a: 'theirs' }, store.grant(9n)), { a: 'theirs@9' }],
  ])(
    "if a put that is too large for a transaction overwrites another client's change, a run restores that change (%#)",
    async (meddle, keys) => {
      const store = Object.assign(new KeyStore({ a: 'old' }), limits);
      store.before = (method) => (method === 'put' ? meddle(store) : undefined);
      expect(await refusalOf(write(store, [change('a', large, 2n)]))).toEqual(conflict('modified: a'));
      expect(store.keys()).toEqual(keys);
    },
  );

  it.each<[(store: KeyStore) => Error | void, string, string]>([
    [denied, 'that client\'s change of "a" was overwritten; to see it: etcdctl get --rev=2 a', large],
    [(store) => store.put({ a: 'later' }), 'modified: a', 'later'],
  ])(
    "a run reports a conflict if it overwrote another client's change and cannot restore it (%#)",
    async (atUndo, detail, a) => {
      const store = Object.assign(new KeyStore(), limits);
      store.before = (method) => {
        if (method === 'put') store.put({ a: 'theirs' });
        return method === 'txn' && store.revision > 1n ? atUndo(store) : undefined;
      };
      expect(await refusalOf(write(store, [change('a', large)]))).toEqual(conflict(detail));
      expect(store.keys()).toEqual({ a });
    },
  );
});
