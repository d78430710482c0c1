/** Refuses packed files that cannot be opened here. The error shows how to extract the snapshot. */
import { isAbsolute } from 'node:path';
import { advice, type Advice, etcdutl, type FileSystem, shell, shellWord } from '../../../../base/index.ts';
import { SnapshotError } from '../../errors.ts';
import { unusedPath } from '../unused-path.ts';
import { type Format, formatOfFile } from './formats.ts';

const refusal = (subject: string, { name }: Format, hint: Advice): SnapshotError =>
  new SnapshotError('packed', `${subject} is not a database: it is ${name}`, { hint });

const firstStep = ({ kind, note }: Format): string =>
  `${kind === 'encrypted' ? 'decrypt' : 'unpack'} it first${note === undefined ? '' : ` (${note})`}`;

/** A leading dash would look like a flag, and GNU tar treats the text before a colon as a host name. */
export const operand = (path: string): string =>
  shellWord(/^-|^[^/]+:/.test(path) && !isAbsolute(path) ? `./${path}` : path);

export function refusalOfStream(format: Format): SnapshotError {
  const command = shell`${format.command} FILE`;
  const hint =
    format.kind === 'archive'
      ? advice`extract the snapshot first; to find its name in the archive: ${command}`
      : advice`${firstStep(format)}, by starting the pipe with: ${command}`;
  return refusal('standard input', format, hint);
}

export function refusalOfFile(files: FileSystem, path: string, format: Format): SnapshotError {
  const command = shell`${format.command} ${operand(path)}`;
  if (format.reader)
    return refusal(
      path,
      format,
      advice`unpack it first, or check the database in it: ${etcdutl`snapshot verify ${path}`}`,
    );
  if (format.kind === 'archive')
    return refusal(path, format, advice`extract the snapshot first; to find its name in the archive: ${command}`);
  // Only the file name shows whether decompressing the file will give a tar archive.
  const isTar = /\.(tar\.\w+|txz|tbz2?)$/i.test(path);
  const output = isTar ? unusedPath(files, 'backup', '.tar') : unusedPath(files, 'snapshot', '.db');
  const install = format.needs === undefined ? '' : `install ${format.needs}, or on another host `;
  return refusal(path, format, advice`${install}${firstStep(format)}: ${shell`${command} >${shellWord(output)}`}`);
}

/**
 * Refuses a packed file, for operations that need the unpacked file on disk. @throws SnapshotError `packed`, FileError
 */
export function refusePackedFile(files: FileSystem, path: string): void {
  const format = formatOfFile(files, path);
  if (format) throw refusalOfFile(files, path, format);
}
