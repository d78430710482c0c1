import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cluster, type ClusterOptions, startCluster } from 'etcdctl';
import type { Etcd } from 'etcdctl/client';

/** Tests by their titles. */
export type Cases = Readonly<Record<string, () => Promise<void>>>;

/** A limit that a busy machine does not reach. */
export const PATIENT_MS = 60_000;

export const accessTo = ({ endpoints, tls, credentials }: Cluster) => ({
  endpoints,
  tls,
  user: credentials,
  timeoutMs: PATIENT_MS,
});

export async function withCluster<T>(
  options: ClusterOptions,
  work: (cluster: Cluster, etcd: Etcd) => Promise<T>,
): Promise<T> {
  await using cluster = await startCluster({ startTimeoutMs: PATIENT_MS, ...options });
  return await work(cluster, await cluster.connect({ timeoutMs: PATIENT_MS }));
}

/** The folder is outside the project, where Jest would mistake etcd's .snap files for obsolete test snapshots. */
export async function withFolder(work: (path: string) => Promise<void>): Promise<void> {
  const path = mkdtempSync(join(tmpdir(), 'case-'));
  await work(path).finally(() => rmSync(path, { recursive: true }));
}
