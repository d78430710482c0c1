import { cause, hint, rawText } from '../../../base/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import type { Compare } from '../../../protocol/wire/index.ts';
import { META } from '../../../storage/schema/index.ts';
import { otherBaseHint, salvageCommand } from '../advice.ts';
import { Buckets } from '../database/buckets.ts';
import type { Remains } from '../database/remains.ts';
import { requiredRevision } from '../log/compare.ts';
import { compareWithLog, contradictedKeys } from '../log/evidence.ts';
import { operationsOf } from '../log/requests.ts';
import type { Row } from '../records.ts';
import type { Steps } from '../workspace.ts';
import { bumpDoubt, mayHideEnd, withBump } from './bump.ts';
import { type Candidate, compareKeys, crossCheck } from './cross-check.ts';
import { isBaseConfirmed, type LogRelation, relateToLog } from './decide-base.ts';
import { type Job, type MemberState, replay } from './replay.ts';
import { type Doubt, doubtAbout } from './result.ts';

/** Rebuilds the state from the log alone. */
export function* fromLog(job: Job): Steps<Candidate> {
  const replayed = yield* replay(
    { ...job, isRebuild: true },
    { history: [], revision: 1n, index: 0n, buckets: new Buckets() },
  );
  return { ...replayed, database: undefined, holes: [] };
}

/**
 * Replays the log on top of a backup, and checks that the backup, the log and the damaged database belong together.
 */
export function* fromBase(job: Job, base: Remains, source: Remains | undefined): Steps<Candidate> {
  const { work, log, options } = job;
  const { records } = work;
  refuseLaterBase(job, base);
  const { relation, contradicted } = yield* compareBaseWithLog(job, base);
  if (relation === 'foreign') throw otherHistory(job, base, 'the log', source);
  const isOrigin = relation === 'origin';
  const buckets = isOrigin ? restoredBuckets(base) : base.buckets.copy();
  const stored: MemberState = { ...base, buckets, index: buckets.index };
  const startOf = (run: Job): MemberState => (isOrigin && source ? withBump(run, stored, source) : stored);
  const replayed = yield* replay({ ...job, isRebuild: true }, startOf(job));

  // If the log does not confirm the backup, the database has to. With `--to-rev`, the log is then also replayed to its
  // end, because only the final state can be compared with the database's current keys.
  const witness = relation === 'confirmed' ? undefined : source;
  const isPartial = witness !== undefined && options.toRevision !== undefined;
  const whole = isPartial ? { ...job, options: { ...options, toRevision: undefined } } : job;
  const start = startOf(whole);
  const end = isPartial ? yield* replay(whole, start) : replayed;
  const old = yield* crossCheck(job, stored, source);
  const added = yield* crossCheck(job, end, source, start.revision);
  const current = witness ? compareKeys(job, end, base, witness) : { changed: [], added: [] };
  if (old.isOtherHistory || added.isOtherHistory || current.changed.length > 0)
    throw otherHistory(job, base, 'the database', source);

  const different = witness ? records.latest([...old.different, ...current.added]) : [];
  const keys = [...(isOrigin ? [] : contradicted), ...different.map((row) => records.key(row))];
  const doubts: Doubt[] = [
    ...replayed.doubts,
    ...doubtAbout(keys, 'base', `the source and ${base.path} disagree about these keys`),
  ];
  const isBumped = start !== stored;
  const isConfirmed = isBaseConfirmed({
    log: relation,
    hasOwner: !log.owner || replayed.buckets.members.some(({ id }) => id === log.owner?.memberId),
    backupRecords: old.equal > 0 ? 'shared' : base.history.length === 0 ? 'none' : 'not-shared',
    replayedRecords: added.equal > 0 ? 'shared' : end.revision === start.revision ? 'none' : 'not-shared',
    isEndHidden: source !== undefined && isBumped && mayHideEnd(job, base, source, start.revision),
  });
  if (!isConfirmed) {
    const revisions = source?.holes.length ? { revisions: source.holes } : {};
    const message = `nothing confirms that ${base.path} has the same history as the source`;
    doubts.push({ kind: 'base', message, ...revisions });
    if (isOrigin && !isBumped) doubts.push(yield* bumpDoubt(job, base.revision));
  }
  return { ...replayed, doubts, database: base, holes: [] };
}

function refuseLaterBase({ options: { toRevision, output } }: Job, base: Remains): void {
  if (toRevision === undefined || toRevision >= base.revision) return;
  throw new OperationError('revision', `${base.path} has revision ${base.revision}, which is after --to-rev`, {
    details: [
      toRevision < base.buckets.compactRevision
        ? hint`use an older backup`
        : hint`use the backup as the source: ${salvageCommand({ source: base.path, output, toRevision })}`,
    ],
  });
}

function* compareBaseWithLog(job: Job, base: Remains): Steps<{ relation: LogRelation; contradicted: Uint8Array[] }> {
  const { work, log } = job;
  const { index, term } = base.buckets.position;
  const evidence = yield* compareWithLog(work, log, { ...base, index });
  const { confirmed } = evidence;
  const contradicted = contradictedKeys(work.records, evidence);
  const [entry] = log.entries(index, index);
  const relation = relateToLog({
    confirmedKeys: confirmed.length,
    contradictedKeys: contradicted.length,
    isNewestConfirmed: confirmed.length > 0 && confirmed.at(-1) === work.records.live(base.history).at(-1),
    entry: entry === undefined ? 'missing' : term > 0n && entry.term !== term ? 'other-term' : 'fits',
    endsBeforeBackup: log.hasCleanEnd && index > log.lastIndex,
    isRestored: log.isRestored,
    isRevisionConfirmed: log.isRestored && (yield* isComparedLater(job, evidence.updated, index)),
  });
  return { relation, contradicted };
}

/**
 * Whether an entry after `index` requires the revision of one of these records. Clients get revisions from the cluster.
 * So if the log's update of the key requires a lower revision, that update has created the record's revision.
 */
function* isComparedLater({ work, log }: Job, updated: readonly Row[], index: bigint): Steps<boolean> {
  const revisions = new Map(updated.map((row) => [rawText(work.records.key(row)), work.records.main(row)]));
  const isOfRecord = (compare: Compare): boolean =>
    revisions.has(rawText(compare.key)) && requiredRevision(compare) === revisions.get(rawText(compare.key));
  for (const entry of revisions.size > 0 ? log.entries(index + 1n) : []) {
    if (work.step()) yield;
    if (operationsOf(entry).compares.some(isOfRecord)) return true;
  }
  return false;
}

/** Returns a backup's buckets as a restore leaves them. The log of the restored cluster then adds the new members. */
function restoredBuckets(base: Remains): Buckets {
  const buckets = base.buckets.copy();
  buckets.delete('meta', META.consistentIndex);
  buckets.clear('members');
  buckets.clear('members_removed');
  return buckets;
}

function otherHistory({ options }: Job, base: Remains, witness: string, source: Remains | undefined): OperationError {
  return new OperationError('other-history', `${base.path} does not have the same history as ${witness}`, {
    details: [
      cause`it is from another cluster, or the cluster has since been restored from another backup`,
      otherBaseHint(options, source !== undefined),
    ],
  });
}
