/**
 * Collects three independent views of the node's member: its own answers, its files, and the other members' answers.
 */
import { isIP } from 'node:net';
import type { ConnectFailure } from '../../../../client/inspect/index.ts';
import type { Member } from '../../../../protocol/wire/index.ts';
import { type AnsweringMember, followsLeader, isAnswering, majorityOf, votersOf } from '../../../cluster/index.ts';
import { filterAsync } from '../../lists.ts';
import { derived, type Facts } from '../facts.ts';
import type { Subject } from '../subject.ts';
import { isLocalhost, withHost } from '../urls.ts';
import { hasFormed } from '../../../history/index.ts';
import { currentSettings, isOfOtherMember, localSubject } from './identity.ts';
import {
  type ClusterList,
  initialCluster,
  listOf,
  type LocalNode,
  type MemberSettings,
  settingOf,
  type StoredData,
  type StoredList,
  type UnreadData,
  withAliases,
} from '../../../../host/machine/facts/index.ts';
import { hostOf, peerUrlsOf } from '../../../../base/etcd/member-urls.ts';
import { rivalsOfFailedUnit } from './ports.ts';

/** The cluster as the other members know it. */
export interface OtherCluster extends ClusterList {
  /** The members of that cluster that have answered. */
  readonly answering: readonly Member[];
  /** The URLs that have answered. */
  readonly urls: readonly string[];
}

export interface Situation {
  readonly subject: Subject;
  readonly node: LocalNode;
  readonly now: Date;
  /** The settings in effect. */
  readonly settings: MemberSettings;
  /** The member's advertised peer URLs, and the names under which a member list has them. */
  readonly peerUrls: readonly string[];
  /** The member's advertised peer URLs at which it should listen too, although the node lacks their address. */
  readonly lostPeerUrls: readonly string[];
  /** The contents of the member's data directory. Undefined if the directory's path is unknown. */
  readonly stored: StoredData | undefined;
  /** The member list in the data directory. It is read only if the member has a log and serves no clients. */
  readonly storedList: StoredList | undefined;
  /** Why the data directory, or the member list in it, cannot be read. */
  readonly unread: UnreadData | undefined;
  /** The member's own answer, if it serves clients. */
  readonly own: (AnsweringMember & { readonly cluster: ClusterList }) | undefined;
  readonly isRunning: boolean;
  /** Whether the member is down, and another process has its ports. Clusters with default settings all have the same IDs. */
  readonly isDisplaced: boolean;
  /** The peer URLs of other members that were asked. */
  readonly asked: readonly string[];
  /**
   * Why URLs in `asked` gave no member list. `locked` means that a TLS server listens, but that the member's peer
   * certificate does not work there.
   */
  readonly failures: ReadonlyMap<string, 'locked' | ConnectFailure>;
  /** Undefined if no other member has answered, or none had to be asked. */
  readonly other: OtherCluster | undefined;
  /** Whether peers have answered, and all list the member without a name. `other` has the list of only one peer. */
  readonly isUnnamedAtAllPeers: boolean;
}

interface PeerReport {
  readonly url: string;
  readonly list: ClusterList;
}

/** What identifies the node's member in a member list. */
interface Self {
  readonly node: LocalNode;
  readonly stored: StoredData | undefined;
  readonly advertised: readonly string[];
}

/** The list has one item with `--local`, and is empty otherwise. */
export const situations = derived(async (facts) => (facts.node ? [await surveyNode(facts, facts.node)] : []));

/** Undefined also if the node cannot be read, which the check `node` reports. */
export const localSituation = async (facts: Facts) => (await situations(facts).catch(() => [])).at(0);

async function surveyNode(facts: Facts, node: LocalNode): Promise<Situation> {
  const { now, clusterId, members } = facts;
  const settings = currentSettings(node);
  const stored = node.data?.read();
  const lostPeerUrls = await lostPeerUrlsOf(settings, node);
  // Whatever answers at such a URL is another member.
  const flagged = listOf(settings, 'initial-advertise-peer-urls').filter(
    (url) => !lostPeerUrls.includes(url) || !isOfOtherMember(settings, url),
  );
  const [states, rivals] = await Promise.all([facts.states(), rivalsOfFailedUnit(facts)]);
  const advertised = await withAliases(node, flagged, [...peerUrlsOf(members), ...initialUrls(settings)]);
  const self = { node, stored, advertised };
  const isDisplaced = rivals.some(({ process }) => !process?.isMember);
  const answering = isDisplaced ? [] : states.filter(isAnswering);
  const cluster = { clusterId, members };
  const ownState = answering.find((state) => isOwn(self, state, cluster));
  const own = ownState && { ...ownState, cluster };
  const list = own === undefined && stored?.kind === 'member' ? node.data?.readList() : undefined;
  const storedList = list?.kind === 'list' ? list : undefined;
  const unread = [stored, list].find((each) => each !== undefined && 'error' in each);
  const known = own?.cluster.members ?? storedList?.members ?? [];
  const ownId = own?.member.ID ?? (stored?.kind === 'member' ? stored.memberId : undefined);
  const ownUrls = [...advertised, ...(known.find(({ ID }) => ID === ownId)?.peerURLs ?? [])];
  const named = [...initialUrls(settings), ...peerUrlsOf(known)];
  // If the member already shares a leader with other members, do not contact the peers in its --initial-cluster,
  // because that flag may be years old.
  const isSettled = own !== undefined && followsLeader(own) && known.length > 1;
  const [{ asked, failures, accounts }, isRunning] = await Promise.all([
    askPeers(node, isSettled ? [] : named, ownUrls),
    own !== undefined || node.process !== undefined || (!isDisplaced && answersAsPeer(self)),
  ]);
  // With --endpoints, the other checks have already queried other members, so reuse their answers.
  const given = own ? [] : answering.map(({ member }) => ({ url: member.peerURLs[0] ?? '', list: cluster }));
  const related = given.filter(({ list }) => rankOf(self, list) > 0 || stored?.kind === 'empty');
  const other = chooseCluster(self, [...accounts.filter((each) => !isFromRemoved(each, known)), ...related]);
  const names = accounts.map(({ list }) => list.members.find(({ ID }) => ID === ownId)?.name);
  const subject = localSubject(facts, node);
  return {
    subject,
    node,
    now,
    settings,
    peerUrls: await withAliases(node, advertised, peerUrlsOf(other?.members)),
    lostPeerUrls,
    stored,
    storedList,
    unread,
    own,
    isRunning,
    isDisplaced,
    asked,
    failures,
    other,
    isUnnamedAtAllPeers: names.length > 0 && names.every((name) => name === ''),
  };
}

const initialUrls = (settings: MemberSettings): string[] => initialCluster(settings).map(({ url }) => url);

function lostPeerUrlsOf(settings: MemberSettings, { network }: LocalNode): Promise<string[]> {
  const listened = listOf(settings, 'listen-peer-urls').map(hostOf);
  return filterAsync(listOf(settings, 'initial-advertise-peer-urls'), async (url) => {
    const host = hostOf(url);
    return isIP(host) !== 0 && listened.includes(host) && (await network?.hasAddress(host)) === false;
  });
}

function isOwn(self: Self, { member, endpoint }: AnsweringMember, cluster: ClusterList): boolean {
  const { node, stored, advertised } = self;
  if (isStranger(self, cluster)) return false;
  if (endpoint === node.clientUrl) return true;
  if (stored?.kind === 'member' && stored.memberId === member.ID && stored.clusterId === cluster.clusterId) return true;
  // On k0s every member advertises the same client URL, but no two members have the same peer URL.
  return member.peerURLs.some((url) => advertised.includes(url));
}

/** Whether the answer comes from an unrelated etcd, which may have taken the ports of the stopped member. */
const isStranger = ({ node, stored }: Self, { clusterId }: ClusterList): boolean =>
  node.isStopped && stored?.kind === 'member' && stored.clusterId !== clusterId;

async function answersAsPeer(self: Self): Promise<boolean> {
  const lists = await Promise.all(self.advertised.map((url) => self.node.askPeer(url)));
  return lists.some((list) => typeof list === 'object' && !isStranger(self, list));
}

/** Asks the given peer URLs, and then any further peer URLs that appear in their answers. */
async function askPeers(node: LocalNode, urls: readonly string[], ownUrls: readonly string[]) {
  const asked = new Set<string>();
  const failures = new Map<string, 'locked' | ConnectFailure>();
  const round = async (wanted: readonly string[]): Promise<PeerReport[]> => {
    const fresh = [...new Set(wanted)].filter((url) => !asked.has(url) && !ownUrls.includes(url));
    for (const url of fresh) asked.add(url);
    const answers = await Promise.all(fresh.map(async (url) => ({ url, list: await node.askPeer(url) })));
    for (const { url, list } of answers) if (typeof list === 'string') failures.set(url, list);
    return answers.flatMap(({ url, list }) => (typeof list === 'object' ? { url, list } : []));
  };
  const first = await round(urls);
  // Do not follow the peer URLs in a list that has a single member. Such a list may use localhost, which from here
  // would lead to this node instead of that member's host.
  const lists = first.map(({ list }) => list.members).filter((members) => members.length > 1);
  const second = await round(peerUrlsOf(lists.flat()));
  return { asked: [...asked], failures, accounts: [...first, ...second] };
}

/** A removed member that still runs lists only the other members. If one is left, that member seems to have answered. */
const isFromRemoved = ({ url, list: { members } }: PeerReport, known: readonly Member[]): boolean =>
  members.length === 1 &&
  members.every(({ ID, peerURLs }) => !peerURLs.includes(url) && known.some((each) => each.ID === ID)) &&
  known.some(({ ID, peerURLs }) => ID !== members[0]?.ID && peerURLs.includes(url));

/** How closely a cluster is related to this member; 0 if nothing relates them. */
function rankOf({ stored, advertised }: Self, { clusterId, members }: ClusterList): number {
  if (stored?.kind === 'member' && stored.clusterId === clusterId)
    return members.some(({ ID }) => ID === stored.memberId) ? 3 : 2;
  return members.some(({ peerURLs }) => peerURLs.some((url) => advertised.includes(url))) ? 1 : 0;
}

/**
 * Picks the answer from the cluster that is most closely related to this member. It is enough if one peer lists this
 * member, because other peers may lag behind.
 */
function chooseCluster(self: Self, accounts: readonly PeerReport[]): OtherCluster | undefined {
  const [best] = accounts.toSorted((a, b) => rankOf(self, b.list) - rankOf(self, a.list));
  if (best === undefined) return undefined;
  const { clusterId, members } = best.list;
  const urls = [...new Set(accounts.flatMap(({ url, list }) => (list.clusterId === clusterId ? url : [])))];
  return otherCluster({ clusterId, members }, urls);
}

/** @param urls the peer URLs that have answered with this cluster's ID */
export function otherCluster({ clusterId, members }: ClusterList, urls: readonly string[]): OtherCluster {
  // The only member of a cluster is the member that has answered, whatever peer URL its list has.
  const isAlone = members.length === 1 && urls.length > 0;
  const answering = members.filter(({ peerURLs }) => isAlone || peerURLs.some((url) => urls.includes(url)));
  return { clusterId, members, answering, urls };
}

/** Whether enough of the other members are running to form a quorum, so that the member list can be changed. */
export const hasQuorum = (other: OtherCluster): boolean =>
  votersOf({ members: other.answering }).length >= majorityOf(votersOf(other).length);

export const canServe = (other: OtherCluster | undefined): boolean =>
  other !== undefined && hasFormed(other) && hasQuorum(other);

/**
 * The value of `--endpoints` that leads to the other members, for a command that must work while this node's member is
 * down.
 */
export function endpointsOf({ answering, urls }: OtherCluster): string {
  const endpoints = answering.flatMap(({ clientURLs, peerURLs }) => {
    const reachedAt = peerURLs.find((url) => urls.includes(url)) ?? urls[0] ?? '';
    if (isLocalhost(reachedAt)) return clientURLs;
    // From here, another host's `localhost` would lead to the etcd of this node.
    const usable = clientURLs.filter((url) => !isLocalhost(url));
    return usable.length > 0 ? usable : clientURLs.map((url) => withHost(url, hostOf(reachedAt)));
  });
  return [...new Set(endpoints)].join(',') || 'URL';
}

/**
 * Whether the member's data exists but is not visible under `--local-root`. That is assumed if the member answers, but
 * neither its log nor its process can be found.
 */
export const isDataHidden = ({ node, stored, isRunning }: Situation): boolean =>
  stored?.kind === 'empty' && isRunning && node.process === undefined;

/** The settings would lead to the entry of another member, so the address has to be corrected first. */
export const hasAddressOfOther = ({ settings, lostPeerUrls }: Situation): boolean =>
  lostPeerUrls.some((url) => isOfOtherMember(settings, url));

/** The only member of the other cluster has answered from another host, which may merely have the same default IDs. */
export const isOtherAlone = ({ other }: Situation): boolean => other?.members.length === 1;

/** Whether the member serves no clients and needs its peers, but none of them answers. */
export const hearsNoPeer = ({ node, own, other, asked, stored, isRunning }: Situation): boolean =>
  own === undefined &&
  other === undefined &&
  asked.length > 0 &&
  (isRunning || (stored?.kind === 'empty' && settingOf(node.settings, 'initial-cluster-state')?.value === 'existing'));
