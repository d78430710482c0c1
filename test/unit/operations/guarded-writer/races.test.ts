/** Another client writes at the edges of what a run compares: the first key, the last key and the next revision. */
import { expect, it } from 'vitest';
import { prefixRange } from '../../../../src/base/index.ts';
import { List } from '../../../../src/base/collections/list.ts';
import { deleteSaved } from '../../../../src/operations/key-edits/delete-saved.ts';
import { type GuardedChange, openStore } from '../../../../src/operations/guarded-writer/index.ts';
import { writeChanges } from '../../../../src/operations/guarded-writer/run.ts';
import { bytes, KeyStore, unavailable } from '../../../support/fakes/key-store.ts';

const KEYS = ['a', 'b', 'c'];

async function createKeys(store: KeyStore, options?: Parameters<typeof writeChanges>[2]) {
  const changes: GuardedChange[] = KEYS.map((key) => ({
    key: bytes(key),
    value: bytes('ours'),
    modRevision: 0n,
    isInEmptyRange: true,
    lease: 0n,
    source: { key: bytes(`source of ${key}`), modRevision: 0n, isMoved: false },
  }));
  return writeChanges(await openStore(store.reading(), bytes('a')), List.of(changes), options);
}

it.each(KEYS)('a run into an empty range writes nothing if another client has created the key %s', async (key) => {
  const store = new KeyStore({ [key]: 'theirs' });
  expect(await createKeys(store)).toMatchObject({ revisions: [], stop: { error: { reason: 'conflict' } } });
  expect(store.keys()).toEqual({ [key]: 'theirs' });
});

it.each(KEYS)(
  "after a lost answer, another client's equal write of only the key %s does not count as ours",
  async (key) => {
    const store = new KeyStore();
    store.before = (method, request) => {
      if (method !== 'txn' || !('compare' in request)) return undefined;
      store.put({ [key]: 'ours' });
      return unavailable();
    };
    const { revisions, stop } = await createKeys(store);
    expect([revisions, stop?.uncertain.length]).toEqual([[], KEYS.length]);
  },
);

it('a run offers no revision to undo if the cluster was restored midway', async () => {
  const store = new KeyStore({ x: '' });
  const outcome = await createKeys(store, { maxItems: 1, onWritten: () => store.replace() });
  expect(outcome).toMatchObject({ revisions: [], stop: { error: { reason: 'history-changed' } } });
});

/** Deletes the prefix `k` as `del --save-first` does, while another client acts just after the snapshot. */
async function deleteAfter(meddle: (store: KeyStore) => void) {
  const store = new KeyStore({ k1: 'saved' });
  const range = prefixRange(bytes('k'));
  async function* keys() {
    yield* (await store.client.kv.range(range, {})).kvs;
    meddle(store);
  }
  const outcome = await deleteSaved(store.reading(), { range, revision: store.revision, keys: keys(), prevKv: false });
  return { revisions: outcome.revisions, hasStopped: outcome.stop !== undefined, keys: store.keys() };
}

it.each(['k0', 'k1', 'k2'])(
  'del --save-first deletes nothing if %s is one revision newer than the snapshot',
  async (key) => {
    const result = await deleteAfter((store) => store.put({ [key]: 'new' }));
    expect(result).toEqual({ revisions: [], hasStopped: true, keys: { k1: 'saved', [key]: 'new' } });
  },
);

it("the undo of del --save-first has its own revision, and never another client's revision", async () => {
  expect(await deleteAfter((store) => store.put({ other: '' }))).toMatchObject({ revisions: [4n] });
  expect(await deleteAfter((store) => store.del('k1'))).toEqual({ revisions: [], hasStopped: false, keys: {} });
});
