import type { JsonObject } from '../../base/index.ts';
import { groupKindOf } from '../fields.ts';

const otherKinds = '*';

const order: readonly string[] = [
  'CustomResourceDefinition.apiextensions.k8s.io',
  'Namespace',
  'PriorityClass.scheduling.k8s.io',
  'RuntimeClass.node.k8s.io',
  'StorageClass.storage.k8s.io',
  'VolumeSnapshotContent.snapshot.storage.k8s.io',
  // Before StatefulSets, which would create empty claims.
  'PersistentVolume',
  'PersistentVolumeClaim',
  // A token Secret without its account is deleted.
  'ServiceAccount',
  'Secret',
  'ConfigMap',
  'ClusterRole.rbac.authorization.k8s.io',
  'Role.rbac.authorization.k8s.io',
  'ClusterRoleBinding.rbac.authorization.k8s.io',
  'RoleBinding.rbac.authorization.k8s.io',
  'NetworkPolicy.networking.k8s.io',
  'Endpoints',
  'Service',
  // Limits may reject Pods that are older than they are, but must give their defaults to new ones.
  'Pod',
  'LimitRange',
  'ReplicaSet.apps',
  'ControllerRevision.apps',
  // Before custom resources, whose operators would create them too.
  'Deployment.apps',
  'StatefulSet.apps',
  'DaemonSet.apps',
  otherKinds,
  // These reject requests until their usage is computed or their server runs.
  'ResourceQuota',
  'APIService.apiregistration.k8s.io',
  'ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io',
  'MutatingAdmissionPolicyBinding.admissionregistration.k8s.io',
  'MutatingWebhookConfiguration.admissionregistration.k8s.io',
  'ValidatingWebhookConfiguration.admissionregistration.k8s.io',
];

function rankOf(object: JsonObject): number {
  const kind = groupKindOf(object);
  return order.indexOf(order.includes(kind) ? kind : otherKinds);
}

/** Sorts objects so that each comes after those it depends on. */
export const inCreationOrder = (objects: readonly JsonObject[]): JsonObject[] =>
  objects
    .map((object) => ({ object, rank: rankOf(object) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ object }) => object);
