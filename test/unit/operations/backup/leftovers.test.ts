import { existsSync } from 'node:fs';
import { expect } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { localDisk } from '../../../../src/operations/backup/disk.ts';
import { BackupError } from '../../../../src/operations/backup/index.ts';
import { lockPartFile, removeLeftovers, withLeftovers } from '../../../../src/operations/backup/leftovers.ts';
import { useScratch } from '../../../support/offline/scratch.ts';
import { itWith } from '../../../support/skipped.ts';

const scratch = useScratch();

itWith('flock')(
  "a run removes the partial file of a run that has ended, and names a running save's file if the disk is full",
  () => {
    const [ended, running, foreign] = ['abc-1', 'abc-2', 'def-3'].map((name) =>
      scratch.put(`etcd-${name}.db.part`, 'data'),
    );
    using _lock = lockPartFile(running!);
    const folder = { files: nodeFiles, disk: localDisk, directory: scratch.directory, clusterId: 'abc' };
    const left = removeLeftovers(folder, Date.now());
    expect([ended, running, foreign].map((path) => existsSync(path!))).toEqual([false, true, true]);
    const error = withLeftovers(new BackupError('no-space', 'too little space'), left);
    expect(error).toMatchObject({ details: [{ text: expect.stringContaining(running!) }] });
  },
);
