/** Reads the committed history of a member from its files, so that it can be compared with a cluster. It takes no lock. */
import { attempt } from '../../base/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { KeyValue } from '../../protocol/wire/index.ts';
import type { DataDirPaths } from '../../storage/schema/index.ts';
import type { KeyState, StoredHistory } from '../snapshot/index.ts';
import { MemorySpool } from './compact/plan.ts';
import { isIntact } from './database/remains.ts';
import { findProblems } from './inspect/findings.ts';
import { readSubject } from './inspect/inspect.ts';
import type { Finding, Subject } from './inspect/subject.ts';
import { hasNeverJoined } from './inspect/unfinished.ts';
import { formerMembers } from './log/v2-store.ts';
import { changesData } from './log/requests.ts';
import { max } from './ranges.ts';
import { Flag, type Records, type Row } from './records.ts';
import { chooseState } from './salvage/choose.ts';
import type { Candidate } from './salvage/cross-check.ts';
import { type Job, replay } from './salvage/replay.ts';
import { type RescueDependencies, Workspace } from './workspace.ts';

const NEWEST_WRITES = 24;
const PERMANENT_KEYS = 16;
/** No password is compared, so the replay hashes passwords at the lowest cost. */
const BCRYPT_COST = 4;

/**
 * The files stay open until the result is disposed of.
 * @throws FileError
 */
export async function openStoredHistory(dependencies: RescueDependencies, paths: DataDirPaths): Promise<StoredHistory> {
  const work = new Workspace(dependencies);
  try {
    const subject = await readSubject(work, paths);
    const { log, database, v2 } = subject;
    const applied = database?.origin === 'newest' ? database.buckets.index : 0n;
    const commit = max(log.commit, applied <= log.lastIndex ? applied : 0n);
    const job = jobOf(subject, commit);
    // A start that has failed leaves an empty database.
    const isEmpty = log.lastIndex === 0n && log.damages.length === 0 && (!database || hasNeverJoined(subject));
    const problems = !isEmpty && log.exists ? await work.run(findProblems(subject)) : [];
    const isSound = log.exists && problems.every((each) => each.severity === 'notice' || each.isRemoval);
    const state = (isSound && (await replayAsEtcd(job, subject))) || (await replayCommitted(job, subject));
    const live = state ? work.records.live(state.history) : [];
    const [lastEntry] = state ? log.entries(state.index, state.index) : [];
    return {
      position: state && {
        revision: state.revision,
        compacted: state.buckets.compactRevision,
        index: state.index,
        term: lastEntry?.term ?? 0n,
        precision: 'lower-bound',
      },
      commit,
      uncommitted: state && (await replayUncommitted(job, state)),
      keyCount: live.length,
      isWhole: isEmpty || (state !== undefined && isWhole(state, commit) && log.damages.length === 0),
      hasOtherData: v2.keys.length > 0 || (live.length === 0 && Boolean(state?.buckets.count('authUsers'))),
      damage: problems.find(isDamage)?.message,
      ...readersOf(work.records, state, live),
      [Symbol.dispose]: () => work.close(),
    };
  } catch (error) {
    work.close();
    throw error;
  }
}

const isWhole = ({ index, holes, doubts }: Candidate, commit: bigint): boolean =>
  index >= commit && holes.length === 0 && doubts.length === 0;

/** The files of a removed member are sound, and a finding with a fix of its own is the trace of an interruption. */
const isDamage = ({ severity, fix, isRemoval }: Finding): boolean =>
  severity !== 'notice' && fix === undefined && !isRemoval;

const sourceOf = ({ database }: Subject) =>
  database && (database.keyTree || database.history.length > 0) ? database : undefined;

function jobOf(subject: Subject, commit: bigint): Job {
  const [{ work, paths, log, v2 }, source] = [subject, sourceOf(subject)];
  return {
    work,
    log,
    commit,
    spool: new MemorySpool(),
    options: { source: paths.dataDir, output: '', lockTimeoutMs: 0, bcryptCost: BCRYPT_COST },
    appliedRevision: source?.revision ?? 0n,
    formerMembers: formerMembers(source?.buckets.members ?? [], v2).map(({ id }) => id),
  };
}

/** `findProblems` has compared a sound database with the log, so only the entries after its index have to be replayed. */
async function replayAsEtcd(job: Job, { work, log, database }: Subject): Promise<Candidate | undefined> {
  if (database?.origin !== 'newest' || !isIntact(database) || database.buckets.index > log.lastIndex) return undefined;
  const { history, revision, buckets } = database;
  const replayed = await work.run(
    replay({ ...job, isRestart: true }, { history, revision, index: buckets.index, buckets }),
  );
  const state = { ...replayed, database, holes: [] };
  return isWhole(state, job.commit) ? state : undefined;
}

/** Returns the state that a salvage would write, or undefined if the files have neither a database nor the whole log. */
function replayCommitted(job: Job, subject: Subject): Promise<Candidate | undefined> {
  return job.work.run(chooseState(job, sourceOf(subject), undefined)).catch((error: unknown) => {
    if (error instanceof OperationError) return undefined;
    throw error;
  });
}

async function replayUncommitted(job: Job, state: Candidate): Promise<StoredHistory['uncommitted']> {
  const { work, log, options } = job;
  if (!log.entries(state.index + 1n).some(changesData)) return undefined;
  const { history, revision } = await work.run(replay({ ...job, options: { ...options, allEntries: true } }, state));
  const rows = work.records.latest(history.slice(state.history.length)).slice(-NEWEST_WRITES);
  return rows.length === 0 ? undefined : { revision, sample: rows.map((row) => stateOf(work.records, row)) };
}

function pairOf(records: Records, row: Row): KeyValue {
  const pair = records.read(row).keyValue();
  return { ...pair, key: records.key(row), value: Buffer.from(pair.value) };
}

const stateOf = (records: Records, row: Row): KeyState => ({
  key: records.key(row),
  pair: records.is(row, Flag.TOMBSTONE) ? undefined : pairOf(records, row),
});

function readersOf(records: Records, state: Candidate | undefined, live: readonly Row[]) {
  // A damaged range may hide the last write of any earlier key.
  const lastDamaged = state?.holes.at(-1)?.to ?? 0n;
  const history = state?.history.slice(records.countUpTo(state.history, lastDamaged)) ?? [];
  let rowsByKey: Map<number, Row> | undefined;
  return {
    sampleAt(revision: bigint): KeyState[] {
      // `snapshot restore --bump-revision` writes a record without a key.
      const noKey = records.idOf(new Uint8Array(0));
      const rows = records.latest(records.upTo(history, revision)).filter((row) => records.keyId(row) !== noKey);
      const permanent = rows.filter((row) => !records.is(row, Flag.TOMBSTONE | Flag.LEASED));
      const step = Math.ceil(permanent.length / PERMANENT_KEYS);
      const spread = permanent.filter((_, at) => at % step === 0);
      return [...new Set([...spread, ...rows.slice(-NEWEST_WRITES)])].map((row) => stateOf(records, row));
    },
    createRevisionOf(key: Uint8Array): bigint | undefined {
      rowsByKey ??= new Map(live.map((row) => [records.keyId(row), row]));
      const row = rowsByKey.get(records.idOf(key));
      return row === undefined ? undefined : attempt(() => pairOf(records, row).create_revision);
    },
  };
}
