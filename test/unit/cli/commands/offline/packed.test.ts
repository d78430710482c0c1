import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { crc32, deflateRawSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { printedArguments, printedCommands } from '../../../../support/printed-commands.ts';
import { databaseOf, someHistory, useScratch, withDigest } from './scratch.ts';

const scratch = useScratch();
const copied = Buffer.from(databaseOf(someHistory()));
const snapshot = Buffer.from(withDigest(copied));

const begins = (start: Buffer | string): Buffer => Buffer.concat([Buffer.from(start), Buffer.alloc(2000, 'x')]);
const hex = (text: string): Buffer => begins(Buffer.from(text, 'hex'));

const WRAPPED: Readonly<Record<string, readonly [bytes: Buffer, what: string, command: string]>> = {
  gz: [gzipSync(snapshot), 'packed with gzip', 'gzip -dc'],
  zst: [hex('28b52ffd'), 'packed with zstd', 'zstd -dc'],
  xz: [hex('fd377a585a00'), 'packed with xz', 'xz -dc'],
  bz2: [hex('425a6839'), 'packed with bzip2', 'bzip2 -dc'],
  base64: [Buffer.from(snapshot.toString('base64')), 'encoded with base64', 'base64 -d <'],
  age: [begins('age-encryption.org/v1\n'), 'encrypted with age', 'age -d -i KEY-FILE'],
  'armored age': [begins('-----BEGIN AGE ENCRYPTED FILE-----\n'), 'encrypted with age', 'age -d -i KEY-FILE'],
  gpg: [hex('85018c03'), 'encrypted with OpenPGP', 'gpg -d'],
  'symmetric gpg': [hex('8c0d0409'), 'encrypted with OpenPGP', 'gpg -d'],
  enc: [begins('Salted__'), 'encrypted with openssl', 'openssl enc -d -CIPHER -pbkdf2 -in'],
};

const COMMANDS = [
  'snapshot status',
  'snapshot verify',
  'snapshot ls',
  'snapshot restore --data-dir=new',
  'snapshot restore --data-dir=new --skip-hash-check',
  'snapshot restore --data-dir=new --as=m1',
  'hashkv',
];

/** Its error, without the log lines of a restore. */
const errorOf = async (argv: readonly string[], stdin?: Uint8Array): Promise<string> => {
  const { code, err } = await runOffline('etcdutl', argv, stdin && { stdin, env: { TMPDIR: scratch.directory } });
  expect(code).toBe(1);
  return err.replace(/^.*\tinfo\t.*\n/gm, '');
};

describe('a compressed or encrypted snapshot', () => {
  it.each(Object.entries(WRAPPED))('is named by its content, with the command for it (%s)', async (kind, wrapped) => {
    const [bytes, what, command] = wrapped;
    const path = scratch.put(`a ${kind}`, bytes);
    const verb = what.startsWith('encrypted') ? 'decrypt' : 'unpack';
    const expected = `Error: ${path} is no database but ${what}\n  hint: ${verb} it first: ${command} '${path}' >snapshot.db\n`;
    for (const words of [...COMMANDS, 'salvage --output=s.db', 'inspect', 'wal'])
      expect(await errorOf([...words.split(' '), path]), words).toBe(expected);
    for (const words of COMMANDS) {
      expect(await errorOf([...words.split(' '), '-'], bytes), words).toBe(
        `Error: standard input is no database but ${what}\n  hint: ${verb} it on the way, by starting the pipe with: ${command} FILE\n`,
      );
    }
  });

  it('is not assumed for a database, whatever its name', async () => {
    const path = scratch.put('s.db.gz', snapshot);
    expect(await runOffline('etcdutl', ['snapshot', 'status', path])).toMatchObject({ code: 0, err: '' });
  });
});

type Members = Readonly<Record<string, Buffer | string>>;

function tar(members: Members, ...flags: string[]): Buffer {
  const directory = mkdtempSync(join(scratch.directory, 'tar'));
  for (const [name, content] of Object.entries(members)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return execFileSync('tar', [...flags, '-cf', '-', '--', ...Object.keys(members)], { cwd: directory });
}

function zip(members: Members): Buffer {
  const [parts, directory]: [Buffer[], Buffer[]] = [[], []];
  for (const [name, content] of Object.entries(members)) {
    const data = deflateRawSync(content);
    const fields = Buffer.alloc(26);
    fields.writeUInt16LE(20, 0);
    fields.writeUInt16LE(8, 4);
    [crc32(content), data.length, content.length, name.length].forEach(
      (value, i) => void fields.writeUInt32LE(value, 10 + 4 * i),
    );
    const position = Buffer.alloc(14);
    position.writeUInt32LE(Buffer.concat(parts).length, 10);
    parts.push(Buffer.from('504b0304', 'hex'), fields, Buffer.from(name), data);
    directory.push(Buffer.concat([Buffer.from('504b01021400', 'hex'), fields, position, Buffer.from(name)]));
  }
  const end = Buffer.concat([Buffer.from('504b0506', 'hex'), Buffer.alloc(18)]);
  end.writeUInt32LE(directory.length * 0x10001, 8);
  end.writeUInt32LE(Buffer.concat(directory).length, 12);
  end.writeUInt32LE(Buffer.concat(parts).length, 16);
  return Buffer.concat([...parts, ...directory, end]);
}

const hintFor = async (name: string, bytes: Uint8Array, words = 'snapshot status'): Promise<string> =>
  /hint: (.*)/.exec(await errorOf([...words.split(' '), scratch.put(name, bytes)]))?.[1] ?? '';

describe('the hint for an archive', () => {
  const others = { 'pki/ca.crt': 'certificate', image: randomBytes(300_000 + 64) };
  const long = `${'long folder/'.repeat(10)}it's 12:00`;

  it.each([
    ['tar.gz', () => tar({ ...others, 'etcd-snapshot.db': snapshot, 'k0s.yaml': 'a: 1' }, '-z')],
    ['a long name', () => tar({ ...others, [long]: snapshot })],
    ['a long name in pax', () => tar({ [long]: snapshot, ...others }, '--format=pax')],
    ['a long name in ustar', () => tar({ [long]: snapshot, ...others }, '--format=ustar')],
    ['a name with a dash', () => tar({ ...others, '-s.db': snapshot })],
    [
      'several databases',
      () => tar({ 'b.db': snapshot, 'a.db': withDigest(Buffer.concat([copied, Buffer.alloc(4096)])), c: copied }),
    ],
  ])('extracts the snapshot alone (%s)', async (_, archive) => {
    const command = /: (tar .*)/.exec(await hintFor('a backup', archive()))?.[1] ?? '';
    const cwd = mkdtempSync(join(scratch.directory, 'run'));
    execFileSync('bash', ['-c', command], { cwd });
    expect(readFileSync(join(cwd, 'snapshot.db')).equals(snapshot)).toBe(true);
  });

  it('names the snapshot in a zip archive as a pattern for unzip', async () => {
    expect(await hintFor('rke.zip', zip({ 'cluster.rkestate': '{}', 'backup/[1]': snapshot, ...others }))).toBe(
      `extract the snapshot alone: unzip -p ${scratch.path('rke.zip')} 'backup/\\[1]' >snapshot.db`,
    );
  });

  it.each([
    ['has no snapshot', () => tar(others, '-z'), /^none of its files is a snapshot.*: tar -tzvf /],
    ['is cut', () => tar(others, '-z').subarray(0, 9000), /to find its name: tar -tzvf /],
    ['is a cut zip', () => zip(others).subarray(0, 9000), /to find its name: unzip -l /],
    [
      'has a data directory',
      () => tar({ 'etcd/member/snap/db': copied }),
      /mkdir extracted && tar -xf \S+ -C extracted && etcdutl salvage extracted\/etcd\/member --output=snapshot.db$/,
    ],
  ])('writes no snapshot.db if it %s', async (_, archive, hint) => {
    expect(await hintFor('archive', archive())).toMatch(hint);
  });

  it('does not call a compressed tar archive a snapshot', async () => {
    expect(await hintFor('b.tar.xz', hex('fd377a585a00'))).toMatch(/xz -dc \S+ >backup.tar$/);
  });
});

describe('the hint for a file that cannot be restored', () => {
  const restore = 'snapshot restore --data-dir=new';

  it('advises neither salvage nor --skip-hash-check for what is no database', async () => {
    for (const words of [restore, 'snapshot status'])
      expect(await hintFor('unknown', Buffer.alloc(30_001, 'xy'), words)).toMatch(
        /^this does not look like.*decode it first$/,
      );
  });

  it('advises --skip-hash-check only for a complete database, and a salvage that works', async () => {
    expect(await hintFor('copied', copied, restore)).toContain('--skip-hash-check');
    const hint = await hintFor('cut short', copied.subarray(0, -100), restore);
    expect(hint).not.toContain('--skip-hash-check');
    const args = printedArguments(printedCommands(hint)[0] ?? '');
    expect(args).toEqual(['salvage', scratch.path('cut short'), '--output=salvaged.db']);
  });
});
