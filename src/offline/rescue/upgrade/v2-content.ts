import { attempt, type FileSystem } from '../../../base/index.ts';
import type { StoreRequest } from '../../../protocol/wire/disk.ts';
import {
  applyMemberChange,
  customPathsOf,
  emptyRoster,
  isStoreRequest,
  rosterOf,
} from '../../../server/member/offline.ts';
import {
  type DataDirPaths,
  dataDirPaths,
  type MemberRecord,
  parseSegmentFileName,
} from '../../../storage/schema/index.ts';
import { findLogStart, readEntries, readRulesOf, CURRENT_RULES } from '../../../storage/wal/index.ts';
import type { StoredState } from '../../../ecosystem/upgrade/index.ts';
import { readClusterVersion, readDatabase } from '../../snapshot/index.ts';
import { decodeLogEntry } from '../log/requests.ts';
import { max } from '../ranges.ts';
import { rulesReleaseOf } from '../../../base/etcd/releases.ts';

export interface V2Content extends Pick<StoredState, 'v2Paths' | 'v2Methods' | 'v2MemberRequests'> {
  readonly metadata: Uint8Array | undefined;
  /** The members as of the last committed entry. Empty if the files do not record them, as with etcd 3.7 and later. */
  readonly members: readonly MemberRecord[];
  /** The ids of the members that are removed by entries after the index `applied`. */
  readonly pendingRemovals: readonly bigint[];
  readonly votersInSnapshot: readonly bigint[];
  /** The index of the last entry of the log, or of the snapshot if no entry follows it. */
  readonly lastIndex: bigint;
}

interface DatabaseFacts {
  readonly index?: bigint | undefined;
  readonly clusterVersion?: string | undefined;
}

/** Returns undefined if the database is missing, cannot be read, or has no cluster version yet. */
export const storedClusterVersion = (files: FileSystem, { database }: DataDirPaths): string | undefined =>
  attempt(() => readDatabase(files, database, readClusterVersion));

/** Finds where a member's release starts reading its log. No damaged record is passed over. */
export function findMemberLogStart(
  files: FileSystem,
  { snapDir, walDir }: Pick<DataDirPaths, 'snapDir' | 'walDir'>,
  clusterVersion: string | undefined,
) {
  const { needsSnapFile } = readRulesOf(rulesReleaseOf(clusterVersion));
  return findLogStart(files, walDir, { snapDir, rules: { ...CURRENT_RULES, needsSnapFile } });
}

/**
 * Reads the v2 store as etcd does when it starts: the last snapshot, and the log after it. Unlike `readV2Store`, it
 * accepts no damage. The member may be running.
 * @param database its index is needed because a running member may not have written its commit index yet
 * @throws WalError, FileError, TextError
 */
export function readV2Content(
  files: FileSystem,
  { snapDir, walDir }: DataDirPaths,
  database: DatabaseFacts = {},
): V2Content {
  const { index: applied = 0n, clusterVersion } = database;
  const { start, snapshot } = findMemberLogStart(files, { snapDir, walDir }, clusterVersion);
  const data = snapshot?.data ?? new Uint8Array();
  const { entries, hardState, metadata, lastLiveIndex } = readEntries(files, walDir, start, (raw) => {
    const entry = decodeLogEntry(raw);
    const isMemberRequest = entry.request !== undefined && isStoreRequest(raw.data);
    return isMemberRequest || entry.kind === 'v2' || entry.change ? { ...entry, isMemberRequest } : undefined;
  });
  const roster = rosterOf(data) ?? emptyRoster();
  const votersInSnapshot = roster.voters.map(({ id }) => id);
  const inSnapshot = customPathsOf(data);
  const paths = new Set(inSnapshot);
  for (const { index, change, v2 } of entries) {
    if (change && index <= max(hardState.commit, applied)) applyMemberChange(roster, change);
    if (v2) applyToPaths(paths, v2);
  }
  return {
    metadata,
    // The changes in the log are the whole list only if they follow a stored list, or the start of the cluster.
    members: start.index === 0n || data.length > 0 ? roster.members : [],
    pendingRemovals: entries.flatMap(({ index, change }) =>
      index > applied && change?.type === 'ConfChangeRemoveNode' ? change.nodeId : [],
    ),
    votersInSnapshot,
    lastIndex: max(lastLiveIndex, start.index),
    v2Paths: { inSnapshot, afterLog: [...paths].sort() },
    v2Methods: [...new Set(entries.filter(({ kind }) => kind === 'v2').map(({ v2 }) => v2?.Method ?? 'unknown'))],
    v2MemberRequests: entries.filter(({ isMemberRequest }) => isMemberRequest).length,
  };
}

/**
 * Applies a v2 request to the set of existing paths. As in the v2 store, a directory remains when its last key is
 * deleted. A request's conditions and TTL are ignored, because the member's next Raft snapshot will show their effect.
 */
function applyToPaths(paths: Set<string>, { Method, Path = '' }: StoreRequest): void {
  const top = /^\/(?:1|2\/[^/]+)\/[^/_][^/]*/.exec(Path)?.[0];
  if (top === undefined) return;
  if (Method === 'PUT' || Method === 'POST') paths.add(top);
  else if (Method === 'DELETE' && Path === top) paths.delete(top);
}

/**
 * Finds the v2 content that `etcdutl check v2store` reports. Returns undefined if the WAL directory has no segments.
 * @throws as `readV2Content`
 */
export function findCustomV2Content(
  files: FileSystem,
  dataDir: string,
  walDir: string | undefined,
): { readonly inSnapshot: boolean; readonly inLog: boolean } | undefined {
  const paths = dataDirPaths(dataDir, walDir);
  if (!files.list(paths.walDir).some((name) => parseSegmentFileName(name))) return undefined;
  const { v2Paths, v2Methods } = readV2Content(files, paths, { clusterVersion: storedClusterVersion(files, paths) });
  return { inSnapshot: v2Paths.inSnapshot.length > 0, inLog: v2Methods.length > 0 };
}
