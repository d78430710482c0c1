import { closeSync, constants, fstatSync, lstatSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { FileError, fileError } from '../../../base/index.ts';
import { asUser } from '../../../base/process/as-user.ts';
import { type NodeUser, userText } from './users.ts';

/** An unprivileged user who can influence which file this process opens as root. */
export interface Controller {
  readonly user: NodeUser;
  /** The process, settings file or symbolic link through which the user can choose the file that is opened. */
  readonly source: string;
}

/**
 * Thrown when this process runs as root, an unprivileged user has chosen the path, and that user has no permission for
 * the file.
 */
export class RightsError extends FileError {
  constructor(path: string, { user, source }: Controller) {
    super(
      'open',
      path,
      'ERIGHTS',
      `${userText(user)} controls ${source}, and that user has no permission for this file`,
    );
  }
}

/**
 * Opens a file with the permissions of the unprivileged user `controller`, and returns its descriptor.
 * @param base the directory that stands for `/`. The user need not be able to reach it.
 * @param path must not contain symbolic links
 * @throws {RightsError | FileError}
 */
export function openAs(controller: Controller, base: string, path: string, access = constants.O_RDONLY): number {
  // Refuse paths in /proc, because the kernel lets a process read its own entries there even after it has changed its
  // user.
  if (path.startsWith('/proc/')) throw new RightsError(join(base, path), controller);
  const flags = access | constants.O_NONBLOCK | constants.O_NOFOLLOW;
  let folder: number | undefined;
  try {
    folder = base === '' ? undefined : openSync(base, constants.O_RDONLY | constants.O_NONBLOCK);
    // A container can mount a single file, which is then the base itself.
    if (folder !== undefined && path === '/')
      return asUser(controller.user, () => openSync(`/proc/self/fd/${folder}`, access | constants.O_NONBLOCK));
    const reached = folder === undefined ? path : `/proc/self/fd/${folder}${path}`;
    return asUser(controller.user, () => openSync(reached, flags));
  } catch (cause) {
    const error = fileError('open', join(base, path), cause);
    if (error.code !== 'EACCES') throw error;
    const own = openIfOwned(error.path, controller.user, flags);
    if (own === undefined) throw new RightsError(error.path, controller);
    return own;
  } finally {
    if (folder !== undefined) closeSync(folder);
  }
}

/**
 * Opens a file if the given user owns it, even in a folder that only root can enter. RKE2's hardened profile needs
 * this: etcd's user owns the certificates, but reaches them only through the pod's mounts.
 */
function openIfOwned(path: string, { uid }: NodeUser, flags: number): number | undefined {
  try {
    if (lstatSync(path).uid !== uid) return undefined;
    const descriptor = openSync(path, flags);
    // The file may have been replaced between the lstat and the open.
    if (fstatSync(descriptor).uid === uid) return descriptor;
    closeSync(descriptor);
  } catch {
    // Errors are hidden, so that the refusal does not reveal whether the file exists.
  }
  return undefined;
}

/** Like `openAs`, but only checks the rights. A file that is missing passes. */
export function checkAs(controller: Controller, base: string, path: string, access?: number): void {
  try {
    closeSync(openAs(controller, base, path, access));
  } catch (error) {
    // Opening a socket always fails with ENXIO. The kernel checks the permissions first, so ENXIO means that the user
    // has access.
    if (!(error instanceof FileError) || !['ENOENT', 'ENOTDIR', 'ENXIO'].includes(error.code)) throw error;
  }
}
