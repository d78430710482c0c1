/** Finds the number of keys without holding up the writes of a large store. */
import { allKeys } from '../../base/index.ts';
import type { Sample } from '../../client/inspect/index.ts';
import { connectTo, type MetricsDependencies, metricValue } from '../cluster/index.ts';

/**
 * To count a range, or to send its first page, etcd lists all its keys, and applies no write meanwhile. With 200,000
 * keys, writes to etcd 3.3.15 on two cores waited 150 to 420 ms.
 */
export const MAX_LISTED_KEYS = 50_000;
/** Without metrics, a database up to this size is assumed to have few enough keys. */
const SMALL_DATABASE_BYTES = 16n * 2n ** 20n;

/** The gauge includes the deleted keys that no compaction has removed yet. */
export const keysInMetrics = (samples: readonly Sample[]): number | undefined =>
  metricValue(samples, 'etcd_debugging_mvcc_keys_total');

/**
 * Above `MAX_LISTED_KEYS`, the number is an estimate. It is undefined if the store may be large, and has no metrics.
 * @throws ClientError
 */
export async function countKeys(
  { access, inspector }: MetricsDependencies,
  endpoint: string,
  dbSize: bigint | undefined,
) {
  const estimate = keysInMetrics(await inspector.metrics(endpoint, access.requestTimeoutMs).catch(() => []));
  const isSmall =
    estimate === undefined ? dbSize !== undefined && dbSize <= SMALL_DATABASE_BYTES : estimate <= MAX_LISTED_KEYS;
  if (!isSmall) return estimate;
  const { kv } = await connectTo(access, endpoint);
  return Number((await kv.range({ ...allKeys(), count_only: true, serializable: true }, access.freshBounds())).count);
}
