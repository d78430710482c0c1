import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { SKIPPABLE, tarOf, zipOf, zstdOf } from '../../../../support/archives.ts';
import { runOffline } from '../../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { databaseOf, someHistory, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
const copied = Buffer.from(databaseOf(someHistory()));
const snapshot = Buffer.from(withDigest(copied));

const begins = (start: Buffer | string): Buffer => Buffer.concat([Buffer.from(start), Buffer.alloc(2000, 'x')]);
const hex = (text: string): Buffer => begins(Buffer.from(text, 'hex'));

const WRAPPED: Readonly<Record<string, readonly [bytes: Buffer, what: string, command: string]>> = {
  base64: [Buffer.from(snapshot.toString('base64')), 'encoded with base64', 'base64 -d <'],
  age: [begins('age-encryption.org/v1\n'), 'encrypted with age', 'age -d -i KEY-FILE'],
  'armored age': [
    begins('-----BEGIN AGE ENCRYPTED FILE-----\n'),
    'encrypted with age -a, which --identity cannot open',
    'age -d -i KEY-FILE',
  ],
  gpg: [hex('85018c03'), 'encrypted with OpenPGP', 'gpg -d'],
  'symmetric gpg': [hex('8c0d0409'), 'encrypted with OpenPGP', 'gpg -d'],
  enc: [begins('Salted__'), 'encrypted with openssl', 'openssl enc -d OPTIONS -in'],
};

const OPENSSL_NOTE =
  ' (OPTIONS are the options that encrypted it, such as -aes-256-cbc -pbkdf2; if OpenSSL 1.0 encrypted it, give -md md5 instead of -pbkdf2)';

const IDENTITY_NOTE = ' (or give a snapshot command its key with --identity=FILE)';

const COMMANDS = [
  'snapshot status',
  'snapshot verify',
  'snapshot ls',
  'snapshot restore --data-dir=new',
  'snapshot restore --data-dir=new --skip-hash-check',
  'snapshot restore --data-dir=new --as=m1',
  'hashkv',
];

/** Returns a command's error output, without the log lines of a restore. */
const errorOf = async (argv: readonly string[], stdin?: Uint8Array): Promise<string> => {
  const { code, err } = await runOffline('etcdutl', argv, stdin && { stdin, env: { TMPDIR: scratch.directory } });
  expect(code).toBe(1);
  return err.replace(/^.*\tinfo\t.*\n/gm, '');
};

describe('a snapshot in a format that is not opened', () => {
  it.each(Object.entries(WRAPPED))(
    'an unsupported snapshot format is recognized by its content, with a command to unpack it (%s)',
    async (kind, wrapped) => {
      const [bytes, what, command] = wrapped;
      const path = scratch.put(`a ${kind}`, bytes);
      const step = `${what.startsWith('encrypted') ? 'decrypt' : 'unpack'} it first${kind === 'enc' ? OPENSSL_NOTE : kind === 'age' ? IDENTITY_NOTE : ''}`;
      const expected = `Error: ${path} is not a database: it is ${what}\n  hint: ${step}: ${command} '${path}' >snapshot.db\n`;
      for (const words of [...COMMANDS, 'salvage --output=s.db', 'inspect', 'wal'])
        expect(await errorOf([...words.split(' '), path]), words).toBe(expected);
      for (const words of COMMANDS) {
        expect(await errorOf([...words.split(' '), '-'], bytes), words).toBe(
          `Error: standard input is not a database: it is ${what}\n  hint: ${step}, by starting the pipe with: ${command} FILE\n`,
        );
      }
    },
  );

  it('a plain database is read as a database even if its name ends in .gz', async () => {
    const path = scratch.put('s.db.gz', snapshot);
    expect(await runOffline('etcdutl', ['snapshot', 'status', path])).toMatchObject({ code: 0, err: '' });
  });
});

const others = { 'pki/ca.crt': 'certificate', image: randomBytes(300_000 + 64), empty: '' };
const long = `${'long folder/'.repeat(10)}it's 12:00`;
const gzip = (bytes: Uint8Array): Buffer => gzipSync(bytes);

const PACKED: Readonly<Record<string, () => Buffer>> = {
  gzip: () => gzip(snapshot),
  'gzip in two members': () => Buffer.concat([snapshot.subarray(0, 5000), snapshot.subarray(5000)].map(gzip)),
  zstd: () => zstdOf(snapshot),
  'zstd in frames, as pzstd writes it': () =>
    Buffer.concat([snapshot.subarray(0, 5000), snapshot.subarray(5000)].flatMap((part) => [SKIPPABLE, zstdOf(part)])),
  'tar.gz': () => tarOf({ ...others, 'etcd-snapshot.db': snapshot, 'k0s.yaml': 'a: 1' }, '-z'),
  'tar.zst': () => zstdOf(tarOf({ s: snapshot, ...others })),
  'tar with a long name': () => tarOf({ ...others, [long]: snapshot }),
  'tar in the pax format': () => tarOf({ [long]: snapshot, ...others }, '--format=pax'),
  'tar with a copied database too': () => tarOf({ copied, 's.db': snapshot }),
  'tar with a gzip file': () => tarOf({ 'etcd.backup.gz': gzip(snapshot), ...others }),
  'tar with a zip archive': () => tarOf({ 'etcd-snapshot-1.zip': zipOf({ s: snapshot }), ...others }),
  zip: () => zipOf({ 'cluster.rkestate': '{}', 'backup/[1]': snapshot, ...others }),
  'zip64 with data descriptors': () => zipOf({ ...others, s: snapshot }, { zip64: true, descriptors: true }),
  'zip with names outside its folder': () => zipOf({ '../a': 'x', [scratch.path('b')]: snapshot }),
};

const utl = (argv: readonly string[], stdin?: Uint8Array) =>
  runOffline('etcdutl', argv, { ...(stdin && { stdin }), env: { TMPDIR: scratch.directory } });

describe.each(Object.entries(PACKED))('a snapshot in %s', (_, pack) => {
  it('a compressed or archived snapshot can be read from a file or stdin, and leaves no temporary file', async () => {
    const bytes = pack();
    const [plain, packed] = [scratch.put('plain', snapshot), scratch.put('packed', bytes)];
    const before = scratch.names();
    for (const words of ['snapshot verify', 'snapshot status', 'hashkv']) {
      const { out } = await utl([...words.split(' '), plain]);
      expect(await utl([...words.split(' '), packed]), words).toMatchObject({ code: 0, out, err: '' });
      expect(await utl([...words.split(' '), '-'], bytes), words).toMatchObject({ code: 0, out, err: '' });
    }
    expect(scratch.names()).toEqual(before);
  });

  it('a compressed or archived snapshot is refused if it is truncated at any point', async () => {
    const bytes = pack();
    // A tar archive ends with up to 10 KiB of padding.
    const length = bytes.subarray(-1024).some((byte) => byte)
      ? bytes.length
      : bytes.findLastIndex((byte) => byte !== 0);
    for (const end of [length - 1, length - 9, length >> 1, 300]) {
      const run = await utl(['snapshot', 'verify', scratch.put('cut', bytes.subarray(0, end))]);
      expect(run, `at ${end}`).toMatchObject({ code: 1, err: expect.stringContaining('hint: ') });
    }
    expect(scratch.names().filter((name) => name.startsWith('etcd-snapshot-'))).toEqual([]);
  });
});

describe('a packed snapshot', () => {
  const archive = (): string => scratch.put('k0s.tgz', tarOf({ ...others, 's.db': snapshot }, '-z'));

  it.each([[[]], [['--as=m']]])('a compressed or archived snapshot can be restored (%j)', async (flags) => {
    scratch.remove('restored');
    const restored = await utl(['snapshot', 'restore', archive(), `--data-dir=${scratch.path('restored')}`, ...flags]);
    expect(restored.code, restored.err).toBe(0);
    expect((await utl(['snapshot', 'get', scratch.path('restored'), 'a/1'])).out).toBe('a/1\nuno\n');
  });

  it('restore refuses an archive that is truncated after the snapshot, or that has a second snapshot', async () => {
    const cut = tarOf({ 's.db': snapshot, ...others }, '-z').subarray(0, -1000);
    for (const bytes of [cut, tarOf({ a: snapshot, b: snapshot })]) {
      await errorOf(['snapshot', 'restore', scratch.put('bad', bytes), `--data-dir=${scratch.path('none')}`]);
      expect(scratch.names()).not.toContain('none');
    }
  });

  it('snapshot diff compares a compressed or archived snapshot with a plain snapshot', async () => {
    const run = await utl(['snapshot', 'diff', archive(), scratch.put('plain', snapshot), '--exit-code']);
    expect(run).toMatchObject({ code: 0, out: '', err: '' });
  });

  it('salvage accepts a compressed or archived snapshot as its source or --base, and prints no temporary path', async () => {
    const [path, output] = [archive(), scratch.path('salvaged')];
    const run = await utl(['salvage', path, `--base=${path}`, `--output=${output}`]);
    expect(run).toMatchObject({ code: 0, out: expect.stringContaining(`from: ${path} `) });
    expect((await utl(['snapshot', 'get', output, 'a/1'])).out).toBe('a/1\nuno\n');
  });

  it('the suggested salvage command recovers a snapshot from a truncated archive', async () => {
    const large = withDigest(Buffer.concat([copied, randomBytes(1024 * 1024)]));
    const hint = await hintFor('cut.gz', gzip(large).subarray(0, -1000));
    const args = printedArguments(printedCommands(hint)[0] ?? '');
    await utl(args.map((word) => word.replace('salvaged.db', scratch.path('from-cut'))));
    expect((await utl(['snapshot', 'get', scratch.path('from-cut'), 'a/1'])).out).toBe('a/1\nuno\n');
  });

  it('bytes after the last zstd frame are ignored, and the digest shows if they hide a later frame', async () => {
    const verify = (...parts: Buffer[]) => utl(['snapshot', 'verify', scratch.put('more.zst', Buffer.concat(parts))]);
    const other = Buffer.from('no frame');
    expect((await verify(zstdOf(snapshot), other)).code).toBe(0);
    expect((await verify(zstdOf(snapshot.subarray(0, -10)), other, zstdOf(snapshot.subarray(-10)))).code).toBe(1);
  });

  it('a database without a digest is accepted from an archive if it is the only database there', async () => {
    const run = await utl(['snapshot', 'verify', scratch.put('copy.zip', zipOf({ ...others, db: copied }))]);
    expect(run).toMatchObject({ code: 0, out: expect.stringMatching(/^sound: no digest/) });
  });

  it.each([
    ['a wrong checksum in a zip archive', () => zipOf({ s: snapshot, state: 'x' }, { crc: 1 }), /wrong checksum of s/],
    ['an encrypted zip archive', () => zipOf({ s: snapshot }, { flags: 1 }), /s in the zip archive is encrypted/],
    ['age inside gzip', () => gzip(begins('age-encryption.org/v1\n')), /the content of .* is encrypted with age/],
    ['a zstd window of 256 MiB', () => Buffer.from('28b52ffd009021000000000000', 'hex'), /window of more than 128 MiB/],
    ['a zstd block of 2 MiB', () => Buffer.from('28b52ffd0050fbffff00', 'hex'), /is cut short or damaged/],
    [
      'a wrong checksum in zstd',
      () => Buffer.concat([zstdOf(snapshot).fill(4, 4, 5), Buffer.alloc(4)]),
      /doesn't match checksum/,
    ],
    ['megabytes of zeros', () => gzip(Buffer.alloc(4_000_000)), /does not start with a valid meta page/],
    ['five layers', () => [1, 2, 3, 4, 5].reduce(gzip, snapshot), /is packed with gzip/],
  ])('a compressed or archived snapshot is refused with an explanation: %s', async (_, bytes, message) => {
    expect(await errorOf(['snapshot', 'status', scratch.put('refused', bytes())])).toMatch(message);
  });
});

const hintFor = async (name: string, bytes: Uint8Array, words = 'snapshot status'): Promise<string> =>
  /hint: (.*)/.exec(await errorOf([...words.split(' '), scratch.put(name, bytes)]))?.[1] ?? '';

describe('an archive without one snapshot', () => {
  it.each(['b.db', '-b.db', long])(
    'the error for an archive with several snapshots lists them, and its hint extracts the last one (%s)',
    async (name) => {
      const path = scratch.put(
        'a backup',
        tarOf({ [name]: snapshot, '+.db': withDigest(Buffer.concat([copied, copied])) }),
      );
      const error = await errorOf(['snapshot', 'status', path]);
      expect(error).toContain(`has 2 snapshots: +.db, ${name}\n`);
      const cwd = mkdtempSync(join(scratch.directory, 'run'));
      execFileSync('bash', ['-c', /: (tar .*)/.exec(error)?.[1] ?? ''], { cwd });
      expect(readFileSync(join(cwd, 'snapshot.db')).equals(snapshot)).toBe(true);
    },
  );

  it("the hint for a zip archive escapes the snapshot's name as an unzip pattern", async () => {
    expect(await hintFor('rke.zip', zipOf({ a: snapshot, 'backup/[1]': snapshot }))).toBe(
      `extract the file that you want to use: unzip -p '${scratch.path('rke.zip')}' 'backup/\\[1]' >snapshot.db`,
    );
  });

  it.each([
    ['has no snapshot', () => tarOf(others, '-z'), /^to list its files: tar -tvf /],
    [
      'has a data directory',
      () => tarOf({ 'etcd/member/snap/db': copied }),
      /mkdir extracted && tar -xf '.+' -C extracted && etcdutl salvage extracted\/etcd\/member --output=snapshot.db$/,
    ],
  ])('the hint does not suggest extracting straight to snapshot.db if the archive %s', async (_, archive, hint) => {
    expect(await hintFor('archive', archive())).toMatch(hint);
  });
});

describe('the hint for a file that cannot be restored', () => {
  const restore = 'snapshot restore --data-dir=new';

  it('the hint for a file that is not a database suggests neither salvage nor --skip-hash-check', async () => {
    for (const words of [restore, 'snapshot status'])
      expect(await hintFor('unknown', Buffer.alloc(30_001, 'xy'), words)).toMatch(
        /^this does not look like.*decode it first$/,
      );
  });

  it('a failed restore suggests --skip-hash-check for a complete database, and salvage for a truncated database', async () => {
    expect(await hintFor('copied', copied, restore)).toContain('--skip-hash-check');
    const hint = await hintFor('cut short', copied.subarray(0, -100), restore);
    expect(hint).not.toContain('--skip-hash-check');
    const args = printedArguments(printedCommands(hint)[0] ?? '');
    expect(args).toEqual(['salvage', scratch.path('cut short'), '--output=salvaged.db']);
  });
});
