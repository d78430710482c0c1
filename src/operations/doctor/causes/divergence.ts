/** Members whose data is behind the other members' data, or differs from it. */
import { groupBy } from '../../../base/index.ts';
import { type Detections, failure, forEach, warning, when } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { memberHashes } from '../evidence/hashes.ts';
import { levelOf } from '../evidence/latency.ts';
import { type Gap, LAG_LIMITS, lags, revisionGaps, revisionOf } from '../evidence/progress.ts';
import { isSameSubject, memberName } from '../evidence/subject.ts';

const DIFFERENT_DATA_FIX =
  'save a snapshot of each member; then remove the member that differs from the majority, and add it again without data';

const whereIs = ({ revision, newest }: Gap): string =>
  `is at revision ${revision}, ${memberName(newest.member)} at ${revisionOf(newest.status)}`;

/** Revisions are compared only if the check has the rest of its evidence. */
const gapsForLag = async (facts: Facts) => ((await lags(facts)).length > 0 ? revisionGaps(facts) : []);
const gapsForHash = async (facts: Facts) => ((await memberHashes(facts)) ? revisionGaps(facts) : []);

const sameLog = (gap: Gap): Detections => ({
  text: `${whereIs(gap)}, although it has applied the same log: the data of the members differ`,
  fix: DIFFERENT_DATA_FIX,
});

const fromHashes = async (facts: Facts): Promise<Detections> =>
  (await memberHashes(facts))?.ranges.map((comparable) => {
    const groups = [...groupBy(comparable, ({ hash }) => String(hash))];
    const list = groups.map(([hash, group]) => `${group.map(({ member }) => memberName(member)).join(', ')}: ${hash}`);
    const revision = String(comparable[0].revision);
    const text = `the data of the members differ at revision ${revision} (${list.join('; ')})`;
    return groups.length > 1 && { text, fix: DIFFERENT_DATA_FIX, values: { revision } };
  });

export const dataDiffer = failure('data-differ', {
  summary: 'Members have different hashes at the same revision, or different revisions after the same log.',
  hash: [when(gapsForHash, 'same-log', sameLog), fromHashes],
  lag: when(gapsForLag, 'same-log', sameLog),
});

const notCaughtUp = (gap: Gap): Detections => ({ level: 'unknown', text: `${whereIs(gap)}, and has not caught up` });

export const memberLagging = warning('member-lagging', {
  summary:
    'A member is 1,000 entries behind the leader. From 5,000 entries on, it refuses requests. In a log, snapshots fail to reach a member.',
  explains: ['read-failed'],
  lag: [
    forEach(lags, ({ lag = 0 }) => {
      const level = levelOf(lag, LAG_LIMITS);
      const text = `is ${lag} entries behind the leader; at ${LAG_LIMITS.fail} entries it refuses requests`;
      const fix = 'its disk or processor is too slow, or it has just started: run doctor again in a minute';
      return level && { level, text, fix, values: { lag } };
    }),
    when(gapsForLag, 'behind', async (gap, facts) => {
      const own = (await lags(facts)).find(({ subject }) => isSameSubject(subject, gap.subject));
      const isReported = own !== undefined && (own.lag === undefined || own.lag >= LAG_LIMITS.warn);
      return !isReported && notCaughtUp(gap);
    }),
  ],
  hash: when(gapsForHash, 'behind', notCaughtUp),
});
