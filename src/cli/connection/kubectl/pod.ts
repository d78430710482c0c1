import type { JsonObject } from '../../../base/text/parse-json.ts';
import { nameOf, objectsAt, textAt, valueAt } from '../../../ecosystem/kubernetes/fields.ts';
import { etcdContainerOf } from '../../../host/machine/pods/container.ts';
import { routeError } from './errors.ts';
import { hostOf, LOOPBACK_HOSTS, urlOf } from '../../../base/etcd/member-urls.ts';

export interface Pod {
  /** The pod as the API server has returned it. */
  readonly object: JsonObject;
  readonly name: string;
  readonly namespace: string;
  /** Identifies the etcd cluster: the pods of one cluster have the same group. */
  readonly group: string;
  readonly container: string;
  readonly image: string;
  readonly isRunning: boolean;
  readonly isReady: boolean;
  readonly ips: readonly string[];
  readonly node: string;
  readonly hasHostNetwork: boolean;
  /** The value of one of etcd's flags or of its variable; empty if it is not set. `$` marks an unknown part. */
  setting(flag: string): string;
  /** Where a file of the container is on the node; undefined if it is not mounted from there. */
  hostPath(path: string): string | undefined;
}

export function readPod(pod: JsonObject): Pod {
  const container = etcdContainerOf(pod, nameOf(pod));
  return {
    object: pod,
    name: nameOf(pod),
    namespace: textAt(pod, 'metadata', 'namespace'),
    group: groupOf(pod),
    container: container.name,
    image: container.image,
    isRunning: textAt(pod, 'status', 'phase') === 'Running',
    isReady: objectsAt(pod, 'status', 'conditions').some(({ type, status }) => type === 'Ready' && status === 'True'),
    ips: [textAt(pod, 'status', 'podIP'), ...objectsAt(pod, 'status', 'podIPs').map((each) => textAt(each, 'ip'))],
    node: textAt(pod, 'spec', 'nodeName'),
    hasHostNetwork: valueAt(pod, 'spec', 'hostNetwork') === true,
    setting: (flag) => container.setting(flag),
    hostPath: (path) => container.hostPath(path),
  };
}

/**
 * Returns the name that the pods of one cluster share. Static pods are owned by their nodes, so they are grouped by a
 * label: `component` for kubeadm, `app` for OpenShift.
 */
function groupOf(pod: JsonObject): string {
  const owner = objectsAt(pod, 'metadata', 'ownerReferences').find(({ kind }) => kind !== 'Node');
  if (owner !== undefined) return `${textAt(owner, 'kind')}/${textAt(owner, 'name')}`;
  const label = ['component', 'app'].find((name) => textAt(pod, 'metadata', 'labels', name) === 'etcd');
  return label ?? `Pod/${nameOf(pod)}`;
}

/** The pods of one etcd cluster. */
export interface Pods {
  readonly named: Pod;
  readonly all: readonly Pod[];
  /** True if the user may not list pods, in which case `all` contains only the named pod. */
  readonly isPartial?: boolean;
}

const urlsOf = (pod: Pod, flag: string): string[] =>
  pod
    .setting(flag)
    .split(',')
    .filter((url) => /^https?:\/\/[^$]+$/.test(url) && URL.canParse(url));

/**
 * Returns the URLs at which a pod's member serves /metrics according to its flags, with `host` in place of the listen
 * address.
 */
export const metricsUrlsOf = (pod: Pod, host: string): string[] =>
  [...urlsOf(pod, 'listen-metrics-urls'), ...urlsOf(pod, 'listen-client-http-urls')]
    .map((url) => new URL(url))
    .map(({ protocol, port }) => urlOf(protocol.slice(0, -1), host, port));

function candidates({ named, all }: Pods, host: string): readonly Pod[] {
  if (LOOPBACK_HOSTS.includes(host)) return [named];
  const rules: readonly ((pod: Pod) => boolean)[] = [
    (pod) => urlsOf(pod, 'advertise-client-urls').some((url) => hostOf(url) === host),
    (pod) => pod.ips.includes(host),
    (pod) => pod.name === host.split('.')[0],
    (pod) => pod.hasHostNetwork && pod.node === host,
  ];
  return rules.map((rule) => all.filter(rule)).find((found) => found.length > 0) ?? [];
}

/** @throws {CliError} unless exactly one pod matches the host */
export function podOfHost(pods: Pods, host: string): Pod {
  const found = candidates(pods, host.toLowerCase());
  if (found[0] !== undefined && found.length === 1) return found[0];
  if (pods.isPartial) throw routeError(`the pod with the address ${host} is unknown without the right to list pods`);
  const names = pods.all.map(({ name }) => name).join(', ');
  throw routeError(`${found.length} pods have the address ${host}; the pods of this cluster are ${names}`);
}

/**
 * Returns a client URL that only the named pod advertises, or else a localhost URL. The pod's own URL is safer: all
 * members' certificates are valid for localhost, so TLS would not detect a wrong member.
 */
export function defaultEndpoint(pods: Pods): string {
  const advertised = urlsOf(pods.named, 'advertise-client-urls');
  const own = advertised.find((url) => candidates(pods, hostOf(url)).length === 1);
  if (own !== undefined) return own;
  const [other] = [...urlsOf(pods.named, 'listen-client-urls'), ...advertised].map((url) => new URL(url));
  return other === undefined ? '127.0.0.1:2379' : `${other.protocol}//127.0.0.1:${other.port}`;
}
