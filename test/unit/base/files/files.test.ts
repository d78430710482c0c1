import { expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { moveIntoPlace } from '../../../../src/base/files/directories.ts';
import { FileError, type FileSystem, statIfPermitted } from '../../../../src/base/index.ts';

const failingStat = (code: string): FileSystem => ({
  ...nodeFiles,
  stat(path) {
    throw new FileError('stat', path, code, 'made up');
  },
});

it.each(['ENOENT', 'ENOTDIR', 'EACCES'])('an optional file counts as missing after the error %s', (code) => {
  expect(statIfPermitted(failingStat(code), '/file')).toBeUndefined();
});

it.each(['EIO', 'ESTALE', 'ENOTCONN'])('an optional file does not count as missing after the error %s', (code) => {
  expect(() => statIfPermitted(failingStat(code), '/file')).toThrow(FileError);
});

it('moveIntoPlace syncs the directory of the new name after the rename', () => {
  const calls: string[] = [];
  const files: FileSystem = {
    ...nodeFiles,
    rename: (from, to) => void calls.push(`rename ${from} ${to}`),
    syncDirectory: (path) => void calls.push(`sync ${path}`),
  };
  moveIntoPlace(files, '/old/db.part', '/new/db');
  expect(calls).toEqual(['rename /old/db.part /new/db', 'sync /new']);
});
