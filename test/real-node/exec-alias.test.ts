// @also real-node-1.16
/**
 * Pastes each command that an incident prints under an alias for `kubectl exec -it`, with the real kubectl and etcd 3.3.
 * A command has to work, or to fail without changing anything. The tests build on each other.
 */
import { beforeAll, expect, it } from 'vitest';
import { findRelease } from '../support/servers/binaries.ts';
import { printedCommands } from '../support/printed-commands.ts';
import { describeOnNode } from '../support/real-node/index.ts';
import { shellQuote } from '../support/processes/run.ts';
import { GO } from './paste.ts';

const PKI = '/etc/kubernetes/pki/etcd';
const FLAGS = `--key=${PKI}/peer.key --cert=${PKI}/peer.crt --cacert=${PKI}/ca.crt --endpoints=192.0.2.10:2379`;
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

const OUR_POD = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'tools', namespace: 'kube-system' },
  spec: {
    hostNetwork: true,
    nodeName: 'control-plane-1',
    containers: [
      {
        name: 'tools',
        image: 'localhost/tools:1',
        imagePullPolicy: 'Never',
        command: ['etcdctl', 'sandbox'],
        env: ['COMMAND', 'DIAL'].map((name) => ({ name: `ETCDCTL_${name}_TIMEOUT`, value: '60s' })),
        volumeMounts: [{ name: 'pki', mountPath: PKI }],
      },
    ],
    volumes: [{ name: 'pki', hostPath: { path: PKI } }],
  },
};

describeOnNode('the kubectl exec -it alias', { kind: 'kubeadm', etcd: findRelease('3.3') }, (node) => {
  const go = (line: string) => node.must(`${GO.kubeadm} ${line}`);
  const revision = async () => JSON.parse(await go('get / -w json')).header.revision as number;
  const bigKeys = async (flags = '') =>
    (await node.run(`${GO.kubeadm} get /big/ --prefix --keys-only ${flags}`)).out.match(/\/big\//g)?.length ?? 0;

  async function makeRoom(): Promise<void> {
    // etcd refuses to compact at a revision that it has already compacted.
    await go('put /filler ""');
    await go(`compaction --physical ${await revision()}`);
    await go('defrag');
  }

  /** Types a line on a terminal. The pod `tools` has our etcdctl, and etcd's pod has Go's etcdctl. */
  async function type(line: string, pod = 'tools', options = '-it') {
    const alias = `alias etcdctl=${shellQuote(`kubectl exec ${options} -n kube-system ${pod} -- etcdctl ${FLAGS}`)}`;
    const script = `shopt -s expand_aliases\n${alias}\n${line}`;
    const { code, out } = await node.run(`bash -c ${shellQuote(script)}`, { terminal: true });
    return { code, text: out.replaceAll('\r', '') };
  }

  const commandsIn = (text: string): string[] => printedCommands(text.replaceAll(/ \\\n */g, ' '));

  beforeAll(async () => {
    await node.install('standalone');
    await node.write('/root/pod.json', JSON.stringify(OUR_POD));
    await node.must(`sed -i 's/^    - etcd$/&\\n    - --quota-backend-bytes=24000000/' ${MANIFEST}
      mkdir -p /var/tmp/image/opt/etcdctl /var/tmp/image/tmp && cp /opt/package/dist/standalone/etcdctl /var/tmp/image/opt/etcdctl/
      make-image localhost/tools:1 /var/tmp/image '{"Env": ["PATH=/opt/etcdctl"], "WorkingDir": "/tmp"}'
      head -c 500000 /dev/zero | tr '\\0' x >/root/value`);
    await node.until(`pgrep -f 'quota-backend-byte[s]' && ${GO.kubeadm} endpoint health && kubectl get --raw /readyz`);
    await node.until(
      'kubectl apply -f /root/pod.json && kubectl -n kube-system wait --for=condition=Ready --timeout=5m pod/tools',
    );
    // The kubelet 1.16 may take a minute to register the changed static pod, and until then kubectl cannot enter it.
    await node.until(`kubectl -n kube-system get pod etcd-control-plane-1 -o yaml | grep quota-backend-bytes &&
      kubectl -n kube-system exec etcd-control-plane-1 -- etcd --version`);
  });

  it('the commands for a NOSPACE alarm end the alarm, and change nothing where the pod has the etcdctl of Go', async () => {
    const first = await revision();
    await node.must(`while ${GO.kubeadm} put /filler </root/value; do :; done`);
    const printed = [await type('etcdctl put /a 1'), await type('etcdctl doctor --only=alarms,space')];
    const commands = [...new Set(printed.flatMap(({ text }) => commandsIn(text)))];
    expect(commands, JSON.stringify(printed)).toContainEqual(expect.stringContaining('alarm resolve'));
    for (const command of commands) expect((await type(command, 'etcd-control-plane-1')).code, command).not.toBe(0);
    expect(await go('alarm list')).toContain('NOSPACE');
    await go(`get /filler --keys-only --rev=${first + 1}`);
    for (const command of commands) expect(await type(command), command).toMatchObject({ code: 0 });
    expect(await go('alarm list')).toBe('');
    // alarm resolve keeps the history if a defragmentation frees enough space.
    await makeRoom();
  });

  it('the commands for a deletion in a full database bring the keys back, and so does the undo of the undo', async () => {
    await node.must(`for n in $(seq 26); do ${GO.kubeadm} put /big/$n </root/value; done`);
    const deletedAt = JSON.parse(await go('del /big/ --prefix -w json')).header.revision;
    const refusal = await type(`etcdctl rollback --undo-rev ${deletedAt} --prefix /big/ --yes`);
    const commands = commandsIn(refusal.text);
    expect(commands, refusal.text).toEqual([expect.stringContaining('--save-first')]);
    const command = `${commands[0]} --yes`;

    expect((await type(command, 'etcd-control-plane-1')).code).not.toBe(0);
    expect((await type(command.replace('--save-first=', '$&/missing/'))).code).not.toBe(0);
    expect([await bigKeys(), await bigKeys(`--rev=${deletedAt - 1}`)]).toEqual([0, 26]);

    const done = await type(command);
    expect([done.code, await bigKeys()], done.text).toEqual([0, 26]);
    const undo = commandsIn(done.text).find((each) => each.includes('--undo-rev'));
    expect([(await type(`${undo} --yes`)).code, await bigKeys()]).toEqual([0, 0]);
    await makeRoom();
  });

  it('the commands for a deleted namespace restore it, or fail without creating it, and work without -t', async () => {
    await node.must(`kubectl create namespace shop
      echo '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": {"a": "b"}}' |
        kubectl apply -n shop -f -`);
    const terminating = await node.must(`kubectl delete namespace shop --wait=false >/dev/null
      kubectl get namespace shop -o jsonpath={.metadata.resourceVersion}`);
    await node.until('! kubectl get namespace shop && kubectl get namespace default');
    const refusal = await type(`etcdctl rollback /registry/namespaces/shop --to-rev ${terminating} --yes`);
    const [save = 'false', ...commands] = commandsIn(refusal.text).sort(
      (a, b) => Number(/ get /.test(a)) - Number(/ get /.test(b)),
    );
    expect(commands, refusal.text).toEqual([expect.stringContaining('--manifest'), expect.stringContaining('| sh')]);
    expect(await type(save)).toMatchObject({ code: 0, text: expect.stringContaining('Snapshot saved') });

    const exists = async () => (await node.run('kubectl get namespace shop')).code === 0;
    for (const pod of ['etcd-control-plane-1', 'tools']) {
      for (const command of commands) {
        const { code, text } = await type(command, pod);
        expect([code === 0, await exists()], text).toEqual([false, false]);
      }
    }
    expect((await type(commands[1]!)).text).toContain('use kubectl exec -i without -t');
    for (const command of commands) expect(await type(command, 'tools', '-i'), command).toMatchObject({ code: 0 });
    expect(await node.must('kubectl get configmap settings -n shop -o jsonpath={.data.a}')).toBe('b');
  });
});
