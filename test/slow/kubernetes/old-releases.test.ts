/** Restores objects into the API servers of old Kubernetes releases, each with its own kubectl and etcd 3.3. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type EtcdRelease, findRelease } from '../../support/servers/binaries.ts';
import { checkNamespaceComesBack } from '../../support/deleted-namespace.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { kubernetesFolder, minorReleaseIn } from '../../support/servers/kubernetes.ts';
import { runPrinted } from '../../support/printed-commands.ts';
import { skipped } from '../../support/skipped.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { ControlPlane, eventually } from './control-plane.ts';

const TIMEOUT_MS = 600_000;

const FINISH_JOB = `pod=$(kubectl get -n shop pods -l job-name=migration -o jsonpath={.items[0].metadata.name})
  kubectl get -n shop pod "$pod" -o json | sed 's/"phase": "Pending"/"phase": "Succeeded"/' |
    kubectl replace --raw "/api/v1/namespaces/shop/pods/$pod/status" -f -`;

const anyone = { rule: 'RunAsAny' };
/** Each of these objects has a kind, a version or a default that today's Kubernetes lacks. */
const RETIRED = Object.entries({
  'policy/v1beta1 PodSecurityPolicy': {
    spec: { seLinux: anyone, runAsUser: anyone, supplementalGroups: anyone, fsGroup: anyone, volumes: ['secret'] },
  },
  'node.k8s.io/v1beta1 RuntimeClass': { handler: 'runc' },
  'storage.k8s.io/v1beta1 CSIDriver': { spec: { attachRequired: false } },
  'admissionregistration.k8s.io/v1beta1 ValidatingWebhookConfiguration': {
    webhooks: [{ name: 'unused.example.test', clientConfig: { url: 'https://127.0.0.1:1' } }],
  },
  'apiextensions.k8s.io/v1beta1 CustomResourceDefinition': {
    spec: { group: 'example.test', version: 'v1', scope: 'Cluster', names: { kind: 'Old', plural: 'olds' } },
  },
}).map(([type, rest]) => {
  const [apiVersion, kind] = type.split(' ');
  return { apiVersion, kind, metadata: { name: 'olds.example.test' }, ...rest };
});

for (const variable of ['KUBE116_BIN', 'KUBE118_BIN'] as const) {
  const folder = kubernetesFolder(variable);
  const [minor, release] = [minorReleaseIn(folder), findRelease('3.3')];
  if (minor === undefined || release === undefined)
    skipped('objects are restored into an old Kubernetes', `needs ${variable} and ETCD_BIN_33`);
  else describe(`Kubernetes 1.${minor}`, { timeout: TIMEOUT_MS }, () => suite(folder, minor, release));
}

function suite(folder: string, minor: number, release: EtcdRelease): void {
  let directory: string;
  let etcd: Awaited<ReturnType<typeof startCluster>>;
  let plane: ControlPlane;
  const run = (script: string) => {
    const env = { ...plane.env, ETCDCTL_ENDPOINTS: etcd.endpoints[0], ETCDCTL_COMMAND_TIMEOUT: '60s' };
    return runPrinted(script, { env, cwd: directory, timeoutMs: TIMEOUT_MS });
  };

  beforeAll(async () => {
    directory = temporaryFolder('control-plane-');
    plane = new ControlPlane(directory, { folder, isOld: true });
    etcd = await startCluster({ release });
    await plane.startApiServer(`http://${etcd.endpoints[0]?.replace('http://', '')}`);
    plane.startControllers();
    // Without kubeadm, a Node shows the release.
    const node = { metadata: { name: 'n' }, status: { nodeInfo: { kubeletVersion: `v1.${minor}.2` } } };
    await plane.kubectl('create --raw /api/v1/nodes -f -', JSON.stringify(node));
  }, TIMEOUT_MS);

  afterAll(async () => {
    await plane.stop();
    await etcd.stop();
  });

  it.each(['snapshot', 'history'] as const)('the printed steps restore a deleted namespace from the %s', (source) =>
    checkNamespaceComesBack({ minor, etcdctl: 'etcdctl', run, finishJob: FINISH_JOB }, source),
  );

  it("the manual's lines for an old kubectl restore one object", async () => {
    const guide = readFileSync('docs/guides/kubernetes.md', 'utf8');
    const [, lines = ''] = /Before Kubernetes 1\.21[^]*?```sh\n([^]*?)```/.exec(guide) ?? [];
    const created = await run(`set -e; kubectl create namespace manual
      kubectl create deployment web --image=web -n manual --dry-run -o json | kubectl apply -n manual -f -
      etcdctl snapshot save monday.db; kubectl delete deployment web -n manual`);
    expect(created).toMatchObject({ code: 0 });
    expect(await run(`set -eo pipefail\n${lines.replaceAll('/shop/', '/manual/')}`)).toMatchObject({ code: 0 });
    expect(await plane.kubectl('get deployment web -n manual -o json')).toContain('last-applied-configuration');
  });

  it('objects of retired kinds and versions come back unchanged on the release that stored them', async () => {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: RETIRED });
    const contents = async () =>
      JSON.parse(await plane.kubectl('get -o json -f -', list)).items.map((item: object) => ({
        ...item,
        metadata: undefined,
        status: undefined,
      }));
    await plane.kubectl('create -f -', list);
    const before = await contents();
    await run('etcdctl snapshot save retired.db');
    await plane.kubectl('delete -f -', list);

    const read = `etcdutl snapshot get retired.db olds.example.test --kind=${RETIRED.map(({ kind }) => kind).join()} --manifest`;
    expect(await run(`${read} --kubernetes-version=1.34`)).toMatchObject({ code: 1, out: '' });
    expect(await run(`set -o pipefail; ${read} | kubectl create -f -`)).toMatchObject({ code: 0, err: '' });
    expect(await eventually(contents)).toEqual(before);
  });
}
