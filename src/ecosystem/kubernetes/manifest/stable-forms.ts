/** The kinds whose v1 has other fields or stricter rules than their v1beta1. */
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { groupKindOf, nameOf, objectAt, objectsAt, remove, textAt, valueAt } from '../fields.ts';

/** Returns the reason why v1 would reject an object of v1beta1, or give it another meaning. */
export function whyNotStable(object: JsonObject): string | undefined {
  const spec = objectAt(object, 'spec');
  switch (groupKindOf(object)) {
    case 'CustomResourceDefinition.apiextensions.k8s.io':
      return spec['preserveUnknownFields'] === true
        ? 'preserveUnknownFields of v1beta1 is invalid in v1, and without it custom resources lose fields'
        : undefined;
    case 'MutatingWebhookConfiguration.admissionregistration.k8s.io':
    case 'ValidatingWebhookConfiguration.admissionregistration.k8s.io':
      return objectsAt(object, 'webhooks').every((webhook) => textAt(webhook, 'sideEffects').startsWith('None'))
        ? undefined
        : 'v1 accepts only webhooks whose sideEffects is None or NoneOnDryRun';
    case 'CertificateSigningRequest.certificates.k8s.io':
      return ['', 'kubernetes.io/legacy-unknown'].includes(textAt(spec, 'signerName'))
        ? 'v1 requires a signerName'
        : undefined;
    case 'PodDisruptionBudget.policy':
      return 'selector' in spec && Object.keys(objectAt(spec, 'selector')).length === 0
        ? 'its empty selector selects no Pod in v1beta1, but all Pods in v1'
        : undefined;
    default:
      return undefined;
  }
}

/** Whether a CustomResourceDefinition is known to meet the rules of v1, which requires a schema and an approval. */
export const isStableDefinition = (definition: JsonObject): boolean =>
  valueAt(definition, 'spec', 'preserveUnknownFields') === false &&
  (!/\.(k8s|kubernetes)\.io$/.test(nameOf(definition)) ||
    'api-approved.kubernetes.io' in objectAt(definition, 'metadata', 'annotations'));

/**
 * Converts a CRD from v1beta1, which has shared settings at the top level, to v1, which repeats them in each version.
 */
export function convertDefinition(spec: JsonObject): void {
  const { validation } = remove(spec, 'version', 'validation', 'preserveUnknownFields');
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
}

export function convertIngress(spec: JsonObject): void {
  const paths = objectsAt(spec, 'rules').flatMap((rule) => objectsAt(rule, 'http', 'paths'));
  for (const path of paths) path['pathType'] ??= 'ImplementationSpecific';
  for (const parent of [spec, ...paths]) {
    const backend = objectAt(parent, 'backend');
    const { serviceName: name, servicePort: port = 0 } = remove(backend, 'serviceName', 'servicePort');
    if (name) backend['service'] = { name, port: typeof port === 'string' ? { name: port } : { number: port } };
  }
  rename(spec, 'backend', 'defaultBackend');
}

function rename(object: JsonObject, from: string, to: string): void {
  const value = remove(object, from)[from];
  if (value !== undefined) object[to] = value;
}
