/** Members whose data is behind the other members' data, or differs from it. */
import { etcdctl, groupBy } from '../../../base/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { isSoundMajority } from '../../cluster/index.ts';
import { rejoinThere } from '../advice/rejoin.ts';
import { type Detections, failure, forEach, warning, when } from '../cause.ts';
import { activeAlarms } from '../evidence/databases.ts';
import { answeringStates, type Facts } from '../evidence/facts.ts';
import { memberHashes } from '../evidence/hashes.ts';
import { levelOf } from '../evidence/latency.ts';
import { listAccess } from '../evidence/list-change.ts';
import { type Gap, LAG_LIMITS, lags, revisionGaps, revisionOf } from '../evidence/progress.ts';
import { isSameSubject, memberName } from '../evidence/subject.ts';
import { flatMapAsync } from '../lists.ts';
import { bare, type Fix, inline, phrase } from '../fix.ts';

/**
 * The members that differ are replaced only if a majority of all voters is known to agree.
 * @param agreeing the members that have the same data
 */
async function differentDataFix(facts: Facts, agreeing: readonly Member[], odd: readonly Member[]): Promise<Fix> {
  const save = phrase`save a snapshot of each member with ${inline(etcdctl`snapshot save FILE --only-endpoints=URL`)}`;
  const { hasQuorum, endpoints } = await listAccess(facts);
  const [first, ...more] = odd;
  if (first === undefined || !hasQuorum || !isSoundMajority(facts.members, agreeing))
    return phrase`${save}, and remove no member, because no majority is known to have the right data. Choose the right snapshot, and restore it on all members: ${bare(etcdctl`help recovery`)}`;
  const hasAlarm = (await activeAlarms(facts)).some(({ alarm }) => alarm === 'CORRUPT');
  const again = more.length > 0 || hasAlarm ? ', and run doctor again afterwards' : '';
  return phrase`${save}. Then replace ${memberName(first)}, which differs from the majority${again}: ${rejoinThere(facts, facts.members, first, { hasQuorum, endpoints })}`;
}

const whereIs = ({ revision, newest }: Gap): string =>
  `is at revision ${revision}, ${memberName(newest.member)} at ${revisionOf(newest.status)}`;

/** Revisions are compared only if the check has the rest of its evidence. */
const gapsForLag = async (facts: Facts) => ((await lags(facts)).length > 0 ? revisionGaps(facts) : []);
const gapsForHash = async (facts: Facts) => ((await memberHashes(facts)) ? revisionGaps(facts) : []);

async function sameLog(gap: Gap, facts: Facts): Promise<Detections> {
  const gaps = await revisionGaps(facts);
  const newest = (await answeringStates(facts)).filter(({ member }) => !gaps.some((each) => each.member === member));
  const odd = gaps.filter(({ kind }) => kind === 'same-log');
  return {
    text: `${whereIs(gap)}, although it has applied the same log: the data of the members differ`,
    fix: await differentDataFix(facts, membersOf(newest), membersOf(odd)),
  };
}

const membersOf = (items: readonly { readonly member: Member }[]): Member[] => items.map(({ member }) => member);

const fromHashes = async (facts: Facts): Promise<Detections> =>
  flatMapAsync((await memberHashes(facts))?.ranges ?? [], async (comparable) => {
    const groups = [...groupBy(comparable, ({ hash }) => String(hash))];
    if (groups.length < 2) return [];
    const list = groups.map(([hash, group]) => `${membersOf(group).map(memberName).join(', ')}: ${hash}`);
    const revision = String(comparable[0].revision);
    const text = `the data of the members differ at revision ${revision} (${list.join('; ')})`;
    const [largest = [], ...rest] = groups.map(([, group]) => membersOf(group)).toSorted((a, b) => b.length - a.length);
    return [{ text, fix: await differentDataFix(facts, largest, rest.flat()), values: { revision } }];
  });

export const dataDiffer = failure('data-differ', {
  summary: 'Members have different hashes at the same revision, or different revisions after the same log.',
  explains: ['alarm-corrupt'],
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
