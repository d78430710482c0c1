/**
 * Reads which member and cluster a data directory belongs to. It takes no lock and reads no keys, so the member may be
 * running.
 */
import { dirname, join } from 'node:path';
import { attempt, type FileSystem } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { AlarmType, type Member } from '../../protocol/wire/index.ts';
import { toInfo } from '../../server/member/offline.ts';
import { type DataDirPaths, isSnapFileName } from '../../storage/schema/index.ts';
import { beginsWithRestore, logExists, type MemberIds, readMemberIds } from '../../storage/wal/index.ts';
import { readAlarmTypes, readDatabase } from '../snapshot/index.ts';
import { max } from './ranges.ts';
import { readBuckets } from './upgrade/stored-state.ts';
import { readV2Content } from './upgrade/v2-content.ts';

/** The first leader of a cluster has term 2, so only `snapshot restore` writes a .snap file of term 1. */
const RESTORED_TERM = '0000000000000001-';

/**
 * Reads the member and cluster ids from the start of the log.
 * @returns undefined if there is no log. `restoreFile` has the time of a restore, if etcd has not yet purged the
 * signs of that restore.
 * @throws Error if the files are damaged or cannot be read
 */
export function readStoredIdentity(
  files: FileSystem,
  { walDir, snapDir }: DataDirPaths,
): (MemberIds & { readonly restoreFile: string | undefined }) | undefined {
  if (!logExists(files, walDir)) return undefined;
  const ids = readMemberIds(files, walDir);
  if (ids === undefined) throw new Error(`the log in ${walDir} does not name its member`);
  const names = files.stat(snapDir) ? files.list(snapDir).filter(isSnapFileName) : [];
  // etcdutl 3.8 writes no .snap file. The folder `member` stays as the restore has left it.
  if (names.length === 0 && attempt(() => beginsWithRestore(files, walDir)))
    return { ...ids, restoreFile: dirname(snapDir) };
  const name = names.find((each) => each.startsWith(RESTORED_TERM));
  return { ...ids, restoreFile: name && join(snapDir, name) };
}

interface StoredMembers {
  readonly members: readonly Member[];
  readonly isRemoved: boolean;
  readonly holdsRemoval: boolean;
  readonly removedIds: readonly string[];
  /** Whether the member's log and database have only the cluster's bootstrap entries. */
  readonly isBlank: boolean;
  readonly lastIndex: bigint;
}

/** Reads the member list as etcd does when it starts. @throws Error if the files are damaged or cannot be read */
export function readStoredMembers(files: FileSystem, paths: DataDirPaths, memberId: bigint): StoredMembers {
  // The database may be missing or empty. etcd then rebuilds it from the log if it can.
  const hasDatabase = Boolean(files.stat(paths.database)?.size);
  const {
    records = [],
    index = 0n,
    removedIds = [],
    clusterVersion,
  } = hasDatabase ? readBuckets(files, paths.database) : {};
  const logged = readV2Content(files, paths, { index, clusterVersion });
  // Take names and client URLs from the database. The membership changes in the log lack them, because a member
  // publishes them separately when it starts.
  const members = (logged.members.length > 0 ? logged.members : records).map((member) => {
    const { name = member.name, clientUrls = member.clientUrls } = records.find(({ id }) => id === member.id) ?? {};
    return { ...member, name, clientUrls };
  });
  const own = members.find(({ id }) => id === memberId);
  const holdsRemoval = removedIds.includes(formatId(memberId)) || logged.pendingRemovals.includes(memberId);
  return {
    members: members.map(toInfo),
    isRemoved: own === undefined && holdsRemoval,
    holdsRemoval,
    removedIds,
    lastIndex: logged.lastIndex,
    // The database alone does not show this, because etcd commits it later than the log.
    isBlank: hasDatabase && max(index, logged.lastIndex) <= BigInt(members.length) && !own?.clientUrls.length,
  };
}

/** Returns the names of the alarms in the database. @throws Error if the database is damaged or cannot be read */
export function readStoredAlarms(files: FileSystem, paths: DataDirPaths): string[] {
  const raised = readDatabase(files, paths.database, readAlarmTypes);
  return (['NOSPACE', 'CORRUPT'] as const).filter((name) => raised.includes(AlarmType[name]));
}
