/** The figures and gaps of the checks that concern the members and their agreement. */
import { formatId } from '../../../base/etcd/member-ids.ts';
import { hasReason } from '../../../client/index.ts';
import { releaseValues } from '../../../ecosystem/upgrade/index.ts';
import { followsLeader, isAnswering } from '../../cluster/index.ts';
import { REUNITE_FIX } from '../advice/reach.ts';
import { activeAlarms } from '../evidence/databases.ts';
import { answeringStates, answeringVoters, learnerStates, voterStates } from '../evidence/facts.ts';
import { memberHashes } from '../evidence/hashes.ts';
import { isLeaderless, isUnasked } from '../evidence/member-conditions.ts';
import { lags } from '../evidence/progress.ts';
import { isOutOfReach } from '../evidence/reach.ts';
import { memberName } from '../evidence/subject.ts';
import { behindProxy, measured, notChecked, notCheckedInReach, type Observer, unknown } from './observation.ts';

export const members: Observer = async (facts) => {
  const voters = await voterStates(facts);
  const counts = {
    voting_members: voters.length,
    answering: voters.filter(isAnswering).length,
    out_of_reach: voters.filter(isOutOfReach).length,
  };
  return [...voters.filter(isUnasked).flatMap(notChecked), facts.isBehindProxy ? behindProxy : measured(counts)];
};

export const learners: Observer = async (facts) => {
  const states = await learnerStates(facts);
  return [...states.filter(isUnasked).flatMap(notChecked), measured({ learners: states.length })];
};

export const leader: Observer = async (facts) => {
  const voters = await voterStates(facts);
  const unchecked = voters.filter((state) => !isLeaderless(state)).flatMap(notCheckedInReach);
  if (!voters.some(followsLeader)) return voters.some(isLeaderless) ? [] : unchecked;
  const [first] = answeringVoters(voters);
  if (first === undefined || (await facts.clusters()).length > 1) return unchecked;
  const { leader: id, raftTerm } = first.status;
  const entry = facts.members.find(({ ID }) => ID === id);
  return [
    ...unchecked,
    measured({ id: formatId(id), ...(entry && { leader: memberName(entry) }), term: String(raftTerm) }),
  ];
};

export const alarms: Observer = async (facts) => {
  const statuses = await facts.statusesWithAlarms();
  const known = statuses.filter((status) => status.alarms !== undefined);
  if (known.some((status) => status.leader !== 0n))
    return (await activeAlarms(facts)).length > 0 ? [] : [measured({ alarms: 0 })];
  // A member without a leader may have missed an alarm that the others know.
  const unasked = (await facts.states()).flatMap(notCheckedInReach);
  if (known.length === statuses.length) return unasked;
  return [unknown('not-checked', 'not checked: etcd 3.3 lists its alarms only with a quorum'), ...unasked];
};

export const versions: Observer = async (facts) =>
  (await answeringStates(facts)).map(({ member, status }) => measured(releaseValues(status.version), member));

export const lag: Observer = async (facts) => {
  const found = await lags(facts);
  if (found.length === 0 && answeringVoters(await facts.states()).length > 0)
    return [unknown('not-checked', 'not checked: no leader answers')];
  return found.map((each) =>
    each.lag === undefined
      ? unknown('not-checked', 'not checked: it has no leader', each.subject)
      : measured({ lag: each.lag }, each.subject, each.lag),
  );
};

export const transport: Observer = async (facts) =>
  facts.members.map((member) => {
    const urls = [...member.clientURLs, ...member.peerURLs];
    const secure = urls.filter((url) => /^(https|unixs):/.test(url)).length;
    return measured({ tls_urls: secure, local_urls: urls.length - secure }, member);
  });

export const hash: Observer = async (facts) => {
  const read = await memberHashes(facts);
  if (read === undefined) {
    const text = `not compared: the endpoints belong to ${(await facts.clusters()).length} separate clusters`;
    return [unknown('hashes-not-comparable', text, undefined, REUNITE_FIX)];
  }
  const { hashes, ranges, missing, difference } = read;
  const hidden = (await facts.hiddenPeers())?.length === 0 ? [] : [behindProxy];
  const covered = hashes.map(({ member, compacted, revision }) => `${memberName(member)} ${compacted} to ${revision}`);
  const again = 'run doctor again; if the result is the same, a member has missed a compaction';
  const equal = ranges.filter((range) => range.every((each) => each.hash === range[0].hash));
  const observed = [
    ...missing.map(({ member, error }) => {
      const fix = hasReason(error, 'deadline-exceeded') ? 'give it more time with --command-timeout=5m' : undefined;
      return unknown('hash-unavailable', `no hash: ${error}`, member, fix);
    }),
    ...equal.flat().map((each) => measured({ hash: each.hash, revision: String(each.revision) }, each.member)),
    // The user has asked to compare the members' hashes, so the check must not pass if a member was skipped.
    ...[...(await voterStates(facts)).flatMap(notChecked), ...hidden].map((each) =>
      each.level === 'skipped' ? unknown('hash-unavailable', `no hash: ${each.text}`, each.subject, each.fix) : each,
    ),
  ];
  if (difference !== undefined || (ranges.length < 2 && equal.length === ranges.length)) return observed;
  const problem = ranges.length > 1 ? 'cover different revisions' : 'change while they are compared';
  const text = `the hashes ${problem}: ${covered.join(', ')}`;
  return [...observed, unknown('hashes-not-comparable', text, undefined, again)];
};
