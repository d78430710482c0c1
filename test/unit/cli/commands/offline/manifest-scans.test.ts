/** A snapshot is ordered by revision, so each scan reads the whole file. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { TemporarySpace } from '../../../../../src/base/files/temporary-space.ts';
import { Bucket } from '../../../../../src/storage/bbolt/bucket.ts';
import { runOffline } from '../../../../support/cli.ts';
import { History } from '../../../../support/offline/history.ts';
import { databaseOf, useScratch, withDigest } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();

const object = (kind: string, metadata: object, rest: object = {}): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata, ...rest });
const node = (name: string, kubeletVersion: string) =>
  [`/registry/minions/${name}`, object('Node', { name }, { status: { nodeInfo: { kubeletVersion } } })] as const;

function snapshot(): string {
  const history = new History();
  history.commit([node('gone', 'v1.34.0'), node('a', 'v1.16.2'), node('b', 'v1.16.2')]);
  history.commit([['/registry/minions/gone', undefined]]);
  history.commit([['/registry/namespaces/shop', object('Namespace', { name: 'shop' })]]);
  for (const name of ['x', 'y']) {
    const claim = object('PersistentVolumeClaim', { name, namespace: 'shop' }, { spec: { volumeName: `pv-${name}` } });
    history.commit([
      [`/registry/persistentvolumeclaims/shop/${name}`, claim],
      [`/registry/persistentvolumes/pv-${name}`, object('PersistentVolume', { name: `pv-${name}` }, { spec: {} })],
    ]);
  }
  history.commit([
    [
      '/registry/example.com/scales/shop/s',
      object('Scale', { name: 's', namespace: 'shop' }, { apiVersion: 'example.com/v1' }),
    ],
  ]);
  return scratch.put('now.db', withDigest(databaseOf(history)));
}

async function manifests(...args: string[]) {
  const scans = vi.spyOn(Bucket.prototype, 'leaves');
  onTestFinished(() => scans.mockRestore());
  const { code, out, err } = await runOffline('etcdutl', ['snapshot', 'get', snapshot(), ...args, '--manifest']);
  expect(code, err).toBe(0);
  return { out, err, scans: scans.mock.calls.length };
}

it('snapshot get --manifest of one key scans the snapshot once', async () => {
  const { out, scans } = await manifests('/registry/example.com/scales/shop/s');
  expect(out).toContain('kind: Scale');
  expect(scans).toBe(1);
});

it('snapshot get --manifest of a namespace finds its volumes and the release of Kubernetes in one scan', async () => {
  const { out, err, scans } = await manifests('--namespace=shop');
  expect(out.match(/^kind: PersistentVolume$/gm)).toHaveLength(2);
  expect(err).toContain('dryRun=All');
  expect(scans).toBe(1);
});

it('the manifests of many megabytes wait in a temporary file, and are printed in the order of their creation', async () => {
  const history = new History();
  const names = Array.from({ length: 10 }, (_, at) => `c${at}`);
  const dataOf = (name: string) => ({ text: name.repeat(500_000) });
  for (const name of names) {
    const map = object('ConfigMap', { name, namespace: 'shop' }, { data: dataOf(name) });
    history.commit([[`/registry/configmaps/shop/${name}`, map]]);
  }
  history.commit([['/registry/namespaces/shop', object('Namespace', { name: 'shop' })]]);
  const path = scratch.put('large.db', withDigest(databaseOf(history)));
  const createFile = vi.spyOn(TemporarySpace.prototype, 'create');
  onTestFinished(() => createFile.mockRestore());
  const args = ['snapshot', 'get', path, '/registry/', '--prefix', '--manifest', '-w', 'json'];
  const { out } = await runOffline('etcdutl', args);
  expect(createFile).toHaveBeenCalledOnce();
  expect(JSON.parse(out).items).toMatchObject([
    { kind: 'Namespace' },
    ...names.map((name) => ({ metadata: { name }, data: dataOf(name) })),
  ]);
});
