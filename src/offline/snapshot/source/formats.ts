/** Recognizes the files that backup tools put snapshots in, by their first bytes. */

/** Enough bytes to recognize a tar archive, also inside a gzip file. */
export const HEAD_BYTES = 4096;
const BBOLT_MAGIC = Buffer.from('edda0ced', 'hex');
const BBOLT_MAGIC_AT = 16;
const TAR_MARK_AT = 257;

export interface Format {
  /** Completes "the file is". */
  readonly name: string;
  readonly kind: 'compressed' | 'encrypted' | 'tar' | 'tar.gz' | 'zip' | 'archive';
  /** A command that takes the file as its last argument. It writes the content, or for an archive its list, to stdout. */
  readonly command: string;
}

const hex = (text: string): string => Buffer.from(text).toString('hex');
const AGE = { name: 'encrypted with age', kind: 'encrypted', command: 'age -d -i KEY-FILE' } as const;
const PGP = { name: 'encrypted with OpenPGP', kind: 'encrypted', command: 'gpg -d' } as const;
const OPENSSL = { name: 'encrypted with openssl', kind: 'encrypted' } as const;
const GZIP = { name: 'packed with gzip', kind: 'compressed', command: 'gzip -dc' } as const;

/** Each pattern matches the start of a file in hexadecimal. */
const FORMATS: readonly (readonly [pattern: string, Format])[] = [
  ['1f8b08', GZIP],
  // pzstd starts with a skippable frame.
  ['28b52ffd|502a4d18', { name: 'packed with zstd', kind: 'compressed', command: 'zstd -dc' }],
  ['fd377a585a00', { name: 'packed with xz', kind: 'compressed', command: 'xz -dc' }],
  ['425a68', { name: 'packed with bzip2', kind: 'compressed', command: 'bzip2 -dc' }],
  ['04224d18', { name: 'packed with lz4', kind: 'compressed', command: 'lz4 -dc' }],
  ['504b0304', { name: 'a zip archive', kind: 'zip', command: 'unzip -l' }],
  ['377abcaf271c', { name: 'a 7z archive', kind: 'archive', command: '7z l' }],
  [hex('Rar!\x1a\x07'), { name: 'a RAR archive', kind: 'archive', command: 'unrar l' }],
  [`${hex('age-encryption.org/')}|${hex('-----BEGIN AGE ENCRYPTED FILE')}`, AGE],
  [hex('-----BEGIN PGP MESSAGE'), PGP],
  // A packet with a session key for a public key or a passphrase: its tag, length and version.
  ['(84..|85....|c1..|c1[cd]...)0[36]|(8c|c3)..0[456]', PGP],
  [hex('Salted__'), { ...OPENSSL, command: 'openssl enc -d -CIPHER -pbkdf2 -in' }],
  [hex('U2FsdGVkX1'), { ...OPENSSL, command: 'openssl enc -d -a -CIPHER -pbkdf2 -in' }],
  [
    hex('$ANSIBLE_VAULT;'),
    { name: 'encrypted with Ansible Vault', kind: 'encrypted', command: 'ansible-vault decrypt --output=-' },
  ],
  [hex('AAAAAAAAAAAEAAAAAAAAAO3aDO0'), { name: 'encoded with base64', kind: 'compressed', command: 'base64 -d <' }],
];

export const startsLikeDatabase = (head: Buffer): boolean =>
  head.subarray(BBOLT_MAGIC_AT, BBOLT_MAGIC_AT + BBOLT_MAGIC.length).equals(BBOLT_MAGIC);

/** Returns undefined for a database or an unknown format. */
export async function formatOf(head: Buffer): Promise<Format | undefined> {
  if (startsLikeDatabase(head)) return undefined;
  if (isTar(head)) return { name: 'a tar archive', kind: 'tar', command: 'tar -tvf' };
  const start = head.toString('hex', 0, 32);
  const [, found] = FORMATS.find(([pattern]) => new RegExp(`^(${pattern})`).test(start)) ?? [];
  if (found !== GZIP || !isTar(await beginningOfGzip(head))) return found;
  return { name: 'a tar archive packed with gzip', kind: 'tar.gz', command: 'tar -tzvf' };
}

const isTar = (head: Buffer): boolean => head.toString('latin1', TAR_MARK_AT, TAR_MARK_AT + 5) === 'ustar';

async function beginningOfGzip(head: Buffer): Promise<Buffer> {
  const { constants, gunzipSync } = await import('node:zlib');
  try {
    // The compressed data is truncated, which is no error here. It expands to a few megabytes at most.
    return gunzipSync(head.subarray(0, HEAD_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
  } catch {
    return Buffer.alloc(0);
  }
}
