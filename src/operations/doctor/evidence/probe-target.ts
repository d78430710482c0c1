/** Compares the kubelet's probes with the addresses at which etcd listens. */
import { addressOf, isLoopback, isWildcard } from '../../../base/etcd/member-urls.ts';
import type { Listeners, Probe } from '../../../host/machine/facts/index.ts';

export type ProbeMismatch =
  | { readonly kind: 'no-listener' }
  | { readonly kind: 'scheme'; readonly listener: string }
  | { readonly kind: 'path'; readonly version: string };

/** The first patch releases with `/livez` and `/readyz`. etcd 3.3 never got them, and 3.6 has always had them. */
const FIRST_WITH_LIVEZ: Readonly<Record<string, number>> = { '3.3': Number.POSITIVE_INFINITY, '3.4': 29, '3.5': 11 };

function lacksPath(version: string, path: string): boolean {
  const [, series = '', patch] = /^(\d+\.\d+)\.(\d+)/.exec(version) ?? [];
  return /^\/(?:livez|readyz)\b/.test(path) && Number(patch) < (FIRST_WITH_LIVEZ[series] ?? 0);
}

const isName = (host: string | undefined): boolean => host === undefined || !/^[\d.]+$|:/.test(host);

function mayReach(probe: Probe, listener: string): boolean {
  const address = addressOf(listener);
  if (address?.port !== String(probe.port)) return false;
  if (isWildcard(address.host) || address.host === probe.host) return true;
  // A name, and the pod's own address, can stand for any address of the same kind.
  return (isName(probe.host) || isName(address.host)) && isLoopback(probe.host ?? '') === isLoopback(address.host);
}

/** Returns why a probe can never succeed. @param version etcd's release, if it is known */
export function mismatchOf(probe: Probe, listeners: Listeners, version: string | undefined): ProbeMismatch | undefined {
  const reached = [...listeners.metrics, ...listeners.others].filter((url) => mayReach(probe, url));
  const [listener] = reached;
  if (listener === undefined) return { kind: 'no-listener' };
  if (probe.scheme === 'tcp') return undefined;
  if (reached.every((url) => addressOf(url)?.scheme !== probe.scheme)) return { kind: 'scheme', listener };
  return version !== undefined && lacksPath(version, probe.path) ? { kind: 'path', version } : undefined;
}
