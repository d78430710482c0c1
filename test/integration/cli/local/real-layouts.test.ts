/** `--local` on nodes that Debian's package, systemctl and kubeadm have set up, with and without `--local-root`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, cpSync, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { load } from 'js-yaml';
import { describe, expect, it, type TestContext } from 'vitest';
import { type EtcdRelease, findReleases } from '../../../support/servers/binaries.ts';
import { NamespacedNode, NODE_ADDRESS, whyNoNamespaces } from '../../../support/host/node-namespaces.ts';
import { subject } from '../../../support/processes/subject.ts';

const PLACES = ['node', 'container'] as const;
const ETCD_USER = 64321;
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const kubeadm = join(process.env['KUBE_BIN'] ?? '/nowhere', 'kubeadm');
const accounts = { '/etc/passwd': `root:x:0:0::/root:\netcd:x:${ETCD_USER}:${ETCD_USER}::/var/lib/etcd:\n` };
const SLOW = { timeout: 180_000 };

/** The folder into which Debian's package was unpacked has the program in usr/bin. */
const unitOf = ({ etcd }: EtcdRelease): string | undefined =>
  ['../lib', '../../lib'].map((lib) => join(dirname(etcd), lib, 'systemd/system/etcd.service')).find(existsSync);

function debiansRelease(series: string, skip: TestContext['skip']): EtcdRelease {
  const release = findReleases().find((each) => each.series === series && unitOf(each) !== undefined);
  if (release === undefined) return skip(`needs Debian's package of etcd ${series}`);
  skip(spawnSync('systemctl', ['--version']).status !== 0, 'needs systemctl');
  const reason = whyNoNamespaces();
  skip(reason !== undefined, reason);
  return release;
}

/** Installs and enables the package's unit, as its installation script does. */
function installPackage({ root }: NamespacedNode, release: EtcdRelease): void {
  cpSync(unitOf(release)!, root.at('/usr/lib/systemd/system/etcd.service'));
  cpSync(release.etcd, root.at('/usr/bin/etcd'));
  mkdirSync(root.at('/var/lib/etcd'), { recursive: true, mode: 0o700 });
  execFileSync('systemctl', [`--root=${root.path}`, 'enable', 'etcd.service'], { stdio: 'pipe' });
}

async function expectRunningMember(node: NamespacedNode, distribution: string): Promise<void> {
  expect(await node.etcdctl('node', 'endpoint', 'health', '--wait=50s')).toMatchObject({ code: 0 });
  const summary = new RegExp(
    `^Local member: ${distribution}, from .* and process \\d+; data in .*/var/lib/etcd\\S*\\n$`,
  );
  for (const place of PLACES) {
    // The disk check is skipped, because it depends on the speed of the test machine.
    const { code, out, err } = await node.etcdctl(place, 'doctor', '--skip=disk');
    expect({ code, err }, out).toEqual({ code: 0, err: expect.stringMatching(summary) });
  }
}

describe("on a node with Debian's package", () => {
  it.for(['3.4', '3.5'])(
    "--local finds the single member of Debian's etcd %s, both stopped and running",
    SLOW,
    async (series, { skip }) => {
      const release = debiansRelease(series, skip);
      const node = await NamespacedNode.start(accounts);
      installPackage(node, release);
      chownSync(node.root.at('/var/lib/etcd'), ETCD_USER, ETCD_USER);
      expect((await node.etcdctl('node', 'get', 'a', '--command-timeout=100ms')).err).toContain(
        'Local member: debian, ',
      );

      const asEtcd = ['setpriv', `--reuid=${ETCD_USER}`, `--regid=${ETCD_USER}`, '--clear-groups'];
      await node.serve([...asEtcd, node.root.at('/usr/bin/etcd')], {
        ETCD_NAME: hostname(),
        ETCD_DATA_DIR: '/var/lib/etcd/default',
      });
      await expectRunningMember(node, 'debian');

      node.root.put('/etc/default/etcd', 'ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1\n');
      for (const place of PLACES) {
        const { out } = await node.etcdctl(
          place,
          'doctor',
          '--upgrade-to=3.6',
          '--only=versions',
          `--local-member=${hostname()}`,
        );
        expect(out).toContain('but will next start with ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1');
        expect(out).not.toContain('not checked: v2 keys');
      }
    },
  );
});

const kubeadmConfig = (extraArgs: string): string => `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: ${NODE_ADDRESS}}
nodeRegistration: {name: node1, criSocket: "unix:///nowhere"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${execFileSync(kubeadm, ['version', '-o', 'short']).toString().trim()}
encryptionAlgorithm: ECDSA-P256
etcd: {local: {dataDir: /var/lib/etcd, imageTag: 3.5.21-0, extraArgs: [${extraArgs}]}}
`;

describe('on a node of kubeadm', () => {
  it(
    "--local prefers kubeadm's member to Debian's unused etcd service, and the suggested settings persist when kubeadm regenerates the manifest",
    SLOW,
    async ({ skip }) => {
      const release = debiansRelease('3.5', skip);
      skip(!existsSync(kubeadm), 'KUBE_BIN does not name a folder with kubeadm');
      const node = await NamespacedNode.start({
        ...accounts,
        '/etc/kubeadm.yaml': kubeadmConfig('{name: enable-v2, value: "true"}'),
      });
      const runPhase = async (...phase: string[]) => {
        const { code, err } = await node.run([kubeadm, 'init', 'phase', ...phase, '--config=/etc/kubeadm.yaml']);
        expect(code, err).toBe(0);
      };
      for (const name of ['ca', 'server', 'peer', 'healthcheck-client']) await runPhase('certs', `etcd-${name}`);
      await runPhase('etcd', 'local');
      installPackage(node, release);
      const pod = load(readFileSync(node.root.at(MANIFEST), 'utf8')) as {
        spec: { containers: [{ command: string[] }] };
      };
      await node.serve([release.etcd, ...pod.spec.containers[0].command.slice(1)]);
      await expectRunningMember(node, 'kubeadm');

      const checkUpgrade = async (place: (typeof PLACES)[number]) =>
        (await node.etcdctl(place, 'doctor', '--upgrade-to=3.6', '--only=versions')).out;
      const refused = /does not start with --enable-v2, which is in .*etcd\.yaml\n.*etcd\.local\.extraArgs/;
      // The settings are judged only once etcd has a cluster version, which can be seconds after it is healthy.
      const metrics = "fetch('http://127.0.0.1:2381/metrics').then((answer) => answer.text()).then(console.log)";
      const readMetrics = async () => (await node.run([process.execPath, '-e', metrics])).out;
      await expect.poll(readMetrics, { interval: 500 }).toContain(`cluster_version="${release.series}"} 1`);
      for (const place of PLACES) expect(await checkUpgrade(place)).toMatch(refused);
      node.root.put('/etc/kubeadm.yaml', kubeadmConfig(''));
      await runPhase('etcd', 'local');
      const corrected = await checkUpgrade('node');
      expect(corrected).not.toMatch(refused);
      expect(corrected).toContain('etcd runs with --enable-v2=true, but will next start without --enable-v2');

      const home = node.root.at('/home');
      mkdirSync(home);
      chownSync(home, 1234, 1234);
      const save = [subject('etcdctl'), '--local', 'snapshot', 'save', `${home}/a.db`];
      expect(await node.run(save, { HOME: home, SUDO_UID: '1234', SUDO_GID: '1234' })).toMatchObject({ code: 0 });
      expect(statSync(`${home}/a.db`).uid).toBe(1234);
    },
  );
});
