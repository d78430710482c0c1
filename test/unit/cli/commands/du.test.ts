import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { fileSpaceLine } from '../../../../src/cli/commands/du/file-space.ts';
import { usageReport } from '../../../../src/cli/commands/du/report.ts';
import type { View } from '../../../../src/cli/printers/report.ts';
import type { UsageRow } from '../../../../src/operations/usage/index.ts';
import type { Init, RangeRequest } from '../../../../src/protocol/wire/index.ts';
import { runCli } from '../../../support/cli.ts';
import { type FakeClient, fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { History } from '../../../support/offline/history.ts';
import { databaseOf, withDigest } from '../../../support/offline/scratch.ts';

const header = { revision: 5n, member_id: 1n };
const status = { header, leader: 1n };

const store: readonly (readonly [key: string, value: string, version: bigint])[] = [
  ['/registry/cert-manager.io/certificates/shop/tls', '{}', 1n],
  ['/registry/minions/node-1', 'x'.repeat(100), 700n],
  ['/registry/pods/kube-system/dns', 'x'.repeat(300), 3n],
  ['/registry/pods/shop/web-1', 'x'.repeat(40), 3n],
  ['/registry/pods/shop/web-2', 'x'.repeat(40), 9n],
  ['compact_rev_key', '7', 44n],
];

/** Answers range requests like a member with this store. */
function range({ key, range_end: end, limit = 0n, keys_only: keysOnly }: Init<RangeRequest>) {
  const [from, to] = [Buffer.from(key ?? ''), Buffer.from(end ?? '')];
  const isOpen = to.equals(Buffer.of(0));
  const found = store
    .map(([name, value, version]) => ({
      key: Buffer.from(name),
      value: Buffer.from(keysOnly === true ? '' : value),
      version,
    }))
    .filter((kv) => Buffer.compare(kv.key, from) >= 0 && (isOpen || Buffer.compare(kv.key, to) < 0));
  const kvs = found.slice(0, Number(limit));
  return { header, kvs, more: kvs.length < found.length, count: BigInt(found.length) };
}

const member = (sizes = {}): FakeClient =>
  fakeClient({
    maintenance: { status: { ...status, ...sizes } },
    kv: { range: Array.from({ length: 20 }, () => range) },
  });

describe('du', () => {
  it.each([
    [
      [],
      '460 B, 3, /registry/pods/\n124 B, 1, /registry/minions/\n49 B, 1, /registry/cert-manager.io/\n649 B, 6, total\n',
    ],
    [['--depth=0'], '649 B, 6, total\n'],
    [
      ['/registry/pods/'],
      '330 B, 1, /registry/pods/kube-system/\n130 B, 2, /registry/pods/shop/\n460 B, 3, /registry/pods/\n',
    ],
    [
      ['--by=kind'],
      '460 B, 3, pods\n124 B, 1, nodes\n49 B, 1, certificates.cert-manager.io\n16 B, 1, (no kind)\n649 B, 6, total\n',
    ],
    [['--by=namespace'], '330 B, 1, kube-system\n179 B, 3, shop\n140 B, 2, (no namespace)\n649 B, 6, total\n'],
    [['--delimiter=_'], '16 B, 1, compact_rev_\n649 B, 6, total\n'],
    [['/nothing/'], '0 B, 0, /nothing/\n'],
    [
      ['/registry/pods/', '-w', 'json'],
      '[{"prefix":"/registry/pods/kube-system/","keys":1,"bytes":330},{"prefix":"/registry/pods/shop/","keys":2,"bytes":130}]\n',
    ],
    [['/registry/pods/shop/', '-w', 'json'], '[{"prefix":"/registry/pods/shop/","keys":2,"bytes":130}]\n'],
    [
      ['--delimiter=_', '-w', 'json'],
      '[{"prefix":"","keys":5,"bytes":633},{"prefix":"compact_rev_","keys":1,"bytes":16}]\n',
    ],
    [['--by=namespace', '/registry/minions/', '-w', 'json'], '[{"namespace":null,"keys":1,"bytes":124}]\n'],
    [['--by=kind', '/registry/m', '-w', 'yaml'], '- kind: nodes\n  keys: 1\n  bytes: 124\n'],
    [['--by=kind', '/registry/m', '-w', 'fields'], '"Kind" : "nodes"\n"Keys" : 1\n"Size" : 124\n\n'],
  ])('du %j prints the expected sizes', async (argv, out) => {
    expect(await runCli(['du', ...argv], member())).toMatchObject({ code: 0, out, err: '' });
  });

  it('du prints titles, aligned columns and bars on a terminal, but no bars on a narrow terminal', async () => {
    const du = async (columns: number) => (await runCli(['du'], member(), { tty: true, columns })).out;
    expect(await du(80)).toBe(
      `${[
        ' SIZE  KEYS                        PREFIX',
        '460 B     3  ██████████████        /registry/pods/',
        '124 B     1  ████                  /registry/minions/',
        ' 49 B     1  ██                    /registry/cert-manager.io/',
        '649 B     6                        total',
      ].join('\n')}\n`,
    );
    expect(await du(59)).toContain(' SIZE  KEYS  PREFIX\n460 B     3  /registry/pods/\n');
  });

  it.each([
    [[], 'database file: 10 kB (649 B keys, 5.4 kB history and overhead, 4.0 kB free space)'],
    [['/registry/pods/'], 'database file: 10 kB, with 4.0 kB free space'],
    [['--rev=3'], 'database file: 10 kB, with 4.0 kB free space'],
  ])('du %j ends with a breakdown of the database file on a terminal, but not in a pipe', async (argv, line) => {
    const du = async (options: object) =>
      (await runCli(['du', ...argv], member({ dbSize: 10_000n, dbSizeInUse: 6000n }), options)).out;
    expect((await du({ tty: true, columns: 80 })).split('\n').at(-2)).toBe(line);
    expect(await du({})).not.toContain('database file');
  });

  it.each([
    [6000, 2000, '1.0 kB keys, 2.0 kB history, 3.0 kB overhead, 4.0 kB free space'],
    [undefined, undefined, '1.0 kB keys, 9.0 kB history, free space and overhead'],
    [undefined, 2000, '1.0 kB keys, 2.0 kB history, 7.0 kB free space and overhead'],
  ])(
    "du's breakdown of the database file lists only the known parts (in use: %s, history: %s)",
    (inUse, historyBytes, parts) => {
      const total = { name: undefined, bytes: 1000, historyBytes };
      expect(fileSpaceLine({ size: 10_000, inUse }, total)).toBe(`database file: 10 kB (${parts})`);
    },
  );

  it('the comma-separated output of du and top gains no columns when new measurements are added', () => {
    const released: UsageRow = { name: undefined, bytes: 1, keys: 2, historyBytes: 3, version: 4n };
    // The row has a value for every measure, also for a measure that is added later.
    const row = new Proxy(released, { get: (known, name) => (name in known ? Reflect.get(known, name) : 9) });
    const lines = usageReport({ of: 'kind', rows: [row] }).lines({ hex: false } as View);
    expect([...lines]).toEqual(['1 B, 2, 3 B history, 4, (no kind)']);
  });

  it('du --history counts superseded and deleted revisions from a snapshot', async () => {
    const keys = new History();
    keys.commit([['/registry/pods/shop/web', '12345']]);
    keys.commit([['/registry/pods/shop/web', '1']]);
    keys.commit([['/registry/leases/node/a', '1']]);
    keys.commit([['/registry/leases/node/a', undefined]]);
    const database = withDigest(databaseOf(keys));
    const snapshot = stream([{ blob: database.subarray(0, 5000) }, { blob: database.subarray(5000) }]);
    const txn = new ClientError('rpc', 'etcdserver: key is not provided');
    const client = fakeClient({ maintenance: { status, snapshot }, kv: { range, txn } });
    expect(await runCli(['du', '--by=kind', '--history'], client)).toMatchObject({
      code: 0,
      out: '24 B, 1, 28 B history, pods\n0 B, 0, 47 B history, leases\n24 B, 1, 75 B history, total\n',
    });
  });

  it.each([
    [['a', 'b'], 'du takes at most one argument, a prefix'],
    [['--by=pod'], 'unknown --by "pod": must be prefix, namespace or kind'],
    [['--by=kind', '--depth=2'], '--depth only works with --by=prefix, not with --by=kind'],
  ])('du %j exits with 128', async (argv, message) => {
    expect(await runCli(['du', ...argv], undefined)).toMatchObject({ code: 128, out: '', err: `Error: ${message}\n` });
  });
});

describe('top', () => {
  it.each([
    [['--limit=2'], '330 B, /registry/pods/kube-system/dns\n124 B, /registry/minions/node-1\n'],
    [
      ['--by=versions', '--limit=3'],
      '700, /registry/minions/node-1\n44, compact_rev_key\n9, /registry/pods/shop/web-2\n',
    ],
    [['/registry/pods/shop/'], '65 B, /registry/pods/shop/web-1\n65 B, /registry/pods/shop/web-2\n'],
    [['--limit=1', '-w', 'json'], '[{"key":"/registry/pods/kube-system/dns","bytes":330}]\n'],
    [['--limit=1', '--by=versions', '-w', 'json'], '[{"key":"/registry/minions/node-1","version":700}]\n'],
  ])('top %j prints the expected keys', async (argv, out) => {
    const client = member();
    expect(await runCli(['top', ...argv], client)).toMatchObject({ code: 0, out, err: '' });
    expect(client.requests('kv.range')).toMatchObject([
      { count_only: true },
      { keys_only: argv.includes('--by=versions') },
    ]);
  });

  it('top finds the largest keys among thousands', async () => {
    const sizes = Array.from({ length: 2000 }, (_, n) => (n * 7919) % 2003);
    const kvs = sizes.map((size, n) => ({ key: Buffer.from(`k${1000 + n}`), value: new Uint8Array(size) }));
    const client = fakeClient({ maintenance: { status }, kv: { range: { header, kvs, count: 2000n } } });
    const { out } = await runCli(['top', '--limit=7', '-w', 'json'], client);
    const found: readonly { readonly bytes: number }[] = JSON.parse(out);
    expect(found.map(({ bytes }) => bytes - 5)).toEqual(sizes.toSorted((a, b) => b - a).slice(0, 7));
  });

  it.each([
    [['a', 'b'], 'top takes at most one argument, a prefix'],
    [['--by=age'], 'unknown --by "age": must be size, versions, writes or written-bytes'],
    [
      ['--by=manager'],
      'unknown --by "manager": must be size, versions, writes or written-bytes; --group-by=manager counts the writes of each manager',
    ],
    [['--by=size', '--for=1s'], '--for only works with --by=writes or --by=written-bytes, not with --by=size'],
    [['--group-by=user'], 'unknown --group-by "user": must be key, prefix, kind, namespace or manager'],
    [['--group-by='], '--group-by must not be empty'],
    [['--group-by=kind', '--depth=2'], '--depth and --delimiter only work with --group-by=prefix'],
    [['--for=0s'], '--for must be a positive time, such as --for=30s'],
    [['--for=1s', '--snapshot=a.db'], '--for counts new writes, so it cannot be combined with --rev or --snapshot'],
    [['--rev=-1'], '--rev must not be negative'],
    [['--snapshot='], '--snapshot needs a filename'],
    [
      ['--by=writes', '--consistency=s'],
      "--consistency=s cannot count writes; without a quorum, count those in a member's snapshot",
    ],
    [['--limit=0'], '--limit has to be 1 or more'],
  ])('top %j exits with 128', async (argv, message) => {
    expect(await runCli(['top', ...argv], undefined)).toMatchObject({ code: 128, out: '', err: `Error: ${message}\n` });
  });
});
