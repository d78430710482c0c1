import { formatMs } from '../../../base/index.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import { metricValue } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import { type Finding, levelOf, memberName } from '../finding.ts';
import { slowestOf } from '../metrics.ts';
import type { Check } from './check.ts';

/** A latency in milliseconds that 99 % of the cases should stay under. */
interface Limits {
  readonly warn: number;
  readonly fail: number;
}

const syncLimits: Limits = { warn: 10, fail: 100 };
const commitLimits: Limits = { warn: 25, fail: 250 };
/** A leader sends a heartbeat every 100 ms, and an election starts after 1,000 ms without one. */
const roundTripLimits: Limits = { warn: 50, fail: 500 };
const filesLimits = { warn: 80 };

const diskFix = 'give etcd a disk (SSD) that it shares with nobody; etcdctl check perf measures the whole';

export const checkDisk: Check = (facts) =>
  overMetrics(facts, (samples) => [
    ...slow(samples, 'etcd_disk_wal_fsync_duration_seconds', syncLimits, "the log's syncs", diskFix),
    ...slow(samples, 'etcd_disk_backend_commit_duration_seconds', commitLimits, "the database's commits", diskFix),
  ]);

export const checkNetwork: Check = (facts) =>
  overMetrics(facts, (samples) => {
    const name = 'etcd_network_peer_round_trip_time_seconds';
    const peers = new Set(samples.flatMap(({ labels }) => labels.get('To') ?? []));
    return [...peers].flatMap((peer) => {
      const to = samples.filter(({ labels }) => labels.get('To') === peer);
      const member = facts.members.find(({ ID }) => ID.toString(16) === peer);
      const what = `the round trips to ${member === undefined ? peer : memberName(member)}`;
      return slow(to, name, roundTripLimits, what, 'look at the network between the two, and at --heartbeat-interval');
    });
  });

export const checkFiles: Check = (facts) =>
  overMetrics(facts, (samples) => {
    const open = metricValue(samples, 'process_open_fds') ?? 0;
    const most = metricValue(samples, 'process_max_fds') ?? Number.POSITIVE_INFINITY;
    const level = levelOf((open / most) * 100, filesLimits);
    if (level === undefined) return [];
    const text = `${open} of ${most} files and connections open; then it accepts no more clients`;
    return [{ level, text, fix: 'raise the limit (ulimit -n, LimitNOFILE)', values: { open, most } }];
  });

function slow(samples: readonly Sample[], name: string, limits: Limits, what: string, fix: string): Finding[] {
  const slowest = slowestOf(samples, name);
  const level = slowest && levelOf(slowest.aboveMs, limits);
  if (slowest === undefined || level === undefined) return [];
  const text = `more than 1% of ${what} take longer than ${formatMs(slowest.aboveMs)} (${limits.warn}ms is good)`;
  return [{ level, text, fix, values: { p99_above_ms: slowest.aboveMs, count: slowest.count } }];
}

/** Runs a check on the metrics of each member that answers. */
async function overMetrics(facts: Facts, check: (samples: readonly Sample[]) => Finding[]): Promise<Finding[]> {
  return (await facts.metrics()).flatMap(({ member, value, error }): Finding[] => {
    const name = memberName(member);
    if (value === undefined) return [{ level: 'unknown', member: name, text: `/metrics cannot be read: ${error}` }];
    return check(value).map((finding) => ({ ...finding, member: name }));
  });
}
