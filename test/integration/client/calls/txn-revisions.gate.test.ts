/**
 * A transaction writes, and also reads at a revision that the store lacks. Before 3.7.0, etcd's members then differ for
 * good. The members' own hashes and keys judge that.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../../../src/library/index.ts';
import { runCli } from '../../../support/cli.ts';
import { findRelease, findReleases, lastOrEach, SERIES } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { ALICE, ROOT } from '../../../support/servers/etcd-auth.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { openClient } from '../../../../src/client/index.ts';

const releases = [findRelease('3.3') ?? [], lastOrEach(findReleases(process.env, SERIES.slice(1)))].flat();
const [COMPACTED, VALID, FUTURE] = [2n, 4n, 1_000_000n];

describeReleases(releases, 'a transaction that writes and reads at a revision, on etcd', (release) => {
  let cluster: EtcdCluster;
  let keys = 0;
  beforeAll(async () => {
    cluster = await startCluster({ release, members: 3, auth: true });
    for (const value of ['2', '3', '4', '5'])
      await cluster.gateway.call('kv/put', { key: base64('app/config'), value: base64(value) });
    await cluster.gateway.call('kv/compaction', { revision: 4, physical: true });
    for (const gateway of cluster.gateways) await gateway.login(ROOT);
  });
  afterAll(() => cluster.stop());

  /** Returns how many members have the key, and fails if their hashes differ. */
  async function copiesOf(key: string): Promise<number> {
    const reads = cluster.gateways.map((gateway) => gateway.call<{ kvs?: [] }>('kv/range', { key: base64(key) }));
    const copies = (await Promise.all(reads)).flatMap(({ kvs = [] }) => kvs);
    const flags = [`--endpoints=${cluster.endpoints.join(',')}`, `--user=${ROOT.name}:${ROOT.password}`];
    const { out } = await runCli(['endpoint', 'hashkv', ...flags], openClient);
    const hashes = out.match(/(?<=^\S+, )\d+/gm) ?? [];
    expect(hashes).toEqual([hashes[0], hashes[0], hashes[0]]);
    return copies.length;
  }

  async function txn(compare: string, success: string, failure = '') {
    const stdin = [compare, success, failure].map((part) => (part === '' ? '\n' : `${part}\n\n`)).join('');
    const login = `--user=${ALICE.name}:${ALICE.password}`;
    return runCli(['txn', `--endpoints=${cluster.endpoints[0]}`, login], openClient, { stdin });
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
});
