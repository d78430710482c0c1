/** Finds the node's member in a member list. */
import type { Member } from '../../../../protocol/wire/index.ts';
import type { Facts } from '../facts.ts';
import type { Subject } from '../subject.ts';
import {
  initialCluster,
  listOf,
  type LocalNode,
  type MemberSettings,
  valueOf,
} from '../../../../host/machine/facts/index.ts';

/** The settings in effect. If the member is running, these are the settings of its process. */
export const currentSettings = ({ process, settings }: LocalNode): MemberSettings => process ?? settings;

/** The node's member as the subject of findings. */
export function localSubject({ members }: Facts, node: LocalNode): Subject {
  return { ID: entryOf(node, members)?.ID, name: valueOf(currentSettings(node), 'name') ?? 'this member' };
}

function entryOf(node: LocalNode, members: readonly Member[]): Member | undefined {
  const stored = node.data?.read();
  const byId = members.find(({ ID }) => stored?.kind === 'member' && ID === stored.memberId);
  return byId ?? claimedEntry(listOf(currentSettings(node), 'initial-advertise-peer-urls'), members);
}

/**
 * Returns the entry of the member list that the settings refer to, regardless of the data directory. Like etcd, it
 * matches only the peer URL, because the successor of a host often has the same name.
 */
export const claimedEntry = (ownUrls: readonly string[], members: readonly Member[]): Member | undefined =>
  members.find(({ peerURLs }) => peerURLs.some((url) => ownUrls.includes(url)));

/** Whether `--initial-cluster` gives a peer URL to another member, and has a different entry for this member. */
export function isOfOtherMember(settings: MemberSettings, url: string): boolean {
  const entries = initialCluster(settings);
  const own = entries.filter(({ name }) => name === valueOf(settings, 'name'));
  return own.length > 0 && !own.some((each) => each.url === url) && entries.some((each) => each.url === url);
}

export interface PeerUrls {
  readonly own: readonly string[];
  readonly others: readonly string[];
}

/**
 * The peer URLs from the cluster's member list. Falls back to the data directory, and then to the member's configured
 * flags.
 */
export function peerUrlsOf({ members }: Facts, node: LocalNode): PeerUrls {
  const settings = currentSettings(node);
  const storedList = members.length === 0 && node.data?.read().kind === 'member' ? node.data.readList() : undefined;
  const listed = storedList?.kind === 'list' ? storedList.members : members;
  const own = entryOf(node, listed)?.peerURLs ?? listOf(settings, 'initial-advertise-peer-urls');
  const all =
    listed.length > 0 ? listed.flatMap(({ peerURLs }) => peerURLs) : initialCluster(settings).map(({ url }) => url);
  return { own, others: all.filter((url) => !own.includes(url)) };
}
