import { type FileSystem, readFully } from '../../base/index.ts';
import { SnapshotError } from '../errors.ts';

/** Enough bytes to recognize a tar archive, also inside a gzip file. */
const HEAD_BYTES = 4096;
const BBOLT_MAGIC = Buffer.from('edda0ced', 'hex');
const BBOLT_MAGIC_AT = 16;
const TAR_MARK_AT = 257;

interface Packing {
  readonly name: string;
  /** A command that writes the contained file to stdout. */
  readonly command: string;
}

const TAR = { name: 'a tar archive', command: 'tar -xOf' } as const;

/** File formats by their first bytes, in hexadecimal. */
const PACKINGS: readonly (Packing & { readonly begins: string })[] = [
  { begins: '1f8b08', name: 'packed with gzip', command: 'gzip -dc' },
  { begins: '28b52ffd', name: 'packed with zstd', command: 'zstd -dc' },
  { begins: 'fd377a585a00', name: 'packed with xz', command: 'xz -dc' },
  { begins: '425a68', name: 'packed with bzip2', command: 'bzip2 -dc' },
  { begins: '04224d18', name: 'packed with lz4', command: 'lz4 -dc' },
  { begins: '504b0304', name: 'a zip archive', command: 'unzip -p' },
];

/** Detects the format of a file by its first bytes. Returns undefined for a database or an unknown format. */
async function packingOf(head: Buffer): Promise<Packing | undefined> {
  if (head.subarray(BBOLT_MAGIC_AT, BBOLT_MAGIC_AT + BBOLT_MAGIC.length).equals(BBOLT_MAGIC)) return undefined;
  if (isTar(head)) return TAR;
  const found = PACKINGS.find(({ begins }) => head.toString('hex', 0, begins.length / 2) === begins);
  if (found?.command !== 'gzip -dc') return found;
  return isTar(await beginningOfGzip(head)) ? { name: 'a tar archive packed with gzip', command: 'tar -xzOf' } : found;
}

const isTar = (head: Buffer): boolean => head.toString('latin1', TAR_MARK_AT, TAR_MARK_AT + 5) === 'ustar';

async function beginningOfGzip(head: Buffer): Promise<Buffer> {
  const { constants, gunzipSync } = await import('node:zlib');
  try {
    // The compressed data is truncated, which is no error here. It expands to a few megabytes at most.
    return gunzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH });
  } catch {
    return Buffer.alloc(0);
  }
}

/** @throws SnapshotError `packed`, which says how to unpack the file */
export async function refusePacked(head: Buffer, path: string | undefined): Promise<void> {
  const packing = await packingOf(head.subarray(0, HEAD_BYTES));
  if (packing === undefined) return;
  const hint =
    path === undefined
      ? `unpack it on the way: ${packing.command} FILE | etcdutl snapshot ... -`
      : `unpack it first: ${packing.command} ${quoted(path)} >snapshot.db`;
  throw new SnapshotError('packed', `${path ?? 'standard input'} is no database but ${packing.name}`, { hint });
}

/** Quotes a path for a shell. */
const quoted = (path: string): string => (/^[\w./:@%+,-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`);

/** Rejects a packed file. Skips anything that cannot be read twice, such as a named pipe. */
export async function refusePackedFile(files: FileSystem, path: string): Promise<void> {
  if (files.stat(path)?.kind !== 'file') return;
  const head = Buffer.alloc(HEAD_BYTES);
  const file = files.open(path, 'read');
  try {
    await refusePacked(head.subarray(0, readFully(file, head, 0)), path);
  } finally {
    file.close();
  }
}
