/** The rule for folders, which cp, mv and import share. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openClient } from '../../../../../src/client/index.ts';
import { runPatiently } from '../../../../support/cli.ts';
import { setUp } from '../../../../support/library.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { Cluster, numbered } from './cluster.ts';

const keys = { ...numbered('/pg/', 4), '/pg2/leader': 'v' };
const folder = temporaryFolder('folders-');
const file = join(folder, 'keys.json');
writeFileSync(file, JSON.stringify(keys));

const newKeys = (cluster: Cluster): string[] => Object.keys(cluster.keys()).filter((key) => !(key in keys));
const followHint = (cluster: Cluster, err: string) => cluster.run(printedArguments(printedCommands(err)[0]!));

describe.each(['cp', 'mv', 'import'])('%s', (command) => {
  const lineOf = (from: string, to: string): string =>
    command === 'import'
      ? `import ${file} --from-prefix=${from} --to-prefix=${to}`
      : `${command} ${from} ${to} --prefix`;

  describe.each([
    ['/pg', /folder: 4, for example "\/pg\/000" becomes "\/main\/000"\n.*beside it: 1, .*"\/main2\/leader"/, 5],
    ['/pg/', /"\/pg\/000" becomes "\/main000"/, 4],
  ])('from %s to /main', (from, examples, count) => {
    const line = lineOf(from, '/main');

    it('a person who declines changes nothing, and the hint names the words to change', async () => {
      const cluster = new Cluster(keys);
      const { code, err } = await cluster.run(`${line} --yes`, { tty: true, stdin: 'n\n' });
      expect([code, err, cluster.keys()]).toEqual([1, expect.stringMatching(examples), keys]);
      expect(err).toContain('hint: to treat the prefixes as folders: end both with a slash\n');
    });

    it.each([
      ['a person who agrees', '', { tty: true, stdin: 'y\n' }],
      ['a person with --allow-partial-names', ' --allow-partial-names', { tty: true }],
      ['a script with --allow-partial-names', ' --allow-partial-names', {}],
    ])('%s is warned, and the prefix stays a prefix of bytes', async (_, flag, io) => {
      const cluster = new Cluster(keys);
      expect(await cluster.run(line + flag, io)).toMatchObject({ code: 0, err: expect.stringMatching(examples) });
      expect(newKeys(cluster)).toHaveLength(count);
    });

    it.each([
      ['a script', {}],
      ['a script on a terminal', { tty: true, isBehindExec: true }],
    ])('%s is refused despite --yes, and the hint renames only the folder', async (_, io) => {
      const cluster = new Cluster(keys);
      const { code, err } = await cluster.run(`${line} --yes`, io);
      expect([code, err, cluster.keys()]).toEqual([1, expect.stringContaining('add --allow-partial-names'), keys]);
      expect(await followHint(cluster, err)).toMatchObject({ code: 0, err: '' });
      expect(newKeys(cluster)).toEqual(Object.keys(numbered('/main/', 4)));
    });

    it('--dry-run shows each group without a prompt, and its hint is a dry run too', async () => {
      const cluster = new Cluster(keys);
      const { code, err } = await cluster.run(`${line} --dry-run`);
      await followHint(cluster, err);
      expect([code, err, cluster.keys()]).toEqual([0, expect.stringMatching(examples), keys]);
    });
  });

  it('a new prefix may end with the two slashes of a scheme', async () => {
    const cluster = new Cluster(keys);
    expect(await cluster.run(`${lineOf('/pg/', 'config://')} --yes`)).toMatchObject({ code: 0 });
    expect(cluster.keys()).toMatchObject(numbered('config://', 4));
  });

  it('a new prefix that ends with two slashes needs --allow-partial-names', async () => {
    const cluster = new Cluster(keys);
    const line = lineOf('/pg/', '/main//');
    expect(await cluster.run(`${line} --yes`)).toMatchObject({
      code: 1,
      err: expect.stringContaining('only one slash'),
    });
    expect(cluster.keys()).toEqual(keys);
    expect(await cluster.run(`${line} --allow-partial-names`)).toMatchObject({ code: 0 });
    expect(newKeys(cluster)).toEqual(Object.keys(numbered('/main//', 4)));
  });

  it.each([
    ['/pg2', '/main'],
    ['/pg/00', '/pg/x'],
  ])('renaming %s to %s needs no warning, because all keys are in one group', async (from, to) => {
    expect(await new Cluster(keys).run(lineOf(from, to))).toMatchObject({ code: 0, err: '' });
  });
});

it.each([
  ['/app', expect.stringContaining('"db" becomes "/appdb"')],
  ['app:', ''],
  ['/app/', ''],
])('import --to-prefix=%s alone is refused only if it glues two names together', async (prefix, err) => {
  expect(await new Cluster().run(`import --to-prefix=${prefix}`, { stdin: '{"db":"x"}' })).toMatchObject({
    code: err === '' ? 0 : 1,
    err,
  });
});

it.each([
  ['mv /pg /main', '/main/'],
  ['mv /pg /old/', '/old/pg/'],
  ['mv /pg /pg-old --prefix', '/pg-old/'],
  ['mv /pg/0 /main/0', '/main/'],
])('%s is refused with a hint that leaves the sibling alone', async (line, target) => {
  const cluster = new Cluster(keys);
  await followHint(cluster, (await cluster.run(line)).err);
  expect(cluster.keys()).toEqual({ ...numbered(target, 4), '/pg2/leader': 'v' });
});

it('a single key keeps its name in a target that ends with a slash, and the output names the new key', async () => {
  const cluster = new Cluster({ '/pg/leader': 'v' });
  expect(await cluster.run('mv /pg/leader /old/')).toMatchObject({ out: '1 key moved to /old/leader\n', err: '' });
  expect((await cluster.run('cp /old/leader / -w json')).out).toContain(`"target":"${btoa('/leader')}"`);
  expect((await cluster.run('mv /old/leader /old/')).err).toContain('the source and the target are the same');
  expect(cluster.keys()).toEqual({ '/leader': 'v', '/old/leader': 'v' });
});

it.each([
  [{}, ''],
  [keys, expect.stringContaining('The keys below it are left alone: 4\n')],
])('a source that ends with a slash is one key, with a warning if keys lie below it (%#)', async (others, err) => {
  const cluster = new Cluster({ '/pg/': 'marker', ...others });
  expect(await cluster.run('mv /pg/ /old/')).toMatchObject({ code: 0, out: '1 key moved\n', err });
  expect(cluster.keys()).toEqual({ '/old/': 'marker', ...others });
});

describe('a single prefix', () => {
  const partial = { code: 1, err: expect.stringContaining('add --allow-partial-names') };

  it('import --from-prefix is refused if it also matches keys beside the folder', async () => {
    expect(await new Cluster().run(`import ${file} --from-prefix=/pg --yes`)).toMatchObject(partial);
  });

  it.each([[{ '/pg/000': 'new', '/pg2/leader': 'new' }], [{ '/pg2/leader': 'new' }]])(
    'rollback --to-rev leaves a sibling alone without --allow-partial-names, after the writes %j',
    async (writes) => {
      const cluster = new Cluster(keys);
      const line = `rollback /pg --prefix --to-rev=${cluster.revision} --yes`;
      cluster.put(writes);
      expect(await cluster.run(line)).toMatchObject(partial);
      expect(cluster.keys()).toEqual({ ...keys, ...writes });
      expect(await cluster.run(`${line} --allow-partial-names`)).toMatchObject({ code: 0 });
      expect(cluster.keys()).toEqual(keys);
    },
  );

  it.each([
    ['del /pg --prefix --yes', {}],
    ['mv /pg /main --prefix --yes --allow-partial-names', {}],
    ['rollback /pg --prefix --to-rev=6 --yes --allow-partial-names', { '/pg/000': 'new', '/pg2/leader': 'new' }],
  ])('the printed undo of %s works without a further flag for the folders', async (line, writes) => {
    const cluster = new Cluster(keys);
    cluster.put(writes);
    const before = cluster.keys();
    const { out, err } = await cluster.run(line, { tty: true });
    expect(cluster.keys()).not.toEqual(before);
    const undo = printedCommands(out + err).find((command) => command.includes('--undo-rev'));
    expect(await cluster.run([...printedArguments(undo!), '--yes'])).toMatchObject({ code: 0 });
    expect(cluster.keys()).toEqual(before);
  });

  it('rollback --to-rev needs no flag if it changes no key beside the folder', async () => {
    const cluster = new Cluster(keys);
    const line = `rollback /pg --prefix --to-rev=${cluster.revision} --yes`;
    cluster.put({ '/pg/000': 'new' });
    expect(await cluster.run(line)).toMatchObject({ code: 0, err: '' });
  });
});

it("cp refuses a target that would join a lock's queue", async () => {
  const cluster = new Cluster();
  const lease = cluster.grant(60n);
  cluster.put({ '/a': '' }, lease);
  expect(await cluster.run(`cp /a /lock/${lease.toString(16)}`)).toMatchObject({
    code: 1,
    err: expect.stringContaining('queue of a lock'),
  });
  expect(Object.keys(cluster.keys())).toEqual(['/a']);
});

it('import --prune deletes nothing if --to-prefix ends with two slashes', async () => {
  const cluster = new Cluster({ '/app/db': 'old' });
  const run = await cluster.run('import --flatten --to-prefix=/app// --prune=/app/ --yes', { stdin: 'db: new' });
  expect([run.code, cluster.keys()]).toEqual([1, { '/app/db': 'old' }]);
});

it('make-mirror --resync deletes no keys beside the folder, also if the checkpoint exists', async () => {
  const [source, destination] = await Promise.all([setUp({ data: { '/app/a': '1' } }), setUp()]);
  const words = ['make-mirror', '--once', '--prefix=/app', `--checkpoint=${join(folder, 'mirror.json')}`];
  const mirror = (...more: string[]) =>
    runPatiently(
      [...words, ...more, `--endpoints=${source.cluster.endpoints.join()}`, destination.cluster.endpoints[0]!],
      openClient,
    );
  expect([(await mirror()).code, (await mirror('--resync')).code]).toEqual([0, 0]);
  await destination.etcd.put('/app2/theirs', '1');
  expect(await mirror('--resync')).toMatchObject({ code: 1, err: expect.stringContaining('--allow-partial-names') });
  expect(await destination.cluster.dump()).toHaveProperty(['/app2/theirs']);
  expect(await mirror('--resync', '--allow-partial-names')).toMatchObject({ code: 0 });
  expect(await destination.cluster.dump()).toEqual({ '/app/a': '1' });
});
