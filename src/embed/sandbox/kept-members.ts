import { join } from 'node:path';
import { replacePrivateText } from '../../base/files/text-files.ts';
import type { FileSystem } from '../../base/index.ts';
import { StartError } from '../options.ts';

/** Whether a path is the data directory of one etcd member. A sandbox has such a directory for each of its members. */
const holdsMember = (files: FileSystem, path: string): boolean =>
  [path, join(path, 'member')].every((each) => files.stat(each)?.kind === 'directory');

/** This file exists until all keys of `--data` are written, so that a part of them is never served as the whole. */
const LOADING_FILE = 'loading-data';

export function markLoading(files: FileSystem, directory: string, isLoading: boolean): void {
  const path = join(directory, LOADING_FILE);
  if (isLoading) replacePrivateText(files, path, '');
  else if (files.stat(path) !== undefined) files.remove(path);
}

/** This file tells every later start that the keys are from a real cluster. */
const PRIVATE_FILE = 'private-data';

export const markPrivate = (files: FileSystem, directory: string): void =>
  replacePrivateText(files, join(directory, PRIVATE_FILE), '');

export const isPrivate = (files: FileSystem, directory: string): boolean =>
  files.stat(join(directory, PRIVATE_FILE)) !== undefined;

/**
 * Checks that a data directory has no member data yet, or has data for exactly `size` members. A cluster that restarts
 * from existing data keeps its members, so a different `size` would silently be ignored.
 * @throws StartError
 */
export function checkKeptMembers(
  files: FileSystem,
  directory: string,
  { size, data }: { readonly size: number; readonly data?: string | undefined },
): void {
  const kept = files.list(directory).filter((name) => holdsMember(files, join(directory, name)));
  const foreign = kept.find((name) => !/^m\d+$/.test(name));
  if (foreign !== undefined)
    throw new StartError(`${join(directory, foreign)} is not a member of a sandbox: use another --data-dir`);
  if (kept.length > 0 && files.stat(join(directory, LOADING_FILE)) !== undefined)
    throw new StartError(
      `${directory} holds only a part of the keys of --data: use another --data-dir, or remove it if no sandbox is still loading those keys`,
    );
  if (kept.length > 0 && data !== undefined)
    throw new StartError(
      `${directory} holds a cluster, whose keys --data would overwrite: leave out --data, or use another --data-dir`,
    );
  if (kept.length > 0 && kept.length !== size) {
    throw new StartError(
      `${directory} holds a cluster of size ${kept.length}, not ${size}: use --size ${kept.length} or another --data-dir`,
    );
  }
}
