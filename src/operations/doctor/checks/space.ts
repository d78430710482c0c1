import { etcdctl, etcdutl, formatSize } from '../../../base/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { isAnswering, withMetrics } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import { lacksMetric, levelOf, measured, memberName, type Observation, withoutMetrics } from '../finding.ts';
import { nospaceFix } from './alarms.ts';
import type { Check } from './check.ts';
import { fixForFullKeys } from './growth.ts';
import { roomInLargestQuota } from './quotas.ts';

/** Thresholds as percentages of the quota. At 100%, writes stop. */
const quotaLimits = { warn: 80, fail: 95 };
/** Freeing less space than this is not worth pausing the member for a defragmentation. */
const worthwhile = { percent: 45, bytes: 100 * 1024 * 1024 };

const learnerFix = (): string =>
  `etcd does not defragment a running learner: promote it first, or stop it and run: ${etcdutl`defrag --data-dir=DIR`}`;

export const checkQuota: Check = (facts) =>
  overSizes(facts, 'dbSizeQuota', 'its quota', async (member, size, quota) => {
    // A negative quota turns the limit off.
    if (quota <= 0) return measured({ size }, member);
    const percent = Math.floor((size / quota) * 100);
    const level = levelOf(percent, quotaLimits);
    if (level === undefined) return measured({ size, quota }, member, size / quota);
    return {
      level,
      code: 'quota-nearly-full',
      member: memberName(member),
      text: `${formatSize(size)} of ${formatSize(quota)} used (${percent}%); at 100% writes are refused`,
      fix: member.isLearner ? learnerFix() : await voterFix(facts, member, quota),
      values: { size, quota },
    };
  });

const defragFix = (): string => `defragment, which pauses each member in turn: ${etcdctl`defrag --cluster`}`;

/** The fix depends on what takes the space: free pages, the keys, or their history. */
async function voterFix(facts: Facts, member: Member, quota: number): Promise<string> {
  const statuses = await facts.statusesWithAlarms();
  if (statuses.some(({ alarms }) => alarms?.some(({ alarm }) => alarm === 'NOSPACE'))) return nospaceFix(facts);
  const own = (await facts.metrics()).find(({ state }) => state.member.ID === member.ID);
  const inUse = own && withMetrics(own.state.status, own.metrics.samples ?? []).dbSizeInUse;
  if (inUse !== undefined && Number(inUse) < quota / 2) return defragFix();
  const quotaFix = (await roomInLargestQuota(facts))?.quotaFix;
  if (quotaFix !== undefined) return quotaFix;
  const commands = `\`${etcdctl`compaction --latest --physical`}\` and then \`${etcdctl`defrag --cluster`}\``;
  const effects = 'which remove all history and pause each member in turn';
  return (await fixForFullKeys(facts)) ?? `run ${commands}, ${effects}; or raise --quota-backend-bytes on the servers`;
}

export const checkSpace: Check = (facts) =>
  overSizes(facts, 'dbSizeInUse', 'the size in use', (member, size, inUse) => {
    const free = Math.max(0, size - inUse);
    const isWorthwhile = free * 100 >= worthwhile.percent * size && free >= worthwhile.bytes;
    if (!isWorthwhile) return measured({ size, free }, member, free);
    return {
      level: 'warn',
      code: 'space-reclaimable',
      member: memberName(member),
      text: `${formatSize(free)} of ${formatSize(size)} could be freed by a defragmentation`,
      fix: member.isLearner ? learnerFix() : defragFix(),
      values: { size, free },
    };
  });

/**
 * Compares the size of each member's database with its quota or its size in use. Older etcd releases report the quota
 * and the size in use only in their metrics.
 */
async function overSizes(
  facts: Facts,
  field: 'dbSizeQuota' | 'dbSizeInUse',
  what: string,
  judge: (member: Member, size: number, figure: number) => Observation | Promise<Observation>,
): Promise<Observation[]> {
  const states = (await facts.states()).filter(isAnswering);
  return Promise.all(
    states.map(async ({ member, status }) => {
      const found = status[field] === undefined ? await facts.metrics() : [];
      const metrics = found.find(({ state }) => state.member.ID === member.ID)?.metrics;
      if (metrics?.error !== undefined) return withoutMetrics(member, metrics);
      const figure = withMetrics(status, metrics?.samples ?? [])[field];
      return figure === undefined ? lacksMetric(member, what) : judge(member, Number(status.dbSize), Number(figure));
    }),
  );
}
