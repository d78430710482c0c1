/**
 * Converts objects to an API version that the API server serves. It stores some kinds in a version that clients cannot
 * use.
 */
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { objectAt, objectsAt, textAt, valueAt } from '../fields.ts';
import { type KubernetesRelease, releaseHas, releaseText } from '../release.ts';
import type { Draft } from './draft.ts';
import { convertDefinition, convertIngress, isStableDefinition, whyNotStable } from './stable-forms.ts';
import type { Target } from './target.ts';

/**
 * Beta API versions, or single kinds in them, that have the same fields as v1. Since Kubernetes 1.21, every release
 * that stores them also serves v1.
 */
const superseded: ReadonlySet<string> = new Set([
  'apiregistration.k8s.io/v1beta1',
  'batch/v1beta1',
  'coordination.k8s.io/v1beta1 Lease',
  'networking.k8s.io/v1beta1 IngressClass',
  'node.k8s.io/v1beta1',
  'rbac.authorization.k8s.io/v1beta1',
  'resource.k8s.io/v1beta2 DeviceClass',
  'resource.k8s.io/v1beta2 ResourceClaim',
  'resource.k8s.io/v1beta2 ResourceClaimTemplate',
  'resource.k8s.io/v1beta2 ResourceSlice',
  'scheduling.k8s.io/v1beta1 PriorityClass',
]);

/**
 * Beta API versions that have the same fields as v1, but cannot always be converted: some Kubernetes releases that
 * store them do not serve v1 yet.
 */
const graduated: ReadonlySet<string> = new Set([
  'admissionregistration.k8s.io/v1beta1',
  'certificates.k8s.io/v1beta1',
  'flowcontrol.apiserver.k8s.io/v1beta3',
  'networking.k8s.io/v1beta1 IPAddress',
  'networking.k8s.io/v1beta1 ServiceCIDR',
  'resource.k8s.io/v1beta1 DeviceClass',
  'resource.k8s.io/v1beta2 DeviceTaintRule',
  'storage.k8s.io/v1beta1',
  'storagemigration.k8s.io/v1beta1',
]);

/** Beta kinds that stay as they are stored while the target serves them. Their v1 has another form or meaning. */
const changed: ReadonlyMap<string, string> = new Map([
  ['extensions/v1beta1 Ingress', 'networking.k8s.io/v1'],
  ['networking.k8s.io/v1beta1 Ingress', 'networking.k8s.io/v1'],
  ['policy/v1beta1 PodDisruptionBudget', 'policy/v1'],
]);

const isIn = (set: ReadonlySet<string>, apiVersion: string, kind: string): boolean =>
  set.has(apiVersion) || set.has(`${apiVersion} ${kind}`);

/** Returns an API version of the same group. */
const withVersion = (apiVersion: string, version: string): string => apiVersion.replace(/[^/]*$/, version);

/** Converts the draft to a served version. Returns the reason if that is impossible. */
export function convertToServedVersion(draft: Draft): string | undefined {
  const { stored, object, definition, target } = draft;
  const apiVersion = textAt(stored, 'apiVersion');
  const [group = '', version = ''] = apiVersion.split('/');
  if (definition !== undefined) return convertCustomResource(draft, group, version);
  if (draft.isCustom === true && hasStatus(stored)) {
    object['status'] = objectAt(stored, 'status');
    draft.warnings.push(
      'its CustomResourceDefinition cannot be read; if status is a subresource, Kubernetes drops the status',
    );
  }
  if (apiVersion === 'apiextensions.k8s.io/v1beta1') return convertBetaDefinition(draft);
  if (target?.release !== undefined && draft.isCustom !== true) return convertForRelease(draft, target, target.release);
  if (isUsuallyStable(stored)) object['apiVersion'] = withVersion(apiVersion, 'v1');
  else if (/alpha|beta/.test(version)) {
    draft.warnings.push(`it is stored as ${apiVersion}; if that version is not served, use kubectl convert or --raw`);
  }
  return undefined;
}

/** Whether an object is converted to v1 if nothing is known about the target. */
function isUsuallyStable(stored: JsonObject): boolean {
  const [apiVersion, kind] = [textAt(stored, 'apiVersion'), textAt(stored, 'kind')];
  // The managed fields record the API versions that clients used, which shows whether the cluster serves v1.
  const used = objectsAt(stored, 'metadata', 'managedFields').map((entry) => entry['apiVersion']);
  const mayServeStable = used.length === 0 || used.includes(withVersion(apiVersion, 'v1'));
  return isIn(superseded, apiVersion, kind) || (isIn(graduated, apiVersion, kind) && mayServeStable);
}

/** Keeps the usual version if the target accepts it, so that a manifest differs only where it has to. */
function convertForRelease(draft: Draft, target: Target, release: KubernetesRelease): string | undefined {
  const { stored, object } = draft;
  const [apiVersion, kind] = [textAt(stored, 'apiVersion'), textAt(stored, 'kind')];
  const [stable, beta] = [withVersion(apiVersion, 'v1'), withVersion(apiVersion, 'v1beta1')];
  const equalsStable = (each: string): boolean => isIn(superseded, each, kind) || isIn(graduated, each, kind);
  const obstacle = apiVersion === stable ? undefined : whyNotStable(stored);
  const newer = obstacle === undefined && (equalsStable(apiVersion) ? stable : changed.get(`${apiVersion} ${kind}`));
  const older = apiVersion === stable && equalsStable(beta) && beta;
  const served = [isUsuallyStable(stored) && newer, apiVersion, newer, older].find(
    (each) => each && target.serves(each, kind),
  );
  if (!served) {
    const because = obstacle === undefined ? '' : `, and ${obstacle}`;
    return `Kubernetes ${releaseText(release)} does not serve ${apiVersion} ${kind}${because}; to view the object, use --decode`;
  }
  object['apiVersion'] = served;
  if (kind === 'Ingress' && served !== apiVersion) convertIngress(draft.spec);
  if (served.includes('alpha') || (served.includes('beta') && releaseHas(release, 'optionalBetas')))
    draft.warnings.push(`a cluster serves ${served} only if that version is enabled`);
  return undefined;
}

function convertBetaDefinition({ stored, object, spec, target }: Draft): string | undefined {
  if (!releaseHas(target?.release, 'onlyStableDefinitions') && !isStableDefinition(stored)) return undefined;
  const obstacle = whyNotStable(stored);
  if (obstacle !== undefined) return `${obstacle}; use --raw`;
  object['apiVersion'] = 'apiextensions.k8s.io/v1';
  convertDefinition(spec);
  return undefined;
}

function convertCustomResource(draft: Draft, group: string, version: string): string | undefined {
  const spec = objectAt(draft.definition, 'spec');
  const served = objectsAt(spec, 'versions').filter((each) => each['served'] === true);
  const same = served.find(({ name }) => name === version);
  const target = same ?? served.find(({ storage }) => storage === true) ?? served[0];
  if (target === undefined) return 'its CustomResourceDefinition serves no version; use --raw';
  if (same === undefined && textAt(spec, 'conversion', 'strategy') === 'Webhook') {
    return `the stored version ${version} is not served, and only a webhook can convert it; use --raw`;
  }
  draft.object['apiVersion'] = `${group}/${textAt(target, 'name')}`;
  // If a custom resource has no status subresource, `status` is an ordinary field that may hold the user's data.
  const { status } = draft.stored;
  const hasSubresource = [spec, target].some((each) => valueAt(each, 'subresources', 'status') !== undefined);
  if (status !== undefined && !hasSubresource) draft.object['status'] = status;
  else if (hasStatus(draft.stored))
    draft.warnings.push('its status is dropped; if its controller cannot rebuild the status, use --decode to print it');
  return undefined;
}

const hasStatus = (object: JsonObject): boolean => Object.keys(objectAt(object, 'status')).length > 0;
