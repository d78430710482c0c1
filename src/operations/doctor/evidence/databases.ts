/** The sizes and quotas of the members' databases, and what fills the fullest database. */
import type { Member } from '../../../protocol/wire/index.ts';
import { type AnsweringMember, followsLeader, withMetrics } from '../../cluster/index.ts';
import { type Growth, isCompactedRegularly, uptimeHours } from '../../growth/index.ts';
import type { Values } from '../report.ts';
import { answeringStates, classified, derived, type Facts } from './facts.ts';

/**
 * Older etcd releases report the quota and the size in use only in their metrics. `figure` is undefined if the member
 * does not report it.
 */
const sizesWith = (field: 'dbSizeQuota' | 'dbSizeInUse') =>
  classified(answeringStates, async ({ member, status }, facts) => {
    const all = status[field] === undefined ? await facts.metrics() : [];
    const metrics = all.find(({ state }) => state.member.ID === member.ID)?.metrics;
    const figure = withMetrics(status, metrics?.samples ?? [])[field];
    const missingMetrics = metrics?.error === undefined ? undefined : metrics;
    return [{ size: Number(status.dbSize), figure: figure === undefined ? undefined : Number(figure), missingMetrics }];
  });

/** A negative quota turns the limit off. */
export const quotas = sizesWith('dbSizeQuota');
export const sizesInUse = sizesWith('dbSizeInUse');

export const sizeInUseOf = async (facts: Facts, { ID }: Member): Promise<number | undefined> =>
  (await sizesInUse(facts)).find(({ subject }) => subject.ID === ID)?.figure;

export const activeAlarms = derived(async (facts) => {
  const all = (await facts.statusesWithAlarms()).flatMap(({ alarms = [] }) => alarms);
  return [...new Map(all.map((each) => [`${each.id} ${each.alarm}`, each])).values()];
});

/**
 * Whether a database is far enough below its quota. A request raises NOSPACE if it would exceed the quota, so even the
 * largest requests must fit.
 */
const hasRoom = (size: number, quota: number): boolean => size < 0.8 * quota && quota - size > 16_000_000;

/**
 * Returns the largest quota in the cluster, and the members whose own quota is too small. Returns undefined unless every
 * member's database is known to have room within the largest quota.
 */
export async function roomInLargestQuota(facts: Facts) {
  const databases = (await quotas(facts)).flatMap(({ figure = 0, ...rest }) =>
    figure > 0 ? { ...rest, quota: figure } : [],
  );
  if (facts.isBehindProxy || databases.length < facts.members.length) return undefined;
  const largest = Math.max(...databases.map(({ quota }) => quota));
  if (!databases.every(({ size }) => hasRoom(size, largest))) return undefined;
  return { largest, full: databases.filter(({ size, quota }) => !hasRoom(size, quota)) };
}

/** Thresholds as shares of the quota. History that is never compacted is reported early, because it only ever grows. */
export const SHARES = { uncompacted: 0.25, history: 0.5, full: 0.8 };
/** The database size from which a history that is never compacted is reported, however large the quota is. */
const UNCOMPACTED_BYTES = 100 * 1024 * 1024;

/**
 * The voter that is closest to its quota, if any voter reports its sizes. One member is enough, because all hold the
 * same keys and history. `share` is the part of the quota that is in use, and `fileShare` is the part that the whole file
 * takes. Both are 0 without a quota.
 */
export const fullestDatabase = derived(async (facts) => {
  const databases = (await facts.metrics()).flatMap(({ state, metrics: { samples = [] } }) => {
    const { dbSizeInUse, dbSizeQuota } = withMetrics(state.status, samples);
    if (state.member.isLearner || dbSizeInUse === undefined || dbSizeQuota === undefined) return [];
    const shareOf = (size: bigint): number => (dbSizeQuota > 0n ? Number(size) / Number(dbSizeQuota) : 0);
    const [share, fileShare] = [shareOf(dbSizeInUse), shareOf(state.status.dbSize)];
    return { state, samples, inUse: Number(dbSizeInUse), share, fileShare, hours: uptimeHours(samples, facts.now) };
  });
  const current = databases.filter(({ state }) => followsLeader(state));
  return (current.length > 0 ? current : databases).toSorted((a, b) => b.share - a.share)[0];
});

type Database = NonNullable<Awaited<ReturnType<typeof fullestDatabase>>>;

type Filling =
  | (Database & { readonly kind: Growth['holds']; readonly growth: Growth; readonly values: Values })
  | { readonly kind: 'unread'; readonly state: AnsweringMember; readonly error: unknown };

/** What fills the fullest database. The list is empty while that database is too small to matter. */
export const databaseGrowth = derived(async (facts): Promise<Filling[]> => {
  const database = await fullestDatabase(facts);
  if (database === undefined) return [];
  const { state, samples, inUse, share } = database;
  const isSmall = share < SHARES.uncompacted && inUse < UNCOMPACTED_BYTES;
  if (isSmall || (share < SHARES.history && isCompactedRegularly(samples, facts.now))) return [];
  // A database that has reached its quota takes no writes that a read could hold up.
  return facts.probes.growth(state, samples, database.fileShare < 1).then(
    (growth) => {
      const values = { in_use: inUse, revisions: growth.revisions, keys: growth.keys };
      return [{ ...database, kind: growth.holds, growth, values }];
    },
    (error: unknown) => [{ kind: 'unread' as const, state, error }],
  );
});
