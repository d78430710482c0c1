import { readlinkSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { attempt } from '../attempt.ts';
import { nodeFiles } from './node-files.ts';

/** Linux follows no more links than this. */
const MAX_LINKS = 40;
const SYSTEM_FOLDER = /^\/(?:proc|dev(?!\/shm(?:\/|$)))(?:\/|$)/;

/**
 * Whether a path is a device, a pipe, or a link that leads through /dev or /proc. Such a link, like /dev/stdout, may
 * end at a regular file.
 */
export function leadsToDevice(path: string, links = 0): boolean {
  if (attempt(() => nodeFiles.stat(path))?.kind === 'other') return true;
  const folder = attempt(() => realpathSync(dirname(path))) ?? '';
  const target = attempt(() => readlinkSync(path));
  if (SYSTEM_FOLDER.test(folder)) return target !== undefined || links > 0;
  return target !== undefined && links < MAX_LINKS && leadsToDevice(resolve(folder, target), links + 1);
}
