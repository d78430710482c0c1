import { lstatSync, readdirSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import {
  attempt,
  decodeSavedText,
  FileError,
  fileError,
  inputLimits,
  messageOf,
  readLimitedFile,
  TextError,
} from '../../../base/index.ts';
import { isRoot } from '../../../base/process/as-user.ts';
import { checkAs, type Controller } from './open-as.ts';
import { userWithId } from './users.ts';

/** The maximum number of symbolic links that Linux follows in one path. */
const MAX_LINKS = 40;
const MAX_PATH_LENGTH = 4095;

/**
 * Returns the path at which this process finds a file of a node. Absolute symbolic links stay below the root, as they
 * do for the node's own processes.
 * @param root the directory that stands for the node's `/`; empty for this machine's
 * @throws {RightsError} as `resolveLinks`
 */
export function below(root: string, path: string): string {
  const resolved = resolveLinks(root, path);
  return root === '' ? path : join(root, resolved);
}

/**
 * Resolves all symbolic links in a path below a root directory.
 * @throws {RightsError} if this process is root and an unprivileged user's link points to a file that this user cannot
 * read
 */
export function resolveLinks(root: string, path: string): string {
  const linkOwners: Controller[] = [];
  const resolved = followLinks(
    path,
    (inner) => {
      const source = join(root, inner);
      const target = linkTarget(source);
      const uid = target !== undefined && isRoot() ? ifPresent(source, () => lstatSync(source).uid) : undefined;
      if (uid) linkOwners.push({ user: userWithId(root, uid), source });
      return target;
    },
    join(root, path),
  );
  for (const owner of linkOwners) checkAs(owner, root, resolved);
  return resolved;
}

/**
 * Resolves the symbolic links in a path, one part after the other.
 * @param targetOf returns the target of the link at a path, or undefined if that path is no link
 * @param shown the path for the error message
 */
export function followLinks(
  path: string,
  targetOf: (path: string) => string | undefined,
  shown: string = path,
): string {
  if (path.length > MAX_PATH_LENGTH) throw new FileError('open', shown, 'ENAMETOOLONG', 'file name too long');
  const parts = path.split('/');
  let resolved = '/';
  let links = 0;
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const next = posix.join(resolved, part);
    const target = next === '/' ? undefined : targetOf(next);
    if (target === undefined) resolved = next;
    else if (++links > MAX_LINKS) throw new FileError('open', shown, 'ELOOP', 'too many symbolic links');
    else {
      parts.unshift(...target.split('/'));
      if (target.startsWith('/')) resolved = '/';
    }
  }
  return resolved;
}

export const isWithin = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(`${folder.replace(/\/$/, '')}/`);

export const linkTarget = (path: string): string | undefined => attempt(() => readlinkSync(path));

/** Returns undefined if the file does not exist. @throws {FileError} for any other failure */
function ifPresent<T>(path: string, use: () => T): T | undefined {
  try {
    return use();
  } catch (cause) {
    const error = fileError('open', path, cause);
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
    throw error;
  }
}

export const statOf = (path: string): Stats | undefined => ifPresent(path, () => statSync(path));

export const exists = (path: string): boolean => statOf(path) !== undefined;

/** False also if the file is out of reach. */
export const hasFile = (root: string, path: string): boolean => attempt(() => exists(below(root, path))) === true;

/** Identifies a file on this machine. Undefined if it is missing or out of reach. */
export function inodeOf(path: string): string | undefined {
  const stats = attempt(() => statSync(path, { bigint: true }));
  return stats && `${stats.dev}:${stats.ino}`;
}

export const isSameFile = (a: string, b: string): boolean => (inodeOf(a) ?? a) === (inodeOf(b) ?? b);

/** Returns the sorted names in a folder; none if it does not exist. */
export const namesIn = (folder: string): string[] => ifPresent(folder, () => readdirSync(folder).sort()) ?? [];

export function readBytes(path: string): Buffer {
  try {
    return readLimitedFile(path, inputLimits.configFile);
  } catch (error) {
    throw fileError('open', path, error);
  }
}

/** Reads a text file, with line feeds as line ends. */
export const readLines = (path: string): string => linesOf(readBytes(path), path);

export function linesOf(bytes: Buffer, path: string): string {
  try {
    return decodeSavedText(bytes).replaceAll(/\r\n?/g, '\n');
  } catch (cause) {
    // Decode the file as UTF-8 without rejecting invalid bytes. etcd's settings are ASCII, but comments may be in any
    // encoding.
    if (!bytes.includes(0)) return bytes.toString().replaceAll(/\r\n?/g, '\n');
    throw new TextError(`read ${path}: ${messageOf(cause)}`, { cause });
  }
}

export { isDeniedFile as isDenied } from '../../../base/index.ts';
