import { expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/base/text/parse-json.ts';
import { loadTarget, manifestOf, releaseOfImage } from '../../../../src/ecosystem/kubernetes/index.ts';

async function manifestFor(release: number | undefined, type: string, rest: JsonObject = {}) {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return manifestOf({ apiVersion, kind, ...rest }, { target: await loadTarget(release) });
}

const WEBHOOKS = 'admissionregistration.k8s.io/v1beta1 ValidatingWebhookConfiguration';
const DEFINITION = 'apiextensions.k8s.io/v1beta1 CustomResourceDefinition';

it.each<[string, JsonObject, number, string]>([
  ['batch/v1beta1 CronJob', {}, 20, 'v1beta1'],
  ['batch/v1beta1 CronJob', {}, 21, 'v1'],
  ['batch/v1 CronJob', {}, 20, 'v1beta1'],
  ['batch/v1 CronJob', {}, 99, 'v1'],
  ['storage.k8s.io/v1beta1 CSIDriver', {}, 17, 'v1beta1'],
  ['policy/v1beta1 PodSecurityPolicy', {}, 24, 'v1beta1'],
  ['policy/v1beta1 PodDisruptionBudget', {}, 25, 'v1'],
  [WEBHOOKS, { webhooks: [{ sideEffects: 'Unknown' }] }, 21, 'v1beta1'],
  [WEBHOOKS, { webhooks: [{ sideEffects: 'None' }] }, 16, 'v1'],
  [DEFINITION, { spec: { preserveUnknownFields: true } }, 21, 'v1beta1'],
  [DEFINITION, { spec: { preserveUnknownFields: false } }, 16, 'v1'],
])('the manifest of a %s %j for Kubernetes 1.%i has the version %s', async (type, rest, release, version) => {
  expect((await manifestFor(release, type, rest)).object?.['apiVersion']).toMatch(new RegExp(`/${version}$`));
});

it.each<[string, JsonObject, number, string]>([
  ['policy/v1beta1 PodSecurityPolicy', {}, 25, '1.25 does not serve'],
  ['policy/v1beta1 PodDisruptionBudget', { spec: { selector: {} } }, 25, 'empty selector'],
  ['networking.k8s.io/v1 Ingress', {}, 18, '1.18 does not serve'],
  [WEBHOOKS, { webhooks: [{ sideEffects: 'Unknown' }] }, 22, 'sideEffects'],
  [DEFINITION, { spec: { preserveUnknownFields: true } }, 22, 'preserveUnknownFields'],
])('a %s %j has no manifest for Kubernetes 1.%i', async (type, rest, release, problem) => {
  expect((await manifestFor(release, type, rest)).problem).toContain(problem);
});

it('an Ingress gets the form of v1 once the target no longer serves v1beta1', async () => {
  const rules = (path: JsonObject) => [{ http: { paths: [path] } }];
  const spec = {
    backend: { serviceName: 'a', servicePort: 80 },
    rules: rules({ backend: { serviceName: 'b', servicePort: 'web' } }),
  };
  const specFor = async (release: number) =>
    (await manifestFor(release, 'networking.k8s.io/v1beta1 Ingress', { spec })).object?.['spec'];
  expect(await specFor(21)).toEqual(spec);
  expect(await specFor(22)).toEqual({
    defaultBackend: { service: { name: 'a', port: { number: 80 } } },
    rules: rules({ pathType: 'ImplementationSpecific', backend: { service: { name: 'b', port: { name: 'web' } } } }),
  });
});

it.each<[number, JsonObject, JsonObject]>([
  [21, { status: { conditions: [{ type: 'Failed', status: 'True' }] }, spec: { parallelism: 3 } }, { parallelism: 0 }],
  [22, { status: { conditions: [{ type: 'Failed', status: 'True' }] }, spec: {} }, { suspend: true }],
  [21, { spec: { suspend: true } }, { parallelism: 0 }],
  [16, { spec: { suspend: false, parallelism: 3 } }, { parallelism: 3 }],
])('for Kubernetes 1.%i, the Job %j gets the spec %j', async (release, job, spec) => {
  expect((await manifestFor(release, 'batch/v1 Job', job)).object?.['spec']).toEqual(spec);
});

it.each([
  [undefined, 'topologyKeys', 'ipFamilies'],
  [19, 'ipFamilies', 'topologyKeys'],
])('for the release %s, a manifest loses the field %s with a warning, and keeps %s', async (release, lost, kept) => {
  const spec = { topologyKeys: ['a'], ipFamilies: ['IPv4'] };
  const { object, warnings } = await manifestFor(release, 'v1 Service', { spec });
  expect(Object.keys(object?.['spec'] ?? {})).toEqual([kept]);
  expect(warnings).toEqual([expect.stringContaining(`the fields spec.${lost} are left out`)]);
});

it.each([
  ['localhost:5000/kube-apiserver:v1.16.4', 16],
  ['kube-apiserver:v1.28.3-eks-1@sha256:0a', 28],
  ['localhost:5000/kube-apiserver', undefined],
  ['kube-apiserver:latest', undefined],
])('the image %s shows the release %s', (image, release) => {
  expect(releaseOfImage(image)).toBe(release);
});
