/** Refuses compressed and encrypted files and archives, with the command that gets the snapshot out of them. */
import { dirname, isAbsolute, join } from 'node:path';
import { etcdutl, type File, type FileSystem, printable, readFully, shellWord } from '../../../base/index.ts';
import { SnapshotError } from '../errors.ts';
import type { ArchivedDatabase } from './archive.ts';
import { type Format, formatOf, HEAD_BYTES } from './formats.ts';
import { unusedPath } from './unused-path.ts';

const MAX_LISTED = 5;
const EXTRACT = { tar: 'tar -xOf', 'tar.gz': 'tar -xzOf', zip: 'unzip -p' } as const;
/** Only the name shows a tar archive inside a format that Node.js cannot decompress. */
const TAR_NAME = /\.(tar\.\w+|t[gx]z|tbz2?|tzst)$/i;

const refusal = (subject: string, { name }: Format, hint: string): SnapshotError =>
  new SnapshotError('packed', `${subject} is no database but ${name}`, { hint });

const verbOf = ({ kind }: Format): string => (kind === 'encrypted' ? 'decrypt' : 'unpack');

/** @throws SnapshotError `packed` if the first bytes of a stream are those of a packed file */
export async function refusePackedHead(head: Buffer): Promise<void> {
  const format = await formatOf(head);
  if (format === undefined) return;
  const isArchive = format.kind !== 'compressed' && format.kind !== 'encrypted';
  const hint = isArchive
    ? 'give the path of the archive instead, to see how to extract the snapshot alone'
    : `${verbOf(format)} it on the way, by starting the pipe with: ${format.command} FILE`;
  throw refusal('standard input', format, hint);
}

/** Rejects a packed file. Skips anything that cannot be read twice, such as a named pipe. */
export async function refusePackedFile(files: FileSystem, path: string): Promise<void> {
  if (files.stat(path)?.kind !== 'file') return;
  const head = Buffer.alloc(HEAD_BYTES);
  const file = files.open(path, 'read');
  try {
    const format = await formatOf(head.subarray(0, readFully(file, head, 0)));
    if (format === undefined) return;
    const isTar = format.kind === 'compressed' && TAR_NAME.test(path);
    if (!isTar) throw refusal(path, format, await hintFor(files, file, path, format));
    const command = `${format.command} ${operand(path)} >${shellWord(unusedPath(files, 'backup', '.tar'))}`;
    const hint = `unpack it, and give the result instead to see how to extract the snapshot alone: ${command}`;
    throw refusal(path, { ...format, name: `a tar archive ${format.name}` }, hint);
  } finally {
    file.close();
  }
}

/** A leading dash would start a flag, and GNU tar takes what precedes a colon for a host. */
const operand = (path: string): string => shellWord(/^-|^[^/]+:/.test(path) && !isAbsolute(path) ? `./${path}` : path);

async function hintFor(files: FileSystem, file: File, path: string, format: Format): Promise<string> {
  const { kind, command } = format;
  const output = shellWord(unusedPath(files, 'snapshot', '.db'));
  if (kind === 'compressed' || kind === 'encrypted')
    return `${verbOf(format)} it first: ${command} ${operand(path)} >${output}`;
  const list = `${command} ${operand(path)}`;
  if (kind === 'archive') return `extract the snapshot alone; to find its name: ${list}`;
  const { databasesInTar, databasesInZip } = await import('./archive.ts');
  const found = kind === 'zip' ? databasesInZip(file) : await databasesInTar(file, kind === 'tar.gz');
  if (found === undefined) return `extract the snapshot alone; to find its name: ${list}`;
  const chosen = choose(found);
  if (chosen === undefined) return `none of its files is a snapshot as etcd writes it; to list them: ${list}`;
  if (!chosen.isSnapshot && /(^|\/)snap\/db$/.test(chosen.name)) {
    const directory = unusedPath(files, 'extracted', '');
    const extract = `${kind === 'zip' ? 'unzip -q' : EXTRACT[kind].replace('O', '')} ${operand(path)} ${kind === 'zip' ? '-d' : '-C'}`;
    const salvage = etcdutl`salvage ${join(directory, dirname(dirname(chosen.name)))} --output=${unusedPath(files, 'snapshot', '.db')}`;
    return `it has a data directory, whose last writes are in its log; make a snapshot of it: mkdir ${directory} && ${extract} ${directory} && ${salvage}`;
  }
  // unzip takes a pattern.
  const member = kind === 'zip' ? chosen.name.replace(/[\\[*?]|^-/g, '\\$&') : chosen.name;
  const dashes = member.startsWith('-') ? '-- ' : '';
  const others = found.filter((each) => each !== chosen).map(({ name }) => printable(name));
  const choice = others.length > 0 ? ` (it also has ${others.slice(-MAX_LISTED).join(', ')})` : '';
  return `extract the snapshot alone${choice}: ${EXTRACT[kind]} ${operand(path)} ${dashes}${shellWord(member)} >${output}`;
}

/** Prefers snapshots, and of those the last by name, because names of backups have their time. */
function choose(found: readonly ArchivedDatabase[]): ArchivedDatabase | undefined {
  const sorted = found.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return sorted.findLast(({ isSnapshot }) => isSnapshot) ?? sorted.at(-1);
}
