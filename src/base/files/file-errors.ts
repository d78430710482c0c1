/** The error of a file operation, and what it proves about the file. */
import { hint, type Message } from '../advice/message.ts';
import { detailsOf, ExplainedError } from '../explained-error.ts';
import { workError } from '../text/text-error.ts';

import type { FileInfo, FileSystem } from './files.ts';

function hintsFor(code: string, cause: unknown): readonly Message[] {
  if (code === 'ENOSPC') return [hint`free disk space, or choose another directory`];
  if (code !== 'EWOULDBLOCK') return detailsOf(cause);
  return [
    hint`stop that process, or wait longer with etcdutl's --timeout=DURATION; if the member is running, take a snapshot of it instead`,
  ];
}

/** A failed file operation, with a message in Go's form: `open nofile.db: no such file or directory`. */
export class FileError extends ExplainedError {
  override readonly name = 'FileError';
  /** The operation, such as `open`. */
  readonly operation: string;
  readonly path: string;
  /** The system error code, such as `ENOENT`. */
  readonly code: string;

  constructor(operation: string, path: string, code: string, reason: string, options?: ErrorOptions) {
    super(`${operation} ${path}: ${reason}`, { details: hintsFor(code, options?.cause), ...options });
    this.operation = operation;
    this.path = path;
    this.code = code;
  }
}

/** Whether an error proves that the path leads to no file. After any other error, the file may exist. */
export const isMissingFile = (error: unknown): boolean =>
  error instanceof FileError && ['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP'].includes(error.code);

export const isDeniedFile = (error: unknown): error is FileError =>
  error instanceof FileError && (error.code === 'EACCES' || error.code === 'EPERM');

/**
 * Looks for an optional file. A file in a folder that the user may not enter counts as missing, because `sudo -u` keeps
 * another user's HOME. Unlike `existsSync`, this does not take an I/O error for absence. @throws FileError
 */
export function statIfPermitted(files: Pick<FileSystem, 'stat'>, path: string): FileInfo | undefined {
  try {
    return files.stat(path);
  } catch (error) {
    if (isMissingFile(error) || isDeniedFile(error)) return undefined;
    throw error;
  }
}

/** Returns undefined if `read` fails with an expected FileError. The default must not decide whether a file exists. */
export function ifReadable<Result>(read: () => Result, isExpected = (_error: FileError) => true): Result | undefined {
  try {
    return read();
  } catch (thrown) {
    const error = workError(thrown);
    if (error instanceof FileError && isExpected(error)) return undefined;
    throw error;
  }
}

/** Whether chmod has failed because the file system does not let us choose modes, as on CIFS or FAT. An I/O error does not count. */
export const isModeRefused = (error: unknown): boolean =>
  error instanceof FileError && ['EPERM', 'EACCES', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EINVAL'].includes(error.code);
