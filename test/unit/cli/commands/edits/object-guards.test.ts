/** Runs every command that writes a set of keys against each guard for Kubernetes. */
import { describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import type { CliRun } from '../../../../support/cli.ts';
import { allCommands } from '../../../../support/command-tree.ts';
import { Cluster } from './cluster.ts';

/** Values by their keys below /registry/. */
type Objects = Readonly<Record<string, string>>;
const under = (prefix: string, objects: Objects): Objects =>
  Object.fromEntries(Object.entries(objects).map(([key, value]) => [prefix + key, value]));

const copying = (verb: string) => (cluster: Cluster, objects: Objects, flags: string[]) => {
  cluster.put(under('/copy/', objects));
  return cluster.run([verb, '/copy/', '/registry/', '--prefix', '--yes', ...flags]);
};

/** Each function makes its command write the objects. */
const WRITERS: Readonly<Record<string, (cluster: Cluster, objects: Objects, flags: string[]) => Promise<CliRun>>> = {
  cp: copying('cp'),
  mv: copying('mv'),
  import: (cluster, objects, flags) =>
    cluster.run(['import', '-', ...flags], { stdin: JSON.stringify(under('/registry/', objects)) }),
  rollback(cluster, objects, flags) {
    cluster.put(under('/registry/', objects));
    const { revision } = cluster;
    for (const key of Object.keys(objects)) cluster.del(`/registry/${key}`);
    return cluster.run(['rollback', '/registry/', '--prefix', `--to-rev=${revision}`, '--yes', ...flags]);
  },
};

const EXEMPT = {
  'scripts for Go rely on it, or it writes the keys that the user names': ['put', 'txn', 'del', 'edit', 'make-mirror'],
  'it writes only keys of its own': ['lock', 'elect', 'check'],
  'it writes no keys': [
    'alarm',
    'auth',
    'compaction',
    'defrag',
    'downgrade',
    'lease',
    'member',
    'move-leader',
    'role',
    'user',
  ],
};

it('every command that changes a cluster is listed', async () => {
  const listed = [...Object.keys(WRITERS), ...Object.values(EXEMPT).flat()];
  const writers = (await allCommands(etcdctlTree)).filter(([, command]) => Reflect.get(command, 'mutatesCluster'));
  expect(writers.length).toBeGreaterThan(20);
  expect(writers.map(([name]) => name).filter((name) => !listed.includes(name.replace(/ .*/, '')))).toEqual([]);
});

const object = (kind: string, metadata: object, rest: object = {}): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata, ...rest });
const spec = { persistentVolumeReclaimPolicy: 'Delete', claimRef: { namespace: 'n', name: 'c', uid: 'c1' } };
const VOLUME = { 'persistentvolumes/v': object('PersistentVolume', {}, { spec, status: { phase: 'Bound' } }) };
const OWNER = { 'statefulsets/n/s': object('StatefulSet', { uid: 's1' }) };
const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 's', uid: 's1' }];
const CLAIM = { 'persistentvolumeclaims/n/c': object('PersistentVolumeClaim', { uid: 'c1', ownerReferences }) };
const NAMESPACE = { 'namespaces/n': object('Namespace', { name: 'n' }) };

const GUARDS: [string, Objects, string][] = [
  ['a volume without its claim', VOLUME, '--allow-volume-deletion'],
  ['a terminating object', { 'pods/n/p': object('Pod', { deletionTimestamp: 'now' }) }, '--allow-terminating'],
  ['an unreadable object', { 'secrets/n/s': 'k8s:enc:aescbc:v1:key:short' }, '--allow-unreadable'],
];

const registryOf = (cluster: Cluster): Objects =>
  Object.fromEntries(Object.entries(cluster.keys()).filter(([key]) => key.startsWith('/registry/')));

describe.each(Object.entries(WRITERS))('%s', (name, write) => {
  it.each(GUARDS)(`${name} writes %s only with its flag`, async (_, objects, flag) => {
    const [refusing, allowing] = [new Cluster(), new Cluster()];
    expect(await write(refusing, objects, [])).toMatchObject({ code: 1, err: expect.stringContaining(flag) });
    expect(registryOf(refusing)).toEqual({});
    expect(await write(allowing, objects, [flag])).toMatchObject({ code: 0 });
    expect(registryOf(allowing)).toEqual(under('/registry/', objects));
  });

  it(`${name} writes a whole registry, with each owner before its claim and each claim before its volume`, async () => {
    const cluster = new Cluster();
    const objects = { ...NAMESPACE, ...VOLUME, ...CLAIM, ...OWNER };
    expect(await write(cluster, objects, [])).toMatchObject({ code: 0 });
    expect(registryOf(cluster)).toEqual(under('/registry/', objects));
    const puts = cluster.writes.flatMap(({ success = [] }) => success.flatMap((op) => op.request_put?.key ?? []));
    const kinds = puts.map((key) => Buffer.from(key).toString().split('/')[2]).filter((kind) => kind !== 'namespaces');
    expect(kinds).toEqual(['statefulsets', 'persistentvolumeclaims', 'persistentvolumes']);
  });
});

it('mv does not take a claim away from its volume', async () => {
  const keys = under('/registry/', { ...VOLUME, ...CLAIM, ...OWNER });
  const cluster = new Cluster(keys);
  const { code, err } = await cluster.run('mv /registry/persistentvolumeclaims/n/c /parked --yes');
  expect([code, err, cluster.keys()]).toEqual([1, expect.stringContaining('--allow-volume-deletion'), keys]);
});

it.each(GUARDS)('import and cp write %s outside the registry', async (_, objects) => {
  const cluster = new Cluster();
  const stdin = JSON.stringify(under('/copy/', objects));
  expect(await cluster.run('import -', { stdin })).toMatchObject({ code: 0 });
  expect(await cluster.run('cp /copy/ /second/ --prefix')).toMatchObject({ code: 0 });
  expect(cluster.keys()).toEqual({ ...under('/copy/', objects), ...under('/second/', objects) });
});

it('put and del change a volume and its claim without these guards', async () => {
  const cluster = new Cluster(under('/registry/', CLAIM));
  const volume = under('/registry/', VOLUME);
  expect(await cluster.run('del /registry/persistentvolumeclaims/n/c')).toMatchObject({ code: 0 });
  expect(await cluster.run(['put', ...Object.entries(volume).flat()])).toMatchObject({ code: 0 });
  expect(cluster.keys()).toEqual(volume);
});
