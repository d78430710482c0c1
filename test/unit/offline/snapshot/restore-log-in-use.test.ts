// @also mutation
import { expect, it } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import { restoreMember } from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MEMBERS, snapshotOf } from './sample-members.ts';

const machine = {
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
  isLogInUse: () => false,
  freeBytes: () => 1e12,
};

it.each([
  ['from the start', 0],
  ['since the copy began', 1],
])('restore --replace keeps the log on which a member with another data directory has run %s', async (_, checks) => {
  const files = new MemoryFiles();
  files.put('/snap.db', snapshotOf(MEMBERS));
  const options = { source: '/snap.db', name: 'm1', walDir: '/out/wal', files, machine };
  await restoreMember({ ...options, dataDir: '/out/first' });
  const segment = `/out/wal/${files.list('/out/wal')[0]}`;
  const names = files.list('/out');
  let passed = 0;
  const used = { ...machine, isLogInUse: (path: string) => path === segment && passed++ >= checks };
  await expect(
    restoreMember({ ...options, dataDir: '/out/second', replace: true, machine: used }),
  ).rejects.toMatchObject({
    reason: 'etcd-runs',
    message: 'etcd runs on wal-dir "/out/wal"',
  });
  expect(files.list('/out')).toEqual(names);
  expect(files.calls).not.toContain(`remove ${segment}`);
});
