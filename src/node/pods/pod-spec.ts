/** What a pod's specification and a container's status say about etcd's runs, for manifests and API objects alike. */
import { parseSize } from '../../base/index.ts';
import { defaultOf, type Listeners, type Probe } from '../facts/index.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../definition/mapping.ts';
import { etcdContainerOf } from './container.ts';
import type { PodState } from './supervisor-records.ts';

const containersOf = (pod: Mapping): Mapping[] => listOf(mappingOf(pod['spec'])['containers']).map(mappingOf);

export const containerNameOf = (pod: Mapping): string => etcdContainerOf(pod, '').name;

/** @param place the manifest or the pod, for messages */
export function limitsOf(pod: Mapping, place: string): Pick<PodState, 'memoryLimit' | 'probes'> {
  const container = etcdContainerOf(pod, place).spec;
  const quantity = textOf(mappingOf(mappingOf(container['resources'])['limits'])['memory']);
  // To Kubernetes, the suffix `m` means thousandths of a byte.
  const bytes = /^[\d.]+m$/.test(quantity)
    ? Number.parseFloat(quantity) / 1000
    : Number(parseSize(quantity) ?? quantity);
  const names = containersOf(pod).length === 1 ? (['startupProbe', 'livenessProbe'] as const) : [];
  return {
    memoryLimit: bytes > 0 ? { bytes, setting: 'resources.limits.memory', place, changedMs: undefined } : undefined,
    probes: names.flatMap((name) => probeOf(container, name) ?? []),
  };
}

function probeOf(container: Mapping, name: Probe['name']): Probe | undefined {
  const probe = mappingOf(container[name]);
  const action = mappingOf(probe['httpGet'] ?? probe['tcpSocket']);
  const named = listOf(container['ports'])
    .map(mappingOf)
    .find((port) => port['name'] === action['port']);
  const port = Number(named?.['containerPort'] ?? action['port']);
  if (action['port'] === undefined || !Number.isInteger(port)) return undefined;
  const setting = (field: string, fallback: number): number => Number(probe[field]) || fallback;
  const attemptSeconds = Math.max(setting('periodSeconds', 10), setting('timeoutSeconds', 1));
  const scheme = action['scheme'] === 'HTTPS' ? 'https' : 'http';
  return {
    name,
    scheme: probe['httpGet'] === undefined ? 'tcp' : scheme,
    host: textOf(action['host']) || undefined,
    port,
    path: textOf(action['path']),
    patienceMs: 1000 * (setting('initialDelaySeconds', 0) + (setting('failureThreshold', 3) + 1) * attemptSeconds),
  };
}

/** @param valueOf returns the value of one of etcd's flags, or an empty text if the flag is not set */
export function listenersOf(valueOf: (flag: string) => string): Listeners | undefined {
  const urls = (flag: string): string[] => (valueOf(flag) || (defaultOf(flag) ?? '')).split(',').filter(Boolean);
  const metrics = urls('listen-metrics-urls');
  const others = [...urls('listen-client-urls'), ...urls('listen-client-http-urls'), ...urls('listen-peer-urls')];
  return [...metrics, ...others].every((url) => URL.canParse(url) && !url.includes('$'))
    ? { metrics, others }
    : undefined;
}
