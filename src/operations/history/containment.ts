/**
 * Measures whether a cluster that serves contains the history of a member's files. Equal IDs prove nothing, because a
 * restore and a new start keep them. So the counters and a sample of the keys are compared, with few and small reads.
 */
import { allKeys, equalBytes, type KeyRange, prefixEnd, rawText } from '../../base/index.ts';
import { type Client, ClientError } from '../../client/index.ts';
import { isCompacted } from '../../client/pages/pages.ts';
import { canCountersFollow, type KeyState, type StoredHistory } from '../../offline/snapshot/index.ts';
import {
  type KeyValue,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
} from '../../protocol/wire/index.ts';
import { connectTo, isDenied, type MemberStatus, readStatus, requestFailure } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';

export interface Containment {
  /**
   * - `contains`: the counters can follow the member's counters, and the cluster has the member's last committed writes
   * - `lacks`: a counter, a key or one of these writes contradicts that
   * - `not-contradicted`: the counters and keys fit, but a compaction or damage hides the member's last writes
   */
  readonly answer: 'contains' | 'lacks' | 'not-contradicted';
  /** Set if one side is known to have all writes of the other side, and more. */
  readonly ahead?: 'member' | 'cluster' | undefined;
  /**
   * What the cluster does not show, although that proves no other history:
   * - `some-keys`, `all-keys`: sampled permanent keys are gone, and a compaction hides whether they were deleted or never arrived
   * - `last-entries`: the member's writes above its commit index, which may or may not have been acknowledged
   */
  readonly missing?: 'some-keys' | 'all-keys' | 'last-entries' | undefined;
  /** The member of the cluster that was read. */
  readonly endpoint: string;
  readonly status: MemberStatus;
}

/** A larger value is not fetched. Its key's revisions and version are still compared. */
const MAX_VALUE_BYTES = 64 * 1024;
/** To filter keys by their revisions, etcd reads all values. So that is done only in a database up to this size. */
const SMALL_DATABASE_BYTES = 16n * 2n ** 20n;
const LISTED_FOLDERS = 4;
const LISTED_KEYS = 24n;
const SLASH = 0x2f;
const NEWEST_FIRST = { sort_target: RangeRequest_SortTarget.CREATE, sort_order: RangeRequest_SortOrder.DESCEND };

type Position = NonNullable<StoredHistory['position']>;
type Read = (request: Partial<RangeRequest> & { key: Uint8Array }) => Promise<readonly KeyValue[]>;

/**
 * @param endpoints the client URLs of the cluster's members
 * @throws ClientError if no endpoint serves a linearizable read, or the answer depends on keys that the user may not
 * read; Error if the members contradict each other
 */
export async function measureContainment(
  access: ClusterAccess,
  endpoints: readonly string[],
  history: StoredHistory,
): Promise<Containment> {
  try {
    return await compare(access, endpoints, history);
  } catch (error) {
    const refutation = isRefused(error) ? await refuteByStatus(access, endpoints, history) : undefined;
    if (refutation === undefined) throw error;
    return refutation;
  }
}

const isRefused = (error: unknown): boolean => error instanceof ClientError && isDenied(error);

/** Without a login, etcd 3.3 still tells its counters. Only the leader's status is used, because a follower may lag. */
async function refuteByStatus(
  access: ClusterAccess,
  endpoints: readonly string[],
  { position, commit }: StoredHistory,
): Promise<Containment | undefined> {
  const sources = await answersOf(endpoints, async (endpoint) => ({
    endpoint,
    status: await readStatus(await connectTo(access, endpoint), access.freshBounds()),
  })).catch(() => []);
  const leader = sources.find(({ status }) => status.header?.member_id === status.leader);
  if (leader === undefined) return undefined;
  // While etcd applies an entry, it raises its revision before its index.
  const status = { ...leader.status, raftIndex: leader.status.raftIndex + 1n };
  const mayFollow = position
    ? canFollow(position, commit, status.header?.revision ?? 0n, status)
    : status.raftIndex >= commit;
  return mayFollow ? undefined : { ...leader, answer: 'lacks' };
}

function canFollow(position: Position, commit: bigint, revision: bigint, status: MemberStatus): boolean {
  const { raftIndex: index, raftTerm: term } = status;
  // A compaction that the cluster lacks has removed no key, and etcd does not tell its compacted revision.
  const counters = { revision, index, term, compacted: position.compacted, precision: 'exact' } as const;
  return index >= commit && canCountersFollow(position, counters);
}

async function compare(
  access: ClusterAccess,
  endpoints: readonly string[],
  history: StoredHistory,
): Promise<Containment> {
  const { client, revision, ...source } = await furthestOf(access, endpoints);
  const { position, commit, isWhole, hasOtherData } = history;
  const { raftIndex: index, dbSize } = source.status;
  if (position === undefined) return { ...source, answer: index < commit ? 'lacks' : 'not-contradicted' };
  const read: Read = async (request) => (await client.kv.range(request, access.freshBounds())).kvs;
  const doCountersFit = canFollow(position, commit, revision, source.status);
  const sharedRevision = revision < position.revision ? revision : position.revision;
  const writes = await compareWrites(read, history, sharedRevision, dbSize).catch((error: unknown) => {
    // If the counters already prove the answer, a failed read of keys must not hide it.
    if (doCountersFit || !(error instanceof ClientError)) throw error;
    return 'hidden' as const;
  });
  if (writes !== 'differ' && doCountersFit) {
    const answer = writes === 'shared' && isWhole && !hasOtherData ? 'contains' : 'not-contradicted';
    if (writes === 'some-keys' || writes === 'all-keys') return { ...source, answer, missing: writes };
    return { ...source, answer, missing: (await hasLastEntries(read, history, revision)) ? undefined : 'last-entries' };
  }
  const isKnown = writes === 'shared' && revision !== position.revision;
  const ahead = revision < position.revision ? 'member' : isWhole && !hasOtherData ? 'cluster' : undefined;
  return { ...source, answer: 'lacks', ahead: isKnown ? ahead : undefined };
}

/** Returns the member that is furthest, because etcd 3.3 does not raise the index of its status when it applies a snapshot. */
async function furthestOf(access: ClusterAccess, endpoints: readonly string[]) {
  const revisionAt = async (client: Client): Promise<bigint> =>
    (await client.kv.range({ key: Buffer.from('health'), count_only: true }, access.freshBounds())).header?.revision ??
    0n;
  const serving = await answersOf(endpoints, async (endpoint) => {
    const client = await connectTo(access, endpoint);
    return { endpoint, client, revision: await revisionAt(client) };
  });
  const members = await answersOf(serving, async (member) => {
    // etcd raises its revision before its index. After a second linearizable read, the index includes that revision.
    const later = await revisionAt(member.client);
    // Within one history, a linearizable read returns at least the revision of every earlier read.
    if (serving.some(({ revision }) => revision > later))
      throw new Error('the members of that cluster have different data');
    return { ...member, status: await readStatus(member.client, access.freshBounds()) };
  });
  return members.reduce((furthest, each) => (each.status.raftIndex > furthest.status.raftIndex ? each : furthest));
}

/** Leaves out the members whose requests fail. @throws ClientError if all requests fail */
async function answersOf<Item, Answer>(
  items: readonly Item[],
  ask: (item: Item) => Promise<Answer>,
): Promise<Answer[]> {
  const results = await Promise.all(items.map((item) => ask(item).catch(requestFailure)));
  const answers = results.filter((result): result is Awaited<Answer> => !(result instanceof ClientError));
  if (answers.length === 0) throw results.find(isRefused) ?? results[0];
  return answers;
}

/** Compares the sides at a revision that both have reached. */
async function compareWrites(
  read: Read,
  history: StoredHistory,
  revision: bigint,
  dbSize: bigint,
): Promise<'shared' | 'differ' | 'hidden' | 'some-keys' | 'all-keys'> {
  const sample = history.sampleAt(revision);
  if (sample.length === 0) return revision === 1n ? 'shared' : 'hidden';
  try {
    return (await readSample(read, sample, revision)).every(isEqual) ? 'shared' : 'differ';
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
  const present = await readSample(read, sample, 0n);
  if (present.some((each) => isContradicted(each, revision))) return 'differ';
  const isLatest = history.isWhole && revision === history.position?.revision;
  const isAllGone = hasLostAllKeys(present);
  // That all keys are gone raises a doubt, so a failure of this further read must not hide it.
  const orNone = (error: unknown): KeyValue[] => {
    if (isAllGone && error instanceof ClientError) return [];
    throw error;
  };
  const older = isLatest ? await keysCreatedUntil(read, sample, revision, dbSize).catch(orNone) : [];
  if (older.some((pair) => history.createRevisionOf(pair.key) !== pair.create_revision)) return 'differ';
  if (isAllGone) return 'all-keys';
  return present.some(isGone) ? 'some-keys' : 'hidden';
}

/** Whether the cluster is seen to have the member's writes above its commit index. */
async function hasLastEntries(read: Read, { uncommitted }: StoredHistory, present: bigint): Promise<boolean> {
  if (uncommitted === undefined) return true;
  const { revision, sample } = uncommitted;
  if (present < revision) return false;
  try {
    return (await readSample(read, sample, revision)).every(isEqual);
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
  return !(await readSample(read, sample, 0n)).some((each) => isGone(each) || isContradicted(each, revision));
}

interface Compared extends KeyState {
  /** The key in the cluster. Undefined if it does not exist there. */
  readonly theirs: KeyValue | undefined;
}

const isLarge = (pair: KeyValue | undefined): boolean => (pair?.value.length ?? Infinity) > MAX_VALUE_BYTES;

/** Reads one key at a time, which other clients do not notice. @param revision 0 for the latest revision */
async function readSample(read: Read, sample: readonly KeyState[], revision: bigint): Promise<Compared[]> {
  const compared: Compared[] = [];
  for (const { key, pair } of sample) {
    const [theirs] = await read({ key, revision, keys_only: isLarge(pair), serializable: true });
    compared.push({ key, pair, theirs });
  }
  return compared;
}

function isEqual({ pair, theirs }: Compared): boolean {
  if (pair === undefined || theirs === undefined) return pair === theirs;
  const fields = ['create_revision', 'mod_revision', 'version'] as const;
  if (fields.some((field) => pair[field] !== theirs[field])) return false;
  // From etcd 3.7 on, a read with `keys_only` lacks the lease as well as the value.
  return isLarge(pair) || (pair.lease === theirs.lease && equalBytes(pair.value, theirs.value));
}

/** A key may have been changed, deleted or created again after the revision, but its past up to there is fixed. */
function isContradicted(compared: Compared, revision: bigint): boolean {
  const { pair, theirs } = compared;
  if (theirs === undefined || theirs.create_revision > revision) return false;
  if (theirs.mod_revision <= revision) return !isEqual(compared);
  return pair?.create_revision !== theirs.create_revision || theirs.version <= pair.version;
}

const survives = ({ pair, theirs }: Compared): boolean =>
  theirs !== undefined && pair?.create_revision === theirs.create_revision;

/** A key with a lease is expected to go. A key that was created again shows nothing of its past. */
const isGone = (compared: Compared): boolean => compared.pair?.lease === 0n && !survives(compared);

/** After a compaction, a cluster that was founded anew looks like a cluster in which all keys were deleted. */
const hasLostAllKeys = (compared: readonly Compared[]): boolean => compared.some(isGone) && !compared.some(survives);

/**
 * Returns keys of the cluster that the member must have too, if it has the same history. In a large database, they come
 * from the folders of the member's last writes.
 */
async function keysCreatedUntil(read: Read, sample: readonly KeyState[], revision: bigint, dbSize: bigint) {
  const page = { keys_only: true, serializable: true, limit: LISTED_KEYS };
  const requests =
    dbSize <= SMALL_DATABASE_BYTES
      ? [{ ...allKeys(), ...NEWEST_FIRST, max_create_revision: revision }]
      : foldersOf(sample).slice(-LISTED_FOLDERS);
  const pairs: KeyValue[] = [];
  for (const request of requests) pairs.push(...(await read({ ...request, ...page })));
  return pairs.filter(({ create_revision: created }) => created <= revision);
}

function foldersOf(sample: readonly KeyState[]): KeyRange[] {
  const folders = sample
    .map(({ key }) => key.subarray(0, key.lastIndexOf(SLASH) + 1))
    .filter(({ length }) => length > 1);
  return [
    ...new Map(folders.map((folder) => [rawText(folder), { key: folder, range_end: prefixEnd(folder) }])).values(),
  ];
}
