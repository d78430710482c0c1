import { OperationError } from '../../operations/index.ts';
import { META } from '../../schema/index.ts';
import { Buckets } from '../database/buckets.ts';
import type { Remains } from '../database/remains.ts';
import { compareWithLog } from '../log/evidence.ts';
import type { Steps } from '../workspace.ts';
import { bumpDoubt, withBump } from './bump.ts';
import { type Candidate, crossCheck } from './cross-check.ts';
import { type Job, type MemberState, replay } from './replay.ts';
import { type Doubt, doubtAbout } from './result.ts';

/** Rebuilds the state from the log alone. */
export function* fromLog(job: Job): Steps<Candidate> {
  const replayed = yield* replay(job, { history: [], revision: 1n, index: 0n, buckets: new Buckets() });
  return { ...replayed, database: undefined, holes: [] };
}

/**
 * Rolls a backup forward. Ids and indexes repeat after a restore and in clusters with the same configuration, so only
 * the content shows that the backup, the log and the damaged database have the same history.
 */
export function* fromBase(job: Job, base: Remains, source: Remains | undefined): Steps<Candidate> {
  const { work, log, options } = job;
  const { records } = work;
  if (options.toRevision !== undefined && options.toRevision < base.revision) {
    throw new OperationError('revision', `${base.path} has revision ${base.revision}, which is after --to-rev`, {
      details: ['hint: use an older backup, or this one as the source'],
    });
  }
  const buckets = base.buckets.copy();
  const live = records.live(base.history);
  const { confirmed, overwritten, deleted } = yield* compareWithLog(work, log, live, buckets);
  const [entry] = log.entries(buckets.index, buckets.index);
  const term = buckets.number('meta', META.term);
  let contradicted = overwritten.concat(deleted);
  const isForeign = contradicted.length > confirmed.length || (entry !== undefined && term > 0n && entry.term !== term);
  const isInLog = !isForeign && entry !== undefined && confirmed.length > 0 && confirmed.at(-1) === live.at(-1);
  // It may be the snapshot that the cluster was restored from. The log then has everything since, and the new members.
  const isOrigin = log.isRestored && (isForeign || confirmed.length === 0);
  if (isOrigin) {
    buckets.delete('meta', META.consistentIndex);
    buckets.clear('members');
    buckets.clear('members_removed');
    contradicted = [];
  } else if (isForeign) throw otherHistory(base, 'the log');

  const stored: MemberState = { ...base, buckets, index: buckets.index };
  const start = isOrigin && source ? withBump(job, stored, source) : stored;
  const replayed = yield* replay(job, start);
  const old = yield* crossCheck(job, { ...base, index: stored.index }, source);
  const added = yield* crossCheck(job, replayed, source, start.revision);
  if (old.isOtherHistory || added.isOtherHistory) throw otherHistory(base, 'the database');
  const keys = (isInLog ? contradicted : contradicted.concat(old.different)).map((row) => records.key(row));
  const doubts: Doubt[] = [
    ...replayed.doubts,
    ...doubtAbout(keys, 'base', `the source and ${base.path} disagree about these keys`),
  ];
  const isInDatabase = old.equal > 0 && (added.equal > 0 || replayed.revision === start.revision);
  const hasOwner = !log.owner || replayed.buckets.members.some(({ id }) => id === log.owner?.memberId);
  if (!isInDatabase && !(isInLog && hasOwner)) {
    doubts.push({ kind: 'base', message: `nothing confirms that ${base.path} has the same history as the source` });
    if (isOrigin && start === stored) doubts.push(yield* bumpDoubt(job, base.revision));
  }
  return { ...replayed, doubts, database: base, holes: [] };
}

function otherHistory(base: Remains, witness: string): OperationError {
  return new OperationError('other-history', `${base.path} does not have the same history as ${witness}`, {
    details: [
      'cause: it is from another cluster, or from before a restore',
      'hint: use another backup, or omit --base',
    ],
  });
}
