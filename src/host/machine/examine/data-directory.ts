/** Reads the member's data directory, and the free space of the file systems that hold it. */
import { lstatSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { staleDefragCopy } from '../../../base/etcd/stale-defrag-copy.ts';
import { volumeOf } from '../../../base/files/volume.ts';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { attempt, FileError, messageOf } from '../../../base/index.ts';
import {
  dataDirPaths,
  type DataDirPaths,
  findDatabaseGap,
  findDatabaseLead,
  hasStoredKeys,
  openStoredHistory,
  readFoundingTime,
  readStoredAlarms,
  readStoredIdentity,
  readStoredMembers,
  readStoredState,
} from '../../../offline/rescue/index.ts';
import { lockForReading, type StoredHistory } from '../../../offline/snapshot/index.ts';
import {
  type DataContents,
  type DataDirectory,
  isSetAside,
  type SpaceUser,
  type UnreadData,
  valueOf,
  type Volume,
} from '../facts/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import { below, isDenied, isSameFile, linkTarget } from '../files/node-root.ts';
import { userWithId } from '../files/users.ts';

/** A temporary file newer than this may belong to a defragmentation or snapshot that is still running. */
const LEFTOVER_AGE_MS = 60 * 60 * 1000;
/** Smaller files are not reported, because deleting them would free too little space. */
const MIN_NAMED_BYTES = 1_000_000;

/**
 * @param isMember whether a process that was not found with the member is the member too, as after a restart
 * @param alsoInUse the folders of the member's next start, and of the node's other members
 */
export function dataDirectoryOf(
  view: MemberDefinition,
  root: string,
  isMember: (pid: string) => boolean = () => false,
  alsoInUse: readonly (string | undefined)[] = [],
): DataDirectory | undefined {
  const { dataDir, walDir } = view;
  if (dataDir === undefined) return undefined;
  const paths = dataDirPaths(dataDir, walDir);
  const permitted = <Result>(read: () => Result): Result => {
    view.files.checkData(dataDir, walDir);
    return read();
  };
  const checked = <Result>(read: () => Result): Result | UnreadData => {
    try {
      return permitted(read);
    } catch (error) {
      const isRefused = isDenied(error) || (error instanceof FileError && error.code === 'ERIGHTS');
      return { kind: isRefused ? 'denied' : 'damaged', error: messageOf(error) };
    }
  };
  let list: ReturnType<DataDirectory['readList']> | undefined;
  let founding: { readonly time: Date | undefined } | undefined;
  const readFounding = () => readFoundingTime(nodeFiles, paths.walDir, statSync(paths.memberDir).mtimeMs);
  return {
    path: dataDir,
    walDir,
    read: () =>
      checked(() => {
        const identity = readStoredIdentity(nodeFiles, paths);
        if (identity === undefined)
          return {
            kind: 'empty',
            ...(walDir === undefined && pathsIn(paths.walDir).length > 0 && { hasRemains: true }),
          };
        const { memberId, clusterId, restoreFile } = identity;
        const restoredAt = restoreFile ? tryStat(restoreFile)?.mtime : undefined;
        return { kind: 'member', memberId, clusterId, restoredAt };
      }),
    readList: () =>
      (list ??= checked(() => {
        const memberId = readStoredIdentity(nodeFiles, paths)?.memberId ?? 0n;
        return { kind: 'list', ...readStoredMembers(nodeFiles, paths, memberId) };
      })),
    // These two drop the error for an unreadable file, because `read` and `readList` report such files.
    databaseGap: () => attempt(() => permitted(() => findDatabaseGap(nodeFiles, paths))),
    databaseLead: (reached) => attempt(() => permitted(() => findDatabaseLead(nodeFiles, paths, reached))),
    openHistory: async () => permitted(() => openSteadyHistory(paths)),
    missingLogFiles: () => missingLogFiles(view.source, paths.walDir),
    clusterVersion: () => {
      const state = attempt(() => permitted(() => readStoredState(nodeFiles, dataDir, walDir)));
      return state === undefined || 'error' in state ? undefined : state.clusterVersion;
    },
    lockHolder() {
      const holder = attempt(() => lockHolderOf(paths.database, below(root, '/proc'), view.source));
      return holder && !isMember(String(holder.pid)) ? holder : undefined;
    },
    // `read` reports a folder that may not be read, but nothing else would report an I/O error at this file.
    staleDefragCopy: () => (attempt(() => permitted(() => true)) ? staleDefragCopy(dataDir) : undefined),
    contents: () => attempt(() => permitted(() => contentsOf(paths, root))),
    alarms: () => attempt(() => permitted(() => readStoredAlarms(nodeFiles, paths))),
    volumes: () => volumesOf(view, paths, root, () => oldCopies(paths, alsoInUse)),
    createdAt: () => (founding ??= { time: attempt(() => permitted(readFounding)) }).time,
    hasKeys: async () => attempt(() => permitted(() => hasStoredKeys(nodeFiles, paths)))?.catch(() => undefined),
  };
}

/** No lock is taken, because that would hold up an etcd that is starting. Its writes could then look like damage. */
async function openSteadyHistory(paths: DataDirPaths): Promise<StoredHistory> {
  const changedMs = tryStat(paths.database)?.mtimeMs;
  const history = await openStoredHistory({ files: nodeFiles, lock: lockForReading }, paths);
  const seemsSound = history.isWhole && history.damage === undefined;
  if (seemsSound || tryStat(paths.database)?.mtimeMs === changedMs) return history;
  history[Symbol.dispose]();
  throw new FileError('read', paths.database, 'EAGAIN', 'etcd has changed the database while it was read');
}

/** Errors are expected, because files come and go while etcd runs, and the current user may lack access. */
const tryStat = (path: string): Stats | undefined => attempt(() => statSync(path));

export const pathsIn = (folder: string): string[] =>
  (attempt(() => readdirSync(folder)) ?? []).map((name) => join(folder, name));

/**
 * Finds another process that holds the lock on the database file. It reads /proc/locks, because trying to take the lock
 * could disturb an etcd that is starting. On some file systems, /proc/locks has different device numbers than stat(2),
 * so a lock is matched by inode and then confirmed by the process's open files.
 * @param ownProcess `/proc/PID` of the member, if it runs
 */
export function lockHolderOf(database: string, proc: string, ownProcess: string) {
  const { ino } = statSync(database, { bigint: true });
  const locks = readFileSync(join(proc, 'locks'), 'latin1').matchAll(/^\d+: FLOCK +\w+ +\w+ +(\d+) \w+:\w+:(\d+) /gm);
  for (const [, pid = '', inode] of locks) {
    if (inode !== String(ino) || pid === basename(ownProcess)) continue;
    if (pathsIn(join(proc, pid, 'fd')).some((path) => isSameFile(path, database)))
      return { pid: Number(pid), name: readFileSync(join(proc, pid, 'comm'), 'utf8').trim() };
  }
  return undefined;
}

/** etcd keeps each file of its log open until a snapshot covers that file, and purges only the files that it has closed. */
function missingLogFiles(ownProcess: string, walDir: string): string[] {
  const open = pathsIn(join(ownProcess, 'fd')).flatMap(
    (path) => /[\da-f-]{33}\.wal/.exec(linkTarget(path) ?? '')?.[0] ?? [],
  );
  const present = attempt(() => readdirSync(walDir)) ?? open;
  return open.filter((name) => !present.includes(name));
}

/** Returns the disk space that a file or folder uses, without following symbolic links. */
function bytesOf(path: string, depth = 4): number {
  const stats = attempt(() => lstatSync(path));
  if (stats?.isDirectory() !== true) return (stats?.blocks ?? 0) * 512;
  return depth === 0 ? 0 : pathsIn(path).reduce((sum, each) => sum + bytesOf(each, depth - 1), 0);
}

function contentsOf({ dataDir, memberDir, snapDir, walDir }: DataDirPaths, root: string): DataContents | 'missing' {
  const stats = statSync(dataDir, { throwIfNoEntry: false });
  if (stats === undefined) return 'missing';
  // This throws for a directory that the user may not list, which must not look empty.
  const top = readdirSync(dataDir).map((name) => join(dataDir, name));
  const all = new Set([...top, ...pathsIn(memberDir), ...pathsIn(snapDir), ...[walDir].filter(tryStat)]);
  const nameOf = (path: string): string => {
    const kind = dirname(path) === snapDir ? join(snapDir, basename(path).replace(/[\da-f-]{16,}|\d{3,}/, '*')) : path;
    return kind.startsWith(`${dataDir}/`) ? relative(dataDir, kind) : kind;
  };
  const groups = groupBy(
    [...all].filter((path) => path !== memberDir && path !== snapDir),
    nameOf,
  );
  const parts = [...groups].map(([path, files]) => ({
    path,
    bytes: files.reduce((sum, file) => sum + bytesOf(file), 0),
  }));
  return {
    parts: parts.toSorted((a, b) => b.bytes - a.bytes),
    owner: userWithId(root, stats.uid).name ?? String(stats.uid),
    mode: (stats.mode & 0o777).toString(8),
  };
}

function volumesOf(view: MemberDefinition, paths: DataDirPaths, root: string, copies: () => string[]): Volume[] {
  const { dataDir, snapDir, walDir, database } = paths;
  const ofDatabase = [snapDir, dataDir].find(tryStat);
  const ofWal = [walDir, dataDir].find(tryStat);
  const deviceOf = (path: string | undefined): number | undefined =>
    path === undefined ? undefined : tryStat(path)?.dev;
  const places = deviceOf(ofDatabase) === deviceOf(ofWal) ? [ofDatabase] : [ofDatabase, ofWal];
  return places.flatMap((path) => {
    const volume = path === undefined ? undefined : attempt(() => volumeOf(path));
    if (path === undefined || volume === undefined || volume.totalBytes === 0) return [];
    const device = deviceOf(path);
    return {
      path: deviceOf(dataDir) === device ? dataDir : path,
      totalBytes: volume.totalBytes,
      freeBytes: volume.freeBytes,
      hasFreeInodes: volume.hasFreeInodes,
      // If the --local-root folder is itself on this in-memory file system, it is only a copy of the node's files. The
      // member's real data may well be on a disk.
      isInMemory: volume.isMemory && (root === '' || deviceOf(root) !== device),
      databaseBytes: deviceOf(database) === device ? (tryStat(database)?.size ?? 0) : 0,
      walBytes: deviceOf(walDir) === device ? pathsIn(walDir).reduce((sum, each) => sum + bytesOf(each), 0) : 0,
      spaceUsers: () => spaceUsers(view, paths, copies()).filter((each) => deviceOf(each.path) === device),
    };
  });
}

const named = (kind: SpaceUser['kind'], found: readonly string[]): SpaceUser[] =>
  found.map((path) => ({ kind, path, bytes: bytesOf(path) }));

function spaceUsers(view: MemberDefinition, paths: DataDirPaths, copies: readonly string[]): SpaceUser[] {
  const outputs = (valueOf(view, 'log-outputs') ?? '')
    .split(',')
    .flatMap((path) => (path.startsWith('/') && attempt(() => view.pathOf(path))) || []);
  const leftovers = pathsIn(paths.snapDir).filter(
    (path) =>
      /^(db\.tmp|tmp\d)/.test(basename(path)) && Date.now() - (tryStat(path)?.mtimeMs ?? Date.now()) > LEFTOVER_AGE_MS,
  );
  return [...named('copy', copies), ...named('leftover', leftovers), ...named('output', outputs)]
    .filter(({ bytes }) => bytes >= MIN_NAMED_BYTES)
    .toSorted((a, b) => b.bytes - a.bytes);
}

/** Finds the folders that were set aside from this member's folders, unless a link or a mount puts them to use again. */
function oldCopies(
  { dataDir, memberDir, snapDir, walDir }: DataDirPaths,
  alsoInUse: readonly (string | undefined)[],
): string[] {
  const used = [snapDir, walDir, ...alsoInUse].flatMap((path) => (path && attempt(() => realpathSync(path))) || []);
  const holds = (folder: string, path: string): boolean =>
    isSameFile(folder, path) || (dirname(path) !== path && holds(folder, dirname(path)));
  return [dataDir, memberDir, walDir]
    .flatMap((own) => pathsIn(dirname(own)).filter((path) => path.startsWith(`${own}.old-`) && isSetAside({ path })))
    .filter((copy) => !used.some((path) => holds(copy, path)));
}
