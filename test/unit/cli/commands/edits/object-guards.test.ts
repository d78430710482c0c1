/** Runs every command that writes a set of keys against each guard for Kubernetes. */
import { describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../../src/cli/etcdctl-tree.ts';
import type { ClientConfig } from '../../../../../src/client/index.ts';
import { type CliRun, runCli } from '../../../../support/cli.ts';
import { allCommands } from '../../../../support/command-tree.ts';
import { temporaryFolder } from '../../../../support/temporary-folder.ts';
import { Cluster } from './cluster.ts';

/** Values by their keys below /registry/. */
type Objects = Readonly<Record<string, string>>;
const under = (prefix: string, objects: Objects): Objects =>
  Object.fromEntries(Object.entries(objects).map(([key, value]) => [prefix + key, value]));

const copying = (verb: string) => (cluster: Cluster, objects: Objects, flags: string[]) => {
  cluster.put(under('/copy/', objects));
  return cluster.run([verb, '/copy/', '/registry/', '--prefix', '--yes', ...flags]);
};

/** Runs a mirror from another cluster, which has these keys. */
function mirror(cluster: Cluster, keys: Objects, flags: readonly string[]): Promise<CliRun> {
  const source = new Cluster(keys);
  source.clusterId = 99n;
  const connect = ({ endpoints }: ClientConfig) => (endpoints[0] === 'dest:1' ? cluster : source).connect();
  return runCli(['make-mirror', ...flags, 'dest:1'], connect);
}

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
  'scripts for Go rely on it, or it writes the keys that the user names': ['put', 'txn', 'del', 'edit'],
  'it has its own tests below, because it cannot order its writes': ['make-mirror'],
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

describe('an object under the key of another object', () => {
  const CONFIG = object('ConfigMap', { name: 'c', namespace: 'shop' });
  const ENCRYPTED = 'k8s:enc:secretbox:v1:key:data';
  const importing = (cluster: Cluster, key: string, value: string, line: string) =>
    cluster.run(`import - ${line}`.trim(), { stdin: JSON.stringify({ [key]: value }) });

  it.each([
    ['a new namespace', '/registry/configmaps/shop/', CONFIG, '/registry/configmaps/scratch/'],
    ['a new kind', '/registry/configmaps/shop/', CONFIG, '/registry/secrets/shop/'],
    ['an edited key', '/registry/configmaps/scratch/', CONFIG, '/registry/configmaps/scratch/'],
    ['a new namespace for an encrypted value', '/registry/secrets/shop/', ENCRYPTED, '/registry/secrets/scratch/'],
  ])('import and a single mirror write %s only with --yes', async (_, from, value, to) => {
    const cluster = new Cluster();
    const [line, flags] = [
      `--from-prefix=${from} --to-prefix=${to}`,
      ['--once', `--prefix=${from}`, `--dest-prefix=${to}`],
    ];
    const refusal = { code: 1, err: expect.stringContaining("this would change Kubernetes' objects") };
    expect(await importing(cluster, `${from}c`, value, line)).toMatchObject(refusal);
    expect(await mirror(cluster, { [`${from}c`]: value }, flags)).toMatchObject(refusal);
    expect(cluster.keys()).toEqual({});
    expect(await importing(cluster, `${from}c`, value, `${line} --yes`)).toMatchObject({ code: 0 });
    expect(await mirror(new Cluster(), { [`${from}c`]: value }, [...flags, '--yes'])).toMatchObject({ code: 0 });
  });

  it.each([
    ['/kept/configmaps/shop/c', CONFIG, '--from-prefix=/kept/ --to-prefix=/registry/'],
    [
      '/registry/configmaps/scratch/c',
      CONFIG,
      '--from-prefix=/registry/configmaps/scratch/ --to-prefix=/registry/configmaps/shop/',
    ],
    ['/registry/secrets/shop/c', ENCRYPTED, ''],
    ['/registry/masterleases/192.0.2.10', object('Endpoints', {}), ''],
  ])('import writes %s to the key that fits its object', async (key, value, line) => {
    expect(await importing(new Cluster(), key, value, line)).toMatchObject({ code: 0, err: '' });
  });
});

describe('make-mirror', () => {
  it.each(GUARDS)('a single mirror of one kind writes %s only with its flag', async (_, objects, flag) => {
    const keys = under('/registry/', objects);
    const flags = ['--once', `--prefix=/registry/${Object.keys(objects)[0]!.split('/')[0]}/`];
    const cluster = new Cluster();
    expect(await mirror(cluster, keys, flags)).toMatchObject({ code: 1, err: expect.stringContaining(flag) });
    expect(cluster.keys()).toEqual({});
    expect(await mirror(cluster, keys, [...flags, flag])).toMatchObject({ code: 0 });
    expect(cluster.keys()).toEqual(keys);
  });

  it.each(['/registry/', '/registry', '/'])(
    'a mirror of %s copies a volume that was unbound at the source',
    async (prefix) => {
      const [cluster, keys] = [new Cluster(), under('/registry/', VOLUME)];
      expect(await mirror(cluster, keys, ['--once', `--prefix=${prefix}`])).toMatchObject({ code: 0 });
      expect(cluster.keys()).toEqual(keys);
    },
  );

  const KEYS = { '/app/a': '1', '/app2/b': '2' };
  const partial = { code: 1, err: expect.stringContaining('add --allow-partial-names') };

  it.each([[['--prefix=/app']], [['--prefix=/app/', '--dest-prefix=/copy']]])(
    'a single mirror with %j needs --allow-partial-names, and --yes is not enough',
    async (prefixes) => {
      const cluster = new Cluster();
      expect(await mirror(cluster, KEYS, ['--once', '--yes', ...prefixes])).toMatchObject(partial);
      expect(cluster.keys()).toEqual({});
      expect(await mirror(cluster, KEYS, ['--once', '--allow-partial-names', ...prefixes])).toMatchObject({ code: 0 });
    },
  );

  it("Go's mirror takes its prefixes as they are typed, and has no guards for Kubernetes", async () => {
    const [cluster, volume] = [new Cluster(), under('/registry/', VOLUME)];
    await mirror(cluster, KEYS, ['--prefix=/app']);
    await mirror(cluster, volume, ['--prefix=/registry/persistentvolumes/']);
    expect(cluster.keys()).toEqual({ ...KEYS, ...volume });
  });

  it('a mirror needs --allow-partial-names only until it has its checkpoint', async () => {
    const cluster = new Cluster();
    const flags = ['--once', '--prefix=/app', `--checkpoint=${temporaryFolder('mirror-')}/app.json`];
    expect(await mirror(cluster, KEYS, flags)).toMatchObject(partial);
    expect(await mirror(cluster, KEYS, [...flags, '--allow-partial-names'])).toMatchObject({ code: 0 });
    expect(await mirror(cluster, KEYS, flags)).toMatchObject({ code: 0, err: '' });
  });

  it("--resync does not delete the keys beside the destination's folder", async () => {
    const cluster = new Cluster(KEYS);
    const flags = ['--once', '--resync', '--prefix=/app', `--checkpoint=${temporaryFolder('mirror-')}/app.json`];
    expect(await mirror(cluster, { '/app/a': 'new' }, flags)).toMatchObject(partial);
    expect(cluster.keys()).toEqual(KEYS);
  });
});
