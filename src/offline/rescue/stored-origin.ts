/** Reads how a member's store came to be, and whether it has keys. The member may be running. */
import { join } from 'node:path';
import { attempt, type FileSystem } from '../../base/index.ts';
import { type DataDirPaths, segmentFileName } from '../../storage/schema/index.ts';
import { decodeEntry, decodeSnapshotMark, readMemberIds, RecordScanner, RecordType } from '../../storage/wal/index.ts';
import { hasLiveKeys, withDatabase } from '../snapshot/index.ts';
import { decodeLogEntry } from './log/requests.ts';
import { readV2Content } from './upgrade/v2-content.ts';

/**
 * Returns when a member created its store as a founder of a new cluster, which the entries of term 1 show. The time
 * comes from the log, so a copy of the files keeps it. It is `latestMs` at most, and if the log has no request yet.
 * @returns undefined for a member that was restored or has joined. Throws if the beginning of the log is gone.
 */
export function readFoundingTime(files: FileSystem, walDir: string, latestMs: number): Date | undefined {
  const [path, memberId] = [join(walDir, segmentFileName(0n, 0n)), readMemberIds(files, walDir)?.memberId];
  using file = files.open(path, 'read');
  let [isFounder, id] = [false, 0n];
  for (const record of new RecordScanner().scan(file)) {
    if (record.damage !== undefined || id !== 0n) break;
    const position = { path, offset: record.offset };
    // A snapshot before the first request comes from a restore or from a leader.
    if (record.type === RecordType.SNAPSHOT && decodeSnapshotMark(record.data, position).index > 0n) return undefined;
    if (record.type !== RecordType.ENTRY) continue;
    const { term, change, request, v2 } = decodeLogEntry(decodeEntry(record.data, position));
    isFounder ||= term === 1n && change?.nodeId === memberId;
    id = request?.header?.ID || request?.ID || v2?.ID || 0n;
  }
  // A request ID has 8 bits of a counter, and above them the low 40 bits of etcd's start time in milliseconds.
  const earlierMs = id === 0n ? 0 : Number(BigInt.asIntN(40, BigInt(Math.trunc(latestMs)) - (id >> 8n)));
  return isFounder ? new Date(latestMs - Math.max(0, earlierMs)) : undefined;
}

/** The keys of the v2 API count too. Rejects if the database cannot be read. */
export async function hasStoredKeys(files: FileSystem, paths: DataDirPaths): Promise<boolean> {
  if (await withDatabase(files, paths.database, hasLiveKeys)) return true;
  return Boolean(attempt(() => readV2Content(files, paths))?.v2Paths.afterLog.length);
}
