import fs from 'node:fs';
import { fileError } from './system-files.ts';

/** Flags of libuv that Node does not export. */
const UV_FS_O_EXLOCK = 0x1000_0000;
const UV_FS_O_TEMPORARY = 0x40;

/**
 * Opens a file on Windows without sharing it, which fails while any process has it open. The standalone build replaces
 * this module, because Bun ignores the flags.
 * @param isTemporary whether to create the file and delete it on close, even if the process is killed
 * @returns a function that closes the file
 */
export function openUnshared(path: string, isTemporary: boolean): (() => void) | 'busy' | 'failed' {
  try {
    const fd = fs.openSync(path, UV_FS_O_EXLOCK | (isTemporary ? fs.constants.O_CREAT | UV_FS_O_TEMPORARY : 0));
    return () => fs.closeSync(fd);
  } catch (error) {
    return fileError('open', path, error).code === 'EBUSY' ? 'busy' : 'failed';
  }
}
