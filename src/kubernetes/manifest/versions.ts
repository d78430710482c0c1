/**
 * Converts objects to an API version that the API server serves. It stores some kinds in a version that clients cannot
 * use.
 */
import type { JsonObject } from '../../base/parse-json.ts';
import { objectAt, objectsAt, remove, textAt, valueAt } from '../fields.ts';
import type { Draft } from './draft.ts';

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

/** Converts the draft to a served version. Returns the reason if that is impossible. */
export function convertToServedVersion(draft: Draft): string | undefined {
  const { stored, object, definition } = draft;
  const apiVersion = textAt(stored, 'apiVersion');
  const [group = '', version = ''] = apiVersion.split('/');
  if (definition !== undefined) return convertCustomResource(draft, group, version);
  if (draft.isCustom === true && hasStatus(stored)) {
    object['status'] = objectAt(stored, 'status');
    draft.warnings.push('its definition cannot be read; if status is a subresource, Kubernetes drops the status');
  }
  const isIn = (set: ReadonlySet<string>): boolean =>
    set.has(apiVersion) || set.has(`${apiVersion} ${textAt(stored, 'kind')}`);
  const stable = `${group}/v1`;
  // The managed fields record the API versions that clients used, which shows whether the cluster serves v1.
  const used = objectsAt(stored, 'metadata', 'managedFields').map((entry) => entry['apiVersion']);
  if (apiVersion === 'apiextensions.k8s.io/v1beta1') {
    object['apiVersion'] = stable;
    return convertDefinition(draft.spec);
  }
  if (isIn(superseded) || (isIn(graduated) && (used.length === 0 || used.includes(stable)))) {
    object['apiVersion'] = stable;
  } else if (/alpha|beta/.test(version)) {
    draft.warnings.push(`it is stored as ${apiVersion}; if that version is not served, use kubectl convert or --raw`);
  }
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

/**
 * Converts a CRD from v1beta1, which has shared settings at the top level, to v1, which repeats them in each version.
 */
function convertDefinition(spec: JsonObject): string | undefined {
  const { validation, preserveUnknownFields } = remove(spec, 'version', 'validation', 'preserveUnknownFields');
  if (preserveUnknownFields === true) {
    return 'preserveUnknownFields of v1beta1 is invalid in v1, and without it custom resources lose fields; use --raw';
  }
  const shared = remove(spec, 'subresources', 'additionalPrinterColumns', 'selectableFields');
  if (validation !== undefined) shared['schema'] = validation;
  for (const version of objectsAt(spec, 'versions')) {
    Object.assign(version, shared);
    for (const column of objectsAt(version, 'additionalPrinterColumns')) rename(column, 'JSONPath', 'jsonPath');
  }
  const conversion = objectAt(spec, 'conversion');
  const webhook = remove(conversion, 'webhookClientConfig', 'conversionReviewVersions');
  rename(webhook, 'webhookClientConfig', 'clientConfig');
  if (conversion['strategy'] === 'Webhook') conversion['webhook'] = webhook;
  return undefined;
}

function rename(object: JsonObject, from: string, to: string): void {
  const value = remove(object, from)[from];
  if (value !== undefined) object[to] = value;
}
