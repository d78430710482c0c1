// @also mutation
import { expect, it } from 'vitest';
import { isRestoreUnfinished } from '../../../../src/offline/snapshot/index.ts';
import { writePlaceholder } from '../../../../src/offline/snapshot/member-files/placeholder.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DATA, RestoreBench } from './restore-bench.ts';

it.each([`${DATA}/member/wal/1.wal`, '/logs/wal/1.wal'])(
  'a restore with --wal-dir keeps the file %s that a server creates while the restore runs',
  async (path) => {
    const bench = new RestoreBench();
    const theirs = Uint8Array.of(1, 2, 3);
    const onProgress = () => bench.files.put(path, theirs);
    await expect(bench.restore({ walDir: '/logs/wal', onProgress })).rejects.toThrow('etcd was started on');
    expect(bench.files.bytes(path)).toEqual(theirs);
  },
);

it("only the placeholder's own text marks an unfinished restore", () => {
  const files = new MemoryFiles();
  files.put('/old', Uint8Array.of(1));
  writePlaceholder(files, '/placeholder', '/old');
  files.put('/same-size', new Uint8Array(files.bytes('/placeholder').length));
  const paths = ['/placeholder', '/same-size', '/old', '/missing'];
  expect(paths.filter((path) => isRestoreUnfinished(files, path))).toEqual(['/placeholder']);
});
