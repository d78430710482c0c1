/** etcd supports members that are one minor version apart, but only during an upgrade or a downgrade. */
import { etcdctl, seriesOf } from '../../../base/index.ts';
import { advisedRelease, faultReportOf } from '../../../ecosystem/upgrade/index.ts';
import { advisory, forEach, warning } from '../cause.ts';
import { answeringStates, type Facts } from '../evidence/facts.ts';
import { memberName } from '../evidence/subject.ts';
import { bare, phrase } from '../fix.ts';

async function versionsOf(facts: Facts) {
  const states = await answeringStates(facts);
  const minors = states.map(({ status }) => Number(/^\d+\.(\d+)/.exec(status.version)?.[1] ?? 0));
  return {
    apart: Math.max(0, ...minors) - Math.min(...minors),
    list: states.map(({ member, status }) => `${memberName(member)} ${status.version}`).join(', '),
    target: states.find(({ status }) => status.downgradeInfo?.enabled)?.status.downgradeInfo?.targetVersion,
  };
}

export const versionsDiffer = warning('versions-differ', {
  summary: 'The members have different minor versions. More than one version apart is a failure.',
  versions: async (facts) => {
    const { apart, list, target } = await versionsOf(facts);
    if (target !== undefined || apart <= 0) return false;
    const text = `the members have different versions: ${list}`;
    const fix = 'bring all members to one minor version: etcd supports a difference of at most one minor version';
    return apart > 1 ? { level: 'fail', text, fix } : { text, fix: 'finish the upgrade' };
  },
});

export const downgradeInProgress = warning('downgrade-in-progress', {
  summary: 'A downgrade is under way. A member whose release is not its target cannot start.',
  versions: async (facts) => {
    const { list, target } = await versionsOf(facts);
    if (target === undefined) return false;
    // etcd names a target as 3.5.0, which is only the first release of that series.
    const series = seriesOf(target);
    const advised = `etcd ${advisedRelease(series)}`;
    const fix = phrase`start all members with ${advised}, or run: ${bare(etcdctl`downgrade cancel`)}`;
    return { text: `a downgrade to ${series} is under way: ${list}`, fix, values: { target_version: target } };
  },
});

export const releaseDataFault = advisory('release-data-fault', {
  summary: "A member's release has known bugs that damage data or give wrong results.",
  comesLast: true,
  versions: forEach(answeringStates, ({ status }) => faultReportOf(status.version) ?? false),
});
