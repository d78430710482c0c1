import { FileError, type FileSystem, isError, TextError } from '../../../base/index.ts';
import { formatId } from '../../../base/etcd/member-ids.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { BboltError, Database } from '../../../storage/bbolt/index.ts';
import { AUTH, MEMBERS_REMOVED_BUCKET, type MemberRecord } from '../../../storage/schema/index.ts';
import { decodeMemberIds, WalError } from '../../../storage/wal/index.ts';
import type { StoredState, Unread } from '../../../ecosystem/upgrade/index.ts';
import { keysOf, readClusterVersion, readMembers, storedPosition } from '../../snapshot/index.ts';
import { findDataDir } from '../paths.ts';
import { readV2Content } from './v2-content.ts';

const MAX_ATTEMPTS = 20;

/**
 * Reads the stored state that matters for an upgrade. It takes no lock and reads no keys, so the member may be running.
 */
export function readStoredState(files: FileSystem, dataDir: string, walDir: string | undefined): StoredState | Unread {
  try {
    const paths = findDataDir(files, dataDir, walDir);
    // Read the database before the log, so that the log includes every membership change that the database has.
    const { records, index, clusterVersion, isAuthEnabled } = readBuckets(files, paths.database);
    const { metadata, members, pendingRemovals, votersInSnapshot, ...v2 } = readV2Content(files, paths, {
      index,
      clusterVersion,
    });
    const { memberId, clusterId } = (metadata && decodeMemberIds(metadata, paths.walDir)) ?? {};
    const current = members.length > 0 ? members : records;
    const find = (id: bigint): MemberRecord | undefined => current.find((member) => member.id === id);
    const learners = records.filter(({ isLearner }) => isLearner);
    return {
      ...v2,
      memberId,
      clusterId,
      clusterVersion,
      isAuthEnabled,
      size: current.length,
      clientUrl: records.find(({ id }) => id === memberId)?.clientUrls[0],
      formerMembers: records.filter(({ id }) => !find(id) && !pendingRemovals.includes(id)).map(describe),
      staleLearners: learners.filter(({ id }) => find(id)?.isLearner === false).map(describe),
      learnersAtStart: learners.filter(({ id }) => !votersInSnapshot.includes(id)).length,
    };
  } catch (error) {
    const isExpected = [FileError, WalError, BboltError, TextError, OperationError].some(
      (kind) => error instanceof kind,
    );
    if (!isExpected || !isError(error)) throw error;
    return { error: error.message + (error instanceof FileError && error.code === 'EACCES' ? '; run as root' : '') };
  }
}

const describe = ({ id, name }: MemberRecord): string => (name === '' ? formatId(id) : `${formatId(id)} (${name})`);

/** A running member reuses pages, so a result is valid only if no commit happened during the read. */
export function readBuckets(files: FileSystem, path: string) {
  using file = files.open(path, 'read');
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const database = new Database(file);
    const isCurrent = (): boolean => new Database(file).meta.txid === database.meta.txid;
    try {
      const buckets = {
        records: readMembers(database),
        index: storedPosition(database).index,
        clusterVersion: readClusterVersion(database),
        removedIds: keysOf(database, MEMBERS_REMOVED_BUCKET),
        isAuthEnabled: database.bucket('auth')?.get(AUTH.enabled)?.[0] === 1,
      };
      if (isCurrent()) return buckets;
    } catch (error) {
      if (isCurrent()) throw error;
    }
  }
  throw new FileError('read', path, 'EAGAIN', 'the database changes too often to be read consistently');
}
