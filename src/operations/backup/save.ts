import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { bugBehind } from '../../base/bugs.ts';
import { reserveOf } from '../../base/files/temporary-space.ts';
import {
  attempt,
  type Clock,
  Deadline,
  discardTree,
  etcdctl,
  FileError,
  type FileSystem,
  formatSize,
  hint,
  messageOf,
} from '../../base/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { corruptIds, type Inspector, pickCurrentMember, type SourceMember } from '../cluster/index.ts';
import { downloadCurrent } from './current-snapshot.ts';
import { type Disk, localDisk } from './disk.ts';
import type { OnProgress } from './download.ts';
import { BackupError } from './errors.ts';
import { type BackupFile, backupName, backupsIn, packedBackupWarnings } from './files.ts';
import type { Histories, MayBeAhead } from './histories.ts';
import { PartFile } from './part-file.ts';
import { hasRules, type Retention } from './retention.ts';
import { type Rotation, rotate } from './rotate.ts';
import { v2KeysWarnings } from './v2-keys.ts';

interface BackupDependencies {
  readonly access: ClusterAccess;
  readonly inspector: Pick<Inspector, 'page'>;
  readonly files: FileSystem;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly disk?: Disk;
  readonly signal?: AbortSignal | undefined;
  /** The timeout of the download. */
  readonly timeoutMs?: number | undefined;
  readonly onProgress?: OnProgress | undefined;
  /** Reports how many of the earlier backups the rotation has read. */
  readonly onRotation?: (done: number, total: number) => void;
}

export interface BackupOptions {
  readonly directory: string;
  /** The space that must remain free beyond etcd's reserve, as a multiple of the snapshot's size. 0 keeps no reserve. */
  readonly minFree: number | undefined;
  readonly keep: Retention;
}

export interface SavedSnapshot extends Rotation {
  readonly path: string;
  readonly size: number;
  /** The hash of the whole file, in hexadecimal. */
  readonly sha256: string;
  readonly revision: bigint;
  readonly keys: number;
  /** The member that sent the snapshot. */
  readonly endpoint: string;
  /** Whether the snapshot is proved to have all committed writes. If not, no older backup was removed. */
  readonly isCurrent: boolean;
}

/** A .part file that was modified less than this long ago may belong to a running backup. */
const ABANDONED_AFTER_MS = 86_400_000;
/**
 * The minimum time to wait for data before a download counts as stalled. A member sends nothing while it is
 * defragmented, which can take longer than the request timeout.
 */
const MIN_STALL_MS = 30_000;
/** The maximum difference between the start times of concurrent runs, including the clock skew between their hosts. */
const OVERLAP_MS = 60_000;
const MAX_PART_NUMBER = 2 ** 40;
/** etcd allocates this much for each file of its log, so a volume with less other data has no member. */
const LOG_FILE_BYTES = 64e6;
/** A larger volume can always spare the reserve. If it compresses files, their sizes also say little about its use. */
const SMALL_VOLUME_BYTES = 2 ** 32;

/** The snapshot was kept, but it is no backup of the cluster's present state. */
export class OutdatedBackupError extends BackupError {
  readonly saved: SavedSnapshot;

  constructor(saved: SavedSnapshot) {
    const fix = hint`check the cluster: ${etcdctl`doctor`}`;
    super('outdated', `${saved.path} was kept, but it may lack committed writes`, { details: [fix] });
    this.saved = saved;
  }
}

/**
 * Saves a snapshot to a directory. The file gets its final name only if it is valid, and older backups are removed only
 * after that.
 * @throws BackupError, ClientError, errors of the file system, the signal's reason
 */
export async function saveBackup(dependencies: BackupDependencies, options: BackupOptions): Promise<SavedSnapshot> {
  const { access, inspector, files, clock, disk = localDisk, signal, timeoutMs, onProgress } = dependencies;
  const { directory, minFree, keep } = options;
  requireDirectory(files, directory);
  const atStart = backupsIn(files, directory);
  const pick = (): Promise<SourceMember> => pickCurrentMember(access, { signal });
  const first = await pick();
  const { header, dbSize, version } = first.status ?? (await first.client.maintenance.status(access.freshBounds()));
  const clusterId = (first.header?.cluster_id ?? header?.cluster_id ?? 0n).toString(16);
  const earlier = atStart.filter((file) => file.clusterId === clusterId);
  const startMs = clock.wallMs();
  // Remove abandoned part files before checking the free space, because they may be what fills the disk.
  for (const path of partFiles(files, directory, clusterId)) {
    if (startMs - (disk.modifiedMs(path) ?? startMs) > ABANDONED_AFTER_MS) discardTree(files, path);
  }
  if (minFree !== 0) checkSpace(files, disk, options, Number(dbSize));
  const v2 = await v2KeysWarnings({ inspector, endpoint: first.endpoint, version, timeoutMs: access.requestTimeoutMs });
  const snapshot = await downloadCurrent(
    {
      files,
      // The name has a random number instead of the process ID, because jobs in containers all have the same ID.
      createPart: () => PartFile.create(files, join(directory, `etcd-${clusterId}-${randomInt(MAX_PART_NUMBER)}.db`)),
      pickAgain: pick,
      bounds: { ...(signal && { signal }), ...(timeoutMs !== undefined && { deadline: Deadline.after(timeoutMs) }) },
      stallMs: Math.max(access.requestTimeoutMs, MIN_STALL_MS),
      withHash: true,
      onProgress,
    },
    first,
  );
  const { part, partPath, sha256, source } = snapshot;
  const warnings = [...snapshot.warnings, ...v2];
  const isCurrent = source.isCurrent && !source.isAlone && snapshot.doubt === undefined;
  const isTrusted = isCurrent && corruptIds(source.status).length === 0;
  try {
    const { revision, keys, isSound, note } = await verify(files, partPath, source.header?.revision ?? 0n, signal);
    if (note !== undefined) warnings.push(note);
    const place = { directory, clusterId, partPath };
    const isConcurrent = (file: BackupFile): boolean => !earlier.some(({ path }) => path === file.path);
    const proved = isTrusted ? await findHistory(dependencies, place, isConcurrent) : undefined;
    // A snapshot that may be behind can belong to a series that it does not continue. A restored cluster looks the same,
    // so that guess only names the file, and never lets the rotation run.
    const found = proved && !snapshot.lacksEntries ? proved : await findHistory(dependencies, place, () => true);
    const { histories, history } = found;
    const isGuessed = history !== proved?.history;
    const saved = unusedName(files, directory, { clusterId, history, savedAt: new Date(startMs), revision });
    part.rename(saved.path);
    const result = { path: saved.path, size: part.size, sha256, revision, keys, endpoint: source.endpoint, isCurrent };
    if (source.mayBeStale || (snapshot.doubt !== undefined && snapshot.lacksEntries))
      throw new OutdatedBackupError({ ...result, removed: [], warnings });
    if (!hasRules(keep)) return { ...result, removed: [], warnings };
    warnings.push(...packedBackupWarnings(files, directory, clusterId));
    if (isTrusted && isGuessed) warnings.push('the snapshot lacks changes that the previous backup has');
    if (!isSound || isGuessed)
      return { ...result, removed: [], warnings: [...warnings, 'no older snapshot was removed'] };
    const rotation = await rotate(files, histories, { saved, earlier, keep }, dependencies.onRotation);
    return { ...result, removed: rotation.removed, warnings: [...warnings, ...rotation.warnings] };
  } finally {
    await part.discard();
  }
}

/**
 * Finds the series of backups that the new snapshot continues. Repeats the comparison if a concurrent run has removed a
 * backup meanwhile, because the gap would look as if the cluster had been restored or wiped.
 */
async function findHistory(
  { files, signal }: BackupDependencies,
  { directory, clusterId, partPath }: { directory: string; clusterId: string; partPath: string },
  mayBeAhead: MayBeAhead,
): Promise<{ histories: Histories; history: number }> {
  const { Histories } = await import('./histories.ts');
  const list = (): BackupFile[] => backupsIn(files, directory).filter((file) => file.clusterId === clusterId);
  for (;;) {
    const backups = list();
    const histories = new Histories(files, backups, signal);
    const history = await histories.find(partPath, mayBeAhead);
    const left = new Set(list().map(({ path }) => path));
    if (backups.every(({ path }) => left.has(path))) return { histories, history };
  }
}

/** A missing directory is not created, because its disk may just not be mounted. */
function requireDirectory(files: FileSystem, directory: string): void {
  if (files.stat(directory)?.kind === 'directory') return;
  throw new BackupError('no-directory', `there is no directory ${directory}: nothing was saved`, {
    details: [hint`check that its disk is mounted, or create it`],
  });
}

const partFiles = (files: FileSystem, directory: string, clusterId: string): string[] =>
  files
    .list(directory)
    .filter((name) => new RegExp(`^etcd-${clusterId}-\\d+\\.db\\.part$`).test(name))
    .map((name) => join(directory, name));

function checkSpace(files: FileSystem, disk: Disk, { directory, minFree = 0 }: BackupOptions, size: number): void {
  const { freeBytes, totalBytes } = disk.volumeOf(directory);
  const backupBytes = files.list(directory).reduce((sum, name) => sum + sizeOf(files, join(directory, name)), 0);
  const hasOnlyBackups = totalBytes <= SMALL_VOLUME_BYTES && totalBytes - freeBytes - backupBytes < LOG_FILE_BYTES;
  const needed = (hasOnlyBackups ? 0 : reserveOf(totalBytes)) + minFree * size;
  const left = freeBytes - size;
  if (left >= needed) return;
  throw new BackupError('no-space', `${directory} has too little space: nothing was saved`, {
    details: [
      `${formatSize(Math.max(0, left))} would be left after a snapshot of ${formatSize(size)}, and ${formatSize(needed)} must stay free`,
      hint`free some space, because etcd stops if its disk is full. To save anyway, give --min-free=0x`,
    ],
  });
}

const sizeOf = (files: FileSystem, path: string): number => attempt(() => files.stat(path)?.size) ?? 0;

/** @param reported the member's revision, which names a snapshot whose records cannot be read */
async function verify(
  files: FileSystem,
  path: string,
  reported: bigint,
  signal: AbortSignal | undefined,
): Promise<{ revision: bigint; keys: number; isSound: boolean; note: string | undefined }> {
  const { laterReleaseNote, newFormatText, revisionBounds, snapshotStatus, verifySnapshot, withDatabase } =
    await import('../../offline/snapshot/index.ts');
  const verification = await verifySnapshot(path, { files, signal }).catch((error: unknown) => {
    throw error instanceof FileError || signal?.aborted || bugBehind(error) ? error : corrupt(messageOf(error));
  });
  const { isSound, problems, mayBeNewFormat, unchecked = [] } = verification;
  if (!isSound && !mayBeNewFormat) throw corrupt(problems[0] ?? 'its digest differs');
  const news = unchecked.length > 0 ? `the snapshot was ${laterReleaseNote(verification)}` : undefined;
  const note = isSound ? news : `the snapshot was kept: ${newFormatText(verification)}`;
  const { revision, liveKeys } = await snapshotStatus(path, { files, signal }).catch((error: unknown) => {
    if (isSound || error instanceof FileError || signal?.aborted) throw error;
    return { revision: reported, liveKeys: 0 };
  });
  // The database's last record does not always give its revision. If that record was a deletion, a compaction may have
  // removed it, so consider the compacted revision too.
  const { compacted } = await withDatabase(files, path, (database) => revisionBounds(database, 0n));
  return { revision: compacted > revision ? compacted : revision, keys: liveKeys, isSound, note };
}

const corrupt = (problem: string): BackupError =>
  new BackupError('corrupt', 'the snapshot is damaged, and was not kept', {
    details: [problem, 'no older snapshot was removed'],
  });

/**
 * Picks a file name that no backup has. Two backups with the same second and revision can still differ in their users,
 * roles and leases. Also avoids the name of a backup that was just removed, because a concurrent run may still be about
 * to remove that name.
 */
function unusedName(files: FileSystem, directory: string, description: Omit<BackupFile, 'path'>): BackupFile {
  const { clusterId, history, revision } = description;
  const startMs = description.savedAt.getTime();
  const following = backupsIn(files, directory)
    .filter((file) => file.clusterId === clusterId && file.history === history && file.revision === revision)
    .map(({ savedAt }) => savedAt.getTime() + 1000)
    .filter((ms) => ms <= startMs + OVERLAP_MS);
  for (let ms = following.reduce((a, b) => Math.max(a, b), startMs); ; ms += 1000) {
    const savedAt = new Date(ms);
    const path = join(directory, backupName({ ...description, savedAt }));
    if (!files.stat(path)) return { ...description, savedAt, path };
  }
}
