/**
 * A transaction writes, and also has a read that etcd refuses, for its revision or its permission. Before 3.7.0, etcd's members then differ for
 * good. The members' own hashes and keys judge that.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../../src/library/index.ts';
import { runPatiently } from '../../../support/cli.ts';
import { findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { ALICE, ROOT } from '../../../support/servers/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { openClient } from '../../../../src/client/index.ts';

const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();
const [COMPACTED, VALID, FUTURE] = [2n, 4n, 1_000_000n];

describeReleases(releases, 'a transaction that writes and has a refused read, on etcd', (release) => {
  let cluster: EtcdCluster;
  let keys = 0;
  beforeAll(async () => {
    cluster = await startCluster({ release, members: 3, auth: true });
    for (const value of ['2', '3', '4', '5'])
      await cluster.gateway.call('kv/put', { key: base64('app/config'), value: base64(value) });
    // alice may write the keys below blind/ and the key half, but may not read them.
    for (const perm of [{ key: base64('blind/'), range_end: base64('blind0') }, { key: base64('half') }])
      await cluster.gateway.call('auth/role/grant', { name: 'app', perm: { ...perm, permType: 'WRITE' } });
    // She may use the keys of these queues, but may not read the whole queue, or the key with the name of the lock.
    for (const [key, end] of [
      ['part/1', 'part/g'],
      ['half/', 'half0'],
    ])
      await cluster.gateway.call('auth/role/grant', {
        name: 'app',
        perm: { permType: 'READWRITE', key: base64(key!), range_end: base64(end!) },
      });
    await cluster.gateway.call('kv/compaction', { revision: 4, physical: true });
    for (const gateway of cluster.gateways) await gateway.login(ROOT);
  });
  afterAll(() => cluster.stop());

  /** Returns how many members have the key, and fails if their revisions or hashes differ. */
  async function copiesOf(key: string): Promise<number> {
    type Read = { kvs?: []; header: { revision: string } };
    const reads = await Promise.all(cluster.gateways.map((each) => each.call<Read>('kv/range', { key: base64(key) })));
    expect(new Set(reads.map(({ header }) => header.revision)).size).toBe(1);
    const copies = reads.flatMap(({ kvs = [] }) => kvs);
    const flags = [`--endpoints=${cluster.endpoints.join(',')}`, `--user=${ROOT.name}:${ROOT.password}`];
    const { out } = await runPatiently(['endpoint', 'hashkv', ...flags], openClient);
    const hashes = out.match(/(?<=^\S+, )\d+/gm) ?? [];
    expect(hashes).toEqual([hashes[0], hashes[0], hashes[0]]);
    return copies.length;
  }

  async function txn(compare: string, success: string, failure = '') {
    const stdin = [compare, success, failure].map((part) => (part === '' ? '\n' : `${part}\n\n`)).join('');
    const login = `--user=${ALICE.name}:${ALICE.password}`;
    return runPatiently(['txn', `--endpoints=${cluster.endpoints[0]}`, login], openClient, { stdin });
  }

  const NEVER = 'version("app/config") = "0"';

  it.each([
    [COMPACTED, 'has been compacted'],
    [FUTURE, 'is a future revision'],
  ])('txn fails for the revision %i in either branch, and no member writes', async (revision, text) => {
    const key = `app/${++keys}`;
    const branch = `put ${key} 1\nget app/config --rev=${revision} --consistency=s`;
    for (const run of [await txn('', branch), await txn(NEVER, '', branch)])
      expect(run).toMatchObject({ code: 1, err: expect.stringContaining(text) });
    expect(await copiesOf(key)).toBe(0);
  });

  it('txn reads a valid old revision, and all members write', async () => {
    const key = `app/${++keys}`;
    const run = await txn('', `put ${key} 1\nget app/ --prefix --rev=${VALID}`);
    expect(run).toMatchObject({ code: 0, out: 'SUCCESS\n\nOK\n\napp/config\n4\n' });
    expect(await copiesOf(key)).toBe(3);
  });

  it('txn runs the other branch as always, with its writes', async () => {
    const [skipped, written] = [`app/${++keys}`, `app/${++keys}`];
    const run = await txn(NEVER, `put ${skipped} 1\nget app/config --rev=${COMPACTED}`, `put ${written} 1`);
    expect(run).toMatchObject({ code: 0, out: 'FAILURE\n\nOK\n' });
    expect([await copiesOf(skipped), await copiesOf(written)]).toEqual([0, 3]);
  });

  it('the library fails such a transaction, also if the write is nested, and no member writes', async () => {
    await using etcd = await connect({ endpoints: [cluster.endpoints[0]!], user: ALICE });
    const key = `app/${++keys}`;
    const put = { put: key, value: '1' };
    for (const write of [put, { transaction: { do: [put] } }]) {
      const transaction = etcd.transaction({ do: [{ get: 'app/config', revision: COMPACTED }, write] });
      await expect(transaction).rejects.toMatchObject({ reason: 'compacted', mayHaveBeenApplied: false });
    }
    expect(await copiesOf(key)).toBe(0);
  });

  const denied = { code: 1, err: expect.stringContaining('permission denied') };

  it('txn refuses a forbidden put beside a compacted read, although that branch does not run', async () => {
    const key = `app/${++keys}`;
    expect(await txn('', `put ${key} 1`, `put secret 1\nget app/config --rev=${COMPACTED}`)).toMatchObject(denied);
    expect(await copiesOf(key)).toBe(0);
  });

  describe.each([
    ['a forbidden key', 'secret', 'secret', 0],
    ['a forbidden range', 'secret/ --prefix', { prefix: 'secret/' }, 0],
    ['a partly permitted range', 'app --prefix', { prefix: 'app' }, 0],
    ['a permitted range', 'app/ --prefix', { prefix: 'app/' }, 3],
  ])('with a read of %s', (what, words, get, copies) => {
    it.each(['same', 'other'])(`txn with ${what} in the %s branch leaves ${copies} copies`, async (branch) => {
      for (const compare of ['', 'version("app/config") > "0"']) {
        const key = `app/${++keys}`;
        const [write, read] = [`put ${key} 1`, `get ${words}`];
        const run = await (branch === 'same' ? txn(compare, `${write}\n${read}`) : txn(compare, write, read));
        expect(run).toMatchObject(copies === 0 ? denied : { code: 0 });
        expect(await copiesOf(key)).toBe(copies);
      }
    });

    it.each([
      ['same', 'plain'],
      ['same', 'nested'],
      ['other', 'plain'],
      ['other', 'nested'],
    ])(`the library with ${what} in the %s branch and a %s write leaves ${copies} copies`, async (branch, kind) => {
      await using etcd = await connect({ endpoints: [cluster.endpoints[0]!], user: ALICE });
      const put = { put: `app/${++keys}`, value: '1' };
      const write = kind === 'plain' ? put : { transaction: { do: [put] } };
      const result = etcd.transaction(branch === 'same' ? { do: [write, { get }] } : { do: [write], else: [{ get }] });
      expect(await result.catch((error: unknown) => error)).toMatchObject(
        copies === 0 ? { reason: 'denied', mayHaveBeenApplied: false } : { succeeded: true },
      );
      expect(await copiesOf(put.put)).toBe(copies);
    });
  });

  it('a client without a login changes no member by a nested write beside a read', async () => {
    await using etcd = await connect({ endpoints: [cluster.endpoints[0]!] });
    const put = { put: `app/${++keys}`, value: '1' };
    await expect(etcd.transaction({ do: [{ transaction: { do: [put] } }, { get: 'secret' }] })).rejects.toThrow(
      'user name is empty',
    );
    expect(await copiesOf(put.put)).toBe(0);
  });

  it.each(['blind', 'part'])(
    'each kind of lock and election on the unreadable queue %s changes all members alike',
    async (name) => {
      const flags = [`--endpoints=${cluster.endpoints[0]}`, `--user=${ALICE.name}:${ALICE.password}`];
      for (const words of [
        ['lock', name],
        ['elect', name, 'v'],
      ]) {
        expect(await runPatiently([...words, ...flags], openClient)).toMatchObject(denied);
        expect(await copiesOf(name)).toBe(0);
      }
      await using etcd = await connect({ endpoints: [cluster.endpoints[0]!], user: ALICE });
      // `lead` keeps trying once etcd has created its key, which it does in the partly permitted queue.
      const leads = name === 'blind' ? [() => etcd.lead(name, async () => undefined)] : [];
      for (const take of [() => etcd.lock(name), () => etcd.tryLock(name), ...leads]) {
        await expect(take()).rejects.toMatchObject({ reason: 'denied' });
        expect(await copiesOf(name)).toBe(0);
      }
    },
  );

  it("a lock in the way of the package etcd3 changes all members alike if the user may not read the lock's own key", async () => {
    await using etcd = await connect({ endpoints: [cluster.endpoints[0]!], user: ALICE });
    for (const take of [() => etcd.lock('half', { etcd3: true }), () => etcd.tryLock('half', { etcd3: true })]) {
      await expect(take()).rejects.toMatchObject({ reason: 'denied' });
      expect(await copiesOf('half')).toBe(0);
    }
    await (await etcd.lock('app/job', { etcd3: true })).release();
  });
});
