import type { JsonObject } from '../../../base/text/parse-json.ts';
import { groupKindOf, nameOf, objectAt, objectsAt, textAt, valueAt } from '../fields.ts';
import type { KubernetesRelease } from '../release.ts';
import { isApplied } from './field-managers.ts';

const isFinal = (condition: JsonObject): boolean =>
  ['Complete', 'Failed'].includes(textAt(condition, 'type')) && condition['status'] === 'True';

/** Whether a Job or Pod has run to its end. */
export function isFinished(object: JsonObject): boolean {
  const kind = groupKindOf(object);
  if (kind === 'Pod') return ['Succeeded', 'Failed'].includes(textAt(object, 'status', 'phase'));
  return kind === 'Job.batch' && objectsAt(object, 'status', 'conditions').some(isFinal);
}

/** Returns the reason why an object must never be created from a manifest, or undefined if it may be. */
export function whyNotRestorable(object: JsonObject): string | undefined {
  const kind = groupKindOf(object);
  const allocator = textAt(object, 'metadata', 'labels', 'ipaddress.kubernetes.io/managed-by');
  const isInternal =
    kind === 'RangeAllocation' ||
    kind === 'StorageVersion.internal.apiserver.k8s.io' ||
    // The leases of the API servers, under masterleases/.
    (kind === 'Endpoints' && nameOf(object) === '') ||
    (kind === 'IPAddress.networking.k8s.io' && allocator === 'ipallocator.k8s.io');
  if (isInternal) return 'internal state of the API server';
  if (kind === 'Pod' && 'kubernetes.io/config.mirror' in objectAt(object, 'metadata', 'annotations')) {
    return 'created by the kubelet from a file on the node';
  }
  if (kind === 'VolumeAttachment.storage.k8s.io' && valueAt(object, 'status', 'attached') === true) {
    return 'would attach a volume to its former node';
  }
  return undefined;
}

/**
 * Kinds that their owning controller always recreates. Other owned objects, such as an operator's Secrets, may hold the
 * only copy of their data.
 */
const disposableKinds: ReadonlySet<string> = new Set([
  'Pod',
  'ReplicaSet.apps',
  'ControllerRevision.apps',
  'EndpointSlice.discovery.k8s.io',
]);

function isControlled(object: JsonObject): boolean {
  const kind = groupKindOf(object);
  const owner = objectsAt(object, 'metadata', 'ownerReferences').find(({ controller }) => controller === true);
  if (owner === undefined) return false;
  if (kind === 'Job.batch') return groupKindOf(owner) === 'CronJob.batch';
  // Leave out a claim that Kubernetes created for a Pod. The restored claim would have no owner, and the Pod would then
  // refuse to start.
  if (kind === 'PersistentVolumeClaim' || kind === 'ResourceClaim.resource.k8s.io') return groupKindOf(owner) === 'Pod';
  return disposableKinds.has(kind);
}

/** Whether Kubernetes creates this same object automatically in every new namespace. */
function isDefault(object: JsonObject): boolean {
  const id = `${groupKindOf(object)}/${nameOf(object)}`;
  if (id !== 'ServiceAccount/default') return id === 'ConfigMap/kube-root-ca.crt';
  const fields = { ...object, ...objectAt(object, 'metadata') };
  const settings = ['secrets', 'imagePullSecrets', 'automountServiceAccountToken', 'labels', 'annotations'];
  return !settings.some((name) => name in fields);
}

/**
 * Whether a finished Job is restored as suspended instead of being left out. If a Job that is managed by `kubectl
 * apply` were missing, the next apply would recreate it and run it again. A Job without the `suspend` field is from a
 * Kubernetes release that cannot suspend Jobs. Only the target's release then tells how to keep the Job from running.
 */
const isKeptSuspended = (object: JsonObject, target: KubernetesRelease | undefined): boolean =>
  isApplied(object) &&
  ('suspend' in objectAt(object, 'spec') || (target !== undefined && object['kind'] === 'Job')) &&
  !('ttlSecondsAfterFinished' in objectAt(object, 'spec'));

/**
 * Takes the objects of a namespace. Returns a function that gives the reason why an object is left out when the
 * namespace is restored, or undefined if the object is included.
 */
export function namespaceOmissions(
  objects: readonly JsonObject[],
  target?: KubernetesRelease,
): (object: JsonObject) => string | undefined {
  const services = objects.filter((object) => groupKindOf(object) === 'Service');
  const withSelector = new Set(services.filter((service) => 'selector' in objectAt(service, 'spec')).map(nameOf));
  return (object) => {
    const kind = groupKindOf(object);
    if (kind === 'Event' || kind === 'Event.events.k8s.io') return 'about the old objects';
    if (isFinished(object) && !isKeptSuspended(object, target)) {
      return isApplied(object) ? "finished; its owner's next apply runs it again" : 'finished, and would run again';
    }
    const isDerived = kind === 'Endpoints' && withSelector.has(nameOf(object));
    return isDerived || isControlled(object) || isDefault(object) ? 'created by a controller' : undefined;
  };
}

const idOf = (each: JsonObject): string => `${textAt(each, 'kind')}/${nameOf(each) || textAt(each, 'name')}`;
/** A CronJob does not repeat a Job, and nothing is known about the controller of a custom resource. */
const isReliable = (each: JsonObject) => !/\..*\//.test(textAt(each, 'apiVersion')) && each['kind'] !== 'CronJob';

/** Takes the objects of a namespace. Returns a function that warns if an omitted object may not be created again. */
export function omissionDoubts(objects: readonly JsonObject[]): (object: JsonObject) => string | undefined {
  const reliable = new Set(objects.filter(isReliable).map(idOf));
  return (object) => {
    const owner = objectsAt(object, 'metadata', 'ownerReferences').find(({ controller }) => controller === true);
    if (!owner || reliable.has(idOf(owner)) || !isControlled(object) || isFinished(object)) return undefined;
    return `it is left out, and its owner ${idOf(owner)} may not create it again`;
  };
}
