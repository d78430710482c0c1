/**
 * Compares backups with the checksum files beside them, in the formats of sha256sum, md5sum, the BSD tools and openssl.
 */
import { createHash } from 'node:crypto';
import { basename, dirname, join, resolve } from 'node:path';
import { decodeSavedText, messageOf, rawText } from '../../../base/index.ts';
import { readBytes } from '../../../base/files/text-files.ts';
import { chunksOf, contentsOf, entryName, type UnpackOptions } from '../../../offline/snapshot/index.ts';
import { withoutPacking } from './names.ts';
import type { BackupWarning, ExaminedFile } from './results.ts';

const EXTENSIONS = ['md5', 'sha1', 'sha224', 'sha256', 'sha384', 'sha512'].flatMap((name) => [name, `${name}sum`]);
const SINGLE_FILE_CHECKSUM = new RegExp(String.raw`\.(${EXTENSIONS.join('|')}|sha|sum|checksum)(\.txt)?$`, 'i');
const LIST = /(^|[^a-z])(md5|sha\d*|check)sums?([-_.][\dTZ:_.-]*)?(\.?txt)?$/i;
/** The algorithms by the number of hexadecimal digits in their hashes. */
const ALGORITHMS: Readonly<Record<number, string>> = {
  32: 'md5',
  40: 'sha1',
  56: 'sha224',
  64: 'sha256',
  96: 'sha384',
  128: 'sha512',
};
/** Without the flag `s`, a dot would not match U+2028, and the search in such a line would take quadratic time. */
const LINES = [
  /^\\?(?<hash>[\da-f]+)(?:\s+\*?(?<name>.+))?$/is,
  /^(?:MD5|SHA(?:2-)?\d+) ?\((?<name>.*)\) ?= ?(?<hash>[\da-f]+)$/is,
];

export const namesChecksumFile = (name: string): boolean => SINGLE_FILE_CHECKSUM.test(name) || LIST.test(name);

/** The paths at which a file's checksum file may be stored. */
export const checksumPathsOf = (path: string): string[] => EXTENSIONS.map((extension) => `${path}.${extension}`);

interface Checksum {
  readonly algorithm: string;
  readonly hash: string;
  /** The files that the checksum may refer to, the most likely first. */
  readonly targets: readonly string[];
}

/** Returns all files. Files that differ from their checksum are marked as damaged. @throws the signal's reason */
export async function compareChecksums(
  files: readonly ExaminedFile[],
  checksumPaths: readonly string[],
  options: UnpackOptions,
): Promise<{ files: ExaminedFile[]; warnings: BackupWarning[] }> {
  const byPath = new Map(files.map((file) => [resolve(file.path), file]));
  const sound = files.filter(({ state }) => state === 'sound');
  const byUnpackedPath = new Map(sound.map((file) => [withoutPacking(resolve(file.path)), file]));
  const damage = new Map<string, string>();
  const warnings: BackupWarning[] = [];
  for (const checksumPath of checksumPaths) {
    try {
      // A job that overwrites its backup and appends to a checksum list leaves several hashes. The last hash is used.
      const expected = new Map<ExaminedFile, Checksum>();
      for (const checksum of readChecksums(checksumPath, options)) {
        const stored = checksum.targets.map((target) => byPath.get(target)).find(Boolean);
        // A job may compute the checksum, and then compress the snapshot.
        const file = stored ?? checksum.targets.map((target) => byUnpackedPath.get(target)).find(Boolean);
        if (file?.state === 'sound' || file?.state === 'unchecked') expected.set(file, checksum);
      }
      for (const [file, checksum] of expected) {
        if (!(await matches(file, checksum, options)))
          damage.set(file.path, `it differs from the checksum in ${basename(checksumPath)}`);
      }
    } catch (error) {
      options.signal?.throwIfAborted();
      warnings.push({
        code: 'checksum',
        message: `the checksum file ${checksumPath} was not used: ${messageOf(error)}`,
      });
    }
  }
  const judged = files.map((file): ExaminedFile => {
    const detail = damage.get(file.path);
    return detail === undefined
      ? file
      : { ...file, state: 'damaged', detail, identity: undefined, fingerprint: undefined };
  });
  return { files: judged, warnings };
}

function readChecksums(path: string, { files }: UnpackOptions): Checksum[] {
  const directory = resolve(dirname(path));
  // Opening a named pipe would block until another process writes to it.
  if (files.stat(path)?.kind !== 'file') throw new Error('it is not a regular file');
  const lines = textOf(readBytes(files, path))
    .split(/[\r\n]+/)
    .flatMap((line) => {
      const { hash = '', name = '-' } = LINES.map((form) => form.exec(line.trim())).find(Boolean)?.groups ?? {};
      const algorithm = ALGORITHMS[hash.length];
      return algorithm === undefined ? [] : [{ algorithm, hash: hash.toLowerCase(), name }];
    });
  if (lines.length === 0) throw new Error('it contains no MD5, SHA-1 or SHA-2 checksum');
  // A checksum file such as x.db.sha256 belongs to x.db, whatever file name is written inside it. The backup job may
  // have computed the checksum in another folder, or under a temporary name.
  const beside =
    lines.length === 1 && SINGLE_FILE_CHECKSUM.test(path) ? [resolve(path.replace(SINGLE_FILE_CHECKSUM, ''))] : [];
  const isOneFolder = new Set(lines.map(({ name }) => dirname(name))).size === 1;
  return lines.map(({ name, ...checksum }) => ({
    ...checksum,
    targets: [...beside, resolve(directory, name), ...(isOneFolder ? [join(directory, basename(name))] : [])],
  }));
}

/** sha256sum writes the bytes of a file name unchanged, so a list need not be valid UTF-8. */
function textOf(bytes: Uint8Array): string {
  try {
    return decodeSavedText(bytes);
  } catch {
    return rawText(bytes);
  }
}

/**
 * Compares a checksum with the file as stored, and then with the unpacked snapshot. A backup job may have computed the
 * checksum before or after packing.
 */
async function matches(
  { path, entry = '' }: ExaminedFile,
  { algorithm, hash }: Checksum,
  options: UnpackOptions,
): Promise<boolean> {
  const hashOf = async (chunks: AsyncIterable<Uint8Array>): Promise<string> => {
    const hasher = createHash(algorithm);
    for await (const chunk of chunks) {
      options.signal?.throwIfAborted();
      hasher.update(chunk);
    }
    return hasher.digest('hex');
  };
  const file = options.files.open(path, 'read');
  if ((await hashOf(chunksOf(file)).finally(() => file.close())) === hash) return true;
  for await (const { names, chunks } of contentsOf(path, options))
    if (entryName(names) === entry && (await hashOf(chunks)) === hash) return true;
  return false;
}
