/**
 * Checks whether etcd's user can open a member's files. A copy or a restore by root often leaves files that only root
 * can open.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { chain } from '../../../base/advice/printed-chain.ts';
import {
  type FileInfo,
  type FileSystem,
  ifReadable,
  inputLimits,
  type ShellCommand,
  systemCommand,
} from '../../../base/index.ts';
import { readText } from '../../../base/files/text-files.ts';
import { type DataDirPaths, isLogFileName, isSnapFileName } from '../../../storage/schema/index.ts';

export interface EtcdUser {
  readonly uid: number;
  /** The primary group. */
  readonly gid: number;
  /** The supplementary groups. If they are unknown, the user is assumed to be in the group of every file. */
  readonly groups?: readonly number[];
  /** The name of the account on this machine. A container's user may have none. */
  readonly name?: string | undefined;
}

export interface AccessProblem {
  /** The first file or directory that the user cannot open. */
  readonly path: string;
  /** `user etcd cannot write /var/lib/etcd/member/snap/db` */
  readonly message: string;
  /** The shell command, for root, that gives the user access to all files of the member. */
  readonly command: ShellCommand;
}

const ACCOUNTS = '/etc/passwd';
const [READ, WRITE, SEARCH] = [4, 2, 1];

/**
 * Checks the owners and modes of the files that etcd opens when it starts. Access control lists are not read.
 * @param parents directories above the member's files that the user has to pass through
 * @returns undefined if the user can open all files that exist. Root always can.
 * @throws FileError if this process cannot look at the files
 */
export function accessProblem(
  files: FileSystem,
  paths: DataDirPaths,
  user: EtcdUser,
  parents: readonly string[] = [],
): AccessProblem | undefined {
  if (user.uid === 0) return undefined;
  const needs = [...parents.map((path) => ({ path, bits: SEARCH })), ...neededAccess(files, paths)];
  const denied = needs.flatMap((need) => {
    const info = files.stat(need.path);
    return info && !permits(info, user, need.bits) ? { ...need, info } : [];
  });
  const [first] = denied;
  if (!first) return undefined;
  const wrongOwners = denied.filter(({ info }) => info.uid !== user.uid).map(({ path }) => path);
  const wrongModes = denied.filter(({ info, bits }) => ((info.mode >> 6) & bits) !== bits).map(({ path }) => path);
  const wrongParents = wrongOwners.filter((path) => parents.includes(path));
  const wrongFiles = wrongOwners.filter((path) => !parents.includes(path));
  const owner = user.name === undefined ? `${user.uid}:${user.gid}` : `${user.name}:`;
  const commands = [
    shellCommand(['chown', owner], wrongParents),
    shellCommand(['chown', '-R', owner], treesOf(files, paths, wrongFiles)),
    shellCommand(['chmod', '-R', 'u+rwX'], treesOf(files, paths, wrongModes)),
  ];
  const verb = permits(first.info, user, first.bits & ~WRITE) ? 'write' : 'open';
  return {
    path: first.path,
    message: `user ${user.name ?? user.uid} cannot ${verb} ${first.path}`,
    command: chain(...commands.flat()),
  };
}

/** etcd tests each directory by creating a file in it, and opens the database and the log for writing. */
function neededAccess(files: FileSystem, paths: DataDirPaths): { path: string; bits: number }[] {
  const { dataDir, memberDir, snapDir, walDir, database } = paths;
  const filesIn = (directory: string, isWanted: (name: string) => boolean): string[] =>
    (files.stat(directory)?.kind === 'directory' ? files.list(directory) : [])
      .filter(isWanted)
      .map((name) => join(directory, name));
  return [
    ...[dataDir, memberDir, snapDir, walDir].map((path) => ({ path, bits: READ | WRITE | SEARCH })),
    ...[database, ...filesIn(walDir, isLogFileName)].map((path) => ({ path, bits: READ | WRITE })),
    ...filesIn(snapDir, isSnapFileName)
      .slice(-1)
      .map((path) => ({ path, bits: READ })),
  ];
}

export const canWrite = (file: FileInfo, user: EtcdUser): boolean =>
  file.uid === user.uid || permits(file, user, WRITE);

function permits({ uid, gid, mode }: FileInfo, user: EtcdUser, bits: number): boolean {
  const grants = (shift: number): boolean => ((mode >> shift) & bits) === bits;
  if (uid === undefined || uid === user.uid) return grants(6);
  if (user.groups === undefined) return grants(3) || grants(0);
  return [user.gid, ...user.groups].some((group) => group === gid) ? grants(3) : grants(0);
}

/**
 * Returns the fewest directories from which a recursive chown or chmod reaches the given files. More than one directory
 * may be needed, because those commands do not follow symbolic links.
 */
function treesOf(files: FileSystem, paths: DataDirPaths, wrong: readonly string[]): string[] {
  if (wrong.length === 0) return [];
  const { dataDir, memberDir, snapDir, walDir, database } = paths;
  const top = wrong.includes(dataDir) ? dataDir : memberDir;
  const separateLog = resolve(dirname(walDir)) === resolve(memberDir) ? [] : [walDir];
  const targetOf = (path: string): string | undefined => files.linkTarget?.(resolve(path));
  const trees = [
    ...[top, ...separateLog].map((path) => targetOf(path) ?? resolve(path)),
    ...[memberDir, snapDir, walDir, database].flatMap((path) => targetOf(path) ?? []),
  ];
  return [...new Set(trees)].filter((path) => files.stat(path));
}

const shellCommand = (words: readonly string[], paths: readonly string[]): ShellCommand[] =>
  paths.length === 0 ? [] : [systemCommand(...words, ...paths)];

/**
 * Guesses the user that etcd runs as from the owners of the files in and around a data directory. It is the fallback if
 * no process or service definition names the user. Returns undefined if nothing indicates a user other than root.
 * @param createdParents directories that were just created. Their owner says nothing about etcd, so their parents are
 * examined.
 */
export function likelyEtcdUser(
  files: FileSystem,
  paths: DataDirPaths,
  createdParents: readonly string[] = [],
): (EtcdUser & { readonly reason: string }) | undefined {
  const dataDir = resolve(paths.dataDir);
  const accounts = ifReadable(() => readAccounts(files)) ?? [];
  const ownerOf = (path: string) => {
    const { uid, gid = 0 } = ifReadable(() => files.stat(path)) ?? {};
    if (!uid) return undefined;
    const account = accounts.find((each) => each.uid === uid);
    return { uid, gid: account?.gid ?? gid, name: account?.name, reason: `owns ${path}` };
  };
  const firstOwner = (candidates: readonly string[]) => candidates.map(ownerOf).find(Boolean);
  // The packages of Debian and Red Hat make the data directory, or its parent, the home of the user etcd.
  const packaged = accounts.find(({ name, home }) => name === 'etcd' && [dataDir, dirname(dataDir)].includes(home));
  return (
    firstOwner([paths.dataDir, paths.memberDir, paths.database, paths.walDir]) ??
    firstOwner(renamedDataDirs(files, dataDir)) ??
    (packaged?.uid ? { ...packaged, reason: `has the home directory ${packaged.home}` } : undefined) ??
    firstOwner([dataDir, ...createdParents].map((path) => dirname(path)))
  );
}

/** Finds data directories such as `etcd.bak` beside `etcd`, and `etcd` beside `etcd-from-backup`. */
function renamedDataDirs(files: FileSystem, dataDir: string): string[] {
  const own = basename(dataDir);
  return (ifReadable(() => files.list(dirname(dataDir))) ?? [])
    .filter((name) => name !== own && (name.includes(own) || own.includes(name)))
    .map((name) => join(dirname(dataDir), name, 'member'));
}

function readAccounts(files: FileSystem): { name: string; uid: number; gid: number; home: string }[] {
  if ((files.stat(ACCOUNTS)?.size ?? 0) > inputLimits.configFile.maxBytes) return [];
  return readText(files, ACCOUNTS)
    .split('\n')
    .flatMap((line) => {
      const [name = '', , uid, gid, , home] = line.split(':');
      return home ? { name, uid: Number(uid), gid: Number(gid), home: resolve(home) } : [];
    });
}
