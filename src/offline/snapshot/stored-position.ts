import type { Database } from '../../storage/bbolt/index.ts';
import { decodeUint64, META, META_BUCKET } from '../../storage/schema/index.ts';

/**
 * Returns the Raft term of the last change, or 0 for a database from etcd before 3.5.
 * @throws BboltError
 */
export function raftTerm(database: Database): bigint {
  const bytes = database.bucket(META_BUCKET)?.get(META.term);
  return (bytes && decodeUint64(bytes)) ?? 0n;
}

/** Returns the index of the last log entry that was applied to a database. @throws BboltError */
export function consistentIndex(database: Database): bigint {
  const bytes = database.bucket(META_BUCKET)?.get(META.consistentIndex);
  return (bytes && decodeUint64(bytes)) ?? 0n;
}
