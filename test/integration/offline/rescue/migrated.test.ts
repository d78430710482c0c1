/** `etcdctl migrate` of etcd 3.3 copies the v2 store into the database, with gaps between the revisions. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { openDatabase } from '../../../../src/storage/bbolt/index.ts';
import { findRelease } from '../../../support/servers/binaries.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64 } from '../../../support/servers/gateway.ts';
import { BUSY_TIMEOUTS } from '../files/source-cluster.ts';
import { PAGE } from './damage.ts';
import { DB, FLAGS, type Model, readModel, readTree, type Tree } from './history.ts';
import { filesOf, noLock, salvaged } from './salvaged.ts';

async function startsOn(tree: Tree): Promise<string | undefined> {
  const { members } = await inspectDataDirs({ files: filesOf(tree), lock: noLock }, [{ dataDir: '/data' }], 0);
  return members[0]?.starts;
}

const leavesOf = (tree: Tree): number[] =>
  Array.from(openDatabase(`/data/${DB}`, filesOf(tree)).bucket('key')!.leaves(), ({ id }) => id);

function changed(tree: Tree, change: (database: Buffer) => unknown): Tree {
  const database = Buffer.from(tree.get(DB)!);
  change(database);
  return new Map(tree).set(DB, database);
}

describeReleases([findRelease('3.3') ?? []].flat(), 'a v2 store that was migrated by etcd', (release) => {
  let cluster: EtcdCluster;
  /** The member right after the migration, and after it has also served writes of the v3 API. */
  let fresh: { tree: Tree; model: Model };
  let used: { tree: Tree; model: Model };
  let snapshot: Buffer;

  beforeAll(async () => {
    cluster = await startCluster({ release, flags: FLAGS });
    const { gateway, endpoints, directory } = cluster;
    const member = cluster.members[0]!;
    const etcdctl = (...args: string[]) =>
      execFileSync(release.etcdctl, args, { stdio: 'pipe', env: { ETCDCTL_API: '3' } });
    for (let i = 0; i < 90; i++) {
      const [method, path] = i % 10 === 9 ? ['POST', 'queue'] : ['PUT', `app/${(i * i) % 67}`];
      const body = new URLSearchParams({ value: `v2 value ${i} `.repeat(20) });
      const response = await fetch(`http://${endpoints[0]}/v2/keys/${path}`, { method, body });
      expect(await response.json()).toHaveProperty('node');
    }
    await member.stop();
    etcdctl('migrate', `--data-dir=${member.dataDirectory}`);
    const tree = readTree(member.dataDirectory);
    member.start();
    await cluster.waitHealthy(0);
    fresh = { tree, model: await readModel(gateway) };
    etcdctl(`--endpoints=${endpoints[0]}`, ...BUSY_TIMEOUTS, 'snapshot', 'save', join(directory, 'saved.db'));
    snapshot = readFileSync(join(directory, 'saved.db'));
    for (let i = 0; i < 40; i++)
      await gateway.call('kv/put', { key: base64(`/new/${i}`), value: base64(`v3 value ${i} `.repeat(20)) });
    await gateway.call('kv/put', { key: base64('/app/1'), value: base64('changed') });
    const model = await readModel(gateway);
    await member.stop();
    used = { tree: readTree(member.dataDirectory), model };
  });
  afterAll(() => cluster.stop());

  it('inspect and salvage find no damage in a migrated member, and salvage keeps what etcd serves', async () => {
    for (const { tree, model } of [fresh, used]) {
      expect(await startsOn(tree)).toBe('yes');
      const result = await salvaged(filesOf(tree));
      // The originals are still in the v2 store, which no snapshot holds.
      expect(result).toMatchObject({ doubts: [{ kind: 'v2' }], compactRevision: 0n });
      expect(result.model).toEqual(model);
    }
  });

  it('salvage accepts a snapshot of a migrated member as its source and as --base', async () => {
    const alone = await salvaged(filesOf(new Map([['s.db', snapshot]])), { source: '/data/s.db' });
    expect([alone.verdict, alone.model]).toEqual(['exact', fresh.model]);
    const based = await salvaged(filesOf(new Map(used.tree).set('s.db', snapshot)), { base: '/data/s.db' });
    expect([based.database, based.model]).toEqual(['/data/s.db', used.model]);
  });

  it('inspect and salvage report a destroyed page of migrated keys', async () => {
    const at = leavesOf(fresh.tree)[1]! * PAGE;
    const tree = changed(fresh.tree, (database) => database.fill(0, at, at + PAGE));
    expect(await startsOn(tree)).toBe('no');
    expect((await salvaged(filesOf(tree))).doubts[0]).toMatchObject({ kind: 'revisions' });
  });

  it('salvage reports a gap among the keys that were created after the migration, even without the log', async () => {
    const count = leavesOf(used.tree).at(-2)! * PAGE + 10;
    const tree = changed(used.tree, (database) => database.writeUInt16LE(database.readUInt16LE(count) - 1, count));
    const { doubts } = await salvaged(filesOf(new Map([['db', tree.get(DB)!]])), { source: '/data/db' });
    expect(doubts[0]).toMatchObject({ kind: 'revisions' });
    expect(doubts[0]?.revisions?.[0]?.from).toBeGreaterThan(fresh.model.revision);
  });
});
