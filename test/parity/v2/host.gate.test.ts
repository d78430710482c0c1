/** Old jobs on a host whose file names 3.3, with no variables, as under cron. */
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { findReleases } from '../../support/servers/binaries.ts';
import { describeReleases } from '../../support/servers/describe-etcd.ts';
import { NamespacedNode, whyNoNamespaces } from '../../support/host/node-namespaces.ts';
import { subject } from '../../support/processes/subject.ts';
import { eventually } from '../../support/until.ts';

const HEALTH = `
  "$0" cluster-health | tail -1
  "$0" member list | grep -c isLeader=true
  export ETCDCTL_API=3
  "$0" endpoint status | cut -d, -f5
  "$0" endpoint health 2>&1 >/dev/null | grep -c 'is healthy'
  "$0" endpoint health 2>/dev/null; echo $?`;

const BACKUP = `set -e
  cd "$(mktemp -d -p /var/lib)"
  "$0" --version
  "$0" backup --data-dir /var/lib/etcd --backup-dir .
  ETCDCTL_API=3 "$0" snapshot save snapshot.db
  find . -type f | sort`;

describeReleases(findReleases(process.env, ['3.3']), 'a host that replaces etcdctl', (release) => {
  it("a health script and a backup job decide as with Go's etcdctl, and a sandbox gets v3", async ({ skip }) => {
    const reason = whyNoNamespaces();
    skip(reason !== undefined, reason);
    const node = await NamespacedNode.start({ '/etc/etcdctl-replaces': '3.3\n' });
    const job = (program: string, script: string) =>
      node.run(['env', '-i', `PATH=${dirname(process.execPath)}:/usr/bin:/bin`, 'sh', '-c', script, program]);
    const expectSame = async (script: string, wanted: string): Promise<void> => {
      const { code, out } = await job(release.etcdctl, script);
      expect(out).toContain(wanted);
      expect(await job(subject('etcdctl'), script)).toMatchObject({ code, out });
    };

    await expectSame('"$0" cluster-health', 'unhealthy');
    await node.serve([release.etcd, '--data-dir=/var/lib/etcd', '--quota-backend-bytes=100000']);
    await eventually(async () => (await job(release.etcdctl, '"$0" cluster-health')).code === 0);
    await expectSame(HEALTH, 'cluster is healthy\n1\n true\n1\n0\n');
    await expectSame(BACKUP, '.wal\n./snapshot.db');

    await job(release.etcdctl, 'head -c 200000 /dev/zero | ETCDCTL_API=3 "$0" put large');
    await expectSame(HEALTH, 'cluster is unavailable\n1\n true\n1\n0\n');
    const ours = (script: string) => job(subject('etcdctl'), script);
    expect(await ours('"$0" endpoint health')).toMatchObject({ code: 0, err: expect.stringContaining('NOSPACE') });
    expect(await ours('"$0" endpoint health --exit-codes')).toMatchObject({ code: 14 });
    expect(await ours('ETCDCTL_REPLACES= "$0" endpoint health')).toMatchObject({ code: 1 });
    expect(await ours(`"$0" sandbox -- sh -c '"$0" put a b; "$0" get a' "$0"`)).toMatchObject({
      code: 0,
      out: 'OK\na\nb\n',
    });
  });
});
