/** What the member list of a cluster shows about a member's files. Unlike the keys, that list needs no login. */
import { formatId } from '../../base/etcd/member-ids.ts';
import type { ClusterList, StoredData, StoredList } from '../../host/machine/facts/index.ts';
import type { Member } from '../../protocol/wire/index.ts';

interface Views {
  readonly stored: StoredData | undefined;
  readonly storedList: StoredList | undefined;
  /** The cluster as the other members know it. */
  readonly other: ClusterList | undefined;
  /** The entry of their list that the member's settings refer to. */
  readonly entry?: Member | undefined;
}

export interface Standing {
  /** The cluster lists the member as it knew it, has removed it, or has added it again under a new ID. */
  readonly isKnown: boolean;
  /** The member's entry has a new ID, and has never started. */
  readonly isAddedAgain: boolean;
  /** The files have served, but the cluster lists their ID as never started. So it was restored or founded anew. */
  readonly isForgotten: boolean;
  /** Whether the cluster has ever had a quorum, and so may have writes. */
  readonly hasFormed: boolean;
  /** Set if the cluster no longer lists the ID. A removal needs a quorum, which has all acknowledged writes. */
  readonly departure: 'removed' | 'maybe-dropped' | undefined;
  /** The files list no other member, so they may have writes that were never sent to another member. */
  readonly hasRunAlone: boolean;
  /** The files have removed a member that the cluster lists, as after `--force-new-cluster`. */
  readonly hasRemovedListed: boolean;
  /** The files were restored from a snapshot, and no leader has reached them since. */
  readonly isUnusedRestore: boolean;
}

/** A member that was added has no client URL until it has started. */
export const hasStarted = ({ clientURLs }: Member): boolean => clientURLs.length > 0;

/** Whether any member has ever been part of a quorum. Otherwise the cluster has accepted no write. */
export const hasFormed = ({ members }: { readonly members: readonly Member[] }): boolean => members.some(hasStarted);

/**
 * Whether a restore has made the member's entry, and the restored members have had no quorum since. Such a cluster has no
 * version yet, so etcd refuses to join it. A member that was added also lacks a name, but adding it took a quorum.
 */
export const awaitsRestore = (cluster: { readonly members: readonly Member[] }, entry: Member | undefined): boolean =>
  entry?.name === '' && !hasFormed(cluster);

export function standingOf({ stored, storedList, other, entry }: Views): Standing {
  const files = stored?.kind === 'member' ? stored : undefined;
  const { members = [], lastIndex = 0n, removedIds = [] } = storedList ?? {};
  const listedWith = (id: bigint | undefined) => other?.members.find(({ ID }) => ID === id);
  const [own, listed] = [members.find(({ ID }) => ID === files?.memberId), listedWith(files?.memberId)];
  // A restore writes one entry for each member, and its database may still have the client URLs from the snapshot.
  const isUnusedRestore = files?.restoredAt !== undefined && lastIndex <= members.length;
  const hasServed = own !== undefined && hasStarted(own) && !isUnusedRestore;
  const isEntryStarted = entry !== undefined && hasStarted(entry);
  // A founding member has its name from the beginning. Only a restore brings back an ID that was removed.
  const isAddedAgain = entry?.name === '' && entry.ID !== files?.memberId && !removedIds.includes(formatId(entry.ID));
  // `--force-new-cluster` keeps a single member, and a member that comes back gets a new ID. So two old IDs rule it out.
  const departure = members.filter(({ ID }) => listedWith(ID)).length < 2 ? 'maybe-dropped' : 'removed';
  // A restore by etcd 3.3 keeps the removed IDs, although it may bring such an ID back.
  const isRemoved = ({ ID }: Member): boolean =>
    removedIds.includes(formatId(ID)) && !members.some((each) => each.ID === ID);
  return {
    isKnown: files
      ? files.clusterId === other?.clusterId && (entry === undefined || isEntryStarted || isAddedAgain)
      : isEntryStarted,
    isAddedAgain,
    isForgotten: hasServed && listed !== undefined && !hasStarted(listed),
    hasFormed: other !== undefined && hasFormed(other),
    departure: files && listed === undefined ? departure : undefined,
    hasRunAlone: own !== undefined && members.length === 1,
    hasRemovedListed: other?.members.some(isRemoved) === true,
    isUnusedRestore,
  };
}
