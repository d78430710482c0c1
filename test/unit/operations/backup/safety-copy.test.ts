import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { prefixRange } from '../../../../src/base/index.ts';
import { type Database, withDatabase } from '../../../../src/offline/snapshot/index.ts';
import { requireSameHistory, savedKeys } from '../../../../src/operations/backup/safety-copy.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import { bytes, KeyStore, refusalOf } from '../../../support/fakes/key-store.ts';
import { History } from '../../../support/offline/history.ts';
import { uint64 } from '../../offline/snapshot/sample-snapshot.ts';

type Keys = Record<string, string>;

const KEYS = { a: '1', b: '2' };
const HINT = 'hint: keep that file, and give --save-first=NEW_FILE';

/** Opens the snapshot that a new KeyStore with these keys would send, if it had these members. */
function withSnapshot<T>(keys: Keys, memberIds: string[], work: (database: Database) => Promise<T>): Promise<T> {
  const history = new History();
  for (const change of Object.entries(keys)) history.commit([change]);
  const meta = { consistent_index: uint64(Number(new KeyStore(keys).raftIndex)) };
  const members = Object.fromEntries(memberIds.map((id) => [id, bytes('{}')]));
  return withDatabase(history.write('/s.db', { meta, members }), '/s.db', work);
}

/** The store is a cluster with the members `ab` and `cd`. */
function dependenciesOf(store: KeyStore) {
  const { cluster } = fakeClient({ cluster: { memberList: { members: [{ ID: 0xabn }, { ID: 0xcdn }] } } });
  const connect = async () => ({ ...store.client, cluster });
  return { access: { ...store.access, client: connect, connect }, signal: new AbortController().signal };
}

describe('an existing snapshot and the history of the cluster', () => {
  const check = (store: KeyStore, saved: Keys = KEYS, memberIds = ['ab']): Promise<bigint> =>
    withSnapshot(saved, memberIds, (database) => requireSameHistory(dependenciesOf(store), database));
  const foreign = (cause: string): string[] => [
    'unfit-snapshot',
    '/s.db is not a snapshot of this cluster as it is now: nothing was changed',
    `cause: ${cause}`,
    HINT,
  ];
  const RESTORED = foreign('the cluster was restored or emptied since it was saved');

  it('a snapshot fits a cluster that has not changed', async () => {
    expect(await check(new KeyStore(KEYS))).toBe(3n);
  });

  it('a snapshot fits a cluster in which keys were added, changed and deleted since', async () => {
    const store = new KeyStore(KEYS);
    store.put({ b: 'changed', c: 'added' });
    store.del('a');
    expect(await check(store)).toBe(3n);
  });

  it('a snapshot fits a cluster whose keys were all deleted', async () => {
    const store = new KeyStore(KEYS);
    for (const key of Object.keys(KEYS)) store.del(key);
    expect(await check(store)).toBe(3n);
  });

  it.each([
    ['shares only one member with the cluster', ['cd', 'ef']],
    ['lists no members, as before etcd 3.5', []],
  ])('a snapshot fits if it %s', async (_, memberIds) => {
    expect(await check(new KeyStore(KEYS), KEYS, memberIds)).toBe(3n);
  });

  it('the keys are sampled in small pages, because etcd loads their values', async () => {
    const keys = Object.fromEntries(Array.from({ length: 250 }, (_, at) => [`k${at}`, 'v']));
    const store = new KeyStore(keys);
    const limits: number[] = [];
    store.before = (_, { limit = 0n }: { limit?: bigint }) => void limits.push(Number(limit));
    await check(store, keys);
    expect(Math.max(...limits)).toBe(20);
  });

  it('a snapshot with other members is refused', async () => {
    expect(await refusalOf(check(new KeyStore(KEYS), KEYS, ['ef']))).toEqual(foreign('it has other members'));
  });

  it('a snapshot is refused if the cluster has a lower revision', async () => {
    const store = new KeyStore(KEYS);
    store.replace({ a: '1' });
    expect(await refusalOf(check(store))).toEqual(RESTORED);
  });

  it('a snapshot is refused if the log has grown by fewer entries than there are new revisions', async () => {
    const store = new KeyStore(KEYS);
    store.put({ c: '3', d: '4' });
    store.raftIndex--;
    expect(await refusalOf(check(store))).toEqual(RESTORED);
  });

  it.each([
    ['has another revision in the snapshot', { b: '2', a: '1' }, 'a'],
    ['is missing from the snapshot', { a: '1', c: '2' }, 'b'],
  ])('a snapshot is refused if a key that has not changed since %s', async (_, saved, key) => {
    expect(await refusalOf(check(new KeyStore(KEYS), saved))).toEqual(foreign(`the key ${key} has another history`));
  });
});

describe('a snapshot and the keys that are to be deleted', () => {
  const SAVED = { 'app/a': '1', 'app/b': '2', other: '3' };
  const check = (store: KeyStore): Promise<unknown[]> =>
    withSnapshot(SAVED, [], (database) =>
      Readable.from(savedKeys(dependenciesOf(store), database, prefixRange(bytes('app/')))).toArray(),
    );
  const lacking = (key: string): string[] => [
    'unfit-snapshot',
    '/s.db lacks the present value of a key: nothing was changed',
    `cause: ${key} was written after the snapshot`,
    HINT,
  ];

  it('deleted keys and writes outside the range do not matter', async () => {
    const store = new KeyStore(SAVED);
    store.del('app/a');
    store.put({ other: 'changed' });
    await expect(check(store)).resolves.toHaveLength(1);
  });

  it.each([
    ['was added', 'app/c', '4'],
    ['was changed', 'app/b', 'changed'],
    ['was written again with the same value', 'app/b', '2'],
  ])('the snapshot is refused if a key %s', async (_, key, value) => {
    const store = new KeyStore(SAVED);
    store.put({ [key]: value });
    expect(await refusalOf(check(store))).toEqual(lacking(key));
  });

  it('the snapshot is refused if a key has another value at the same revision', async () => {
    expect(await refusalOf(check(new KeyStore({ ...SAVED, 'app/b': 'from another cluster' })))).toEqual(
      lacking('app/b'),
    );
  });
});
