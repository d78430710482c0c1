/** Says what the Raft index and term in a database mean. Read them only through this file. */
import type { Database } from '../../storage/bbolt/index.ts';
import {
  type BucketName,
  CLUSTER,
  CLUSTER_BUCKET,
  decodeUint64,
  META,
  META_BUCKET,
} from '../../storage/schema/index.ts';

export interface StoredPosition {
  /** The database has all entries up to this index. Unless `precision` is `exact`, it may have later entries too. */
  readonly index: bigint;
  /** The term of the entry at `index`, or 0 if it is unknown. */
  readonly term: bigint;
  /**
   * - `exact`: `index` is the last entry that was applied, as in etcd 3.5 and later
   * - `lower-bound`: older releases store the index only with a change of keys. The entries that follow may have
   *   changed leases, users, roles, alarms and members in this database.
   * - `unknown`: either, as in a cluster that has members of both kinds
   */
  readonly precision: 'exact' | 'lower-bound' | 'unknown';
}

/** The term that a restore stores. A member of etcd 3.5 or later replaces it as soon as its cluster has a leader. */
const RESTORED_TERM = 1n;

/**
 * A stored term does not prove the release. Only etcd 3.5 and later update the term, but older releases keep a term
 * that a restore, an offline compaction or a downgrade has left. So the cluster version has to confirm it.
 */
export function readPosition(get: (bucket: BucketName, key: string) => Uint8Array | undefined): StoredPosition {
  const numberOf = (key: string): bigint => decodeUint64(get(META_BUCKET, key) ?? new Uint8Array(0)) ?? 0n;
  const [index, term] = [numberOf(META.consistentIndex), numberOf(META.term)];
  const isOldCluster = /^3\.[0-4]\./.test(Buffer.from(get(CLUSTER_BUCKET, CLUSTER.version) ?? []).toString());
  if (term > 0n && !isOldCluster) return { index, term, precision: 'exact' };
  return { index, term: 0n, precision: term > RESTORED_TERM ? 'unknown' : 'lower-bound' };
}

/** @throws BboltError */
export const storedPosition = (database: Database): StoredPosition =>
  readPosition((bucket, key) => database.bucket(bucket)?.get(key));
