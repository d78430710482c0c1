import { encodeUint64, maxInt64 } from '../../../base/index.ts';
import { OfflineMember } from '../../../server/member/offline.ts';
import { META } from '../../../storage/schema/index.ts';
import type { Buckets } from '../database/buckets.ts';
import { changesData, type LogEntry } from '../log/requests.ts';
import type { SurvivingLog } from '../log/surviving-log.ts';
import { max, min } from '../ranges.ts';
import type { Row } from '../records.ts';
import type { Steps, Workspace } from '../workspace.ts';
import { Ambiguities } from './ambiguities.ts';
import type { Spool } from './output.ts';
import { PartialStore } from './partial-store.ts';
import type { Doubt, SalvageOptions } from './result.ts';

/** The state that all steps of one salvage share. */
export interface Job {
  readonly work: Workspace;
  readonly log: SurvivingLog;
  readonly spool: Spool;
  readonly options: SalvageOptions;
  /** The highest index that the log or the database shows to be committed. */
  readonly commit: bigint;
  /**
   * The last revision in the database. The member has applied the log entries up to this revision, so they are
   * committed even if the log does not say so.
   */
  readonly appliedRevision: bigint;
  /** The ids of members that the database lists, although they are not in the cluster. */
  readonly formerMembers: readonly bigint[];
}

/** The state of a member. After damage, the key history may end at a different log entry than the other buckets. */
export interface MemberState {
  readonly history: readonly Row[];
  readonly revision: bigint;
  /** The index of the last log entry that `history` includes. */
  readonly index: bigint;
  readonly buckets: Buckets;
}

export interface Replayed extends MemberState {
  readonly entries: number;
  /**
   * The index of the first entry that created a revision above the job's `appliedRevision`. It is 1 if the replay
   * started above that revision.
   */
  readonly firstNewerIndex?: bigint | undefined;
  readonly doubts: readonly Doubt[];
}

/** Follows each log entry that a replay applies to the keys, and can steer a replay whose revisions differ from etcd's. */
export interface ReplayGuide {
  /** Rewrites the entry's comparisons in place, before the entry is applied. */
  adjustComparisons?(entry: LogEntry): void;
  /** Learns which records the entry has written. */
  noteOutcome(entry: LogEntry, written: readonly Row[]): void;
}

/** The parts of a job that a replay needs. */
export type ReplayJob = Omit<Job, 'options'> & {
  readonly options: Pick<SalvageOptions, 'allEntries' | 'toRevision' | 'bcryptCost'>;
  /** Whether the result only has to be what etcd would make of these files when it starts. */
  readonly isRestart?: boolean;
  /** Whether the replay starts from a backup or from nothing, and not from the member's own database. */
  readonly isRebuild?: boolean;
};

/** Applies the committed entries after `start`, up to the first gap or the requested revision. */
export function* replay(job: ReplayJob, start: MemberState, guide?: ReplayGuide): Steps<Replayed> {
  const { work, log, options } = job;
  const first = min(start.index, start.buckets.index) + 1n;
  const last = options.allEntries ? log.lastIndex : log.reach(start.index);
  const store = new PartialStore(work, job.spool, start.history);
  work.begin('preparing the replay', Number(last - start.index));
  yield* store.prepare(log.entries(start.index + 1n, last));
  const buckets = start.buckets.copy();
  const member = new OfflineMember(
    { records: (name) => (name === 'key' ? store.initialRecords(start.revision) : buckets.records(name)) },
    {
      put: (name, key, value) => (name === 'key' ? store.write(key, value) : buckets.put(name, key, value)),
      delete: (name, key) => buckets.delete(name, key),
    },
    options.bcryptCost,
  );
  const { state } = member;
  const bucketsIndex = buckets.index;
  const isExact = bucketsIndex === 0n || buckets.position.precision === 'exact';
  const precision = isExact ? 'exact' : 'lower-bound';
  const ambiguities = new Ambiguities(member, log, job.isRestart ? 'restart' : precision, job.isRebuild);
  const doubts: Doubt[] = [];
  let { index } = start;
  let term = 0n;
  let entries = 0;
  let firstNewerIndex = start.revision > job.appliedRevision ? 1n : undefined;
  let forced: { readonly message: string; readonly revision: bigint; readonly rows: number } | undefined;
  work.begin('replaying the log', Number(last - first));
  for (const entry of log.entries(first, last)) {
    if (work.step()) yield;
    if (entry.index <= start.index) {
      applyWithoutKeys(member, entry);
      continue;
    }
    if (state.store.revision === options.toRevision) break;
    // A sole voter commits every entry in its log when it starts.
    const isCommitted =
      entry.index <= job.commit || state.store.revision < job.appliedRevision || isOnlyVoter(member, job);
    if (!isCommitted && !options.allEntries) break;
    const isAfterGap = entry.index !== index + 1n;
    if (!forced && (isAfterGap || (!isCommitted && changesData(entry)))) {
      const reason = isAfterGap ? 'follow a gap' : 'may not be committed';
      const message = `the entries from ${entry.index} on ${reason}: their revisions and effects may be wrong`;
      forced = { message, revision: state.store.revision, rows: store.history.length };
    }
    if (entry.kind === 'unknown')
      doubts.push({ kind: 'entries', message: `entry ${entry.index} has an unknown format and was skipped` });
    const rows = store.history.length;
    guide?.adjustComparisons?.(entry);
    store.takeValues(entry);
    if (entry.index <= bucketsIndex) applyToKeys(member, entry);
    else if (entry.change) member.changeMembers(entry.change);
    else ambiguities.apply(entry);
    guide?.noteOutcome(entry, store.history.slice(rows));
    if (state.store.revision > job.appliedRevision) firstNewerIndex ??= entry.index;
    ({ index, term } = entry);
    entries++;
  }
  buckets.put('meta', META.consistentIndex, encodeUint64(max(index, bucketsIndex)));
  if (term > 0n) buckets.put('meta', META.term, encodeUint64(term));
  if (forced) {
    const keys = work.records.latest(store.history.slice(forced.rows)).map((row) => work.records.key(row));
    const revisions = [{ from: forced.revision + 1n, to: maxInt64 }];
    doubts.push({ kind: 'entries', message: forced.message, revisions, keys });
  }
  doubts.push(...ambiguities.doubts.values());
  return { history: store.history, revision: state.store.revision, index, buckets, entries, firstNewerIndex, doubts };
}

function isOnlyVoter({ state }: OfflineMember, { log, formerMembers }: ReplayJob): boolean {
  const voters = state.roster.voters.filter(({ id }) => !formerMembers.includes(id));
  return voters.length === 1 && voters[0]?.id === log.owner?.memberId;
}

function apply(member: OfflineMember, { request, change, index }: LogEntry): void {
  if (change) member.changeMembers(change);
  if (request) member.apply(request, index);
}

const KEY_REQUESTS = new Set(['put', 'delete_range', 'txn']);

/** Applies an entry that the key history already includes, but the other buckets do not. */
function applyWithoutKeys(member: OfflineMember, entry: LogEntry): void {
  const { lessor } = member.state;
  const revoked = entry.request?.lease_revoke?.ID;
  if (revoked === undefined && !KEY_REQUESTS.has(entry.kind)) apply(member, entry);
  else if (revoked !== undefined && lessor.exists(revoked)) lessor.revoke(revoked);
}

/** Applies an entry that the other buckets already include, but the key history does not. */
function applyToKeys(member: OfflineMember, entry: LogEntry): void {
  if (!KEY_REQUESTS.has(entry.kind) && !entry.kind.startsWith('lease_')) return;
  const header = entry.request?.header;
  if (header) header.auth_revision = member.state.auth.revision;
  apply(member, entry);
}
