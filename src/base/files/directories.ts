/** Creates, moves, removes and finds the entries of directories. */
import { basename, dirname, join, resolve } from 'node:path';
import { onRelease } from '../release.ts';

import { FileError, ifReadable } from './file-errors.ts';
import type { FileSystem } from './files.ts';

/** Creates a directory and its missing parents durably. Returns the topmost directory created, if any. */
export function makeDirectoriesDurably(files: FileSystem, path: string): string | undefined {
  const topmost = files.makeDirectories(path);
  if (topmost === undefined) return undefined;
  try {
    for (let made = resolve(path); made.length >= resolve(topmost).length; made = dirname(made)) {
      files.syncDirectory(dirname(made));
    }
  } catch (error) {
    discardTree(files, topmost);
    throw error;
  }
  return topmost;
}

/** Gives a complete and synced file or directory its final name, durably. @throws FileError */
export function moveIntoPlace(files: FileSystem, from: string, to: string): void {
  files.rename(from, to);
  files.syncDirectory(dirname(to));
}

/** Removes a file without waiting until its blocks are free, which can take seconds. @throws FileError */
export function removeLargeFile(files: FileSystem, path: string): void {
  const free = files.retain?.(path);
  using _blocks = free && onRelease(free);
  files.removeTree(path);
}

/**
 * Removes the files that a failed operation has left. If the removal throws a FileError, that error is ignored, so that
 * the caller can report the operation's own error.
 */
export function discardTree(files: FileSystem, path: string): void {
  try {
    files.removeTree(path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}

/**
 * Lists the files `<path>.<unique>.part`, to which other runs of a command have written their output. Returns no files
 * if the directory cannot be read.
 * @param unique matches the random part of the names
 */
export function partFilesOf(files: FileSystem, path: string, unique: RegExp): string[] {
  const [directory, prefix] = [dirname(path), `${basename(path)}.`];
  return (ifReadable(() => files.list(directory)) ?? [])
    .filter((name) => name.startsWith(prefix) && name.endsWith('.part'))
    .filter((name) => unique.test(name.slice(prefix.length, -'.part'.length)))
    .map((name) => join(directory, name));
}

/**
 * Whether a path is `directory` or below it, also through symbolic links and bind mounts. The path need not exist. Inodes
 * are compared, because Bun's `realpath` needs /proc, which a rescue system may lack.
 */
export function isInside(files: FileSystem, path: string, directory: string): boolean {
  const wanted = files.inodeOf?.(directory);
  if (wanted === undefined) return false;
  let at = path;
  while (files.inodeOf?.(at) === undefined && resolve(at) !== resolve(at, '..')) at = resolve(at, '..');
  // Not `join`, which would resolve `..` without following symbolic links.
  for (let below: string | undefined; ; at += '/..') {
    const inode = files.inodeOf?.(at);
    if (inode === wanted || inode === below) return inode === wanted;
    below = inode;
  }
}
