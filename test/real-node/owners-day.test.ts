// @also real-node-1.16
/**
 * A day of a kubeadm administrator whose cluster has etcd 3.3. The tests build on each other. The administrator is an
 * ordinary user with sudo, and uses the standalone build, which is also the program in the image.
 */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { newKey } from '../support/age.ts';
import { findRelease } from '../support/servers/binaries.ts';
import { checkNamespaceComesBack } from '../support/deleted-namespace.ts';
import { printedCommands } from '../support/printed-commands.ts';
import { describeOnNode, KUBERNETES_MINOR, USER } from '../support/real-node/index.ts';
import { shellQuote } from '../support/processes/run.ts';
import { GO, OPERATORS, restoreByPrintedSteps } from './paste.ts';

const PKI = '/etc/kubernetes/pki/etcd';
const EXEC = `kubectl exec -n kube-system etcd-control-plane-1 -- etcdctl --key=${PKI}/peer.key --cert=${PKI}/peer.crt --cacert=${PKI}/ca.crt --endpoints=192.0.2.10:2379`;

/** These checks of doctor measure time, and rightly fail on a busy machine. */
const UNTIMED = '--skip=disk,load';

/** The Dockerfile's image, without Docker. */
const IMAGE = `mkdir -p /var/tmp/image/opt/etcdctl && install -d -o 65532 -g 65532 /var/tmp/image/tmp
  cp /opt/package/dist/standalone/etcdctl /var/tmp/image/opt/etcdctl/
  make-image docker.io/library/etcdctl:latest /var/tmp/image '{"Env": ["PATH=/opt/etcdctl"], "User": "65532:65532", "WorkingDir": "/tmp", "Entrypoint": ["/opt/etcdctl/etcdctl"]}'`;

/** Stands for kube-proxy, whose image `--fetch-certificates` finds on a node and uses to read the files. */
const KUBE_PROXY = `kubectl -n kube-system run kube-proxy --image=localhost/cat:1 --image-pull-policy=Never \
  --restart=Never --overrides='{"apiVersion": "v1", "spec": {"hostNetwork": true, "nodeName": "control-plane-1"}}' -- sleep infinity
  kubectl -n kube-system wait --for=condition=Ready --timeout=5m pod/kube-proxy`;

/** Returns the lines of the manual's code block that has this text. */
function recipe(page: string, text: string): string[] {
  const blocks = [...readFileSync(page, 'utf8').matchAll(/^```sh\n(.*?)\n```/gms)].map(([, block = '']) => block);
  return (blocks.find((block) => block.includes(text)) ?? 'false').split(/(?<!\\)\n/);
}

describeOnNode("the owner's day", { kind: 'kubeadm', etcd: findRelease('3.3') }, (node) => {
  const type = (script: string) => node.run(script, { user: USER });
  const must = (script: string) => node.must(script, { user: USER });

  beforeAll(async () => {
    await node.install('standalone');
    await node.must(`${IMAGE}\n${KUBE_PROXY}`);
    for (const name of ['backup-cronjob.yaml', 'debug-as-root.json'])
      await node.write(`/home/${USER}/examples/${name}`, readFileSync(`examples/${name}`));
    await must('kubectl create configmap precious --from-literal=state=good');
  });

  it("README's lines for kubectl show the status of the member", async () => {
    const lines = recipe('README.md', '--fetch-certificates');
    const steps = [{ waitFor: '[y/N]' }, { send: 'y\n' }];
    const { code, out } = await node.run(lines.join('\n'), { user: USER, terminal: true, steps });
    expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/192\.0\.2\.10:2379 .* 3\.3\.\d+ /) });
    await must('etcdctl context rm prod --yes');
  });

  it('the kubectl exec alias becomes a context that reads what the alias reads', async () => {
    const alias = `alias etcdctl=${shellQuote(EXEC)}`;
    const added = await type(`${alias}\ncommand etcdctl context add prod "$(alias etcdctl)"`);
    expect(added).toMatchObject({ code: 0, out: expect.stringContaining('through kube-system/etcd-control-plane-1') });
    // Only root can read the key, and etcd's image has no cat. The hints offer a way with sudo and a way without.
    expect(added.err).toMatch(/You cannot read[^]*--fetch-certificates/);
    const [withSudo = 'false'] = /sudo etcdctl .*/.exec(added.err) ?? [];
    await must(withSudo);
    await must(printedCommands(added.err).find((command) => command.includes('--fetch-certificates')) ?? 'false');

    const keys = 'get /registry/configmaps/default/ --prefix --keys-only';
    const ofGo = await must(`${EXEC} ${keys}`);
    expect(ofGo).toContain('/registry/configmaps/default/precious');
    expect(await must(`etcdctl --context=prod ${keys}`)).toBe(ofGo);
  });

  it('no hint suggests reading certificates from a pod whose image has no cat', async () => {
    const { code, err } = await type('etcdctl --kube-pod=auto member list');
    expect([code, err]).toEqual([2, expect.stringContaining('--fetch-certificates')]);
    expect(err).not.toContain('=pod:');
  });

  it('doctor --local finds no failure', async () => {
    const { code, out, err } = await type(`sudo etcdctl --local doctor ${UNTIMED}`);
    expect(err).toContain('Local member: kubeadm');
    expect({ code, out }).toEqual({
      code: 0,
      out: expect.stringMatching(/^ok +node .* created from nothing .*\nok +members, leader, certificates, log,/m),
    });
  });

  it("the manual's kubectl debug recipe examines the node", async ({ skip }) => {
    skip(KUBERNETES_MINOR < 31, 'the recipe needs kubectl 1.31');
    const [command = ''] = recipe('docs/guides/contexts.md', 'kubectl debug');
    const { out, err } = await type(`${command.replace('node/NAME', 'node/control-plane-1')} ${UNTIMED}`);
    const pod = /node-debugger-\S+/.exec(out + err)?.[0];
    await node.until(`kubectl get pod ${pod} -o jsonpath={.status.phase} | grep -E 'Succeeded|Failed'`);
    const log = await must(`kubectl logs ${pod}`);
    const phase = await must(`kubectl get pod ${pod} -o jsonpath={.status.phase}`);
    expect({ phase, log }).toEqual({ phase: 'Succeeded', log: expect.stringContaining('Local member: kubeadm') });
  });

  it('a backup that is restored by the printed steps brings a deleted object back', async () => {
    await must('sudo etcdctl --local snapshot save now.db && etcdutl snapshot verify now.db');
    await must('kubectl delete configmap precious');
    await restoreByPrintedSteps(node, OPERATORS.sudo, 'restore');
    expect(await node.must(`${GO.kubeadm} get /registry/configmaps/default/precious --keys-only`)).toContain(
      'precious',
    );
    expect(await node.until('kubectl get configmap precious -o jsonpath={.data.state}')).toBe('good');
  });

  it('a deleted namespace comes back by the printed steps', () =>
    checkNamespaceComesBack({ minor: KUBERNETES_MINOR, etcdctl: 'sudo etcdctl --local', run: type }, 'snapshot'));

  it('the CronJob of the examples saves a backup that has the objects', async () => {
    const [, ...commands] = recipe('docs/guides/backup.md', 'backup-cronjob.yaml');
    await node.until('kubectl get --raw /readyz');
    // The guide asks for this edit.
    if (KUBERNETES_MINOR < 21) await must("sudo sed -i 's#batch/v1$#batch/v1beta1#' examples/backup-cronjob.yaml");
    await node.write('/etc/etcd/backup.key', (await newKey()).text);
    await must(commands.join('\n'));
    await must('kubectl -n kube-system wait --for=condition=Complete --timeout=5m job/first-backup');
    await must('sudo etcdutl snapshot verify /var/backups/etcd --identity=/etc/etcd/backup.key');
    const keys =
      'etcdutl snapshot get /var/backups/etcd/*.age /registry/configmaps/default/precious --keys-only --identity=/etc/etcd/backup.key';
    expect(await node.must(keys)).toContain('precious');
  });
});
