import fs from 'node:fs';
import { fileError } from './node-files.ts';

/** Flags of libuv that Node does not export. */
const UV_FS_O_EXLOCK = 0x1000_0000;
const UV_FS_O_TEMPORARY = 0x40;

/**
 * Opens a file on Windows without sharing it, which fails while any process has it open. The standalone build replaces
 * this file, because Bun ignores the flags.
 * @param isTemporary creates the file, and deletes it when it is closed, also if the process is killed
 * @returns the function that closes it
 */
export function openUnshared(path: string, isTemporary: boolean): (() => void) | 'busy' | 'failed' {
  try {
    const fd = fs.openSync(path, UV_FS_O_EXLOCK | (isTemporary ? fs.constants.O_CREAT | UV_FS_O_TEMPORARY : 0));
    return () => fs.closeSync(fd);
  } catch (error) {
    return fileError('open', path, error).code === 'EBUSY' ? 'busy' : 'failed';
  }
}
