/** The commands that read the past, on a kubeadm node with etcd 3.3 and a long history. The kubelet's probes judge them. */
import { beforeAll, expect, it } from 'vitest';
import { findRelease } from '../support/servers/binaries.ts';
import { describeOnNode, USER } from '../support/real-node/index.ts';
import { GO } from './paste.ts';

const REVISIONS = 100_000;
const PKI = '/etc/kubernetes/pki/etcd';
const KEY = '/registry/configmaps/default/precious';

/** Rewrites 20,000 keys outside of Kubernetes' prefix, with one put in each revision. */
const WRITER = `import { randomBytes } from 'node:crypto';
import { connect } from '/opt/package/bin/client.js';
const tls = { ca: '${PKI}/ca.crt', cert: '${PKI}/peer.crt', key: '${PKI}/peer.key' };
const etcd = await connect({ endpoints: 'https://127.0.0.1:2379', tls });
let written = 0;
await Promise.all(Array.from({ length: 100 }, async () => {
  while (written < ${REVISIONS}) await etcd.put('/jobs/' + (written++ % 20000), randomBytes(750).toString('hex'), { timeoutMs: 60000 });
}));
await etcd.close();`;

describeOnNode('a long history', { kind: 'kubeadm', etcd: findRelease('3.3') }, (node) => {
  const must = (script: string) => node.must(script, { user: USER });

  /** Returns how many probes of etcd and of the API server have had each result. */
  async function probes(): Promise<Record<string, number>> {
    const metrics = await node.until('kubectl get --raw /api/v1/nodes/control-plane-1/proxy/metrics/probes');
    const counts: Record<string, number> = {};
    for (const [, container, result, count] of metrics.matchAll(
      /^prober_probe_total\{container="(etcd|kube-apiserver)".*result="(\w+)"\} (\d+)$/gm,
    ))
      counts[`${container} ${result}`] = (counts[`${container} ${result}`] ?? 0) + Number(count);
    return counts;
  }

  let deletion: string;
  beforeAll(async () => {
    await node.install('standalone');
    await must('kubectl create configmap precious --from-literal=state=good');
    deletion = /"revision":(\d+)/.exec(await node.must(`${GO.kubeadm} del ${KEY} -w json`))![1]!;
    await node.write('/root/writer.mjs', WRITER);
    await node.must('node /root/writer.mjs');
    await node.until('kubectl get --raw /readyz');
  }, 480_000);

  it('no probe fails while the owner ranks the writes and undoes an old del', async () => {
    const before = await probes();
    const ranking = await node.run('sudo etcdctl --local top --by=writes', { user: USER });
    expect(ranking).toMatchObject({ code: 0, out: expect.stringMatching(new RegExp(`^${REVISIONS}\\b.*/jobs/`, 'm')) });
    const undone = await node.run(`sudo etcdctl --local rollback --undo-rev ${deletion} --yes`, { user: USER });
    expect(undone).toMatchObject({ code: 0, out: expect.stringContaining(`+ ${KEY}\n`) });
    expect(ranking.err + undone.err).not.toContain('Warning');
    expect(await node.until('kubectl get configmap precious -o jsonpath={.data.state}')).toBe('good');

    const after = await probes();
    const grown = Object.keys(after).filter((name) => after[name]! > (before[name] ?? 0));
    expect(grown.toSorted()).toEqual(['etcd successful', 'kube-apiserver successful']);
  });
});
