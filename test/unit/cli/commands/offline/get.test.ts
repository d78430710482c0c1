import { inspect } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { formats } from '../../../../../src/cli/printers/printer.ts';
import { openClient } from '../../../../../src/client/index.ts';
import { startCluster } from '../../../../../src/embed/index.ts';
import { RangeResponse } from '../../../../../src/protocol/wire/gen/rpc/kv.ts';
import { runOffline, runPatiently } from '../../../../support/cli.ts';
import type { FakeIo } from '../../../../support/fakes/fake-io.ts';
import { History } from '../../../../support/offline/history.ts';
import { dataDirectory, databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
const database = databaseOf(someHistory());

let file: string;
beforeAll(() => {
  file = scratch.put('snap.db', withDigest(database));
});

const get = (...argv: string[]) => runOffline('etcdutl', ['snapshot', 'get', file, ...argv]);

describe('snapshot get', () => {
  it.each([
    [['a/1'], 'a/1\nuno\n'],
    [['a/1', '--rev=2'], 'a/1\none\n'],
    [['a/1', '--rev=-1'], 'a/1\nuno\n'],
    [['gone'], ''],
    [['gone', '--rev=5'], 'gone\nx\n'],
    [['a/', '--prefix'], 'a/1\nuno\na/2\ntwo\n'],
    [['a/', '--prefix', '--limit=1'], 'a/1\nuno\n'],
    [['', '--prefix'], 'a/1\nuno\na/2\ntwo\nb\n\n'],
    [['a/2', '--from-key'], 'a/2\ntwo\nb\n\n'],
    [['a/1', 'a/2'], 'a/1\nuno\n'],
    [['a/1', 'c', '--keys-only'], 'a/1\n\na/2\n\nb\n\n'],
    [['a/1', '--print-value-only'], 'uno\n'],
    [['nothing'], ''],
  ])('snapshot get %j prints the expected keys', async (argv, out) => {
    expect(await get(...argv)).toMatchObject({ code: 0, out, err: '' });
  });

  // a/1 was created at 2 and a/2 at 3. Revision 5 changed a/1, and created b without a value.
  it.each([
    ['--order=DESCEND', 'b a/2 a/1'],
    ['--order=DESCEND --limit=1', 'b', true],
    ['--sort-by=MODIFY', 'a/2 a/1 b'],
    ['--sort-by=CREATE --order=DESCEND', 'b a/2 a/1'],
    ['--sort-by=VERSION --order=DESCEND', 'a/1 a/2 b'],
    ['--sort-by=VALUE --keys-only', 'b a/2 a/1'],
    ['--sort-by=VALUE --order=ASCEND --limit=1', 'b', true],
    // Without an order, etcd sorts only one key more than the limit.
    ['--sort-by=VALUE --limit=1', 'a/2', true],
    ['--min-mod-rev=4', 'a/1 b'],
    ['--max-mod-rev=3 --limit=1', 'a/2'],
    ['--min-create-rev=3 --limit=1', 'a/2', true],
    ['--max-create-rev=3 --order=DESCEND', 'a/2 a/1'],
  ])('snapshot get sorts and filters with %s as etcd does, and counts all keys', async (flags, keys, more = false) => {
    const run = await get('', '--prefix', '-w', 'protobuf', ...flags.split(' '));
    const response = RangeResponse.decode(Uint8Array.from(run.io.outBytes()));
    expect(response.kvs.map(({ key }) => Buffer.from(key).toString()).join(' ')).toBe(keys);
    expect(response).toMatchObject({ more, count: 3n });
  });

  it('snapshot get --must-exist fails if a filter leaves no key', async () => {
    expect(await get('a/2', '--must-exist', '--min-mod-rev=4')).toMatchObject({ code: 8, out: '' });
  });

  it('snapshot get --must-exist fails if no key was found', async () => {
    const failed = { code: 8, out: '', err: 'Error: no such key\n' };
    expect(await get('gone', '--must-exist')).toMatchObject(failed);
    expect(await get('gone', '--must-exist', '--rev=5')).toMatchObject({ code: 0, out: 'gone\nx\n', err: '' });
  });

  it('snapshot get --namespace --must-exist fails if the namespace has no object', async () => {
    expect(await get('--namespace=none')).toMatchObject({ code: 0, out: '' });
    expect(await get('--namespace=none', '--must-exist')).toMatchObject({
      code: 8,
      out: '',
      err: expect.stringContaining('Error: no such key'),
    });
  });

  it('snapshot get prints the same output as get in every format, apart from the IDs of the cluster', async () => {
    const cluster = await startCluster();
    onTestFinished(() => cluster.stop());
    const live = (...argv: string[]) =>
      runPatiently([`--endpoints=${cluster.endpoints.join()}`, ...argv], (config) => openClient(config));
    const lease = (await live('lease', 'grant', '600')).out.split(' ')[1];
    await live('put', 'a/1', 'one');
    await live('put', 'a/2', 'two\nlines', `--lease=${lease}`);
    await live('put', 'a/3', 'three');
    const saved = scratch.path('saved.db');
    await live('snapshot', 'save', saved);
    const withoutIds = ({ io }: { io: FakeIo }, format: string) => {
      if (format !== 'protobuf')
        return io.out().replaceAll(/^.*(Cluster|Member)ID.*\n|"?(cluster|member)_id"?:.*?(,|\n *)/gm, '');
      const { header, ...rest } = RangeResponse.decode(Uint8Array.from(io.outBytes()));
      return inspect({ ...rest, header: { ...header, cluster_id: 0n, member_id: 0n } }, { depth: 3 });
    };
    for (const format of formats) {
      const argv = ['a/', '--prefix', '--limit=2', '-w', format];
      const expected = await live('get', ...argv);
      expect([expected.code, expected.out.includes('a/2') || expected.out.includes('YS8y')]).toEqual([0, true]);
      const actual = await runOffline('etcdutl', ['snapshot', 'get', saved, ...argv]);
      expect(withoutIds(actual, format)).toBe(withoutIds(expected, format));
    }
  });

  it('snapshot get prints the header, the lease and the count in every format that has them', async () => {
    const kv = '{"key":"YS8y","create_revision":3,"mod_revision":3,"version":1,"value":"dHdv","lease":4660}';
    expect((await get('a/2', '-w', 'json')).out).toBe(
      `{"header":{"revision":6,"raft_term":2},"kvs":[${kv}],"count":1}\n`,
    );
    expect((await get('no such key', '--count-only')).out).toBe('0\n');
    expect((await get('', '--prefix', '--count-only', '-w', 'fields')).out).toBe(
      '"ClusterID" : 0\n"MemberID" : 0\n"Revision" : 6\n"RaftTerm" : 2\n"More" : false\n"Count" : 3\n',
    );
    expect((await get('a/2', '-w', 'fields')).out).toContain('"Lease" : 4660\n');
    expect((await get('a/2', '-w', 'yaml')).out).toContain('- key: a/2\n');
    expect((await get('a/2', '-w', 'table')).out).toContain('│ a/2 │ ');
    const run = await get('a', '--from-key', '--limit=2', '-w', 'protobuf');
    const response = RangeResponse.decode(Uint8Array.from(run.io.outBytes()));
    expect(response).toMatchObject({ more: true, count: 3n });
    expect(response.kvs.map(({ key }) => Buffer.from(key).toString())).toEqual(['a/1', 'a/2']);
  });

  it.each(['--manifest', '--field-managers', '--raw'])(
    'snapshot get %s reads a snapshot whose digest differs only with --skip-hash-check',
    async (flag) => {
      const key = '/registry/configmaps/n/c';
      const history = new History();
      const metadata = { name: 'c', namespace: 'n' };
      history.commit([[key, JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { a: 'x1000' } })]]);
      const bytes = withDigest(databaseOf(history));
      const read = (...flags: string[]) =>
        runOffline('etcdutl', ['snapshot', 'get', scratch.put('objects.db', bytes), key, flag, ...flags]);
      const sound = await read();
      bytes.write('9', bytes.indexOf('x1000') + 1);
      expect(await read()).toMatchObject({ code: 1, out: '' });
      const altered = await read('--skip-hash-check');
      expect(altered).toMatchObject({ code: 0, out: sound.out.replace('x1000', 'x9000') });
    },
  );

  it('snapshot get reads from a data directory and from stdin', async () => {
    const dataDir = await dataDirectory(scratch, 'data', database);
    const run = await runOffline('etcdctl', ['snapshot', 'get', dataDir, 'a/1']);
    expect(run).toMatchObject({ code: 0, out: 'a/1\nuno\n' });
    const options = { stdin: withDigest(database), env: { TMPDIR: scratch.directory } };
    const piped = await runOffline('etcdctl', ['snapshot', 'get', '-', 'a/1', '--hex'], options);
    expect(piped).toMatchObject({ code: 0, out: '\\x61\\x2f\\x31\n\\x75\\x6e\\x6f\n' });
  });

  it('snapshot get prints many large values byte for byte and in order', async () => {
    const history = new History();
    const names = Array.from({ length: 300 }, (_, i) => `key ${String(i).padStart(3, '0')}`);
    for (const name of names.toReversed()) history.commit([[name, `${name}\n`.repeat(2000)]]);
    const large = scratch.put('large.db', databaseOf(history));
    const run = await runOffline('etcdutl', ['snapshot', 'get', large, '', '--prefix']);
    expect(run.out).toBe(names.map((name) => `${name}\n${`${name}\n`.repeat(2000)}\n`).join(''));
  });

  it.each([
    [['a', '--rev=7'], 1, 'mvcc: required revision is a future revision'],
    [['a', '--prefix', '--from-key'], 128, '`--prefix` and `--from-key` cannot be set at the same time, choose one'],
    [
      ['a', '--keys-only', '--count-only'],
      128,
      '`--keys-only` and `--count-only` cannot be set at the same time, choose one',
    ],
    [
      ['a', 'b', '--prefix'],
      128,
      'too many arguments, only accept one argument when `--prefix` or `--from-key` is set',
    ],
    [['a', '--print-value-only', '-w', 'json'], 128, 'print-value-only is only for `--write-out=simple`'],
    [[], 128, 'snapshot get needs a filename and a key as arguments, and an optional argument as range_end'],
    [
      ['a', 'b', 'c'],
      128,
      'snapshot get needs a filename and a key as arguments, and an optional argument as range_end',
    ],
  ] as const)('snapshot get %j exits with %i', async (argv, code, message) => {
    expect(await get(...argv)).toMatchObject({ code, out: '', err: `Error: ${message}\n` });
  });

  it('snapshot get refuses a compacted revision', async () => {
    const history = someHistory();
    history.compact(4n);
    const compacted = scratch.put('compacted.db', databaseOf(history));
    const run = await runOffline('etcdutl', ['snapshot', 'get', compacted, 'a/1', '--rev=3']);
    expect(run).toMatchObject({
      code: 1,
      out: '',
      err: 'Error: mvcc: required revision has been compacted\n  hint: this file no longer has that revision; look for it in an earlier backup\n',
    });
    const kept = await runOffline('etcdutl', ['snapshot', 'get', compacted, 'a/1', '--rev=4']);
    expect(kept.out).toBe('a/1\none\n');
  });
});
