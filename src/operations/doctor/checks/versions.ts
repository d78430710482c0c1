import { etcdctl } from '../../../base/index.ts';
import { isAnswering } from '../../cluster/index.ts';
import { measured, memberName } from '../finding.ts';
import type { Finding } from '../report.ts';
import type { Check } from './check.ts';

/** etcd supports members that are one minor version apart, for the time of an upgrade or a downgrade. */
export const checkVersions: Check = async (facts) => {
  const states = (await facts.states()).filter(isAnswering);
  const minors = states.map(({ status }) => minorOf(status.version));
  const apart = Math.max(0, ...minors) - Math.min(...minors);
  const list = states.map(({ member, status }) => `${memberName(member)} ${status.version}`).join(', ');
  const target = states.find(({ status }) => status.downgradeInfo?.enabled)?.status.downgradeInfo?.targetVersion;
  const findings: Finding[] = [];
  if (target !== undefined) {
    findings.push({
      level: 'warn',
      code: 'downgrade-in-progress',
      text: `a downgrade to ${target} is under way: ${list}`,
      fix: `start all members with ${target}, or run: ${etcdctl`downgrade cancel`}`,
      values: { target_version: target },
    });
  } else if (apart > 0) {
    findings.push({
      level: apart > 1 ? 'fail' : 'warn',
      code: 'versions-differ',
      text: `the members have different versions: ${list}`,
      fix: apart > 1 ? 'etcd supports one minor version at a time' : 'finish the upgrade',
    });
  }
  if (findings.length > 0) return findings;
  return states.map(({ member, status }) => measured({ version: status.version }, member));
};

const minorOf = (version: string): number => Number(/^\d+\.(\d+)/.exec(version)?.[1] ?? 0);
