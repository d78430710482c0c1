/** The identity of a Kubernetes object, as far as it can be derived from its etcd key. */
export interface RegistryKey {
  /** The resource as `kubectl get` takes it: `pods`, `certificates.cert-manager.io`. */
  readonly kind: string;
  /** Undefined for an object that is in no namespace, such as a node. */
  readonly namespace: string | undefined;
  readonly name: string;
}

export const DEFAULT_ROOT = '/registry/';
/** OpenShift's own API servers store their objects here. Its kube-apiserver uses `/kubernetes.io/`. */
export const OPENSHIFT_ROOT = '/openshift.io/';

/**
 * The prefixes under which objects are stored: Kubernetes' default for `--etcd-prefix`, and the two prefixes that
 * OpenShift uses.
 */
export const registryRoots: readonly string[] = [DEFAULT_ROOT, '/kubernetes.io/', OPENSHIFT_ROOT];

export const rootOf = (key: string): string | undefined => registryRoots.find((root) => key.startsWith(root));

/** The path of CustomResourceDefinitions below a registry root. */
export const definitionsPath = 'apiextensions.k8s.io/customresourcedefinitions/';

/** Resources whose name in etcd keys differs from their API name, because Kubernetes kept the old names in storage. */
const renamed: ReadonlyMap<string, string> = new Map([
  ['controllers', 'replicationcontrollers'],
  ['ingress', 'ingresses'],
  ['minions', 'nodes'],
  ['podsecuritypolicy', 'podsecuritypolicies'],
  ['useridentities', 'identities'],
]);

/**
 * Maps the first two path segments of a key to the resource's API name, for resources that one segment does not
 * identify.
 */
const renamedPairs: ReadonlyMap<string, string> = new Map([
  ['services/specs', 'services'],
  ['services/endpoints', 'endpoints'],
  ['oauth/accesstokens', 'oauthaccesstokens'],
  ['oauth/authorizetokens', 'oauthauthorizetokens'],
  ['oauth/clients', 'oauthclients'],
  ['oauth/clientauthorizations', 'oauthclientauthorizations'],
]);

/**
 * Reads a key of Kubernetes' API server. The forms are `<root><kind>/<name>`, `<root><kind>/<namespace>/<name>`, and the
 * same with `<group>/<kind>` for custom resources and for the resources of apiextensions.k8s.io and
 * apiregistration.k8s.io. Returns undefined for any other key.
 */
export function parseRegistryKey(key: string): RegistryKey | undefined {
  const root = rootOf(key);
  if (root === undefined) return undefined;
  const [first = '', second = '', ...others] = key.slice(root.length).split('/');
  const pair = renamedPairs.get(`${first}/${second}`);
  if (pair !== undefined) return objectOf(pair, others);
  // A first part with a dot is an API group: such groups are domain names, and resource names contain no dots.
  if (first.includes('.')) return objectOf(`${second}.${first}`, others);
  return objectOf(renamed.get(first) ?? first, [second, ...others]);
}

function objectOf(kind: string, [first = '', second, ...more]: readonly string[]): RegistryKey | undefined {
  if (kind === '' || kind.startsWith('.') || first === '' || second === '' || more.length > 0) return undefined;
  return second === undefined ? { kind, namespace: undefined, name: first } : { kind, namespace: first, name: second };
}
