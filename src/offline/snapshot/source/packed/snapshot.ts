/** Extracts the single snapshot from a stream or a packed file. */
import { dirname, join } from 'node:path';
import { chain } from '../../../../base/advice/printed-chain.ts';
import {
  advice,
  type Advice,
  etcdutl,
  type FileSystem,
  onRelease,
  printable,
  shellWord,
} from '../../../../base/index.ts';
import { OperationError } from '../../../../base/operation-error.ts';
import { SnapshotError } from '../../errors.ts';
import { hasDigest } from '../digest.ts';
import { type Spool, spool } from '../spool.ts';
import { checkedSnapshotStream, type SnapshotSource, statedSize } from '../stream.ts';
import { unusedPath } from '../unused-path.ts';
import { type Content, contentsOf, type UnpackOptions } from './contents.ts';
import { formatOf, formatOfFile } from './formats.ts';
import { operand, refusalOfFile } from './refusal.ts';

const MAX_LISTED = 5;

type Names = Content['names'];

/** The name of a file in an archive, for messages. */
export const entryName = (names: Names): string => names.join('/');

/**
 * Replaces the numbers in a file name with 0. All files of one backup job then get the same name, because their names
 * differ only in digits such as the date.
 */
export const seriesOf = (name: string): string => name.replaceAll(/\d+/g, '0');

export const isMemberDatabase = (name: string): boolean => /(^|[/\\])snap[/\\]db$/.test(name);

/**
 * Yields the bytes of a stream or, if the stream is packed, of the snapshot in it. A database without a digest is
 * accepted only if the archive has no other database. Do not use the bytes until the stream has ended, because a second
 * snapshot or a damaged archive is detected only then.
 * @throws SnapshotError `packed`, `archive`, `choice` or `invalid`; InputLimitError, FileError, the signal's reason
 */
export async function* snapshotChunks(
  source: SnapshotSource,
  options: UnpackOptions,
): AsyncGenerator<Uint8Array, undefined> {
  const format = typeof source === 'string' ? formatOfFile(options.files, source, options.identity) : undefined;
  if (typeof source === 'string' && format && !format.reader) throw refusalOfFile(options.files, source, format);
  const snapshots: Names[] = [];
  const others: Names[] = [];
  const rest: { readonly names: Names; readonly isCut: boolean }[] = [];
  for await (const { names, size, head, isDatabase, chunks } of contentsOf(source, options)) {
    const inner = format && names.length === 0 ? formatOf(head) : undefined;
    if (inner) {
      throw new SnapshotError('packed', `the content of ${subjectOf(source)} is ${inner.name}`, {
        hint: `unpack it first with ${format?.command}, and then with ${inner.command}`,
      });
    }
    if (names.length > 0 && (!isDatabase || (size !== undefined && !hasDigest(size)))) {
      if (isDatabase) others.push(names);
      rest.push({ names, isCut: isDatabase && (size ?? 0) < statedSize(head) });
    } else if (snapshots.push(names) === 1) yield* checkedSnapshotStream(chunks);
  }
  // If the archive also contains truncated or failed backups, count them as snapshots. The user may mean such a backup,
  // so an older backup must not silently be used instead.
  const series = new Set(snapshots.map((names) => seriesOf(entryName(names))));
  for (const { names, isCut } of snapshots.length > 0 ? rest : []) {
    const name = entryName(names);
    if (!isMemberDatabase(name) && !name.endsWith('.part') && (isCut || series.has(seriesOf(name))))
      snapshots.push(names);
  }
  if (snapshots.length === 1) return;
  const found = snapshots.length > 0 ? snapshots : others;
  if (found.length !== 1 || typeof source !== 'string' || isMemberDatabase(entryName(found.flat())))
    throw noChoice(options.files, source, found);
  for await (const { isDatabase, chunks } of contentsOf(source, options))
    if (isDatabase) yield* checkedSnapshotStream(chunks);
}

const subjectOf = (source: SnapshotSource): string => (typeof source === 'string' ? source : 'the input');

function noChoice(files: FileSystem, source: SnapshotSource, found: readonly Names[]): SnapshotError {
  const isZip = typeof source === 'string' && formatOfFile(files, source)?.reader === 'zip';
  const archive = typeof source === 'string' ? operand(source) : 'FILE';
  const error = (what: string, hint: Advice, reason?: 'no-snapshot'): SnapshotError =>
    new SnapshotError('choice', `${subjectOf(source)} has ${what}`, { hint, reason });
  // Backup names contain their time, so the last name in sort order is the newest backup.
  const sorted = found.toSorted((a, b) => (entryName(a) < entryName(b) ? -1 : 1));
  const [name] = sorted.at(-1) ?? [];
  if (name === undefined)
    return error('no snapshot', `to list its files: ${isZip ? 'unzip -l' : 'tar -tvf'} ${archive}`, 'no-snapshot');
  const output = unusedPath(files, 'snapshot', '.db');
  if (isMemberDatabase(name)) {
    const directory = unusedPath(files, 'extracted', '');
    const extract = isZip ? `unzip -q ${archive} -d` : `tar -xf ${archive} -C`;
    const salvage = etcdutl`salvage ${join(directory, dirname(dirname(name)))} --output=${output}`;
    return error(
      'no snapshot, but a data directory, whose last writes are in its log',
      advice`make a snapshot of it: ${chain(`mkdir ${directory}`, `${extract} ${directory}`, salvage)}`,
    );
  }
  // unzip treats the name as a pattern, so escape its special characters.
  const extract = isZip
    ? `unzip -p ${archive} ${shellWord(name.replace(/[\\[*?]|^-/g, '\\$&'))}`
    : `tar -xOf ${archive} -- ${shellWord(name)}`;
  const listed = [...(found.length > MAX_LISTED ? ['…'] : []), ...sorted.slice(-MAX_LISTED).map(entryName)];
  const what = found.length > 1 ? `${found.length} snapshots` : 'only a database without a digest';
  return error(
    `${what}: ${printable(listed.join(', '))}`,
    `extract the file that you want to use: ${extract} >${shellWord(output)}`,
  );
}

/**
 * Runs `work` with a file system in which each compressed file or archive in `paths` appears as the snapshot inside it.
 * Messages thus name the user's file instead of a temporary file. A damaged archive appears as the part that can be
 * unpacked, and `work` gets a message about its damage, by path.
 */
export async function withUnpacked<T>(
  paths: readonly string[],
  options: UnpackOptions,
  work: (files: FileSystem, damage: ReadonlyMap<string, string>) => Promise<T>,
): Promise<T> {
  const { files } = options;
  const spools = new Map<string, Spool>();
  const damage = new Map<string, string>();
  const real = (path: string): Pick<Spool, 'path' | 'files'> => spools.get(path) ?? { path, files };
  using _spools = onRelease(() => {
    for (const each of spools.values()) each.remove();
  });
  try {
    for (const path of new Set(paths)) {
      if (!formatOfFile(files, path, options.identity)?.reader) continue;
      const chunks = untilDamage(path, options, (text) => damage.set(path, text));
      spools.set(path, await spool(files, chunks, options));
    }
    if (spools.size === 0) return await work(files, damage);
    const open: FileSystem['open'] = (path, mode) => real(path).files.open(real(path).path, mode);
    return await work({ ...files, open, stat: (path) => real(path).files.stat(real(path).path) }, damage);
  } catch (error) {
    if (!(error instanceof OperationError) || error.reason !== 'nothing-found') throw error;
    // `work` has seen only the unpacked bytes, so it cannot know that the data may have been in the lost part.
    throw new OperationError(error.reason, error.message, { details: [...damage.values()], cause: error });
  }
}

async function* untilDamage(
  path: string,
  options: UnpackOptions,
  onPartial: (text: string) => void,
): AsyncGenerator<Uint8Array, undefined> {
  const damage: SnapshotError[] = [];
  let isEmpty = true;
  try {
    for await (const chunk of snapshotChunks(path, { ...options, onDamage: (error) => damage.push(error) })) {
      isEmpty &&= chunk.length === 0;
      yield chunk;
    }
  } catch (error) {
    // Do not report "no snapshot" for a damaged archive, because the snapshot may have been in the lost part.
    const isMissing = error instanceof SnapshotError && error.reason === 'no-snapshot';
    if (!isMissing || damage.length === 0) throw error;
  }
  if (damage[0] === undefined) return;
  const text = `${path}: ${damage[0].message}`;
  if (isEmpty)
    throw new SnapshotError('archive', text, {
      hint: 'no part of a snapshot can be unpacked from it: use another copy',
    });
  onPartial(text);
}
