/** A natural guess that fails names the command that works. Each test runs that command on a cluster. */
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { runCli, runOffline, runPatiently } from '../../../support/cli.ts';
import { fakeClient } from '../../../support/fakes/fake-client.ts';
import type { FakeIoOptions } from '../../../support/fakes/fake-io.ts';
import { printedArguments, printedCommands } from '../../../support/printed-commands.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../support/offline/scratch.ts';

let cluster: Cluster;
beforeAll(async () => void (cluster = await startCluster()));
afterAll(() => cluster?.stop());

const etcdctl = (argv: readonly string[], options: FakeIoOptions = {}, on = cluster) =>
  runPatiently(argv, (config) => openClient(config), { ...options, env: { ETCDCTL_ENDPOINTS: on.endpoints.join() } });

/** The arguments of the first command in a message, with a key in place of the placeholder. */
const suggestedIn = (text: string, key: string): string[] =>
  printedArguments(printedCommands(text)[0] ?? '').map((word) => (word === 'KEY' ? key : word));

const hintsIn = (text: string): string[] => text.match(/hint: .*/g) ?? [];

const PEM = '-----BEGIN CERTIFICATE-----\nc2VjcmV0\n-----END CERTIFICATE-----';

it.each([
  [PEM, 'Error: bad flag syntax: <a PEM value>\n'],
  [`${PEM}\n${PEM.replaceAll('CERTIFICATE', 'PGP PRIVATE KEY BLOCK')}`, 'Error: bad flag syntax: <a PEM value>\n'],
  ['---\nstages: [a]', 'Error: bad flag syntax: ---\nstages: [a]\n'],
  ['- a\n- b', "Error: unknown shorthand flag: ' ' in - a\n- b\n"],
  ['-5', "Error: unknown shorthand flag: '5' in -5\n"],
  ['-Xmx1g', "Error: unknown shorthand flag: 'X' in -Xmx1g\n"],
  ['-Dname=x', "Error: unknown shorthand flag: 'D' in -Dname=x\n"],
  ['--max-old-space=1', 'Error: unknown flag: --max-old-space\n'],
])('put of the value %j fails, and both ways in the hint write it', async (value, error) => {
  const { code, err } = await etcdctl(['put', 'dashed', value]);
  expect([code, err.slice(0, error.length), err.includes('c2VjcmV0')]).toEqual([1, error, false]);
  expect(hintsIn(err)).toEqual([
    expect.stringMatching(/write -- before a value.* stdin: etcdctl CONNECTION_FLAGS put KEY <FILE$/),
  ]);
  await etcdctl(['put', 'by-stdin'], { stdin: value });
  await etcdctl(['put', 'by-dashes', '--', value]);
  expect((await etcdctl(['get', 'by-', '--prefix', '--print-value-only'])).out).toBe(`${value}\n${value}\n`);
});

it.each(['k v --bogus', 'k --bogus v', '--bogus k', 'k --leas=1', 'k -lease=1', 'k -ojson', 'k -o=json'])(
  'put %s is not taken for a value with a dash',
  async (line) => {
    expect((await etcdctl(['put', ...line.split(' ')])).err).not.toContain('write -- before a value');
  },
);

it.each(['rollback', 'rollback /a', 'rollback /a/ --prefix'])('%s without a revision names history', async (line) => {
  expect(hintsIn((await etcdctl(line.split(' '))).err)).toEqual([expect.stringContaining('`history KEY`')]);
});

describe('exported keys in place of a snapshot', () => {
  const scratch = useScratch();
  it.each([1, 5000])(
    'snapshot commands name import for a compressed or piped export, with the key count %i',
    async (count) => {
      const exported = Buffer.from(`{"etcdctl":1}\n${'{"key":"a","value":"b"}\n'.repeat(count)}{"end":${count}}\n`);
      const file = scratch.put('keys.gz', gzipSync(exported));
      const sources: [string, FakeIoOptions][] = [
        [file, {}],
        ['-', { stdin: exported }],
        ['-', { stdin: gzipSync(exported) }],
      ];
      for (const words of [['status'], ['verify'], ['restore', `--data-dir=${file}.etcd`]]) {
        for (const [source, options] of sources) {
          const { code, err } = await runOffline('etcdutl', ['snapshot', ...words, source], options);
          expect([code, hintsIn(err)]).toEqual([1, [expect.stringMatching(/an export.*import FILE --dry-run$/)]]);
        }
      }
    },
  );

  it.each(['export /saved', 'get /saved -w json'])(
    'snapshot commands refer the output of %s to import',
    async (line) => {
      await etcdctl(['put', '/saved', 'x']);
      const file = scratch.put('keys', Buffer.from((await etcdctl(line.split(' '))).out));
      await etcdctl(['del', '/saved']);
      for (const words of [['status'], ['restore', `--data-dir=${file}.etcd`]]) {
        const suggested = suggestedIn((await runOffline('etcdutl', ['snapshot', ...words, file])).err, '');
        expect(suggested).toEqual(['import', file, '--dry-run']);
        expect(await etcdctl(suggested)).toMatchObject({ code: 0 });
      }
    },
  );
});

it('the help of put says how to write a value that begins with a dash', async () => {
  expect((await runOffline('etcdctl', ['put', '--help'])).out).toMatch(/begins with a dash\n +etcdctl put \S+ -- -/);
});

it.each(['ttl', 'lease timetolive'])(
  '%s KEY names a command that shows the time that the key has left',
  async (guess) => {
    await etcdctl(['put', '/token', 'x', '--ttl=1h']);
    const { code, err } = await etcdctl([...guess.split(' '), '/token']);
    expect(code).not.toBe(0);
    // The line names its cluster by a variable, so the hint has only the words to type.
    expect(
      (await etcdctl(suggestedIn(err.replace(': get ', ': etcdctl get '), '/token'), { tty: true, columns: 200 })).out,
    ).toMatch(/\/token.*(59m|1h|3[56]\d\ds)/);
  },
);

it('lease timetolive does not take a malformed number for a key', async () => {
  expect((await etcdctl(['lease', 'timetolive', '0x1f'])).err).not.toContain('hint');
});

it('wait KEY names a command that ends when the key exists', async () => {
  const waiting = etcdctl(suggestedIn((await etcdctl(['wait', '/ready'])).err, '/ready'));
  await etcdctl(['put', '/ready', 'yes']);
  expect(await waiting).toMatchObject({ code: 0 });
});

it('the help of get shows the search in values', async () => {
  expect((await runOffline('etcdctl', ['get', '--help'])).out).toContain(
    '# Search the values instead\n  etcdctl grep -F db1 /app/\n',
  );
});

it("the recipe in the help of auth turns authentication on, and leaves the application's user its prefix", async () => {
  const own = await startCluster();
  try {
    const [recipe = ''] =
      /(?<=Examples:\n)( {2}.*\n)+/.exec((await runOffline('etcdctl', ['auth', '--help'])).out) ?? [];
    for (const command of recipe.match(/etcdctl [^\n&;]*[^\s&;]/g) ?? [])
      expect(await etcdctl(command.split(' ').slice(1), { tty: true, secrets: ['pw', 'pw'] }, own)).toMatchObject({
        code: 0,
      });
    const put = async (key: string, ...flags: string[]) => (await etcdctl(['put', key, 'v', ...flags], {}, own)).code;
    expect([await put('/app/a', '--user=app:pw'), await put('/b', '--user=app:pw'), await put('/app/a')]).toEqual([
      0, 1, 1,
    ]);
  } finally {
    await own.stop();
  }
});

describe('a Kubernetes object that is gone', () => {
  const KEY = '/registry/configmaps/shop/settings';
  const HINT = 'hint: if an object was deleted, a backup or the history may have it: etcdctl history';
  const FAILING = ['--manifest', '--field-managers', '--raw', '--must-exist', '--decode --must-exist'].map(
    (flags) => `${KEY} ${flags}`,
  );
  const EMPTY = [
    `${KEY} --decode`,
    `${KEY} -w yaml`,
    '/registry/configmaps/shop/ --prefix --decode',
    '--namespace=shop',
    '--kind=configmaps --decode',
  ];
  /** The fake client has no watch and no snapshot, so a read of the history would fail. */
  const get = (line: string, options: FakeIoOptions = {}) =>
    runCli(['get', ...line.split(' ')], fakeClient({ kv: { range: {} } }), options);

  it.each([...FAILING, '--kind=configmaps --manifest'])(
    'the error of get %s mentions the history and backups',
    async (line) => {
      expect(await get(line)).toMatchObject({
        code: line.includes('--must-exist') ? 8 : 1,
        err: expect.stringMatching(`Error: no such key\n  ${HINT}.*\n$`),
      });
    },
  );

  const withoutHint = { code: 0, err: expect.not.stringContaining('hint') };
  it.each(EMPTY)('get %s mentions the history and backups only at an interactive shell', async (line) => {
    expect(await get(line, { tty: true })).toMatchObject({ code: 0, err: expect.stringContaining(HINT) });
    expect(await get(line, { tty: true, isBehindExec: true })).toMatchObject(withoutHint);
    expect(await get(line)).toMatchObject(withoutHint);
  });

  it.each([KEY, '/app/key --decode', '/app/key --must-exist'])('get %s does not mention the history', async (line) => {
    expect((await get(line, { tty: true })).err).not.toContain('history');
  });

  it('the suggested command shows the deleted object', async () => {
    await etcdctl(['put', KEY, '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"settings"}}']);
    await etcdctl(['del', KEY]);
    const { err } = await etcdctl(['get', KEY, '--manifest']);
    expect((await etcdctl(suggestedIn(err, ''))).out).toMatch(/DELETE[^]*ConfigMap|ConfigMap[^]*DELETE/);
  });

  const scratch = useScratch();
  it.each([
    ['/registry/pods/web/ --manifest', '--prefix'],
    ['/registry/pods/web/ --must-exist', '--prefix'],
    ['/registry/pods/web/* --manifest', '--glob'],
  ])('the only hint for get %s names %s', async (line, flag) => {
    await etcdctl(['put', '/registry/pods/web/a', '{}']);
    const file = scratch.put('snap.db', withDigest(databaseOf(someHistory())));
    for (const tty of [false, true]) {
      const live = await etcdctl(['get', ...line.split(' ')], { tty });
      const saved = await runOffline('etcdutl', ['snapshot', 'get', file, ...line.split(' ')], { tty });
      for (const { err } of [live, saved]) {
        expect(hintsIn(err)).toEqual([expect.stringContaining(flag)]);
        expect(err).not.toContain('deleted');
      }
    }
  });

  it.each(['--manifest', '--decode'])(
    'get %s tells a person about the keys below a key without a slash',
    async (flag) => {
      await etcdctl(['put', '/registry/pods/web/a', '{}']);
      const { err } = await etcdctl(['get', '/registry/pods/web', flag], { tty: true });
      expect(hintsIn(err)).toEqual([expect.stringContaining('1 key begins with')]);
    },
  );

  it('a script gets the hint at --prefix without a further request', async () => {
    const client = fakeClient({ kv: { range: {} } });
    const { err } = await runCli(['get', '/app/', '--must-exist'], client, { tty: true, isBehindExec: true });
    expect(err).toContain('add --prefix');
    expect(client.calls).toHaveLength(1);
  });

  it.each([...FAILING, ...EMPTY])('snapshot get %s mentions earlier backups', async (line) => {
    const file = scratch.put('snap.db', withDigest(databaseOf(someHistory())));
    const { err } = await runOffline('etcdutl', ['snapshot', 'get', file, ...line.split(' ')], {
      tty: !line.includes('--raw'),
    });
    expect(err.match(/an earlier backup or this file's history may have it: etcdutl snapshot history /g)).toHaveLength(
      1,
    );
  });
});
