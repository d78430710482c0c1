import { type Clock, FileError, type FileSystem, messageOf } from '../../base/index.ts';
import type { OnProgress } from './download.ts';
import { type BackupFile, backupsIn } from './files.ts';

export interface KeptSnapshot extends BackupFile {
  readonly ageMs: number;
  readonly size: number;
  /** Why the file cannot be restored; empty if it is valid. */
  readonly problem: string;
}

interface ListDependencies {
  readonly files: FileSystem;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly signal?: AbortSignal | undefined;
  /** Called with the progress of each file. */
  readonly onProgress?: OnProgress | undefined;
}

/** Verifies the backups in a directory, and returns them, the most recently saved first. @throws FileError */
export async function listBackups(dependencies: ListDependencies, directory: string): Promise<KeptSnapshot[]> {
  const { files, clock } = dependencies;
  const list: KeptSnapshot[] = [];
  for (const file of backupsIn(files, directory)) {
    const problem = await problemOf(dependencies, file.path);
    const size = files.stat(file.path)?.size;
    // Skip a file that a backup job has removed since it was listed.
    if (size !== undefined) list.push({ ...file, size, ageMs: clock.wallMs() - file.savedAt.getTime(), problem });
  }
  return list;
}

async function problemOf(dependencies: ListDependencies, path: string): Promise<string> {
  const { verifySnapshot } = await import('../../offline/snapshot/verify/verify.ts');
  try {
    const { isSound, digest, mayBeNewFormat, laterRelease } = await verifySnapshot(path, dependencies);
    if (digest === 'absent') return 'damaged: it has no digest';
    if (mayBeNewFormat) return `unchecked: this program does not know the records of etcd ${laterRelease}`;
    return isSound ? '' : 'damaged';
  } catch (error) {
    dependencies.signal?.throwIfAborted();
    return `${error instanceof FileError ? 'unreadable' : 'damaged'}: ${messageOf(error)}`;
  }
}
