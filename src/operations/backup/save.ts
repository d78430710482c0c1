import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { bugBehind } from '../../base/bugs.ts';
import { TemporaryFileError, TemporarySpace } from '../../base/files/temporary-space.ts';
import {
  assert,
  type Clock,
  Deadline,
  type Detail,
  FileError,
  type FileSystem,
  hint,
  messageOf,
  warning,
  workError,
} from '../../base/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { corruptIds, type Inspector, pickCurrentMember, type SourceMember } from '../cluster/index.ts';
import type { CurrentSnapshot } from './current-snapshot.ts';
import { type Disk, localDisk } from './disk.ts';
import { downloadSnapshot, type OnProgress, OutdatedSnapshotError } from './download.ts';
import { BackupError, damagedSnapshot } from './errors.ts';
import { type BackupFile, backupName, backupsIn, packedBackupWarnings } from './files.ts';
import type { Found, Histories, Newcomer } from './histories.ts';
import { lockPartFile, removeLeftovers, withLeftovers } from './leftovers.ts';
import type { Packing } from './gzip.ts';
import { hasRules, type Retention } from './retention.ts';
import { type Rotation, rotate } from './rotate.ts';
import type { UnpackedCopies } from './unpacked-copies.ts';
import { v2KeysWarnings } from './v2-keys.ts';

interface BackupDependencies {
  readonly access: ClusterAccess;
  readonly inspector: Pick<Inspector, 'page'>;
  readonly files: FileSystem;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly disk?: Disk;
  /** Takes the unpacked copies of compressed backups. Default: the space of this process's TMPDIR. */
  readonly temporarySpace?: TemporarySpace;
  readonly signal?: AbortSignal | undefined;
  /** The timeout of the download. */
  readonly timeoutMs?: number | undefined;
  readonly onProgress?: OnProgress | undefined;
  /** Reports how many of the earlier backups the rotation has read. */
  readonly onRotation?: (done: number, total: number) => void;
}

/** If `encrypt` is undefined, a plain backup is refused after an encrypted backup. */
export interface BackupOptions extends Packing {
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

/**
 * The minimum time to wait for data before a download counts as stalled. A member sends nothing while it is
 * defragmented, which can take longer than the request timeout.
 */
const MIN_STALL_MS = 30_000;
/** The maximum difference between the start times of concurrent runs, including the clock skew between their hosts. */
const OVERLAP_MS = 60_000;
const MAX_PART_NUMBER = 2 ** 40;

/** The snapshot was kept, but it may lack committed writes, or could not be compared with the earlier backups. */
export class KeptBackupError extends BackupError {
  readonly saved: SavedSnapshot;

  constructor(reason: 'outdated' | 'not-rotated', message: string, details: readonly Detail[], saved: SavedSnapshot) {
    super(reason, message, { details });
    this.saved = saved;
  }
}

/** What is known about a new backup when it gets its name. */
interface Examined {
  readonly file: BackupFile;
  readonly result: SavedSnapshot;
  /** Set if the older backups may be removed. */
  readonly histories?: Histories | undefined;
  readonly chain?: Found['chain'];
  readonly noRoom?: TemporaryFileError;
}

/** The backup that one run is making. */
interface Run
  extends Pick<BackupFile, 'clusterId' | 'savedAt' | 'isCompressed' | 'isEncrypted' | 'isUnconfirmed'>,
    Pick<BackupOptions, 'directory' | 'keep'> {
  /** The backups of the cluster that existed before the run. */
  readonly earlier: readonly BackupFile[];
}

/**
 * Saves a snapshot to a directory. The file gets its final name only if it is valid, and older backups are removed only
 * after that.
 * @throws BackupError, ClientError, errors of the file system, the signal's reason
 */
export async function saveBackup(dependencies: BackupDependencies, options: BackupOptions): Promise<SavedSnapshot> {
  const { access, inspector, files, clock, disk = localDisk, signal, timeoutMs } = dependencies;
  const { directory, keep, identity, encrypt = false } = options;
  const compress = options.compress === true || encrypt;
  requireDirectory(files, directory);
  const atStart = backupsIn(files, directory);
  const pick = (): Promise<SourceMember> => pickCurrentMember(access, { signal });
  const first = await pick();
  const { header, version } = first.status ?? (await first.client.maintenance.status(access.freshBounds()));
  const clusterId = (first.header?.cluster_id ?? header?.cluster_id ?? 0n).toString(16);
  const earlier = atStart.filter((file) => file.clusterId === clusterId);
  const startMs = clock.wallMs();
  // A restore may have given the cluster a new ID.
  if (options.encrypt === undefined) refusePlainAfter(earlier[0] ?? atStart[0]);
  // Remove abandoned part files before checking the free space, because they may be what fills the disk.
  const leftovers = removeLeftovers({ files, disk, directory, clusterId }, startMs);
  using partLocks = new DisposableStack();
  const v2 = await v2KeysWarnings({ inspector, endpoint: first.endpoint, version, timeoutMs: access.requestTimeoutMs });
  const packing = { isCompressed: compress, isEncrypted: encrypt };
  const run = { directory, keep, clusterId, earlier, savedAt: new Date(startMs), ...packing };
  let examined: Examined | undefined;
  const outdated = await downloadSnapshot(
    {
      files,
      disk,
      onProgress: dependencies.onProgress,
      temporarySpace: dependencies.temporarySpace ?? new TemporarySpace(),
      pick: async () => first,
      pickAgain: pick,
      freshBounds: () => access.freshBounds(),
      signal,
      limits: () => ({
        bounds: { ...(signal && { signal }), ...(timeoutMs !== undefined && { deadline: Deadline.after(timeoutMs) }) },
        stallMs: Math.max(access.requestTimeoutMs, MIN_STALL_MS),
      }),
    },
    {
      // The name has a random number instead of the process ID, because jobs in containers all have the same ID.
      path: join(directory, `etcd-${clusterId}-${randomInt(MAX_PART_NUMBER)}.db`),
      onPartFile: (path) => partLocks.use(lockPartFile(path)),
      nameOf: async (snapshot, copies, isUnconfirmed) => {
        const warned = { ...snapshot, warnings: [...snapshot.warnings, ...v2] };
        examined = await examine(dependencies, { ...run, isUnconfirmed }, warned, copies);
        return examined.file.path;
      },
    },
    { compress, encrypt, identity, minFree: options.minFree },
  ).then(
    () => undefined,
    (error: unknown) =>
      error instanceof OutdatedSnapshotError ? error : Promise.reject(withLeftovers(error, leftovers)),
  );
  assert(examined !== undefined, 'a kept snapshot was examined');
  const { file: saved, result, histories, chain = [], noRoom } = examined;
  if (outdated) throw new KeptBackupError('outdated', outdated.message, outdated.details, result);
  if (noRoom) {
    const message = `${saved.path} was kept, but there is no room to unpack and check the backups: none was removed`;
    throw new KeptBackupError('not-rotated', message, [noRoom.message], result);
  }
  // The rotation finds out which backups are intact, so the results are stored after it, also if it fails.
  using atEnd = new DisposableStack();
  atEnd.defer(() => histories?.remember(saved, result.sha256, chain));
  if (!hasRules(keep)) return result;
  const warnings = [...result.warnings, ...packedBackupWarnings(files, directory, clusterId)];
  if (histories === undefined) return { ...result, warnings: [...warnings, warning`no older snapshot was removed`] };
  const rotation = await rotate(files, histories, { saved, earlier, keep }, dependencies.onRotation);
  return { ...result, removed: rotation.removed, warnings: [...warnings, ...rotation.warnings] };
}

/** A job that copies the folder would upload the plain file. */
function refusePlainAfter(newest: BackupFile | undefined): void {
  if (!newest?.isEncrypted) return;
  throw new BackupError('unencrypted', `the newest backup, ${newest.path}, is encrypted: nothing was saved`, {
    // Without the key, the plain backup would begin a new series, and the earlier backups would never be rotated again.
    details: [
      hint`give --encrypt and --identity=FILE. To save a plain backup beside it, give --encrypt=false and --identity=FILE`,
    ],
  });
}

/** Verifies a downloaded snapshot, and compares it with the earlier backups to choose its name. */
async function examine(
  dependencies: BackupDependencies,
  run: Run,
  snapshot: CurrentSnapshot,
  copies: UnpackedCopies,
): Promise<Examined> {
  const { files, signal } = dependencies;
  const { part, partPath, sha256, source } = snapshot;
  const warnings = [...snapshot.warnings];
  const isCurrent = source.isCurrent && !source.isAlone && snapshot.doubt === undefined;
  const isTrusted = isCurrent && corruptIds(source.status).length === 0;
  let content = { revision: source.header?.revision ?? 0n, keys: 0 };
  const named = (history: number): Examined => {
    const file = unusedName(files, run.directory, { ...run, history, revision: content.revision });
    const facts = { path: file.path, size: part.size, sha256, ...content, endpoint: source.endpoint, isCurrent };
    return { file, result: { ...facts, removed: [], warnings } };
  };
  try {
    const plain = run.isCompressed ? await copies.open(partPath) : { files, path: partPath };
    const { isSound, note, ...counted } = await verify(plain.files, plain.path, content.revision, signal);
    content = counted;
    if (note !== undefined) warnings.push(warning`${note}`);
    const { histories, history, isGuessed, chain } = await findHistory(dependencies, run, copies, {
      path: partPath,
      isCompressed: run.isCompressed,
      isConcurrent: (file) => !run.earlier.some(({ path }) => path === file.path),
      mayBeBehind: !isTrusted || snapshot.lacksEntries,
    });
    // A guess only names the file, and never lets the rotation run.
    if (isTrusted && isGuessed && hasRules(run.keep))
      warnings.push(warning`the snapshot lacks changes that the previous backup has`);
    return { ...named(history), chain, histories: isSound && isTrusted && !isGuessed ? histories : undefined };
  } catch (thrown) {
    const error = workError(thrown);
    if (!(error instanceof TemporaryFileError)) throw error;
    // A new number would be permanent. If it was due, the next run that has room finds the chain broken.
    return { ...named(Math.max(1, ...run.earlier.map(({ history }) => history))), noRoom: error };
  }
}

/**
 * Finds the series of backups that the new snapshot continues. Repeats the comparison if a concurrent run has removed a
 * backup meanwhile, because the gap would look as if the cluster had been restored or wiped.
 */
async function findHistory(
  { files, signal }: BackupDependencies,
  { directory, clusterId }: Run,
  copies: UnpackedCopies,
  snapshot: Newcomer,
): Promise<Found & { histories: Histories }> {
  const { Histories } = await import('./histories.ts');
  const list = (): BackupFile[] => backupsIn(files, directory).filter((file) => file.clusterId === clusterId);
  for (;;) {
    const backups = list();
    const histories = new Histories(files, copies, backups, signal);
    const found = await histories.find(snapshot);
    const left = new Set(list().map(({ path }) => path));
    if (backups.every(({ path }) => left.has(path))) return { histories, ...found };
    // The next pass hashes the files again, so it must not trust what this pass has unpacked.
    copies.clear();
  }
}

/** A missing directory is not created, because its disk may just not be mounted. */
function requireDirectory(files: FileSystem, directory: string): void {
  if (files.stat(directory)?.kind === 'directory') return;
  throw new BackupError('no-directory', `there is no directory ${directory}: nothing was saved`, {
    details: [hint`check that its disk is mounted, or create it`],
  });
}

/** @param reported the member's revision, which names a snapshot whose records cannot be read */
async function verify(
  files: FileSystem,
  path: string,
  reported: bigint,
  signal: AbortSignal | undefined,
): Promise<{ revision: bigint; keys: number; isSound: boolean; note: string | undefined }> {
  const { laterReleaseNote, newFormatText, revisionBounds, snapshotStatus, verifySnapshot, withDatabase } =
    await import('../../offline/snapshot/index.ts');
  const verification = await verifySnapshot(path, { files, signal }).catch((thrown: unknown) => {
    const error = workError(thrown);
    throw error instanceof FileError || signal?.aborted || bugBehind(error) ? error : damagedSnapshot(messageOf(error));
  });
  const { isSound, problems, mayBeNewFormat, unchecked = [] } = verification;
  if (!isSound && !mayBeNewFormat) throw damagedSnapshot(problems[0] ?? 'its digest differs');
  const news = unchecked.length > 0 ? `the snapshot was ${laterReleaseNote(verification)}` : undefined;
  const note = isSound ? news : `the snapshot was kept: ${newFormatText(verification)}`;
  const { revision, liveKeys } = await snapshotStatus(path, { files, signal }).catch((thrown: unknown) => {
    const error = workError(thrown);
    if (isSound || error instanceof FileError || signal?.aborted) throw error;
    return { revision: reported, liveKeys: 0 };
  });
  // The database's last record does not always give its revision. If that record was a deletion, a compaction may have
  // removed it, so consider the compacted revision too.
  const { compacted } = await withDatabase(files, path, (database) => revisionBounds(database, 0n));
  return { revision: compacted > revision ? compacted : revision, keys: liveKeys, isSound, note };
}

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
