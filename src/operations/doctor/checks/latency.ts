import { etcdctl, formatMs } from '../../../base/index.ts';
import { formatId } from '../../../base/member-ids.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { metricValue } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import { lacksMetric, levelOf, measured, memberName, type Observation, withoutMetrics } from '../finding.ts';
import { slowestOf } from '../metrics.ts';
import type { FindingCode } from '../report.ts';
import type { Check } from './check.ts';

/** A histogram, and the latencies in milliseconds that 99 % of its cases should stay under. */
interface Latency {
  readonly metric: string;
  readonly code: FindingCode;
  readonly warn: number;
  readonly fail: number;
}

const syncs: Latency = { metric: 'etcd_disk_wal_fsync_duration_seconds', code: 'slow-wal-fsync', warn: 10, fail: 100 };
const commits: Latency = {
  metric: 'etcd_disk_backend_commit_duration_seconds',
  code: 'slow-backend-commit',
  warn: 25,
  fail: 250,
};
/** A leader sends a heartbeat every 100 ms, and an election starts after 1,000 ms without one. */
const roundTrips: Latency = {
  metric: 'etcd_network_peer_round_trip_time_seconds',
  code: 'slow-network',
  warn: 50,
  fail: 500,
};
const filesLimits = { warn: 80 };

/** With fewer cases, the slowest 1 % is one case. */
const MIN_SAMPLES = 100;

export const checkDisk: Check = (facts) =>
  overMetrics(facts, (member, samples) => {
    const fix = `give etcd a disk (SSD) of its own; to measure the cluster: ${etcdctl`check perf`}`;
    return [
      judge(member, samples, syncs, { what: "the log's syncs", fix }),
      judge(member, samples, commits, { what: "the database's commits", fix }),
    ];
  });

export const checkNetwork: Check = (facts) =>
  overMetrics(facts, (member, samples) => {
    // The histograms of removed members stay until a restart.
    const peers = facts.members.filter(({ ID }) => ID !== member.ID);
    if (peers.length === 0) return [measured({ peers: 0 }, member)];
    return peers.map((peer) => {
      const to = samples.filter(({ labels }) => labels.get('To') === formatId(peer.ID));
      const fix = 'look at the network between the two, and at --heartbeat-interval';
      return judge(member, to, roundTrips, { what: `the round trips to ${memberName(peer)}`, fix, peer });
    });
  });

export const checkFiles: Check = (facts) =>
  overMetrics(facts, (member, samples) => {
    const open = metricValue(samples, 'process_open_fds');
    const most = metricValue(samples, 'process_max_fds');
    if (open === undefined || most === undefined) return [lacksMetric(member, 'its open files')];
    const values = { open, ...(Number.isFinite(most) && { most }) };
    const level = levelOf((open / most) * 100, filesLimits);
    if (level === undefined) return [measured(values, member, open / most)];
    const text = `${open} of ${most} files and connections open; then it accepts no more clients`;
    const fix = 'raise the limit (ulimit -n, LimitNOFILE)';
    return [{ level, code: 'many-open-files', member: memberName(member), text, fix, values }];
  });

function judge(
  member: Member,
  samples: readonly Sample[],
  latency: Latency,
  { what, fix, peer }: { readonly what: string; readonly fix: string; readonly peer?: Member },
): Observation {
  const { metric, code, warn } = latency;
  const { aboveMs, belowMs, count } = slowestOf(samples, metric);
  const level = count < MIN_SAMPLES ? undefined : levelOf(aboveMs, latency);
  if (level === undefined) {
    const percentile = count > 0 && { p99_above_ms: aboveMs, ...(belowMs !== undefined && { p99_below_ms: belowMs }) };
    return measured({ metric, ...(peer && { peer: memberName(peer) }), ...percentile, count }, member, aboveMs / warn);
  }
  const text = `more than 1% of ${what} take longer than ${formatMs(aboveMs)} (${warn}ms is good)`;
  return { level, code, member: memberName(member), text, fix, values: { p99_above_ms: aboveMs, count } };
}

/** Runs a check on the metrics of each member that answers. */
async function overMetrics(
  facts: Facts,
  check: (member: Member, samples: readonly Sample[]) => Observation[],
): Promise<Observation[]> {
  return (await facts.metrics()).flatMap(({ state: { member }, metrics }) =>
    metrics.samples === undefined ? withoutMetrics(member, metrics) : check(member, metrics.samples),
  );
}
