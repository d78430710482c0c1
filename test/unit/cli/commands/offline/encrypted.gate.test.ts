import { existsSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { Encrypter } from 'age-encryption';
import { beforeAll, expect, it } from 'vitest';
import { encrypted, newKey } from '../../../../support/age.ts';
import { runOffline } from '../../../../support/cli.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
const [key, otherKey] = [await newKey(), await newKey()];
const snapshot = withDigest(databaseOf(someHistory()));
const file = await encrypted(gzipSync(snapshot), key.secret);
beforeAll(() => {
  scratch.put('key', key.text);
  scratch.put('plain.db', snapshot);
  scratch.put('backups/s.db.gz.age', file);
});

const utl = (argv: readonly string[], env: Record<string, string> = {}, stdin?: Buffer) =>
  runOffline('etcdutl', argv, { env: { TMPDIR: scratch.directory, ...env }, ...(stdin && { stdin }) });
const identity = (name = 'key'): string => `--identity=${scratch.path(name)}`;

it.each([
  'snapshot status FILE',
  'snapshot verify FILE',
  'snapshot ls FILE',
  'snapshot du FILE',
  'snapshot get FILE / --prefix',
  'snapshot history FILE / --prefix',
  'snapshot diff FILE FILE',
  'hashkv FILE',
])('`%s` gives the same answer for an encrypted snapshot as for the plain snapshot', async (line) => {
  const on = (name: string) => line.split(' ').map((word) => (word === 'FILE' ? scratch.path(name) : word));
  const { code, out } = await utl(on('plain.db'));
  expect(code).toBe(0);
  expect(await utl([...on('backups/s.db.gz.age'), identity()])).toMatchObject({ code, out });
});

it('the key opens a folder, stdin, an age file without gzip, and the source of a salvage', async () => {
  const sound = { code: 0, out: expect.stringMatching(/sound/) };
  expect(await utl(['snapshot', 'verify', scratch.path('backups'), identity()])).toMatchObject(sound);
  expect(await utl(['snapshot', 'verify', '-', identity()], {}, file)).toMatchObject(sound);
  const bare = scratch.put('bare.age', await encrypted(snapshot, key.secret));
  expect(await utl(['snapshot', 'verify', bare], { ETCDCTL_IDENTITY: scratch.path('key') })).toMatchObject(sound);
  await utl(['salvage', bare, `--output=${scratch.path('salvaged.db')}`, identity()]);
  expect(await utl(['snapshot', 'verify', scratch.path('salvaged.db')])).toMatchObject(sound);
});

it.each([
  ['is cut short', (bytes: Uint8Array) => bytes.subarray(0, -3)],
  ['has a changed byte', (bytes: Uint8Array) => bytes.with(bytes.length - 3, bytes.at(-3)! ^ 1)],
])('salvage recovers the keys before the damage of an encrypted file that %s', async (title, damage) => {
  // age authenticates blocks of 64 KiB, so only the padding shares its block with the damage.
  const padded = gzipSync(Buffer.concat([snapshot, Buffer.alloc(128 * 1024)]), { level: 0 });
  const source = scratch.put('damaged.age', damage(await encrypted(padded, key.secret)));
  const output = scratch.path(`${title}.db`);
  await utl(['salvage', source, `--output=${output}`, identity()]);
  expect(await utl(['snapshot', 'get', output, 'a/1'])).toMatchObject({ code: 0, out: 'a/1\nuno\n' });
});

it('a restore from a folder of encrypted backups asks for --identity if that flag is missing', async () => {
  const run = await utl(['snapshot', 'restore', scratch.path('backups'), `--data-dir=${scratch.path('no-key')}`]);
  expect(run).toMatchObject({ code: 1, err: expect.stringContaining('give their key with --identity=FILE') });
});

it('the key file is not read for a plain snapshot', async () => {
  const run = await utl(['snapshot', 'status', scratch.path('plain.db')], {
    ETCDCTL_IDENTITY: scratch.path('missing'),
  });
  expect(run).toMatchObject({ code: 0, err: '' });
});

it.each([
  ['a BOM and CRLF', Buffer.from(`\ufeff${key.text.replaceAll('\n', '\r\n')}`)],
  ['CR alone', key.text.replaceAll('\n', '\r')],
  ['UTF-16', Buffer.from(`\ufeff${key.text}`, 'utf16le')],
  ['another key first', otherKey.text + key.text],
  ['no comment and no final newline', key.secret],
])('a key file may have %s', async (_, text) => {
  scratch.put('variant', text);
  expect((await utl(['snapshot', 'status', scratch.path('backups'), identity('variant')])).code).toBe(0);
});

async function withPassphrase(): Promise<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.setPassphrase('words');
  encrypter.setScryptWorkFactor(1);
  return encrypter.encrypt(snapshot);
}

const changed = (at: number): Uint8Array => file.with(at, file[at]! ^ 1);

it.each([
  ['no --identity', file, undefined, /encrypted with age.*--identity=FILE/s],
  ['a wrong key', file, otherKey.text, /no key in .* opens this encrypted file/],
  ['a missing key file', file, null, /the key file .* cannot be read: .*no such file/],
  ['an empty key file', file, '# nothing\n', /has no key/],
  [
    'a key with a wrong letter',
    file,
    `${key.secret.slice(0, -1)}${key.secret.endsWith('Q') ? 'P' : 'Q'}`,
    /no valid key in line 1/,
  ],
  ['a public key', file, /age1\w+/.exec(key.text)![0], /has a public key/],
  ['an SSH key', file, '-----BEGIN OPENSSH PRIVATE KEY-----\n', /has an SSH key, which is not supported/],
  ["a plugin's key", file, 'AGE-PLUGIN-YUBIKEY-1QQQ\n', /has a plugin's key, which is not supported/],
  ['a key file with a passphrase', file, await withPassphrase(), /is protected by a passphrase/],
  ['a snapshot with a passphrase', await withPassphrase(), key.text, /encrypted for a passphrase/],
  ['a file that is cut in its header', file.subarray(0, 90), key.text, /cut short/],
  ['a file that is cut in its content', file.subarray(0, -20), key.text, /cut short/],
  ['a changed byte in the content', changed(file.length - 40), key.text, /one of its bytes has changed/],
  ['a changed byte in the seal of the header', changed(file.indexOf('--- ') + 8), key.text, /header is damaged/],
] as const)('a restore with %s names the cause, shows no key, and leaves nothing', async (_, bytes, keyText, cause) => {
  scratch.remove('given');
  if (keyText) scratch.put('given', keyText);
  const target = scratch.path('restored');
  const flags = [`--data-dir=${target}`, ...(keyText === undefined ? [] : [identity('given')])];
  const { code, out, err } = await utl(['snapshot', 'restore', scratch.put('input.age', bytes), ...flags]);
  expect([code, existsSync(target)]).toEqual([1, false]);
  expect(err).toMatch(cause);
  expect(out + err).not.toMatch(/AGE-SECRET-KEY/i);
});

it.each([
  ['a secret key', key.secret],
  ['a whole key file', key.text],
  ['a key file in base64', btoa(key.text)],
  ['a secret key in base64', btoa(key.secret)],
])('%s in the place of the path is never repeated', async (_, text) => {
  const runs = [
    await utl(['snapshot', 'status', scratch.path('backups/s.db.gz.age'), `--identity=${text}`]),
    await utl(['snapshot', 'status', scratch.path('backups')], { ETCDCTL_IDENTITY: text }),
  ];
  for (const { code, out, err } of runs) {
    expect([code, err]).toEqual([1, expect.stringContaining('a path is expected')]);
    expect(out + err).not.toContain(text.trim().slice(-30));
  }
});

it('a folder whose newest backup the key does not open fails the check, but is not called damaged', async () => {
  scratch.put('other', otherKey.text);
  const { code, out } = await utl(['snapshot', 'verify', scratch.path('backups'), identity('other')]);
  expect(code).toBe(1);
  expect(out).toMatch(/unchecked: no key in/);
});

it.each([
  ['--keep-within=1y6m2d', /For months, write 1y188d. For minutes, write 1y2d1h/],
  ['--keep-within=6m', /For months, write 186d. For minutes, write 1h/],
  ['--keep-within=2w', /give years, days and hours/],
])('snapshot list refuses %s', async (flag, cause) => {
  const run = await utl(['snapshot', 'list', scratch.path('backups'), flag]);
  expect(run).toMatchObject({ code: 128, err: expect.stringMatching(cause) });
});

it.each([
  ['--encrypt', /--encrypt needs --identity=FILE/],
  ['--identity=key', /--identity needs --encrypt/],
])('snapshot save refuses %s alone, before it connects', async (flag, cause) => {
  const run = await runOffline('etcdctl', ['snapshot', 'save', scratch.path('new.db'), flag]);
  expect(run).toMatchObject({ code: 128, err: expect.stringMatching(cause) });
});

it('snapshot save writes no plain file under the name of an encrypted file if ETCDCTL_IDENTITY is set', async () => {
  const env = { ETCDCTL_IDENTITY: scratch.path('key') };
  const run = await runOffline('etcdctl', ['snapshot', 'save', scratch.path('new.db.age')], { env });
  expect(run).toMatchObject({ code: 128, err: expect.stringContaining('add --encrypt') });
});

it('a folder yields a confirmed snapshot before a later unconfirmed snapshot of the same revision', async () => {
  const { revision } = someHistory();
  scratch.put(`alarm/etcd-abc-20260101T000000Z-r${revision}.db`, snapshot);
  scratch.put(`alarm/etcd-abc-20260102T000000Z-r${revision}-unconfirmed.db`, snapshot);
  const run = await utl(['snapshot', 'status', scratch.path('alarm')]);
  expect(run).toMatchObject({ code: 0, err: expect.stringContaining(`20260101T000000Z-r${revision}.db, the newest`) });
});

it('a snapshot without a quorum is no choice over a confirmed snapshot with a higher revision, and is never recent', async () => {
  const later = someHistory();
  later.commit([['later', 'write']]);
  const day = (ago: number): string =>
    new Date(Date.now() - ago * 86_400_000).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  scratch.put(`cut-off/etcd-abc-${day(2)}-r${later.revision}.db`, withDigest(databaseOf(later)));
  scratch.put(`cut-off/etcd-abc-${day(0)}-r${someHistory().revision}-unconfirmed.db`, snapshot);
  const folder = scratch.path('cut-off');
  expect(await utl(['snapshot', 'get', folder, 'later'])).toMatchObject({ code: 0, out: 'later\nwrite\n' });
  expect((await utl(['snapshot', 'verify', folder, '--max-age=26h'])).code).toBe(1);
});
