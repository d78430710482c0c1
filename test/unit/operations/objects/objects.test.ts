import { describe, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import type { ReadRange } from '../../../../src/client/pages/pages.ts';
import { clusterKeys, keyOf, type KeySource } from '../../../../src/operations/source/index.ts';
import { StatusCode } from '../../../../src/protocol/grpc/index.ts';
import {
  buildManifests,
  keyFilterOf,
  type Built,
  type Selection,
  selectObjects,
} from '../../../../src/operations/objects/index.ts';
import { RangeResponse } from '../../../../src/protocol/wire/gen/rpc/kv.ts';
import type { KeyValue } from '../../../../src/protocol/wire/index.ts';
import { type PackedKeyValues, packedRange } from '../../../../src/protocol/wire/packed-range.ts';
import { warningOf } from '../../../support/advice.ts';
import { KeyStore } from '../../../support/fakes/key-store.ts';

type Values = Record<string, unknown>;
const text = (bytes: Uint8Array = Buffer.of()): string => Buffer.from(bytes).toString();
const pairs = (values: Values): KeyValue[] =>
  Object.entries(values)
    .map(([key, value]) => ({
      key: Buffer.from(key.startsWith('/') ? key : `/registry/${key}`),
      value: Buffer.from(typeof value === 'string' ? value : JSON.stringify(value)),
      create_revision: 1n,
      mod_revision: 1n,
      version: 1n,
      lease: 0n,
    }))
    .sort((a, b) => a.key.compare(b.key));

const sourceOf = (range: ReadRange<PackedKeyValues>): KeySource =>
  clusterKeys(new KeyStore({}).reading(), () => ({ range }));

const storeOf = (values: Values, requests: string[] = []): KeySource =>
  sourceOf(({ key, range_end, revision = 0n, keys_only }) => {
    requests.push(`${keys_only ? 'keys' : 'values'} ${text(key)} @${revision}`);
    const kvs = pairs(values).filter(
      (kv) => keyOf(kv) === text(key) || (keyOf(kv) > text(key) && keyOf(kv) < text(range_end)),
    );
    const header = { cluster_id: 1n, member_id: 1n, revision: 9n, raft_term: 1n };
    return Promise.resolve(
      packedRange.decode(
        RangeResponse.encode(RangeResponse.fromPartial({ header, kvs, count: BigInt(kvs.length) })).finish(),
      ),
    );
  });

const object = (kind: string, name: string, rest = {}): object => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...rest,
});
const definitionKey = 'apiextensions.k8s.io/customresourcedefinitions/mice.example.test';
const definition = (spec = {}): Values => ({
  [definitionKey]: object('CustomResourceDefinition', 'mice.example.test', {
    spec: { names: { kind: 'Mouse', shortNames: ['mo'] }, versions: [{ name: 'v2', served: true }], ...spec },
  }),
});
const mouse = { 'example.test/mice/shop/m': object('Mouse', 'm', { apiVersion: 'example.test/v1' }) };

describe('keyFilterOf', () => {
  const stored = { ...definition(), 'pods/shop/a': '' };
  /** Most of these keys are not stored, like the keys of deleted objects in a history. */
  const keys = ['example.test/mice/shop/m', 'health', 'minions/shop', 'namespaces/shop', 'pods/shop/b', 'pods/shop2/a'];
  async function filter(selection: Partial<Selection>, store = storeOf(stored)): Promise<unknown> {
    const whole = { range: undefined, namespace: undefined, kinds: [], ...selection };
    const { range, matches, unknownKinds } = await keyFilterOf(store, whole);
    return {
      range: [text(range.key), text(range.range_end)],
      keys: keys.filter((key) => matches(Buffer.from(`/registry/${key}`))),
      unknownKinds: unknownKinds(),
    };
  }

  it('a key filter selects the objects of a namespace, and the Namespace itself', async () => {
    expect(await filter({ namespace: 'shop' })).toEqual({
      range: ['/registry/', '/registry0'],
      keys: ['example.test/mice/shop/m', 'namespaces/shop', 'pods/shop/b'],
      unknownKinds: [],
    });
  });

  it.each([
    ['Mouse', true],
    ['mo', true],
    ['mice', false],
  ])('a key filter knows the custom resource %s, and reads definitions only if it must', async (kind, readsValues) => {
    const requests: string[] = [];
    expect(await filter({ kinds: [kind, 'no'] }, storeOf(stored, requests))).toMatchObject({
      keys: ['example.test/mice/shop/m', 'minions/shop'],
      unknownKinds: [],
    });
    expect(requests.some((request) => request.startsWith('values'))).toBe(readsValues);
  });

  it('a key filter reports a kind that no key had, but not a kind that only another namespace has', async () => {
    expect(await filter({ namespace: 'other', kinds: ['po', 'podz'] })).toMatchObject({
      keys: [],
      unknownKinds: ['podz'],
    });
  });

  it("a key filter covers OpenShift's prefixes if the default prefix has no keys", async () => {
    const store = storeOf({ '/kubernetes.io/pods/shop/a': '', '/openshift.io/routes/shop/a': '' });
    expect(await filter({ namespace: 'shop' }, store)).toMatchObject({ range: ['/kubernetes.io/', '/openshift.io0'] });
  });

  it('a key filter does without definitions that the user may not read, but passes on other errors', async () => {
    const selection = {
      range: { key: Buffer.from('/registry/example.test/'), range_end: Buffer.of(0) },
      kinds: ['mice'],
    };
    const failing = (message: string): KeySource => sourceOf(() => Promise.reject(new ClientError('config', message)));
    expect(await filter(selection, failing('etcdserver: permission denied'))).toMatchObject({
      keys: ['example.test/mice/shop/m'],
    });
    await expect(filter(selection, failing('etcdserver: no leader'))).rejects.toThrow('no leader');
  });
});

describe('selectObjects', () => {
  const values = {
    ...definition(),
    ...mouse,
    health: '',
    'namespaces/shop': '',
    'minions/shop': '',
    'pods/shop/a': '',
    'pods/shop/b': '',
    'pods/shop2/a': '',
  };
  async function select(selection: Partial<Selection>, keysOnly = true, stored: Values = values): Promise<unknown> {
    const requests: string[] = [];
    const whole = { range: undefined, namespace: undefined, kinds: [], ...selection };
    const { kvs, unknownKinds } = await selectObjects(storeOf(stored, requests), whole, {
      keysOnly,
      encryption: undefined,
    });
    return { keys: kvs.map((kv) => keyOf(kv).replace('/registry/', '')), unknownKinds, requests };
  }

  it('selectObjects reads only the values in the namespace, all at one revision', async () => {
    const starts = ['example.test/mice/shop/m', 'namespaces/shop', 'pods/shop/a'];
    expect(await select({ namespace: 'shop' }, false)).toEqual({
      keys: [...starts, 'pods/shop/b'],
      unknownKinds: [],
      requests: ['keys /registry/ @0', ...starts.slice(0, 2).map((key) => `values /registry/${key} @9`)],
    });
  });

  it.each(['Node', 'nodes', 'no'])('selectObjects finds %s in one scan', async (kind) => {
    expect(await select({ kinds: [kind] })).toEqual({
      keys: ['minions/shop'],
      unknownKinds: [],
      requests: ['keys /registry/ @0'],
    });
  });

  it.each(['Mouse', 'mo', 'mice', 'mice.example.test'])(
    'selectObjects finds custom resources by the name %s',
    async (kind) => {
      expect(await select({ kinds: [kind, 'no', 'pods.other.test'] })).toMatchObject({
        keys: ['example.test/mice/shop/m', 'minions/shop'],
        unknownKinds: ['pods.other.test'],
      });
    },
  );

  it("selectObjects stays within a given range, and finds OpenShift's prefixes if no range is given", async () => {
    const range = { key: Buffer.from('/registry/n'), range_end: Buffer.from('/registry/o') };
    expect(await select({ namespace: 'shop', range })).toMatchObject({ keys: ['namespaces/shop'] });
    const stored = { '/kubernetes.io/pods/shop/a': '', '/openshift.io/routes/shop/a': '' };
    expect(await select({ namespace: 'shop' }, true, stored)).toMatchObject({ keys: Object.keys(stored) });
  });
});

const keep = ({ manifest }: Built) => manifest;

const build = (values: Values, others: Values = {}, isWholeNamespace = false, now?: Values) =>
  buildManifests(
    { store: storeOf({ ...values, ...others }), current: now && storeOf(now), encryption: undefined },
    pairs(values),
    { isWholeNamespace, keep },
  );
const claimObject = object('PersistentVolumeClaim', 'c', {
  metadata: { name: 'c', namespace: 'shop' },
  spec: { volumeName: 'v' },
});
const claim = { 'persistentvolumeclaims/shop/c': claimObject };
const volume = (name: string, phase = 'Bound'): Values => ({
  'persistentvolumes/v': object('PersistentVolume', 'v', {
    spec: { claimRef: { namespace: 'shop', name, uid: '1' } },
    status: { phase },
  }),
});
const restored = (reference = {}): object =>
  object('PersistentVolume', 'v', { spec: { claimRef: { namespace: 'shop', name: 'c', ...reference } } });

describe('buildManifests', () => {
  it.each([undefined, {}, volume('c', 'Released')])(
    'buildManifests restores a namespace with its volumes: %#',
    async (now) => {
      const unbound = object('PersistentVolumeClaim', 'd');
      const values = {
        ...claim,
        'persistentvolumeclaims/shop/d': unbound,
        'events/shop/e': object('Event', 'e'),
        'namespaces/shop': object('Namespace', 'shop'),
      };
      expect(await build(values, volume('c'), true, now)).toEqual({
        objects: [object('Namespace', 'shop'), restored({ uid: '', resourceVersion: '' }), claimObject, unbound],
        omitted: [{ kind: 'Event', name: 'e', reason: 'about the old objects' }],
        warnings: [],
        rebindsVolumes: true,
        unknownFields: [],
      });
    },
  );

  it('buildManifests keeps the binding of a volume that is in use', async () => {
    expect(await build(claim, volume('c'), true, volume('c'))).toEqual({
      objects: [restored(), claimObject],
      omitted: [],
      warnings: [],
      rebindsVolumes: false,
      unknownFields: [],
    });
  });

  it.each(['Bound', 'Released'])(
    'buildManifests does not take a volume away from another claim (%s)',
    async (phase) => {
      expect(await build(claim, volume('c'), true, volume('new', phase))).toEqual({
        objects: [claimObject],
        omitted: [{ kind: 'PersistentVolume', name: 'v', reason: 'has been given to the claim shop/new' }],
        warnings: [warningOf(expect.stringContaining('the claim stays Pending'))],
        rebindsVolumes: false,
        unknownFields: [],
      });
      await expect(build(volume('c'), {}, false, volume('new', phase))).rejects.toMatchObject({
        reason: 'not-restorable',
        message: '/registry/persistentvolumes/v: the volume has been given to the claim shop/new',
      });
    },
  );

  it('buildManifests includes a volume that has no claim yet', async () => {
    expect((await build(claim, { 'persistentvolumes/v': object('PersistentVolume', 'v') }, true)).objects).toHaveLength(
      2,
    );
  });

  it.each([
    ['c', false],
    ['other', true],
  ])('buildManifests warns if a PersistentVolumeClaim is restored without its volume: %#', async (name, isWhole) => {
    expect(await build(claim, volume(name), isWhole)).toMatchObject({
      objects: [claimObject],
      warnings: [
        warningOf(
          expect.stringContaining('shop/c: the claim stays Pending until /registry/persistentvolumes/v exists'),
        ),
      ],
    });
  });

  it('buildManifests orders many objects across its batches, and counts the objects of a warning', async () => {
    const metadata = (name: string) => ({ metadata: { name, deletionTimestamp: '2027-01-01T00:00:00Z' } });
    const names = Array.from({ length: 250 }, (_, at) => `p${1000 + at}`);
    const pods = Object.fromEntries(names.map((name) => [`pods/shop/${name}`, object('Pod', name, metadata(name))]));
    const { objects, warnings } = await build({ ...pods, 'secrets/shop/s': object('Secret', 's') });
    expect(objects).toMatchObject(['s', ...names].map((name) => ({ metadata: { name } })));
    expect(warnings).toEqual([
      warningOf(expect.stringMatching(/^250 objects, such as (\S+ ){3}it was being deleted$/)),
    ]);
  });

  it('buildManifests refuses a whole namespace that is partly deleted', async () => {
    const values = {
      'events/shop/e': object('Event', 'e'),
      'namespaces/shop': object('Namespace', '', { metadata: { deletionTimestamp: 'x' } }),
    };
    await expect(build(values, {}, true)).rejects.toThrow('already being deleted');
    expect(await build(values)).toMatchObject({
      omitted: [],
      warnings: [warningOf('/registry/namespaces/shop: it was being deleted')],
    });
  });

  it.each([
    ['text', 'the value is not a Kubernetes object'],
    ['k8s\0\n', 'the object is damaged: unexpected end'],
    ['k8s\0\n\x07\n\x02v1\x12\x01X', 'only the metadata is shown'],
    ['k8s:enc:aescbc:v1:k:', 'the value is encrypted (aescbc, key k)'],
    [object('RangeAllocation', ''), 'cannot be restored: internal state of the API server'],
  ])('buildManifests refuses %j', async (value, problem) => {
    await expect(build({ 'a/b': value })).rejects.toThrow(`/registry/a/b: ${problem}`);
  });
});

describe('manifests of custom resources', () => {
  it('the manifest of a custom resource uses an API version that its CRD serves', async () => {
    expect(await build(mouse, definition())).toMatchObject({
      objects: [{ apiVersion: 'example.test/v2' }],
      warnings: [],
    });
    await expect(build(mouse, definition({ conversion: { strategy: 'Webhook' } }))).rejects.toThrow('only a webhook');
    expect((await build({ ...mouse, ...definition() })).warnings).toEqual([
      warningOf(expect.stringContaining('repeat the command')),
    ]);
  });

  it('the manifest of a custom resource keeps the stored version if its definition is unreadable or forbidden', async () => {
    const failing = (code: number) => {
      const store = sourceOf(() => Promise.reject(new ClientError('config', 'failed', { code })));
      return buildManifests({ store, current: undefined, encryption: undefined }, pairs(mouse), {
        isWholeNamespace: false,
        keep,
      });
    };
    expect((await build(mouse, { [definitionKey]: 'text' })).objects).toEqual(Object.values(mouse));
    expect((await failing(StatusCode.PermissionDenied)).objects).toEqual(Object.values(mouse));
    await expect(failing(StatusCode.Unavailable)).rejects.toThrow('failed');
  });
});
