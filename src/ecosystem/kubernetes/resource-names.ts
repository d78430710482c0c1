import type { JsonObject } from '../../base/text/parse-json.ts';
import { objectAt, textAt, textsAt } from './fields.ts';

const shortNames: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cj: 'cronjobs',
    cm: 'configmaps',
    crd: 'customresourcedefinitions',
    crds: 'customresourcedefinitions',
    csr: 'certificatesigningrequests',
    deploy: 'deployments',
    ds: 'daemonsets',
    ep: 'endpoints',
    ev: 'events',
    hpa: 'horizontalpodautoscalers',
    ing: 'ingresses',
    limits: 'limitranges',
    netpol: 'networkpolicies',
    no: 'nodes',
    ns: 'namespaces',
    pc: 'priorityclasses',
    pdb: 'poddisruptionbudgets',
    po: 'pods',
    pv: 'persistentvolumes',
    pvc: 'persistentvolumeclaims',
    quota: 'resourcequotas',
    rc: 'replicationcontrollers',
    rs: 'replicasets',
    sa: 'serviceaccounts',
    sc: 'storageclasses',
    sts: 'statefulsets',
    svc: 'services',
  }),
);

/** Matches the built-in API groups. The etcd keys of their objects do not contain the group's name. */
const builtInGroup = /^(apps|batch|autoscaling|policy|(rbac\.authorization|flowcontrol\.apiserver|\w+)\.k8s\.io)$/;

function splitGroup(text: string): [name: string, group: string] {
  const [name = '', ...group] = text.toLowerCase().split('.');
  return [name, group.join('.')];
}

/**
 * Whether a name that kubectl accepts (`Deployment`, `deploy`, `deployments.apps`) means a resource.
 * @param resource the `kind` of a RegistryKey
 */
export function namesResource(typed: string, resource: string): boolean {
  const [name, group] = splitGroup(typed);
  const [plural, storedGroup] = splitGroup(resource);
  const isInGroup = group === '' || (storedGroup === '' ? builtInGroup.test(group) : group === storedGroup);
  return isInGroup && [name, `${name}s`, `${name}es`, name.replace(/y$/, 'ies'), shortNames.get(name)].includes(plural);
}

/** Whether a CustomResourceDefinition declares a name as its kind, singular or short name. */
export function namesDefinition(typed: string, definition: JsonObject): boolean {
  const [name, group] = splitGroup(typed);
  const names = objectAt(definition, 'spec', 'names');
  const declared = [
    textAt(names, 'kind').toLowerCase(),
    textAt(names, 'singular'),
    textAt(names, 'plural'),
    ...textsAt(names, 'shortNames'),
  ];
  return (group === '' || group === textAt(definition, 'spec', 'group')) && declared.includes(name);
}
