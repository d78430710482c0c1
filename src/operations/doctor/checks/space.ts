import { etcdctl, etcdutl, formatSize } from '../../../base/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { isAnswering, type MemberStatus, withMetrics } from '../../cluster/index.ts';
import type { Facts } from '../facts.ts';
import { lacksMetric, levelOf, measured, memberName, type Observation, withoutMetrics } from '../finding.ts';
import type { Check } from './check.ts';

/** At 100 % writes stop. */
const quotaLimits = { warn: 80, fail: 95 };
/** Less free space is not worth a pause of the member. */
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
      fix: member.isLearner ? learnerFix() : voterFix(await facts.statusesWithAlarms()),
      values: { size, quota },
    };
  });

const voterFix = (statuses: readonly MemberStatus[]): string =>
  statuses.some(({ alarms }) => alarms?.some(({ alarm }) => alarm === 'NOSPACE'))
    ? etcdctl`alarm resolve`
    : `raise --quota-backend-bytes on the servers, or run \`${etcdctl`compaction --latest`}\` and then \`${etcdctl`defrag --cluster`}\``;

export const checkSpace: Check = (facts) =>
  overSizes(facts, 'dbSizeInUse', 'the size in use', (member, size, inUse) => {
    const free = Math.max(0, size - inUse);
    const isWorthwhile = free * 100 >= worthwhile.percent * size && free >= worthwhile.bytes;
    if (!isWorthwhile) return measured({ size, free }, member, free);
    return {
      level: 'warn',
      code: 'space-reclaimable',
      member: memberName(member),
      text: `${formatSize(free)} of ${formatSize(size)} could be given back`,
      fix: member.isLearner ? learnerFix() : etcdctl`defrag --cluster`,
      values: { size, free },
    };
  });

/** Compares the size of each member's database with a figure that older releases have only among their metrics. */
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
