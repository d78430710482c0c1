import { clusterId, formatId, memberId } from '../../base/etcd/member-ids.ts';
import type { PeerUrlMap } from '../../base/etcd/peer-urls.ts';
import type { MemberRecord } from '../../storage/schema/index.ts';
import { SnapshotError } from './errors.ts';

export interface Membership {
  readonly clusterId: bigint;
  /** Sorted by id. */
  readonly members: readonly MemberRecord[];
}

/**
 * The .snap file records one event per member, and its event history holds at most 1000 events. Real clusters are much
 * smaller.
 */
const MAX_MEMBERS = 999;

/**
 * Computes the members and the id of a new cluster. The ids depend only on the names, the peer URLs and the cluster
 * token, so members that are restored with the same options form one cluster.
 */
export function initialMembership(peerUrls: PeerUrlMap, clusterToken: string): Membership {
  if (peerUrls.size > MAX_MEMBERS)
    throw new SnapshotError(
      'argument',
      `cannot restore a cluster of ${peerUrls.size} members: the limit is ${MAX_MEMBERS}`,
    );
  const members = [...peerUrls].map(([name, urls]) => {
    const texts = urls.map((url) => url.text);
    return { id: memberId(texts, clusterToken), name, peerUrls: texts, clientUrls: [], isLearner: false };
  });
  members.sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const [i, member] of members.entries()) {
    if (member.id === 0n) throw new SnapshotError('argument', 'cannot use 0 as member id');
    if (member.id === members[i + 1]?.id) {
      throw new SnapshotError('argument', `member exists with identical ID ${formatId(member.id)}`);
    }
  }
  return { clusterId: clusterId(members.map(({ id }) => id)), members };
}
