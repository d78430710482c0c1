import type { JsonObject } from '../../../base/text/parse-json.ts';
import { groupKindOf } from '../fields.ts';

const otherKinds = '*';

const order: readonly string[] = [
  'CustomResourceDefinition.apiextensions.k8s.io',
  'Namespace',
  'PriorityClass.scheduling.k8s.io',
  'RuntimeClass.node.k8s.io',
  'StorageClass.storage.k8s.io',
  'VolumeSnapshotContent.snapshot.storage.k8s.io',
  // Volumes and claims come before StatefulSets, which would otherwise create empty claims.
  'PersistentVolume',
  'PersistentVolumeClaim',
  // ServiceAccounts come before Secrets, because Kubernetes deletes a token Secret whose account does not exist.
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
  // LimitRanges come after Pods, because a LimitRange might reject a restored Pod. They come before controllers such as
  // Deployments, so that newly created Pods get the default limits.
  'Pod',
  'LimitRange',
  'ReplicaSet.apps',
  'ControllerRevision.apps',
  // Workloads come before custom resources. Otherwise the operator of a custom resource would create its workloads
  // before they are restored.
  'Deployment.apps',
  'StatefulSet.apps',
  'DaemonSet.apps',
  otherKinds,
  // Quotas, API services, admission policies and webhooks come last, because they can reject other objects until the
  // quota's usage is computed or their server is running.
  'ResourceQuota',
  'APIService.apiregistration.k8s.io',
  'ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io',
  'MutatingAdmissionPolicyBinding.admissionregistration.k8s.io',
  'MutatingWebhookConfiguration.admissionregistration.k8s.io',
  'ValidatingWebhookConfiguration.admissionregistration.k8s.io',
];

/** In the order of their ranks, each object comes after those it depends on. */
export function creationRankOf(object: JsonObject): number {
  const kind = groupKindOf(object);
  return order.indexOf(order.includes(kind) ? kind : otherKinds);
}
