/** etcd stops if its disk is full, so a snapshot has to leave room on the volume that it goes to. */
import { join } from 'node:path';
import { reserveOf } from '../../base/files/temporary-space.ts';
import { attempt, type FileSystem, formatSize, hint } from '../../base/index.ts';
import type { Disk } from './disk.ts';
import { BackupError } from './errors.ts';

/** etcd allocates this much for each file of its log, so a volume with less other data has no member. */
const LOG_FILE_BYTES = 64e6;
/** A larger volume can always spare the reserve. If it compresses files, their sizes also say little about its use. */
const SMALL_VOLUME_BYTES = 2 ** 32;

interface Place {
  readonly files: FileSystem;
  readonly disk: Disk;
  readonly directory: string;
  /** The space that must remain free beyond etcd's reserve, as a multiple of the snapshot's size. */
  readonly minFree: number;
}

/**
 * @param size the size of the snapshot's file, as far as it is known
 * @param writtenBytes the part of that size which is on the disk already
 * @throws BackupError `no-space`
 */
export function requireReserve({ files, disk, directory, minFree }: Place, size: number, writtenBytes: number): void {
  const { freeBytes, totalBytes } = disk.volumeOf(directory);
  // A user may be allowed to write into a directory without being allowed to list it.
  const names = totalBytes <= SMALL_VOLUME_BYTES ? attempt(() => files.list(directory)) : undefined;
  const backupBytes = names?.reduce((sum, name) => sum + sizeOf(files, join(directory, name)), 0);
  const hasOnlyBackups = backupBytes !== undefined && totalBytes - freeBytes - backupBytes < LOG_FILE_BYTES;
  const needed = (hasOnlyBackups ? 0 : reserveOf(totalBytes)) + minFree * size;
  const left = freeBytes - (size - writtenBytes);
  if (left >= needed) return;
  throw new BackupError('no-space', `${directory} has too little space: nothing was saved`, {
    details: [
      `${formatSize(Math.max(0, left))} would be left after ${formatSize(size)} of the snapshot, and ${formatSize(needed)} must stay free`,
      hint`free some space, because etcd stops if its disk is full. To save anyway, give --min-free=0x`,
    ],
  });
}

const sizeOf = (files: FileSystem, path: string): number => attempt(() => files.stat(path)?.size) ?? 0;
