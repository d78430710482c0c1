import { expect, it, vi } from 'vitest';
import { thisMachine } from '../../../../src/offline/snapshot/restore/machine.ts';
import { localDisk } from '../../../../src/operations/backup/disk.ts';

const statfsSync = vi.hoisted(() => vi.fn());
vi.mock('node:fs', async (original) => ({ ...(await original<object>()), statfsSync }));

it.each([
  ['a disk', { frsize: 4096, blocks: 10, bavail: 2 }, 8192],
  ['a full disk', { frsize: 4096, blocks: 10, bavail: 0 }, 0],
  ['a file system without a size', { frsize: 4096, blocks: 0, bavail: 0 }, Infinity],
  ['a system that reports no frsize', { bsize: 4096, blocks: 10, bavail: 2 }, 8192],
  ['virtiofs', { bsize: 1_048_576, frsize: 4096, blocks: 10, bavail: 2 }, 8192],
])('a restore and a backup find the same room on %s', (_, stats, freeBytes) => {
  statfsSync.mockReturnValue(stats);
  expect([thisMachine.freeBytes('/'), localDisk.volumeOf('/').freeBytes]).toEqual([freeBytes, freeBytes]);
});
