/**
 * Decides whether one database is a later state of another. The IDs cannot tell: a cluster that is restored or wiped
 * keeps its cluster ID and reuses revisions. So these functions check properties that hold as long as a cluster is
 * neither restored nor wiped.
 */
import type { KeyValue } from '../../../protocol/wire/index.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import { AUTH, decodeUint64, encodeRevisionKey, KEY_BUCKET, RevisionKey } from '../../../storage/schema/index.ts';
import { revisionBounds } from '../verify/revision-bounds.ts';
import { readCompactions } from './compactions.ts';
import { liveKeys } from './live-keys.ts';
import { type DatabasePosition, positionOf } from './position.ts';
import { keysOf } from './small-buckets.ts';

const RECORDS_PER_SAMPLE = 64;
const MAX_COMPARED_KEYS = 1000;

/**
 * Whether the counters, the users and roles, and a sample of the records allow `newer` to be a later state of `older`.
 * Reads few pages.
 */
export function canFollow(older: Database, newer: Database): boolean {
  const [before, after] = [positionOf(older), positionOf(newer)];
  if (!canCountersFollow(before, after) || !canAuthFollow(older, newer)) return false;
  // Unless the index has grown, only the auth revision can show a lost permission or password.
  if (after.index <= before.index && authRevisionOf(newer) < authRevisionOf(older)) return false;
  // If `newer` has not finished a compaction, it may still have records that `older` has already removed.
  const isCompacting = (readCompactions(newer).finished ?? -1n) < before.compacted;
  return sharesRecords(
    older,
    newer,
    before.revision,
    (record) => record.main <= before.compacted && (record.isTombstone || isCompacting),
  );
}

/**
 * Whether the counters allow `newer` to be a later state of `older`. The revision alone would miss a restore, which
 * keeps the revision but starts a new log. So the Raft term and index are compared too.
 */
export function canCountersFollow(older: DatabasePosition, newer: DatabasePosition): boolean {
  const revisions = newer.revision - older.revision;
  if (revisions < 0n || newer.compacted < older.compacted) return false;
  // In an idle cluster of mixed versions, a member older than etcd 3.5 has a lower index than the other members.
  if (revisions === 0n && older.precision === 'unknown' && newer.precision === 'lower-bound') return true;
  if (newer.precision === 'exact' && newer.term < older.term) return false;
  // Every revision needs its own log entry.
  return newer.index - older.index >= revisions;
}

/**
 * Whether the auth revision has grown enough to explain the users and roles that `newer` lacks. Before etcd 3.5, the index
 * may not show that they were ever added. If nothing is lacking, the auth revisions are not compared, because they can
 * differ between the members of etcd 3.3.
 */
function canAuthFollow(older: Database, newer: Database): boolean {
  const deleted = namesOnlyIn(older, newer);
  return deleted === 0 || authRevisionOf(newer) - authRevisionOf(older) >= deleted + namesOnlyIn(newer, older);
}

const namesOnlyIn = (one: Database, other: Database): number =>
  ['authUsers', 'authRoles'].flatMap((bucket) => {
    const names = new Set(keysOf(other, bucket));
    return keysOf(one, bucket).filter((name) => !names.has(name));
  }).length;

const authRevisionOf = (database: Database): bigint =>
  decodeUint64(database.bucket('auth')?.get(AUTH.revision) ?? new Uint8Array(0)) ?? 0n;

/**
 * Checks on samples that `older` has every record that `newer` has up to revision `last`. That holds within one
 * cluster, because records never change. Databases that have diverged differ in their latest records, so the samples
 * are densest just before `last`.
 */
function sharesRecords(
  older: Database,
  newer: Database,
  last: bigint,
  mayLack: (record: RevisionKey) => boolean,
): boolean {
  const before = older.bucket(KEY_BUCKET)?.cursor();
  const after = newer.bucket(KEY_BUCKET)?.cursor();
  if (!before || !after) return false;
  const record = new RevisionKey();
  for (let span = 1n; span < 2n * last; span *= 2n) {
    let isValid = after.seek(encodeRevisionKey(span > last ? 0n : last - span + 1n, 0, false));
    for (let count = 0; isValid && count < RECORDS_PER_SAMPLE; count++, isValid = after.next()) {
      record.read(after.key, 0, after.key.length);
      if (record.main > last) break;
      if (!(before.find(after.key) ? before.value.equals(after.value) : mayLack(record))) return false;
    }
  }
  return true;
}

/**
 * How a newer database relates to an older database.
 * - `same`: it can be a later state, and at least one key of the older database still exists
 * - `possible`: it can be a later state, but the older database has no permanent key to confirm that
 * - `other`: it is not a later state, or all keys were deleted. After a compaction, these two cases look alike.
 */
export type Lineage = 'same' | 'possible' | 'other';

/** Like `canFollow`, and compares the keys as well. Reads both databases completely. */
export async function lineage(older: Database, newer: Database, signal?: AbortSignal): Promise<Lineage> {
  if (!canFollow(older, newer)) return 'other';
  const { revision } = revisionBounds(older, 0n);
  const survivors = new Map<string, bigint>();
  for await (const live of liveKeys(newer, { signal })) {
    const { create_revision: createRevision } = live.peek();
    if (createRevision <= revision) survivors.set(live.key.toString('latin1'), createRevision);
    if (survivors.size === MAX_COMPARED_KEYS) break;
  }
  let unmatched = survivors.size;
  for await (const live of liveKeys(older, { signal })) {
    const { create_revision: createRevision, lease } = live.peek();
    if (survivors.size === 0 && lease === 0n) return 'other';
    if (survivors.get(live.key.toString('latin1')) === createRevision && --unmatched === 0) return 'same';
  }
  return unmatched === 0 ? 'possible' : 'other';
}

/** A key at some revision. */
export interface KeyState {
  readonly key: Uint8Array;
  /** Undefined if the key's last change was its deletion. */
  readonly pair: KeyValue | undefined;
}

/** The committed history in a member's database and log, for a comparison with a cluster. */
export interface StoredHistory extends Disposable {
  /** The last state that can be read. Undefined if the files have neither a database nor the whole log. */
  readonly position: DatabasePosition | undefined;
  /** The highest index that the log shows to be committed. A killed leader's later entries may never have been. */
  readonly commit: bigint;
  /** The writes above the commit index, and the revision after them. etcd logs that index only with the next entry. */
  readonly uncommitted?: { readonly revision: bigint; readonly sample: readonly KeyState[] } | undefined;
  readonly keyCount: number;
  /** Whether `position` has all committed writes that the files hold, and no damage makes any of them doubtful. */
  readonly isWhole: boolean;
  /** Whether the member has data that no sample shows: keys of the v2 API, or users and no keys. */
  readonly hasOtherData: boolean;
  /** Why etcd would not start safely on these files, in the words of `inspect`. */
  readonly damage: string | undefined;
  /** Returns some permanent keys of all ages, and then the keys of the last writes up to a revision. */
  sampleAt(revision: bigint): KeyState[];
  /** Undefined if the key does not exist at `position`. */
  createRevisionOf(key: Uint8Array): bigint | undefined;
}
