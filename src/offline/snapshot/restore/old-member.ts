/** Checks of the member that a restore replaces. They run before anything is written. */
import { basename, dirname, join, resolve } from 'node:path';
import { isInside } from '../../../base/files/directories.ts';
import { discardTree } from '../../../base/files/directories.ts';
import { advice, attempt, type FileSystem, ifReadable, quote, shellQuote, systemCommand } from '../../../base/index.ts';
import { type Database, openDatabase } from '../../../storage/bbolt/index.ts';
import { type DataDirPaths, dataDirPaths, KEY_BUCKET } from '../../../storage/schema/index.ts';
import { logExists } from '../../../storage/wal/index.ts';
import { SnapshotError } from '../errors.ts';
import { canWrite } from '../member-files/access.ts';
import type { LockedDatabase } from '../member-files/locked-database.ts';
import { isRestoreUnfinished } from '../member-files/placeholder.ts';
import { isWithin } from '../member-files/transfer.ts';
import { readDatabase } from '../read/position.ts';
import { readMembers } from '../read/small-buckets.ts';
import { storedPosition } from '../stored-position.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';

/**
 * The unit in which a restore raises the revision. It is more revisions than a busy cluster creates between its last
 * snapshot and a failure: 1,000 writes per second for 11 days.
 */
export const REVISION_STEP = 1_000_000_000n;

/**
 * Checks that the restore replaces the write-ahead log that etcd will read. If the old log stayed, etcd would apply
 * every change since the snapshot again. Returns warnings.
 * @throws SnapshotError `argument`
 */
export function checkDirectories(files: FileSystem, dataDir: string, walDir: string | undefined): string[] {
  if (files.stat(join(dataDir, 'snap', 'db'))) {
    throw new SnapshotError('argument', `${quote(dataDir)} is the member directory inside a data directory`, {
      hint: `use --data-dir ${shellQuote(dirname(resolve(dataDir)))}`,
    });
  }
  const inside = dataDirPaths(dataDir);
  checkLinks(files, dataDirPaths(dataDir, walDir));
  const hasMember = files.stat(inside.snapDir) !== undefined && !isRestoreUnfinished(files, inside.database);
  if (walDir === undefined) {
    if (!hasMember || logExists(files, inside.walDir) || isLeftByFailedStart(files, inside)) return [];
    throw new SnapshotError(
      'argument',
      `the member in ${quote(dataDir)} has no write-ahead log there: if etcd runs with --wal-dir, its old log would undo the restore`,
      {
        hint: `add the --wal-dir=DIR that etcd uses; if etcd runs without that flag and the log is lost, add --wal-dir ${shellQuote(inside.walDir)}`,
      },
    );
  }
  if (resolve(walDir) === resolve(inside.walDir)) return [];
  if (isWithin(walDir, inside.database)) {
    throw new SnapshotError('argument', `wal-dir ${quote(walDir)} would contain the database`);
  }
  if (logExists(files, walDir)) return [];
  if (files.stat(walDir) && files.list(walDir).some((name) => !/\.(tmp|broken)$/.test(name))) {
    throw new SnapshotError('argument', `wal-dir ${quote(walDir)} is not empty and contains no write-ahead log`, {
      hint: 'use the directory that contains the .wal files',
    });
  }
  return hasMember
    ? [`the old member had no log in ${quote(walDir)}: etcd must be started with exactly this --wal-dir`]
    : [];
}

const isEmpty = (database: Database): boolean =>
  readMembers(database).length === 0 && !database.bucket(KEY_BUCKET)?.cursor().first();

/** On a wiped host, etcd creates an empty database before it finds that it cannot start. That is no member. */
function isLeftByFailedStart(files: FileSystem, { snapDir, database }: DataDirPaths): boolean {
  const hasOnlyDatabase = files.list(snapDir).every((name) => name === basename(database));
  return hasOnlyDatabase && attempt(() => readDatabase(files, database, isEmpty)) === true;
}

/**
 * A restore follows the old member's symbolic links and replaces the files at their targets, so check the links first.
 */
function checkLinks(files: FileSystem, { memberDir, snapDir, database, walDir }: DataDirPaths): void {
  for (const path of [memberDir, snapDir, database, walDir].map((each) => resolve(each))) {
    const target = files.linkTarget?.(path);
    if (target === undefined) continue;
    const link = `${quote(path)} is a symbolic link to ${quote(target)}`;
    const remove = advice`remove the link: ${systemCommand('rm', path)}`;
    const info = files.stat(path);
    if (!info) {
      const hint = advice`mount its disk; or if that disk is lost, ${remove}`;
      throw new SnapshotError('argument', `${link}, which does not exist`, { hint });
    }
    // The owner of a directory can create a symbolic link in it that points to any file. So a restore that runs as root
    // must not follow a link to a file that the directory's owner cannot write.
    const { uid, gid = 0 } = files.stat(dirname(path)) ?? {};
    if (!uid || canWrite(info, { uid, gid })) continue;
    throw new SnapshotError('argument', `${link}, but user ${uid} controls the link and cannot write its target`, {
      hint: advice`if the target has etcd's files, give the target to that user with chown; otherwise ${remove}`,
    });
  }
}

/** Spells `--wal-dir` as the member's usual log directory if it leads there, so that the two are not taken for two logs. */
export function walDirOf(files: FileSystem, dataDir: string, walDir: string | undefined): string | undefined {
  const usual = dataDirPaths(dataDir).walDir;
  const inode = walDir ? files.inodeOf?.(walDir) : undefined;
  return inode !== undefined && inode === files.inodeOf?.(usual) ? usual : walDir || undefined;
}

/**
 * A replacement empties the member's directories, and recognizes the parts that have to stay by their paths. So it refuses
 * a part that lies inside such a directory, but is named by another path.
 * @throws SnapshotError `argument`
 */
export function refuseHiddenParts(files: FileSystem, { memberDir, snapDir, database, walDir }: DataDirPaths): void {
  const target = files.linkTarget?.(database);
  const isDatabaseElsewhere = target !== undefined && files.inodeOf?.(dirname(target)) !== files.inodeOf?.(snapDir);
  for (const part of isDatabaseElsewhere ? [snapDir, walDir, database] : [snapDir, walDir]) {
    const link = files.linkTarget?.(resolve(part));
    const place = part === database ? dirname(link ?? part) : part;
    for (const directory of [memberDir, snapDir, walDir]) {
      const isPlain = part === directory || (link === undefined && isWithin(directory, part));
      if (isPlain || !isInside(files, place, directory)) continue;
      const message = `${quote(part)} leads into ${quote(directory)}, which the restore would empty`;
      const hint = 'spell that path as a part of the data directory, or move the files so that this link is not needed';
      throw new SnapshotError('argument', message, { hint });
    }
  }
}

export interface OldRevision {
  readonly revision: bigint;
  /** Whether the member was restored and has applied no log entry since, so that no client has seen its revision. */
  readonly isUnused: boolean;
}

/**
 * Returns the revision of the old member that an earlier restore most recently moved aside. That restore may have been
 * killed before it finished.
 */
export function movedRevision(files: FileSystem, paths: DataDirPaths): OldRevision | undefined {
  const moved = lastMovedMember(files, paths);
  return moved === undefined ? undefined : readRevision(files, join(moved, 'snap', 'db'));
}

/** Returns the `member` directory that was most recently moved aside. Skips the remains of killed restores. */
export function lastMovedMember(files: FileSystem, { dataDir, memberDir }: DataDirPaths): string | undefined {
  const outside = movedCopies(files, resolve(dataDir)).map((path) => join(path, 'member'));
  return [...movedCopies(files, memberDir), ...outside].findLast((path) => {
    const database = join(path, 'snap', 'db');
    return ifReadable(() => files.stat(database)) && !isRestoreUnfinished(files, database);
  });
}

/**
 * Removes the copies of data that a killed `restore --replace` has left outside its staging directory.
 * @param database the member's database, whose lock shows that the other restore is no longer running
 */
export function discardKilledReplacement(files: FileSystem, paths: DataDirPaths, database: LockedDatabase): void {
  if (!database.exists) return;
  const isReplaced = isRestoreUnfinished(files, paths.database);
  if (isReplaced) database.removeTemporaryFiles();
  const places = [
    { path: resolve(paths.dataDir), snapDir: 'member/snap' },
    { path: resolve(paths.memberDir), snapDir: 'snap' },
  ];
  for (const { path, snapDir } of isReplaced ? [] : places) {
    for (const moved of movedCopies(files, path)) {
      // The old database is copied last, and before the member is changed. So if that copy is unfinished, everything
      // in this directory only duplicates the member.
      const names = ifReadable(() => files.list(join(moved, snapDir))) ?? [];
      if (!names.includes('db.part') || names.includes('db')) continue;
      discardTree(files, resolve(paths.walDir) + moved.slice(path.length));
      discardTree(files, moved);
    }
  }
}

const movedCopies = (files: FileSystem, path: string): string[] =>
  (ifReadable(() => files.list(dirname(path))) ?? [])
    .filter((name) => name.startsWith(`${basename(path)}.old-`))
    .map((name) => join(dirname(path), name));

/** Returns the revision of a member's database; undefined if there is none, or it cannot be read. */
export function readRevision(files: FileSystem, path: string): OldRevision | undefined {
  let database: Database | undefined;
  try {
    database = openDatabase(path, files);
    const { revision, compacted } = revisionBounds(database, 0n);
    // A restore writes one log entry per member, so a higher index means that the member has run since. Before etcd 3.5,
    // only the client URLs that the members have published may show that.
    const members = readMembers(database);
    const hasRun = storedPosition(database).index > members.length || members.some(({ clientUrls }) => clientUrls[0]);
    return { revision, isUnused: revision === compacted && !hasRun };
  } catch {
    return undefined; // a damaged database is a common reason for a restore
    // oxlint-disable-next-line habits/prefer-using -- the catch above must not hide a failed close
  } finally {
    database?.close();
  }
}

/**
 * Returns how much to add to a snapshot's revision to exceed every revision that clients have seen. It is a multiple of
 * `REVISION_STEP`, so that hosts whose members stopped at different revisions get the same amount.
 */
export function safeBump(revision: bigint, old: OldRevision | undefined): bigint {
  if (old === undefined) return REVISION_STEP;
  const stepsTaken = (old.revision - revision + REVISION_STEP / 2n) / REVISION_STEP;
  const steps = old.isUnused ? stepsTaken : stepsTaken + 1n;
  return steps > 0n ? steps * REVISION_STEP : REVISION_STEP;
}
