/** Finds out how far the history is compacted, and whether it is compacted automatically. */
import { utf8Encode } from '../../base/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import type { Sample } from '../../client/inspect/index.ts';
import {
  type AnsweringMember,
  ignoreDenial,
  type MetricsDependencies,
  metricValue,
  readDebugVars,
} from '../cluster/index.ts';

export interface Compaction {
  /** The revision of the last compaction, or 0 if there has never been one. */
  readonly revision: bigint;
  /** The number of compactions since the member started. Undefined without its metrics. */
  readonly runs: number | undefined;
  readonly isAutomatic: boolean;
  /** Whether a member is known to have `--auto-compaction-retention`. */
  readonly hasRetention?: boolean;
  /** Whether Kubernetes uses the cluster. Its API server compacts the history, unless that is turned off. */
  readonly isKubernetes?: boolean;
}

/**
 * A Kubernetes cluster has one of these keys: a namespace under the usual prefix or under OpenShift's prefix, or the key
 * in which API servers with any prefix record their compactions.
 */
const KUBERNETES_KEYS = [
  '/registry/namespaces/kube-system',
  '/kubernetes.io/namespaces/kube-system',
  'compact_rev_key',
];
/** The key that the search for the compacted revision reads. It need not exist. */
const PROBED_KEY = utf8Encode('/registry/namespaces/kube-system');
/** The Kubernetes API server compacts every five minutes, but its first round only records the revision. */
const KUBERNETES_FIRST_COMPACTION_HOURS = 0.25;
/** Fewer compactions than this may have been started by hand. */
const MIN_REGULAR_RUNS = 3;

/** The hours since the member started. Returns 0 if that is unknown, or if the member's clock is ahead of ours. */
export function uptimeHours(samples: readonly Sample[], now: Date): number {
  const startedSeconds = metricValue(samples, 'process_start_time_seconds');
  return startedSeconds === undefined ? 0 : Math.max(0, now.getTime() / 1000 - startedSeconds) / 3600;
}

const runsOf = (samples: readonly Sample[]): number | undefined =>
  metricValue(samples, 'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count');

/**
 * etcd's own compactor runs at least once an hour after its first run. Compactions count as regular if they happen at
 * least half as often.
 */
export const isCompactedRegularly = (samples: readonly Sample[], now: Date): boolean =>
  (runsOf(samples) ?? 0) >= Math.max(MIN_REGULAR_RUNS, uptimeHours(samples, now) / 2);

/** @param samples the member's metrics, or none if they cannot be read */
export async function readCompaction(
  deps: MetricsDependencies,
  state: AnsweringMember,
  samples: readonly Sample[],
  now: Date,
): Promise<Compaction> {
  const runs = runsOf(samples);
  const mayKubernetesCompact = (runs ?? 0) > 0 || uptimeHours(samples, now) < KUBERNETES_FIRST_COMPACTION_HOURS;
  const [isKubernetes, hasRetention] = await Promise.all([
    holdsKubernetes(deps, state),
    hasRetentionSetting(deps, state),
  ]);
  const isAutomatic = hasRetention || isCompactedRegularly(samples, now) || (isKubernetes && mayKubernetesCompact);
  const reported = metricValue(samples, 'etcd_debugging_mvcc_compact_revision');
  const revision = reported === undefined ? await searchCompactedRevision(deps, state) : BigInt(Math.max(0, reported));
  return { revision, runs, isAutomatic, hasRetention, isKubernetes };
}

async function holdsKubernetes({ access }: MetricsDependencies, { client }: AnsweringMember): Promise<boolean> {
  // A user's role may be limited to the prefix of the API server.
  const reads = KUBERNETES_KEYS.map((key) =>
    client.kv
      .range({ key: utf8Encode(key), count_only: true, serializable: true }, access.freshBounds())
      .catch(ignoreDenial),
  );
  return (await Promise.all(reads)).some((response) => response !== undefined && response.count > 0n);
}

/**
 * Whether this node's member or the given member has auto-compaction turned on. One member is enough, because a
 * compaction applies to the whole cluster. Without `--local`, `false` is not certain: etcd publishes its command line,
 * but not its environment variables or its configuration file.
 */
async function hasRetentionSetting(deps: MetricsDependencies, { endpoint }: AnsweringMember): Promise<boolean> {
  // A retention of 0 turns the compactor off.
  if (/[1-9]/.test(deps.inspector.localRetention ?? '')) return true;
  const { commandLine } = await readDebugVars(deps, endpoint);
  return / --?auto-compaction-retention[= ]\S*[1-9]/.test(commandLine.join(' '));
}

/**
 * Finds the compacted revision by binary search, because etcd 3.3 does not report it. A read fails at exactly the
 * revisions below the compacted revision.
 */
async function searchCompactedRevision({ access }: MetricsDependencies, state: AnsweringMember): Promise<bigint> {
  const isGone = (revision: bigint): Promise<boolean> =>
    state.client.kv
      .range({ key: PROBED_KEY, revision, count_only: true, serializable: true }, access.freshBounds())
      .then(
        () => false,
        (error: unknown) => isCompacted(error) || Promise.reject(error),
      );
  if (!(await isGone(1n))) return 0n;
  let [gone, kept] = [1n, state.status.header?.revision ?? 1n];
  while (kept - gone > 1n) {
    const middle = (gone + kept) / 2n;
    if (await isGone(middle)) gone = middle;
    else kept = middle;
  }
  return kept;
}
