/** Copies, links or moves files, possibly to another file system. The files keep their owner, group and mode. */
import { join, relative, sep } from 'node:path';
import { discardTree, makeDirectoriesDurably } from '../../../base/files/directories.ts';
import { writeFullyAsync } from '../../../base/files/read-write.ts';
import { FileError, type FileSystem, workError } from '../../../base/index.ts';
import { tryLink } from './locked-database.ts';

const CHUNK_BYTES = 4 * 1024 * 1024;

export type Transfer = (files: FileSystem, from: string, to: string) => Promise<void>;

/** Copies durably. Leaves no partial file at `to`, even if the process is killed. */
export async function copyFile(files: FileSystem, from: string, to: string, signal?: AbortSignal): Promise<void> {
  const partial = `${to}.part`;
  using source = files.open(from, 'read');
  try {
    {
      using target = files.open(partial, 'create');
      target.copyAccess?.(from);
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, source.size()));
      for (let position = 0, count; (count = await source.readAtAsync(chunk, position)) > 0; position += count) {
        signal?.throwIfAborted();
        await writeFullyAsync(target, chunk.subarray(0, count), position);
      }
      await target.fdatasyncAsync();
    }
    files.rename(partial, to);
  } catch (error) {
    discardTree(files, partial);
    throw workError(error);
  }
}

/**
 * Hard-links or copies a file. A file that has vanished is skipped, because a starting etcd removes temporary files.
 */
export const shareFile: Transfer = async (files, from, to) => {
  if (!tryLink(files, from, to) && files.stat(from)) await copyFile(files, from, to);
};

/** Renames a file. Across file systems, copies it instead and leaves the original at `from`. */
export const moveFile: Transfer = async (files, from, to) => {
  try {
    files.rename(from, to);
  } catch (error) {
    if (!(error instanceof FileError && error.code === 'EXDEV')) throw error;
    await copyFile(files, from, to);
  }
};

/** Creates a directory, if it is missing, with the owner, group and mode of another directory. */
export function makeDirectoryLike(files: FileSystem, like: string, path: string): void {
  if (makeDirectoriesDurably(files, path) !== undefined) files.copyAccess?.(like, path, 'owner and mode');
}

/** Transfers the content of a directory durably, except for the files for which `isLeftOut` returns true. */
export async function transferTree(
  files: FileSystem,
  from: string,
  to: string,
  transfer: Transfer,
  isLeftOut: (path: string) => boolean,
): Promise<void> {
  makeDirectoryLike(files, from, to);
  for (const name of files.list(from)) {
    const [source, target] = [join(from, name), join(to, name)];
    if (isLeftOut(source)) continue;
    // Follow only the links to etcd's own directories, because other links may lead anywhere.
    const mayEnter = ['snap', 'wal'].includes(name) || files.linkTarget?.(source) === undefined;
    if (mayEnter && files.stat(source)?.kind === 'directory')
      await transferTree(files, source, target, transfer, isLeftOut);
    else await transfer(files, source, target);
  }
  files.syncDirectory(to);
}

/** Whether `path` is below `directory`. */
export function isWithin(directory: string, path: string): boolean {
  const way = relative(directory, path);
  return way !== '' && way.split(sep)[0] !== '..';
}
