/** The only reader of statfs(2). */
import { statfsSync } from 'node:fs';

/** The numbers by which statfs(2) names these file systems. */
const TYPES = { tmpfs: 0x0102_1994, ramfs: 0x8584_58f6, overlay: 0x794c_7630 };

/** NFS, three versions of SMB, FUSE, 9P and Ceph. */
const SHARED_TYPES = [0x6969, 0x517b, 0xff53_4d42, 0xfe53_4d42, 0x6573_5546, 0x0102_1997, 0x00c3_6400];

export interface Volume {
  /** 0 for a file system without a size, such as a ramfs or some FUSE mounts. */
  readonly totalBytes: number;
  /** Without the blocks that are reserved for root. Infinity for a file system without a size, which is never full. */
  readonly freeBytes: number;
  readonly hasFreeInodes: boolean;
  /** Whether its files take memory instead of disk space. */
  readonly isMemory: boolean;
  /** Whether it is an overlayfs, the usual file system of a container's own files. */
  readonly isOverlay: boolean;
  /** Whether other hosts may have mounted it too. Only Linux tells that, so it is true elsewhere. */
  readonly isShared: boolean;
}

/** Describes the file system that holds a path. @throws the system's error */
export function volumeOf(path: string): Volume {
  const stats = statfsSync(path);
  // Blocks are counted in `frsize`, which is 256 times smaller than `bsize` on virtiofs. Without that field, the
  // free space would be NaN, and every backup would be refused.
  const blockBytes = stats.frsize || stats.bsize;
  return {
    totalBytes: stats.blocks * blockBytes,
    freeBytes: stats.blocks === 0 ? Infinity : stats.bavail * blockBytes,
    // Some file systems, such as btrfs, report 0 inodes in total.
    hasFreeInodes: stats.files === 0 || stats.ffree > 0,
    isMemory: stats.type === TYPES.tmpfs || stats.type === TYPES.ramfs,
    isOverlay: stats.type === TYPES.overlay,
    isShared: process.platform !== 'linux' || SHARED_TYPES.includes(stats.type),
  };
}
