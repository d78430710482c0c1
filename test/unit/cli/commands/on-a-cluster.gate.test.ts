/** The guards of commands that only show with a server: each test checks the exit code, and the keys afterwards. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import type { ClusterOptions } from '../../../../src/embed/index.ts';
import { runCli } from '../../../support/cli.ts';
import type { FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { setUp } from '../../../support/library.ts';

const data = { 'app/a': '1', 'app/b': '2' };

/** In a command line, FILE stands for a path that does not exist yet. */
async function start(options: ClusterOptions = {}) {
  const { cluster, etcd } = await setUp({ data, ...options });
  const file = join(temporaryFolder('guards-'), 'saved.db');
  const connection = [`--endpoints=${cluster.endpoints.join()}`, '--dial-timeout=60s', '--command-timeout=60s'];
  const etcdctl = (line: string, io: FakeIoOptions = {}, open = openClient) =>
    runCli([...connection, ...line.split(' ').map((word) => word.replace('FILE', file))], open, io);
  return { cluster, etcd, file, etcdctl };
}

const failure = (text: string, code = 1) => ({ code, err: expect.stringContaining(text) });

describe('lock', () => {
  it.each([
    ['3.3', { code: -1, signal: 'killed' }, 1],
    ['3.3', { code: 7 }, 1],
    ['', { code: -1, signal: 'killed' }, 255],
    ['', { code: 7 }, 7],
  ])(
    'in place of release "%s", lock reports the end %j of its command with exit code %i',
    async (release, exit, code) => {
      const { cluster, etcdctl } = await start();
      const env = { ETCDCTL_REPLACES: release, ETCDCTL_API: '3' };
      expect(await etcdctl('lock job -- work', { env, runChild: async () => exit })).toMatchObject(
        failure('signal' in exit ? 'signal: killed' : 'exit status 7', code),
      );
      expect(await cluster.dump()).toEqual(data);
    },
  );

  it.each(['--no-wait', '--timeout=1ms'])(
    'lock %s does not run its command while another key is first',
    async (flag) => {
      const { cluster, etcd, etcdctl } = await start();
      await using held = await etcd.lock('job');
      expect(await etcdctl(`lock job ${flag} -- work`)).toMatchObject(failure(`${held.key}, with the lease`, 75));
      expect(await etcdctl(`lock app ${flag} -- work`)).toMatchObject(failure('It has no lease', 75));
      expect(await cluster.dump()).toEqual({ ...data, [held.key]: '' });
    },
  );
});

describe('--save-first', () => {
  it('del --save-first leaves a file that has the deleted keys', async () => {
    const { cluster, etcdctl } = await start();
    expect(await etcdctl('del app/ --prefix --save-first=FILE')).toMatchObject({ code: 0, out: '2\n' });
    expect(await cluster.dump()).toEqual({});
    await etcdctl('del app/ --prefix --save-first=FILE');
    expect((await etcdctl('snapshot get FILE app/ --prefix')).out).toBe('app/a\n1\napp/b\n2\n');
  });

  it('del and rollback change nothing if the existing file of --save-first is not sound', async () => {
    const { cluster, file, etcdctl } = await start();
    await etcdctl('snapshot save FILE');
    const withoutDigest = readFileSync(file).subarray(0, -32);
    for (const content of ['notes', withoutDigest, Buffer.concat([withoutDigest, Buffer.alloc(32)])]) {
      writeFileSync(file, content);
      for (const command of ['del', 'rollback --to-rev=1 --yes'])
        expect(await etcdctl(`${command} app/ --prefix --save-first=FILE`)).toMatchObject(
          failure('is not a sound snapshot'),
        );
    }
    expect(await cluster.dump()).toEqual(data);
  });

  it('del deletes nothing if the file of --save-first lacks the present value of a key', async () => {
    const { cluster, etcd, etcdctl } = await start();
    await etcdctl('snapshot save FILE');
    await etcd.put('app/a', 'unsaved');
    expect(await etcdctl('del app/ --prefix --save-first=FILE')).toMatchObject(failure('nothing was changed'));
    expect(await cluster.dump()).toEqual({ ...data, 'app/a': 'unsaved' });
  });

  it('del --save-first fails, and deletes nothing, if a key is written just before the deletion', async () => {
    const { cluster, etcd, etcdctl } = await start();
    const racing: typeof openClient = async (config) => {
      const client = await openClient(config);
      const txn: typeof client.kv.txn = async (request, bounds) => {
        if (request.success?.some((each) => each.request_delete_range)) await etcd.put('app/a', 'unsaved');
        return client.kv.txn(request, bounds);
      };
      return { ...client, kv: { ...client.kv, txn } };
    };
    expect(await etcdctl('del app/ --prefix --save-first=FILE', {}, racing)).toMatchObject(
      failure('nothing was deleted'),
    );
    expect(await cluster.dump()).toEqual({ ...data, 'app/a': 'unsaved' });
  });

  it('del deletes nothing if the file of --save-first comes from another cluster', async () => {
    const [own, other] = [await start(), await start({ data: { c: '1', d: '2' } })];
    await other.etcdctl('snapshot save FILE');
    writeFileSync(own.file, readFileSync(other.file));
    expect(await own.etcdctl('del app/ --prefix --save-first=FILE')).toMatchObject(
      failure('not a snapshot of this cluster'),
    );
    expect(await own.cluster.dump()).toEqual(data);
  });

  it('rollback compacts a full database only with --free-space, and only after it has saved the history', async () => {
    const { cluster, etcd, etcdctl } = await start({ quotaBytes: 1_000_000 });
    // This value does not fit twice, so no defragmentation makes room for it while the history has it.
    const revision = await etcd.put('app/large', 'x'.repeat(550_000));
    await etcd.delete({ prefix: 'app/' });
    while (await etcd.put('filler', 'x'.repeat(100_000)).catch(() => false));
    const rollback = `rollback app/ --prefix --to-rev=${revision} --yes`;
    expect(await etcdctl(rollback)).toMatchObject(failure('--free-space'));
    expect((await etcdctl(`${rollback} --free-space`)).code).toBe(1);
    expect((await etcd.get('app/a', { revision }))?.value).toBe('1');
    expect(await etcdctl(`${rollback} --free-space --save-first=FILE`)).toMatchObject({
      code: 0,
      out: expect.stringContaining('disarmed NOSPACE'),
    });
    expect(await cluster.dump()).toMatchObject(data);
    expect((await etcdctl(`snapshot get FILE app/b --rev=${revision}`)).out).toBe('app/b\n2\n');
  });
});

describe('snapshots', () => {
  it('snapshot save --skip-existing saves once, and then keeps the file', async () => {
    const { etcd, etcdctl } = await start();
    await etcdctl('snapshot save FILE --skip-existing');
    await etcd.put('app/a', 'later');
    expect((await etcdctl('snapshot save FILE --skip-existing')).code).toBe(0);
    expect((await etcdctl('snapshot get FILE app/a')).out).toBe('app/a\n1\n');
  });

  it('snapshot get --must-exist succeeds only if it finds a key', async () => {
    const { etcdctl } = await start();
    await etcdctl('snapshot save FILE');
    for (const form of ['/a', '/ --prefix', '/* --glob', '/ --prefix --count-only -w=fields', '/a --decode']) {
      const codeOf = async (stem: string) => (await etcdctl(`snapshot get FILE ${stem}${form} --must-exist`)).code;
      expect([await codeOf('app'), await codeOf('none')], form).toEqual([
        0,
        (await etcdctl('get none --must-exist')).code,
      ]);
    }
  });

  it('rollback refuses a revision that is compacted, in the cluster or in a snapshot', async () => {
    const { cluster, etcd, etcdctl } = await start();
    const revision = await etcd.put('app/a', '1');
    await etcdctl(`compaction ${revision} --physical`);
    await etcdctl('snapshot save FILE');
    for (const source of ['', ' --from=FILE'])
      expect(await etcdctl(`rollback app/ --prefix --to-rev=${revision - 1n} --yes${source}`)).toMatchObject(
        failure('compacted'),
      );
    expect(await cluster.dump()).toEqual(data);
  });
});

describe('verdicts', () => {
  it('export --compare-endpoints fails if a key differs, and warns if there was no key to compare', async () => {
    const [{ etcdctl }, other] = [await start(), await start()];
    const compare = (prefix: string) =>
      etcdctl(`export ${prefix} --compare-endpoints=${other.cluster.endpoints.join()}`);
    expect(await compare('app/')).toMatchObject({ code: 0, err: '' });
    expect(await compare('typo/')).toMatchObject(failure('nothing was compared', 1));
    await other.etcd.put('app/b', 'changed');
    expect(await compare('app/')).toMatchObject(failure('keys that differ: 1', 8));
  });

  it('endpoint health ignores an alarm only in place of 3.3, and only without our own flags', async () => {
    const { etcd, etcdctl } = await start();
    await etcd.rpc.maintenance.alarm({ action: 1, alarm: 1, memberID: 1n });
    const env = { ETCDCTL_REPLACES: '3.3', ETCDCTL_API: '3' };
    expect(await etcdctl('endpoint health')).toMatchObject(failure('NOSPACE'));
    expect(await etcdctl('endpoint health', { env })).toMatchObject(failure('NOSPACE', 0));
    expect(await etcdctl('endpoint health --exit-codes', { env })).toMatchObject(failure('NOSPACE', 14));
  });

  it('member remove, and member replace of an unknown member, fail without changing a cluster of one member', async () => {
    const { cluster, etcdctl } = await start();
    const before = (await etcdctl('member list')).out;
    expect(await etcdctl(`member remove ${cluster.members[0]!.name}`)).toMatchObject(
      failure('not enough started members'),
    );
    expect(await etcdctl('member replace abc --yes --peer-urls=http://127.0.0.1:1')).toMatchObject(
      failure('no member'),
    );
    expect((await etcdctl('member list')).out).toBe(before);
  });
});
