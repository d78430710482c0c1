/** Recognizes the files left by an unfinished restore, join or snapshot. They look damaged, but are not. */
import { join, resolve } from 'node:path';
import { chain } from '../../../base/advice/printed-chain.ts';
import { advice, etcdctlAt, etcdutl, type FileSystem, inline, systemCommand } from '../../../base/index.ts';
import { BboltError } from '../../../storage/bbolt/index.ts';
import { type DataDirPaths, isSnapFileName, KEY_BUCKET } from '../../../storage/schema/index.ts';
import { readSnapFile, WalError } from '../../../storage/wal/index.ts';
import { isRestoreUnfinished, lastMovedMember, readDatabase, unusedPath } from '../../snapshot/index.ts';
import { type Finding, minorOf, TRUSTS_SNAP_FILE, type Subject } from './subject.ts';

export const separateLog = ({ memberDir, walDir }: DataDirPaths): string | undefined =>
  resolve(walDir) === resolve(memberDir, 'wal') ? undefined : walDir;

export function checkRestore({ work: { files }, paths }: Subject): Finding | undefined {
  if (!isRestoreUnfinished(files, paths.database)) return undefined;
  const moved = lastMovedMember(files, paths);
  const restore = etcdutl`snapshot restore FILE --as=NAME --data-dir=${paths.dataDir} ${{ walDir: separateLog(paths) }} --replace`;
  return {
    part: 'database',
    severity: 'fatal',
    message: `a snapshot restore was killed while it replaced this member${moved ? `; the old member is in ${moved}` : ''}`,
    fix: advice`run the restore again: ${restore}`,
  };
}

/** Whether etcd was started here, but no leader ever reached it: its first start or its join has failed. */
export function hasNeverJoined({ work: { files }, paths, log, database }: Subject): boolean {
  // A member that never joined has an empty database, because etcd creates the file first and fills it only after it
  // has found the cluster.
  if (!database || database.history.length > 0 || database.revision > 1n) return false;
  const { index, clusterVersion } = database.buckets;
  // Entries of term 1 do not show contact with a leader, because a member writes them by itself from --initial-cluster.
  const hasHistory = log.lastTerm > 1n || log.snapshotIndex > 0n || clusterVersion !== undefined;
  const hasLoss = log.damages.length > 0 || log.commit > log.lastIndex || index > log.lastIndex;
  const hasSnapFiles = files.list(paths.snapDir).some((name) => name.includes('.snap'));
  return !hasHistory && !hasLoss && !hasSnapFiles && isBlank(files, paths.database);
}

/** Whether the database is readable and has no keys. A damaged database can look empty too. */
function isBlank(files: FileSystem, path: string): boolean {
  try {
    return readDatabase(files, path, (database) => !database.bucket(KEY_BUCKET)?.cursor().first());
  } catch (error) {
    if (error instanceof BboltError) return false;
    throw error;
  }
}

/** The finding for a member that `hasNeverJoined`. */
export function failedJoin({ work: { files }, paths, log }: Subject): Finding {
  const remains = 'these files are the remains of a first start or a join that did not finish, and hold no data';
  const doctor = etcdctlAt({})`doctor --only-endpoints=URL`;
  const cause = advice`etcd's own log has the cause; to check the cluster that this member should join: ${inline(doctor)}`;
  if (!log.exists) {
    const message = `${remains}: etcd starts as a new member, according to its flags; if etcd runs with --wal-dir, give that flag here too`;
    return { part: 'log', severity: 'unsafe', message, fix: advice`these files have nothing to recover, and ${cause}` };
  }
  const moves = [paths.memberDir, separateLog(paths) ?? []]
    .flat()
    .map((path) => resolve(path))
    .map((path) => systemCommand('mv', path, unusedPath(files, path, '.failed')));
  return {
    part: 'log',
    severity: 'notice',
    message: `${remains}: etcd waits for the other members, with the member ID and cluster ID in this log`,
    fix: advice`${cause}. If the member was added again or its --initial-cluster flags have changed, move these files away so that etcd starts fresh: ${chain(...moves)}`,
  };
}

/**
 * Checks for a .snap file that the log does not record, which a crash can leave behind. etcd 3.3.21, 3.4.8 and later
 * ignore such a file. Earlier releases start from the newest .snap file, and fail if its index is ahead of the log or
 * the database.
 */
export function checkNewestSnapFile(subject: Subject, startIndex: bigint): Finding[] {
  const { work, log, database } = subject;
  const later = snapFiles(subject).filter(({ index }) => index > startIndex);
  const newest = later.at(-1);
  if (!newest) return [];
  const { path, index } = newest;
  const minor = minorOf(database);
  // If the release is unknown, a stored Raft term rules out the old releases, because only etcd 3.5 and later store it.
  const mayBeOld = minor === 0 && database?.buckets.position.precision !== 'exact';
  const patch = mayBeOld ? Object.values(TRUSTS_SNAP_FILE).join(', ') : TRUSTS_SNAP_FILE[minor];
  const unrecorded = `${path} is for index ${index}, which the log does not record`;
  const isAhead = index > log.commit || index > (database?.buckets.index ?? 0n);
  if (patch === undefined || !isAhead)
    return [{ part: 'snap', severity: 'notice', message: `${unrecorded}: etcd starts anyway` }];
  // The command moves all .snap files that the log does not record, because each of them would block the start.
  const moves = later.map((each) => systemCommand('mv', each.path, unusedPath(work.files, each.path, '.broken')));
  return [
    {
      part: 'snap',
      severity: 'unsafe',
      message: `${unrecorded}, so etcd does not start if its release is ${patch} or older`,
      fix: advice`make etcd start from the snapshot that the log records, which loses no entry of the log: ${chain(...moves)}`,
    },
  ];
}

/** The valid .snap files, the oldest first. */
function snapFiles({ work: { files }, paths }: Subject): { path: string; index: bigint }[] {
  const names = files.stat(paths.snapDir) ? files.list(paths.snapDir).filter(isSnapFileName) : [];
  return names.flatMap((name) => {
    const path = join(paths.snapDir, name);
    try {
      return { path, index: readSnapFile(files, path).index };
    } catch (error) {
      if (error instanceof WalError) return [];
      throw error;
    }
  });
}
