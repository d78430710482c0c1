/** Computes the database and the log entries that result from a compaction. Writes nothing. */
import { encodeUint64 } from '../../../base/index.ts';
import { AlarmMember } from '../../../protocol/wire/disk.ts';
import { AlarmType } from '../../../protocol/wire/index.ts';
import { decodeMeta } from '../../../storage/bbolt/index.ts';
import { type DataDirPaths, META } from '../../../storage/schema/index.ts';
import { CURRENT_RULES } from '../../../storage/wal/index.ts';
import type { Buckets } from '../database/buckets.ts';
import { readRemains } from '../database/remains.ts';
import { SurvivingLog } from '../log/surviving-log.ts';
import { readV2Store } from '../log/v2-store.ts';
import { max, min } from '../ranges.ts';
import { compactHistory, type PlannedDatabase, planDatabase, type Spool } from '../salvage/output.ts';
import { replay } from '../salvage/replay.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { refuseDamage, refuseOtherVoters, refuseUncertain } from './checks.ts';
import { type LogChange, type LogEnd, planLogChange, readLogEnd } from './log-change.ts';

/** The numbers of a plan that the result of the compaction reports. */
export interface PlanCounts {
  readonly memberId: bigint;
  /** The current revision, which is also the compaction revision. */
  readonly revision: bigint;
  /** The number of log entries that had not yet been applied to the old database. */
  readonly appliedEntries: number;
  /** The superseded and deleted versions of keys. */
  readonly removedRecords: number;
  readonly disarmedAlarms: number;
}

export interface Plan extends PlannedDatabase, PlanCounts {
  readonly logEnd: LogEnd;
  readonly logChange: LogChange;
  /** The bytes of all keys and values before the compaction, including those that were only in the log. */
  readonly historyBytes: number;
  /** The size of the new database in bytes. */
  readonly size: number;
}

/**
 * Holds the records that the log replay writes in memory instead of in a file, because the disk may be full and a dry
 * run must write nothing. The size is acceptable, because etcd keeps the same log entries in memory.
 */
export class MemorySpool implements Spool {
  readonly #records: Uint8Array[] = [];

  append(bytes: Uint8Array): number {
    return this.#records.push(bytes) - 1;
  }

  read(position: number, into: Buffer, offset: number): void {
    into.set(this.#records[position] ?? [], offset);
  }
}

/** @throws OperationError if the member must not be compacted */
export function* planCompaction(work: Workspace, paths: DataDirPaths): Steps<Plan> {
  const log = yield* SurvivingLog.read(work, paths.walDir);
  const database = yield* readRemains(work, paths.database, { log, snapDir: paths.snapDir });
  const { index } = database.buckets;
  const committed = max(log.commit, min(index, log.lastIndex));
  const v2 = yield* readV2Store(work, log, paths.snapDir, committed);
  const member = { work, paths, log, database, v2, rules: CURRENT_RULES };
  yield* refuseDamage(member);
  refuseOtherVoters(member, committed);
  const logEnd = readLogEnd(work.files, paths.walDir);

  // Apply the remaining log entries now. Otherwise etcd would apply them after the compaction, when the NOSPACE alarm
  // and the history are gone, and writes that it had already rejected would succeed.
  const job = { work, log, spool: new MemorySpool(), options: {}, appliedRevision: 0n, formerMembers: [] };
  const replayed = yield* replay({ ...job, commit: log.lastIndex, isRestart: true }, { ...database, index });
  refuseUncertain(member, replayed);

  const { revision } = replayed;
  const buckets = replayed.buckets.copy();
  const memberId = log.owner?.memberId ?? 0n;
  const disarmed = buckets.alarms.filter(({ alarm }) => alarm === AlarmType.NOSPACE);
  const compaction = revision > max(buckets.compactRevision, 1n) ? revision : undefined;
  const logChange = planLogChange(logEnd, memberId, buckets.position, { compaction, disarmed });
  const history = revision > 1n ? compactHistory(work.records, replayed.history, buckets, revision) : replayed.history;
  for (const [key] of buckets.records('alarm')) {
    if (AlarmMember.decode(key).alarm === AlarmType.NOSPACE) buckets.delete('alarm', key);
  }
  const last = logChange.entries.at(-1);
  if (last) buckets.put('meta', META.consistentIndex, encodeUint64(last.index));
  if (last) buckets.put('meta', META.term, encodeUint64(last.term));
  keepFormat(buckets, database.buckets);

  const metaPages = yield* planDatabase(work, buckets, history);
  const { pageCount, pageSize } = decodeMeta(metaPages);
  return {
    metaPages,
    buckets,
    history,
    logEnd,
    logChange,
    memberId,
    revision,
    appliedEntries: replayed.entries,
    removedRecords: replayed.history.length - history.length,
    disarmedAlarms: disarmed.length,
    historyBytes: replayed.history.reduce((sum, row) => sum + work.records.size(row), 0),
    size: pageCount * pageSize,
  };
}

/**
 * Copies the records that mark the storage format from the old database. etcd uses them to detect which release wrote a
 * database, and updates the storage version itself.
 */
function keepFormat(buckets: Buckets, old: Buckets): void {
  for (const key of [META.term, META.confState, META.storageVersion]) {
    if (!old.get('meta', key)) buckets.delete('meta', key);
  }
  const storageVersion = old.get('meta', META.storageVersion);
  if (storageVersion) buckets.put('meta', META.storageVersion, storageVersion);
}
