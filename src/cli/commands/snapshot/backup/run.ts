import { createHash } from 'node:crypto';
import { rmSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FileError, formatSize, messageOf, nodeFiles } from '../../../../base/index.ts';
import { hasDigest } from '../../../../snapshot/source/digest.ts';
import type { Context } from '../../../context.ts';
import { CliError } from '../../../errors.ts';
import { ExitCode, interruptExitCode } from '../../../exit-codes.ts';
import type { SavedSnapshot } from '../../../printers/saved-snapshot.ts';
import { asSaveFailure, download, sourceEndpoint } from '../download.ts';
import { PartFile } from '../part-file.ts';
import type { SnapshotTarget } from '../stdout-target.ts';
import { type BackupFile, backupName, backupsIn } from './files.ts';
import type { BackupOptions, Retention } from './options.ts';
import { outdated } from './retention.ts';

/**
 * Saves a snapshot under a name of its own, which it only gets if it is sound. Old ones are removed after that, so
 * that a failure leaves them all.
 */
export async function backUp(context: Context, options: BackupOptions): Promise<number> {
  const interrupted = context.io.interrupts();
  try {
    requireDirectory(options.directory);
    const saved = await save(context, options, interrupted);
    removeUnfinished(options.directory, saved.clusterId);
    context.print.snapshotSaved({ ...saved, removed: prune(options, saved) });
    return ExitCode.Success;
  } catch (error) {
    if (interrupted.aborted) return interruptExitCode(interrupted);
    throw error instanceof CliError ? error : asSaveFailure(error);
  }
}

/** A missing directory is not made, because the disk of the backups may just not be mounted. */
function requireDirectory(directory: string): void {
  if (nodeFiles.stat(directory)?.kind === 'directory') return;
  throw new CliError(ExitCode.Interrupted, `there is no directory ${directory}: nothing was saved`, {
    details: ['hint: is its disk mounted? if it is new, make it first'],
  });
}

async function save(
  context: Context,
  { directory, minFree }: BackupOptions,
  signal: AbortSignal,
): Promise<SavedSnapshot & { readonly clusterId: string }> {
  const endpoint = await sourceEndpoint(context);
  const client = await context.connect({ endpoints: [endpoint] });
  const { header, dbSize } = await client.maintenance.status(context.freshBounds());
  if (minFree !== undefined) checkSpace(directory, Number(dbSize), minFree);
  const clusterId = (header?.cluster_id ?? 0n).toString(16);
  const savedAt = new Date();
  // Two runs at once have files of their own.
  const part = PartFile.create(join(directory, `etcd-${clusterId}-${process.pid}.db`));
  try {
    const sha256 = createHash('sha256');
    await download(
      context,
      endpoint,
      hashed(part, (bytes) => sha256.update(bytes)),
      signal,
    );
    const { size } = part;
    const { revision, liveKeys } = await verified(await part.finish(), signal);
    const path = join(directory, backupName({ clusterId, savedAt, revision }));
    part.rename(path);
    nodeFiles.syncDirectory(directory);
    return { path, size, sha256: sha256.digest('hex'), revision, keys: liveKeys, removed: [], clusterId };
  } finally {
    await part.discard();
  }
}

const hashed = (part: PartFile, update: (bytes: Uint8Array) => void): SnapshotTarget => ({
  get size() {
    return part.size;
  },
  write(bytes) {
    update(bytes);
    part.write(bytes);
  },
  commit: () => part.commit(),
  discard: () => part.discard(),
});

async function verified(path: string, signal: AbortSignal): Promise<{ revision: bigint; liveKeys: number }> {
  const { snapshotStatus, verifySnapshot } = await import('../../../../snapshot/index.ts');
  const { isSound, digest, problems } = await verifySnapshot(path, { signal });
  if (!isSound) {
    throw new CliError(ExitCode.Interrupted, 'the snapshot is damaged, and was not kept', {
      details: [digest === 'differs' ? 'its digest differs' : (problems[0] ?? ''), 'no older snapshot was removed'],
    });
  }
  return snapshotStatus(path, { signal });
}

/** @throws {CliError} exit code 5 if too little would be left */
function checkSpace(directory: string, size: number, times: number): void {
  const { bavail, bsize } = statfsSync(directory);
  const left = bavail * bsize - size;
  if (left >= times * size) return;
  const need = `--min-free=${times}x asks for ${formatSize(times * size)}`;
  throw new CliError(ExitCode.Interrupted, `${directory} has too little space: nothing was saved`, {
    details: [`${formatSize(Math.max(0, left))} would be left after a snapshot of ${formatSize(size)}, and ${need}`],
  });
}

const unfinishedMs = 86_400_000;

/** Removes what runs that were killed have left. A file that was written to within a day may belong to another run. */
function removeUnfinished(directory: string, clusterId: string): void {
  for (const name of nodeFiles.list(directory)) {
    if (!name.startsWith(`etcd-${clusterId}-`) || !/-\d+\.db\.part$/.test(name)) continue;
    const path = join(directory, name);
    const changedMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Date.now();
    if (Date.now() - changedMs > unfinishedMs) rmSync(path, { force: true });
  }
}

/** Removes old snapshots of the cluster and returns their paths. */
function prune(
  { directory, keep }: { readonly directory: string; readonly keep: Retention },
  { clusterId, path }: { readonly clusterId: string; readonly path: string },
): readonly string[] {
  const files = backupsIn(directory).filter((file) => file.clusterId === clusterId && isWhole(file));
  const removed = outdated(files, keep).filter((file) => file.path !== path);
  for (const file of removed) {
    try {
      nodeFiles.remove(file.path);
    } catch (error) {
      if (error instanceof FileError && error.code === 'ENOENT') continue; // another run was faster
      throw new CliError(ExitCode.Error, `${path} was saved, but ${file.path} cannot be removed`, {
        details: [messageOf(error)],
        cause: error,
      });
    }
  }
  return removed.map((file) => file.path);
}

/** A file that was cut short does not count, and is left for a look at it. */
const isWhole = ({ path }: BackupFile): boolean => hasDigest(nodeFiles.stat(path)?.size ?? 0);
