/** Distinguishes the causes of "apply request took too long": expensive reads, too little CPU, and a slow disk. */
import type { Sample } from '../../../client/inspect/index.ts';
import { type AnsweringMember, callCount, metricValue } from '../../cluster/index.ts';
import { classified, type Facts } from './facts.ts';
import { Histogram } from './histogram.ts';
import { diskFiguresOf, sampledMembers } from './latency.ts';
import { STARVED_SHARE } from './probes.ts';

/** etcd counts and logs requests that take longer than this, unless --warning-apply-duration is set. */
export const SLOW_MS = 100;
/** Fewer slow requests or late heartbeats than this are ignored, because every start of etcd causes a few. */
const MIN_COUNT = 10;
/**
 * The average response size that indicates large reads. Reads of single keys stay far below it, but one 5 MB response
 * in a hundred reaches it.
 */
const LARGE_RESPONSE_BYTES = 50_000;
/**
 * The thresholds for frequent slow requests. They are counts, not percentages, because under heavy load even a small
 * percentage means a slow request every few seconds.
 */
const SUSTAINED = { count: 1000, perHour: 600 };
/** etcd sends a snapshot in messages of this size. */
const SNAPSHOT_MESSAGE_BYTES = 32 * 1024;
/** At least this many requests are taken to have waited for each interruption, because requests come in bursts. */
const MIN_WAITING = 100;
/** The gRPC statuses of a request that has timed out, or whose client has given up. */
const TIMEOUT_CODES = ['Unavailable', 'DeadlineExceeded', 'Canceled', 'Unknown'];

type Counters = NonNullable<ReturnType<typeof countersOf>>;

type Load =
  | { readonly kind: 'expensive-reads'; readonly slowReads: number; readonly areLarge: boolean }
  | { readonly kind: 'starved'; readonly pausedPercent: number }
  | { readonly kind: 'slow'; readonly isSlow: boolean; readonly isLate: boolean; readonly isDiskSlow: boolean }
  | { readonly kind: 'normal' };

/** A member is left out if it does not report its slow requests. */
export const loads = classified(sampledMembers, async ({ state, samples, hours }, facts) => {
  const counters = countersOf(samples, hours);
  if (counters === undefined) return [];
  const { slow, requests, lateHeartbeats } = counters;
  const load = await classify(facts, state, counters, diskFiguresOf(samples, hours).isSlow);
  return [{ ...load, ...counters, values: { slow_requests: slow, requests, late_heartbeats: lateHeartbeats } }];
});

function countersOf(samples: readonly Sample[], hours: number) {
  const slow = metricValue(samples, 'etcd_server_slow_apply_total');
  if (slow === undefined) return undefined;
  // etcd 3.3 has these request counters only under names that contain `debugging`.
  const total = (kind: string): number =>
    metricValue(samples, `etcd_mvcc_${kind}_total`) ?? metricValue(samples, `etcd_debugging_mvcc_${kind}_total`) ?? 0;
  const reads = total('range');
  const ranges = new Histogram('etcd_server_range_duration_seconds', samples);
  const requests = Math.max(slow, reads + total('put') + total('delete'));
  const defrags = new Histogram('etcd_disk_backend_defrag_duration_seconds', samples).countAbove(SLOW_MS);
  const defragHours = (metricValue(samples, 'etcd_disk_backend_defrag_duration_seconds_sum') ?? 0) / 3600;
  return {
    hours,
    /** The number of slow reads and writes. A read's duration includes waiting for the leader and for earlier writes. */
    slow,
    requests,
    /** The number of defragmentations that were long enough to make the requests slow that arrived meanwhile. */
    defrags,
    /** A generous estimate of how many requests waited for these defragmentations. */
    waiting: defrags * MIN_WAITING + (defrags > 0 && hours > 0 ? (requests * defragHours) / hours : 0),
    /** A generous estimate of how many of the slow requests only waited for a quorum. */
    withoutQuorum: readsWithoutQuorum(samples),
    reads,
    /**
     * The number of reads that were slow without the wait for the leader. Available since etcd 3.6. The wait for a
     * defragmentation does count.
     */
    expensiveReads: ranges.count > 0 ? ranges.countAbove(SLOW_MS) : undefined,
    bytesPerRead: bytesOfReads(samples, total('put')) / Math.max(1, reads),
    lateHeartbeats: metricValue(samples, 'etcd_server_heartbeat_send_failures_total') ?? 0,
  };
}

/**
 * etcd counts a linearizable read as slow even if it fails for lack of a quorum, and the count stays after the repair.
 * Such reads are told by their gRPC status, in a member whose requests for the leader's read index have failed.
 */
function readsWithoutQuorum(samples: readonly Sample[]): number {
  const count = (name: string): number => metricValue(samples, `etcd_server_${name}_total`) ?? 0;
  const failedRounds = count('slow_read_indexes') + count('read_indexes_failed');
  const isLeaderless = metricValue(samples, 'etcd_server_has_leader') === 0;
  if (!isLeaderless && (failedRounds === 0 || count('leader_changes_seen') < 2)) return 0;
  const failed = samples.filter(
    ({ name, labels }) =>
      name === 'grpc_server_handled_total' &&
      ['Range', 'Txn'].includes(labels.get('grpc_method') ?? '') &&
      TIMEOUT_CODES.includes(labels.get('grpc_code') ?? ''),
  );
  // The reads of /health bypass gRPC, and the reads that were waiting when the quorum came back have succeeded.
  return failed.reduce((sum, { value }) => sum + value, failedRounds + MIN_WAITING);
}

/** Estimates the bytes of the responses to reads. etcd counts them together with snapshots and the events of watches. */
function bytesOfReads(samples: readonly Sample[], puts: number): number {
  const sum = (metric: string): number =>
    samples.reduce((total, { name, value }) => total + (name === `etcd_${metric}` ? value : 0), 0);
  // etcd 3.3 does not count the written bytes, but it has received all of them from a client or a peer.
  const written =
    sum('debugging_mvcc_total_put_size_in_bytes') ||
    sum('network_client_grpc_received_bytes_total') + sum('network_peer_received_bytes_total');
  // An event may carry the previous value too.
  const ofWatches = (2 * sum('debugging_mvcc_events_total') * written) / Math.max(1, puts);
  const ofSnapshots = SNAPSHOT_MESSAGE_BYTES * (callCount(samples, 'msg_sent', 'Snapshot') ?? 0);
  return Math.max(0, sum('network_client_grpc_sent_bytes_total') - ofWatches - ofSnapshots);
}

async function classify(facts: Facts, state: AnsweringMember, counters: Counters, isDiskSlow: boolean): Promise<Load> {
  const { hours, requests, reads, expensiveReads, bytesPerRead, waiting, lateHeartbeats } = counters;
  const slow = Math.max(0, counters.slow - counters.withoutQuorum);
  // The metrics do not say when something happened. So an event matters only if it has occurred at least once per hour
  // of uptime.
  const isRecent = (count: number): boolean => count >= Math.max(MIN_COUNT, hours);
  const isFrequent = (count: number, limit: number): boolean =>
    (isRecent(count) && count >= limit) || count >= Math.max(SUSTAINED.count, SUSTAINED.perHour * hours);

  const areLarge = bytesPerRead >= LARGE_RESPONSE_BYTES;
  const slowReads = expensiveReads ?? (areLarge ? Math.min(slow, reads) : 0);
  const hasExpensiveReads = isFrequent(slowReads - waiting, reads / 100);
  // Check for large reads first, because they use up the CPU and would otherwise be reported as a lack of CPU.
  if (hasExpensiveReads && areLarge) return { kind: 'expensive-reads', slowReads, areLarge };
  const mayBeStarved = isRecent(slow) || isRecent(lateHeartbeats) || isDiskSlow;
  const pausedPercent = mayBeStarved ? Math.round(100 * (await facts.probes.pausedShare(state))) : 0;
  if (pausedPercent >= 100 * STARVED_SHARE) return { kind: 'starved', pausedPercent };
  // A read with a small response is expensive if it counts many keys. But on a slow disk, every read waits for commits.
  if (hasExpensiveReads && !isDiskSlow) return { kind: 'expensive-reads', slowReads, areLarge };
  const isSlow = isFrequent(slow - waiting, requests / 20);
  const isLate = isFrequent(lateHeartbeats, Math.max(100, 60 * hours));
  return isSlow || isLate ? { kind: 'slow', isSlow, isLate, isDiskSlow } : { kind: 'normal' };
}
