/** The figures and gaps of the checks that read the members' sizes and metrics. */
import type { Member } from '../../../protocol/wire/index.ts';
import { FIND_STALLS, stallsText } from '../advice/stalls.ts';
import { databaseGrowth, fullestDatabase, quotas, sizesInUse } from '../evidence/databases.ts';
import type { Evidence } from '../evidence/facts.ts';
import { disks, type Latency, MIN_SAMPLES, roundTrips, sampledMembers } from '../evidence/latency.ts';
import { loads } from '../evidence/load.ts';
import { memberName } from '../evidence/subject.ts';
import { fileUsage, leaseUsage, WATCHERS, watcherUsage } from '../evidence/usage.ts';
import {
  lacksMetric,
  measured,
  notCheckedInReach,
  type Observation,
  type Observer,
  skipped,
  unreadable,
  withoutMetrics,
} from './observation.ts';

/**
 * The number of disk stalls from which doctor mentions them. A few stalls over a long uptime are normal, but the
 * metrics have no timestamps, so all stalls may have happened today.
 */
const MIN_UNDATED_STALLS = 3;

/**
 * Observes evidence that comes from the metrics of each member that answers.
 * @param what the figure that a member lacks if it has metrics, but is not in the evidence
 */
const overMetrics =
  <Item extends { readonly subject: Member }>(
    evidence: Evidence<readonly Item[]>,
    what: string,
    observe: (item: Item) => Observation | Observation[],
  ): Observer =>
  async (facts) => {
    const items = await evidence(facts);
    return (await facts.metrics()).flatMap(({ state: { member }, metrics }) => {
      if (metrics.samples === undefined) return withoutMetrics(member, metrics);
      const own = items.filter(({ subject }) => subject.ID === member.ID);
      return own.length === 0 ? lacksMetric(member, what) : own.flatMap(observe);
    });
  };

const overSizes =
  (
    evidence: typeof quotas,
    what: string,
    observe: (member: Member, size: number, figure: number) => Observation,
  ): Observer =>
  async (facts) =>
    (await evidence(facts)).map(({ subject, size, figure, missingMetrics }) => {
      if (missingMetrics !== undefined) return withoutMetrics(subject, missingMetrics);
      return figure === undefined ? lacksMetric(subject, what) : observe(subject, size, figure);
    });

export const quota = overSizes(quotas, 'its quota', (member, size, limit) =>
  limit <= 0 ? measured({ size }, member) : measured({ size, quota: limit }, member, size / limit),
);

export const space = overSizes(sizesInUse, 'the size in use', (member, size, inUse) => {
  const free = Math.max(0, size - inUse);
  return measured({ size, free }, member, free);
});

export const growth: Observer = async (facts) => {
  const [database, [found]] = await Promise.all([fullestDatabase(facts), databaseGrowth(facts)]);
  if (found?.kind === 'unread') return [unreadable(found.state, 'the history', found.error)];
  if (database !== undefined) return [measured({ in_use: database.inUse })];
  const answering = (await facts.metrics()).map(({ state: { member }, metrics }) =>
    metrics.samples === undefined ? withoutMetrics(member, metrics) : lacksMetric(member, 'the size in use'),
  );
  return [...answering, ...(await facts.states()).flatMap(notCheckedInReach)];
};

function percentiles(member: Member, latency: Latency, peer?: Member): Observation[] {
  const { limits, aboveMs, belowMs, count, level } = latency;
  const source = { metric: limits.metric, ...(peer && { peer: memberName(peer) }) };
  const values = { ...source, p99_above_ms: aboveMs, ...(belowMs !== undefined && { p99_below_ms: belowMs }), count };
  return level ? [] : [measured(values, member, aboveMs / limits.warn)];
}

export const disk = overMetrics(disks, 'its disk', ({ subject, syncs, commits, stalls, hours }) => {
  // The number of log syncs decides whether there is enough evidence, because every write is synced but commits are
  // batched.
  if (syncs === undefined) {
    const text = `fewer than ${MIN_SAMPLES} syncs since the member started, too few to check its disk`;
    return skipped('too-little-evidence', text, subject);
  }
  const rare = stalls.filter(({ count }) => count >= MIN_UNDATED_STALLS).slice(0, 1);
  return [
    ...[syncs, commits].flatMap((latency) => (latency ? percentiles(subject, latency) : [])),
    ...rare.map((each) =>
      skipped('too-little-evidence', `${stallsText(each, hours)}; the metrics do not show when`, subject, FIND_STALLS),
    ),
  ];
});

const toPeers = overMetrics(roundTrips, 'its round trips', ({ subject, peer, latency }) => {
  if (latency !== undefined) return percentiles(subject, latency, peer);
  const text = `fewer than ${MIN_SAMPLES} round trips to a peer, too few to check the network`;
  return skipped('too-little-evidence', text, subject);
});

const withoutPeers = overMetrics(sampledMembers, 'its round trips', ({ subject }) => measured({ peers: 0 }, subject));

export const network: Observer = (facts) => (facts.members.length > 1 ? toPeers : withoutPeers)(facts);

export const load = overMetrics(loads, 'its slow requests', ({ subject, values, slow, requests }) =>
  measured(values, subject, slow / Math.max(1, requests)),
);

export const leases: Observer = async (facts) => {
  const [usage] = await leaseUsage(facts);
  if (usage === undefined) return (await facts.states()).flatMap(notCheckedInReach);
  return [usage.kind === 'unread' ? unreadable(usage.state, 'the leases', usage.error) : measured(usage.values)];
};

export const watchers = overMetrics(watcherUsage, 'its watchers', (each) =>
  measured({ watchers: each.watchers, streams: each.streams }, each.subject, each.watchers / WATCHERS.total),
);

export const files = overMetrics(fileUsage, 'its open files', ({ subject, open, most, values }) =>
  measured(values, subject, open / most),
);
