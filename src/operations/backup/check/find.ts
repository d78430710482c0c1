/** Lists the files of a folder and its subfolders that may be backups. */
import { statSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { FileError, type FileSystem, hasRawBytes, systemPath } from '../../../base/index.ts';
import { BackupError } from '../errors.ts';
import { isDownload } from './names.ts';

export interface Found {
  readonly path: string;
  /** Why the file is not opened. */
  readonly ignored?: string;
  readonly error?: FileError;
}

/** A folder with more files is probably the wrong path, such as a home directory. */
const MAX_FILES = 100_000;

/**
 * Lists the files below `root`. For a data directory, returns only its database file.
 * @throws BackupError if there are too many files
 */
export function findFiles(files: FileSystem, root: string, maxFiles = MAX_FILES): Found[] {
  const found: Found[] = [];
  const visited = new Set<string>();
  let count = 0;
  const visit = (path: string, isRoot: boolean): void => {
    if (++count > maxFiles) throw new BackupError('too-many-files', `${root} has more than ${maxFiles} files`);
    try {
      const kind = files.stat(path)?.kind;
      if (isRoot && kind === undefined) throw new FileError('stat', path, 'ENOENT', 'no such file or directory');
      const ignored = isRoot ? undefined : whyIgnored(basename(path), kind);
      if (ignored !== undefined) found.push({ path, ignored });
      else if (kind === 'file') found.push({ path });
      else if (isFirstVisit(visited, path)) for (const child of childrenOf(files, path)) visit(child, false);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      found.push({ path, error });
    }
  };
  visit(root, true);
  return found;
}

function whyIgnored(name: string, kind: string | undefined): string | undefined {
  // Hidden files are not backups: rsync writes to them, and k3s keeps notes named like its snapshots in .metadata.
  if (name.startsWith('.') || name === 'lost+found') return 'hidden';
  if (isDownload(name)) return 'an incomplete download';
  return kind === 'file' || kind === 'directory' ? undefined : 'not a regular file';
}

/** Like `join`, which in Bun would replace the bytes of a name that is not valid UTF-8. */
const pathIn = (directory: string, name: string): string =>
  hasRawBytes(directory + name) ? directory + (directory.endsWith(sep) ? '' : sep) + name : join(directory, name);

function childrenOf(files: FileSystem, directory: string): string[] {
  // The rotation's own hidden file would count as another file in every check.
  const names = files.list(directory, 'raw').filter((name) => !/^\.etcd-.*\.compared$/.test(name));
  const snap = pathIn(directory, 'snap');
  const hasSnap = names.includes('snap') && files.stat(snap)?.kind === 'directory';
  if (hasSnap && files.stat(pathIn(snap, 'db'))) return [pathIn(snap, 'db')];
  // A data directory without a database is skipped, because its .snap files hold only the v2 store.
  if (hasSnap && names.includes('wal')) return [];
  return names.map((name) => pathIn(directory, name));
}

/** Prevents endless recursion through a symbolic link to a parent folder. */
function isFirstVisit(visited: Set<string>, directory: string): boolean {
  const info = statSync(systemPath(directory), { bigint: true, throwIfNoEntry: false });
  if (info === undefined) return false;
  const id = info.ino === 0n ? directory : `${info.dev}:${info.ino}`;
  return visited.size < visited.add(id).size;
}
