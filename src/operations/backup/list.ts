import { bugBehind } from '../../base/bugs.ts';
import { TemporaryFileError, TemporarySpace } from '../../base/files/temporary-space.ts';
import { type Clock, FileError, type FileSystem, messageOf, onRelease, workError } from '../../base/index.ts';
import type { OnProgress } from './download.ts';
import { bugText } from './errors.ts';
import { type BackupFile, backupsIn } from './files.ts';
import { UnpackedCopies } from './unpacked-copies.ts';

export interface KeptSnapshot extends BackupFile {
  readonly ageMs: number;
  readonly size: number;
  /** Why the file cannot be restored; empty if it is valid. */
  readonly problem: string;
  /** The problem may be only a format of a later release, or a bug of ours. */
  readonly isUnchecked?: boolean;
}

interface ListDependencies {
  readonly files: FileSystem;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly temporarySpace?: TemporarySpace;
  readonly signal?: AbortSignal | undefined;
  /** Called with the progress of each file. */
  readonly onProgress?: OnProgress | undefined;
}

/** Verifies the backups in a directory, and returns them, the most recently saved first. @throws FileError */
export async function listBackups(dependencies: ListDependencies, directory: string): Promise<KeptSnapshot[]> {
  const { files, clock } = dependencies;
  const list: KeptSnapshot[] = [];
  for (const file of backupsIn(files, directory)) {
    const verdict = await verdictOn(dependencies, file);
    const size = files.stat(file.path)?.size;
    // Skip a file that a backup job has removed since it was listed.
    if (size !== undefined) list.push({ ...file, size, ageMs: clock.wallMs() - file.savedAt.getTime(), ...verdict });
  }
  return list;
}

async function verdictOn(
  dependencies: ListDependencies,
  { path, isCompressed }: BackupFile,
): Promise<Pick<KeptSnapshot, 'problem' | 'isUnchecked'>> {
  const { verifySnapshot } = await import('../../offline/snapshot/verify/verify.ts');
  const { files, temporarySpace = new TemporarySpace(), signal } = dependencies;
  const copies = new UnpackedCopies(files, temporarySpace, signal);
  using _copies = onRelease(() => copies.clear());
  try {
    const plain = isCompressed ? await copies.open(path) : { files, path };
    const { isSound, digest, mayBeNewFormat, laterRelease } = await verifySnapshot(plain.path, {
      ...dependencies,
      files: plain.files,
    });
    if (digest === 'absent') return { problem: 'damaged: it has no digest' };
    if (mayBeNewFormat)
      return {
        problem: `unchecked: this program does not know the records of etcd ${laterRelease}`,
        isUnchecked: true,
      };
    return { problem: isSound ? '' : 'damaged' };
  } catch (thrown) {
    const error = workError(thrown);
    dependencies.signal?.throwIfAborted();
    const bug = bugBehind(error);
    if (bug) return { problem: `unreadable: ${bugText(bug)}`, isUnchecked: true };
    return {
      problem: `${error instanceof FileError ? 'unreadable' : 'damaged'}: ${messageOf(error)}`,
      isUnchecked: error instanceof TemporaryFileError,
    };
  }
}
