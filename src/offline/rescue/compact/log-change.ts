/**
 * An offline compaction is also written to the log, as the entries that a running member would have committed. Learners
 * need these entries, and so does a database that is rebuilt from the log. Otherwise both would keep the NOSPACE alarm
 * and reject every later write.
 */
import type { FileSystem } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import { type AlarmMember, EntryType, InternalRaftRequest } from '../../../protocol/wire/disk.ts';
import { AlarmRequest_AlarmAction } from '../../../protocol/wire/index.ts';
import {
  findLogStart,
  type Entry,
  type HardState,
  type LogContent,
  LogWriter,
  readLog,
  repairLog,
  type SnapshotMark,
} from '../../../storage/wal/index.ts';
import { max } from '../ranges.ts';

/** The end of a log. */
export interface LogEnd extends LogContent {
  readonly directory: string;
  readonly start: SnapshotMark;
}

export interface LogChange {
  readonly entries: readonly Entry[];
  /**
   * The new Raft hard state, which marks all entries as committed. Otherwise `--force-new-cluster` would discard
   * entries that the new database already includes.
   */
  readonly hardState: HardState;
}

export interface Requests {
  /** The revision to compact at. Undefined if the history is already compacted. */
  readonly compaction: bigint | undefined;
  readonly disarmed: readonly AlarmMember[];
}

export function readLogEnd(files: FileSystem, directory: string): LogEnd {
  const { start } = findLogStart(files, directory);
  return { ...readLog(files, directory, start), directory, start };
}

/** @param applied the last entry applied to the database. After a power failure it can be ahead of the log. */
export function planLogChange(
  { hardState, lastIndex }: LogEnd,
  memberId: bigint,
  applied: { readonly index: bigint; readonly term: bigint },
  { compaction, disarmed }: Requests,
): LogChange {
  const requests = [
    ...(compaction === undefined ? [] : [{ compaction: { revision: compaction, physical: false } }]),
    ...disarmed.map((alarm) => ({ alarm: { ...alarm, action: AlarmRequest_AlarmAction.DEACTIVATE } })),
  ];
  if (requests.length === 0) return { entries: [], hardState: { ...hardState, commit: lastIndex } };
  // Start a new term. A learner may have entries of the last term that never reached this member's disk, and only
  // entries of a newer term overwrite them.
  const term = max(hardState.term, applied.term) + 1n;
  const entries: Entry[] = [];
  const nextIndex = (): bigint => lastIndex + BigInt(entries.length + 1);
  const add = (data: Uint8Array): number => entries.push({ type: EntryType.NORMAL, term, index: nextIndex(), data });
  while (nextIndex() <= applied.index) add(new Uint8Array(0));
  for (const request of requests) {
    const header = { ID: nextIndex(), username: '', auth_revision: 0n };
    add(InternalRaftRequest.encode({ ...InternalRaftRequest.create(), header, ...request }).finish());
  }
  return { entries, hardState: { term, vote: memberId, commit: nextIndex() - 1n } };
}

/** Appends the entries to the last segment and syncs it. @throws OperationError if the log no longer ends at `end` */
export async function changeLog(files: FileSystem, end: LogEnd, { entries, hardState }: LogChange): Promise<void> {
  const { directory, start } = end;
  const now = readLog(files, directory, start);
  // Check that the log still ends at the same position. That proves that no server has started since we read the log,
  // because a server writes to its log as soon as it starts.
  if (now.end.path !== end.end.path || now.end.offset !== end.end.offset)
    throw new OperationError(
      'running',
      `the log in ${directory} changed during the compaction: stop etcd, and run this again`,
    );
  if (entries.length === 0 && hardState.commit === end.hardState.commit) return;
  const repair = now.tornTail && repairLog(files, directory);
  if (repair) {
    using copy = files.open(repair.brokenPath, 'read');
    copy.copyAccess?.(repair.torn.path);
  }
  const { writer } = LogWriter.open(files, directory, start, () => undefined, {
    segmentBytes: Number.MAX_SAFE_INTEGER,
  });
  await using _writer = writer;
  await writer.save(hardState, entries);
}
