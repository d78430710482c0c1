/** Members that belong to another cluster than the other members. etcd logs "cluster ID mismatch". */
import { etcdctl } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { wayBack } from '../../../ecosystem/distributions/index.ts';
import { type ClusterList, initialCluster } from '../../../host/machine/facts/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { type ClusterGroup, clusterIdOf, describeGroup, followsLeader, memberName } from '../../cluster/index.ts';
import { type Clearance, giveUp } from '../advice/give-up.ts';
import { quoted } from '../advice/logged.ts';
import {
  awaitQuorum,
  joinStep,
  rejoinHere,
  rejoinThere,
  returning,
  stepsBeforeAdding,
  stopAndMove,
} from '../advice/rejoin.ts';
import { PARTIAL_RESTORE, restoreAsOneCluster, unlessRestoring } from '../advice/restore.ts';
import { type Detection, type Detections, failure, forEach, when } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { endpointsIn, hasFormed, listedByOthers, wronglyListed } from '../evidence/list-change.ts';
import { type LoggedProblem, loggedProblems } from '../evidence/logged.ts';
import { learnerConditions, type MemberCondition, voterConditions } from '../evidence/member-conditions.ts';
import { hasStarted } from '../evidence/node/identity.ts';
import { membershipFaults } from '../evidence/node/membership.ts';
import { endpointsOf, hasQuorum, type OtherCluster } from '../evidence/node/situation.ts';
import { type SilentCondition, silentConditions } from '../evidence/silent-cluster.ts';
import { haveSameItems } from '../evidence/urls.ts';
import { listSome } from '../lists.ts';
import { bare, type Fix, inline, inTurn, joined, orRecover, phrase, stop } from '../fix.ts';

const peerUrls = (members: readonly Member[] = []): string[] => members.flatMap(({ peerURLs }) => peerURLs);

/** The operator chooses the cluster to keep, so the commands have placeholders. */
async function joinSteps(facts: Facts, groups: readonly ClusterGroup[]): Promise<(clearance: Clearance) => Fix> {
  const leaderless = groups.filter((group) => group.every(({ status }) => status.leader === 0n));
  const needsQuorum = phrase`${leaderless.map(endpointsIn).join(' and ')} can add no member without a quorum, so to keep that data, follow ${inline(etcdctl`help recovery`)} instead`;
  const wrong = await wronglyListed(facts, groups);
  const [id = '', ...otherIds] = new Set(wrong.map(({ member }) => formatId(member.ID)));
  const update = etcdctl`member update ${otherIds.length === 0 ? id : 'ID'} --peer-urls=KEPT-URL --only-endpoints=KEPT-ENDPOINT`;
  const places = [...new Set(wrong.map(({ view }) => view.endpoint))].toSorted();
  const when = groups.every((group) => wrong.some((each) => each.group === group))
    ? 'First'
    : `If you keep ${places.join(' or ')}, first`;
  const choice = joined('. ', [
    'keep the cluster that has the right data',
    ...(leaderless.length === 0 ? [] : [needsQuorum]),
    ...(wrong.length === 0
      ? []
      : [phrase`${when} correct its listed peer URL, or adding a member stops it: ${inline(update)}`]),
  ]);
  const listed = listedByOthers(groups).map(({ group, member }) => {
    const way = wayBack(returning(member, endpointsIn(group)), 'defined');
    return phrase`If you keep ${group[0].endpoint}, which lists ${memberName(member)}, ${joinStep(way)}. `;
  });
  const add = joinStep(wayBack({ entry: undefined, endpoints: 'KEPT-ENDPOINT' }, 'defined'));
  const others = phrase` bring back one host at a time. ${joined('', listed)}For a host that the kept cluster does not list,`;
  const lead = listed.length > 0 ? others : ' for one host at a time,';
  return (clearance) => phrase`${choice}. On each other host, ${stopAndMove(clearance, stop())}. Then${lead} ${add}`;
}

/** For a cluster that does not list the hosts of the other side. */
const addOthers = (clearance: Clearance, endpoints: string): Fix =>
  phrase`${stopAndMove(clearance, stop('stop etcd on all other hosts'), 'move their data directories away')}. Then for one host at a time, ${joinStep(wayBack({ entry: undefined, endpoints }, 'defined'))}`;

async function fromEndpoints(facts: Facts): Promise<Detections> {
  const groups = await facts.clusters();
  if (groups.length < 2) return false;
  const haveOneId = new Set(groups.map(([view]) => clusterIdOf(view))).size === 1;
  const [first = [], ...rest] = groups.map(([view]) => peerUrls(view.members));
  const mayBeRestore = !haveOneId && first.length > 1 && rest.every((urls) => haveSameItems(urls, first));
  const cause = haveOneId
    ? 'Their cluster IDs are equal, which happens after --force-new-cluster, or after a restore or a first start without the cluster membership flags'
    : `${mayBeRestore ? `Either ${PARTIAL_RESTORE}, or they` : 'They'} were started or restored with different flags, or not from the same data`;
  const steps = await joinSteps(facts, groups);
  const { text, fix: join } = await giveUp(
    facts,
    { kind: 'separate', groups },
    {
      text: `the endpoints belong to ${groups.length} separate clusters, which share no writes: ${groups.map((group) => describeGroup(group)).join('; ')}. ${cause}`,
      steps,
      choice: steps,
    },
  );
  const otherwise = mayBeRestore
    ? unlessRestoring(join)
    : phrase`correct --endpoints if these clusters are meant to be separate. Otherwise ${join}`;
  return { text, fix: haveOneId ? join : otherwise, values: { clusters: groups.length } };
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
    const text = `it is a cluster of its own, with its own data: ${strangers.join(' and ')} of its --initial-cluster ${strangers.length > 1 ? 'are' : 'is'} not in its member list`;
    if (entry !== undefined) {
      const steps = (clearance: Clearance): Fix =>
        phrase`if the other members have the data that you want, ${rejoinHere(clearance, fault, other)}`;
      const choice = (clearance: Clearance): Fix =>
        phrase`${steps(clearance)}. To keep this member's data instead, ${addOthers(clearance, own?.endpoint ?? 'URL')}`;
      return giveUp(facts, fault, { text: `${text}, although their member list includes it`, steps, choice });
    }
    const found = await giveUp(facts, fault, { text, steps: (clearance) => restoreAsOneCluster(clearance, fault) });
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
  const started = haveSameItems(peerUrls(other.members), peerUrls(listed))
    ? 'was started with --initial-cluster-state=new and without data, so it created that cluster'
    : "was started with that cluster's data directory, or without data and with another --initial-cluster";
  const cause = mayBeRestoring(member, other, listed)
    ? `Either ${PARTIAL_RESTORE}, or this member ${started}. On the host of a restored member, the check "node" shows the time of the restore`
    : `It ${hasFormed(other) ? 'was restored without the other members, or it ' : ''}${started}`;
  const names = other.members.map(memberName).toSorted().join(', ');
  return `runs as a member of another cluster (${formatId(other.clusterId)}, with ${names}), and etcd logs "cluster ID mismatch". ${cause}`;
}

/** Lets the operator choose between the examined cluster and the cluster that runs in a member's place. */
function rejoinPlan(found: MemberCondition, facts: Facts, keepOther?: (clearance: Clearance) => Fix) {
  const steps = (clearance: Clearance): Fix => rejoinThere(facts, clearance, found.subject, found);
  const choice = (clearance: Clearance): Fix =>
    phrase`to give up the side of ${memberName(found.subject)}: ${steps(clearance)}${keepOther?.(clearance)}`;
  return { steps, choice };
}

async function inOtherCluster(
  found: MemberCondition & { readonly kind: 'in-other-cluster' },
  facts: Facts,
): Promise<Detection> {
  const { subject, cluster, endpoint = 'URL' } = found;
  const listsUs = cluster.members.some(({ peerURLs }) =>
    facts.members.some((each) => each !== subject && each.peerURLs.some((url) => peerURLs.includes(url))),
  );
  const askThere = phrase`ask it for the steps: ${bare(etcdctl`doctor --only-endpoints=${endpoint}`)}`;
  const keepOther = (clearance: Clearance): Fix =>
    phrase`. To keep that side instead, ${listsUs ? askThere : addOthers(clearance, endpoint)}`;
  const { text, fix } = await giveUp(facts, found, {
    text: otherClusterText(cluster, facts.members, subject),
    ...rejoinPlan(found, facts, keepOther),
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
  const rejoin = await giveUp(facts, found, { text, ...rejoinPlan(found, facts) });
  return { ...rejoin, fix: phrase`${check}. Otherwise ${rejoin.fix}` };
}

const addThere = (clearance: Clearance, other: OtherCluster, url: string): Fix =>
  inTurn(
    ...stepsBeforeAdding(clearance, other, [url]),
    phrase`${stopAndMove(clearance, stop('stop etcd there'))}. Then ${joinStep(wayBack({ entry: undefined, peerUrls: [url], endpoints: endpointsOf(other) }, 'defined'))}`,
  );

async function withoutClients(
  found: SilentCondition & { readonly kind: 'ids-differ' },
  facts: Facts,
): Promise<Detection> {
  const { url, cluster, peer, theirs } = found;
  const listed = theirs.members.find(({ peerURLs }) => peerURLs.includes(url));
  // A member announces its client URLs once it has been part of a quorum.
  if (!theirs.members.some(hasStarted))
    return {
      text: `waits for its peers, but ${memberName(peer)} ${otherClusterText(theirs, cluster.members, peer)}`,
      fix: unlessRestoring(
        orRecover(`start ${memberName(peer)} with its own data directory, or start the other members`),
      ),
    };
  if (listed === undefined)
    return giveUp(facts, found, {
      text: `is not in the member list of the cluster that it tries to join: it has the cluster ID ${formatId(cluster.clusterId)}, and ${memberName(peer)} has ${formatId(theirs.clusterId)}, and etcd logs "cluster ID mismatch"`,
      steps: (clearance) => (hasQuorum(theirs) ? addThere(clearance, theirs, url) : awaitQuorum(theirs)),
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
