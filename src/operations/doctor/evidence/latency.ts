/**
 * Compares the histograms of disk and network with their limits. A disk can be slow all the time, be slow only lately,
 * or stall now and then. Each case shows differently in the histograms.
 */
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import type { AnsweringMember } from '../../cluster/index.ts';
import { uptimeHours } from '../../growth/index.ts';
import { classified, derived, type Facts } from './facts.ts';
import { Histogram, type Percentile } from './histogram.ts';
import { STARVED_SHARE } from './probes.ts';

export interface Limits {
  readonly warn: number;
  readonly fail?: number;
}

/** Returns the level for a value that is bad when it is high, or undefined if the value is below both thresholds. */
export function levelOf(value: number, { warn, fail = Number.POSITIVE_INFINITY }: Limits): 'fail' | 'warn' | undefined {
  if (value >= fail) return 'fail';
  return value >= warn ? 'warn' : undefined;
}

/** The members whose metrics can be read. */
export const sampledMembers = derived(async (facts) =>
  (await facts.metrics()).flatMap(({ state, metrics: { samples } }) =>
    samples ? { subject: state.member, state, samples, hours: uptimeHours(samples, facts.now) } : [],
  ),
);

/** A histogram metric, and the thresholds in milliseconds for its 99th percentile. */
interface LatencyLimits extends Required<Limits> {
  readonly metric: string;
  /** Set if half of the samples take up to this many times as long as the latency that the limits are meant for. */
  readonly inflation?: number;
}

/** etcd logs "slow fdatasync" after a second, which is also the default election timeout. */
const SYNCS = { metric: 'etcd_disk_wal_fsync_duration_seconds', warn: 10, fail: 100, stallMs: 1000 };
/** A commit syncs twice, and may hold a whole batch of a compaction. */
const COMMITS = { metric: 'etcd_disk_backend_commit_duration_seconds', warn: 25, fail: 250, stallMs: 2000 };
/**
 * A leader sends a heartbeat every 100 ms, and an election starts after 1,000 ms without one. etcd probes each peer in
 * two ways, and one of them opens a new connection each time. With TLS 1.2, that takes four round trips.
 */
const ROUND_TRIPS = { metric: 'etcd_network_peer_round_trip_time_seconds', warn: 50, fail: 500, inflation: 4 };
/** A level needs at least this many slow samples. A start or a backup causes a handful even on a good disk. */
const MIN_SLOW = { warn: 10, fail: 20 };

/** With fewer samples, the 99th percentile depends on a single sample. */
export const MIN_SAMPLES = 100;

export interface Latency extends Percentile {
  readonly limits: LatencyLimits;
  readonly count: number;
  /** Whether the percentile is the median, because most samples are slow, and not the 99th percentile. */
  readonly isMedian: boolean;
  /** Undefined if the latency is within its limits. */
  readonly level: 'fail' | 'warn' | undefined;
}

/** Returns undefined if the histogram has too few samples for a verdict. */
function latencyOf(samples: readonly Sample[], limits: LatencyLimits): Latency | undefined {
  const histogram = new Histogram(limits.metric, samples);
  const { count } = histogram;
  const { inflation = 1 } = limits;
  // If half of the samples are inflated, look slightly below the median, which is safely among the other half.
  const median = { ...histogram.percentile(inflation > 1 ? 0.45 : 0.5), limits, count, isMedian: true };
  if (count < MIN_SAMPLES) {
    // With few samples, only a median that is far too high counts, because starting etcd on a busy host produces a dozen
    // slow samples.
    const isSlow = (count >= 20 && median.aboveMs >= 3 * limits.warn) || (count >= 10 && median.aboveMs >= limits.fail);
    return isSlow ? { ...median, level: 'warn' } : undefined;
  }
  const level = (['fail', 'warn'] as const).find((each) => {
    const slow = histogram.countAbove(inflation * limits[each]);
    return slow > count / 100 && slow >= MIN_SLOW[each];
  });
  const ofMedian = levelOf(median.aboveMs, limits);
  if (ofMedian !== undefined && ofMedian !== level && level !== 'fail') return { ...median, level: ofMedian };
  return { ...histogram.percentile(0.99), limits, count, isMedian: false, level };
}

/** The round trips from each member to each current member. The histograms of removed members remain until a restart. */
export const roundTrips = classified(sampledMembers, ({ subject, samples }, { members }) =>
  members.flatMap((peer) => {
    const to = samples.filter(({ labels }) => labels.get('To') === formatId(peer.ID));
    return peer.ID === subject.ID ? [] : { peer, latency: latencyOf(to, ROUND_TRIPS) };
  }),
);

export interface Stalls {
  readonly of: 'syncs' | 'commits';
  readonly count: number;
  readonly total: number;
  readonly longestAboveMs: number;
  /** The metrics do not say when a stall happened. So stalls count only if there is at least one per day of uptime. */
  readonly areFrequent: boolean;
}

function stallsOf(of: Stalls['of'], samples: readonly Sample[], hours: number): Stalls[] {
  const { metric, stallMs } = of === 'syncs' ? SYNCS : COMMITS;
  const histogram = new Histogram(metric, samples);
  const count = histogram.countAbove(stallMs);
  const longestAboveMs = histogram.percentile(1).aboveMs;
  return count === 0 ? [] : [{ of, count, total: histogram.count, longestAboveMs, areFrequent: count >= hours / 24 }];
}

/** Other checks need `isSlow` too, because a slow disk also slows requests and heartbeats. */
export function diskFiguresOf(samples: readonly Sample[], hours: number) {
  const [syncs, commits] = [latencyOf(samples, SYNCS), latencyOf(samples, COMMITS)];
  const stalls = [...stallsOf('syncs', samples, hours), ...stallsOf('commits', samples, hours)];
  const isSlow = (syncs?.level ?? commits?.level) !== undefined || stalls.some(({ areFrequent }) => areFrequent);
  return { syncs, commits, stalls, isSlow };
}

/**
 * `isStarved` means that the figures are high only because the process waits for the CPU. `recent` is set if the
 * histograms are within their limits, but most of the latest syncs are slow.
 */
export const disks = classified(sampledMembers, async ({ state, samples, hours }, facts) => {
  const figures = diskFiguresOf(samples, hours);
  // A process that waits for the CPU measures some long syncs even on a fast disk, but its median sync time stays low.
  const isMedianGood = new Histogram(SYNCS.metric, samples).percentile(0.5).aboveMs < SYNCS.warn;
  const isStarved = figures.isSlow && isMedianGood && (await facts.probes.pausedShare(state)) >= STARVED_SHARE;
  const recent = figures.isSlow ? undefined : await recentSlowness(facts, state, samples);
  return [{ ...figures, isStarved, recent }];
});

/**
 * Thresholds for the disk syncs that happen while doctor runs. A sync that takes longer than `aboveMs` counts as slow.
 * doctor watches for new syncs only if the member has already had `minEarlier` slow syncs.
 */
const RECENT = { aboveMs: 64, minEarlier: 20, minCount: 2 };

/**
 * Observes new syncs for a moment, because the 99th percentile reacts late. After months of fast syncs, a disk can be
 * slow for days before 1% of all syncs are slow.
 */
async function recentSlowness(facts: Facts, state: AnsweringMember, samples: readonly Sample[]) {
  if (new Histogram(SYNCS.metric, samples).countAbove(RECENT.aboveMs) < RECENT.minEarlier) return undefined;
  const later = await facts.probes.laterMetrics(state);
  const recent = later && new Histogram(SYNCS.metric, later, samples);
  const slow = recent?.countAbove(RECENT.aboveMs) ?? 0;
  if (recent === undefined || slow < RECENT.minCount || slow * 2 <= recent.count) return undefined;
  return { slow, count: recent.count, aboveMs: RECENT.aboveMs, goodMs: SYNCS.warn };
}
