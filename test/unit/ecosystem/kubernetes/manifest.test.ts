import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/base/text/parse-json.ts';
import {
  fieldManagerCall,
  fieldManagerScript,
  manifestOf,
  namespaceOmissions,
  whyNotRestorable,
} from '../../../../src/ecosystem/kubernetes/index.ts';

const object = (apiVersion: string, kind: string, rest: JsonObject = {}): JsonObject => ({ apiVersion, kind, ...rest });
const specOf = (stored: JsonObject): unknown => manifestOf(stored, {}).object?.['spec'];
const ownedBy = (apiVersion: string, kind: string): JsonObject => ({
  metadata: { ownerReferences: [{ apiVersion, kind, controller: true }] },
});
const applied = { metadata: { managedFields: [{ operation: 'Apply' }] } };
const complete = { status: { conditions: [{ type: 'Complete', status: 'True' }] } };

describe('manifestOf', () => {
  it.each(['Delete', 'Recycle', 'Retain'])(
    'the manifest of a PersistentVolume with the policy %s sets the policy to Retain, and keeps the name of its claim',
    (policy) => {
      const spec = { persistentVolumeReclaimPolicy: policy, claimRef: { name: 'c', uid: '1', resourceVersion: '2' } };
      expect(specOf(object('v1', 'PersistentVolume', { spec }))).toEqual({
        persistentVolumeReclaimPolicy: 'Retain',
        claimRef: { name: 'c' },
      });
    },
  );

  it('the manifest of a VolumeSnapshotContent refers to the existing snapshot, and sets the deletion policy to Retain', () => {
    const spec = {
      deletionPolicy: 'Delete',
      source: { volumeHandle: 'v' },
      volumeSnapshotRef: { name: 's', uid: '1' },
    };
    const content = object('snapshot.storage.k8s.io/v1', 'VolumeSnapshotContent', {
      spec,
      status: { snapshotHandle: 'h' },
    });
    expect(specOf(content)).toEqual({
      deletionPolicy: 'Retain',
      source: { snapshotHandle: 'h' },
      volumeSnapshotRef: { name: 's' },
    });
  });

  it('the manifest of a finished Job has suspend: true, and a Job keeps its selector only if manualSelector is set', () => {
    expect(specOf(object('batch/v1', 'Job', { spec: { selector: {} }, ...complete }))).toEqual({ suspend: true });
    const spec = { selector: {}, manualSelector: true };
    expect(specOf(object('batch/v1', 'Job', { spec }))).toEqual(spec);
  });

  it('the manifest of a Service drops allocated IPs and ports, but a custom resource named Service keeps them', () => {
    const spec = { clusterIP: '127.96.0.9', ports: [{ nodePort: 1 }, { nodePort: 2 }] };
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': '{"spec":{"ports":[{"nodePort":2}]}}' };
    expect(specOf(object('v1', 'Service', { metadata: { annotations }, spec }))).toEqual({
      ports: [{}, { nodePort: 2 }],
    });
    expect(specOf(object('example.test/v1', 'Service', { spec }))).toEqual(spec);
  });

  it('the manifest of a Service without managedFields comes with a warning that the Service gets new addresses', () => {
    const warningsOf = (metadata: JsonObject, clusterIP: string) =>
      manifestOf(object('v1', 'Service', { metadata, spec: { clusterIP } }), {}).warnings;
    expect(warningsOf({}, '127.96.0.9')).toEqual([expect.stringContaining('gets a new cluster IP')]);
    expect([warningsOf({}, 'None'), warningsOf({ managedFields: [{}] }, '127.96.0.9')]).toEqual([[], []]);
  });

  it.each<[JsonObject, string[]]>([
    [{ env: [{ name: 'A' }, { name: 'A' }] }, ['rejects its duplicates in env']],
    [{ ports: [{ containerPort: 80 }, { containerPort: 80 }] }, ['rejects its duplicates in ports']],
    [{ ports: [{ containerPort: 80 }, { containerPort: 80, protocol: 'UDP' }, { port: 1 }, { port: 2 }] }, []],
    [{ args: ['\u007f', '\u0092'] }, ['rejects its control characters']],
    [{ args: ['a\u0085b'] }, ['turns its U+0085 into a space']],
    [{ args: ['\u001b\u2028\ufeffé'] }, []],
  ])('a manifest warns about fields that server-side apply does not restore: %j', (container, expected) => {
    const { warnings } = manifestOf(object('v1', 'Pod', { spec: { containers: [container] } }), {});
    expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
  });

  it('a manifest omits owner references, and omits the finalizers that were added when the object was deleted', () => {
    const metadata = { ownerReferences: [{ kind: 'A', name: 'a' }], finalizers: ['orphan', 'own'] };
    expect(manifestOf(object('v1', 'Secret', { metadata }), {})).toEqual({
      object: object('v1', 'Secret', { metadata: { finalizers: ['own'] } }),
      warnings: ['the reference to its owner A/a is removed'],
    });
  });

  it.each(['storage.k8s.io/v1', 'storage.k8s.io/v1beta1'])(
    "a manifest uses the API version that is recorded in the object's managedFields: %s",
    (apiVersion) => {
      const stored = object('storage.k8s.io/v1beta1', 'VolumeAttributesClass', {
        metadata: { managedFields: [{ apiVersion }] },
      });
      expect(manifestOf(stored, {}).object).toMatchObject({ apiVersion });
    },
  );

  it.each<[string, JsonObject | undefined, boolean, string[]]>([
    ['a subresource', { subresources: { status: {} } }, false, ['its status is dropped']],
    ['an ordinary field', {}, true, []],
    ['of an unknown definition', undefined, true, ['Kubernetes drops the status']],
  ])(
    'the manifest of a custom resource says what happens to its status when the status is %s',
    (_, version, isKept, expected) => {
      const definition = version && { spec: { versions: [{ name: 'v1', served: true, ...version }] } };
      const manifest = manifestOf(object('a.test/v1', 'A', { status: { id: 1 } }), { definition, isCustom: true });
      expect(manifest.object?.['status']).toEqual(isKept ? { id: 1 } : undefined);
      expect(manifest.warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
    },
  );

  it('no manifest is made for a CRD with preserveUnknownFields, because its resources would lose fields', () => {
    const stored = object('apiextensions.k8s.io/v1beta1', 'CustomResourceDefinition', {
      spec: { preserveUnknownFields: true },
    });
    expect(manifestOf(stored, {}).problem).toContain('lose fields');
  });
});

it.each([
  [true, object('batch/v1', 'Job', complete)],
  [false, object('batch/v1', 'Job', { ...complete, ...applied, spec: { suspend: false } })],
  [true, object('batch/v1', 'Job', { ...complete, ...applied, spec: {} })],
  [true, object('batch/v1', 'Job', { ...complete, spec: { suspend: false } })],
  [true, object('batch/v1', 'Job', ownedBy('batch/v1', 'CronJob'))],
  [true, object('v1', 'PersistentVolumeClaim', ownedBy('v1', 'Pod'))],
  [true, object('v1', 'ServiceAccount', { metadata: { name: 'default' } })],
  [false, object('v1', 'ServiceAccount', { metadata: { name: 'default' }, imagePullSecrets: [] })],
  [false, object('v1', 'PersistentVolumeClaim', ownedBy('apps/v1', 'StatefulSet'))],
  [false, object('v1', 'Secret', ownedBy('example.test/v1', 'Database'))],
])(
  'restoring a namespace leaves out finished Jobs and objects that Kubernetes recreates (left out: %s, object: %j)',
  (isOmitted, stored) => {
    expect(namespaceOmissions([])(stored) !== undefined).toBe(isOmitted);
  },
);

it('mirror pods and volume attachments are never restored', () => {
  expect(
    whyNotRestorable(object('v1', 'Pod', { metadata: { annotations: { 'kubernetes.io/config.mirror': '' } } })),
  ).toContain('kubelet');
  expect(whyNotRestorable(object('storage.k8s.io/v1', 'VolumeAttachment', { status: { attached: true } }))).toContain(
    'former node',
  );
});

describe('fieldManagerScript', () => {
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': `{"a":"'$(exit)%s\\\\n"}\n` };
  const stored = object('apps/v1', 'Deployment', { metadata: { name: "a'; `b`", namespace: 'shop', annotations } });
  /** @param records what `kubectl get` prints */
  const run = (records: string) => {
    const kubectl = `kubectl() { if [ "$2" = get ]; then printf %s '${records}'; else printf '%s\\n' "$1" "$3" "$4"; cat; fi; }\n`;
    const input = kubectl + fieldManagerScript([fieldManagerCall(stored, stored)]);
    return spawnSync('sh', ['-s', '--', '--context=prod'], { input, encoding: 'utf8' });
  };

  it.each(['etcdctl-restore other ', ' '])(
    'the script from --field-managers passes names and the patch to kubectl without shell expansion: "%s"',
    (records) => {
      const { status, stdout } = run(records);
      const patch = JSON.stringify({ metadata: { managedFields: [{}], annotations } });
      expect([status, stdout]).toEqual([0, `--context=prod\nDeployment.v1.apps/a'; \`b\`\n--namespace=shop\n${patch}`]);
    },
  );

  it.each(['helm ', ' {}'])(
    'the script from --field-managers fails and changes nothing if the object was not restored: "%s"',
    (records) => {
      expect(run(records)).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining('left as it is') });
    },
  );
});
