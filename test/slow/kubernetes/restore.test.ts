import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../src/base/text/parse-json.ts';
import { startCluster as startOwnCluster } from '../../../src/embed/index.ts';
import { nameOf, objectAt, objectsAt, remove, textAt } from '../../../src/ecosystem/kubernetes/fields.ts';
import { describeNewestEtcd } from '../../support/servers/describe-etcd.ts';
import { startCluster } from '../../support/servers/etcd-server.ts';
import { printedCommands, runPrinted } from '../../support/printed-commands.ts';
import { run, shellQuote } from '../../support/processes/run.ts';
import { subject } from '../../support/processes/subject.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { ControlPlane, eventually, hasKubernetes } from './control-plane.ts';
import { helmOwner, kubectlOwners, type Owner } from './owners.ts';
import { skipped } from '../../support/skipped.ts';

const TIMEOUT_MS = 400_000;
const apply = 'apply --server-side --force-conflicts --field-manager=etcdctl-restore -f -';
const volumes = ['a', 'b', 'c'];
const fixture = (name: string): string => readFileSync(new URL(`${name}.yaml`, import.meta.url), 'utf8');
const document = (kind: string, name: string, rest: object): string =>
  `---\n${JSON.stringify({ apiVersion: 'v1', kind, metadata: { name }, ...rest })}\n`;
const namespaced = [
  fixture('namespace'),
  document('Secret', 'helm-release', { data: { release: randomBytes(900_000).toString('base64') } }),
  ...Array.from({ length: 30 }, (_, n) => document('ConfigMap', `settings-${n}`, { data: { n: String(n) } })),
].join('');

interface Etcd {
  readonly endpoints: readonly string[];
  stop(): Promise<void>;
}

let directory: string;
let etcd: Etcd;
let plane: ControlPlane;

if (hasKubernetes) {
  describeNewestEtcd('Kubernetes, restored from the history of etcd', (release) =>
    suite(() => startCluster({ release }), 'history'),
  );
  describe('Kubernetes on our server, restored from a snapshot', () => suite(() => startOwnCluster(), 'snapshot'));
} else {
  const reason = 'KUBE_BIN does not name a folder with kube-apiserver, kube-controller-manager and kubectl';
  if (process.env.ETCD_REQUIRED === '1') throw new Error(reason);
  process.stderr.write(`skipped the tests with a real control plane: ${reason}\n`);
  skipped('objects are restored into a real control plane', reason);
}

async function etcdctl(...args: string[]): Promise<string> {
  const env = {
    PATH: process.env.PATH,
    HOME: directory,
    ETCDCTL_ENDPOINTS: etcd.endpoints[0],
    ETCDCTL_COMMAND_TIMEOUT: '60s',
  };
  const { exitCode, stdout, stderr } = await run({
    argv: [subject('etcdctl'), ...args],
    env,
    cwd: directory,
    timeoutMs: 90_000,
  });
  expect(exitCode, stderr.toString()).toBe(0);
  return stdout.toString();
}

/** Records the current state, and returns the etcdctl arguments that will later read manifests of that state. */
async function mark(source: 'history' | 'snapshot'): Promise<string[]> {
  const flags = ['--manifest', `--encryption-config=${plane.encryptionConfig}`];
  if (source === 'history')
    return ['get', `--rev=${JSON.parse(await etcdctl('get', 'x', '-w', 'json')).header.revision}`, ...flags];
  await etcdctl('snapshot', 'save', 'saved.db');
  return ['snapshot', 'get', 'saved.db', ...flags];
}

const list = async (what: string, input?: string): Promise<JsonObject[]> =>
  JSON.parse(await plane.kubectl(`get ${what} -o json`, input)).items;

/** Returns an object without the fields that Kubernetes assigns when it creates the object. */
function content(object: JsonObject): unknown {
  const spec = objectAt(object, 'spec');
  const id = `${textAt(object, 'kind')}/${nameOf(object)}`;
  const uid = textAt(object, 'metadata', 'uid');
  if (id === 'Service/web') {
    remove(spec, 'clusterIP', 'clusterIPs', 'healthCheckNodePort');
    remove(objectsAt(spec, 'ports')[0] ?? {}, 'nodePort');
  }
  if (id === 'Secret/app-token') remove(object, 'data');
  if (id !== 'Mouse/first') remove(object, 'status');
  remove(spec, 'ephemeralContainers');
  return JSON.parse(JSON.stringify({ ...object, metadata: id }).replaceAll(uid, 'UID'));
}

const bindings = (): Promise<string[]> =>
  eventually(async () => {
    const objects = await list('pvc,pv -n shop');
    expect(objects.map((each) => textAt(each, 'status', 'phase'))).toEqual(Array(6).fill('Bound'));
    return objects.map((each) => `${nameOf(each)} ${textAt(each, 'spec', 'volumeName')}`);
  });

async function createNamespace(): Promise<void> {
  await plane.kubectl('create -f -', fixture('definition') + document('Namespace', 'shop', {}));
  for (const name of volumes) {
    const path = join(directory, name);
    mkdirSync(path);
    writeFileSync(join(path, 'file'), name);
    const spec = {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path },
      persistentVolumeReclaimPolicy: 'Delete',
    };
    await plane.kubectl('create -f -', document('PersistentVolume', name, { spec }));
  }
  plane.startControllers();
  await eventually(() => plane.kubectl('get -n shop serviceaccount/default'));
  await plane.kubectl('create -n shop -f -', namespaced);
  await plane.kubectl('debug -n shop single --image=none --profile=general');
}

/** Waits until the garbage collector has handled an object that is newer than the restored ones. */
async function awaitGarbageCollector(): Promise<void> {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Secret', name: 'gone', uid: '1' }];
  await plane.kubectl('create -f -', document('ConfigMap', '', { metadata: { name: 'orphan', ownerReferences } }));
  await plane.kubectl('wait --for=delete configmap/orphan --timeout=120s');
}

function suite(start: () => Promise<Etcd>, source: 'history' | 'snapshot'): void {
  beforeAll(async () => {
    directory = temporaryFolder('control-plane-');
    plane = new ControlPlane(directory);
    etcd = await start();
    await plane.startApiServer(`http://${etcd.endpoints[0]?.replace('http://', '')}`);
  }, TIMEOUT_MS);

  afterAll(async () => {
    await plane.stop();
    await etcd.stop();
  });

  it('there is a fixture for every Kubernetes kind that can be created', async () => {
    const kinds = (await plane.kubectl('api-resources --verbs=create,list --no-headers')).match(/\w+$/gm) ?? [];
    const fixtures = fixture('cluster') + fixture('namespace');
    expect(kinds.filter((kind) => !fixtures.includes(`\nkind: ${kind}\n`))).toEqual(['Namespace', 'PersistentVolume']);
  });

  it(
    'a deleted Kubernetes object is recreated unchanged from its manifest, for the kinds in the cluster fixture',
    { timeout: TIMEOUT_MS },
    () => checkRestoredKinds(source),
  );
  it('piping manifests into kubectl restores a deleted namespace', { timeout: TIMEOUT_MS }, () =>
    checkRestoredNamespace(source),
  );
  // The commands for a snapshot differ only in their source, which unit tests cover.
  if (source === 'snapshot') return;
  it(
    'kubectl apply and Helm treat restored objects exactly like objects that were never deleted',
    { timeout: TIMEOUT_MS },
    () => checkOwnersAreKept(source),
  );
  it('the printed steps bind a retained volume again, and do no harm when they are repeated', checkPrintedSteps);
}

async function checkRestoredKinds(source: 'history' | 'snapshot'): Promise<void> {
  const objects = fixture('cluster');
  await plane.kubectl('create -f -', objects);
  const before = await list('-f -', objects);
  const get = await mark(source);
  await plane.kubectl('delete -f - --wait=false', objects);
  const finalize = 'patch volumeattributesclass/gold --type=merge -p {"metadata":{"finalizers":null}}';
  await plane.kubectl(finalize);
  await plane.kubectl('delete -f - --ignore-not-found', objects);
  const all = JSON.parse(
    await etcdctl(...get, '-w', 'json', `--kind=${before.map((each) => textAt(each, 'kind')).join()}`),
  );
  const items = objectsAt(all, 'items').filter((item) =>
    before.some((each) => each['kind'] === item['kind'] && nameOf(each) === nameOf(item)),
  );
  await plane.kubectl('create -f -', JSON.stringify({ ...all, items }));
  expect((await list('-f -', objects)).map(content)).toEqual(before.map(content));
  await plane.kubectl('delete -f - --wait=false', objects);
}

async function checkRestoredNamespace(source: 'history' | 'snapshot'): Promise<void> {
  await createNamespace();
  const bound = await bindings();
  const before = await list('-n shop -f -', namespaced);
  expect(before.length).toBeGreaterThan(60);
  expect(await etcdctl('get', '--kind=Mouse', '--keys-only')).toBe('/registry/example.test/mice/shop/first\n\n');
  const get = await mark(source);
  // The backup still has the reclaim policy Delete. Two volumes remain as Released. Only the files of the third remain.
  await plane.kubectl('patch pv a b c -p {"spec":{"persistentVolumeReclaimPolicy":"Retain"}}');
  await plane.kubectl('delete namespace/shop pv/c');

  await plane.kubectl(apply, await etcdctl(...get, '--namespace=shop'));

  expect(await bindings()).toEqual(bound);
  await awaitGarbageCollector();
  expect((await list('-n shop -f -', namespaced)).map(content)).toEqual(before.map(content));
  await eventually(async () => {
    expect(await list('pods -n shop -l app=web')).toHaveLength(3);
    expect(await plane.kubectl('get -n shop secret/app-token -o jsonpath={.data.token}')).not.toBe('');
  });

  // Restore a second time, with the command that etcdctl prints on stderr for a snapshot.
  await plane.kubectl(apply, await etcdctl(...get, '--namespace=shop'));
  if (source === 'snapshot') await plane.kubectl('annotate pvc --all -n shop pv.kubernetes.io/bind-completed-');
  expect(await bindings()).toEqual(bound);
  expect(volumes.map((name) => readFileSync(join(directory, name, 'file'), 'utf8'))).toEqual(volumes);
}

/** Returns the tools' objects with their ownership records, without the fields that differ between namespaces. */
async function ownedObjects(namespace: string, owners: readonly Owner[]): Promise<unknown[]> {
  const objects = await list(`secret,sa,cm,mice,svc,deploy -n ${namespace} --show-managed-fields`);
  return objects
    .filter((object) => owners.some(({ name }) => name === nameOf(object)))
    .map((object) => {
      const metadata = objectAt(object, 'metadata');
      const managers = objectsAt(metadata, 'managedFields').filter(
        ({ manager }) => manager !== 'kube-controller-manager',
      );
      metadata['managedFields'] = managers.map((entry) => JSON.stringify({ ...entry, time: undefined })).sort();
      remove(metadata, 'uid', 'resourceVersion', 'creationTimestamp', 'generation');
      remove(object, 'status');
      return JSON.parse(JSON.stringify(object).replaceAll(namespace, 'NAMESPACE'));
    });
}

async function checkOwnersAreKept(source: 'history' | 'snapshot'): Promise<void> {
  const helms = (process.env.HELM_PROGRAMS ?? '').split(delimiter).filter(Boolean);
  if (helms.length === 0) process.stderr.write('skipped Helm as an owner: HELM_PROGRAMS is not set\n');
  const owners = [...kubectlOwners(plane), ...helms.map((helm, n) => helmOwner(plane, helm, `helm${n}`, directory))];
  const namespaces = ['never-deleted', 'once-deleted'] as const;
  const inBoth = (step: (owner: Owner, namespace: string) => Promise<unknown> | undefined): Promise<unknown> =>
    Promise.all(namespaces.flatMap((namespace) => owners.map(async (owner) => step(owner, namespace))));
  const expectEqual = async (): Promise<void> => {
    const [kept, restored] = await Promise.all(namespaces.map((namespace) => ownedObjects(namespace, owners)));
    expect(restored).toEqual(kept);
    expect(restored).toHaveLength(6 * owners.length);
    expect(JSON.stringify(restored).match(/"generated":"eA=="|"replicas":4/g)).toHaveLength(2 * owners.length);
  };
  await plane.kubectl('create -f -', namespaces.map((name) => document('Namespace', name, {})).join(''));
  await inBoth(async (owner, namespace) => {
    await owner.apply(namespace, 1);
    await plane.kubectl(`patch -n ${namespace} secret/${owner.name} -p {"stringData":{"generated":"x"}}`);
    await plane.kubectl(`scale -n ${namespace} deploy/${owner.name} --replicas=4`);
  });
  const get = await mark(source);
  await plane.kubectl('delete namespace once-deleted');

  const options = { env: plane.env, cwd: directory, timeoutMs: 150_000 };
  const flags = `--namespace=once-deleted --endpoints=${etcd.endpoints[0]}`;
  const steps = printedCommands((await runPrinted(`etcdctl ${get.map(shellQuote).join(' ')} ${flags}`, options)).err);
  expect(steps).toHaveLength(2);
  for (const step of steps) expect(await runPrinted(`set -o pipefail; ${step}`, options)).toMatchObject({ code: 0 });

  await expectEqual();
  for (const version of [1, 2] as const) {
    await inBoth((owner, namespace) => owner.apply(namespace, version));
    await expectEqual();
  }
  await inBoth((owner, namespace) => owner.switchMode?.(namespace));
  await expectEqual();
  // The ownership records are now newer than the records in the script.
  expect(
    await runPrinted(steps[1]?.replace(' | sh', ' | grep -v -e ^restore.Se -e ^restore.[DM] | sh') ?? '', options),
  ).toMatchObject({
    code: 1,
    err: expect.stringContaining('ConfigMap.v1./client is left as it is'),
  });
  await expectEqual();
}

async function checkPrintedSteps(): Promise<void> {
  plane.startControllers();
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'kept' };
  const size = { storage: '1Gi' };
  const volume = { ...storage, capacity: size, persistentVolumeReclaimPolicy: 'Retain', hostPath: { path: directory } };
  await plane.kubectl(
    'create -f -',
    document('Namespace', 'kept', {}) + document('PersistentVolume', 'kept', { spec: volume }),
  );
  await plane.kubectl(
    'create -n kept -f -',
    document('PersistentVolumeClaim', 'c', { spec: { ...storage, resources: { requests: size } } }),
  );
  const reaches = (object: string, phase: string) =>
    plane.kubectl(`wait -n kept ${object} --for=jsonpath={.status.phase}=${phase} --timeout=80s`);
  const binding = () => plane.kubectl('get pv/kept -o jsonpath={.spec.claimRef.uid}');
  const options = { env: plane.env, cwd: directory, timeoutMs: 90_000 };
  const stepsOf = async (command: string): Promise<string[]> =>
    (await runPrinted(command, options)).err.match(/^ {2,}(?:kubectl|etcd[cu]tl .*\|) .*/gm) ?? [];

  /** Runs the steps twice. The second time, the guards must keep them from resetting the binding. */
  async function paste(steps: readonly string[]): Promise<void> {
    for (const step of steps) expect(await runPrinted(step, options), step).toMatchObject({ code: 0 });
    await reaches('pvc/c', 'Bound');
    const bound = await binding();
    expect(await runPrinted(steps[0] ?? '', options)).toMatchObject({ code: 1 });
    expect(await binding()).toBe(bound);
  }

  await reaches('pvc/c', 'Bound');
  await plane.kubectl('delete -n kept pvc/c');
  await reaches('pv/kept', 'Released');
  const deletedAt = /^revision (\d+)/m.exec(
    await etcdctl('history', '/registry/persistentvolumeclaims/kept/c', '--limit=1'),
  )?.[1];
  await paste(await stepsOf(`etcdctl rollback --undo-rev=${deletedAt} --yes --endpoints=${etcd.endpoints[0]}`));

  await plane.kubectl('delete namespace kept');
  await etcdctl('snapshot', 'save', 'late.db');
  const late = await runPrinted('etcdutl snapshot get late.db --namespace=kept --manifest', options);
  await paste(await stepsOf(printedCommands(late.err)[0] ?? ''));
}
