/**
 * Builds the messages for a rollback that is refused, stops early or is incomplete, including the command to run next.
 */
import { cause, type Detail, explained, hint, warning } from '../../../base/advice/message.ts';
import { timeInName } from '../../../base/files/time-in-name.ts';
import { advice, correction, detailsOf, etcdctl, etcdutl, printable } from '../../../base/index.ts';
import { ClientError, hasReason } from '../../../client/index.ts';
import { OperationError } from '../../../base/operation-error.ts';
import {
  formatRevisions,
  joinRevisions,
  type RollbackPlan,
  type RollbackResult,
  spanOf,
  TerminatingError,
} from '../../../operations/rollback/index.ts';
import { type GuardedChange, isNoSpace, NoSpaceError } from '../../../operations/guarded-writer/index.ts';
import { stopError } from '../../command-parts/outcome.ts';
import type { Context } from '../../program/context.ts';
import { type CliError, commandError } from '../../errors/errors.ts';
import { rollbackCommand } from './commands.ts';
import { deletionLines } from './deleted-objects.ts';
import type { Options } from './options.ts';

const isSeparator = (byte = 0): boolean => '/:'.includes(String.fromCharCode(byte));

/**
 * Handles a key that does not exist but is a prefix of keys that changed, which suggests a forgotten --prefix. A parent
 * path (`/app` for `/app/a`) is refused. Any other prefix (`/app/a` for `/app/ab`) gets a warning.
 */
export function checkPrefix(context: Context, options: Options, { keysUnderPrefix }: RollbackPlan): void {
  if (keysUnderPrefix.length === 0) return;
  const { key } = options.range;
  const problem = `there is no key ${printable(key)}, but keys with this prefix differ: ${keysUnderPrefix.length}`;
  const fix = hint`to roll them back: ${correction('add --prefix', rollbackCommand(options, { prefix: true }))}`;
  if (isSeparator(key.at(-1)) || keysUnderPrefix.some((other) => isSeparator(other[key.length])))
    throw commandError(problem, [fix]);
  context.report(explained(warning`${problem}`, [fix]));
}

/** Adds hints to an error that occurred before the first write. */
export function explainRefusal(context: Context, error: unknown, options: Options): unknown {
  if (error instanceof NoSpaceError)
    return commandError('the database has no space for the rollback: nothing was changed', [
      error.causeLine,
      ...spaceHints(options, error),
    ]);
  if (error instanceof TerminatingError)
    return commandError(error.message, [...deletionLines(context, options, error.deletions), TerminatingError.hint]);
  if (error instanceof OperationError && error.reason === 'compacted')
    return commandError(error.message, backupHints(options));
  const isDenied = error instanceof ClientError && hasReason(error.message, 'permission-denied');
  if (!isDenied || options.args.length > 0) return error;
  return commandError(error.message, [
    ...error.details,
    hint`without a key, --undo-rev reads all keys: add a key, or a prefix with --prefix`,
  ]);
}

/** The revision whose keys a rollback reads. 0 means the latest revision of the snapshot. */
const neededRevision = ({ undoRev, toRev }: Options): bigint => (undoRev.length > 0 ? spanOf(undoRev)[0] - 1n : toRev);

/** Refuses a snapshot in which the needed revision has been compacted. */
export function requireHistory(options: Options, compacted: bigint): void {
  const revision = neededRevision(options);
  if (revision === 0n || revision >= compacted) return;
  const oldest = rollbackCommand(options, { toRev: compacted });
  throw commandError(`revision ${revision} has been compacted in ${printable(options.from)}: nothing was changed`, [
    cause`its history begins at revision ${compacted}`,
    ...backupHints(options),
    ...(options.toRev > 0n ? [hint`or use the oldest revision in the snapshot: ${oldest}`] : []),
  ]);
}

function backupHints(options: Options): Detail[] {
  const range =
    options.args.length > 0 && !options.mistypedEnd ? {} : { args: ['PREFIX'], prefix: true, fromKey: false };
  const revision = neededRevision(options);
  const fromBackup = rollbackCommand(options, { ...range, undoRev: [], toRev: 0n, from: 'BACKUP' });
  return [
    hint`a snapshot from before the compaction has this history: ${rollbackCommand(options, { from: 'SNAPSHOT' })}`,
    hint`or make the keys equal to an older backup: ${fromBackup}`,
    hint`the older backup may be recoverable from a member's write-ahead log: ${etcdutl`salvage DATA-DIR --to-rev=${revision} --output=BACKUP`}`,
  ];
}

/** Returns hints for freeing space. Each is one command, so that no shell can skip the save before a compaction. */
function spaceHints(options: Options, space: Partial<NoSpaceError>): Detail[] {
  const { fits, fitsDefragmented, hasAlarm, reachesAll } = space;
  if (fits) return [hint`the keys fit under the quota, so disarm the alarm: ${etcdctl`alarm disarm`}`];
  const directly = reachesAll
    ? []
    : [hint`that command needs the root role, and each member's own address as an endpoint`];
  if (fitsDefragmented && !options.freeSpace) {
    const command = rollbackCommand(options, { freeSpace: true, dryRun: false });
    return [hint`a defragmentation frees enough space, and keeps the history: ${command}`, ...directly];
  }
  // The file of an earlier --save-first lacks the latest history, which is the history that can still be removed.
  const saveFirst = `history-${timeInName(new Date())}.db`;
  const command = rollbackCommand(options, { saveFirst, freeSpace: true, dryRun: false });
  const disarm = hasAlarm ? advice`, and disarm the alarm: ${etcdctl`alarm disarm`}` : '';
  return [
    hint`raise --quota-backend-bytes=BYTES on the members${disarm}`,
    hint`or save the history to a file, free its space, and roll back from that file: ${command}`,
    ...directly,
  ];
}

/** Builds the error for a rollback that stopped after it had begun to write. */
export function explainStop(
  options: Options,
  plan: RollbackPlan,
  written: number,
  stop: NonNullable<RollbackResult['stop']>,
  signal: AbortSignal,
): CliError {
  const progress = `rollback stopped after ${written} of ${plan.changes.length} keys`;
  return stopError(stop, {
    progress,
    explanation: uncertainLines(stop.uncertain),
    hints: stopHints(options, stop.error),
    signal,
  });
}

function uncertainLines(batch: readonly GuardedChange[]): string[] {
  if (batch.length === 0) return [];
  return ['one more transaction may have been applied. Its keys:', ...batch.map(({ key }) => `  ${printable(key)}`)];
}

function stopHints(options: Options, error: unknown): Detail[] {
  if (isNoSpace(error)) return spaceHints(options, { hasAlarm: true });
  const causes = detailsOf(error);
  const reason: unknown = error instanceof OperationError ? error.reason : undefined;
  // If the cluster was restored meanwhile, the same revision numbers refer to different data. So do not suggest running
  // the command again.
  if (reason === 'history-changed' || reason === 'unsafe-volumes') return [...causes];
  if (reason === 'conflict' && !options.skipConflicts)
    return [
      ...causes,
      hint`to continue, and skip keys that other clients change: ${rollbackCommand(options, { skipConflicts: true })}`,
    ];
  return [...causes, hint`to continue: ${rollbackCommand(options)}`];
}

/**
 * Fails if the rollback skipped a key. Lock keys do not count, and neither do keys that the user has allowed to be
 * skipped with a flag.
 */
export function requireComplete(options: Options, { skipped, laterRevisions }: RollbackPlan): void {
  const count = (wanted: string): number => skipped.filter(({ reason }) => reason === wanted).length;
  const expired = options.expiredLeases === 'fail' ? count('lease-expired') : 0;
  const modified = options.skipConflicts ? 0 : count('modified');
  const details = [
    ...(expired > 0
      ? [`keys whose lease is gone: ${expired}; choose --expired-leases=skip or --expired-leases=permanent`]
      : []),
    ...(modified > 0 ? modifiedLines(options, modified, laterRevisions) : []),
  ];
  if (details.length > 0) throw commandError('some keys are not rolled back', details);
}

/**
 * The maximum number of revision ranges in a suggested command. A key that is written every few seconds would need too
 * many ranges for one command line.
 */
const MAX_NAMED_INTERVALS = 20;

function modifiedLines(options: Options, count: number, later: RollbackPlan['laterRevisions']): Detail[] {
  const problem = `keys that were modified later: ${count}`;
  const accept = hint`to leave these keys as they are, add --skip-conflicts`;
  if (later.length === 0) return [`${problem}; they were deleted after the snapshot`, accept];
  const [first, last] = spanOf(later);
  const isShort = later.length <= MAX_NAMED_INTERVALS;
  const more = isShort ? '' : ` and others up to ${last}`;
  const named = `${problem}, at ${first === last ? 'revision' : 'revisions'} ${formatRevisions(later.slice(0, MAX_NAMED_INTERVALS))}${more}`;
  // Undoing the later revisions is not suggested with `--from`, because the snapshot does not contain them.
  if (!isShort || options.from !== '') return [named, accept];
  const withLater = rollbackCommand(options, { undoRev: joinRevisions(options.undoRev, later) });
  return [named, hint`to undo those revisions too: ${withLater}`, accept];
}
