/** Members that belong to another cluster than the other members. etcd logs "cluster ID mismatch". */
import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { peerUrlsOf } from '../../../base/etcd/member-urls.ts';
import { plural } from '../../../base/text/plural.ts';
import { wayBack } from '../../../ecosystem/distributions/index.ts';
import { type ClusterList, initialCluster } from '../../../host/machine/facts/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { clusterIdOf, describeGroup, followsLeader, memberName } from '../../cluster/index.ts';
import { type Clearance, giveUp } from '../advice/give-up.ts';
import { quoted } from '../advice/logged.ts';
import { addThere, rejoining, rejoinThere, returning } from '../advice/rejoin.ts';
import { PARTIAL_RESTORE, unlessRestoring } from '../advice/restore.ts';
import { saveAndChoose } from '../advice/two-clusters.ts';
import { type Detection, type Detections, failure, forEach, when } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { hasFormed, hasStarted } from '../../history/index.ts';
import { type LoggedProblem, loggedProblems } from '../evidence/logged.ts';
import { learnerConditions, type MemberCondition, voterConditions } from '../evidence/member-conditions.ts';
import { membershipFaults } from '../evidence/node/membership.ts';
import { endpointsOf } from '../evidence/node/situation.ts';
import { sideOf } from '../evidence/risk.ts';
import { type SilentCondition, silentConditions } from '../evidence/silent-cluster.ts';
import { haveSameItems } from '../evidence/urls.ts';
import { listSome } from '../../../base/text/list-some.ts';
import { bare, type Fix, orRecover, phrase } from '../fix.ts';

async function fromEndpoints(facts: Facts): Promise<Detections> {
  const groups = await facts.clusters();
  if (groups.length < 2) return false;
  const haveOneId = new Set(groups.map(([view]) => clusterIdOf(view))).size === 1;
  const [first = [], ...rest] = groups.map(([view]) => peerUrlsOf(view.members));
  const mayBeRestore = !haveOneId && first.length > 1 && rest.every((urls) => haveSameItems(urls, first));
  const cause = haveOneId
    ? 'Their cluster IDs are equal, which happens after --force-new-cluster, or after a restore or a first start without the cluster membership flags'
    : `${mayBeRestore ? `Either ${PARTIAL_RESTORE}, or they` : 'They'} were started or restored with different flags, or not from the same data`;
  const text = `the endpoints belong to ${groups.length} separate clusters, which share no writes: ${groups.map((group) => describeGroup(group)).join('; ')}. ${cause}`;
  const choice = saveAndChoose(await Promise.all(groups.map(([view]) => sideOf(facts, view))), facts.now);
  const otherwise = mayBeRestore
    ? unlessRestoring(choice)
    : phrase`correct --endpoints if these clusters are meant to be separate. Otherwise ${choice}`;
  return { text, fix: haveOneId ? choice : otherwise, values: { clusters: groups.length } };
}

/**
 * A member that has a quorum of its own is still called by the members of another cluster, so that cluster counts it as
 * a member. One caller beside a cluster of several members is more often a forgotten member without a quorum.
 */
function calledByOtherCluster({ event, member: { state }, parties }: LoggedProblem, facts: Facts): Detections {
  if (event.rule !== 'cluster-id-mismatch' || state === undefined || !followsLeader(state)) return false;
  if (parties.length < 2 && facts.members.length > 1) return false;
  return {
    text: `it serves clients, but ${listSome(parties) || 'a peer'} of another cluster keep${parties.length > 1 ? '' : 's'} calling it as one of that cluster's members. The two clusters share no writes, and the other probably accepts writes too. Its log says: ${quoted([event.line])}`,
    fix: phrase`stop the clients of one side, and change no data before you have compared the sides: ${bare(etcdctl`doctor --only-endpoints=${'URL_OF_EACH_MEMBER'}`)}`,
  };
}

export const separateClusters = failure('separate-clusters', {
  summary: 'Hosts that should form one cluster run as separate clusters, which share no writes.',
  explains: ['wrong-cluster', 'endpoint-not-a-member'],
  // All other findings describe only one of the clusters.
  comesFirst: true,
  leader: fromEndpoints,
  node: when(membershipFaults, 'own-cluster', async (fault, facts) => {
    const { strangers, own, other, entry } = fault;
    const text = `it is a cluster of its own, with its own data: ${strangers.join(' and ')} of its --initial-cluster ${plural(strangers.length, 'is', 'are')} not in its member list`;
    if (entry !== undefined) return rejoining(facts, fault, `${text}, although their member list includes it`);
    const found = await rejoining(facts, fault, text);
    // Otherwise an unrelated cluster may have taken over the other members' addresses.
    const named = initialCluster(fault.settings).filter(({ url }) => strangers.includes(url));
    const runsAlone = other.members.length === 1 && named.some(({ name }) => name === other.members[0]?.name);
    return { level: runsAlone || other.clusterId === own?.cluster.clusterId ? 'fail' : 'warn', ...found };
  }),
  log: forEach(loggedProblems, calledByOtherCluster),
});

/**
 * No restore is under way if all members of both clusters have started. Otherwise it is ruled out only for a member that
 * has no name in this member list, and that has never had a quorum with others in its own cluster. A restored list has no
 * name for the members that the restore has not reached.
 */
const mayBeRestoring = ({ name }: Member, other: ClusterList, listed: readonly Member[]): boolean =>
  ![...other.members, ...listed].every(hasStarted) && (name !== '' || (other.members.length > 1 && hasFormed(other)));

/** Describes `member`, which is in the member list `listed`, but runs in the cluster `other`. */
function otherClusterText(other: ClusterList, listed: readonly Member[], member: Member): string {
  const started = haveSameItems(peerUrlsOf(other.members), peerUrlsOf(listed))
    ? 'was started with --initial-cluster-state=new and without data, so it created that cluster'
    : "was started with that cluster's data directory, or without data and with another --initial-cluster";
  const cause = mayBeRestoring(member, other, listed)
    ? `Either ${PARTIAL_RESTORE}, or this member ${started}. On the host of a restored member, the check "node" shows the time of the restore`
    : `It ${hasFormed(other) ? 'was restored without the other members, or it ' : ''}${started}`;
  const names = other.members.map(memberName).toSorted().join(', ');
  return `runs as a member of another cluster (${formatId(other.clusterId)}, with ${names}), and etcd logs "cluster ID mismatch". ${cause}`;
}

async function inOtherCluster(
  found: MemberCondition & { readonly kind: 'in-other-cluster' },
  facts: Facts,
): Promise<Detection> {
  const { subject, cluster } = found;
  const { text, fix } = await giveUp(facts, found, {
    text: otherClusterText(cluster, facts.members, subject),
    steps: (clearance) => rejoinThere(facts, clearance, subject, found),
  });
  return {
    level: subject.isLearner ? 'warn' : 'fail',
    text,
    fix: mayBeRestoring(subject, cluster, facts.members) ? unlessRestoring(fix) : fix,
  };
}

/** The etcd that answers may be this member with other data, or a member that another cluster needs. */
async function otherClusterAnswers(
  found: MemberCondition & { readonly kind: 'other-cluster-answers' },
  facts: Facts,
): Promise<Detection> {
  const text = `does not answer at ${found.endpoint}: ${found.error.summary()}`;
  const check =
    'check its data directory and --advertise-client-urls, and that no member was left out of a restore. If the other cluster needs that URL, leave its etcd running, and give this member another client URL';
  if (!found.hasQuorum) return { text, fix: check };
  const steps = (clearance: Clearance): Fix => rejoinThere(facts, clearance, found.subject, found);
  return giveUp(facts, found, { text, lead: `${check}. Otherwise `, steps });
}

async function withoutClients(
  found: SilentCondition & { readonly kind: 'ids-differ' },
  facts: Facts,
): Promise<Detection> {
  const { url, cluster, peer, theirs } = found;
  const listed = theirs.members.find(({ peerURLs }) => peerURLs.includes(url));
  // A member announces its client URLs once it has been part of a quorum.
  if (!hasFormed(theirs))
    return {
      text: `waits for its peers, but ${memberName(peer)} ${otherClusterText(theirs, cluster.members, peer)}`,
      fix: unlessRestoring(
        orRecover(`start ${memberName(peer)} with its own data directory, or start the other members`),
      ),
    };
  if (listed === undefined)
    return giveUp(facts, found, {
      text: `is not in the member list of the cluster that it tries to join: it has the cluster ID ${formatId(cluster.clusterId)}, and ${memberName(peer)} has ${formatId(theirs.clusterId)}, and etcd logs "cluster ID mismatch"`,
      steps: (clearance) => addThere(clearance, theirs, url),
    });
  const askThem = phrase`ask the other members: ${bare(etcdctl`doctor --only-endpoints=${endpointsOf({ ...theirs, answering: theirs.members })}`)}`;
  // Only the other members can tell whether they have the quorum that a change of the member list needs.
  const distribution = facts.node?.advice.installation?.distribution;
  const changesList = wayBack({ ...returning(listed), distribution }, 'defined').kind !== 'start-empty';
  const access = { hasQuorum: false, endpoints: undefined };
  const { text, fix } = await giveUp(facts, found, {
    text: otherClusterText(cluster, theirs.members, listed),
    steps: (clearance) => (changesList ? askThem : rejoinThere({ ...facts, ...theirs }, clearance, listed, access)),
  });
  return { text, fix: mayBeRestoring(listed, cluster, theirs.members) ? unlessRestoring(fix) : fix };
}

export const wrongCluster = failure('wrong-cluster', {
  summary: 'A member of the member list runs with another cluster ID.',
  explains: ['no-leader', 'endpoint-not-a-member', 'even-voters'],
  members: [
    when(voterConditions, 'in-other-cluster', inOtherCluster),
    when(voterConditions, 'other-cluster-answers', otherClusterAnswers),
    when(silentConditions, 'ids-differ', withoutClients),
  ],
  learners: when(learnerConditions, 'in-other-cluster', inOtherCluster),
});
