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

const ALL_FLAGS = [...GUARDS.map(([, , flag]) => flag), '--allow-partial-names', '--allow-misplaced', '--yes'];

/** Returns every flag of a command that lifts a guard, except one flag. */
const allBut = (command: string, flag: string): string[] => [
  ...ALL_FLAGS.filter((each) => each !== flag && (command !== 'rollback' || each !== '--allow-misplaced')),
  ...(['import', 'rollback'].includes(command) ? ['--include-locks'] : []),
];

const registryOf = (cluster: Cluster): Objects =>
  Object.fromEntries(Object.entries(cluster.keys()).filter(([key]) => key.startsWith('/registry/')));

describe.each(Object.entries(WRITERS))('%s', (name, write) => {
  it.each(GUARDS)(`${name} writes %s with its flag, and with no other flag`, async (_, objects, flag) => {
    const [refusing, allowing] = [new Cluster(), new Cluster()];
    expect(await write(refusing, objects, allBut(name, flag))).toMatchObject({
      code: 1,
      err: expect.stringContaining(flag),
    });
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

describe.each(['Failed', 'Released'])('a volume in the phase %s, whose claim was gone at the source', (phase) => {
  const unbound = { 'persistentvolumes/v': object('PersistentVolume', {}, { spec, status: { phase } }) };
  const whole = Object.fromEntries(
    ['default', 'kube-system'].map((name) => [`namespaces/${name}`, object('Namespace', { name })]),
  );
  const importing = (objects: Objects, cluster = new Cluster()) =>
    WRITERS['import']!(cluster, objects, ['--if-exists=replace']);
  const refusal = { code: 1, err: expect.stringContaining('--allow-volume-deletion') };

  it(`import writes a ${phase} volume with a whole registry, but not alone`, async () => {
    expect(await importing({ ...whole, ...unbound })).toMatchObject({ code: 0 });
    expect(await importing(unbound)).toMatchObject(refusal);
  });

  it(`a whole registry does not make a volume ${phase} that is in use here, and lifts no other guard`, async () => {
    const inUse = new Cluster(under('/registry/', { ...VOLUME, ...OWNER }));
    expect(await importing({ ...whole, ...unbound }, inUse)).toMatchObject(refusal);
    // One terminating object among many is a matter of its own exemption.
    for (const [, objects, flag] of GUARDS.filter(([, , each]) => each !== '--allow-terminating'))
      expect(await importing({ ...whole, ...unbound, ...objects })).toMatchObject({
        err: expect.stringContaining(flag),
      });
  });
});

describe('a slash that the renaming doubles', () => {
  const KEYS = { '/pg/leader': 'a' };
  const others = (command: string) => allBut(command, '--allow-partial-names');
  const doubled = { code: 1, err: expect.stringMatching(/becomes "\/main\/\/.*add --allow-partial-names/s) };

  it.each(['cp', 'mv'])('%s refuses to double a slash, whichever other guards are lifted', async (verb) => {
    const cluster = new Cluster(KEYS);
    expect(await cluster.run([verb, '/pg', '/main/', '--prefix', ...others(verb)])).toMatchObject(doubled);
    expect(cluster.keys()).toEqual(KEYS);
  });

  it('import --prune refuses to double a slash, deletes nothing, and says which slash to leave out', async () => {
    const cluster = new Cluster({ '/main/pg/leader': 'a' });
    const line = ['import', '-', '--prune=/main/', ...others('import')];
    const refused = await cluster.run([...line, '--to-prefix=/main/'], { stdin: JSON.stringify(KEYS) });
    expect(refused).toMatchObject(doubled);
    expect(refused.err).toContain('leave it out at the end of --to-prefix');
    expect(
      await cluster.run([...line, '--to-prefix=/main', '--resume'], { stdin: JSON.stringify(KEYS) }),
    ).toMatchObject({ code: 0 });
    expect(cluster.keys()).toEqual({ '/main/pg/leader': 'a' });
  });

  it.each([[['--prefix=/pg']], [[]]])('a single mirror with %j refuses to double a slash', async (prefix) => {
    expect(await mirror(new Cluster(), KEYS, ['--once', '--dest-prefix=/main/', ...prefix])).toMatchObject(doubled);
  });

  it('a key that has two slashes at the source is copied, and so are flattened keys', async () => {
    const cluster = new Cluster({ '/pg//a': '1' });
    expect(await cluster.run('mv /pg/ /main/ --prefix')).toMatchObject({ code: 0, err: '' });
    await cluster.run('import - --flatten --to-prefix=/shop/', { stdin: 'db:\n  host: h\n' });
    expect(cluster.keys()).toEqual({ '/main//a': '1', '/shop/db/host': 'h' });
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
  ])('import and a single mirror write %s only with --allow-misplaced', async (_, from, value, to) => {
    const cluster = new Cluster();
    const [line, flags] = [
      `--from-prefix=${from} --to-prefix=${to}`,
      ['--once', `--prefix=${from}`, `--dest-prefix=${to}`],
    ];
    const refusal = { code: 1, err: expect.stringContaining('give --allow-misplaced') };
    expect(
      await importing(cluster, `${from}c`, value, `${line} ${allBut('import', '--allow-misplaced').join(' ')}`),
    ).toMatchObject(refusal);
    expect(await mirror(cluster, { [`${from}c`]: value }, [...flags, '--yes'])).toMatchObject(refusal);
    expect(cluster.keys()).toEqual({});
    expect(await importing(cluster, `${from}c`, value, `${line} --allow-misplaced`)).toMatchObject({ code: 0 });
    const mirrored = await mirror(new Cluster(), { [`${from}c`]: value }, [...flags, '--allow-misplaced']);
    expect(mirrored).toMatchObject({ code: 0 });
  });

  it.each(['cp', 'mv'])('%s to another namespace needs --allow-misplaced, or the answer of a person', async (verb) => {
    const keys = { '/registry/configmaps/shop/c': CONFIG };
    const run = (flags: string, options = {}) =>
      new Cluster(keys).run(`${verb} /registry/configmaps/shop/c /registry/configmaps/copy/c ${flags}`, options);
    const refusal = { code: 1, err: expect.stringContaining('give --allow-misplaced') };
    expect(await run('--yes')).toMatchObject(refusal);
    expect(await run('--yes', { tty: true, isBehindExec: true, stdin: 'y\n' })).toMatchObject(refusal);
    expect(await run('--yes', { tty: true, stdin: 'n\n' })).toMatchObject({ code: 1 });
    expect(await run('--yes', { tty: true, stdin: 'y\n' })).toMatchObject({ code: 0 });
    expect(await run('--allow-misplaced')).toMatchObject({ code: 0 });
  });

  it('--yes confirms the move of an object out of the registry, and back to its own key', async () => {
    const keys = { '/registry/configmaps/shop/c': CONFIG };
    const cluster = new Cluster(keys);
    expect((await cluster.run('mv /registry/configmaps/shop/c /parked')).err).toContain('give --yes');
    expect(await cluster.run('mv /registry/configmaps/shop/c /parked --yes')).toMatchObject({ code: 0 });
    expect(await cluster.run('mv /parked /registry/configmaps/shop/c --yes')).toMatchObject({ code: 0 });
    expect(cluster.keys()).toEqual(keys);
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
    const refused = await mirror(cluster, keys, [...flags, ...allBut('make-mirror', flag)]);
    expect(refused).toMatchObject({ code: 1, err: expect.stringContaining(flag) });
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

  it('--resync does not empty the destination from a source without keys, and shows the del that would', async () => {
    const cluster = new Cluster(KEYS);
    const flags = ['--once', '--resync', '--prefix=/app/', `--checkpoint=${temporaryFolder('mirror-')}/app.json`];
    const { code, err } = await mirror(cluster, { '/other': '1' }, [...flags, ...allBut('make-mirror', '')]);
    expect([code, cluster.keys()]).toEqual([1, KEYS]);
    expect(err).toMatch(/: etcdctl del --prefix \/app\/ --only-endpoints=dest:1\b/);
    await cluster.run('del --prefix /app/');
    expect(await mirror(cluster, { '/other': '1' }, flags)).toMatchObject({ code: 0 });
  });

  it("--resync does not delete the keys beside the destination's folder", async () => {
    const cluster = new Cluster(KEYS);
    const flags = ['--once', '--resync', '--prefix=/app', `--checkpoint=${temporaryFolder('mirror-')}/app.json`];
    expect(await mirror(cluster, { '/app/a': 'new' }, flags)).toMatchObject(partial);
    expect(cluster.keys()).toEqual(KEYS);
  });
});
