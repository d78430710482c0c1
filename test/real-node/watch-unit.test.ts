/** The script and the unit of the guide to `watch`, under the real systemd. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { BUILDS, describeOnNode, GO_ETCDCTL } from '../support/real-node/index.ts';

const guide = readFileSync('docs/guides/watch.md', 'utf8');
const APP = `[Service]
ExecStart=sleep infinity
ExecReload=sh -c 'wc -l </etc/app.conf >>/run/reloads'
`;

describeOnNode("the guide's unit", { kind: 'systemd' }, (node) => {
  const etcdctl = GO_ETCDCTL.systemd;

  it.each(BUILDS)(
    'reloads a service once for each burst, also after a compaction and a restart (%s build)',
    async (build) => {
      await node.install(build);
      for (const [, path, content] of guide.matchAll(/^This \w+, `(\S+)`.*?^```\w+\n(.*?)^```/gms))
        await node.write(path!, content!);
      await node.write('/etc/systemd/system/app.service', APP);
      await node.until(`${etcdctl} del /app/ --prefix`);
      await node.must(`for key in $(seq 50); do ${etcdctl} put /app/$key secret; done
      : >/run/reloads; systemctl daemon-reload; systemctl start app; systemctl enable --now sync-app`);
      await node.until('grep -x 50 /run/reloads');
      await node.must(`${etcdctl} del /app/ --prefix`);
      await node.until('grep -x 0 /run/reloads');
      await node.must(`${etcdctl} put /other 1
      ${etcdctl} compaction "$(${etcdctl} put /other 2 -w fields | sed -n 's/"Revision" : //p')"
      systemctl restart etcd; ${etcdctl} put /app/1 secret`);
      await node.until('grep -x 1 /run/reloads');

      expect(await node.must('cat /run/reloads')).toBe('50\n0\n1\n');
      expect(await node.must('systemctl show sync-app --property=NRestarts')).toBe('NRestarts=0\n');
      expect(await node.must('systemctl stop sync-app; journalctl -u sync-app')).not.toContain('secret');
    },
  );
});
