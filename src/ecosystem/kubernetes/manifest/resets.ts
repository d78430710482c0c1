import { type JsonObject, type JsonValue, parseJson } from '../../../base/text/parse-json.ts';
import { formatJson } from '../../../base/go/json.ts';
import { attempt } from '../../../base/index.ts';
import { numberOf } from '../../../base/number-of.ts';
import { groupKindOf, objectAt, objectsAt, remove, textAt, textsAt, valueAt } from '../fields.ts';
import { releaseHas } from '../release.ts';
import { type Draft, isSetByClient, removeAnnotations } from './draft.ts';
import { lastAppliedOf } from './field-managers.ts';
import { isFinished } from './omissions.ts';

const NO_RECORD = 'because nothing records whether a client chose';
const hasManagers = ({ stored }: Draft): boolean => objectsAt(stored, 'metadata', 'managedFields').length > 0;

/** For each kind, a function that removes the fields that the API server or a controller assigned to the old object. */
export const resets: ReadonlyMap<string, (draft: Draft) => void> = new Map([
  ['PersistentVolume', resetVolume],
  ['PersistentVolumeClaim', resetClaim],
  ['VolumeSnapshot.snapshot.storage.k8s.io', resetSnapshot],
  ['VolumeSnapshotContent.snapshot.storage.k8s.io', resetSnapshotContent],
  ['Job.batch', resetJob],
  ['Pod', resetPod],
  ['Secret', resetSecret],
  ['Service', resetService],
  ['ClusterRole.rbac.authorization.k8s.io', resetClusterRole],
  ['HorizontalPodAutoscaler.autoscaling', resetAutoscaler],
  ['CertificateSigningRequest.certificates.k8s.io', resetSigningRequest],
  // kubectl requires these list fields even if they are empty, but protobuf does not store an empty list.
  ['CSINode.storage.k8s.io', ({ spec }) => void (spec['drivers'] ??= [])],
  ['EndpointSlice.discovery.k8s.io', ({ object }) => void (object['endpoints'] ??= [])],
  ['Deployment.apps', (draft) => removeAnnotations(draft, 'deployment.kubernetes.io/revision')],
  ['DaemonSet.apps', (draft) => removeAnnotations(draft, 'deprecated.daemonset.template.generation')],
]);

function resetJob(draft: Draft): void {
  const { stored, object, spec, warnings, target } = draft;
  if (!releaseHas(target?.release, 'suspendedJobs')) stopJobWithoutSuspending(draft);
  else if (isFinished(stored)) {
    spec['suspend'] = true;
    warnings.push('the Job had finished, so it is suspended; set spec.suspend to false to run it again');
  }
  if (spec['manualSelector'] === true) return;
  remove(spec, 'selector');
  for (const labelled of [object, spec['template']]) {
    remove(objectAt(labelled, 'metadata', 'labels'), 'controller-uid', 'batch.kubernetes.io/controller-uid');
  }
}

/** No release starts a Pod for a Job whose parallelism is 0. */
function stopJobWithoutSuspending({ stored, spec, warnings }: Draft): void {
  const { suspend } = remove(spec, 'suspend');
  const parallelism = numberOf(spec['parallelism'] ?? 1);
  if (parallelism === 0 || (suspend !== true && !isFinished(stored))) return;
  spec['parallelism'] = 0;
  const state = isFinished(stored) ? 'had finished' : 'was suspended';
  warnings.push(`the Job ${state}, so it starts no Pods; set spec.parallelism to ${parallelism} to run it again`);
}

function resetPod(draft: Draft): void {
  const { spec } = draft;
  if (isFinished(draft.stored)) draft.warnings.push('the Pod had finished, and will run again');
  // The API server computes priority, preemptionPolicy and overhead itself, and rejects a Pod with other values. A new
  // Pod cannot have ephemeral containers.
  remove(spec, 'priority', 'preemptionPolicy', 'overhead', 'ephemeralContainers');
  removeMergedLabelKeys([spec['affinity'] ?? null, spec['topologySpreadConstraints'] ?? null]);
  if (textAt(lastApplied(draft.stored), 'spec', 'nodeName') || isSetByClient(draft, 'f:nodeName')) return;
  const node = textAt(remove(spec, 'nodeName'), 'nodeName');
  if (node !== '' && lastAppliedOf(draft.stored) === '' && !hasManagers(draft))
    draft.warnings.push(`the Pod may start on another node than ${node}, ${NO_RECORD} that node`);
}

/** For each of these label keys, the API server appends one requirement to the selector of a new Pod. */
function removeMergedLabelKeys(value: JsonValue): void {
  if (typeof value !== 'object' || value === null) return;
  Object.values(value).forEach(removeMergedLabelKeys);
  const expressions = objectsAt(value, 'labelSelector', 'matchExpressions');
  if (expressions.length === 0) return;
  const merged = Object.entries({ matchLabelKeys: 'In', mismatchLabelKeys: 'NotIn' }).flatMap(([field, operator]) =>
    textsAt(value, field).map((key) =>
      expressions.findLast(
        (each) => each['key'] === key && each['operator'] === operator && textsAt(each, 'values').length === 1,
      ),
    ),
  );
  const own = expressions.filter((each) => !merged.includes(each));
  if (own.length < expressions.length) objectAt(value, 'labelSelector')['matchExpressions'] = own;
}

/** A manifest has only the newest template of a workload, and not the revisions that its Pods may still run. */
export function warnOfRollout({ stored, spec, warnings }: Draft): void {
  if (!/^(Deployment|StatefulSet|DaemonSet)\.(apps|extensions)$/.test(groupKindOf(stored))) return;
  const { replicas, updatedReplicas, currentNumberScheduled, updatedNumberScheduled } = objectAt(stored, 'status');
  if (spec['paused'] === true) warnings.push('it is paused, so it gets no Pods until kubectl rollout resume');
  if (numberOf(updatedReplicas ?? updatedNumberScheduled ?? 0) < numberOf(replicas ?? currentNumberScheduled))
    warnings.push('its rollout was not finished, so all its Pods come back with its newest template');
}

function resetSecret(draft: Draft): void {
  if (draft.object['type'] !== 'kubernetes.io/service-account-token') return;
  // Remove the old ServiceAccount's UID, because Kubernetes deletes a token Secret whose UID annotation does not match
  // the account. The token is removed too, because it contains the old UID.
  removeAnnotations(draft, 'kubernetes.io/service-account.uid');
  remove(objectAt(draft.object, 'data'), 'token', 'ca.crt');
  draft.warnings.push('Kubernetes issues a new token, or deletes the Secret if its ServiceAccount does not exist');
}

/**
 * Removes allocated addresses and ports, because another Service may have them by now. Values that the user chose are
 * kept.
 */
function resetService(draft: Draft): void {
  const { spec } = draft;
  const applied = objectAt(lastApplied(draft.stored), 'spec');
  const isChosen = (field: string): boolean => Boolean(applied[field]) || isSetByClient(draft, `f:${field}`);
  const addresses = ['clusterIP', 'clusterIPs'];
  const isAllocated = spec['clusterIP'] !== 'None' && !addresses.some(isChosen);
  const address = isAllocated ? textAt(remove(spec, ...addresses), 'clusterIP') : '';
  const dropped = isChosen('healthCheckNodePort') ? [] : [remove(spec, 'healthCheckNodePort')];
  const appliedPorts = new Set(objectsAt(applied, 'ports').map((port) => numberOf(port['nodePort'])));
  const managedPorts = new Set(
    objectsAt(draft.stored, 'metadata', 'managedFields')
      .flatMap((manager) => Object.entries(objectAt(manager, 'fieldsV1', 'f:spec', 'f:ports')))
      .flatMap(([entry, fields]) => (valueAt(fields, 'f:nodePort') === undefined ? [] : entry)),
  );
  for (const port of objectsAt(spec, 'ports')) {
    const entry = `k:${formatJson({ port: port['port'], protocol: port['protocol'] })}`;
    if (!appliedPorts.has(numberOf(port['nodePort'])) && !managedPorts.has(entry))
      dropped.push(remove(port, 'nodePort'));
  }
  // The last applied configuration shows neither how the Service was created, nor a `kubectl patch` or `kubectl edit`.
  if (hasManagers(draft)) return;
  if (address !== '')
    draft.warnings.push(`the Service gets a new cluster IP in place of ${address}, ${NO_RECORD} that address`);
  const ports = dropped.flatMap((each) => Object.values(each).map(numberOf)).filter(Boolean);
  if (ports.length > 0)
    draft.warnings.push(`the Service gets new node ports in place of ${ports.join(', ')}, ${NO_RECORD} the old ones`);
}

function lastApplied(object: JsonObject): JsonValue {
  return attempt(() => parseJson(lastAppliedOf(object) || '{}')) ?? null;
}

function resetClusterRole({ object }: Draft): void {
  if ('aggregationRule' in object) remove(object, 'rules');
}

/** autoscaling/v1 stores a part of the status in annotations. */
function resetAutoscaler(draft: Draft): void {
  const prefix = 'autoscaling.alpha.kubernetes.io';
  removeAnnotations(draft, `${prefix}/conditions`, `${prefix}/current-metrics`);
}

function resetSigningRequest({ spec, warnings }: Draft): void {
  remove(spec, 'username', 'uid', 'groups', 'extra');
  warnings.push('it becomes a new request by the user who restores it');
}

// The functions below remove the UIDs that bind volumes and volume snapshots. A restored object gets a new UID, and
// Kubernetes deletes the data if the bound UID no longer exists.

function resetVolume(draft: Draft): void {
  // Keep the claim's name and namespace, so that no other claim can bind the volume.
  const claim = objectAt(draft.spec, 'claimRef');
  remove(claim, 'uid', 'resourceVersion');
  // Set the fields to empty strings, because `kubectl apply` would keep a field that the manifest omits.
  if (draft.rebind === true) Object.assign(claim, { uid: '', resourceVersion: '' });
  removeAnnotations(draft, 'pv.kubernetes.io/bound-by-controller');
  retain(draft, 'persistentVolumeReclaimPolicy');
}

/**
 * Sets the reclaim or deletion policy to Retain. The volume or snapshot may still exist, because its policy has since
 * been changed to Retain. Applying the stored policy, such as Delete, would then destroy its data.
 */
function retain({ spec, warnings }: Draft, field: string): void {
  const policy = textAt(spec, field);
  if (policy === '' || policy === 'Retain') return;
  spec[field] = 'Retain';
  warnings.push(
    `${field} is Retain instead of ${policy}; check that the data exists, and change the policy back once the volume is bound`,
  );
}

function resetClaim(draft: Draft): void {
  removeAnnotations(
    draft,
    'pv.kubernetes.io/bind-completed',
    'pv.kubernetes.io/bound-by-controller',
    'volume.kubernetes.io/selected-node',
    'volume.kubernetes.io/storage-provisioner',
    'volume.beta.kubernetes.io/storage-provisioner',
  );
}

/**
 * Replaces the source of a volume snapshot. If the original source were kept, the driver would take a new snapshot
 * under the old name.
 */
function resetSnapshot({ stored, spec, warnings }: Draft): void {
  const content = textAt(stored, 'status', 'boundVolumeSnapshotContentName');
  if (content === '') return;
  spec['source'] = { volumeSnapshotContentName: content };
  warnings.push(`it is not ready until the VolumeSnapshotContent ${content} is restored too`);
}

function resetSnapshotContent(draft: Draft): void {
  const snapshotHandle = textAt(draft.stored, 'status', 'snapshotHandle');
  if (snapshotHandle !== '') draft.spec['source'] = { snapshotHandle };
  remove(objectAt(draft.spec, 'volumeSnapshotRef'), 'uid', 'resourceVersion');
  removeAnnotations(draft, 'snapshot.storage.kubernetes.io/volumesnapshot-being-deleted');
  retain(draft, 'deletionPolicy');
}
