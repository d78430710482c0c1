import { createHash, randomInt } from 'node:crypto';
import { join } from 'node:path';
import {
  type Clock,
  Deadline,
  discardTree,
  FileError,
  type FileSystem,
  formatSize,
  messageOf,
} from '../../base/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { corruptIds, pickCurrentMember } from '../cluster/index.ts';
import { type Disk, localDisk } from './disk.ts';
import { download, type OnProgress } from './download.ts';
import { BackupError } from './errors.ts';
import { type BackupFile, backupName, backupsIn } from './files.ts';
import { PartFile } from './part-file.ts';
import { hasRules, type Retention } from './retention.ts';
import { type Rotation, rotate } from './rotate.ts';

interface BackupDependencies {
  readonly access: ClusterAccess;
  readonly files: FileSystem;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly disk?: Disk;
  readonly signal?: AbortSignal | undefined;
  /** Limits the download. */
  readonly timeoutMs?: number | undefined;
  readonly onProgress?: OnProgress | undefined;
}

export interface BackupOptions {
  readonly directory: string;
  /** How many times the size of the snapshot has to be free after it was saved. */
  readonly minFree: number | undefined;
  readonly keep: Retention;
}

export interface SavedSnapshot extends Rotation {
  readonly path: string;
  readonly size: number;
  /** Of the whole file, in hexadecimal. */
  readonly sha256: string;
  readonly revision: bigint;
  readonly keys: number;
  /** The member that sent the snapshot. */
  readonly endpoint: string;
  /** Whether that member had all committed writes. If not, nothing was removed. */
  readonly isCurrent: boolean;
}

/** A partial file that was written to within this time may belong to a running backup. */
const ABANDONED_AFTER_MS = 86_400_000;
const MAX_PART_NUMBER = 2 ** 40;

/**
 * Saves a snapshot to a directory. It gets its name only if it is valid, and older ones are removed only after that.
 * @throws BackupError, ClientError, errors of the file system, the signal's reason
 */
export async function saveBackup(dependencies: BackupDependencies, options: BackupOptions): Promise<SavedSnapshot> {
  const { access, files, clock, disk = localDisk, signal, timeoutMs, onProgress } = dependencies;
  const { directory, minFree, keep } = options;
  requireDirectory(files, directory);
  const atStart = backupsIn(files, directory);
  const { endpoint, isCurrent, status, warnings } = await pickCurrentMember(access, { signal });
  const isTrusted = isCurrent && corruptIds(status).length === 0;
  const client = await access.connect({ endpoints: [endpoint] });
  const { header, dbSize } = status ?? (await client.maintenance.status(access.freshBounds()));
  const clusterId = (header?.cluster_id ?? 0n).toString(16);
  const isOfCluster = (file: BackupFile): boolean => file.clusterId === clusterId;
  const startMs = clock.wallMs();
  // First, because these files may be what fills the disk.
  for (const path of partFiles(files, directory, clusterId)) {
    if (startMs - (disk.modifiedMs(path) ?? startMs) > ABANDONED_AFTER_MS) discardTree(files, path);
  }
  if (minFree !== undefined) checkSpace(disk, directory, Number(dbSize), minFree);
  // Not the process ID: jobs in containers all have the same.
  const part = PartFile.create(files, join(directory, `etcd-${clusterId}-${randomInt(MAX_PART_NUMBER)}.db`));
  try {
    const hash = createHash('sha256');
    const write = (bytes: Uint8Array): void => {
      hash.update(bytes);
      part.write(bytes);
    };
    const bounds = {
      ...(signal && { signal }),
      ...(timeoutMs !== undefined && { deadline: Deadline.after(timeoutMs) }),
    };
    await download(client, { write }, bounds, onProgress);
    const partPath = await part.finish();
    const { revision, keys } = await verify(files, partPath, signal);
    const { Histories } = await import('./histories.ts');
    const histories = new Histories(files, backupsIn(files, directory).filter(isOfCluster), signal);
    const earlier = atStart.filter(isOfCluster);
    const history = await histories.find(
      partPath,
      (file) => !isTrusted || !earlier.some(({ path }) => path === file.path),
    );
    const saved = unusedName(files, directory, { clusterId, history, savedAt: new Date(startMs), revision });
    part.rename(saved.path);
    files.syncDirectory(directory);
    const result = {
      path: saved.path,
      size: part.size,
      sha256: hash.digest('hex'),
      revision,
      keys,
      endpoint,
      isCurrent,
    };
    if (!hasRules(keep)) return { ...result, removed: [], warnings };
    if (!isTrusted) return { ...result, removed: [], warnings: [...warnings, 'no older snapshot was removed'] };
    const rotation = await rotate(files, histories, { saved, earlier, keep });
    return { ...result, removed: rotation.removed, warnings: [...warnings, ...rotation.warnings] };
  } finally {
    await part.discard();
  }
}

/** A missing directory is not created, because its disk may just not be mounted. */
function requireDirectory(files: FileSystem, directory: string): void {
  if (files.stat(directory)?.kind === 'directory') return;
  throw new BackupError('no-directory', `there is no directory ${directory}: nothing was saved`, {
    details: ['hint: check that its disk is mounted, or create it'],
  });
}

const partFiles = (files: FileSystem, directory: string, clusterId: string): string[] =>
  files
    .list(directory)
    .filter((name) => new RegExp(`^etcd-${clusterId}-\\d+\\.db\\.part$`).test(name))
    .map((name) => join(directory, name));

function checkSpace(disk: Disk, directory: string, size: number, times: number): void {
  const left = disk.freeBytes(directory) - size;
  if (left >= times * size) return;
  const need = `--min-free=${times}x asks for ${formatSize(times * size)}`;
  throw new BackupError('no-space', `${directory} has too little space: nothing was saved`, {
    details: [`${formatSize(Math.max(0, left))} would be left after a snapshot of ${formatSize(size)}, and ${need}`],
  });
}

async function verify(
  files: FileSystem,
  path: string,
  signal: AbortSignal | undefined,
): Promise<{ revision: bigint; keys: number }> {
  const { revisionBounds, snapshotStatus, verifySnapshot, withDatabase } = await import('../../snapshot/index.ts');
  const { isSound, problems } = await verifySnapshot(path, { files, signal }).catch((error: unknown) => {
    throw error instanceof FileError || signal?.aborted ? error : corrupt(messageOf(error));
  });
  if (!isSound) throw corrupt(problems[0] ?? 'its digest differs');
  const { revision, liveKeys } = await snapshotStatus(path, { files, signal });
  // A compaction can remove the last record, if that is a deletion.
  const { compacted } = await withDatabase(files, path, (database) => revisionBounds(database, 0n));
  return { revision: compacted > revision ? compacted : revision, keys: liveKeys };
}

const corrupt = (problem: string): BackupError =>
  new BackupError('corrupt', 'the snapshot is damaged, and was not kept', {
    details: [problem, 'no older snapshot was removed'],
  });

/** Never replaces a backup: users, roles and leases can change within one second and revision. */
function unusedName(files: FileSystem, directory: string, description: Omit<BackupFile, 'path'>): BackupFile {
  const path = join(directory, backupName(description));
  if (!files.stat(path)) return { ...description, path };
  return unusedName(files, directory, { ...description, savedAt: new Date(description.savedAt.getTime() + 1000) });
}
