import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { StartError } from '../options.ts';

/** Whether a path is the data directory of one etcd member. A sandbox has such a directory for each of its members. */
export const holdsMember = (files: FileSystem, path: string): boolean =>
  [path, join(path, 'member')].every((each) => files.stat(each)?.kind === 'directory');

/**
 * Checks that a data directory has no member data yet, or has data for exactly `size` members. A cluster that restarts
 * from existing data keeps its members, so a different `size` would silently be ignored.
 * @returns the directory
 * @throws StartError
 */
export function checkClusterSize(files: FileSystem, directory: string, size: number): string {
  const kept = files.list(directory).filter((name) => holdsMember(files, join(directory, name)));
  if (kept.length > 0 && kept.length !== size) {
    throw new StartError(
      `${directory} holds a cluster of size ${kept.length}, not ${size}: use --size ${kept.length} or another --data-dir`,
    );
  }
  return directory;
}
