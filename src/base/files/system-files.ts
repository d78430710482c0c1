/** What every command needs of real files: Go's texts for errors, and a look at a path. `node-files.ts` has the rest. */
import fs from 'node:fs';
import { builtins } from '../builtins.ts';
import { hasRawBytes, rawTextBytes } from '../text/raw-text.ts';
import { onRelease, type Releasable } from '../release.ts';
import { codeOf, isError } from '../text/text-error.ts';
import { FileError, statIfPermitted } from './file-errors.ts';
import type { FileInfo, FileSystem } from './files.ts';

/** Go's messages for system errors, where they differ from libuv's. */
const GO_REASONS: Record<string, string> = {
  EEXIST: 'file exists',
  EIO: 'input/output error',
  EISDIR: 'is a directory',
  ENOTDIR: 'not a directory',
  ENOTEMPTY: 'directory not empty',
  EINVAL: 'invalid argument',
  EBADF: 'bad file descriptor',
  EFBIG: 'file too large',
  EMFILE: 'too many open files',
  EROFS: 'read-only file system',
  EXDEV: 'invalid cross-device link',
  ELOOP: 'too many levels of symbolic links',
};

/** Converts a system error from Node to a FileError. Throws any other error unchanged. */
export function fileError(operation: string, path: string, cause: unknown): FileError {
  if (!isError(cause) || !isSystemError(cause)) throw cause;
  const { code, errno, message } = cause;
  const reason = GO_REASONS[code] ?? builtins.util.getSystemErrorMap().get(errno)?.[1] ?? message;
  return new FileError(operation, path, code, reason, { cause });
}

function isSystemError(error: Error): error is Error & { code: string; errno: number } {
  return codeOf(error) !== undefined && 'errno' in error && typeof error.errno === 'number';
}

/** Converts a path for node:fs, so that the bytes of a name that is not valid UTF-8 reach the system unchanged. */
export const systemPath = (path: string): string | Buffer =>
  hasRawBytes(path) ? Buffer.from(rawTextBytes(path)) : path;

/** Gives a descriptor to `using`. */
export const closing = (fd: number): Releasable => onRelease(() => fs.closeSync(fd));

function kindOf(stats: fs.Stats): FileInfo['kind'] {
  if (stats.isFile()) return 'file';
  return stats.isDirectory() ? 'directory' : 'other';
}

function statOf(path: string): FileInfo | undefined {
  try {
    const stats = fs.statSync(systemPath(path), { throwIfNoEntry: false });
    if (!stats) return undefined;
    const { size, mode, uid, gid, nlink } = stats;
    return { kind: kindOf(stats), size, mode: mode & 0o777, uid, gid, links: nlink };
  } catch (error) {
    throw fileError('stat', path, error);
  }
}

/** The part of `nodeFiles` that every command needs. */
export const statFiles: Pick<FileSystem, 'stat'> = { stat: statOf };

/** Use this instead of `existsSync`: see `statIfPermitted`. @throws FileError */
export const isPresent = (path: string): boolean => statIfPermitted(statFiles, path) !== undefined;
