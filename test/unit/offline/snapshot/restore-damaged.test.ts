// @also mutation
import { expect, it } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import { restoreMember } from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { encodeKeyValue } from '../../../support/offline/history.ts';
import { MEMBERS, snapshotOf } from './sample-members.ts';
import { revisionKey } from './sample-snapshot.ts';

const machine = {
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
  isLogInUse: () => false,
  freeBytes: () => 1e12,
};

/** Restores a sound snapshot, and returns a function that replaces the result by a snapshot with this content. */
async function replacing(content: object) {
  const files = new MemoryFiles();
  files.put('/sound.db', snapshotOf(MEMBERS));
  files.put('/other.db', snapshotOf(MEMBERS, content));
  const options = { name: 'm1', dataDir: '/out/data', files, machine };
  await restoreMember({ ...options, source: '/sound.db' });
  return { files, replace: () => restoreMember({ ...options, source: '/other.db', replace: true }) };
}

it.each([
  ['a record', { key: { [revisionKey(2)]: 'no protobuf' } }, 'revision 2_0: cannot be decoded'],
  ['a lease', { lease: { short: '' } }, 'a lease id of 5 bytes'],
])('restore --replace moves nothing for a snapshot with %s that cannot be decoded', async (_, damage, problem) => {
  const { files, replace } = await replacing(damage);
  const database = files.bytes('/out/data/member/snap/db');
  await expect(replace()).rejects.toThrow(problem);
  expect([files.bytes('/out/data/member/snap/db'), files.list('/out')]).toEqual([database, ['data']]);
});

it('restore --replace takes a snapshot with a key whose lease is missing, which etcd serves', async () => {
  const record = encodeKeyValue({ key: 'a', created: 2n, main: 2n, version: 1n, lease: 99n });
  const { replace } = await replacing({ key: { [revisionKey(2)]: record } });
  await expect(replace()).resolves.toHaveProperty('movedAside.dataDir');
});
