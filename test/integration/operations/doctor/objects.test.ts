/**
 * Tests how doctor's check `objects` judges stored values. test/slow/kubernetes runs its fixes on a real control plane.
 */
import { createCipheriv } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { startCluster } from '../../../../src/embed/index.ts';
import { doctor } from '../../../../src/library/operations/doctor.ts';

type Data = Record<string, string | Buffer>;

const object = (kind: string, name: string, metadata = {}, rest = {}): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, ...metadata }, ...rest });

const base: Data = {
  '/registry/namespaces/default': object('Namespace', 'default'),
  '/registry/health': '{"health":"true"}',
};
const SECRET = '/registry/secrets/default/db';
const plainSecret = object('Secret', 'db', { namespace: 'default' });

const keyOf = (first: number): string =>
  Buffer.from(Array.from({ length: 32 }, (_, n) => first + n)).toString('base64');
const aescbc = (name: string, first: number) => ({ aescbc: { keys: [{ name, secret: keyOf(first) }] } });
const config = (resource: string, ...providers: object[]): string =>
  JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ resources: [resource], providers }] });

/** A Secret encrypted as the API server would do it with the key `aescbc('key1', 1)`. */
const iv = Buffer.alloc(16, 0xff);
const cipher = createCipheriv('aes-256-cbc', Buffer.from(keyOf(1), 'base64'), iv);
const encrypted = Buffer.concat([
  Buffer.from('k8s:enc:aescbc:v1:key1:'),
  iv,
  cipher.update(plainSecret),
  cipher.final(),
]);

async function examine(data: Data, encryptionConfig?: string) {
  const cluster = await startCluster({ data });
  onTestFinished(() => cluster.stop());
  const { results } = await doctor(
    { endpoints: cluster.endpoints },
    { checks: ['objects'], ...(encryptionConfig && { encryptionConfig }) },
  );
  const { findings = [], skipped = [], measured = [] } = results[0] ?? {};
  const remarks = [...findings, ...skipped];
  return {
    codes: remarks.map(({ code }) => code),
    text: remarks.map(({ text, fix }) => `${text} => ${fix}`).join('\n'),
    values: measured[0]?.values,
  };
}

it.each<[string, Data, string[]]>([
  ['an empty store', {}, ['no-objects']],
  [
    "another program's keys under /registry/",
    { '/registry/services/web/1': '{"port":80}', '/registry/pods/a/b': 'x' },
    ['no-objects'],
  ],
  [
    "another program's keys beside Kubernetes'",
    { ...base, '/registry/services/web': 'x', '/registry/micro/web/1': '{}' },
    [],
  ],
  ['an etcd for one resource, which has no namespaces', { [SECRET]: plainSecret }, []],
  [
    'a second API server under /registry/tenant',
    { ...base, '/registry/tenant/namespaces/a': object('Namespace', 'a') },
    [],
  ],
  [
    'an event of a deleted namespace',
    { ...base, '/registry/events/gone/e': object('Event', 'e', { namespace: 'gone' }) },
    [],
  ],
  [
    "OpenShift's prefix",
    {
      '/kubernetes.io/namespaces/a': object('Namespace', 'a'),
      '/openshift.io/routes/a/r': object('Route', 'r', { namespace: 'a' }),
    },
    [],
  ],
])("doctor's objects check raises no alarm for %s", async (_what, data, codes) => {
  expect((await examine(data)).codes).toEqual(codes);
});

it.each<[string, string | Buffer]>([
  ['the value is not a Kubernetes object', ''],
  ['it is not valid JSON', plainSecret.slice(0, -1)],
  ['unexpected end', Buffer.from('k8s\0\n\x0c\n\x02v1\x12\x06Secret\x12\x40ab', 'latin1')],
  ['the object has no name', Buffer.from('k8s\0\n\x0c\n\x02v1\x12\x06Secret', 'latin1')],
  ['it has the kind "ConfigMap"', object('ConfigMap', 'db')],
  ['the encrypted data has an invalid length', encrypted.subarray(0, -1)],
])("doctor's objects check reports a damaged value: %s", async (reason, value) => {
  const { codes, text } = await examine({ ...base, [SECRET]: value });
  expect([codes, text]).toEqual([['object-damaged'], expect.stringContaining(`${SECRET} is damaged (${reason})`)]);
  expect(text).toMatch(/etcdctl del \S+ --save-first=before-deletion-/);
});

it('the fix for a damaged PersistentVolumeClaim suggests the backup first, because deleting the claim can erase its volume', async () => {
  const { text } = await examine({ ...base, '/registry/persistentvolumeclaims/default/c': 'x' });
  expect(text).toMatch(/rollback --from=BACKUP.*reclaim policy to Retain.*etcdctl del /);
});

it.each<[string, string | Buffer, string | undefined, string[]]>([
  ['no configuration', encrypted, undefined, ['not-decrypted']],
  ['its key', encrypted, config('secrets', aescbc('key2', 2), aescbc('key1', 1)), []],
  ['its key under a wildcard', encrypted, config('*.*', aescbc('key1', 1)), []],
  ['another key', encrypted, config('secrets', aescbc('key2', 1), { identity: {} }), ['encryption-key-missing']],
  ['its key for another resource', encrypted, config('configmaps', aescbc('key1', 1)), ['encryption-key-missing']],
  ['another secret under the same name', encrypted, config('secrets', aescbc('key1', 2)), ['encryption-key-wrong']],
  ['identity, for plain text', plainSecret, config('secrets', aescbc('key1', 1), { identity: {} }), []],
  ['no identity, for plain text', plainSecret, config('secrets', aescbc('key1', 1)), ['encryption-key-missing']],
  ['its KMS plugin', 'k8s:enc:kms:v1:vault:x', config('secrets', { kms: { name: 'vault' } }), ['not-decrypted']],
  [
    'another KMS plugin',
    'k8s:enc:kms:v1:vault:x',
    config('secrets', { kms: { name: 'other' } }),
    ['encryption-key-missing'],
  ],
])(
  "doctor's objects check gives the right finding for a Secret with %s",
  async (_what, value, encryptionConfig, codes) => {
    // With a wildcard, the Namespace would have to be encrypted too.
    expect((await examine({ [SECRET]: value }, encryptionConfig)).codes).toEqual(codes);
  },
);

it.each([
  ['lacks the key', config('secrets', aescbc('key2', 1))],
  ['has another secret', config('secrets', aescbc('key1', 2))],
])(
  'doctor prints no command that deletes a Secret if the configuration %s, because the Secret may be intact',
  async (_what, file) => {
    const { text } = await examine({ [SECRET]: encrypted }, file);
    expect(text).toContain('kubectl get secrets');
    expect(text).not.toMatch(/etcdctl del /);
  },
);

it("doctor's objects check counts Secrets by encryption provider and key", async () => {
  const { values } = await examine({
    ...base,
    [SECRET]: encrypted,
    [`${SECRET}2`]: encrypted,
    [`${SECRET}3`]: plainSecret,
  });
  expect(values).toEqual({ objects: 4, secrets: 3, 'secrets:aescbc:key1': 2, 'secrets:identity': 1 });
});

const minutesAgo = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString();
const inShop = (kind: string, metadata: object): string =>
  object(kind, 'a', { namespace: 'shop', deletionTimestamp: minutesAgo(9), ...metadata });

it.each<[string, number, Data, string, RegExp]>([
  [
    'a finalizer',
    10,
    { '/registry/configmaps/shop/a': inShop('ConfigMap', { finalizers: ['x/y'] }) },
    'namespace-stuck',
    /x\/y holds configmaps\/a.*kubectl patch configmaps a /,
  ],
  ['nothing', 10, {}, 'namespace-stuck', /start kube-controller-manager/],
  ['nothing, for a minute', 1, {}, 'deletion-in-progress', /may still finish by itself/],
  [
    'the grace period of a Pod',
    10,
    { '/registry/pods/shop/a': inShop('Pod', { deletionTimestamp: minutesAgo(-60) }) },
    'deletion-in-progress',
    /pods\/a/,
  ],
  [
    "a Pod of a dead node, and not by its claim's finalizer",
    10,
    {
      '/registry/pods/shop/a': inShop('Pod', {}),
      '/registry/persistentvolumeclaims/shop/a': inShop('PersistentVolumeClaim', {
        finalizers: ['kubernetes.io/pvc-protection'],
      }),
    },
    'namespace-stuck',
    /^(?!.*patch).*kubectl delete pods a /,
  ],
])(
  "doctor's objects check reports a terminating namespace that is held by %s",
  async (_what, minutes, data, code, pattern) => {
    const shop = object(
      'Namespace',
      'shop',
      { deletionTimestamp: minutesAgo(minutes) },
      { spec: { finalizers: ['kubernetes'] } },
    );
    expect(await examine({ ...base, '/registry/namespaces/shop': shop, ...data })).toMatchObject({
      codes: [code],
      text: expect.stringMatching(pattern),
    });
  },
);

it("the library's doctor refuses an invalid encryption configuration before it connects", async () => {
  await expect(doctor({ endpoints: ['127.0.0.1:1'] }, { encryptionConfig: 'a: b' })).rejects.toThrow(
    'options.encryptionConfig is invalid',
  );
});

it('the command that shows an undecoded object to be intact runs only against this cluster', async () => {
  const { codes, text } = await examine({
    ...base,
    '/registry/namespaces/kube-system': object('Namespace', 'kube-system', { uid: 'our-uid' }),
    '/registry/configmaps/default/latin1': Buffer.from(
      object('ConfigMap', 'latin1', {}, { data: { a: '\xe9' } }),
      'latin1',
    ),
  });
  expect(codes).toEqual(['object-not-decoded']);
  expect(text).toMatch(/grep -F -e our-uid && kubectl get configmaps --all-namespaces/);
});
