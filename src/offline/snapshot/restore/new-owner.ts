/** The owner, group and mode of a restored member's files. A restore usually runs as root, and etcd often does not. */
import { join } from 'node:path';
import { FileError, type FileSystem, type Message, printable, warning } from '../../../base/index.ts';
import { type DataDirPaths, isLogFileName, isSnapFileName } from '../../../storage/schema/index.ts';
import { accessProblem, likelyEtcdUser } from '../member-files/access.ts';

/**
 * Gives each new file the owner and mode of the corresponding old file. If there is no old member, uses the data
 * directory's owner.
 */
export function adoptAccess(files: FileSystem, old: DataDirPaths, staged: DataDirPaths): void {
  const exists = (path: string): boolean => files.stat(path) !== undefined;
  const filesIn = (directory: string, isWanted: (name: string) => boolean): string[] =>
    (exists(directory) ? files.list(directory) : []).filter(isWanted).map((name) => join(directory, name));
  const adopt = (paths: readonly string[], ...models: string[]): void => {
    const model = models.find(exists);
    const owner = exists(old.memberDir) ? old.memberDir : old.dataDir;
    for (const path of paths) files.copyAccess?.(model ?? owner, path, model ? 'owner and mode' : 'owner');
  };
  const segments = filesIn(old.walDir, isLogFileName).reverse();
  adopt([staged.database], old.database, ...segments);
  adopt(filesIn(staged.walDir, isLogFileName), ...segments, old.database);
  adopt(filesIn(staged.snapDir, isSnapFileName), ...filesIn(old.snapDir, isSnapFileName).reverse(), old.database);
  // Change the directories last, so that their new owner cannot swap a file before we have changed that file's owner.
  adopt([staged.walDir], old.walDir, old.memberDir);
  adopt([staged.snapDir], old.snapDir, old.memberDir);
  adopt([staged.memberDir], old.memberDir);
}

/** @param createdParents the directories that the restore has created above the member's files */
export function accessWarnings(files: FileSystem, paths: DataDirPaths, createdParents: readonly string[]): Message[] {
  try {
    const user = likelyEtcdUser(files, paths, createdParents);
    const problem = user && accessProblem(files, paths, user, createdParents);
    if (!problem) return [];
    const finding = printable(`${problem.message}, but ${user.reason}`);
    return [warning`${finding}. If etcd runs as that user, give it the files: ${problem.command}`];
  } catch (error) {
    // The restore has already succeeded, so a failure of this check is only a warning.
    if (error instanceof FileError) return [warning`cannot check who can open the restored files: ${error.message}`];
    throw error;
  }
}
