import { encodeUint64, type LogSink, maxInt64 } from '../../../base/index.ts';
import type { Database, WriteBucket } from '../../../storage/bbolt/index.ts';
import { SnapshotError } from '../errors.ts';
import type { BootstrapPoint } from './bootstrap-log.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import type { Membership } from '../membership.ts';
import {
  CLUSTER_BUCKET,
  encodeMemberRecord,
  encodeRevisionKey,
  KEY_BUCKET,
  MEMBERS_BUCKET,
  MEMBERS_REMOVED_BUCKET,
  META,
  META_BUCKET,
  RevisionKey,
} from '../../../storage/schema/index.ts';

/** Deletes the members and the removed members of the old cluster. */
export function trimMembers(root: WriteBucket, log: LogSink): void {
  log({ level: 'info', message: 'Trimming membership information from the backend...', fields: {} });
  for (const name of [MEMBERS_BUCKET, MEMBERS_REMOVED_BUCKET]) {
    if (root.bucket(name)) root.deleteBucket(name);
    root.createBucket(name);
  }
}

/** Adds the members of the new cluster to the database. */
export function addMembers(root: WriteBucket, membership: Membership, log: LogSink): void {
  root.bucketOrCreate(CLUSTER_BUCKET);
  const members = root.bucketOrCreate(MEMBERS_BUCKET);
  for (const member of membership.members) {
    members.put(formatId(member.id), encodeMemberRecord(member));
    const fields = {
      'cluster-id': formatId(membership.clusterId),
      'local-member-id': '0',
      'added-peer-id': formatId(member.id),
      'added-peer-peer-urls': member.peerUrls,
      'added-peer-is-learner': false,
    };
    log({ level: 'info', message: 'added member', fields });
  }
}

/**
 * Stores the index and term in the new log that the database corresponds to. Only a restore ever lowers these two
 * numbers.
 */
export function setConsistentIndex(root: WriteBucket, { index, term }: BootstrapPoint): void {
  const meta = root.bucketOrCreate(META_BUCKET);
  meta.put(META.consistentIndex, encodeUint64(index));
  meta.put(META.term, encodeUint64(term));
}

/**
 * Returns the revision of the last record in a database, or 0 if it has none. After a compacted deletion, the database's
 * own revision is higher. But Go's restore raises this number, and all members have to get the same result.
 */
export function latestRevision(database: Database, path: string): bigint {
  const keys = database.bucket(KEY_BUCKET)?.cursor();
  if (!keys?.last()) return 0n;
  const revision = new RevisionKey();
  if (revision.read(keys.key, 0, keys.key.length) !== undefined)
    throw new SnapshotError('invalid', `${path}: bucket "key" holds a key that is not a revision`);
  return revision.main;
}

/**
 * Increases the latest revision and marks everything up to it as compacted. Clients that continue a watch or read from
 * a revision before the restore then get an error and start again.
 */
export function bumpRevision(root: WriteBucket, latest: bigint, amount: bigint, log: LogSink): void {
  const revision = latest + amount;
  if (revision > maxInt64) {
    throw new SnapshotError('argument', `--bump-revision ${amount} is too large: the latest revision is ${latest}`);
  }
  const fields = { 'latest-revision': latest, 'bump-amount': amount, 'new-latest-revision': revision };
  log({ level: 'info', message: 'bumping latest revision', fields });
  root.bucketOrCreate(KEY_BUCKET).put(encodeRevisionKey(revision, 0, false), new Uint8Array(0));
  log({ level: 'info', message: 'marking revision compacted', fields: { revision } });
  root.bucketOrCreate(META_BUCKET).put(META.scheduledCompaction, encodeRevisionKey(revision, 0, false));
}
