import type { LogSink } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { type ConfChangeV1, decodeConfChange, encodeConfChange, type Entry, NO_BYTES } from '../../raft/index.ts';
import type { LogStore } from '../consensus/log-store.ts';
import { decodeMemberRecord, encodeMemberRecord, encodePromotion } from '../../../storage/schema/index.ts';
import type { State } from '../state.ts';

/** The fallback peer URL for a member that is missing from its own member list. Every member needs a peer URL. */
const DEFAULT_PEER_URL = 'http://localhost:2380';

/**
 * Creates a one-member cluster from a member's data when the other members are permanently lost (etcd's
 * --force-new-cluster). It discards the log entries that are not known to be committed. It then appends entries that
 * remove all other members, and marks them as committed. The member must not be running.
 */
export async function forceNewCluster(logStore: LogStore, state: State, log: LogSink): Promise<void> {
  const { storage } = logStore;
  const { hardState } = storage.initialState();
  const { memberId: self, clusterId } = state;
  // The stored commit index may be out of date, but every applied entry was committed.
  const commit = state.applied.index > hardState.commit ? state.applied.index : hardState.commit;
  const changes = removalsOfOthers(membersAt(commit, logStore, state), self);
  const entries = changes.map((change, i): Entry => {
    return { ...encodeConfChange(change), term: hardState.term, index: commit + 1n + BigInt(i) };
  });
  const last = commit + BigInt(entries.length);
  if (entries.length > 0) {
    await logStore.append({ snapshot: undefined, entries, hardState: { ...hardState, commit: last } });
  }
  const fields = {
    'cluster-id': formatId(clusterId),
    'local-member-id': formatId(self),
    'wal-commit-index': hardState.commit,
    'commit-index': last,
  };
  log({ level: 'info', message: 'forcing restart member', fields });
}

/** Whether each member is a learner, by id. */
type Learners = ReadonlyMap<bigint, boolean>;

/** Returns the members after all entries up to `commit` are applied. */
function membersAt(commit: bigint, { storage }: LogStore, { roster, applied }: State): Learners {
  const members = new Map(roster.members.map(({ id, isLearner }) => [id, isLearner]));
  if (commit <= applied.index) return members;
  const entries = storage.entries(applied.index + 1n, commit + 1n, Number.POSITIVE_INFINITY);
  if (entries === 'compacted' || entries === 'unavailable') {
    throw new Error(`the WAL lacks the entries after the database's index ${applied.index}`);
  }
  for (const entry of entries) {
    const change = decodeConfChange(entry);
    if (change === undefined || !('nodeId' in change)) continue;
    const { type, nodeId, context } = change;
    if (type === 'ConfChangeRemoveNode') members.delete(nodeId);
    else if (type === 'ConfChangeAddLearnerNode') members.set(nodeId, true);
    else if (type === 'ConfChangeAddNode')
      members.set(nodeId, context.length > 0 && decodeMemberRecord(context).isLearner);
  }
  return members;
}

/**
 * Returns the changes that leave this member as the only member. They add or promote this member before they remove the
 * others, so that the cluster always has a voter.
 */
function removalsOfOthers(members: Learners, self: bigint): ConfChangeV1[] {
  const changes: ConfChangeV1[] = [];
  const isLearner = members.get(self);
  if (isLearner !== false) {
    const record = { id: self, name: '', peerUrls: [DEFAULT_PEER_URL], clientUrls: [], isLearner: false };
    const context = isLearner === true ? encodePromotion(self) : encodeMemberRecord(record);
    changes.push({ id: 0n, type: 'ConfChangeAddNode', nodeId: self, context });
  }
  const others = [...members.keys()].filter((id) => id !== self).toSorted((a, b) => (a < b ? -1 : 1));
  for (const nodeId of others) changes.push({ id: 0n, type: 'ConfChangeRemoveNode', nodeId, context: NO_BYTES });
  return changes;
}
