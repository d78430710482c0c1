/** Kubernetes' long-standing resources by API group. Their keys in etcd do not name the group. */
const resourcesByGroup = {
  '': `configmaps endpoints events limitranges namespaces nodes persistentvolumeclaims persistentvolumes pods
    podtemplates replicationcontrollers resourcequotas secrets serviceaccounts services`,
  'admissionregistration.k8s.io': `mutatingwebhookconfigurations validatingadmissionpolicies
    validatingadmissionpolicybindings validatingwebhookconfigurations`,
  apps: 'controllerrevisions daemonsets deployments replicasets statefulsets',
  autoscaling: 'horizontalpodautoscalers',
  batch: 'cronjobs jobs',
  'certificates.k8s.io': 'certificatesigningrequests',
  'coordination.k8s.io': 'leases',
  'discovery.k8s.io': 'endpointslices',
  'flowcontrol.apiserver.k8s.io': 'flowschemas prioritylevelconfigurations',
  'networking.k8s.io': 'ingressclasses ingresses ipaddresses networkpolicies servicecidrs',
  'node.k8s.io': 'runtimeclasses',
  policy: 'poddisruptionbudgets podsecuritypolicies',
  'rbac.authorization.k8s.io': 'clusterrolebindings clusterroles rolebindings roles',
  'scheduling.k8s.io': 'priorityclasses',
  'storage.k8s.io': 'csidrivers csinodes csistoragecapacities storageclasses volumeattachments',
};

/**
 * Returns the API group of a built-in resource ('' for the core group), or undefined if the resource is not listed
 * here.
 * @param resource the `kind` of a RegistryKey
 */
export const builtInGroupOf = (resource: string): string | undefined =>
  Object.entries(resourcesByGroup).find(([, names]) => names.split(/\s+/).includes(resource))?.[0];

/** The names of all these resources, sorted. */
export const builtInResources = (): string[] =>
  Object.values(resourcesByGroup)
    .flatMap((names) => names.split(/\s+/))
    .sort();
