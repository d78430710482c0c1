/** What a pod's specification and a container's status say about etcd's runs, for manifests and API objects alike. */
import { parseSize } from '../../../base/index.ts';
import { defaultOf, type Listeners, type Probe, type ProbeDeadline } from '../facts/index.ts';
import { listOf, type Mapping, mappingOf, textOf } from '../definition/mapping.ts';
import { etcdContainerOf } from './container.ts';
import type { PodState } from './supervisor-records.ts';
import { quoteLine } from '../../etcd-log/index.ts';

const PROBE_NAMES = ['startupProbe', 'livenessProbe'] as const;

const containersOf = (pod: Mapping): Mapping[] => listOf(mappingOf(pod['spec'])['containers']).map(mappingOf);

/** @param place the manifest or the pod, for messages */
export function limitsOf(pod: Mapping, place: string): Pick<PodState, 'memoryLimit' | 'probes' | 'deadlines'> {
  const container = etcdContainerOf(pod, place).spec;
  const quantity = textOf(mappingOf(mappingOf(container['resources'])['limits'])['memory']);
  // To Kubernetes, the suffix `m` means thousandths of a byte.
  const bytes = /^[\d.]+m$/.test(quantity)
    ? Number.parseFloat(quantity) / 1000
    : Number(parseSize(quantity) ?? quantity);
  const names = containersOf(pod).length === 1 ? PROBE_NAMES : [];
  return {
    memoryLimit: bytes > 0 ? { bytes, setting: 'resources.limits.memory', place, changedMs: undefined } : undefined,
    probes: names.flatMap((name) => probeOf(container, name) ?? []),
    deadlines: PROBE_NAMES.flatMap((name) => deadlineOf(container, name) ?? []),
  };
}

function patienceOf(probe: Mapping): Pick<ProbeDeadline, 'minMs' | 'maxMs'> {
  const setting = (field: string, fallback: number): number => Number(probe[field]) || fallback;
  const [delay, period, failures] = [
    setting('initialDelaySeconds', 0),
    setting('periodSeconds', 10),
    setting('failureThreshold', 3),
  ];
  return {
    minMs: 1000 * (delay + (failures - 1) * period),
    maxMs: 1000 * (delay + (failures + 1) * Math.max(period, setting('timeoutSeconds', 1))),
  };
}

function deadlineOf(container: Mapping, name: Probe['name']): ProbeDeadline | undefined {
  if (!container[name]) return undefined;
  const probe = mappingOf(container[name]);
  const asked = probeOf(container, name);
  const command = listOf(mappingOf(probe['exec'])['command']).map(textOf).join(' ');
  const action = asked
    ? `${asked.scheme}://${asked.host ?? 'POD_ADDRESS'}:${asked.port}${asked.path}`
    : command || `gRPC at port ${textOf(mappingOf(probe['grpc'])['port'])}`;
  return { name, action: quoteLine(action), ...patienceOf(probe) };
}

function probeOf(container: Mapping, name: Probe['name']): Probe | undefined {
  const probe = mappingOf(container[name]);
  const action = mappingOf(probe['httpGet'] ?? probe['tcpSocket']);
  const named = listOf(container['ports'])
    .map(mappingOf)
    .find((port) => port['name'] === action['port']);
  const port = Number(named?.['containerPort'] ?? action['port']);
  if (action['port'] === undefined || !Number.isInteger(port)) return undefined;

  const scheme = action['scheme'] === 'HTTPS' ? 'https' : 'http';
  return {
    name,
    scheme: probe['httpGet'] === undefined ? 'tcp' : scheme,
    host: textOf(action['host']) || undefined,
    port,
    path: textOf(action['path']),
    patienceMs: patienceOf(probe).maxMs,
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
