import { formatSize } from '../../../base/index.ts';
import { isAnswering, type MemberStatus, metricValue } from '../../cluster/index.ts';
import { type Finding, levelOf, memberName } from '../finding.ts';
import type { Check } from './check.ts';

/** At 100 % writes stop. */
const quotaLimits = { warn: 80, fail: 95 };
const quotaFix =
  'etcdctl compaction --latest, then etcdctl defrag --cluster; --quota-backend-bytes on the servers raises it';
const learnerFix = 'etcd does not defragment a running learner: promote it first, or stop it and run etcdutl defrag';
/** Less free space is not worth a pause of the member. */
const worthwhile = { percent: 45, bytes: 100 * 1024 * 1024 };

export const checkQuota: Check = async (facts) => {
  const states = (await facts.states()).filter(isAnswering);
  // Before 3.6, the quota is only among the metrics.
  const metrics = states.some(({ status }) => status.dbSizeQuota === undefined) ? await facts.metrics() : [];
  return states.flatMap(({ member, status }): Finding[] => {
    const samples = metrics.find((answer) => answer.member.ID === member.ID)?.value ?? [];
    const quota = Number(status.dbSizeQuota) || (metricValue(samples, 'etcd_server_quota_backend_bytes') ?? 0);
    const name = memberName(member);
    // A negative quota turns the limit off.
    if (quota < 0) return [];
    if (quota === 0) {
      return [{ level: 'unknown', member: name, text: 'tells its quota neither in its status nor in its metrics' }];
    }
    const size = Number(status.dbSize);
    const percent = Math.floor((size / quota) * 100);
    const level = levelOf(percent, quotaLimits);
    if (level === undefined) return [];
    return [
      {
        level,
        member: name,
        text: `${formatSize(size)} of ${formatSize(quota)} used (${percent}%); at 100% writes are refused`,
        fix: member.isLearner ? learnerFix : voterFix(status),
        values: { size, quota },
      },
    ];
  });
};

const voterFix = ({ alarms }: MemberStatus): string =>
  alarms?.some(({ alarm }) => alarm === 'NOSPACE') ? 'etcdctl alarm resolve' : quotaFix;

export const checkSpace: Check = async (facts) =>
  (await facts.states()).filter(isAnswering).flatMap(({ member, status }): Finding[] => {
    const { free, percent } = freeSpace(status);
    if (percent < worthwhile.percent || free < worthwhile.bytes) return [];
    return [
      {
        level: 'warn',
        member: memberName(member),
        text: `${formatSize(free)} of ${formatSize(status.dbSize)} could be given back`,
        fix: member.isLearner ? learnerFix : 'etcdctl defrag --cluster',
        values: { size: Number(status.dbSize), free },
      },
    ];
  });

function freeSpace({ dbSize, dbSizeInUse = dbSize }: MemberStatus): {
  readonly free: number;
  readonly percent: number;
} {
  const free = Number(dbSize - dbSizeInUse);
  return { free, percent: dbSize === 0n ? 0 : (free / Number(dbSize)) * 100 };
}
