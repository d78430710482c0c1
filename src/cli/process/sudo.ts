/**
 * Under sudo, new files in the calling user's home directory are created as that user. If root owned them, the user
 * could not use them. Suggested commands begin with sudo, because that user will paste them.
 */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { nodeFiles } from '../../base/files/node-files.ts';
import { FileError, type FileSystem } from '../../base/index.ts';
import type { Io } from '../io/io.ts';
import { asUser, isRoot, type UserIds } from '../../base/process/as-user.ts';

type Session = Pick<Io, 'env' | 'userId'>;

/** Returns the user who ran sudo, unless that was root. */
function callerOf({ env, userId }: Session): UserIds | undefined {
  const [uid, gid] = [env['SUDO_UID'] ?? '', env['SUDO_GID'] ?? env['SUDO_UID'] ?? ''];
  if (userId !== 0 || !isRoot() || !/^[1-9]\d*$/.test(uid) || !/^\d+$/.test(gid)) return undefined;
  return { uid: Number(uid), gid: Number(gid), groups: [] };
}

function listedHome(uid: number): string | undefined {
  const lines = existsSync('/etc/passwd') ? readFileSync('/etc/passwd', 'utf8').split('\n') : [];
  return lines.map((line) => line.split(':')).find((row) => row[2] === String(uid))?.[5];
}

/**
 * Returns the possible home directories of the user who ran sudo. HOME is that user's home after `sudo -E`, but root's
 * home after plain sudo.
 */
function homesOf({ env }: Session, { uid }: UserIds): string[] {
  return [env['HOME'], env['XDG_CONFIG_HOME'], env['SUDO_HOME'], listedHome(uid)].flatMap((home) =>
    home !== undefined && isAbsolute(home) ? home : [],
  );
}

/** Whether a new file would be in the caller's home, in a folder that belongs to the caller. */
function isCallersPlace(session: Session, caller: UserIds, path: string): boolean {
  const existing = (at: string): string => (existsSync(at) ? realpathSync(at) : existing(dirname(at)));
  const folder = existing(resolve(path));
  // Check the path both as given and with symbolic links resolved, because a folder in the home directory may be a link
  // to another disk.
  const isBelow = (home: string): boolean =>
    [resolve(path), folder].some((each) => `${each}/`.startsWith(`${resolve(home)}/`));
  return statSync(folder).uid === caller.uid && homesOf(session, caller).some(isBelow);
}

/**
 * Returns the file system for a command's own output files and settings. Do not use it for data directories, which
 * belong to etcd's user. Files are created as the calling user instead of being chowned, so a symbolic link cannot
 * trick root into giving away another file.
 */
export function callerFiles(session: Session): FileSystem {
  const caller = callerOf(session);
  if (caller === undefined) return nodeFiles;
  const creating = <T>(path: string, create: () => T): T => {
    if (existsSync(path) || !isCallersPlace(session, caller, path)) return create();
    try {
      return asUser(caller, create);
    } catch (error) {
      // If the calling user lacks permission, create the file as root, which sudo has allowed.
      if (error instanceof FileError && error.code === 'EACCES') return create();
      throw error;
    }
  };
  return {
    ...nodeFiles,
    open: (path, mode) =>
      mode === 'create' || mode === 'replace'
        ? creating(path, () => nodeFiles.open(path, mode))
        : nodeFiles.open(path, mode),
    makeDirectories: (path) => creating(path, () => nodeFiles.makeDirectories(path)),
  };
}

/** Returns the variables that keep kubectl's cache out of the caller's home, where kubectl would create it as root. */
export function cacheVariables(session: Session): { readonly KUBECACHEDIR?: string } {
  const [caller, home = ''] = [callerOf(session), session.env['HOME']];
  const isCallersHome = caller !== undefined && existsSync(home) && statSync(home).uid === caller.uid;
  return isCallersHome ? { KUBECACHEDIR: join(listedHome(0) ?? '/root', '.kube/cache') } : {};
}

/**
 * Returns the words with which the user has started this program as root. There are none in a shell that sudo has
 * started, because its user stays root.
 */
export function sudoLauncher({ env, userId }: Session): string[] {
  const uid = Number(env['SUDO_UID']);
  const startsOurProgram = /(^|[\s/-])etcd[cu]tl(\.js)?(\s|$)/.test(env['SUDO_COMMAND'] ?? '');
  if (userId !== 0 || !uid || !startsOurProgram) return [];
  // The caller's home, and with it the caller's contexts and kubeconfig, are found again only with -E.
  const keepsHome = env['HOME'] !== undefined && env['HOME'] === (env['SUDO_HOME'] ?? listedHome(uid));
  return keepsHome ? ['sudo', '-E'] : ['sudo'];
}
