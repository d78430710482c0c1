import { statSync } from 'node:fs';
import { type Volume, volumeOf } from '../../base/files/volume.ts';
import { systemPath } from '../../base/index.ts';

/** The disk operations that a backup needs and that `FileSystem` does not offer. */
export interface Disk {
  volumeOf(directory: string): Pick<Volume, 'freeBytes' | 'totalBytes'>;
  /** The time of the last write in milliseconds since 1970; undefined if the file does not exist. */
  modifiedMs(path: string): number | undefined;
}

export const localDisk: Disk = {
  volumeOf,
  modifiedMs: (path) => statSync(systemPath(path), { throwIfNoEntry: false })?.mtimeMs,
};
