/** Databases that approach their quota, and why they grow. */
import { etcdctl, formatSize } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { compactionFix, writerFix, writerText } from '../../growth/index.ts';
import { defragFix, fixForFullKeys, keysFix, largerQuotaFix, nospaceFix } from '../advice/quota.ts';
import { forEach, warning, when } from '../cause.ts';
import { activeAlarms, databaseGrowth, quotas, SHARES, sizeInUseOf, sizesInUse } from '../evidence/databases.ts';
import type { Facts } from '../evidence/facts.ts';
import { levelOf } from '../evidence/latency.ts';
import { sinceStart } from '../times.ts';
import { type Fix, inline, phrase } from '../fix.ts';

/** Thresholds as percentages of the quota. At 100%, writes stop. */
const QUOTA_LIMITS = { warn: 80, fail: 95 };
/** Freeing less space than this is not worth pausing the member for a defragmentation. */
const WORTHWHILE = { percent: 45, bytes: 100 * 1024 * 1024 };

/** The fix depends on what takes the space: free pages, the keys, or their history. */
async function quotaFix(facts: Facts, member: Member, quota: number): Promise<Fix> {
  if (member.isLearner) return defragFix(member);
  if ((await activeAlarms(facts)).some(({ alarm }) => alarm === 'NOSPACE')) return nospaceFix(facts);
  if (((await sizeInUseOf(facts, member)) ?? quota) < quota / 2) return defragFix(member);
  const commands = phrase`${inline(etcdctl`compaction --latest --physical`)} and then ${inline(etcdctl`defrag --cluster`)}`;
  const compact = phrase`run ${commands}, which remove all history and pause each member in turn; or raise --quota-backend-bytes=BYTES on the servers`;
  return (await largerQuotaFix(facts)) ?? (await fixForFullKeys(facts)) ?? compact;
}

export const quotaNearlyFull = warning('quota-nearly-full', {
  summary: 'A database takes 80% of its quota. From 95% on, this is a failure.',
  quota: forEach(quotas, async ({ subject, size, figure: quota = 0 }, facts) => {
    const percent = quota > 0 ? Math.floor((size / quota) * 100) : 0;
    const level = levelOf(percent, QUOTA_LIMITS);
    const text = `${formatSize(size)} of ${formatSize(quota)} used (${percent}%); at 100% writes are refused`;
    return level && { level, text, fix: await quotaFix(facts, subject, quota), values: { size, quota } };
  }),
});

export const spaceReclaimable = warning('space-reclaimable', {
  summary: '`defrag` would free at least 45% of a database file, and at least 100 MiB.',
  explains: ['quota-nearly-full'],
  space: forEach(sizesInUse, ({ subject, size, figure: inUse = size }) => {
    const free = size - inUse;
    if (free * 100 < WORTHWHILE.percent * size || free < WORTHWHILE.bytes) return false;
    const text = `${formatSize(free)} of ${formatSize(size)} could be freed by a defragmentation`;
    return { text, fix: defragFix(subject), values: { size, free } };
  }),
});

const most = (inUse: number): string => `most of the ${formatSize(inUse)} in use`;

export const keysFillQuota = warning('keys-fill-quota', {
  summary: 'The current keys take 80% of the quota.',
  explains: ['quota-nearly-full'],
  growth: when(databaseGrowth, 'keys', async ({ growth, inUse, share, fileShare }, facts) => {
    // If the file has already reached the quota, use the lower threshold, because the reported size in use lags behind
    // the file size.
    if (share < (fileShare >= 1 ? SHARES.history : SHARES.full)) return false;
    const text = `the ${growth.keys} current keys take ${most(inUse)}, so a compaction frees little${writerText(growth)}`;
    return { text, fix: (await largerQuotaFix(facts)) ?? keysFix(growth) };
  }),
});

export const runawayWriter = warning('runaway-writer', {
  summary: 'The history takes half of the quota, although it is compacted.',
  explains: ['quota-nearly-full'],
  growth: when(databaseGrowth, 'history', ({ growth, inUse, share }) => {
    const { isAutomatic, runs = 0 } = growth.compaction;
    // Until the first compaction has run, warn only if the database is nearly full. Before then, its size does not
    // show how much is written between two compactions.
    if (!isAutomatic || share < (runs === 0 ? SHARES.full : SHARES.history)) return false;
    return {
      text: `compaction is on, but the last ${growth.revisions} revisions take ${most(inUse)}${writerText(growth)}`,
      fix: writerFix(growth),
    };
  }),
});

export const noAutoCompaction = warning('no-auto-compaction', {
  summary: 'The history is not compacted automatically, and takes 25% of the quota or 100 MiB.',
  explains: ['quota-nearly-full'],
  growth: when(databaseGrowth, 'history', ({ growth, inUse, share, fileShare, hours }) => {
    const { isAutomatic, revision, runs = 0 } = growth.compaction;
    // Rare compactions are accepted while the database has room. A nightly job may do them, or etcd's compactor may
    // not have run yet since a restart.
    if (isAutomatic || (revision > 0n && runs >= Math.floor(hours / 24) && share < SHARES.history)) return false;
    const how =
      revision === 0n ? 'has never been compacted' : `was compacted ${counted(runs, 'time')} ${sinceStart(hours)}`;
    const compact = phrase`${inline(etcdctl`compaction --latest --physical`)} removes all history now, which cancels watches that start at older revisions`;
    const defrag = phrase`; then ${inline(etcdctl`defrag --cluster`)} shrinks the files, and pauses each member in turn`;
    return {
      text: `the history ${how}: ${growth.revisions} revisions of ${growth.keys} keys take ${most(inUse)}${writerText(growth)}`,
      fix: phrase`${compactionFix(growth)}. ${compact}${fileShare >= SHARES.history ? defrag : ''}`,
    };
  }),
});
