/** Manifests and printed commands for old releases. test/slow/kubernetes/old-releases.test.ts has real clusters judge them. */
import { expect, it } from 'vitest';
import { runCli } from '../../../support/cli.ts';
import { printedCommands } from '../../../support/printed-commands.ts';
import { WatchedStore } from '../../operations/rollback/store.ts';

const put = (key: string, apiVersion: string, kind: string, rest: object = {}): string =>
  `/registry/${key}=${JSON.stringify({ apiVersion, kind, metadata: { name: key.split('/').at(-1) }, ...rest })}`
    // The fake store splits its writes at spaces.
    .replaceAll(' ', '\\u0020');
const kubeadm = (version: string): string =>
  put('configmaps/kube-system/kubeadm-config', 'v1', 'ConfigMap', {
    data: { ClusterConfiguration: `kind: ClusterConfiguration\nkubernetesVersion: ${version}\n` },
  });
const node = (name: string, kubeletVersion: string): string =>
  put(`minions/${name}`, 'v1', 'Node', { status: { nodeInfo: { kubeletVersion } } });

const NAMESPACE = put('namespaces/shop', 'v1', 'Namespace');
const SHOP = [NAMESPACE, ...['a', 'b'].map((name) => put(`cronjobs/shop/${name}`, 'batch/v1beta1', 'CronJob'))];
const READ = 'get --namespace=shop --manifest';

async function etcdctl(writes: readonly string[], line: string) {
  const client = await new WatchedStore()
    .write(...writes)
    .access()
    .client();
  return runCli(line.split(' '), () => client);
}

it.each([
  ['1.16', [kubeadm('v1.16.4'), node('n', 'v1.15.0')]],
  ['1.20', [node('a', 'v1.19.1'), node('b', 'v1.20.4+k3s1')]],
  ['1.18', [kubeadm('stable-1'), node('a', 'v1.18.8')]],
])('the manifests and the printed steps fit the stored Kubernetes %s', async (release, evidence) => {
  const { out, err } = await etcdctl([...evidence, ...SHOP], READ);
  expect(out).toContain('apiVersion: batch/v1beta1\n');
  expect(out).toBe((await etcdctl(SHOP, `${READ} --kubernetes-version=${release}`)).out);
  expect(err).not.toMatch(/Warning|--dry-run|create --field-manager/);
});

it.each([[[kubeadm('v1.34.3')]], [[]]])(
  'a current or unknown release gets the manifests for a current cluster',
  async (evidence) => {
    expect(await etcdctl([...evidence, ...SHOP], READ)).toMatchObject({
      code: 0,
      out: expect.stringContaining('apiVersion: batch/v1\n'),
      err: '',
    });
  },
);

it("--kubernetes-version decides the manifests and the commands, whatever the store's release is", async () => {
  const old = await etcdctl([kubeadm('v1.34.3'), ...SHOP], `${READ} --kubernetes-version=v1.16.4`);
  expect(old.out).toContain('apiVersion: batch/v1beta1\n');
  expect(old.err).toContain('dryRun=All');
  const current = await etcdctl([kubeadm('v1.16.4'), ...SHOP], `${READ} --kubernetes-version=1.34`);
  expect(current).toMatchObject({ out: expect.stringContaining('apiVersion: batch/v1\n'), err: '' });
});

it("--field-managers prints a script for the stored release's kubectl", async () => {
  const line = 'get --namespace=shop --field-managers';
  expect((await etcdctl(SHOP, line)).out).toContain('--patch-file');
  const fitting = await etcdctl([kubeadm('v1.16.4'), ...SHOP], line);
  expect(fitting).toMatchObject({ code: 0, out: expect.not.stringContaining('--patch-file'), err: '' });
});

it('--manifest refuses a mistyped kind, but accepts a known kind without objects', async () => {
  const refused = await etcdctl(SHOP, `${READ} --kind=cronjobs,secrts`);
  expect(refused).toMatchObject({ out: '', err: expect.stringContaining('unknown kind secrts') });
  expect(refused.code).not.toBe(0);
  const accepted = await etcdctl(SHOP, `${READ} --kind=cronjobs,secrets`);
  expect(accepted).toMatchObject({ code: 0, out: expect.stringContaining('kind: CronJob') });
});

it('--manifest accepts a custom kind that has a definition, but no objects', async () => {
  const key = 'apiextensions.k8s.io/customresourcedefinitions/widgets.example.test';
  const spec = { group: 'example.test', names: { plural: 'widgets', kind: 'Widget' } };
  const definition = put(key, 'apiextensions.k8s.io/v1', 'CustomResourceDefinition', { spec });
  const run = await etcdctl([...SHOP, definition], `${READ} --kind=cronjobs,widgets`);
  expect(run).toMatchObject({ code: 0, out: expect.stringContaining('kind: CronJob') });
});

it.each([
  [
    'field',
    put('pods/shop/p', 'v1', 'Pod', { spec: { securityContext: { appArmorProfile: { type: 'X' } } } }),
    'type: X',
  ],
  ['kind', put('cronjobs/shop/c', 'batch/v1', 'CronJob'), 'apiVersion: batch/v1\n'],
])('a stored %s stays in its manifest although the Nodes are too old for it', async (_, object, text) => {
  const line = `get ${object.split('=')[0]} --manifest`;
  const writes = [node('n', 'v1.20.3'), object];
  expect(await etcdctl(writes, line)).toMatchObject({ code: 0, out: expect.stringContaining(text), err: '' });
  expect((await etcdctl(writes, `${line} --kubernetes-version=1.20`)).out).not.toContain(text);
});

it('the steps that rollback prints for a deleted namespace fit an old release', async () => {
  const ending = put('namespaces/shop', 'v1', 'Namespace', { metadata: { deletionTimestamp: '2025-01-01T00:00:00Z' } });
  const writes = [kubeadm('v1.16.4'), NAMESPACE, ending, '/registry/namespaces/shop'];
  const { err } = await etcdctl(writes, 'rollback --yes --undo-rev=5');
  expect(printedCommands(err).slice(0, 2)).toEqual([
    expect.stringMatching(/--manifest .*dryRun=All/),
    expect.stringContaining('--field-managers'),
  ]);
});

it.each([
  [`${READ} --kubernetes-version=1.15`, 'from 1.16 on'],
  [`${READ} --kubernetes-version=latest`, 'from 1.16 on'],
  [`${READ} --kubernetes-version=`, 'empty'],
  ['get /a --kubernetes-version=1.16', 'needs --manifest'],
])('%s is refused', async (line, error) => {
  expect(await etcdctl(SHOP, line)).toMatchObject({ code: 128, out: '', err: expect.stringContaining(error) });
});
