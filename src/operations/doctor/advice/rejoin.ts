/** The fixes that bring a member into the cluster of the other members. None of them deletes data. */
import { join } from 'node:path';
import { etcdctl, flagWord, systemCommand, timeInName } from '../../../base/index.ts';
import { formatId } from '../../../base/member-ids.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import { memberName as printableName } from '../../cluster/index.ts';
import type { Facts } from '../evidence/facts.ts';
import { hasStarted } from '../evidence/node/identity.ts';
import { initialCluster, listOf, valueOf } from '../../../node/facts/index.ts';
import { endpointsOf, hasQuorum, type OtherCluster, type Situation } from '../evidence/node/situation.ts';
import { haveSameItems } from '../evidence/urls.ts';
import { inTurn } from './restart.ts';

/**
 * The entries of `--initial-cluster` for some members. etcd compares only the other members' URLs, not their names. So a
 * member that has not started, and has no name yet, can be listed under its ID.
 */
const entriesOf = (members: readonly Member[]): string[] =>
  members.flatMap(({ ID, name, peerURLs }) => peerURLs.map((url) => `${name || formatId(ID)}=${url}`));

/** The flags that a newly added member needs to join. etcd refuses any other list with "member count is unequal". */
function joinFlags(members: readonly Member[], { ID }: Member): string {
  const named = members.map((member) => (member.ID === ID ? { ...member, name: member.name || 'NAME' } : member));
  return `--initial-cluster-state=existing ${flagWord('initial-cluster', entriesOf(named).join(','))}`;
}

export const replaceCommand = ({ ID, peerURLs }: Member): string =>
  etcdctl`member replace ${formatId(ID)} --peer-urls=${peerURLs.join(',')}`;

const regainQuorum = (): string =>
  `the other members have no quorum, so the member list cannot be changed: start those that are down, or else see \`${etcdctl`help recovery`}\``;

/** The fix for a member that was added and has not joined. */
export function startOrRemove({ members }: Facts, member: Member, canChangeList: boolean): string {
  const start = `start etcd there with an empty data directory and ${joinFlags(members, member)}`;
  if (canChangeList) return `${start}; or remove it: ${etcdctl`member remove ${formatId(member.ID)}`}`;
  const [only, ...more] = members.filter((each) => hasStarted(each) && !each.isLearner);
  const otherwise =
    only !== undefined && more.length === 0
      ? `start ${printableName(only)} once with --force-new-cluster, which keeps its data and drops all other members`
      : `see: ${etcdctl`help recovery`}`;
  return `${start}; it cannot be removed without a quorum. If it cannot run at that peer URL, ${otherwise}`;
}

/**
 * Returns the steps that make a member on another host join again without its current data. A member that has run
 * before must be replaced, because it cannot come back under its old ID without its log.
 */
export function rejoinThere({ node }: Facts, members: readonly Member[], member: Member, mayReplace: boolean): string {
  if (hasStarted(member) && !mayReplace)
    return `start it with its own data directory, or start the other members. If the quorum is still missing: ${etcdctl`help recovery`}`;
  if (node?.advice.rejoin !== undefined) return mayReplace ? `on its host: ${node.advice.rejoin}` : regainQuorum();
  const clear = 'on its host, stop etcd and move its data directory away';
  if (!hasStarted(member)) return `${clear}. Then start etcd with ${joinFlags(members, member)}`;
  return `${clear}. Then run this command, and start etcd with the settings that it prints: ${replaceCommand(member)}`;
}

/**
 * Returns the instructions to change the settings of the node's member, if necessary, and to start the member.
 * @param entry the member's entry in the member list, or undefined if it has not been added yet
 */
export function startJoining({ node }: Situation, { members }: OtherCluster, entry: Member | undefined): string {
  const { settings, advice } = node;
  const ownUrls = entry?.peerURLs ?? listOf(settings, 'initial-advertise-peer-urls');
  const wanted = [
    ...entriesOf(members.filter((member) => member !== entry)),
    ...ownUrls.map((url) => `${valueOf(settings, 'name') ?? 'NAME'}=${url}`),
  ];
  const given = initialCluster(settings).map((each) => `${each.name}=${each.url}`);
  const changes = {
    ...(!haveSameItems(given, wanted) && { 'initial-cluster': wanted.join(',') }),
    ...(valueOf(settings, 'initial-cluster-state') !== 'existing' && { 'initial-cluster-state': 'existing' }),
  };
  return inTurn(advice.change(changes), advice.start);
}

/**
 * Returns the instructions to move the member's data aside, or undefined if it has no data. The data directory itself
 * stays, because it may be a mount point.
 */
function setDataAside({ node, stored, now }: Situation): string | undefined {
  if (node.data === undefined || stored?.kind === 'empty') return undefined;
  const { path, walDir } = node.data;
  const moves = [join(path, 'member'), ...(walDir === undefined ? [] : [walDir])].map((from) =>
    systemCommand('mv', from, `${from}.old-${timeInName(now)}`),
  );
  return inTurn(node.advice.stop, `set its data aside with \`${moves.join(' && ')}\``);
}

/**
 * Returns the steps that make the node's member join again without its current data.
 * @param entry the entry of the member list that has the member's peer URL
 */
export function rejoinHere(situation: Situation, other: OtherCluster, entry: Member | undefined): string {
  const { advice, settings } = situation.node;
  // A distribution's procedure removes the member even if it has never started, so the procedure always needs a quorum.
  if (advice.rejoin !== undefined) return hasQuorum(other) ? advice.rejoin : regainQuorum();
  const aside = setDataAside(situation);
  if (entry !== undefined && !hasStarted(entry)) return inTurn(aside, startJoining(situation, other, entry));
  if (!hasQuorum(other)) return regainQuorum();
  const peerUrls = listOf(settings, 'initial-advertise-peer-urls').join(',') || 'URL';
  const endpoints = endpointsOf(other);
  if (entry === undefined) {
    const add = etcdctl`member add ${valueOf(settings, 'name') ?? 'NAME'} --peer-urls=${peerUrls} --endpoints=${endpoints}`;
    return inTurn(aside, `add it with \`${add}\``, startJoining(situation, other, undefined));
  }
  const replace = etcdctl`member replace ${formatId(entry.ID)} --peer-urls=${peerUrls} --endpoints=${endpoints}`;
  const rest = { ...other, members: other.members.filter((member) => member !== entry) };
  return inTurn(
    aside,
    `run \`${replace}\``,
    `once that command has printed the settings of the new member, and while it waits, ${startJoining(situation, rest, undefined)}`,
  );
}
