/**
 * Tests the thresholds of the checks that read metrics, with uptimes and counts that cannot be produced on real etcd.
 */
import { describe, expect, it } from 'vitest';
import { parseMetrics } from '../../../../src/client/inspect/index.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { type CheckName, hasPassed } from '../../../../src/operations/doctor/report.ts';
import type { Growth } from '../../../../src/operations/growth/index.ts';
import { denied, SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { examine, factsOf, now, probesOf, up } from './facts.ts';
import { doctor } from './run-doctor.ts';

type Probes = Partial<Facts['probes']>;
type Status = Parameters<typeof up>[1];

function member(lines: readonly string[], probes: Probes = {}, status: Status = {}): Facts {
  const state = up(1, status);
  const metrics = { url: '', samples: parseMetrics(lines.join('\n')) };
  return factsOf([state], { metrics: async () => [{ state, metrics }], probes: probesOf(probes) });
}

/** The codes of the findings and skips, and `ok` if the check has passed. */
async function verdict(check: CheckName, facts: Facts): Promise<string> {
  const result = await examine(facts, check);
  return [
    ...(hasPassed(result) ? ['ok'] : []),
    ...[...result.findings, ...result.skipped].map(({ code }) => code),
  ].join();
}

const firstFix = async (check: CheckName, facts: Facts) => (await examine(facts, check)).findings[0]?.fix;

/** @param cases the number of observations for each duration in milliseconds */
const histogram = (name: string, cases: Readonly<Record<number, number>>): string =>
  [...Array.from({ length: 14 }, (_, at) => 2 ** at), Infinity]
    .map((ms) => {
      const count = Object.entries(cases).reduce((sum, [took, each]) => sum + (Number(took) <= ms ? each : 0), 0);
      return `${name}_bucket{le="${ms === Infinity ? '+Inf' : ms / 1000}"} ${count}`;
    })
    .join('\n');

const syncs = (cases: Record<number, number>): string => histogram('etcd_disk_wal_fsync_duration_seconds', cases);
const commits = (cases: Record<number, number>): string =>
  histogram('etcd_disk_backend_commit_duration_seconds', cases);
const ranges = (cases: Record<number, number>): string => histogram('etcd_server_range_duration_seconds', cases);
const days = (count: number): string => `process_start_time_seconds ${now.getTime() / 1000 - count * 86_400}`;
const later = (...lines: string[]): Probes => ({ laterMetrics: async () => parseMetrics(lines.join('\n')) });
const paused: Probes = { pausedShare: async () => 0.8 };

type Row = readonly [title: string, facts: Facts, verdict: string];

function describeCheck(check: CheckName, rows: readonly Row[]): void {
  it.each(rows)(`doctor's ${check} check %s`, async (_title, facts, expected) => {
    expect(await verdict(check, facts)).toBe(expected);
  });
}

describe('disk', () => {
  const slowLately = syncs({ 1: 1e6, 200: 500 });
  describeCheck('disk', [
    ['passes 100 fast syncs', member([syncs({ 1: 100 })]), 'ok'],
    ['does not pass 99 fast syncs', member([syncs({ 1: 99 })]), 'too-little-evidence'],
    ['warns of 20 syncs if most are slow', member([syncs({ 1: 9, 50: 11 })]), 'slow-wal-fsync'],
    ['warns of 10 syncs if most are very slow', member([syncs({ 1: 4, 200: 6 })]), 'slow-wal-fsync'],
    ['does not judge the slow syncs of a start', member([syncs({ 50: 15 })]), 'too-little-evidence'],
    ['does not judge few syncs that are a little slow', member([syncs({ 20: 50 })]), 'too-little-evidence'],
    ['warns of a stall on the first day', member([syncs({ 1: 1e4, 8000: 1 }), days(0.9)]), 'disk-stalls'],
    ['warns of a stall in a commit', member([syncs({ 1: 1e4 }), commits({ 1: 1e3, 3000: 1 })]), 'disk-stalls'],
    ['passes one stall in two days', member([syncs({ 1: 1e4, 8000: 1 }), days(2)]), 'ok'],
    ['warns of a stall on every day', member([syncs({ 1: 1e6, 2000: 31 }), days(30)]), 'disk-stalls'],
    [
      'mentions several stalls that it cannot date',
      member([syncs({ 1: 1e6, 2000: 5 }), days(30)]),
      'ok,too-little-evidence',
    ],
    [
      'warns of a disk that has become slow',
      member([slowLately], later(syncs({ 1: 1e6, 200: 503 }))),
      'slow-wal-fsync',
    ],
    ['passes a disk that is fast again', member([slowLately], later(syncs({ 1: 1e6 + 9, 200: 502 }))), 'ok'],
  ]);

  it('for slow fsyncs, doctor suggests more CPU instead of an SSD only if the process also pauses and most fsyncs are fast', async () => {
    expect(await firstFix('disk', member([syncs({ 1: 90, 200: 10 })], paused))).toContain('more CPU');
    expect(await firstFix('disk', member([syncs({ 1: 90, 200: 10 })]))).toContain('SSD');
    expect(await firstFix('disk', member([syncs({ 200: 100 })], paused))).toContain('SSD');
  });

  it('too few samples of syncs and round trips do not fail doctor --strict', async () => {
    expect(await doctor(new SimulatedCluster(), { checks: ['disk', 'network'], isStrict: true })).toEqual(['ok']);
  });

  it("doctor's network check does not pass without measured round trips", async () => {
    expect(await verdict('network', factsOf())).toMatch(/^(too-little-evidence,?)+$/);
  });
});

describe('load', () => {
  const requests = (slow: number, reads: number, bytesPerRead = 500): string[] => [
    `etcd_server_slow_apply_total ${slow}`,
    `etcd_debugging_mvcc_range_total ${reads}`,
    `etcd_network_client_grpc_sent_bytes_total ${reads * bytesPerRead}`,
  ];
  const lateHeartbeats = 'etcd_server_heartbeat_send_failures_total 200';
  describeCheck('load', [
    ['passes the start of a control plane on a busy host', member(requests(17, 7000)), 'ok'],
    ['does not pass without its metric', member([]), 'no-metrics'],
    ['blames slow requests with large responses on reads', member(requests(20, 1000, 1e5), paused), 'expensive-reads'],
    [
      'blames reads that are slow by themselves',
      member([...requests(20, 1000), ranges({ 1: 980, 500: 20 })]),
      'expensive-reads',
    ],
    ['does not blame large reads that are fast', member([...requests(20, 1000, 1e5), ranges({ 1: 1000 })]), 'ok'],
    ['forgets an old burst of expensive reads', member([...requests(20, 1000, 1e5), days(1)]), 'ok'],
    ['blames slow requests on the CPU if the member pauses', member(requests(10, 1e5), paused), 'cpu-starved'],
    [
      'blames late heartbeats on the CPU if the member pauses',
      member([...requests(0, 9), lateHeartbeats], paused),
      'cpu-starved',
    ],
    ['does not take an uneven route alone for too little CPU', member(requests(9, 1e5), paused), 'ok'],
    ['warns if a large share of requests is slow', member(requests(50, 1000)), 'slow-requests'],
    ['warns of a slow request every few seconds', member([...requests(20_000, 1e8), days(1)]), 'slow-requests'],
    ['warns of late heartbeats', member([...requests(0, 9), lateHeartbeats]), 'slow-requests'],
    ['passes a few late heartbeats a day', member([...requests(0, 9), lateHeartbeats, days(7)]), 'ok'],
  ]);

  it('doctor suggests a faster disk if slow requests coincide with slow syncs', async () => {
    expect(await firstFix('load', member([...requests(50, 1000), syncs({ 200: 100 })]))).toContain('SSD');
  });
});

describe('memory', () => {
  const leases = (count: number, grantedTtlSeconds: number, hasKeys: boolean): Facts =>
    member([], {
      leaseIds: async () => Array.from({ length: count }, (_, at) => BigInt(at)),
      leases: async (_state, ids) => ids.map(() => ({ ttlSeconds: 1, grantedTtlSeconds, hasKeys })),
    });
  describeCheck('leases', [
    ['passes 999 long leases without keys', leases(999, 3600, false), 'ok'],
    ['warns of 1,000 long leases without keys', leases(1000, 3600, false), 'leaked-leases'],
    ['passes 5,000 short leases without keys', leases(5000, 60, false), 'ok'],
    ['warns of 10,000 short leases without keys', leases(10_000, 60, false), 'leaked-leases'],
    ['passes 50,000 leases with keys', leases(50_000, 3600, true), 'ok'],
    ['warns of 100,000 leases with keys', leases(100_000, 3600, true), 'many-leases'],
    [
      'is skipped if the user may not list them',
      member([], { leaseIds: () => Promise.reject(denied()) }),
      'too-little-evidence',
    ],
  ]);

  const gauges = (values: Record<string, number>): string[] =>
    Object.entries(values).map(([name, value]) => `etcd_debugging_mvcc_${name}_total ${value}`);
  const backlog = gauges({ watcher: 5, slow_watcher: 1, pending_events: 128 });
  const drifted = gauges({ watcher: 5, slow_watcher: 1 });
  describeCheck('watchers', [
    ['passes 5,000 watchers on streams of their own', member(gauges({ watcher: 5000, watch_stream: 5000 })), 'ok'],
    ['passes a watcher for each of 5,000 keys', member(gauges({ watcher: 5000, watch_stream: 1, keys: 5000 })), 'ok'],
    ['warns of 2,000 watchers on one stream', member(gauges({ watcher: 2000, watch_stream: 1 })), 'many-watchers'],
    ['warns of 10,000 watchers', member(gauges({ watcher: 10_000, watch_stream: 10_000 })), 'many-watchers'],
    ['warns of a backlog that stays', member(backlog, later(...backlog)), 'slow-watchers'],
    ['passes a backlog that goes', member(backlog, later(...gauges({ watcher: 5 }))), 'ok'],
    ['passes a slow watcher for which no events wait', member(drifted, later(...drifted)), 'ok'],
  ]);
});

describe('growth', () => {
  const MB = 1_000_000n;
  const database = (
    megabytes: bigint,
    changes: Partial<Growth['compaction']> & Partial<Growth>,
    lines: string[] = [],
    status: Status = {},
  ) => {
    const { holds = 'history', revision = 0n, runs = 0, isAutomatic = false } = changes;
    const growth = { holds, compaction: { revision, runs, isAutomatic }, revisions: 9, keys: 1, busiest: undefined };
    const sizes = { dbSize: megabytes * MB, dbSizeInUse: megabytes * MB, dbSizeQuota: 2000n * MB };
    return member(lines, { growth: async () => growth }, { ...sizes, ...status });
  };
  const automatic = { isAutomatic: true, revision: 5n, runs: 1 };
  describeCheck('growth', [
    ['passes a small history that is never compacted', database(100n, {}), 'ok'],
    ['warns of a large history that is never compacted', database(105n, {}), 'no-auto-compaction'],
    ['passes a member that has restarted since the last compaction', database(500n, { revision: 5n }), 'ok'],
    ['passes a compaction every night', database(500n, { revision: 5n, runs: 7 }, [days(7.5)]), 'ok'],
    ['warns if compactions have stopped', database(500n, { revision: 5n, runs: 1 }, [days(7.5)]), 'no-auto-compaction'],
    ['passes a compacted history below half of the quota', database(990n, automatic), 'ok'],
    ['warns of a compacted history at half of the quota', database(1000n, automatic), 'runaway-writer'],
    ['waits for the first automatic compaction', database(1500n, { isAutomatic: true }), 'ok'],
    ['passes keys below 80% of the quota', database(1590n, { holds: 'keys' }), 'ok'],
    ['warns of keys at 80% of the quota', database(1600n, { holds: 'keys' }), 'keys-fill-quota'],
    ['does not blame the keys for pages that a compaction has freed', database(1900n, { holds: 'freed-pages' }), 'ok'],
  ]);

  it.each(['growth', 'quota'] as const)(
    "the %s check suggests another member's larger quota instead of deleting keys",
    async (check) => {
      function fixWith(otherQuota: bigint) {
        const full = database(1700n, { holds: 'keys' });
        const states = [2000n, otherQuota].map((quota, at) =>
          up(at + 1, { dbSize: 1700n * MB, dbSizeInUse: 1700n * MB, dbSizeQuota: quota * MB }),
        );
        const metrics = async () => states.map((state) => ({ state, metrics: { url: '', samples: [] } }));
        return firstFix(check, factsOf(states, { metrics, probes: full.probes }));
      }
      expect(await fixWith(8000n)).toMatch(/restart m1 \(2.0 GB\) with --quota-backend-bytes=8000000000, /);
      expect(await fixWith(2100n)).toMatch(/^delete keys/);
    },
  );

  it('the fix for a NOSPACE alarm begins with deleting keys if a compaction would not help', async () => {
    const full = (holds: Growth['holds']) => database(2000n, { holds }, [], { errors: ['memberID:1 alarm:NOSPACE'] });
    expect(await firstFix('alarms', full('keys'))).toMatch(/^delete keys.* Then .*: etcdctl alarm resolve$/);
    expect(await firstFix('alarms', full('history'))).toMatch(/^remove the history.*: etcdctl alarm resolve$/);
  });
});
