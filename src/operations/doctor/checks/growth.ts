/**
 * Finds out why the database fills up: nothing compacts it, a client writes too much, or the current keys are too
 * large.
 */
import { etcdctl, formatSize, printable } from '../../../base/index.ts';
import type { Sample } from '../../../client/inspect/index.ts';
import { type AnsweringMember, followsLeader, withMetrics } from '../../cluster/index.ts';
import {
  AUTO_COMPACTION_FIX,
  type Growth,
  isCompactedRegularly,
  uptimeHours,
  writerFix,
  writerText,
} from '../../growth/index.ts';
import type { Facts } from '../facts.ts';
import { lacksMetric, measured, notCheckedInReach, type Observation, withoutMetrics } from '../finding.ts';
import { sinceStart, unreadable } from '../metrics.ts';
import type { Finding } from '../report.ts';
import type { Check } from './check.ts';
import { roomInLargestQuota } from './quotas.ts';

/** Thresholds as shares of the quota. History that is never compacted is reported early, because it only ever grows. */
const SHARES = { uncompacted: 0.25, history: 0.5, full: 0.8 };
/** The database size from which a history that is never compacted is reported, however large the quota is. */
const UNCOMPACTED_BYTES = 100 * 1024 * 1024;

interface Database {
  readonly state: AnsweringMember;
  readonly samples: readonly Sample[];
  readonly inUse: number;
  /** The share of the quota that is in use; 0 without a quota. */
  readonly share: number;
  /** The share of the quota that the whole file takes. */
  readonly fileShare: number;
}

export const checkGrowth: Check = async (facts) => {
  const database = await fullestDatabase(facts);
  if (database === undefined) return withoutSizes(facts);
  const { state, samples, inUse, share } = database;
  const passed = measured({ in_use: inUse });
  const isSmall = share < SHARES.uncompacted && inUse < UNCOMPACTED_BYTES;
  if (isSmall || (share < SHARES.history && isCompactedRegularly(samples, facts.now))) return [passed];
  try {
    const finding = judge(database, await facts.probes.growth(state, samples), facts.now);
    if (finding?.code !== 'keys-fill-quota') return [finding ?? passed];
    const quotaFix = (await roomInLargestQuota(facts))?.quotaFix;
    return [quotaFix === undefined ? finding : { ...finding, fix: quotaFix }];
  } catch (error) {
    return [unreadable(state, 'the history', error)];
  }
};

/** Returns the fix for a database that is full of current keys, or undefined if that is not known to be the case. */
export async function fixForFullKeys(facts: Facts): Promise<string | undefined> {
  const database = await fullestDatabase(facts);
  if (database === undefined || database.share < SHARES.full) return undefined;
  const growth = await facts.probes.growth(database.state, database.samples).catch(() => undefined);
  return growth?.holds === 'keys' ? keysFix(growth) : undefined;
}

/** Returns the voter that is closest to its quota. One member is enough, because all hold the same keys and history. */
async function fullestDatabase(facts: Facts): Promise<Database | undefined> {
  const databases = (await facts.metrics()).flatMap(({ state, metrics: { samples = [] } }) => {
    const { dbSizeInUse, dbSizeQuota } = withMetrics(state.status, samples);
    if (state.member.isLearner || dbSizeInUse === undefined || dbSizeQuota === undefined) return [];
    const inUse = Number(dbSizeInUse);
    const shareOf = (size: bigint): number => (dbSizeQuota > 0n ? Number(size) / Number(dbSizeQuota) : 0);
    return { state, samples, inUse, share: shareOf(dbSizeInUse), fileShare: shareOf(state.status.dbSize) };
  });
  const current = databases.filter(({ state }) => followsLeader(state));
  return (current.length > 0 ? current : databases).toSorted((a, b) => b.share - a.share)[0];
}

async function withoutSizes(facts: Facts): Promise<Observation[]> {
  const answering = (await facts.metrics()).map(({ state: { member }, metrics }) =>
    metrics.samples === undefined ? withoutMetrics(member, metrics) : lacksMetric(member, 'the size in use'),
  );
  return [...answering, ...(await facts.states()).flatMap(notCheckedInReach)];
}

function judge({ samples, inUse, share, fileShare }: Database, growth: Growth, now: Date): Finding | undefined {
  const { holds, compaction, revisions, keys } = growth;
  const common = { level: 'warn', values: { in_use: inUse, revisions, keys } } as const;
  const most = `most of the ${formatSize(inUse)} in use`;
  if (holds === 'freed-pages') return undefined;
  if (holds === 'keys') {
    // If the file has already reached the quota, use the lower threshold, because the reported size in use lags behind
    // the file size.
    if (share < (fileShare >= 1 ? SHARES.history : SHARES.full)) return undefined;
    const text = `the ${keys} current keys take ${most}, so a compaction frees little${writerText(growth)}`;
    return { ...common, code: 'keys-fill-quota', text, fix: keysFix(growth) };
  }
  const { runs = 0 } = compaction;
  if (compaction.isAutomatic) {
    // Until the first compaction has run, warn only if the database is nearly full. Before then, its size does not show
    // how much is written between two compactions.
    if (share < (runs === 0 ? SHARES.full : SHARES.history)) return undefined;
    const text = `compaction is on, but the last ${revisions} revisions take ${most}${writerText(growth)}`;
    return { ...common, code: 'runaway-writer', text, fix: writerFix(growth) };
  }
  const hours = uptimeHours(samples, now);
  // Rare compactions are accepted while the database has room. A nightly job may do them, or etcd's compactor may not
  // have run yet since a restart.
  if (compaction.revision > 0n && runs >= Math.floor(hours / 24) && share < SHARES.history) return undefined;
  const since = `the history was compacted ${runs} ${runs === 1 ? 'time' : 'times'} ${sinceStart(hours)}`;
  const how = compaction.revision === 0n ? 'the history has never been compacted' : since;
  const text = `${how}: ${revisions} revisions of ${keys} keys take ${most}${writerText(growth)}`;
  const compact = `\`${etcdctl`compaction --latest --physical`}\` removes all history now, which cancels watches that start at older revisions`;
  const defrag = `; then \`${etcdctl`defrag --cluster`}\` shrinks the files, and pauses each member in turn`;
  const fix = `${AUTO_COMPACTION_FIX}. ${compact}${fileShare >= SHARES.history ? defrag : ''}`;
  return { ...common, code: 'no-auto-compaction', text, fix };
}

function keysFix({ busiest }: Growth): string {
  const writer =
    busiest === undefined
      ? ''
      : `stop the client that writes to ${printable(busiest)} if it writes more than it should; `;
  return `${writer}delete keys, or raise --quota-backend-bytes on the servers. \`${etcdctl`du`}\` shows the large prefixes, but reads all keys`;
}
