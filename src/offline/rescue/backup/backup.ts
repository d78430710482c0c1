/**
 * The `backup` of etcd 3.3 to 3.5: a copy of a data directory, on which etcd starts a new cluster with
 * `--force-new-cluster`. The source is only read. The copy has new IDs, so that it cannot disturb the old cluster.
 */
import { randomBytes } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { lockFile, NOT_LOCKED } from '../../../base/files/file-lock.ts';
import { discardTree, makeDirectoriesDurably } from '../../../base/files/directories.ts';
import {
  encodeUint64,
  FileError,
  type FileSystem,
  hint,
  type Message,
  NO_BYTES,
  quote,
  sleep,
  warning,
  workError,
} from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { EntryType } from '../../../protocol/wire/disk.ts';
import { BulkWriter, copyCompacted, Database, openDatabase, runSteps, update } from '../../../storage/bbolt/index.ts';
import {
  CLUSTER_BUCKET,
  type DataDirPaths,
  encodeMemberRecord,
  isOccupied,
  type MemberRecord,
  MEMBERS_BUCKET,
  MEMBERS_REMOVED_BUCKET,
  META,
  META_BUCKET,
} from '../../../storage/schema/index.ts';
import {
  EMPTY_HARD_STATE,
  EMPTY_SNAPSHOT,
  encodeMemberIds,
  type Entry,
  type HardState,
  LogWriter,
  readEntries,
  type Snapshot,
  WalError,
  writeSnapFile,
} from '../../../storage/wal/index.ts';
import { storedPosition } from '../../snapshot/index.ts';
import { decodeLogEntry } from '../log/requests.ts';
import { findMemberLogStart, storedClusterVersion } from '../upgrade/v2-content.ts';
import { soleMember, withSoleMember } from './sole-member.ts';

interface BackupOptions {
  readonly files: FileSystem;
  readonly source: DataDirPaths;
  readonly target: DataDirPaths;
  /** Also copies the v3 keys. The member must then be stopped. */
  readonly withV3: boolean;
  readonly lockTimeoutMs: number;
  readonly signal: AbortSignal;
  readonly onWarning: (message: Message) => void;
}

/** The v2 store is the newest raft snapshot together with the entries after it. */
interface History {
  /** The member of the copy. Without a snapshot, the copy does not list it, and `--force-new-cluster` adds it. */
  readonly member: MemberRecord;
  readonly snapshot: Snapshot | undefined;
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
}

const READ_ATTEMPTS = 5;
const READ_PAUSE_MS = 50;
const ENTRIES_PER_WRITE = 4096;

/** Only the cluster knows whether those entries were committed, so the copy must not apply them. */
const LACKS_TAIL = warning`the copy may lack the latest changes: the log ends with entries whose commit the member has not recorded, as after a kill. To include them, start the member, stop it normally, and copy it again`;

const newId = (): bigint => randomBytes(8).readBigUInt64BE();

/**
 * Writes the copy under temporary names, and renames it when it is complete and durable.
 * @throws OperationError, WalError, BboltError; FileError, with code EWOULDBLOCK if `withV3` meets a running member
 */
export async function backUpDataDir(options: BackupOptions): Promise<void> {
  const { files, source, target, withV3, signal } = options;
  const [snapDir, walDir] = [resolve(target.snapDir), resolve(target.walDir)];
  const occupied = [snapDir, walDir].find((directory) => isOccupied(files, directory));
  if (occupied !== undefined)
    throw new OperationError('exists', `expected ${quote(occupied)} to be empty`, {
      details: [hint`give a new folder for each backup`],
    });
  using lock = withV3 ? await lockFile(source.database, 'shared', options.lockTimeoutMs, signal) : undefined;
  // On Windows, a reader detects a running member without holding a lock.
  if (lock?.held === false && process.platform !== 'win32') options.onWarning(NOT_LOCKED);
  const suffix = `.${randomBytes(4).toString('hex')}.part`;
  const made = [snapDir + suffix, walDir + suffix];
  try {
    const history = await readSteadily(options);
    makeDirectoriesDurably(files, snapDir + suffix);
    const commit = await writeDatabase(options, history, resolve(snapDir + suffix, 'db'));
    if (withV3 && history.entries.some(({ index, data }) => index > commit && data.length > 0))
      options.onWarning(LACKS_TAIL);
    const hardState = { ...history.hardState, commit };
    await writeHistory(files, { ...history, hardState }, snapDir + suffix, walDir + suffix);
    signal.throwIfAborted();
    for (const directory of [snapDir, walDir]) {
      files.syncDirectory(directory + suffix);
      if (files.stat(directory)) files.removeEmpty(directory);
      files.rename(directory + suffix, directory);
      made.push(directory);
      files.syncDirectory(dirname(directory));
    }
  } catch (error) {
    for (const directory of made) discardTree(files, directory);
    throw workError(error);
  }
}

/** A running member may purge a file, or be in the middle of a write. Only an error that stays means damage. */
async function readSteadily(options: BackupOptions): Promise<History> {
  for (let attempt = 1; ; attempt++) {
    try {
      return readHistory(options);
    } catch (thrown) {
      const error = workError(thrown);
      if (attempt === READ_ATTEMPTS || !(error instanceof WalError || error instanceof FileError)) throw error;
      await sleep(READ_PAUSE_MS, options.signal);
      options.signal?.throwIfAborted();
    }
  }
}

function readHistory({ files, source, withV3 }: BackupOptions): History {
  const { start, snapshot } = findMemberLogStart(files, source, storedClusterVersion(files, source));
  // An unwanted entry is emptied instead of removed, because the database refers to the log by index.
  const { entries, hardState } = readEntries(files, source.walDir, start, (entry): Entry => {
    return { ...entry, type: EntryType.NORMAL, data: isKept(entry, withV3) ? new Uint8Array(entry.data) : NO_BYTES };
  });
  const member = soleMember(newId());
  return {
    member,
    snapshot: start.index > 0n ? withSoleMember(start, snapshot?.data, member) : undefined,
    entries,
    hardState,
  };
}

function isKept(entry: Entry, withV3: boolean): boolean {
  if (entry.type !== EntryType.NORMAL) return false;
  const { kind } = decodeLogEntry(entry);
  return withV3 ? kind !== 'cluster_member_attr_set' : kind === 'v2' || kind === 'cluster_version_set';
}

/** Writes the database without the old members. Returns the index of the last entry that is known to be committed. */
async function writeDatabase(options: BackupOptions, history: History, path: string): Promise<bigint> {
  const { files, source, withV3, signal } = options;
  const { member, snapshot = EMPTY_SNAPSHOT, entries, hardState } = history;
  using file = files.open(path, 'create');
  let applied = hardState.commit;
  if (withV3) {
    const database = openDatabase(source.database, files);
    await runSteps(copyCompacted(database, file), { signal }).finally(() => database.close());
    applied = storedPosition(new Database(file)).index;
  } else new BulkWriter(file).finish();
  if (applied < snapshot.index)
    throw new OperationError('behind', `${source.database} is older than the member's last raft snapshot`, {
      details: [hint`back up another member`],
    });
  // After a crash, the database can be ahead of the log. etcd would then skip the first writes of the new cluster.
  const last = entries.findLast(({ index }) => index <= applied) ?? snapshot;
  update(file, (root) => {
    for (const name of [MEMBERS_BUCKET, MEMBERS_REMOVED_BUCKET, CLUSTER_BUCKET])
      if (root.bucket(name)) root.deleteBucket(name);
    if (history.snapshot) root.createBucket(MEMBERS_BUCKET).put(formatId(member.id), encodeMemberRecord(member));
    root.bucketOrCreate(META_BUCKET).put(META.consistentIndex, encodeUint64(last.index));
  });
  return last.index > hardState.commit ? last.index : hardState.commit;
}

async function writeHistory(files: FileSystem, history: History, snapDir: string, walDir: string): Promise<void> {
  const { member, snapshot, entries, hardState } = history;
  await using writer = LogWriter.create(files, walDir, encodeMemberIds({ memberId: member.id, clusterId: newId() }));
  if (snapshot !== undefined) {
    writeSnapFile(files, snapDir, snapshot);
    await writer.saveSnapshot(snapshot);
  }
  for (let at = 0; at < entries.length; at += ENTRIES_PER_WRITE)
    await writer.save(EMPTY_HARD_STATE, entries.slice(at, at + ENTRIES_PER_WRITE));
  await writer.save(hardState, []);
}
