/** Turns a member's way back into fixes, with the steps that have to come first. None of them deletes data. */
import { join } from 'node:path';
import { timeInName } from '../../../base/files/time-in-name.ts';
import { chain } from '../../../base/advice/printed-chain.ts';
import { etcdctl, etcdctlAt, flagWord, printable, type ShellCommand, systemCommand } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { START_FIRST } from '../../../base/advice/recovery-plan.ts';
import {
  distributionOfCommandLine,
  type Returning,
  RUN_AND_START,
  type WayBack,
  wayBack,
} from '../../../ecosystem/distributions/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { memberName as printableName } from '../../cluster/index.ts';
import { answeringStates, type Facts } from '../evidence/facts.ts';
import { type ListAccess } from '../evidence/list-change.ts';
import { awaitsRestore, hasFormed, hasStarted } from '../../history/index.ts';
import type { MemberCondition } from '../evidence/member-conditions.ts';
import { localSubject } from '../evidence/node/identity.ts';
import { localHistory } from '../evidence/node/history.ts';
import type { Absence, LocalProof } from '../evidence/risk.ts';
import { isSameSubject } from '../evidence/subject.ts';
import { initialCluster, listOf, valueOf } from '../../../host/machine/facts/index.ts';
import { endpointsOf, hasQuorum, type OtherCluster, type Situation } from '../evidence/node/situation.ts';
import { haveSameItems, isLocalhost } from '../evidence/urls.ts';
import {
  bare,
  command,
  fallback,
  type Fix,
  inline,
  inTurn,
  listChange,
  onHost,
  orRecover,
  phrase,
  stop,
  variant,
} from '../fix.ts';
import { type Clearance, giveUp } from './give-up.ts';
import { RUN_AGAIN } from './reach.ts';

/**
 * The entries of `--initial-cluster` for some members. etcd compares only the other members' URLs, not their names. So a
 * member that has no name yet, or the name of an earlier member, can be listed under its ID.
 */
const entriesOf = (members: readonly Member[]): string[] =>
  members.flatMap(({ ID, name, peerURLs }, at) => {
    const isOwn = name !== '' && members.findIndex((each) => each.name === name) === at;
    return peerURLs.map((url) => `${isOwn ? name : formatId(ID)}=${url}`);
  });

/** The flags that a newly added member needs to join. etcd refuses any other list with "member count is unequal". */
function joinFlags(members: readonly Member[], { ID }: Member): string {
  const named = members.map((member) => (member.ID === ID ? { ...member, name: member.name || 'NAME' } : member));
  return `--initial-cluster-state=existing ${flagWord('initial-cluster', entriesOf(named).join(','))}`;
}

const removeCommand = ({ ID }: Member, endpoints?: string): ShellCommand =>
  etcdctl`member remove ${formatId(ID)} ${{ endpoints }}`;

export const updateCommand = (_: Clearance, { ID }: Member, urls: string, endpoints?: string): ShellCommand =>
  etcdctl`member update ${formatId(ID)} --peer-urls=${urls} ${{ endpoints }}`;

/**
 * The data directory itself stays, because etcd's user may not be able to create it again.
 * @param stopping the step that stops etcd
 */
export const stopAndMove = (_: Clearance, stopping: Fix, folder = 'its data directory'): Fix =>
  phrase`${stopping} and ${{ kind: 'change', text: `rename the folder "member" in ${folder}`, changes: 'data' }}`;

export const removeIfGone = (_: Clearance, { member, endpoints }: Absence): Fix =>
  phrase`, or remove it if it is gone for good: ${bare(removeCommand(member, endpoints))}`;

/** Describes a member of the member list. @param endpoints see `Returning` */
export const returning = (member: Member, endpoints?: string): Returning => ({
  entry: { id: member.ID, hasStarted: hasStarted(member) },
  name: member.name,
  peerUrls: member.peerURLs,
  endpoints,
});

/** The steps of a way back that follow when etcd has been stopped, and its data has been moved away. */
function joinStep(way: WayBack): Fix {
  if ('command' in way) return phrase`${RUN_AND_START}: ${listChange(way.command)}`;
  return 'steps' in way ? way.steps : 'start etcd';
}

/** Nothing shows from here what is left on the host of a member that is down, so each case stands under its condition. */
export async function waysBack(facts: Facts, proof: Absence) {
  const [other] = await answeringStates(facts);
  const distribution =
    facts.node?.advice.installation?.distribution ??
    (other && distributionOfCommandLine(await facts.commandLine(other)));
  const known = { ...returning(proof.member, proof.endpoints), distribution };
  const way = wayBack(known, 'defined');
  if (way.kind === 'managed')
    return { ifDataLost: '', ifHostNew: phrase`. If its data or its host is lost, ${way.steps}` };
  const steps = (clearance: Clearance): Fix =>
    phrase`. If only its data is lost, ${stopAndMove(clearance, stop('stop etcd there'))}. Then ${joinStep(way)}`;
  const { steps: onNewHost } = wayBack(known, 'new');
  // The steps for both kinds of cluster would push the members off the screen.
  const inShort = phrase`remove the member: ${command(removeCommand(proof.member, proof.endpoints))}; then run ${inline('kubeadm join --control-plane')}, or without kubeadm ${inline('member add')}`;
  return {
    ifDataLost: (await giveUp(facts, proof, { text: '', steps })).fix,
    ifHostNew: phrase`. If its host was installed again, or is gone, ${distribution ? onNewHost : variant(onNewHost, 'screen', inShort)}`,
  };
}

/** etcd ignores all flags beside a configuration file. */
const ANY_PLACE = 'or force-new-cluster: true in its configuration file, if it has one';

/** The way back to a quorum, if a member that counts for it cannot run. */
export function withoutNewMember(members: readonly Member[], facts?: Facts): Fix {
  const [only, ...more] = members.filter((each) => hasStarted(each) && !each.isLearner);
  // A restore also leaves members without names, and their hosts may have the newest data.
  const unnamed = members.filter((each) => !hasStarted(each) && !each.isLearner);
  if (only === undefined || more.length > 0 || unnamed.length > 1) return phrase`see: ${bare(etcdctl`help recovery`)}`;
  const here = facts?.node && isSameSubject(localSubject(facts, facts.node), only) ? facts.node : undefined;
  const { written = '--force-new-cluster', place = ANY_PLACE } =
    here?.advice.locate?.('force-new-cluster', 'true') ?? {};
  const text = `start ${printableName(only)} once with ${written} (${place}), which keeps its data and drops all other members, and then remove that setting`;
  return { kind: 'restart', text };
}

const NO_QUORUM = 'the other members have no quorum, so the member list cannot be changed';

/** @param missing the voters that do not run, as far as they are known */
function regainQuorum(members: readonly Member[], missing: readonly Member[] = []): Fix {
  if (missing.length === 0 || missing.some(hasStarted)) return orRecover(`${NO_QUORUM}: ${START_FIRST}`);
  const urls = missing.flatMap(({ peerURLs }) => peerURLs).join(', ');
  return phrase`${NO_QUORUM}: start the member that was added with the peer URL ${printable(urls)}. If it cannot run there, ${withoutNewMember(members)}`;
}

/** Finds a member that is listed at localhost, where a member with these peer URLs cannot reach it. */
const hiddenFrom = (urls: readonly string[], members: readonly Member[]): Member | undefined =>
  urls.every(isLocalhost) ? undefined : members.find((each) => hasStarted(each) && each.peerURLs.every(isLocalhost));

/** The fix for a member that was added and has not joined. */
export function startOrRemove(facts: Facts, proof: MemberCondition & { readonly kind: 'not-started' }): Fix {
  const [{ members }, { member }] = [facts, proof];
  const start = `start etcd there with an empty data directory and ${joinFlags(members, member)}`;
  // A restore leaves the same entry for a voter that it has not reached, and whose data may be the newest.
  const ifData = phrase`if its host has data, keep it, and run ${inline(etcdctlAt({})`doctor --local`)} there. Otherwise `;
  const unlessData = member.isLearner ? '' : variant(ifData, 'local', 'unless it has data, ');
  if (proof.hasQuorum)
    return phrase`${unlessData}${start}; or remove it: ${bare(removeCommand(member, proof.endpoints))}`;
  const hidden = hiddenFrom(member.peerURLs, members);
  if (hidden !== undefined)
    return phrase`it cannot join from another host, because the member list has ${printableName(hidden)} at localhost, and cannot be changed without a quorum. To regain the quorum, ${withoutNewMember(members, facts)}`;
  return phrase`${unlessData}${start}; it cannot be removed without a quorum. If it cannot run at that peer URL, ${withoutNewMember(members, facts)}`;
}

/**
 * Returns the steps that make a member on another host join again without its current data.
 * @param via the endpoints for the change of the member list
 */
export function rejoinThere(
  { node, members }: Pick<Facts, 'node' | 'members'>,
  clearance: Clearance,
  member: Member,
  access: ListAccess,
  via = access.endpoints,
): Fix {
  if (hasStarted(member) && !access.hasQuorum)
    return orRecover('start it with its own data directory, or start the other members');
  const distribution = node?.advice.installation?.distribution;
  const way = wayBack({ ...returning(member, via), distribution }, 'defined');
  if (way.kind === 'managed') return access.hasQuorum ? onHost(way.steps, 'on its host: ') : regainQuorum(members);
  // Of separate clusters, the operator may keep the cluster in which this member runs.
  const condition =
    access.endpoints === undefined ? '' : `only if you keep the cluster at ${printable(access.endpoints)}: `;
  const clear = phrase`${condition}${stopAndMove(clearance, onHost(stop(), 'on its host, '))}`;
  if (way.kind === 'start-empty') return phrase`${clear}. Then start etcd with ${joinFlags(members, member)}`;
  return phrase`${clear}. Then ${joinStep(way)}`;
}

const silentVoters = ({ members, answering }: OtherCluster, except?: Member): Member[] =>
  members.filter((member) => !member.isLearner && member !== except && !answering.includes(member));

/** The fix for a member that needs a change of a member list which has no quorum. */
const awaitQuorum = (other: OtherCluster, entry?: Member): Fix =>
  regainQuorum(other.members, silentVoters(other, entry));

/**
 * Returns the steps without which another cluster refuses a new member, or loses its quorum by accepting it.
 * @param ownUrls the peer URLs of the new member
 * @param entry the entry that the new member replaces
 */
function stepsBeforeAdding(
  clearance: Clearance,
  other: OtherCluster,
  ownUrls: readonly string[],
  entry?: Member,
): Fix[] {
  const endpoints = endpointsOf(other);
  const isOneHost = ownUrls.length > 0 && ownUrls.every(isLocalhost);
  const corrections = other.answering.flatMap((member) => {
    const isWrong = member.peerURLs.every((url) => !other.urls.includes(url) || (isLocalhost(url) && !isOneHost));
    const url = other.members.length === 1 ? other.urls.find((each) => isOneHost || !isLocalhost(each)) : undefined;
    const update = updateCommand(clearance, member, url ?? 'ITS-PEER-URL', endpoints);
    return isWrong
      ? phrase`correct the peer URL of ${printableName(member)}, which a new member could not reach, with ${inline(update)}`
      : [];
  });
  const absences = silentVoters(other, entry).map(
    (member) =>
      phrase`start ${printableName(member)}, because no member should be added while a voter is missing${fallback(phrase`, or remove it with ${inline(removeCommand(member, endpoints))} if it is gone for good`)}`,
  );
  return [...corrections, ...absences];
}

/** Returns the steps that add the member at a peer URL on another host. */
export function addThere(clearance: Clearance, other: OtherCluster, url: string): Fix {
  if (!hasQuorum(other)) return awaitQuorum(other);
  const way = wayBack({ entry: undefined, peerUrls: [url], endpoints: endpointsOf(other) }, 'defined');
  const join = phrase`${stopAndMove(clearance, stop('stop etcd there'))}. Then ${joinStep(way)}`;
  return inTurn(...stepsBeforeAdding(clearance, other, [url]), join);
}

/**
 * Returns the instructions to change the settings of the node's member, if necessary, and to start the member.
 * @param entry the member's entry in the member list, or undefined if it has not been added yet
 */
export function startJoining(
  { node }: Situation,
  { members }: OtherCluster,
  entry: Member | undefined,
  start: Fix = node.advice.start,
): Fix {
  const { settings, advice } = node;
  const ownUrls = entry?.peerURLs ?? listOf(settings, 'initial-advertise-peer-urls');
  const others = members.filter((member) => member !== entry);
  const hidden = hiddenFrom(ownUrls, others);
  if (hidden !== undefined)
    return phrase`it cannot join while the member list has ${printableName(hidden)} at localhost. On that member's host, run: ${bare(etcdctlAt({})`doctor --local`)}`;
  if (awaitsRestore({ members }, entry))
    return orRecover('restore the same snapshot here as on the other members, which have not had a quorum yet');
  const present = valueOf(settings, 'name') ?? 'NAME';
  const isTaken = (name: string): boolean => others.some((member) => member.name === name);
  let name = present;
  for (let number = 2; isTaken(name); number++) name = `${present}-${number}`;
  const wanted = [...entriesOf(others), ...ownUrls.map((url) => `${name}=${url}`)];
  const given = initialCluster(settings).map((each) => `${each.name}=${each.url}`);
  const changes = {
    ...(name !== present && { name }),
    ...(!haveSameItems(given, wanted) && { 'initial-cluster': wanted.join(',') }),
    ...(valueOf(settings, 'initial-cluster-state') !== 'existing' && { 'initial-cluster-state': 'existing' }),
  };
  return inTurn(advice.change(changes), start);
}

/**
 * Returns the instructions to move the member's data aside, or undefined if it has no data. The data directory itself
 * stays, because it may be a mount point.
 */
function setDataAside({ node, stored, now }: Situation, hasData: boolean): Fix | undefined {
  if (node.data === undefined || (stored?.kind === 'empty' && !hasData && !stored.hasRemains)) return undefined;
  const { path, walDir } = node.data;
  const member = join(path, 'member');
  const isLogApart = walDir !== undefined && stored?.kind !== 'empty' && !walDir.startsWith(`${member}/`);
  const moves = [member, ...(isLogApart ? [walDir] : [])].map((from) =>
    systemCommand('mv', from, `${from}.old-${timeInName(now)}`),
  );
  return inTurn(node.advice.stop, phrase`set its data aside with ${command(chain(...moves), 'data')}`);
}

/** The screen has little room for the steps of a static pod, whose manifest an earlier step has moved away. */
const startAfterStop = ({ node: { settings, advice } }: Situation): Fix =>
  settings.kind === 'pod'
    ? variant(advice.start, 'screen', { kind: 'start', text: 'move the manifest back' })
    : advice.start;

/** Returns the steps that make the node's member join again without its current data. */
function rejoinHere(clearance: Clearance, situation: LocalProof, other: OtherCluster, hasData: boolean): Fix {
  const [{ entry }, { advice, settings }] = [situation, situation.node];
  const ownUrls = listOf(settings, 'initial-advertise-peer-urls');
  const own = { name: valueOf(settings, 'name'), peerUrls: ownUrls, endpoints: endpointsOf(other) };
  const distribution = advice.installation?.distribution;
  const way = wayBack({ entry: entry && returning(entry).entry, ...own, distribution }, 'defined');
  // A distribution's procedure removes the member even if it has never started, so the procedure always needs a quorum.
  if ('steps' in way) return hasQuorum(other) ? way.steps : regainQuorum(other.members);
  // The member list would get a peer URL at which the member cannot listen.
  if (situation.lostPeerUrls.length > 0) return inTurn('correct its address, but do not start etcd yet', RUN_AGAIN);
  const aside = setDataAside(situation, hasData);
  const start = startAfterStop(situation);
  if (!('command' in way)) return inTurn(aside, startJoining(situation, other, entry, aside && start));
  if (!hasQuorum(other)) return awaitQuorum(other, entry);
  const before = stepsBeforeAdding(clearance, other, ownUrls, entry);
  // These steps change the member list, and with it the value that --initial-cluster needs.
  if (before.length > 0) return inTurn(...before, RUN_AGAIN);
  const rest = { ...other, members: other.members.filter((member) => member !== entry) };
  const [change, join] = [command(way.command, 'membership'), startJoining(situation, rest, undefined, start)];
  const onceItWaits = 'once that command has printed the settings of the new member, and while it waits';
  const replace = phrase`run ${change}; then ${variant(onceItWaits, 'screen', 'once it waits')}, ${join}`;
  const steps = way.kind === 'add' ? inTurn(phrase`add it with ${change}`, join) : replace;
  // The two cases of a doubt leave no room for these steps. Without the old data, the next run has no doubt.
  const askAgain = phrase`get the remaining steps with ${command(etcdctl`doctor ${{ endpoints: own.endpoints }}`)}`;
  // A supervisor that starts etcd between these steps would write new data under the wrong member ID.
  return inTurn(aside ?? advice.stop, clearance.hasDoubt ? variant(steps, 'screen', askAgain) : steps);
}

/**
 * The finding for a node whose member has to join again.
 * @param lead the words before the steps
 */
export async function rejoining(
  facts: Facts,
  proof: LocalProof & { other: OtherCluster },
  text: string,
  lead: Fix = '',
) {
  const { other, entry, own } = proof;
  const hasData = own === undefined && (await localHistory(facts)).answer !== 'no-data';
  const found = await giveUp(facts, proof, {
    text,
    lead,
    steps: (clearance) => rejoinHere(clearance, proof, other, hasData),
  });
  // Members that can still be started have to be compared first. So there is nothing to choose yet.
  const canWait = !hasFormed(other) || (!hasQuorum(other) && silentVoters(other, entry).length > 0);
  if (!hasData || !canWait || found.risk === undefined) return { risk: 'none' as const, ...found };
  const keep = phrase`keep its data: the other members have never had a quorum, so this may be the only copy. Find out why they differ: on their hosts, run: ${bare(etcdctlAt({})`doctor --local`)}`;
  return { text, fix: phrase`${lead}${hasFormed(other) ? awaitQuorum(other, entry) : keep}` };
}
