/** A restore on a wiped host, on which etcd has created an empty database before its start has failed. */
import { expect, it } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import { restoreMember } from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MEMBERS, snapshotOf } from './sample-members.ts';
import { databaseBytes, SAMPLE } from './sample-snapshot.ts';

const EMPTY = { key: {}, meta: {}, members: {} };

function restoreOver(content: Parameters<typeof databaseBytes>[0], ...names: string[]) {
  const files = new MemoryFiles();
  files.put('/snap.db', snapshotOf(MEMBERS));
  files.put('/data/member/snap/db', databaseBytes(content));
  for (const name of names) files.put(`/data/member/snap/${name}`, Buffer.from('old'));
  const machine = {
    lock: async () => ({ held: true, ...onRelease(() => undefined) }),
    isLogInUse: () => false,
    freeBytes: () => 1e12,
  };
  const options = { source: '/snap.db', dataDir: '/data', name: 'm1', replace: true, now: new Date(0) };
  return restoreMember({ ...options, files, machine });
}

it('restore --replace needs no --wal-dir for an empty database without a log', async () => {
  expect((await restoreOver(EMPTY)).warnings).toEqual([]);
});

it.each([
  ['keys', () => restoreOver({ ...EMPTY, key: SAMPLE['key']! })],
  ['members', () => restoreOver({ ...EMPTY, members: MEMBERS })],
  ['a .snap file beside it', () => restoreOver(EMPTY, '0000000000000002-0000000000000009.snap')],
])('restore --replace still asks for the log of a database that has %s', async (_, restore) => {
  await expect(restore()).rejects.toThrow('has no write-ahead log');
});
