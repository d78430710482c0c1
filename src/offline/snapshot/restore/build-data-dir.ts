import type { TakeLock } from '../../../base/files/file-lock.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { type FileSystem, type LogSink, type Message, workError } from '../../../base/index.ts';
import { exposureWarnings } from '../../../base/files/text-files.ts';
import { BboltError, Database, update } from '../../../storage/bbolt/index.ts';
import { KEY_BUCKET, META_BUCKET } from '../../../storage/schema/index.ts';
import { SnapshotError } from '../errors.ts';
import type { Membership } from '../membership.ts';
import type { MovedAside, Replacement } from '../member-files/replace-member.ts';
import { oldestRelease } from '../storage-version.ts';
import { checkPages } from '../verify/integrity.ts';
import { writeInitialLog } from './bootstrap-log.ts';
import { addMembers, bumpRevision, latestRevision, setConsistentIndex, trimMembers } from './bootstrap-state.ts';
import { copySnapshot, type Progress } from './copy-snapshot.ts';
import { accessWarnings, adoptAccess } from './new-owner.ts';
import type { SnapshotSource } from '../source/stream.ts';
import type { Staging } from './staging.ts';
import type { KeyFile } from '../source/packed/age.ts';
import { requireDecodable } from '../verify/verify.ts';

/** The options that every restore has. */
export interface DataDirOptions {
  readonly source: SnapshotSource;
  /** The name of the source in logs and errors. Default: its path, or `standard input`. */
  readonly sourceName?: string;
  /** The data directory to create. It must be missing or empty. Default: `<name>.etcd`. */
  readonly dataDir?: string;
  /** The directory for the write-ahead log. It must not exist. Default: a directory inside the data directory. */
  readonly walDir?: string;
  /** Accept a missing or wrong digest, and check the database's pages instead. */
  readonly skipHashCheck?: boolean;
  /** Opens a snapshot that is encrypted with age. */
  readonly identity?: KeyFile | undefined;
  /** Whether to check every record first, because the result takes the place of a member that may work. */
  readonly checksRecords?: boolean;
  /** Added to the latest revision; requires `markCompacted`. */
  readonly bumpRevision?: bigint;
  readonly markCompacted?: boolean;
  /** Has no effect. It is only logged, as in etcd. */
  readonly initialMemoryMapSizeBytes?: bigint;
  readonly log?: LogSink;
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
  readonly files?: FileSystem;
}

/** The new cluster, and which of its members the data directory is for. */
export interface Identity {
  readonly name: string;
  readonly membership: Membership;
  /** The amount to add to the latest revision. */
  readonly bumpRevision: bigint;
}

/** Derives the new cluster's identity from the content of the snapshot. */
export type Identify<Result extends Identity> = (copy: Database, contentHash: Uint8Array) => Result;

interface Built<Result extends Identity> {
  readonly identity: Result;
  /** The revision of the snapshot's last record, to which `bumpRevision` was added. */
  readonly lastRecord: bigint;
  readonly oldestRelease: string | undefined;
}

/** The location into which the new member is installed. */
export interface Place extends Pick<Replacement, 'database' | 'requireLogUnused' | 'hasRoomForCopy'> {
  /** Excludes other restores from the data directory. */
  readonly lockDirectory: TakeLock;
  /** Whether the new files get the owner of the old files, or the data directory's owner if there are no old files. */
  readonly keepsOwner: boolean;
}

/** Builds the files of a member in a staging directory and moves them into place. Leaves nothing behind if it fails. */
export async function buildDataDir<Result extends Identity>(
  staging: Staging,
  options: DataDirOptions,
  identify: Identify<Result>,
  place: Place,
): Promise<Built<Result> & { readonly movedAside: MovedAside; readonly warnings: readonly Message[] }> {
  const { files = nodeFiles, log = () => undefined, signal } = options;
  const fields = {
    path: sourceName(options),
    'wal-dir': staging.target.walDir,
    'data-dir': staging.target.dataDir,
    'snap-dir': staging.target.snapDir,
    'initial-memory-map-size': options.initialMemoryMapSizeBytes ?? 0n,
  };
  log({ level: 'info', message: 'restoring snapshot', fields });
  let built: Built<Result>;
  let movedAside: MovedAside;
  let ignoresModes: boolean;
  try {
    await staging.begin(place.lockDirectory);
    built = await build(staging, { ...options, log }, identify);
    signal?.throwIfAborted();
    // This is checked first, because a mode that is taken over from the old files is the operator's own choice.
    ignoresModes = exposureWarnings(files, staging.paths.database).length > 0;
    if (place.keepsOwner) adoptAccess(files, staging.target, staging.paths);
    movedAside = await staging.commit({ ...place, log, signal });
  } catch (error) {
    discard(staging, log);
    throw workError(error);
    // oxlint-disable-next-line habits/prefer-using -- the lock must outlast `discard`, and end before the log line
  } finally {
    staging.release();
  }
  log({ level: 'info', message: 'restored snapshot', fields });
  const warnings = [
    ...accessWarnings(files, staging.target, staging.createdParents),
    ...(ignoresModes ? exposureWarnings(files, staging.target.database) : []),
  ];
  return { ...built, movedAside, warnings };
}

/** Removes the partial result. A failure here is only logged, because the caller reports the original error. */
function discard(staging: Staging, log: LogSink): void {
  try {
    staging.discard();
  } catch (error) {
    const fields = { 'data-dir': staging.target.dataDir, error: String(error) };
    log({ level: 'warn', message: 'failed to remove the partially restored files', fields });
  }
}

const sourceName = ({ source, sourceName }: DataDirOptions): string =>
  sourceName ?? (typeof source === 'string' ? source : 'standard input');

async function build<Result extends Identity>(
  { paths }: Staging,
  options: DataDirOptions & { readonly log: LogSink },
  identify: Identify<Result>,
): Promise<Built<Result>> {
  const { files = nodeFiles, log, skipHashCheck = false, signal } = options;
  using database = files.open(paths.database, 'create');
  try {
    const contentHash = await copySnapshot(files, options.source, database, { ...options, skipHashCheck });
    // Sync most of the data now, asynchronously, so that the later synchronous fsync does not block the event loop for
    // long.
    await database.fdatasyncAsync();

    const copy = new Database(database);
    // Without a verified digest, the file may have been copied while etcd was writing to it, so check all its pages.
    if (skipHashCheck) await checkPages(copy, signal);
    if (options.checksRecords) await requireDecodable(copy, sourceName(options), signal);
    const lastRecord = inspect(copy, sourceName(options));
    const identity = identify(copy, contentHash);
    const built = { identity, lastRecord, oldestRelease: oldestRelease(copy.bucket(META_BUCKET)) };
    const { name, membership } = identity;
    const local = membership.members.find((member) => member.name === name);
    const point = await writeInitialLog(files, paths, membership, local?.id ?? 0n);
    update(database, (root) => {
      trimMembers(root, log);
      if (identity.bumpRevision) bumpRevision(root, lastRecord, identity.bumpRevision, log);
      addMembers(root, membership, log);
      setConsistentIndex(root, point);
    });
    database.fsync();
    return built;
  } catch (error) {
    if (!(error instanceof BboltError)) throw error;
    throw new SnapshotError('invalid', `${sourceName(options)}: ${error.message}`, { cause: error });
  }
}

/** Checks that the database is from etcd, and returns its latest revision. */
function inspect(database: Database, name: string): bigint {
  for (const bucket of [KEY_BUCKET, META_BUCKET]) {
    if (database.bucket(bucket)) continue;
    throw new SnapshotError('invalid', `${name}: not a snapshot of etcd: it has no bucket "${bucket}"`);
  }
  return latestRevision(database, name);
}
