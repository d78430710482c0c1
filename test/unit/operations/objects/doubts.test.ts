/** An object that may not come back as it was gets a warning that names it. */
import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/base/text/parse-json.ts';
import { textAt } from '../../../../src/ecosystem/kubernetes/index.ts';
import { buildManifests } from '../../../../src/operations/objects/index.ts';
import type { KeySource } from '../../../../src/operations/source/index.ts';
import { KeyValue } from '../../../../src/protocol/wire/gen/rpc/mvcc.ts';
import { warningOf } from '../../../support/advice.ts';

const object = (apiVersion: string, kind: string, rest: JsonObject = {}, metadata: JsonObject = {}): JsonObject => ({
  apiVersion,
  kind,
  metadata: { name: 'a', namespace: 'shop', ...metadata },
  ...rest,
});
const ownedBy = (apiVersion: string, kind: string, name = 'a') => ({
  ownerReferences: [{ apiVersion, kind, name, controller: true }],
});
const applied = (spec: JsonObject) => ({
  annotations: { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec }) },
});
const MANAGED = { managedFields: [{ manager: 'kubectl' }] };

async function build(...objects: JsonObject[]) {
  const kvs = objects.map((each) => {
    const key = `/registry/${textAt(each, 'kind').toLowerCase()}s/shop/a`;
    return KeyValue.fromPartial({ key: Buffer.from(key), value: Buffer.from(JSON.stringify(each)) });
  });
  const store = { get: async () => [] } as unknown as KeySource;
  const built = await buildManifests({ store, current: undefined, encryption: undefined }, kvs, {
    isWholeNamespace: true,
    keep: (each) => each,
  });
  return { warnings: built.warnings, manifest: built.objects[0]?.manifest };
}

const deployment = (rest: JsonObject) => object('apps/v1', 'Deployment', rest);
const pod = (metadata: JsonObject) => object('v1', 'Pod', { spec: { nodeName: 'n1' } }, metadata);
const service = (metadata: JsonObject, port: JsonObject = { nodePort: 30_080 }) =>
  object('v1', 'Service', { spec: { ports: [{ port: 80, ...port }] } }, metadata);
const kept = object('v1', 'ConfigMap');

it.each<[string, JsonObject[], RegExp]>([
  ['a paused Deployment', [deployment({ spec: { paused: true } })], /deployments\/shop\/a: it is paused/],
  ['a stuck rollout', [deployment({ status: { replicas: 3, updatedReplicas: 1 } })], /rollout was not finished/],
  ['a StatefulSet with old Pods', [object('apps/v1', 'StatefulSet', { status: { replicas: 2 } })], /rollout/],
  ['a DaemonSet with old Pods', [object('apps/v1', 'DaemonSet', { status: { currentNumberScheduled: 2 } })], /rollout/],
  [
    'a Pod whose owner is missing',
    [kept, pod(ownedBy('apps/v1', 'ReplicaSet'))],
    /pods\/shop\/a: .* ReplicaSet\/a may not/,
  ],
  ["an operator's Pod", [object('x.org/v1', 'Database'), pod(ownedBy('x.org/v1', 'Database'))], /Database\/a may not/],
  [
    'a running Job of a CronJob',
    [object('batch/v1', 'CronJob'), object('batch/v1', 'Job', {}, ownedBy('batch/v1', 'CronJob'))],
    /jobs\/shop\/a: it is left out/,
  ],
  ['a Pod without records', [pod({})], /another node than n1/],
  ['a node port that may have been patched in', [service(applied({ ports: [{ port: 80 }] }))], /in place of 30080/],
  [
    'a Secret that is listed twice',
    [object('v1', 'ServiceAccount', { secrets: [{ name: 's' }, { name: 's' }] })],
    /duplicates in secrets/,
  ],
  [
    "an owner's name with control characters",
    [object('v1', 'ConfigMap', {}, ownedBy('v1', 'X', 'a\u001b\nb'))],
    /^[ -~]+X\/a\\x1b\\nb[ -~]+$/,
  ],
])('%s gets a warning', async (_, objects, warning) => {
  expect((await build(...objects)).warnings).toEqual([warningOf(expect.stringMatching(warning))]);
});

it.each<[string, JsonObject[]]>([
  [
    'a finished rollout with its ReplicaSet and Pod',
    [
      deployment({ status: { replicas: 1, updatedReplicas: 1 } }),
      object('apps/v1', 'ReplicaSet', {}, ownedBy('apps/v1', 'Deployment')),
      pod(ownedBy('apps/v1', 'ReplicaSet')),
    ],
  ],
  ['a Deployment without a status', [deployment({})]],
  ['a Pod that was applied without a node', [pod(applied({ containers: [] }))]],
  ['a Pod with managed fields', [pod(MANAGED)]],
  ['an allocated node port with managed fields', [service(MANAGED)]],
  ['an applied node port', [service(applied({ ports: [{ port: 80, nodePort: 30_080 }] }))]],
  ['an applied Service without node ports', [service(applied({ ports: [{ port: 80 }] }), {})]],
])('%s gets no warning', async (_, objects) => {
  expect((await build(...objects)).warnings).toEqual([]);
});

it('a Pod keeps the node of its last applied configuration', async () => {
  expect((await build(pod(applied({ nodeName: 'n1' })))).manifest).toMatchObject({ spec: { nodeName: 'n1' } });
});

it("a Pod's selectors lose the label keys that the API server adds again", async () => {
  const [own, ...merged] = Object.entries({ app: 'In', rev: 'In', tenant: 'NotIn' }).map(([key, operator]) => ({
    key,
    operator,
    values: ['a'],
  }));
  const specWith = (matchExpressions: JsonObject[]) => {
    const term = { labelSelector: { matchExpressions }, matchLabelKeys: ['rev'], mismatchLabelKeys: ['tenant'] };
    const podAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: term }] };
    return {
      affinity: { podAffinity },
      topologySpreadConstraints: [
        { labelSelector: { matchExpressions: matchExpressions.slice(0, 2) }, matchLabelKeys: ['rev'] },
      ],
    };
  };
  const { manifest } = await build(object('v1', 'Pod', { spec: specWith([own ?? {}, ...merged]) }));
  expect(manifest?.['spec']).toEqual(specWith([own ?? {}]));
});

it("a Pod's selector keeps its own requirement for a label key that the API server has added too", async () => {
  const own = { key: 'tenant', operator: 'Exists' };
  const specWith = (...matchExpressions: JsonObject[]) => {
    const term = { labelSelector: { matchExpressions }, mismatchLabelKeys: ['tenant'] };
    return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
  };
  const spec = specWith(own, { key: 'tenant', operator: 'NotIn', values: ['a'] });
  expect((await build(object('v1', 'Pod', { spec }))).manifest?.['spec']).toEqual(specWith(own));
});

it('a warning names the cluster IP that the last applied configuration of a Service lacks', async () => {
  const service = object('v1', 'Service', { ...applied({ ports: [] }), spec: { clusterIP: '192.0.2.10' } });
  expect((await build(service)).warnings).toEqual([warningOf(expect.stringContaining('in place of 192.0.2.10'))]);
});
