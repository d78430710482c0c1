/** A small summary of a database, so that backups can be compared without keeping them open. */
import { createHash } from 'node:crypto';
import { readFully } from '../../../base/files/read-write.ts';
import type { Database } from '../../../storage/bbolt/index.ts';
import { MEMBERS_BUCKET, MEMBERS_REMOVED_BUCKET } from '../../../storage/schema/index.ts';
import { DIGEST_BYTES, hasDigest } from '../source/digest.ts';
import { type DatabasePosition, positionOf } from './position.ts';
import { keysOf, readClusterVersion } from './small-buckets.ts';

export interface Identity extends DatabasePosition {
  /** A fingerprint that is the same for all copies of a file. */
  readonly fingerprint: string;
  /**
   * Whether the member that made this snapshot never produces two identical snapshots. An identical file must then be a
   * copy of this file.
   */
  readonly isUnique: boolean;
  /** Such as `3.5.0`. Empty if the cluster has not agreed on a version yet. */
  readonly clusterVersion: string;
  /** The IDs of the present and the removed members. A database does not hold the ID of its cluster. */
  readonly memberIds: readonly string[];
}

/** Reads a few pages. @throws SnapshotError, BboltError, FileError */
export function identityOf(database: Database): Identity {
  const counters = positionOf(database);
  const memberIds = [MEMBERS_BUCKET, MEMBERS_REMOVED_BUCKET].flatMap((name) => keysOf(database, name));
  const { file, meta } = database;
  const isSnapshot = hasDigest(file.size());
  // A file without a digest is identified by its meta pages and counters, because every write changes the meta pages.
  const mark = Buffer.alloc(isSnapshot ? DIGEST_BYTES : 2 * meta.pageSize);
  readFully(file, mark, isSnapshot ? file.size() - DIGEST_BYTES : 0);
  const facts = [...Object.values(counters), ...memberIds].join();
  const fingerprint = createHash('sha256').update(mark).update(facts).digest('hex');
  const clusterVersion = readClusterVersion(database) ?? '';
  // etcd 3.5 and later commit a transaction for each snapshot, even if nothing has changed. Older releases and our own
  // server do not.
  const isUnique = isSnapshot && counters.precision === 'exact' && meta.txid > 1n;
  return { ...counters, fingerprint, isUnique, clusterVersion, memberIds };
}
