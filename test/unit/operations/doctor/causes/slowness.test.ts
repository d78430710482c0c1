import { parseMetrics } from '../../../../../src/client/inspect/index.ts';
import { describeCause } from './describe-cause.ts';
import { fails, metrics, servingNode, silentNode, uptime, warns } from './scenes.ts';

/** @param cases the number of observations for each duration in milliseconds */
const histogram = (name: string, cases: Readonly<Record<number, number>>, labels = ''): string =>
  [...Array.from({ length: 14 }, (_, at) => 2 ** at), Infinity]
    .map((ms) => {
      const count = Object.entries(cases).reduce((sum, [took, each]) => sum + (Number(took) <= ms ? each : 0), 0);
      return `etcd_${name}_seconds_bucket{${labels}le="${ms === Infinity ? '+Inf' : ms / 1000}"} ${count}`;
    })
    .join('\n');

/** 10,000 observations, of which `slow` took `ms`, and the others a millisecond. */
const withSlow = (slow: number, ms: number) => ({ 1: 10_000 - slow, [ms]: slow });

const syncs = (cases: Record<number, number>): string => histogram('disk_wal_fsync_duration', cases);
const lately = (fast: number, slow: number) =>
  metrics([syncs({ 1: 1e6, 200: 500 })], {
    laterMetrics: async () => parseMetrics(syncs({ 1: 1e6 + fast, 200: 500 + slow })),
  });

describeCause('slow-wal-fsync', {
  reports: {
    'over 1% of syncs above 16 ms': [
      metrics([syncs(withSlow(101, 20))]),
      warns('m1', { p99_above_ms: 16, count: 10_000 }),
    ],
    'over 1% of syncs above 128 ms': [metrics([syncs(withSlow(101, 200))]), fails('m1', { p99_above_ms: 128 })],
    'a disk whose latest syncs are slow': [lately(0, 5), warns('m1', { slow: 5, count: 5 })],
  },
  ignores: {
    'under 1% of slow syncs': metrics([syncs(withSlow(99, 20))]),
    'syncs that all take 8 ms': metrics([syncs({ 8: 10_000 })]),
    'a disk of whose latest syncs half are fast': lately(5, 5),
  },
});

const commits = (cases: Record<number, number>) => metrics([histogram('disk_backend_commit_duration', cases)]);

describeCause('slow-backend-commit', {
  reports: {
    'over 1% of commits above 32 ms': [commits(withSlow(101, 40)), warns('m1', { p99_above_ms: 32, count: 10_000 })],
    'over 1% of commits above 256 ms': [commits(withSlow(101, 300)), fails('m1', { p99_above_ms: 256 })],
  },
  ignores: {
    'under 1% of slow commits': commits(withSlow(99, 40)),
    'commits that all take 16 ms': commits({ 16: 10_000 }),
  },
});

const oneStall = (ms: number, hours: number) => metrics([syncs(withSlow(1, ms)), uptime(hours)]);

describeCause('disk-stalls', {
  reports: {
    'a sync of two seconds on the first day': [oneStall(2000, 23), warns('m1', { stalls: 1, longest_above_ms: 1024 })],
  },
  ignores: {
    'one such sync in more than a day': oneStall(2000, 25),
    'a sync of half a second on the first day': oneStall(500, 23),
  },
});

const roundTrips = (cases: Record<number, number>, to = '2') =>
  metrics([histogram('network_peer_round_trip_time', cases, `To="${to}",`)]);

describeCause('slow-network', {
  reports: {
    'round trips that all take 100 ms': [roundTrips({ 100: 10_000 }), warns('m1', { count: 10_000 })],
    'round trips that all take a second': [roundTrips({ 1000: 10_000 }), fails('m1')],
    'over 1% of round trips above 256 ms': [roundTrips(withSlow(101, 300)), warns('m1', { p99_above_ms: 256 })],
  },
  ignores: {
    'round trips that all take 32 ms': roundTrips({ 32: 10_000 }),
    'under 1% of slow round trips': roundTrips(withSlow(99, 300)),
    'slow round trips to a former member': roundTrips({ 1000: 10_000 }, 'f'),
  },
});

/** The counters after 10,000 reads. */
const reads = (slow: number, bytesPerRead = 500): string[] => [
  `etcd_server_slow_apply_total ${slow}`,
  'etcd_debugging_mvcc_range_total 10000',
  `etcd_network_client_grpc_sent_bytes_total ${10_000 * bytesPerRead}`,
];

const slowRanges = histogram('server_range_duration', withSlow(600, 200));

describeCause('expensive-reads', {
  reports: {
    'slow ranges with small responses on a fast disk': metrics([...reads(600, 100), slowRanges]),
    '1% of slow reads with large responses': [
      metrics(reads(100, 50_000)),
      warns('m1', { slow_requests: 100, requests: 10_000 }),
    ],
  },
  ignores: {
    'under 1% of slow reads with large responses': metrics(reads(99, 50_000)),
    'slow ranges with small responses on a slow disk': metrics([...reads(600, 100), slowRanges, syncs({ 200: 1000 })]),
    '1% of slow reads with smaller responses': metrics(reads(100, 49_000)),
  },
});

/** 600 of the reads have timed out. */
const timedOut = (slow: number, ...lines: string[]) =>
  metrics([...reads(slow), 'grpc_server_handled_total{grpc_code="Canceled",grpc_method="Range"} 600', ...lines], {
    pausedShare: async () => (slow > 600 ? 0 : 0.5),
  });
const NO_LEADER = 'etcd_server_has_leader 0';
const REPAIRED = [
  'etcd_server_has_leader 1',
  'etcd_server_leader_changes_seen_total 2',
  'etcd_server_slow_read_indexes_total 3',
];

const pausing = (share: number, slow: number) => metrics(reads(slow), { pausedShare: async () => share });

const throttled = (kind: 'cpu' | 'memory', limit: number) => ({
  throttling: () => [{ kind, cgroup: '/system.slice/etcd.service', limit, percent: 93 }],
});

describeCause('cpu-starved', {
  reports: {
    'a member that uses up its CPU quota, and does not answer': [
      silentNode(throttled('cpu', 0.05)),
      warns('m1', { cpu_limit: 0.05, throttled_percent: 93 }),
    ],
    'slow requests and pauses for 40% of the time': [pausing(0.4, 10), warns('m1', { paused_percent: 40 })],
    'pauses, and reads that have timed out under one leader': timedOut(600, 'etcd_server_leader_changes_seen_total 1'),
  },
  ignores: {
    'a member that uses up its CPU quota, but keeps up': servingNode(throttled('cpu', 0.05)),
    'reads that have timed out without a leader': timedOut(600, NO_LEADER),
    'reads that timed out before the quorum came back': timedOut(600, ...REPAIRED),
    'slow requests and pauses for 39% of the time': pausing(0.39, 10),
    'pauses without more slow requests than a start causes': pausing(0.8, 9),
  },
});

const lateHeartbeats = (count: number) =>
  metrics([...reads(0), `etcd_server_heartbeat_send_failures_total ${count}`, uptime(2)]);

describeCause('slow-requests', {
  reports: {
    'a member that waits for memory at its limit, and does not answer': [
      silentNode(throttled('memory', 8e6)),
      warns('m1', { limit_bytes: 8e6, stalled_percent: 93 }),
    ],
    '5% of slow requests': [metrics(reads(500)), warns('m1', { slow_requests: 500, requests: 10_000 })],
    'many more slow requests than a lost quorum explains': timedOut(2000, ...REPAIRED),
    'a late heartbeat in every minute': [lateHeartbeats(120), warns('m1', { late_heartbeats: 120 })],
  },
  ignores: {
    'reads that have timed out without a leader': timedOut(650, NO_LEADER),
    'reads that timed out before the quorum came back': timedOut(650, ...REPAIRED),
    'under 5% of slow requests': metrics(reads(499)),
    'slightly fewer late heartbeats': lateHeartbeats(119),
  },
});
