/** Recognizes the files that backup tools put snapshots in, by their first bytes. */
import { delimiter, isAbsolute, join } from 'node:path';
import process from 'node:process';
import { readFully } from '../../../../base/files/read-write.ts';
import { isExecutable } from '../../../../base/files/executable.ts';
import type { FileSystem } from '../../../../base/index.ts';
import type { KeyFile } from './age.ts';

/** Enough bytes to recognize a tar archive. */
export const HEAD_BYTES = 512;
const BBOLT_MAGIC = Buffer.from('edda0ced', 'hex');
const BBOLT_MAGIC_AT = 16;
/** The marks of POSIX and of GNU tar end with a zero byte, which no text has. */
const TAR_MARK = /^.{257}ustar(?: {2})?\0/s;

export interface Format {
  /** The words that follow "the file is" in a message. */
  readonly name: string;
  readonly kind: 'compressed' | 'encrypted' | 'archive';
  /** Undefined for a format that is not opened here. */
  readonly reader?: 'gzip' | 'zstd' | 'tar' | 'zip' | { readonly program: string } | { readonly identity: KeyFile };
  /** Whether `--identity` can open the format. */
  readonly takesIdentity?: boolean;
  /** The format is opened only if this program is installed. */
  readonly needs?: string;
  /**
   * The command that error messages suggest for this format, without the file name that follows it. It writes the
   * decompressed content, or an archive's file list, to stdout.
   */
  readonly command: string;
  /** Explains a placeholder in the command. */
  readonly note?: string;
}

const hex = (text: string): string => Buffer.from(text).toString('hex');
const AGE = { name: 'encrypted with age', kind: 'encrypted', command: 'age -d -i KEY-FILE' } as const;
const PGP = { name: 'encrypted with OpenPGP', kind: 'encrypted', command: 'gpg -d' } as const;
const OPENSSL = {
  name: 'encrypted with openssl',
  kind: 'encrypted',
  note: 'OPTIONS are the options that encrypted it, such as -aes-256-cbc -pbkdf2; if OpenSSL 1.0 encrypted it, give -md md5 instead of -pbkdf2',
} as const;

/** Each pattern matches the start of a file in hexadecimal. */
const FORMATS: readonly (readonly [pattern: string, Format])[] = [
  ['1f8b08', { name: 'packed with gzip', kind: 'compressed', command: 'gzip -dc', reader: 'gzip' }],
  // pzstd starts with a skippable frame.
  ['28b52ffd|502a4d18', { name: 'packed with zstd', kind: 'compressed', command: 'zstd -dc', reader: 'zstd' }],
  ['fd377a585a00', { name: 'packed with xz', kind: 'compressed', command: 'xz -dc', needs: 'xz' }],
  [
    '425a683[1-9](314159|177245)',
    { name: 'packed with bzip2', kind: 'compressed', command: 'bzip2 -dc', needs: 'bzip2' },
  ],
  ['04224d18', { name: 'packed with lz4', kind: 'compressed', command: 'lz4 -dc', needs: 'lz4' }],
  ['504b0304', { name: 'a zip archive', kind: 'archive', command: 'unzip -l', reader: 'zip' }],
  ['377abcaf271c', { name: 'a 7z archive', kind: 'archive', command: '7z l' }],
  [hex('Rar!\x1a\x07'), { name: 'a RAR archive', kind: 'archive', command: 'unrar l' }],
  [
    hex('age-encryption.org/'),
    { ...AGE, takesIdentity: true, note: 'or give a snapshot command its key with --identity=FILE' },
  ],
  [hex('-----BEGIN AGE ENCRYPTED FILE'), { ...AGE, name: 'encrypted with age -a, which --identity cannot open' }],
  [hex('-----BEGIN PGP MESSAGE'), PGP],
  // An OpenPGP file starts with a session key packet, for a public key or a passphrase. The pattern matches that
  // packet's tag, length and version.
  ['(84..|85....|c1..|c1[cd]...)0[36]|(8c|c3)..0[456]', PGP],
  [hex('Salted__'), { ...OPENSSL, command: 'openssl enc -d OPTIONS -in' }],
  [hex('U2FsdGVkX1'), { ...OPENSSL, command: 'openssl enc -d -a OPTIONS -in' }],
  [
    hex('$ANSIBLE_VAULT;'),
    { name: 'encrypted with Ansible Vault', kind: 'encrypted', command: 'ansible-vault decrypt --output=-' },
  ],
  [hex('AAAAAAAAAAAEAAAAAAAAAO3aDO0'), { name: 'encoded with base64', kind: 'compressed', command: 'base64 -d <' }],
];

const TAR: Format = { name: 'a tar archive', kind: 'archive', command: 'tar -tvf', reader: 'tar' };

/**
 * Returns undefined for a database or an unknown format. A compressor may copy bbolt's magic number unchanged, so that
 * number counts only in a file that has none of these signatures.
 */
export function formatOf(head: Buffer, identity?: KeyFile): Format | undefined {
  if (TAR_MARK.test(head.toString('latin1', 0, HEAD_BYTES))) return TAR;
  const start = head.toString('hex', 0, 32);
  const format = FORMATS.find(([pattern]) => new RegExp(`^(${pattern})`).test(start))?.[1];
  if (format?.takesIdentity && identity) return { ...format, reader: { identity } };
  if (format?.needs === undefined) return format;
  const program = findProgram(format.needs);
  return program === undefined
    ? { ...format, name: `${format.name}, which is not installed` }
    : { ...format, reader: { program } };
}

/** Skips relative entries of PATH, because the working directory may contain untrusted files. */
function findProgram(name: string): string | undefined {
  const directories = (process.env['PATH'] ?? '/usr/bin:/bin').split(delimiter).filter((each) => isAbsolute(each));
  return directories.map((each) => join(each, process.platform === 'win32' ? `${name}.exe` : name)).find(isExecutable);
}

/**
 * Returns a file's format. Returns undefined without reading if the file cannot be read twice, like a named pipe.
 * @throws FileError
 */
export const formatOfFile = (files: FileSystem, path: string, identity?: KeyFile): Format | undefined =>
  files.stat(path)?.kind === 'file' ? formatOf(headOf(files, path, HEAD_BYTES), identity) : undefined;

export function headOf(files: FileSystem, path: string, bytes: number): Buffer {
  using file = files.open(path, 'read');
  const head = Buffer.alloc(Math.min(bytes, file.size()));
  return head.subarray(0, readFully(file, head, 0));
}

export const startsLikeDatabase = (head: Buffer): boolean =>
  head.subarray(BBOLT_MAGIC_AT, BBOLT_MAGIC_AT + BBOLT_MAGIC.length).equals(BBOLT_MAGIC);
