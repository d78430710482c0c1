import type { ClusterAccess } from '../cluster-access.ts';
import { type Inspector, metricValue } from './inspector.ts';
import type { AnsweringMember } from './view.ts';

/**
 * Returns the quota of a member's database in bytes, or undefined if the member does not tell it. Zero or less means
 * that there is no limit. Before 3.6, the quota is only among the metrics.
 */
export async function quotaOf(
  { access, inspector }: { readonly access: ClusterAccess; readonly inspector: Inspector },
  { endpoint, status }: Pick<AnsweringMember, 'endpoint' | 'status'>,
): Promise<bigint | undefined> {
  if (status.dbSizeQuota !== 0n) return status.dbSizeQuota;
  // Metrics may be served at another URL, or to other certificates.
  const samples = await inspector.metrics(endpoint, access.requestTimeoutMs).catch(() => []);
  const quota = metricValue(samples, 'etcd_server_quota_backend_bytes');
  return quota === undefined ? undefined : BigInt(Math.round(quota));
}
