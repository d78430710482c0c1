import { bugBehind } from '../../base/bugs.ts';
import { TemporaryFileError, TemporarySpace } from '../../base/files/temporary-space.ts';
import { groupBy } from '../../base/collections/group-by.ts';
import { type Clock, FileError, type FileSystem, messageOf, onRelease, workError } from '../../base/index.ts';
import type { OnProgress } from './download.ts';
import { bugText } from './errors.ts';
import { type BackupFile, backupsIn } from './files.ts';
import { UnpackedCopies } from './unpacked-copies.ts';
import type { KeyFile } from '../../offline/snapshot/index.ts';
import { hasRules, type Retention, type Rule } from './retention.ts';
import { planRotation } from './rotate.ts';

export interface KeptSnapshot extends BackupFile {
  readonly ageMs: number;
  readonly size: number;
  /** Why the file cannot be restored; empty if it is valid. */
  readonly problem: string;
  /** The problem may be only a format of a later release, or a bug of ours. */
  readonly isUnchecked?: boolean;
  /** Only set in a dry run. `other` means that the rotation leaves the backup alone, as one of another history. */
  readonly keptBy?: readonly (Rule | 'other')[];
}

interface ListDependencies {
  readonly files: FileSystem;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly temporarySpace?: TemporarySpace;
  readonly identity?: KeyFile | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with the progress of each file. */
  readonly onProgress?: OnProgress | undefined;
}

/**
 * Verifies the backups in a directory, and returns them, the most recently saved first.
 * @param keep the rules of a dry run
 * @throws FileError
 */
export async function listBackups(
  dependencies: ListDependencies,
  directory: string,
  keep: Retention = {},
): Promise<KeptSnapshot[]> {
  const { files, clock } = dependencies;
  const list: KeptSnapshot[] = [];
  for (const file of backupsIn(files, directory)) {
    const verdict = await verdictOn(dependencies, file);
    const size = files.stat(file.path)?.size;
    // Skip a file that a backup job has removed since it was listed.
    if (size !== undefined) list.push({ ...file, size, ageMs: clock.wallMs() - file.savedAt.getTime(), ...verdict });
  }
  if (!hasRules(keep)) return list;
  const rules = new Map<BackupFile, readonly Rule[]>();
  for (const ofCluster of groupBy(list, ({ clusterId }) => clusterId).values())
    for (const [file, keeping] of await dryRun(dependencies, ofCluster, keep)) rules.set(file, keeping);
  return list.map((file) => ({ ...file, keptBy: rules.get(file) ?? ['other'] }));
}

/** Plans the rotation as if the newest sound backup that is not in the future had just been saved. */
async function dryRun(dependencies: ListDependencies, list: readonly KeptSnapshot[], keep: Retention) {
  const saved = list.find(({ problem, ageMs, isUnconfirmed }) => problem === '' && ageMs >= 0 && !isUnconfirmed);
  if (saved === undefined) return [];
  const { Histories } = await import('./histories.ts');
  const earlier = list.filter((file) => file !== saved);
  const copies = copiesOf(dependencies);
  using _copies = onRelease(() => copies.clear());
  const histories = new Histories(dependencies.files, copies, earlier, dependencies.signal);
  const isConcurrent = ({ savedAt }: BackupFile): boolean => savedAt > saved.savedAt;
  const { history } = await histories.find({ ...saved, isConcurrent, mayBeBehind: false });
  const series = { saved, earlier: history === saved.history ? earlier : [], keep };
  return (await planRotation(histories, series, saved.savedAt)).rules;
}

const copiesOf = ({ files, temporarySpace = new TemporarySpace(), signal, identity }: ListDependencies) =>
  new UnpackedCopies(files, temporarySpace, signal, identity);

async function verdictOn(
  dependencies: ListDependencies,
  { path, isCompressed }: BackupFile,
): Promise<Pick<KeptSnapshot, 'problem' | 'isUnchecked'>> {
  const { verifySnapshot } = await import('../../offline/snapshot/verify/verify.ts');
  const { files } = dependencies;
  const copies = copiesOf(dependencies);
  using _copies = onRelease(() => copies.clear());
  const missingKey = await copies.missingKeyOf(path);
  if (missingKey !== undefined) return { problem: `unchecked: ${missingKey}`, isUnchecked: true };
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
