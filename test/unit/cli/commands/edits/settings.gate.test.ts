/** Settings make the round trip from a cluster to a file, through a review, and back. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { openClient } from '../../../../../src/client/index.ts';
import { runPatiently } from '../../../../support/cli.ts';
import { setUp } from '../../../../support/library.ts';
import { byDepth, seeds } from '../../../../support/depth.ts';
import { bytes } from '../../../../support/fakes/key-store.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { Random } from '../../../../support/random.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { Cluster, numbered } from './cluster.ts';

const CERTIFICATE = '-----BEGIN CERTIFICATE-----\nTUlJQg==\n-----END CERTIFICATE-----\n';
const PIECES = [
  'yes no 0640 null ~ 1e3 1.10 true, 2027-01-01 12:30 = KEY=1 cn=admin word __proto__ é😀'.split(' '),
  ' |\t|\n|\n\n|\r\n|\r|\0|\u0085|\u00a0|\u200b|\u2028|\ufeff|\ufffd|\uffff| #|: |- |? |// |/* '.split('|'),
  '# & * ! << : | > % @ ` " \' \\ / --- ... [ }'.split(' '),
  ['{"a": [1, 2]}', '{{ name }}', CERTIFICATE, CERTIFICATE.replaceAll('\n', '\r\n'), 'long'.repeat(300)],
].flat();
const textOf = (random: Random, least: number): string =>
  Array.from({ length: least + random.below(4) }, () => random.pick(PIECES)).join('');

it.each(seeds(byDepth({ gate: 2, full: 20 })))(
  'import and another reader of YAML get the exported keys and values back (seed %i)',
  async (seed) => {
    const random = new Random(seed);
    for (let round = 0; round < 40; round++) {
      const pairs = new Map(Array.from({ length: 8 }, () => [textOf(random, 1), textOf(random, 0)]));
      if (round === 0) for (const piece of PIECES) pairs.set(piece, piece).set(`/${piece}`, '');
      const [source, target] = [new Cluster(), new Cluster()];
      for (const [key, value] of pairs)
        await source.client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) });
      const { code, out: stdin, err } = await source.run('export -w yaml');
      expect({ code, err }).toEqual({ code: 0, err: '' });
      expect(parse(stdin, { mapAsMap: true })).toEqual(pairs);
      expect(await target.run('import', { stdin }), stdin).toMatchObject({ code: 0 });
      expect((await target.run('export')).out.split('\n').slice(1)).toEqual(
        (await source.run('export')).out.split('\n').slice(1),
      );
    }
  },
);

it('import takes a block that looks like a member of JSON, after a key in quotes', async () => {
  const { code, out: stdin } = await new Cluster({ 'a key': '1\n,' }).run('export -w yaml');
  expect({ code, stdin }).toEqual({ code: 0, stdin: '"a key": |-\n  1\n  ,\n' });
  expect(await new Cluster().run('import', { stdin })).toMatchObject({ code: 0, out: '+ 1 ~ 0 = 0\n' });
});

it('export -w yaml writes full keys in their order, blocks for several lines, and no key with a lease', async () => {
  const cluster = new Cluster({ '/shop/port': '80', '/shop/ca': CERTIFICATE, '/shop/name': 'shop', '/other': 'x' });
  cluster.put({ '/shop/up': 'web-1' }, cluster.grant(60n));
  expect(await cluster.run('export /shop/ -w yaml')).toMatchObject({
    code: 0,
    out: `/shop/ca: |\n${CERTIFICATE.replaceAll(/^(?=.)/gm, '  ')}/shop/name: shop\n/shop/port: "80"\n`,
    err: 'left out: 1 key with a lease\n',
  });
});

it.each([
  [bytes('/z'), Uint8Array.of(0xff), 'the value of /z is not UTF-8'],
  [Uint8Array.of(0xff), bytes('v'), 'is not UTF-8'],
  [bytes('kind'), bytes('Pod'), 'import would refuse the result'],
  [bytes('BZh91AY'), bytes('v'), 'import would refuse the result'],
])(
  'export -w yaml refuses a key that import could not get back, before any output (case %#)',
  async (key, value, cause) => {
    const cluster = new Cluster({ apiVersion: 'v1' });
    await cluster.client.kv.put({ key, value });
    const { code, out, err } = await cluster.run('export -w yaml');
    expect({ code, out }).toEqual({ code: 1, out: '' });
    expect(err).toMatch(new RegExp(`${cause}.*without -w yaml`, 's'));
  },
);

it('the drift check gives 0 after an export, 8 after a change, and 1 for a broken file or a dead cluster', async () => {
  const cluster = new Cluster({ '/shop/port': '80' });
  const file = (await cluster.run('export /shop/ -w yaml')).out;
  const check = async (stdin = file) =>
    (await cluster.run('import --prune=/shop/ --dry-run --exit-code', { stdin })).code;
  expect(await check()).toBe(0);
  cluster.put({ '/shop/port': '81' });
  expect([await check(), await check(`${file}: "`)]).toEqual([8, 1]);
  cluster.before = () => new Error('connection refused');
  expect(await check()).toBe(1);
});

it('--exit-code fails for an input without keys', async () => {
  const run = await new Cluster().run('import --dry-run --exit-code', { stdin: '{}' });
  expect(run).toMatchObject({ code: 1, err: expect.stringContaining('the input has no keys') });
});

it('--exit-code gives 1 for a value that etcd would refuse, and 8 to a user who may only read', async () => {
  const { cluster, access } = await setUp({ auth: true, maxRequestBytes: 10_000 });
  const run = (line: string, user = `root:${access.user?.password}`, stdin = '') =>
    runPatiently([...line.split(' '), `--endpoints=${cluster.endpoints.join()}`, `--user=${user}`], openClient, {
      stdin,
    });
  for (const line of [
    'user add ci:pw',
    'role add ci',
    'role grant-permission ci read /app/ --prefix',
    'user grant-role ci ci',
  ])
    await run(line);
  const check = (bytes: number) => run('import --dry-run --exit-code', 'ci:pw', `/app/k: ${'v'.repeat(bytes)}`);
  expect(await check(9000)).toMatchObject({ code: 8 });
  expect(await check(11_000)).toMatchObject({ code: 1, err: expect.stringContaining('too large') });
});

it.each([
  [
    'YAML',
    '/app/k: ENC[AES256_GCM,data:AA==]\nsops:\n  lastmodified: "2026-01-01T00:00:00Z"\n  mac: ENC[AES256_GCM,data:AA==]\n',
  ],
  ['JSON', '{"/app/k": "ENC[AES256_GCM,data:AA==]", "sops": {"lastmodified": "2026-01-01T00:00:00Z", "mac": "ENC[]"}}'],
])('import refuses %s that sops has encrypted, and says to decrypt it', async (_, text) => {
  for (const flag of ['', ' --flatten']) {
    const cluster = new Cluster({ '/app/k': 'v' });
    const { code, err } = await cluster.run(`import --if-exists=replace${flag}`, { stdin: text });
    expect([code, err, cluster.keys()]).toEqual([1, expect.stringContaining('sops --decrypt'), { '/app/k': 'v' }]);
  }
});

it.each(['sops: enabled', 'sops:\n  version: 3.9.0'])(
  'import takes a key that is merely named sops: %j',
  async (text) => {
    expect(await new Cluster().run('import', { stdin: text })).toMatchObject({ code: 0 });
  },
);

it('a dry run that would change nothing prints one line, also if it renames keys', async () => {
  const run = await new Cluster({ '/b/k': '1' }).run('import --to-prefix=/b/ --flatten --dry-run --exit-code', {
    stdin: 'k: 1',
  });
  expect(run).toMatchObject({ code: 0, out: '+ 0 ~ 0 = 1\n', err: '' });
});

const before = { '/app/text': 'a\nold\nc\n', '/app/stray': 'x' };
const stdin = '/app/text: "a\\nnew\\nc\\n"\n/app/added: y\n';

it.each(['--dry-run', '--yes'])(
  'import --diff %s shows the changed lines of each value, and each key once',
  async (flag) => {
    const { out } = await new Cluster(before).run(`import --prune=/app/ --if-exists=replace --diff ${flag}`, { stdin });
    expect(out).toMatch(
      /^\+ \/app\/added\n {2}\+ y\n- \/app\/stray\n {2}- x\n~ \/app\/text\n {2}- old\n {2}\+ new\n[^/]*$/,
    );
  },
);

it.each(['import --prune=/app/ --if-exists=replace', 'rollback /app/ --prefix --to-rev=301'])(
  '%s sends no further request for --diff',
  async (line) => {
    const cluster = new Cluster(numbered('/app/', 300));
    for (const key of Object.keys(numbered('/app/', 400))) cluster.put({ [key]: 'current' });
    const file = JSON.stringify(numbered('/app/', 300));
    const countRequests = async (flags: string) => {
      let requests = 0;
      cluster.before = () => void requests++;
      const { out } = await cluster.run(`${line} --dry-run${flags}`, { stdin: file });
      return { requests, shown: out.match(/^ {2}- current$/gm)?.length };
    };
    const { requests } = await countRequests('');
    expect(requests).toBeLessThan(20);
    expect(await countRequests(' --diff')).toEqual({ requests, shown: 400 });
  },
);

it('import --diff shows an empty value that is replaced or deleted as a line', async () => {
  const cluster = new Cluster({ '/app/a': '', '/app/b': '' });
  const { out } = await cluster.run('import --prune=/app/ --if-exists=replace --dry-run --diff', {
    stdin: '/app/a: x',
  });
  expect(out).toContain('~ /app/a\n  - \n  + x\n- /app/b\n  - \n');
});

it.each([
  [
    ['/teams/a/', '/teams/b/'],
    ['/teams/a/', '/teams/b/'],
  ],
  [
    ['/a/', '/b/', '/c/', '/d/', '/e/'],
    ['/a/', '/b/', '/c/', '/d/', '/e/'],
  ],
  [['/a/b/', '/a/'], ['/a/']],
])('the way back of an import that prunes %j reaches no key between these prefixes', async (prefixes, scopes) => {
  const lines = prefixes.flatMap((prefix) => Array.from({ length: 100 }, (_, at) => `${prefix}${at}: x\n`));
  const flags = prefixes.map((prefix) => `--prune=${prefix}`).join(' ');
  const { err } = await new Cluster().run(`import ${flags} --yes`, { stdin: lines.join('') });
  expect(err.match(/(?<=going back: etcdctl rollback )\S+/g)).toEqual(scopes);
});

it('rollback shows values only with --diff', async () => {
  const cluster = new Cluster(before);
  const line = `rollback /app/ --prefix --to-rev=${cluster.revision} --dry-run`;
  cluster.put({ '/app/stray': 'changed' });
  expect((await cluster.run(`${line} --diff`)).out).toMatch(
    /^~ \/app\/stray\n {2}- changed\n {2}\+ x\n0 to create, 1 to change/,
  );
  expect((await cluster.run(line)).out).not.toContain('- changed');
  expect(await cluster.run(`${line} --diff -w json`)).toMatchObject({ code: 4, out: '' });
});

it.each([
  'import --from-prefix=/a/ --from-prefix=/b/',
  'get --namespace=a --namespace=b',
  'put k v --if-value=a --if-value=b',
  'watch k --only=put --only=delete',
  'export --compare-context=a --compare-context=b',
  'snapshot status x --identity=a --identity=b',
  'sandbox --data=a --data=b',
])('`%s` is refused, because the first value would be dropped', async (line) => {
  expect(await new Cluster().run(line)).toMatchObject({ code: 1, err: expect.stringContaining('is given twice') });
});

function settingsFile(text: string): string {
  const path = join(temporaryFolder('settings-'), 'shop.yaml');
  writeFileSync(path, text);
  return path;
}

const importIn = (err: string): string => printedCommands(err).find((line) => line.includes(' import ')) ?? '';
const [STORED, EDITED] = [{ '/shop/port': '80', '/shop/stray': 'x' }, '/shop/port: "81"\n'];

it.each([
  ['', 0, { ...STORED, '/shop/port': '81' }],
  ['--prune=/shop', 0, { '/shop/port': '81' }],
  ['--prune=/shop/', 0, { '/shop/port': '81' }],
  ['--prune=/shop --if-exists=skip', 0, { '/shop/port': '80' }],
  ['--prune=/shop --dry-run', 0, STORED],
  ['--prune=/shop --exit-code', 8, STORED],
  ['--from-prefix=/shop/ --to-prefix=/shop/', 0, { ...STORED, '/shop/port': '81' }],
])('the first refusal of import FILE %s prints a line that works', async (flags, code, keys) => {
  const cluster = new Cluster(STORED);
  const { err } = await cluster.run(`import ${settingsFile(EDITED)} ${flags}`.trim());
  expect(cluster.keys()).toEqual(STORED);
  expect(await cluster.run(printedArguments(importIn(err)))).toMatchObject({ code });
  expect(cluster.keys()).toEqual(keys);
});

it('on a terminal, the printed line still asks before it deletes', async () => {
  const { err } = await new Cluster(STORED).run(`import ${settingsFile(EDITED)} --prune=/shop/`, { tty: true });
  expect(err).toContain('--if-exists=replace');
  expect(err).not.toContain('--yes');
});

it.each([
  ['apply -f', 0, { '/shop/port': '81' }],
  ['diff', 8, STORED],
])("%s FILE prints the guide's line with that file", async (guess, code, keys) => {
  const cluster = new Cluster(STORED);
  const { err } = await cluster.run(`${guess} ${settingsFile(EDITED)}`);
  expect(await cluster.run(printedArguments(importIn(err).replace('PREFIX', '/shop')))).toMatchObject({ code });
  expect(cluster.keys()).toEqual(keys);
});

it('a dry run of an unchanged export says that the values are equal, and which flag accepts that', async () => {
  const cluster = new Cluster(STORED);
  const { out: stdin } = await cluster.run('export -w yaml');
  const err = expect.stringMatching(/2 of the 2 keys exist.*\n.*values are equal.*\n.*--resume accepts/);
  expect(await cluster.run('import --dry-run', { stdin })).toMatchObject({ code: 1, err });
  expect(await cluster.run('import --dry-run --resume', { stdin })).toMatchObject({ code: 0 });
  expect((await cluster.run('import --dry-run', { stdin: EDITED })).err).not.toContain('are equal');
});

it('export -w yaml takes single quotes where they are plainer, and ends with no empty line', async () => {
  const cluster = new Cluster({ '/a': '{"port": 80}', '/b': "it's: so", '/c': '"\t', '/d': 'x\n\n', '/e': 'x\n\n' });
  expect((await cluster.run('export -w yaml')).out).toBe(
    `/a: '{"port": 80}'\n/b: "it's: so"\n/c: "\\"\\t"\n/d: |+\n  x\n\n/e: "x\\n\\n"\n`,
  );
});

it.each([
  ['', '', 1],
  ['/shop/a: x\n', '', 2],
  ['{\n', '}\n', 2],
])("import names git's conflict and its line after %j", async (start, end, line) => {
  const stdin = `${start}<<<<<<< HEAD\n"/shop/port": "80"\n=======\n"/shop/port": "81"\n>>>>>>> main\n${end}`;
  const err = expect.stringContaining(`line ${line}: git has marked a conflict`);
  expect(await new Cluster().run('import', { stdin })).toMatchObject({ code: 1, err });
});

it('import --diff shows a number that is written differently, and escapes control characters in a pipe', async () => {
  const cluster = new Cluster({ '/a': '{"ttl":60}', '/b': 'x' });
  const stdin = JSON.stringify({ '/a': '{"ttl":60.0}', '/b': '\x1b[2Jx\r' });
  expect((await cluster.run('import --if-exists=replace --dry-run --diff', { stdin })).out).toContain(
    '~ /a\n  - {"ttl":60}\n  + {"ttl":60.0}\n~ /b\n  - x\n  + \\x1b[2Jx\\r\n',
  );
});
