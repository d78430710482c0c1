import { type Warning, warning } from '../advice/message.ts';
import { checkLimit, inputLimits } from '../input/limits.ts';
import { builtins } from '../builtins.ts';
import { workError } from '../text/text-error.ts';
import { discardTree, moveIntoPlace } from './directories.ts';
import { isModeRefused } from './file-errors.ts';
import type { FileSystem } from './files.ts';
import { readFully, writeFully } from './read-write.ts';
import { utf8Decode, utf8Encode } from '../text/utf8.ts';

/** Reads a whole small file. @throws FileError, InputLimitError */
export function readText(files: FileSystem, path: string): string {
  return utf8Decode(readBytes(files, path));
}

/** Reads a whole small file. @throws FileError, InputLimitError */
export function readBytes(files: FileSystem, path: string): Uint8Array {
  using file = files.open(path, 'read');
  const size = file.size();
  checkLimit(size, inputLimits.configFile, path);
  const bytes = new Uint8Array(size);
  return bytes.subarray(0, readFully(file, bytes, 0));
}

/**
 * Replaces a file atomically, so that it is always complete, even if several processes write it. Keeps the old content
 * on failure. Only the file's owner can read it.
 * @param isDurable false if the previous content is good enough after a power loss
 * @throws FileError
 */
export function replacePrivateText(files: FileSystem, path: string, text: string, isDurable = true): void {
  const partial = `${path}.${builtins.crypto.randomUUID()}`;
  try {
    writePrivateText(files, partial, text);
    if (isDurable) moveIntoPlace(files, partial, path);
    else files.rename(partial, path);
  } catch (error) {
    discardTree(files, partial);
    throw workError(error);
  }
}

/** Replaces the content of a file durably and lets only its owner read it, if the file system allows. @throws FileError */
export function writePrivateText(files: FileSystem, path: string, text: string): void {
  using file = files.open(path, 'replace');
  // An existing file keeps its mode when it is opened, so set it explicitly.
  restrictMode(files, path, 0o600);
  writeFully(file, utf8Encode(text), 0);
  file.fsync();
}

/** Sets a mode unless the file system refuses it. For a secret, the caller has to show `exposureWarnings`. @throws FileError */
export function restrictMode(files: FileSystem, path: string, mode: number): void {
  try {
    files.chmod(path, mode);
  } catch (error) {
    if (!isModeRefused(error)) throw error;
  }
}

/** Returns a warning if a file that we have created as private is not private. A share may ignore modes without an error. */
export function exposureWarnings(files: FileSystem, path: string): Warning[] {
  // Windows has access control lists instead of modes.
  const mode = process.platform === 'win32' ? 0 : (files.stat(path)?.mode ?? 0);
  if ((mode & 0o044) === 0) return [];
  return [
    warning`other users may be able to read the secrets in ${path}: its file system keeps the mode ${mode.toString(8)}`,
  ];
}
