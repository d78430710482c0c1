/** `--save-first=FILE`: the snapshot that a command saves and verifies before it removes anything. */
import { resolve } from 'node:path';
import { volumeOf } from '../../../base/files/volume.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { attempt, cause, hint, isPresent, messageOf, printable, warning } from '../../../base/index.ts';
import { type Database, verifySnapshot, withDatabase } from '../../../offline/snapshot/index.ts';
import { requireSameHistory } from '../../../operations/backup/safety-copy.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { parseMinFree, type SaveFirst } from '../../command-parts/min-free.ts';
import { commandError } from '../../errors/errors.ts';
import type { Context } from '../../program/context.ts';
import { asSaveFailure, saveFile } from './save.ts';
import { orInterrupted } from '../../command-parts/interruptible.ts';

async function requireSound(path: string, signal: AbortSignal): Promise<void> {
  const problem = await verifySnapshot(path, { signal }).then(
    ({ isSound, problems, digest }) =>
      !isSound ? (problems[0] ?? 'its digest differs') : digest === 'absent' ? 'it has no digest' : undefined,
    (error: unknown) => (signal.aborted ? Promise.reject(error) : messageOf(error)),
  );
  if (problem === undefined) return;
  throw commandError(`${printable(path)} is not a sound snapshot: nothing was changed`, [
    cause`${problem}`,
    hint`give --save-first=NEW_FILE`,
  ]);
}

/**
 * Saves a snapshot unless the file exists, verifies the file, and lets `work` read it. An existing file is never
 * replaced, because after a first run it may be the only copy of the removed data.
 * @param work gets the revision of the snapshot, and whether this run has saved it
 * @throws {CliError} exit code 5 if the save fails; OperationError if the file does not fit the cluster
 */
export async function withSavedFirst<T>(
  context: Context,
  { saveFirst: path, minFree }: SaveFirst,
  signal: AbortSignal,
  work: (database: Database, revision: bigint, isNew: boolean) => Promise<T>,
): Promise<T> {
  const exists = isPresent(path);
  await orInterrupted(signal, async () => {
    if (!exists)
      await saveFile(context, path, { minFree: parseMinFree(minFree) }, signal).catch((error: unknown) =>
        Promise.reject(asSaveFailure(error)),
      );
    await requireSound(path, signal);
  });
  return withDatabase(nodeFiles, path, async (database) => {
    const inspector = createInspector(context.settings.client);
    const revision = await requireSameHistory({ access: clusterAccess(context), inspector, signal }, database);
    const file = printable(resolve(path));
    context.report(
      `${exists ? 'verified the existing' : 'saved and verified the'} snapshot ${file} (revision ${revision})`,
    );
    if (attempt(() => volumeOf(path).isOverlay))
      context.report(warning`${file} seems to be inside a container, and is lost when the container is removed`);
    return work(database, revision, !exists);
  });
}
