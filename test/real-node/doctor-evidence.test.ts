/** The evidence that only a real node has: its sockets, its unit's state and the files of a stopped member. */
import { expect, it } from 'vitest';
import { BUILDS, describeOnNode, GO_ETCDCTL } from '../support/real-node/index.ts';

describeOnNode("the evidence about Debian's etcd", { kind: 'systemd' }, (node) => {
  const go = GO_ETCDCTL.systemd;
  async function doctor() {
    const { code, out } = await node.run(
      'etcdctl --local doctor --skip=disk,load --command-timeout=2s --write-out=json',
    );
    const { checks, evidence }: { checks: { level: string; code: string }[]; evidence: object[] } = JSON.parse(out);
    return {
      code,
      failures: [...new Set(checks.flatMap((each) => (each.level === 'fail' ? each.code : [])))],
      ...evidence[0],
    };
  }

  it.each(BUILDS)(
    'doctor of the build %s fails for a failed unit while another etcd answers at its ports, and names that process',
    async (build) => {
      await node.install(build);
      await node.until(`${go} put key value`);
      expect(await doctor()).toMatchObject({
        code: 0,
        ports: expect.arrayContaining([expect.objectContaining({ port: 2379, holder: 'member' })]),
      });
      await node.must(
        'systemctl stop etcd; setsid /usr/bin/etcd --data-dir=/var/tmp/other >/dev/null 2>&1 </dev/null & echo $! >/run/other.pid',
      );
      await node.until(`${go} endpoint health`);
      expect((await node.run('systemctl start etcd')).code).not.toBe(0);
      const pid = Number(await node.must('cat /run/other.pid'));
      expect(await doctor()).toMatchObject({
        code: 1,
        failures: ['port-in-use'],
        state: 'down',
        ports: expect.arrayContaining([expect.objectContaining({ port: 2379, holder: 'other', pid })]),
      });
      await node.must(`kill ${pid}`);
      await node.until('systemctl reset-failed etcd; systemctl start etcd');
    },
  );

  it("doctor shows the alarm in a stopped member's database, and the files that fill its directory", async () => {
    await node.must('echo ETCD_QUOTA_BACKEND_BYTES=1000 >>/etc/default/etcd; systemctl restart etcd');
    await node.until(`${go} put key value || true; ${go} alarm list | grep NOSPACE`);
    await node.must(
      'systemctl stop etcd; cd /var/lib/etcd/default/member/snap; fallocate -l 1M tmp123456; fallocate -l 1M tmp654321',
    );
    expect(await doctor()).toMatchObject({
      last_end: { kind: 'planned', signal: 'SIGTERM' },
      data: { alarms: ['NOSPACE'], parts: expect.arrayContaining([{ path: 'member/snap/tmp*', size: 2 * 2 ** 20 }]) },
    });
  });
});
