/** Members whose data is behind the other members' data, or differs from it. */
import { etcdctl } from '../../../base/index.ts';
import { isSoundMajority } from '../../cluster/index.ts';
import { type Clearance, giveUp } from '../advice/give-up.ts';
import { onItsHost } from '../advice/reach.ts';
import { rejoinThere } from '../advice/rejoin.ts';
import { type Detection, type Detections, failure, forEach, warning, when } from '../cause.ts';
import { activeAlarms } from '../evidence/databases.ts';
import { answeringStates, type Facts } from '../evidence/facts.ts';
import { type HashDifference, memberHashes } from '../evidence/hashes.ts';
import { levelOf } from '../evidence/latency.ts';
import { listAccess } from '../evidence/list-change.ts';
import { voterConditions } from '../evidence/member-conditions.ts';
import { type Gap, LAG_LIMITS, lags, revisionGaps, revisionOf } from '../evidence/progress.ts';
import { isSameSubject, memberName } from '../evidence/subject.ts';
import { isLocalhost } from '../evidence/urls.ts';
import { bare, type Fix, inline, onHost, phrase } from '../fix.ts';
import { listSome } from '../../../base/text/list-some.ts';
import { filterAsync } from '../lists.ts';

const saveEach = (): Fix =>
  phrase`save a snapshot of each member with ${inline(etcdctl`snapshot save FILE --only-endpoints=URL`)}`;

/** A member that differs is replaced only if a majority of all voters is known to agree. */
async function differentData(facts: Facts, { groups }: HashDifference, text: string): Promise<Detection> {
  const states = await answeringStates(facts);
  const [equal = [], ...rest] = groups.map((group) =>
    states.filter((state) => group.some(({ member }) => member.ID === state.member.ID)),
  );
  // If several members differ, the member with the most writes decides whether the majority can be trusted.
  const [odd, ...more] = rest.flat().toSorted((a, b) => Number(revisionOf(b.status) - revisionOf(a.status)));
  const access = await listAccess(facts);
  // Members whose logs were deleted drop the same entries. So they agree, and the member that differs has those writes.
  const dropping = await filterAsync(
    equal,
    async (each) => access.hasQuorum && !(await facts.probes.appliesEntries(each)),
  );
  const agreeing = equal.filter((each) => !dropping.includes(each));
  const [sound] = agreeing;
  const isMajority = isSoundMajority(
    facts.members,
    agreeing.map(({ member }) => member),
  );
  if (odd === undefined || sound === undefined || !access.hasQuorum || !isMajority) {
    const fix = phrase`${saveEach()}, and remove no member, because no majority is known to have the right data. Choose the right snapshot, and restore it on all members: ${bare(etcdctl`help recovery`)}`;
    const names = listSome(dropping.map(({ member }) => memberName(member)));
    return { text: names ? `${text}. ${names} did not apply a new entry, as after a log was deleted` : text, fix };
  }
  const hasAlarm = (await activeAlarms(facts)).some(({ alarm }) => alarm === 'CORRUPT');
  const again = more.length > 0 || hasAlarm ? ', and run doctor again afterwards' : '';
  // The present connection may lead to the member that is stopped first, and so does localhost on that member's host.
  const urls = agreeing.map(({ endpoint }) => endpoint);
  const via = [...new Set(urls.every(isLocalhost) ? urls : urls.filter((url) => !isLocalhost(url)))].join(',');
  const name = memberName(odd.member);
  const steps = (clearance: Clearance): Fix =>
    phrase`${saveEach()}. Then replace ${name}, which differs from the majority${again}: ${rejoinThere(facts, clearance, odd.member, access, via)}`;
  return giveUp(facts, { kind: 'hashes-differ', odd, sound }, { text, steps });
}

const whereIs = ({ revision, newest }: Gap): string =>
  `is at revision ${revision}, ${memberName(newest.member)} at ${revisionOf(newest.status)}`;

/** Revisions are compared only if the check has the rest of its evidence. */
const gapsForLag = async (facts: Facts) => ((await lags(facts)).length > 0 ? revisionGaps(facts) : []);
const gapsForHash = async (facts: Facts) => ((await memberHashes(facts)) ? revisionGaps(facts) : []);

/** Revisions show that the data differ, but not whose data is right. */
const sameLog = (gap: Gap): Detection => ({
  text: `${whereIs(gap)}, although it has applied the same log: the data of the members differ`,
  fix: phrase`${saveEach()}, and remove no member yet. This command finds the member that differs, but makes each member read all its data: ${bare(etcdctl`doctor --hash`)}`,
});

async function fromHashes(facts: Facts): Promise<Detections> {
  const { difference } = (await memberHashes(facts)) ?? {};
  const fix = phrase`${saveEach()}, and remove no member yet. The hashes could not be compared, so run this check again while no client writes, with a longer --command-timeout`;
  if (difference === undefined) return when(gapsForHash, 'same-log', (gap) => ({ ...sameLog(gap), fix }))(facts);
  const { groups } = difference;
  const list = groups.map((group) => `${group.map(({ member }) => memberName(member)).join(', ')}: ${group[0].hash}`);
  const revisions = [...new Set(groups.map(([{ revision }]) => String(revision)))];
  const text = `the data of the members differ at revision ${revisions.join(' and ')} (${list.join('; ')})`;
  return { ...(await differentData(facts, difference, text)), values: { revision: revisions[0] ?? '' } };
}

export const dataDiffer = failure('data-differ', {
  summary: 'Members have different hashes at the same revision, or different revisions after the same log.',
  explains: ['alarm-corrupt'],
  // A member that comes back would get the data of whichever side leads.
  comesFirst: true,
  hash: fromHashes,
  lag: when(gapsForLag, 'same-log', sameLog),
});

const notCaughtUp = (gap: Gap): Detections => ({ level: 'unknown', text: `${whereIs(gap)}, and has not caught up` });

export const memberLagging = warning('member-lagging', {
  summary:
    'A member is 1,000 entries behind the leader. From 5,000 entries on, it refuses requests. A voter that is out of reach fails if the leader shows that it does not catch up. In a log, snapshots fail to reach a member.',
  explains: ['read-failed'],
  members: when(voterConditions, 'falls-behind', ({ subject, connection }) => ({
    level: 'fail',
    text: `does not answer. It is connected to ${connection?.witness}, but does not catch up with the leader, so it stores no writes`,
    fix: onHost(
      phrase`open ${subject.peerURLs.join(',')} to the other members, and make etcd listen there. To check its settings and its disk, ${onItsHost()}`,
    ),
  })),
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
