import { createCipheriv, createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openClient } from '../../../../src/client/index.ts';
import { bytes } from '../../../../src/library/index.ts';
import { runOffline, runPatiently } from '../../../support/cli.ts';
import { setUp } from '../../../support/library.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { objectOf } from './stored-objects.ts';

async function start(values: Record<string, string | Uint8Array>) {
  const { cluster, etcd } = await setUp();
  for (const [key, value] of Object.entries(values)) await etcd.withValues(bytes).put(key, Buffer.from(value));
  const etcdctl = (...words: string[]) =>
    runPatiently([`--endpoints=${cluster.endpoints.join()}`, ...words], openClient);
  return { cluster, etcdctl, grep: (...words: string[]) => etcdctl('grep', ...words) };
}

const object = (kind: string, rest: object): string => JSON.stringify({ apiVersion: 'v1', kind, ...rest });
const secret = object('Secret', {
  metadata: { annotations: { copy: 'hunter2' } },
  data: { password: btoa('hunter2\nhunter2 again'), binary: btoa('\xffhunter2') },
});

const keyOf = (seed: string): Buffer => createHash('sha256').update(seed).digest();

function encrypted(name: string, plain: string | Buffer): Buffer {
  const iv = Buffer.alloc(16, 1);
  const cipher = createCipheriv('aes-256-cbc', keyOf(name), iv);
  return Buffer.concat([Buffer.from(`k8s:enc:aescbc:v1:${name}:`), iv, cipher.update(plain), cipher.final()]);
}

function configWith(name: string): string {
  const path = join(temporaryFolder('grep-'), 'encryption.json');
  const providers = [{ aescbc: { keys: [{ name, secret: keyOf(name).toString('base64') }] } }];
  const resources = [{ resources: ['secrets'], providers }];
  writeFileSync(
    path,
    JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources }),
  );
  return `--encryption-config=${path}`;
}

it('grep and snapshot grep search a prefix, also at an earlier revision', async () => {
  const { etcdctl, grep } = await start({ '/app/host': 'db1', '/other': 'db1' });
  await etcdctl('put', '/app/host', 'db2');
  const file = join(temporaryFolder('grep-'), 'backup.db');
  await etcdctl('snapshot', 'save', file);
  for (const search of [grep, (...words: string[]) => runOffline('etcdutl', ['snapshot', 'grep', file, ...words])]) {
    expect(await search('db')).toMatchObject({ code: 0, out: '/app/host: db2\n/other: db1\n', err: '' });
    expect(await search('db1', '/app/', '--prefix')).toMatchObject({ code: 8, out: '', err: '' });
    expect((await search('db1', '/app/', '--rev=3')).out).toBe('/app/host: db1\n');
    expect((await search('db1', '--rev=99')).code).toBe(1);
  }
});

it('an object is searched as lines of fields, and other JSON as it is stored', async () => {
  const spec = { ports: [{ port: 80 }], text: 'one\n"two"\n', none: {}, empty: '' };
  const { grep } = await start({ '/a': object('Service', { spec }), '/b': '{"port": 80}', '/c': objectOf('Pod') });
  expect((await grep('^spec', '/a')).out).toBe(
    ['ports[0].port: 80', 'text: one', 'text: "two"', 'none: {}', 'empty: ']
      .map((line) => `/a: spec.${line}\n`)
      .join(''),
  );
  expect((await grep('"port": 80')).out).toBe('/b: {"port": 80}\n');
  expect((await grep('^kind: Pod$', '-w', 'json')).out).toBe(
    '{"key":"/c","matches":[{"field":"kind","text":"Pod"}]}\n',
  );
});

it('a field that the decoder does not know is searched as bytes', async () => {
  const { grep } = await start({ '/a': 'k8s\0\x0a\x09\x0a\x02v9\x12\x03New\x12\x05\x12\x03db1' });
  expect((await grep('db1')).out).toBe('/a\n');
  expect(await grep('^kind: New')).toMatchObject({ out: '/a: kind: New\n', err: '' });
  expect(await grep('^spec')).toMatchObject({ code: 8, err: expect.stringContaining('unknown fields of 1 object') });
});

it('the plain text in a template of a Secret is found', async () => {
  const data = { password: '${PASSWORD}', metadata: { team: 'payments' } };
  const { grep } = await start({ '/a': object('Template', { spec: JSON.parse(object('Secret', { data })) }) });
  expect((await grep('PASSWORD|payments')).out).toBe('/a: spec.data.password\n/a: spec.data.metadata.team\n');
});

it("a Secret's base64 may have line breaks", async () => {
  const { grep } = await start({ '/a': object('Secret', { data: { password: 'aHVu\ndGVyMg==\n' } }) });
  expect((await grep('hunter2')).out).toBe('/a: data.password\n');
});

it('a prefix without keys is reported, and is not repeated', async () => {
  const { grep } = await start({ '/app/password': 'hunter2' });
  const { code, err } = await grep('--prefix', '/app/', 'hunter2');
  expect([code, err]).toEqual([8, expect.stringContaining('no key begins with the prefix')]);
  expect(err).not.toContain('hunter2');
});

it("a ConfigMap's binaryData and a Secret in a List are decoded, and a reference to a Secret is shown", async () => {
  const { grep } = await start({
    '/a': object('ConfigMap', { binaryData: { file: btoa('hunter2') } }),
    '/b': object('List', { items: [JSON.parse(object('Secret', { data: { p: btoa('hunter2') } }))] }),
    '/c': object('Event', { involvedObject: { apiVersion: 'v1', kind: 'Secret', name: 'hunter2' } }),
  });
  expect((await grep('hunter2')).out).toBe(
    '/a: binaryData.file: hunter2\n/b: items[0].data.p\n/c: involvedObject.name: hunter2\n',
  );
});

it.each(['simple', 'json', 'yaml', 'table'])("no output with -w %s has a Secret's data", async (format) => {
  const { grep } = await start({
    '/elsewhere': secret,
    '/encrypted': encrypted('new', secret),
    '/encrypted-text': encrypted('new', 'hunter2'),
    '/registry/secrets/shop/cut': secret.slice(0, -3),
  });
  const { code, out, err } = await grep('hunter', '-w', format, configWith('new'));
  expect(code).toBe(0);
  for (const text of ['/elsewhere', '/encrypted-text', '/cut', 'data.password', 'data.binary', 'annotations.copy'])
    expect(out).toContain(text);
  expect(out + err).not.toMatch(/hunter|aHVudGVy/);
});

it('a binary value is searched as bytes, and shows only its key', async () => {
  const { grep } = await start({
    '/a': Buffer.concat([Buffer.of(0xff), Buffer.from('Köln')]),
    '/b': 'Köln\0',
    '/c': 'x\ny',
  });
  expect((await grep('Köln')).out).toBe('/a\n/b\n');
  expect((await grep('-i', 'KÖL.$')).out).toBe('/a\n');
  expect((await grep('^\\xffK')).out).toBe('/a\n');
  expect((await grep('--raw', '^x.y$')).out).toBe('/c\n');
  expect((await grep('--raw', '^y')).code).toBe(8);
});

it('a long line is cut around its match, and control characters are escaped', async () => {
  const { grep } = await start({ '/a': `${'x'.repeat(5000)}\x1b[2Jdb1${'y'.repeat(5000)}` });
  expect((await grep('db1')).out).toBe(`/a: …${'x'.repeat(36)}\\x1b[2Jdb1${'y'.repeat(117)}…\n`);
});

it('a pattern with nested repetitions ends on a value of 1.5 MB', async () => {
  const { grep } = await start({ '/a': `${'a'.repeat(1_500_000)}b` });
  expect((await grep('(a+)+$')).code).toBe(8);
});

it('a value that could not be decrypted is counted, and no answer passes for complete', async () => {
  const { grep, etcdctl } = await start({
    '/new': encrypted('new', secret),
    '/old': encrypted('old', secret),
    // This is what a wrong key of aescbc gives, if the padding happens to be valid.
    '/wrong': encrypted('new', keyOf('noise')),
  });
  const config = configWith('new');
  const counted = expect.stringMatching(/2 values could not be decrypted[^]*\/old[^]*no key "old"/);
  expect(await grep('annotations', config)).toMatchObject({
    code: 0,
    out: '/new: metadata.annotations.copy\n',
    err: counted,
  });
  expect(await grep('nothing', config)).toMatchObject({ code: 1, out: '', err: counted });
  expect(await grep('-l', 'hunter2', config)).toMatchObject({ code: 1, out: '/new\n', err: counted });
  expect(await grep('-L', 'nothing', config)).toMatchObject({ code: 1, out: '/new\n', err: counted });
  expect(await grep('-c', 'hunter2', config)).toMatchObject({ code: 1, out: '1\n', err: counted });
  expect(await grep('hunter2')).toMatchObject({
    code: 1,
    err: expect.stringMatching(/3 values[^]*--encryption-config/),
  });
  expect(await grep('--raw', ':old:')).toMatchObject({ code: 0, out: '/old\n', err: '' });
  expect(await etcdctl('export', '--decode', config)).toMatchObject({ code: 0, err: counted });
});

it('a range that the user may not read and a dead cluster are errors, not "nothing found"', async () => {
  const { cluster, etcdctl, grep } = await start({ '/app/a': 'x', '/other': 'db1' });
  for (const line of [
    'role add app',
    'role grant-permission app read /app/ --prefix',
    'user add app:app',
    'user grant-role app app',
    'user add root:root',
    'auth enable',
  ])
    expect((await etcdctl(...line.split(' '))).code).toBe(0);
  expect((await grep('db1', '/app/', '--user=app:app')).code).toBe(8);
  expect(await grep('db1', '--user=app:app')).toMatchObject({ code: 1, err: expect.stringContaining('prefix /app/') });
  await cluster.stop();
  const endpoints = '--endpoints=127.0.0.1:1';
  const env = { ETCDCTL_DIAL_TIMEOUT: '100ms', ETCDCTL_COMMAND_TIMEOUT: '100ms' };
  expect((await runPatiently(['grep', '-c', 'db1', endpoints], openClient, { env })).code).toBe(1);
});

it.each([
  [['hunter(2'], 128, /^Error: invalid pattern: missing closing \)\n.*add -F\n$/],
  [['a)(b'], 128, /invalid pattern/],
  [[], 128, /grep needs a pattern/],
  [['a', '/b', '/c'], 128, /grep needs a pattern/],
  [['-l', '-L', 'a'], 128, /choose one/],
  [['--raw', '--encryption-config=x', 'a'], 128, /cannot be combined/],
  [['-w', 'db1', '/app/'], 4, /use --word-regexp/],
  [['-w', 'db1'], 128, /use --word-regexp/],
  [['db1', '-w'], 1, /use --word-regexp/],
  [['-----BEGIN'], 1, /write -- before a pattern/],
  [['-Xmx'], 1, /write -- before a pattern/],
])('grep %j is refused with its cause', async (words, code, cause) => {
  expect(await runOffline('etcdctl', ['grep', ...words])).toMatchObject({ code, err: expect.stringMatching(cause) });
});
