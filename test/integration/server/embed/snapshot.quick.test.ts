import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startCluster, startMember } from '../../../../src/embed/index.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

describeEtcd('the snapshot of a test cluster', ({ etcdctl, etcdutl = etcdctl }) => {
  it('etcdutl restores the snapshot of a test cluster, and a member started from the result has its keys', async () => {
    const directory = temporaryFolder('embedded-snapshot-');
    const [snapshot, dataDir] = [join(directory, 'snap.db'), join(directory, 'restored')];
    await using cluster = await startCluster({ size: 3, listen: false, data: { greeting: 'hello' } });
    writeFileSync(snapshot, await cluster.snapshot());
    // etcdutl fails if the digest is wrong.
    execFileSync(etcdutl, ['snapshot', 'restore', snapshot, '--data-dir', dataDir], {
      env: { ETCDCTL_API: '3' },
      stdio: 'pipe',
    });
    await using member = await startMember({ listen: false, data: join(dataDir, 'member/snap/db') });
    expect(await member.dump()).toEqual({ greeting: 'hello' });
  });
});
