/** Exports keys from a store, and imports them into another store or the same one. */
import { expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { type CliRun, runPatiently } from '../../support/cli.ts';
import { printedArguments, printedCommands } from '../../support/printed-commands.ts';
import type { Kit } from './harness/kit.ts';
import { describeTogether } from './harness/scenario.ts';

const name = (n: number): string => String(n).padStart(4, '0');

/** Returns the keys below a prefix with their values, with the prefix removed. */
const pairs = async (client: Kit, prefix: string): Promise<string[]> =>
  (await client.get(prefix, { prefix: true })).kvs.map(({ key, value }) => `${key.slice(prefix.length)}=${value}`);

describeTogether('export and import', {}, (scene) => {
  const etcdctl = (argv: readonly string[], stdin = '', open: typeof openClient = openClient): Promise<CliRun> =>
    runPatiently([...argv, `--endpoints=${scene.cluster.endpoints.join()}`], open, { stdin });

  it('export and import copy binary data, many keys and large values to another prefix', async () => {
    const client = await scene.client();
    await Promise.all(Array.from({ length: 300 }, (_, n) => client.put(`from/${name(n)}`, `\xff\0${n}`)));
    for (const n of [1, 2, 3]) await client.put(`from/large${n}\xfe`, 'x'.repeat(700_000));
    await client.put('from/lock', 'held', { lease: await client.grant(300n) });
    const exported = await etcdctl(['export', 'from/']);
    expect(exported).toMatchObject({ code: 0, err: '' });
    const rename = ['--from-prefix=from/', '--to-prefix=to/'];
    expect(await etcdctl(['import', ...rename], exported.out)).toMatchObject({
      code: 0,
      out: '+ 304 ~ 0 = 0\n',
      err: expect.stringMatching(/^this takes several transactions.*\n( {2}.*\n)+$/),
    });
    expect(await pairs(client, 'to/')).toEqual(await pairs(client, 'from/'));
    const { kvs } = await client.get('to/lock');
    expect(await client.raw.lease.leaseTimeToLive({ ID: kvs[0]?.lease ?? 0n })).toMatchObject({ grantedTTL: 300n });
  });

  it('the undo that import --prune prints to a script restores the replaced and the deleted keys', async () => {
    const client = await scene.client();
    await Promise.all(Array.from({ length: 140 }, (_, n) => client.put(`pruned/${name(n)}`, 'old')));
    const before = await pairs(client, 'pruned/');
    const flags = ['--prune=pruned/', '--if-exists=replace', '--yes'];
    const { err } = await etcdctl(['import', ...flags], 'pruned/0001: new\npruned/z: new\n');
    expect(await pairs(client, 'pruned/')).toEqual(['0001=new', 'z=new']);
    expect(await etcdctl([...printedArguments(printedCommands(err).at(-1)!), '--yes'])).toMatchObject({ code: 0 });
    expect(await pairs(client, 'pruned/')).toEqual(before);
  });

  it('import does not overwrite existing keys unless asked to', async () => {
    const client = await scene.client();
    for (const key of ['a', 'b', 'c']) await client.put(`kept/${key}`, 'old');
    const { out } = await etcdctl(['export', 'kept/']);
    await client.put('kept/b', 'new');
    await client.del('kept/c');
    const revision = await client.revision();
    expect(await etcdctl(['import', '--dry-run', '--if-exists=replace'], out)).toMatchObject({
      code: 0,
      out: '~ kept/b\n+ kept/c\n+ 1 ~ 1 = 1\n',
    });
    expect(await etcdctl(['import'], out)).toMatchObject({
      code: 1,
      err: expect.stringContaining('2 of the 3 keys exist: nothing was imported'),
    });
    expect(await client.revision()).toBe(revision);
    expect(await etcdctl(['import', '--if-exists=skip'], out)).toMatchObject({
      code: 0,
      out: '+ 1 ~ 0 = 1, 1 skipped\n',
    });
    expect(await pairs(client, 'kept/')).toEqual(['a=old', 'b=new', 'c=old']);
    expect(await etcdctl(['import', '--if-exists=replace'], out)).toMatchObject({ code: 0, out: '+ 0 ~ 1 = 2\n' });
    expect(await pairs(client, 'kept/')).toEqual(['a=old', 'b=old', 'c=old']);
    expect(await client.revision()).toBe(revision + 2n);
  });

  it('import never overwrites a concurrent change, and can resume after an interruption', async () => {
    const client = await scene.client();
    for (let n = 0; n < 200; n++) await client.put(`race/${name(n)}`, 'old');
    const { out } = await etcdctl(['export', 'race/']);
    await client.del('race/', { prefix: true });
    /** As soon as the import's first transaction is done, writes a key that belongs to its second transaction. */
    const meddling: typeof openClient = async (config, deps) => {
      const opened = await openClient(config, deps);
      const txn: typeof opened.kv.txn = async (request, bounds) => {
        const answer = await opened.kv.txn(request, bounds);
        if ((request.compare ?? []).length === 128) await client.put(`race/${name(150)}`, 'somebody else');
        return answer;
      };
      return { ...opened, kv: { ...opened.kv, txn } };
    };
    expect(await etcdctl(['import'], out, meddling)).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('128 of 200 keys were imported; to continue, run the same command with --resume'),
    });
    expect(await client.value(`race/${name(150)}`)).toBe('somebody else');
    await client.del(`race/${name(150)}`);
    expect(await etcdctl(['import', '--resume'], out)).toMatchObject({ code: 0, out: '+ 72 ~ 0 = 128\n' });
    expect(await pairs(client, 'race/')).toHaveLength(200);
  });
});
