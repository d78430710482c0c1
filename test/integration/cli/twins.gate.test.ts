/** The commands that read a cluster or a snapshot, on the same keys in both. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { startCluster } from '../../../src/embed/index.ts';
import { type CliRun, runPatiently } from '../../support/cli.ts';
import type { FakeIoOptions } from '../../support/fakes/fake-io.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { wordsOf } from '../../support/words.ts';

const KEYS = ['/app/', '/app/a', '/app/db/', '/app/db/host', '/app/db/x/y', '/app/e/', '/gone/k', 'top'];
const BEFORE_DELETION = `--rev=${KEYS.length + 1}`;
const TERMINAL = { tty: true, columns: 50 };

let cluster: Awaited<ReturnType<typeof startCluster>>;
const directory = temporaryFolder('twins-');
let file: string;

const live = (line: string, options?: FakeIoOptions): Promise<CliRun> =>
  runPatiently([`--endpoints=${cluster.endpoints.join()}`, ...wordsOf(line)], openClient, options);

function stored(line: string, options?: FakeIoOptions): Promise<CliRun> {
  const [name = '', ...args] = wordsOf(line);
  return runPatiently(['snapshot', name, file, ...args], undefined, options);
}

const save = (...args: string[]): Promise<CliRun> =>
  runPatiently([`--endpoints=${cluster.endpoints.join()}`, 'snapshot', 'save', ...args], openClient);

beforeAll(async () => {
  file = join(directory, 'now.db');
  cluster = await startCluster();
  await save(join(directory, 'empty.db'));
  for (const key of KEYS) await live(`put ${key} v`);
  await live('del /gone/k');
  await save(file);
});

afterAll(() => cluster.stop());

describe.each([
  ['a cluster', live],
  ['a snapshot', stored],
])('in %s', (_, run) => {
  it.each([
    ['ls /app/ --tree', '/app/\n/app/a\n/app/db/ (3)\n├── .\n├── host\n└── x/ (1)\n    └── y\n/app/e/\n'],
    ['ls --tree --depth=2', '/ (6)\n└── app/ (6)\ntop\n'],
    [`ls / --prefix ${BEFORE_DELETION} --consistency=s --timeout=1m`, '/app/\n/gone/\n'],
    ['du /app/db/ --all --prefix', '12 B, 1, /app/db/x/\n'],
    ['du /app/db/ -a --depth=2', '13 B, 1, /app/db/host\n'],
    [`du / ${BEFORE_DELETION} --timeout=1m`, '8 B, 1, /gone/\n'],
    ['history /gone/k --timeout=1m', 'revision 10: DELETE /gone/k\n'],
  ])('the command "%s" prints %j', async (line, out) => {
    expect(await run(line)).toMatchObject({
      code: 0,
      out: line.startsWith('ls') ? out : expect.stringContaining(out),
      err: '',
    });
  });

  it.each(['ls', 'du'])('%s --rev fails for a future revision', async (name) => {
    expect(await run(`${name} --rev=99`)).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('future revision'),
    });
  });

  it.each([
    ['/app', true],
    ['/gone', true],
    ['/none', false],
    ['/app/', false],
    ['/none --prefix', false],
  ])(
    'history %s prints a hint to add --prefix only where it applies (hint expected: %s)',
    async (args, isSuggested) => {
      const hint = `no key ${args}; add --prefix for the keys that begin with it\n`;
      expect(await run(`history ${args}`)).toMatchObject({ code: 0, err: isSuggested ? hint : '' });
    },
  );

  it('du prints column titles on a terminal', async () => {
    expect((await run('du /app/', TERMINAL)).out).toMatch(/^SIZE {2}KEYS {2}PREFIX\n34 B {5}3 {2}\/app\/db\/\n/);
  });
});

it.each([
  ['/app', 'neither snapshot has /app, but keys that begin with it differ: add --prefix\n'],
  ['/none', 'Warning: nothing was compared, because neither snapshot has a key that matches /none\n'],
])('snapshot diff of the key %s prints the note %j', async (key, err) => {
  const result = await runPatiently(['snapshot', 'diff', join(directory, 'empty.db'), file, key], undefined);
  expect(result).toMatchObject({ code: 0, out: '', err });
});

it.each(['du', 'top', 'ls', 'export'])('%s accepts --prefix, and refuses --prefix=false', async (name) => {
  expect(await live(`${name} /app/ --prefix`)).toMatchObject({ code: 0, out: (await live(`${name} /app/`)).out });
  expect(await live(`${name} /app/ --prefix=false`)).toMatchObject({ code: 128, out: '' });
});

describe('on a terminal', () => {
  it('top prints column titles on a terminal', async () => {
    expect((await live('top --limit=1', TERMINAL)).out).toBe('SIZE  KEY\n13 B  /app/db/host\n');
  });

  it('snapshot list prints column titles on a terminal', async () => {
    const backups = join(directory, 'backups');
    mkdirSync(backups);
    await save('--dir', backups);
    const { out } = await runPatiently(['snapshot', 'list', backups], undefined, TERMINAL);
    expect(out).toMatch(/^AGE +SIZE +REVISION +STATE\n0m +\d+ kB +\d+ +sound\n {2}.*backups\/etcd-\S+\.db\n$/);
  });

  it('import says on a terminal what a dry run would write, and what a real run wrote', async () => {
    const path = join(directory, 'keys.jsonl');
    writeFileSync(path, (await live('export /app/db/')).out);
    const line = [
      `--endpoints=${cluster.endpoints.join()}`,
      'import',
      path,
      '--from-prefix=/app/',
      '--to-prefix=/copy/',
    ];
    expect((await runPatiently([...line, '--dry-run'], openClient, TERMINAL)).out).toBe(
      '+ /copy/db/\n+ /copy/db/host\n+ /copy/db/x/y\n3 to add, 0 to replace, 0 equal; nothing was written (--dry-run)\n',
    );
    expect((await runPatiently(line, openClient, TERMINAL)).out).toBe('3 added, 0 replaced, 0 equal\n');
  });
});

describe('YAML without --decode', () => {
  const yaml = async (line: string) => load((await live(`${line} -w yaml`)).out) as Record<string, object[]>;

  beforeAll(async () => {
    const client = cluster.client();
    await client.put('/y/binary').value(Buffer.of(0xff, 0));
    await client.put('/y/control').value('\u0001');
    await client.put('/y/json').value('{"a":1}');
    await client.put(Buffer.from('/y/\xff', 'latin1')).value('v');
    await client.put('/yz').value('{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"c"}}');
  });

  it('get -w yaml keeps every field of plain keys when the range also has a Kubernetes object', async () => {
    const [plain, mixed] = [await yaml('get /y/ --prefix'), await yaml('get /y --prefix')];
    expect(mixed['kvs']?.at(-1)).toMatchObject({ value_type: 'kubernetes' });
    expect(mixed['header']).toEqual(plain['header']);
    expect(mixed['kvs']?.slice(0, -1)).toMatchObject(plain['kvs'] ?? []);
  });

  it('history -w yaml prints IDs and values in the same form as get', async () => {
    const [keys, history] = [await yaml('get /y --prefix'), await yaml('history /y --prefix')];
    expect(history['header']).toEqual(keys['header']);
    expect(history['events']?.slice(1).toReversed()).toMatchObject(keys['kvs']?.slice(0, -1) ?? []);
  });
});
