import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Client, openClient } from '../../../../src/client/index.ts';
import type { RangeResponse } from '../../../../src/protocol/wire/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { utf8 } from '../../../support/bytes.ts';
import { findReleases, SERIES } from '../../../support/servers/binaries.ts';
import { type CliRun, runCli, runOffline } from '../../../support/cli.ts';
import { describeReleases } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { until } from '../../../support/until.ts';

const all = { key: utf8('\0'), range_end: utf8('\0') };

/** Keys and values, `key=value`, in key order. */
const pairs = ({ kvs }: RangeResponse): string[] =>
  kvs.map(({ key, value }) => `${Buffer.from(key).toString()}=${Buffer.from(value).toString()}`);

const key = (n: number): string => `k${String(n).padStart(5, '0')}`;
const clientOf = ({ endpoints }: EtcdCluster): Promise<Client> => openClient({ ...defaultSettings.client, endpoints });
const op = (name: string) => ({ request_put: { key: utf8(`p/${name}`), value: utf8(name) } });

describeReleases(findReleases(process.env, SERIES), 'make-mirror, on etcd', (release) => {
  let clusters: readonly EtcdCluster[];
  let source: Client;
  let target: Client;

  beforeEach(async () => {
    const [from, to] = await Promise.all([startCluster({ release }), startCluster({ release })]);
    clusters = [from, to];
    [source, target] = await Promise.all([clientOf(from), clientOf(to)]);
  });
  afterEach(async () => {
    source.close();
    target.close();
    await Promise.all(clusters.map((cluster) => cluster.stop()));
  });

  const put = (key: string, value: string) => source.kv.put({ key: utf8(key), value: utf8(value) });
  const del = (key: string) => source.kv.deleteRange({ key: utf8(key) });
  const atTarget = async (): Promise<string[]> => pairs(await target.kv.range(all));

  /** Starts a mirror, which ends only when the source goes away. */
  function mirror(words: readonly string[] = []): Promise<CliRun> {
    const [from, to] = clusters.map(({ endpoints }) => endpoints.join());
    return runCli(['make-mirror', ...words, '--endpoints', from!, to!], openClient);
  }

  it('make-mirror copies thousands of keys while they change, and misses no change', async () => {
    const count = 2500;
    await Promise.all(Array.from({ length: count }, (_, n) => put(key(n), 'before')));
    void mirror();
    for (let n = 0; n < count; n += 50) {
      await put(key(n), 'during');
      await del(key(n + 1));
    }
    await put('z', 'the last');
    await until(async () => (await atTarget()).at(-1) === 'z=the last');
    expect(await atTarget()).toEqual(pairs(await source.kv.range(all)));
  });

  it('make-mirror applies each revision atomically and in order', async () => {
    void mirror(['--prefix=p/', '--dest-prefix=q/', '--max-txn-ops=3']);
    await put('p/', 'first');
    await until(async () => (await atTarget()).length === 1);
    await source.kv.txn({ success: ['a', 'b', 'c'].map(op) });
    await source.kv.txn({ success: ['d', 'e', 'f', 'g'].map(op) });
    await del('p/a');
    await put('other', 'not mirrored');
    await put('p/z', 'z');
    await until(async () => (await atTarget()).includes('q/z=z'));
    const { kvs } = await target.kv.range(all);
    const revisions = kvs.map(({ key, mod_revision }) => [Buffer.from(key).toString(), mod_revision] as const);
    const first = revisions[0]![1];
    expect(revisions).toEqual([
      ['q/', first],
      ['q/b', first + 1n],
      ['q/c', first + 1n],
      ['q/d', first + 2n],
      ['q/e', first + 2n],
      ['q/f', first + 2n],
      ['q/g', first + 3n],
      ['q/z', first + 5n],
    ]);
  });

  it('make-mirror --rev copies the changes since the given revision, without renaming the keys', async () => {
    await put('p/a', '1');
    const { header } = await put('p/b', '2');
    await put('p/c', '3');
    void mirror(['--prefix=p/', `--rev=${header?.revision}`]);
    await until(async () => (await atTarget()).length === 2);
    expect(await atTarget()).toEqual(['p/b=2', 'p/c=3']);
  });

  it('make-mirror resumes after the source was unreachable', async () => {
    void mirror();
    await put('a', '1');
    await until(async () => (await atTarget()).length === 1);
    await clusters[0]!.members[0]!.kill();
    clusters[0]!.members[0]!.start();
    await clusters[0]!.waitHealthy(0);
    await put('b', '2');
    await until(async () => (await atTarget()).length === 2);
    expect(await atTarget()).toEqual(['a=1', 'b=2']);
  });

  it("make-mirror fails with etcd's message if the start revision has been compacted", async () => {
    const { header: first } = await put('a', '1');
    const { header: second } = await put('a', '2');
    await source.kv.compact({ revision: second?.revision ?? 0n });
    expect(await mirror([`--rev=${first?.revision}`])).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringMatching(/^Error: etcdserver: mvcc: required revision has been compacted\n/),
    });
  });

  /** Starts a mirror, and interrupts it with an action when it is about to write its first key. */
  function mirrorAround(action: () => Promise<unknown>): Promise<CliRun> {
    const [from, to] = clusters.map(({ endpoints }) => endpoints.join());
    let acting: Promise<unknown> | undefined;
    const put: Client['kv']['put'] = (...args) => (acting ??= action()).then(() => target.kv.put(...args));
    const kv: Client['kv'] = Object.create(target.kv, { put: { value: put } });
    return runCli(['make-mirror', '--endpoints', from!, to!], (config) =>
      config.endpoints.join() === to
        ? Object.create(target, { kv: { value: kv }, close: { value: () => undefined } })
        : openClient(config),
    );
  }

  it('make-mirror goes on if the source is compacted during the first copy', async () => {
    await put('a', '1');
    await put('b', '2');
    void mirrorAround(async () => {
      await del('b');
      await put('a', 'new');
      await source.kv.compact({ revision: (await put('z', 'z')).header?.revision ?? 0n });
    });
    await expect.poll(atTarget).toEqual(['a=new', 'z=z']);
  });

  it('make-mirror stops and keeps all keys if the source is restored with --mark-compacted during the first copy', async () => {
    const [from] = clusters;
    const [member] = from!.members;
    const snapshot = join(from!.directory, 'snapshot.db');
    await put('a', '1');
    await runCli(['snapshot', 'save', snapshot, '--endpoints', from!.endpoints.join()], openClient);
    await put('lost', 'the only copy');
    const { code, err } = await mirrorAround(async () => {
      await member!.kill();
      rmSync(member!.dataDirectory, { recursive: true });
      const restored = await runOffline('etcdutl', [
        'snapshot',
        'restore',
        snapshot,
        `--data-dir=${member!.dataDirectory}`,
        '--name=m1',
        '--initial-cluster=m1=unix://m1:1',
        '--initial-advertise-peer-urls=unix://m1:1',
        '--bump-revision=1000',
        '--mark-compacted',
      ]);
      if (restored.code !== 0) throw new Error(restored.err);
      member!.start();
      await from!.waitHealthy(0);
    });
    expect([code, err]).toEqual([1, expect.stringContaining('restored or replaced: it has begun a new raft log')]);
    expect(await atTarget()).toEqual(['a=1', 'lost=the only copy']);
  });

  it('make-mirror says that the destination refused the login, and names the --dest-user flag', async () => {
    await target.auth.userAdd({ name: 'root', password: 'pw' });
    await target.auth.userGrantRole({ user: 'root', role: 'root' });
    await target.auth.authEnable();
    await put('a', '1');
    expect(await mirror(['--dest-user=root:wrong'])).toMatchObject({
      code: 2,
      err: expect.stringMatching(
        /^Error: etcdserver: authentication failed, invalid user ID or password\n {2}the error comes from the destination\n[^]*--dest-user/,
      ),
    });
    expect(await mirror()).toMatchObject({
      code: 1,
      err: expect.stringMatching(
        /^Error: etcdserver: user name is empty\n {2}the error comes from the destination\n[^]*--dest-user/,
      ),
    });
  });
});
