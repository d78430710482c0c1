/**
 * The evidence without which no fix takes a member's data, or its entry in the member list. The builders of such steps
 * demand one of these types, so a cause has to hand over what its classifier has found.
 */
import type { Member } from '../../../protocol/wire/index.ts';
import type { ClusterGroup } from '../../cluster/index.ts';
import type { HashDifference } from '../evidence/hashes.ts';
import type { MemberCondition } from '../evidence/member-conditions.ts';
import type { MembershipFault } from '../evidence/node/membership.ts';
import type { Situation } from '../evidence/node/situation.ts';
import type { SilentCondition } from '../evidence/silent-cluster.ts';

type Only<Item, Kind> = Item & { readonly kind: Kind };

type OfOtherCluster = 'own-cluster' | 'foreign' | 'founded-anew' | 'founded-differently';
type Unusable = OfOtherCluster | 'removed' | 'not-added' | 'data-lost' | 'reverted' | 'database-gap';
type DatabaseGap = { readonly entry: Member; readonly kind: 'database-gap' };

/** The IDs or the indexes in the member's own files disagree with the other members. */
export type LocalProof = Situation & Only<MembershipFault | DatabaseGap, Unusable>;

/** The member's hash differs from the majority's hash, or one of its own URLs answers with another cluster ID. */
export type RemoteProof =
  | HashDifference
  | Only<MemberCondition, 'in-other-cluster' | 'other-cluster-answers'>
  | Only<SilentCondition, 'ids-differ' | 'never-formed'>;

/** The member does not answer. Only the operator knows what is left on its host, so each step states that condition. */
export type Absence = Only<MemberCondition, 'down' | 'unreachable'>;

/** With `ClusterGroup`s, each side has given its own member list, and the operator chooses the side to keep. */
export type Proof = LocalProof | RemoteProof | Absence | readonly ClusterGroup[];
