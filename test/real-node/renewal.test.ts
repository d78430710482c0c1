// @also real-node-1.16
/** The end of a kubeadm cluster's first year. The tests build on each other. */
import { execFileSync } from 'node:child_process';
import { beforeAll, expect, it } from 'vitest';
import { describeOnNode, KUBERNETES_MINOR, type RealNode, USER } from '../support/real-node/index.ts';

const DOCTOR = 'sudo etcdctl --local doctor';
/** These checks measure time, and rightly fail on a busy machine. */
const UNTIMED = '--skip=disk,load';
const ROTATED = '/var/lib/kubelet/pki/kubelet-client-current.pem';

const PKI = '/etc/kubernetes/pki';

/** The certificates in files, by their authorities. */
const FILES = {
  'etcd/ca': ['etcd/server', 'etcd/peer', 'etcd/healthcheck-client', 'apiserver-etcd-client'],
  ca: ['apiserver', 'apiserver-kubelet-client'],
  'front-proxy-ca': ['front-proxy-client'],
};

/** The node cannot set its clock, so a certificate is signed again, with its end at this moment. */
async function expired(node: RealNode, certificate: string, key: string, authority: string): Promise<string> {
  const issuer = await node.must(`cat ${PKI}/${authority}.{crt,key}`);
  const script = `openssl x509 -x509toreq -key <(echo "$KEY") -copy_extensions copy |
    openssl x509 -req -copy_extensions copy -CA <(echo "$ISSUER") -CAkey <(echo "$ISSUER") -set_serial 1 -days 0`;
  const env = { PATH: process.env['PATH'], KEY: key, ISSUER: issuer };
  return execFileSync('bash', ['-c', script], { env, input: certificate, encoding: 'utf8', stdio: 'pipe' });
}

async function expireAll(node: RealNode): Promise<void> {
  for (const [authority, names] of Object.entries(FILES)) {
    for (const name of names) {
      const pair = await node.must(`cat ${PKI}/${name}.{crt,key}`);
      await node.write(`${PKI}/${name}.crt`, await expired(node, pair, pair, authority));
    }
  }
  const kubeconfigs = await node.must(`grep -l certificate-data /etc/kubernetes/*.conf /home/${USER}/.kube/config`);
  for (const path of kubeconfigs.trim().split('\n')) {
    const text = await node.must(`cat ${path}`);
    const [certificate = '', key = ''] = text.match(/(?<=client-(?:certificate|key)-data: ).*/g) ?? [];
    await node.write(path, text.replace(certificate, btoa(await expired(node, atob(certificate), atob(key), 'ca'))));
  }
}

/** Ends the kubelet and all pods, and starts only what a boot starts. */
const REBOOT = `systemctl stop kubelet
  if systemctl is-active --quiet docker; then
    docker ps --quiet | xargs -r docker kill
  else
    ctr -n k8s.io tasks list --quiet | xargs -r -n 1 ctr -n k8s.io tasks kill --all --signal=KILL || true
  fi
  systemctl start kubelet`;

interface Finding {
  readonly code: string;
  readonly level: string;
  readonly text?: string;
  readonly fix: string;
}

describeOnNode('the renewal of all certificates', { kind: 'kubeadm' }, (node) => {
  const findings = async (): Promise<Finding[]> => {
    const { out } = await node.run(`${DOCTOR} ${UNTIMED} -w json`, { user: USER });
    return JSON.parse(out).checks;
  };
  const ofKubelet = async () =>
    (await findings()).filter(({ text }) => text?.includes("the kubelet's client certificate"));

  /** Pastes the commands of the first step on doctor's screen, and returns them. */
  async function pasteCure(): Promise<string[]> {
    const { out } = await node.run(`stty cols 250; NO_COLOR=1 ${DOCTOR} ${UNTIMED}`, { user: USER, terminal: true });
    const [first = ''] = out
      .replaceAll('\r', '')
      .split(/\n\n(?=\S)/)
      .filter((part) => /^ +sudo /m.test(part));
    const commands = first.match(/(?<=^ +)sudo (?!etcdctl).*/gm) ?? [];
    expect(commands, out).not.toEqual([]);
    for (const command of commands) await node.must(command, { user: USER });
    return commands;
  }

  /** A Pod runs only if the API server, the controller manager, the scheduler and the kubelet all have valid certificates. */
  async function expectWorkingControlPlane(name: string): Promise<void> {
    const container = { name: 'c', image: 'localhost/cat:1', imagePullPolicy: 'Never', command: ['sleep', '0'] };
    const spec = {
      hostNetwork: true,
      restartPolicy: 'Never',
      tolerations: [{ operator: 'Exists' }],
      containers: [container],
    };
    const job = JSON.stringify({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name },
      spec: { template: { spec } },
    });
    await node.until('kubectl apply -f -', { user: USER, stdin: { text: job } });
    await node.until(`kubectl wait --for=condition=Complete --timeout=20s job/${name}`, { user: USER });
    await node.until(`${DOCTOR} --only=certificates --strict`, { user: USER });
  }

  beforeAll(async () => {
    await node.install('standalone');
    await node.until(`test -e ${ROTATED}`);
  });

  it('doctor raises no alarm about the kubelet of a new cluster', async () => {
    expect(await ofKubelet()).toEqual([]);
  });

  it('the printed steps end in a control plane that survives a reboot', async () => {
    await expireAll(node);
    await node.must('sleep 2');
    const found = (await findings()).filter(({ code }) => code.startsWith('certificate-expir'));
    const levels = (await ofKubelet()).map(({ level }) => level);
    expect(levels).toEqual(KUBERNETES_MINOR === 16 ? ['warn'] : []);

    const commands = await pasteCure();
    for (const { fix } of found) for (const command of commands) expect(fix).toContain(command);
    await expectWorkingControlPlane('after-renewal');
    await node.must(REBOOT);
    await expectWorkingControlPlane('after-reboot');
  });

  it('doctor names the expiry that keeps the kubelet from starting, and its steps start etcd again', async () => {
    const pair = await node.must(`cat ${ROTATED}`);
    await node.write(ROTATED, pair.replace(/^.*?END CERTIFICATE-----\n/s, await expired(node, pair, pair, 'ca')));
    await node.must(`sleep 2\n${REBOOT}`);
    await expect.poll(async () => (await ofKubelet()).map(({ level }) => level)).toEqual(['fail']);
    await pasteCure();
    await expectWorkingControlPlane('after-new-kubeconfig');
  });
});
