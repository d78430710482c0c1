/** Decides why a member does not join, by comparing its data directory, its configured flags and the member list. */
import type { Member } from '../../../../protocol/wire/index.ts';
import { awaitsRestore, hasStarted, standingOf } from '../../../history/index.ts';
import { classified, type Facts } from '../facts.ts';
import { histories } from '../histories.ts';
import { haveSameItems, isLocalhost } from '../urls.ts';
import { localHistory } from './history.ts';
import { claimedEntry } from './identity.ts';
import {
  initialCluster,
  isComplete,
  isSet,
  listOf,
  type MemberSettings,
  resolvedUrl,
  type StoredMember,
  valueOf,
} from '../../../../host/machine/facts/index.ts';
import {
  hasAddressOfOther,
  isDataHidden,
  isOtherAlone,
  type OtherCluster,
  type Situation,
  situations,
} from './situation.ts';
import { leadsHere } from './addresses.ts';
import { hostOf, isWildcard } from '../../../../base/etcd/member-urls.ts';

/** `entry` is the entry of the other members' list that the member's settings refer to. */
interface Compared {
  readonly other: OtherCluster;
  readonly entry: Member | undefined;
}

type Listed = Compared & { readonly entry: Member };

export type MembershipFault =
  /** The member runs, but its open files are no longer in its data directory. */
  | { readonly kind: 'data-gone' }
  | { readonly kind: 'log-gap'; readonly files: readonly string[] }
  | { readonly kind: 'data-replaced'; readonly stored: StoredMember; readonly own: NonNullable<Situation['own']> }
  /** The member has formed a cluster by itself, without the other members from its `--initial-cluster`. */
  | ({ readonly kind: 'own-cluster'; readonly strangers: readonly string[] } & Compared)
  | { readonly kind: 'removed'; readonly stored: StoredMember; readonly entry: Member | undefined }
  /** The data directory belongs to another cluster than the other members. */
  | ({ readonly kind: 'foreign' | 'founded-differently' | 'founded-anew'; readonly stored: StoredMember } & Compared)
  /** The other members were restored under their old IDs, so the member's log belongs to another history. */
  | ({ readonly kind: 'not-restored' } & Listed)
  | ({ readonly kind: 'data-lost' } & Listed)
  /** The member's log ends before an entry that the member has acknowledged to the leader. */
  | ({ readonly kind: 'reverted'; readonly lastIndex: bigint; readonly acknowledged: bigint } & Listed)
  | ({ readonly kind: 'not-added' | 'would-found-anew' } & Compared)
  | ({ readonly kind: 'list-differs' } & ListDifferences & Compared)
  /** etcd takes all entries of `--initial-cluster` with one name for one member. */
  | ({ readonly kind: 'name-twice'; readonly name: string } & Compared)
  | ({ readonly kind: 'own-entry-differs' } & OwnEntry);

export interface OwnEntry {
  readonly name: string;
  /** The URLs that `--initial-cluster` has for the member's name. */
  readonly ownUrls: readonly string[];
  /** The setting whose peer URL a third source confirms. Undefined if nothing decides between the two. */
  readonly confirmed: 'initial-cluster' | 'initial-advertise-peer-urls' | undefined;
}

export const membershipFaults = classified(situations, classify);

async function classify(situation: Situation, facts: Facts): Promise<MembershipFault[]> {
  const { own, stored } = situation;
  if (hasAddressOfOther(situation)) return [];
  if (own !== undefined) return [...replacedData(situation, own), ...ownCluster(situation, own)];
  if (stored?.kind === 'empty') return isDataHidden(situation) ? [] : withoutData(situation, facts);
  return stored?.kind === 'member' ? withData(situation, stored, facts) : [];
}

export function replacedData({ node, stored }: Situation, own: NonNullable<Situation['own']>): MembershipFault[] {
  if (stored?.kind === 'empty' && node.process !== undefined) return [{ kind: 'data-gone' }];
  if (stored?.kind !== 'member') return [];
  const isOwn = stored.memberId === own.member.ID && stored.clusterId === own.cluster.clusterId;
  if (!isOwn) return [{ kind: 'data-replaced', stored, own }];
  const files = node.data?.missingLogFiles?.() ?? [];
  return files.length > 0 ? [{ kind: 'log-gap', files }] : [];
}

function ownCluster({ other, peerUrls }: Situation, { cluster }: NonNullable<Situation['own']>): MembershipFault[] {
  const listed = cluster.members.flatMap(({ peerURLs }) => peerURLs);
  const strangers = other?.urls.filter((url) => !listed.includes(url)) ?? [];
  if (other === undefined || strangers.length === 0 || cluster.members.length > 1) return [];
  const entry = other.members.length > 1 ? claimedEntry(peerUrls, other.members) : undefined;
  return [{ kind: 'own-cluster', strangers, other, entry }];
}

async function withData(situation: Situation, stored: StoredMember, facts: Facts): Promise<MembershipFault[]> {
  const { other, storedList: list, peerUrls, isRunning } = situation;
  if (other === undefined) return list?.isRemoved ? [{ kind: 'removed', stored, entry: undefined }] : [];
  const entry = claimedEntry(peerUrls, other.members);
  if (other.clusterId !== stored.clusterId) {
    if (!list?.isBlank || stored.restoredAt !== undefined) return [{ kind: 'foreign', stored, other, entry }];
    const isFounder = entry !== undefined && entry.name !== '' && !hasStarted(entry);
    return [{ kind: isFounder ? 'founded-differently' : 'founded-anew', stored, other, entry }];
  }
  const listed = other.members.find(({ ID }) => ID === stored.memberId);
  if (listed === undefined || list?.isRemoved) return [{ kind: 'removed', stored, entry }];
  if (isOtherAlone(situation)) return [];
  // If its data directory was wiped, etcd derives its old ID again and writes a new log. It then panics when the leader
  // refers to lost entries.
  if (list?.isBlank && hasStarted(listed) && !isRunning) return [{ kind: 'data-lost', other, entry: listed }];
  // A restore also forgets the names, which a cluster that was founded anew takes from --initial-cluster.
  // A peer that lags lacks the name too. The quorum may depend on a running member, so then all peers have to agree.
  if (standingOf(situation).isForgotten && listed.name === '' && (!isRunning || situation.isUnnamedAtAllPeers))
    return [{ kind: 'not-restored', other, entry: listed }];
  // A running member may have acknowledged more entries since its log was read.
  const lastIndex = isRunning ? undefined : list?.lastIndex;
  if (lastIndex === undefined) return [];
  const urls = other.answering.flatMap(({ clientURLs }) => clientURLs.slice(0, 1));
  const indexes = await Promise.all(urls.map((url) => facts.acknowledged(url, listed.ID)));
  // A new leader does not know what the member has acknowledged, but etcd's last error still says so.
  const [{ stopped } = {}] = await histories(facts).catch(() => []);
  const logged = stopped?.logged?.events.find(({ rule }) => rule === 'entries-lost')?.details.index;
  const acknowledged = [...indexes, BigInt(logged ?? 0)].find((index) => index !== undefined && index > lastIndex);
  return acknowledged === undefined ? [] : [{ kind: 'reverted', lastIndex, acknowledged, other, entry: listed }];
}

/**
 * Checks a member that has no write-ahead log. etcd then starts from its `--initial-*` flags, and compares them with
 * the member list of the other members.
 */
async function withoutData(situation: Situation, facts: Facts): Promise<MembershipFault[]> {
  const { other, node } = situation;
  if (other === undefined) return ownEntry(situation);
  const entry = claimedEntry(situation.peerUrls, other.members);
  if (entry === undefined) return [{ kind: 'not-added', other, entry }];
  // etcd would join with a database that has lost its log, and skip as many entries as that database has applied.
  if (hasStarted(entry) || awaitsRestore(other, entry) || (await localHistory(facts)).answer !== 'no-data')
    return [{ kind: 'data-lost', other, entry }];
  // Only a member that was added later has no name in the member list. A founding member has its name from the
  // beginning, and may correctly start late with `--initial-cluster-state=new`.
  if (entry.name === '' && valueOf(node.settings, 'initial-cluster-state') === 'new')
    return [{ kind: 'would-found-anew', other, entry }];
  const given = initialCluster(node.settings);
  const isNamed = (name: string) => (member: Member) =>
    given.some((each) => each.name === name && member.peerURLs.includes(each.url));
  const twice = given.find(({ name }) => other.members.filter(isNamed(name)).length > 1);
  if (twice !== undefined && entry.name === '') return [{ kind: 'name-twice', name: twice.name, other, entry }];
  const differences = await listDifferences(situation, other);
  return differences ? [{ kind: 'list-differs', ...differences, other, entry }] : ownEntry(situation);
}

interface ListDifferences {
  readonly lacking: readonly { readonly name: string; readonly url: string }[];
  readonly extra: readonly string[];
}

/**
 * Compares `--initial-cluster` with the member list, after resolving hosts as etcd does. Returns undefined if they are
 * equal or the flag is unknown.
 */
async function listDifferences({ node }: Situation, { members }: OtherCluster): Promise<ListDifferences | undefined> {
  const given = initialCluster(node.settings).map(({ url }) => url);
  if (given.length === 0 && (!isComplete(node.settings) || hasDiscovery(node.settings))) return undefined;
  const resolved = (url: string): Promise<string> => resolvedUrl(node, url);
  const listed = members.flatMap(({ name, peerURLs }) => peerURLs.map((url) => ({ name, url })));
  const givenKeys = await Promise.all(given.map(resolved));
  const listedKeys = await Promise.all(listed.map(({ url }) => resolved(url)));
  const lacking = listed.filter((_, at) => !givenKeys.includes(listedKeys[at] ?? ''));
  const extra = given.filter((_, at) => !listedKeys.includes(givenKeys[at] ?? ''));
  return lacking.length + extra.length === 0 ? undefined : { lacking, extra };
}

const hasDiscovery = (member: MemberSettings): boolean =>
  member.settings.some(
    ({ flag }) => (flag.startsWith('discovery') || flag === 'initial-cluster') && isSet(member, flag),
  );

/**
 * Checks the member's own entry in `--initial-cluster`. etcd refuses to start if the flag lacks the member's name. It
 * also refuses to start a new cluster if the entry's URLs differ from the member's advertised peer URLs.
 */
async function ownEntry(situation: Situation): Promise<MembershipFault[]> {
  const { settings } = situation.node;
  const entries = initialCluster(settings);
  const name = valueOf(settings, 'name');
  const advertised = listOf(settings, 'initial-advertise-peer-urls');
  if (situation.isRunning || entries.length === 0 || name === undefined || advertised.length === 0) return [];
  const ownUrls = entries.flatMap((each) => (each.name === name ? each.url : []));
  const isNew = valueOf(settings, 'initial-cluster-state') === 'new';
  const resolved = (urls: readonly string[]) => Promise.all(urls.map((url) => resolvedUrl(situation.node, url)));
  const isRight = ownUrls.length > 0 && (!isNew || haveSameItems(await resolved(ownUrls), await resolved(advertised)));
  return isRight
    ? []
    : [{ kind: 'own-entry-differs', name, ownUrls, confirmed: await confirmedSetting(situation, ownUrls, advertised) }];
}

/** The other members' list decides first, and then the addresses at which the member is told to listen. */
async function confirmedSetting(
  { node: { settings, network }, other }: Situation,
  ownUrls: readonly string[],
  advertised: readonly string[],
): Promise<OwnEntry['confirmed']> {
  const listened = isSet(settings, 'listen-peer-urls') ? listOf(settings, 'listen-peer-urls') : [];
  const isOneHost = initialCluster(settings).every(({ url }) => isLocalhost(url));
  const isListed = (url: string): boolean => other?.members.some(({ peerURLs }) => peerURLs.includes(url)) === true;
  const isConfirmed = async (url: string): Promise<boolean> => {
    if (hostOf(url) === '' || isWildcard(hostOf(url)) || (isLocalhost(url) && !isOneHost)) return false;
    // If the member list has both URLs, it does not tell which of them is this member's.
    if (ownUrls.every(isListed) !== advertised.every(isListed) && ownUrls.length > 0) return isListed(url);
    return network === undefined ? listened.includes(url) : (await leadsHere(url, listened, network)) === true;
  };
  const [isListRight, isAdvertisedRight] = await Promise.all(
    [ownUrls, advertised].map(
      async (urls) => urls.length > 0 && (await Promise.all(urls.map(isConfirmed))).every(Boolean),
    ),
  );
  if (isListRight === isAdvertisedRight) return undefined;
  return isListRight ? 'initial-cluster' : 'initial-advertise-peer-urls';
}
