// @also mutation
/** Every member that has first started with the default peer URL has the same ID. */
import { expect, it } from 'vitest';
import { onRelease } from '../../../../src/base/index.ts';
import { restore, restoreMember } from '../../../../src/offline/snapshot/index.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MEMBERS, snapshotOf } from './sample-members.ts';
import { contentOf } from './sample-snapshot.ts';

const DEFAULT_URL = 'http://localhost:2380';
const machine = {
  lock: async () => ({ held: true, ...onRelease(() => undefined) }),
  isLogInUse: () => false,
  freeBytes: () => 1e12,
};

/** Restores m2 into the directory of the member `occupant`, from a snapshot of the member `saved`. */
async function restoreOver(occupant: string, saved: string) {
  const files = new MemoryFiles();
  const common = { files, machine, source: '/in/snap.db' };
  const defaults = { ...common, initialClusterToken: 'etcd-cluster', initialAdvertisePeerUrls: [DEFAULT_URL] };
  files.put(common.source, snapshotOf(MEMBERS));
  files.makeDirectories('/out');
  for (const [dataDir, name] of Object.entries({ '/out/data': occupant, '/out/saved': saved }))
    await restore({ ...defaults, dataDir, name, initialCluster: `${name}=${DEFAULT_URL}` });
  files.put(common.source, snapshotOf(contentOf(files, '/out/saved/member/snap/db').members ?? {}));
  const peers = ['m1=http://192.0.2.11:2380', 'm2=http://192.0.2.12:2380', ...(saved === 'm1' ? [] : [`${saved}=`])];
  return restoreMember({ ...common, dataDir: '/out/data', name: 'm2', replace: true, peers });
}

it.each([
  ['m2', 'm1'],
  ['debian', 'm1'],
  ['default', 'default'],
])("the default ID does not make the directory of %s belong to the snapshot's member %s", async (occupant, saved) => {
  expect((await restoreOver(occupant, saved)).movedAside.dataDir).toContain('/out/data.old-');
});

it('a restore refuses a directory that has the default ID and the name of another member', async () => {
  await expect(restoreOver('m1', 'm1')).rejects.toThrow('belongs to member m1, not to m2');
});
