/**
 * Decides whether a fix could give up the newest data. A majority, a higher term or a missing entry in the member list
 * shows which member differs, but not whose data is newer.
 */
import { ClientError } from '../../../client/index.ts';
import type { ClusterList } from '../../../host/machine/facts/index.ts';
import type { Member } from '../../../protocol/wire/index.ts';
import type { AnsweringMember, ClusterGroup, EndpointView } from '../../cluster/index.ts';
import { answeringStates, type Facts } from './facts.ts';
import { hasFormed } from './list-change.ts';
import type { MemberCondition } from './member-conditions.ts';
import type { MembershipFault } from './node/membership.ts';
import { endpointsOf, type Situation } from './node/situation.ts';
import { isNeverAhead } from './progress.ts';
import type { SilentCondition } from './silent-cluster.ts';

type Only<Item, Kind> = Item & { readonly kind: Kind };

type OfOtherCluster = 'own-cluster' | 'foreign' | 'founded-anew' | 'founded-differently' | 'not-restored';
type Unusable = OfOtherCluster | 'removed' | 'not-added' | 'data-lost' | 'reverted';
type OfEntry = { readonly entry: Member; readonly kind: 'database-gap' | 'listed-elsewhere' };

/** The member's own files disagree with the other members. */
export type LocalProof = Situation & (Only<MembershipFault, Unusable> | OfEntry);

/** The member does not answer. Only the operator knows what is left on its host, so each step states that condition. */
export type Absence = Only<MemberCondition, 'down' | 'unreachable' | 'not-started'>;

/** What a classifier has found, without which no fix takes a member's data or entry. */
export type Proof =
  | LocalProof
  | Absence
  | Only<MemberCondition, 'in-other-cluster' | 'other-cluster-answers'>
  | Only<SilentCondition, 'ids-differ' | 'never-formed'>
  /** The hash of `odd` differs from the majority's hash, which `sound` has. */
  | { readonly kind: 'hashes-differ'; readonly odd: AnsweringMember; readonly sound: AnsweringMember }
  /** Each side has given its own member list, and the operator chooses the side to keep. */
  | { readonly kind: 'separate'; readonly groups: readonly ClusterGroup[] }
  /** The member's entry gets a peer URL on the host at which the member has answered. */
  | { readonly kind: 'answers' };

/** Where a cluster's data can be read: at a member that serves clients, or else in the files of a stopped member. */
export type Side =
  | { readonly endpoint: string; readonly revision?: bigint | undefined; readonly mayHaveV2Keys?: boolean | undefined }
  | { readonly dataDir: string; readonly walDir?: string | undefined };

/** The sides that have to be compared, and the member to be given up, if its data is known to be newer. */
interface Risk {
  readonly sides: readonly Side[] | 'each-host';
  readonly newer?: Member | undefined;
}

/** A member that serves no clients gives no snapshot. */
const STOPPED: Side = { dataDir: 'DATA-DIR' };

const sideOf = async (
  facts: Facts,
  { endpoint, status }: Pick<EndpointView, 'endpoint' | 'status'>,
): Promise<Side> => ({
  endpoint,
  revision: status.header?.revision,
  mayHaveV2Keys: await facts.mayHaveV2Keys?.(endpoint, status.version),
});

/** @param endpoints a list with commas. A snapshot is taken from one member. */
async function sideAt(facts: Facts, endpoints: string = 'URL'): Promise<Side> {
  const [endpoint = 'URL'] = endpoints.split(',');
  const status = endpoint === 'URL' ? undefined : await facts.statusAt?.(endpoint);
  return status === undefined || status instanceof ClientError ? { endpoint } : sideOf(facts, { endpoint, status });
}

/** A new cluster begins at revision 1, and a write through the v2 API does not raise the revision. */
const isBlank = (side: Side): boolean => 'endpoint' in side && side.revision === 1n && !side.mayHaveV2Keys;

/** A cluster that has never had a quorum has data only if it was restored, and a restore leaves its members without names. */
const isUnused = (cluster: ClusterList): boolean => !hasFormed(cluster) && cluster.members.every(({ name }) => name);

/** A member that serves clients has data, even if its files are hidden from us or were deleted. */
export const holdsNoData = ({ own, stored, storedList }: Situation): boolean =>
  (own === undefined && stored?.kind === 'empty') ||
  (stored?.kind === 'member' && stored.restoredAt === undefined && storedList?.isBlank === true);

/** Whether the files of the node's member show that the other members have all of its writes. */
function hasNothingNewer(proof: LocalProof): boolean {
  const { kind, stored, storedList, other } = proof;
  if (kind === 'listed-elsewhere' || holdsNoData(proof)) return true;
  if (stored?.kind !== 'member' || stored.clusterId !== other?.clusterId) return false;
  // --force-new-cluster drops members too, but no such removal reaches their logs.
  if (kind === 'removed') return storedList?.holdsRemoval === true;
  // A restore begins another log under the same IDs.
  return kind === 'database-gap' || (kind === 'reverted' && stored.restoredAt === undefined);
}

async function riskOnNode(facts: Facts, proof: LocalProof): Promise<Risk | undefined> {
  const { own, other, entry, node } = proof;
  if (hasNothingNewer(proof)) return undefined;
  const here = own ? await sideOf(facts, own) : { dataDir: node.data?.path ?? 'DATA-DIR', walDir: node.data?.walDir };
  // --local refuses to save another host that runs alone, because nothing relates that host's cluster to this node.
  if (own !== undefined && other?.members.length === 1) return { sides: 'each-host' };
  // Without an entry, the data of the other hosts is given up too.
  return isBlank(here) && entry ? undefined : { sides: [here, await sideAt(facts, other && endpointsOf(other))] };
}

/** Returns undefined if no data is given up, or if that data is known to be no newer than the data that stays. */
export async function riskOf(facts: Facts, proof: Proof): Promise<Risk | undefined> {
  if ('node' in proof) return riskOnNode(facts, proof);
  if (proof.kind === 'hashes-differ') {
    const { odd, sound } = proof;
    if (await isNeverAhead(facts, odd, sound)) return undefined;
    const isNewer = await isNeverAhead(facts, sound, odd, 1n);
    return { sides: [await sideOf(facts, odd), await sideOf(facts, sound)], newer: isNewer ? odd.member : undefined };
  }
  if (proof.kind === 'separate') {
    const sides = await Promise.all(proof.groups.map(([view]) => sideOf(facts, view)));
    return sides.filter((side) => !isBlank(side)).length < 2 ? undefined : { sides };
  }
  if ((proof.kind === 'ids-differ' || proof.kind === 'in-other-cluster') && isUnused(proof.cluster)) return undefined;
  if (proof.kind === 'ids-differ') return { sides: [STOPPED, await sideAt(facts, endpointsOf(proof.theirs))] };
  // The other steps change only a URL, or stand under the condition that there is no data.
  if (proof.kind !== 'in-other-cluster' && proof.kind !== 'other-cluster-answers') return undefined;
  const [here] = await answeringStates(facts);
  const there = proof.problem === 'other-cluster' ? await sideAt(facts, proof.endpoint) : STOPPED;
  return isBlank(there) ? undefined : { sides: [here ? await sideOf(facts, here) : { endpoint: 'URL' }, there] };
}
