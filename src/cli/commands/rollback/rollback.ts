import { once } from 'node:events';
import {
  asMessage,
  correction,
  explained,
  isPresent,
  type Message,
  printable,
  warning,
  type Warning,
} from '../../../base/index.ts';
import { Spool } from '../../../base/files/spool.ts';
import { failedWith } from '../../../client/index.ts';
import { createInspector } from '../../../operations/cluster/index.ts';
import {
  applyRollback,
  inKeyOrder,
  type Past,
  planRollback,
  type RollbackPlan,
  type RollbackResult,
} from '../../../operations/rollback/index.ts';
import { NoSpaceError, preflight, type Space } from '../../../operations/guarded-writer/index.ts';
import { rangesOf, showSavedState } from '../../command-parts/undo-hint.ts';
import { WayBack } from '../../command-parts/way-back.ts';
import { userOf } from '../../command-parts/user.ts';
import { clusterAccess } from '../../command-parts/cluster-access.ts';
import { defineCommand } from '../../program/command.ts';
import { confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import { asListed, exceptionLines, planLines, rollbackReport } from './report.ts';
import { withLongWork } from '../../io/long-work.ts';
import { checkPrefix, explainRefusal, explainStop, requireComplete } from './advice.ts';
import { rollbackCommand, undoCommand, writtenRange } from './commands.ts';
import type { Saved } from './free-space.ts';
import { deletionLines } from './deleted-objects.ts';
import { checkDiffFormat, listValues, requireConfirmable } from '../../command-parts/planned-changes.ts';
import { printLines } from '../../command-parts/print-lines.ts';
import { spoolOptions } from '../../io/spooled-output.ts';
import { withPast } from '../../command-parts/past-reading.ts';
import { flags, type Options, options } from './options.ts';
import { orInterrupted } from '../../command-parts/interruptible.ts';
import { readEncryptionConfig } from '../../command-parts/values/encryption-config.ts';

interface Run {
  readonly spool: Spool;
  readonly signal: AbortSignal;
  readonly saved?: Saved;
}

/** Returns the lack of space if `--free-space` may remedy it. A compaction needs `--save-first`. Throws otherwise. */
function remediable(error: unknown, { freeSpace, saveFirst }: Options): NoSpaceError {
  if (freeSpace && error instanceof NoSpaceError && (error.fitsDefragmented || saveFirst !== '')) return error;
  throw error;
}

function remedyText({ fits, fitsDefragmented }: NoSpaceError): string {
  const problem = fits ? 'the cluster has a NOSPACE alarm' : 'the database is too full';
  return `${problem}, so ${fitsDefragmented ? '' : 'the saved history is compacted and '}each member is defragmented first`;
}

/**
 * Refuses an existing file that lacks a value which the plan replaces. A new file gets only a warning, because no snapshot
 * can keep up with a busy key, and `--free-space` keeps the history after the snapshot.
 */
async function checkSavedValues(
  options: Options,
  plan: RollbackPlan,
  saved: Saved,
  signal: AbortSignal,
): Promise<Warning[]> {
  const { firstUnsavedKey, lacksValue } = await import('../../../operations/backup/safety-copy.ts');
  const key = await firstUnsavedKey(saved.database, options.range, inKeyOrder(plan.changes), signal);
  const skipsForFile =
    !saved.isNew && options.undoRev.length === 0 && plan.skipped.some(({ reason }) => reason === 'modified');
  const skipping = warning`keys that were written after the existing snapshot are skipped; to roll them back, give --save-first=NEW_FILE`;
  if (key === undefined) return skipsForFile ? [skipping] : [];
  if (!saved.isNew) throw lacksValue(saved.database, key, ', or leave such keys as they are with --skip-conflicts');
  const problem = `the snapshot lacks the values that were written after revision ${saved.revision}, as for ${printable(key)}`;
  return [warning`${problem}; once they are rolled back, only etcd's history has them`];
}

/** Builds the plan, checks it, and asks for confirmation. Returns undefined if there is nothing to write. */
async function prepare(
  context: Context,
  options: Options,
  state: Run,
): Promise<{ readonly plan: RollbackPlan; readonly roomBytes: number } | undefined> {
  const { signal, saved } = state;
  const { io, print, settings } = context;
  const onWarning = (message: Message): void => context.report(message);
  const plan = await makePlan(context, options, state);
  const listed = asListed(plan);
  const unsaved = saved ? await checkSavedValues(options, plan, saved, signal) : [];
  for (const each of [...unsaved, ...plan.warnings]) onWarning(each);
  const [deleted, ...details] = plan.deletions === undefined ? [] : deletionLines(context, options, plan.deletions);
  if (deleted !== undefined) context.report(explained(warning`${asMessage(deleted).text}`, details));
  checkPrefix(context, options, plan);
  const deps = { access: clusterAccess(context), inspector: createInspector(settings.client) };
  const check = (): Promise<Space | NoSpaceError> =>
    preflight({ ...deps, onWarning }, plan.store, plan.changes, {
      isDryRun: options.dryRun,
    }).catch((error: unknown) => remediable(error, options));
  const limit = await listValues(context, options, listed.changes, ({ currentValue }) => currentValue);
  if (options.dryRun || plan.changes.length === 0) {
    printLines(print, planLines(listed, settings.hex, limit));
    print.line(`nothing was changed${options.dryRun ? ' (--dry-run)' : ''}`);
    print.report(rollbackReport({ ...listed, transactions: 0, revision: plan.store.revision, undo: '' }));
    // A user who may only read can still preview a rollback.
    const warnIfDenied = (error: unknown): void => {
      if (!failedWith(error, 'permission-denied')) throw error;
      onWarning(warning`this user may not write all these keys, so the rollback itself needs another user`);
    };
    const space = plan.changes.length > 0 ? await check().catch(warnIfDenied) : undefined;
    if (space instanceof NoSpaceError) context.report(remedyText(space));
    requireComplete(options, plan);
    return undefined;
  }
  const lines = [...planLines(listed, settings.hex, limit)].join('\n');
  requireConfirmable(context, lines);
  const space = await check();
  const isFull = space instanceof NoSpaceError;
  signal.throwIfAborted();
  const text = [lines, ...(isFull ? [remedyText(space)] : []), 'Apply these changes?'].join('\n');
  const confirmed = confirm(io, settings.yes, { text }).then(() => plan.admission.confirm());
  await Promise.race([confirmed, once(signal, 'abort')]);
  signal.throwIfAborted();
  if (!isFull) return { plan, roomBytes: space.roomBytes };
  const { freeSpace } = await import('./free-space.ts');
  return { plan, roomBytes: (await freeSpace(context, plan, space.fitsDefragmented ? undefined : saved)).roomBytes };
}

async function makePlan(context: Context, options: Options, { spool, signal, saved }: Run): Promise<RollbackPlan> {
  const { toRev, undoRev, from, skipConflicts } = options;
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const common = {
    ...options,
    encryption,
    withSlashes: correction('end the prefix with a slash', rollbackCommand(options, { args: [`${options.args[0]}/`] })),
    dropExpiredLeases: options.expiredLeases === 'permanent',
    keepsValues: saved !== undefined || options.diff,
    // A key that was written after the saved snapshot is a conflict, because that file lacks its value.
    modifiedAfter: skipConflicts ? saved?.revision : undefined,
  };
  const target =
    undoRev.length > 0
      ? ({ kind: 'undo', revisions: undoRev } as const)
      : ({ kind: 'revision', revision: toRev } as const);
  const otherWay = 'or restore the keys with --to-rev=N, which reads no history but also reverts later changes';
  const plan = (snapshot?: Past): Promise<RollbackPlan> =>
    withPast(context, { otherWay, interrupts: signal, activity: 'planning the rollback' }, (past, progress) => {
      const bar = progress.bar('checking leases');
      const admitting = {
        user: userOf(context),
        onWarning: (message: Message): void => context.report(message),
      };
      return planRollback(
        {
          ...admitting,
          access: clusterAccess(context),
          spool,
          signal,
          past,
          onLeases: (done, total) => bar.update(done, total),
        },
        { ...common, target: { ...target, snapshot } },
      );
    });
  if (from === '') return plan();
  const { withSnapshotPast } = await import('./snapshot-past.ts');
  return withSnapshotPast(context, options, signal, plan);
}

function apply(context: Context, plan: RollbackPlan, roomBytes: number, wayBack: WayBack): Promise<RollbackResult> {
  return withLongWork(context, 'rolling back', (progress) => {
    const bar = progress.bar('rollback');
    const onProgress = (written: number): void => bar.update(written, plan.changes.length);
    const { signal, onSeveral } = wayBack.begin();
    const announce = (before: bigint): void => {
      progress.clear();
      onSeveral(before);
    };
    return applyRollback(plan, { signal, onSeveral: announce, roomBytes, onProgress });
  });
}

function conclude(
  context: Context,
  options: Options,
  plan: RollbackPlan,
  result: RollbackResult,
  isUncertain: boolean,
): void {
  const { print, settings } = context;
  const { revisions, written, stop } = result;
  const skipped = [...plan.skipped, ...result.skipped];
  const permanent = [...plan.permanent, ...result.permanent];
  const revision = revisions.at(-1) ?? plan.store.revision;
  const transactions = revisions.length;
  const undo = transactions > 0 && !isUncertain ? context.adviser.text(undoCommand(options, result)) : '';
  for (const line of exceptionLines(result, settings.hex)) print.line(line);
  for (const key of result.concurrent)
    context.report(warning`another client modified ${printable(key)} during the rollback; the key keeps that change`);
  if (stop === undefined) {
    const count = transactions === 1 ? 'one transaction' : `${transactions} transactions`;
    print.line(undo ? `rolled back in ${count}, now at revision ${revision}\nto undo: ${undo}` : 'nothing was changed');
  } else if (undo) context.report(`to undo: ${undo}`);
  if (transactions > 0 && options.saveFirst !== '') {
    const range = writtenRange(options, result);
    showSavedState(
      context,
      options.saveFirst,
      range.args.length > 0 ? range : { ...range, args: ['PREFIX'], prefix: true },
    );
  }
  print.report(rollbackReport({ ...asListed(plan, written), skipped, permanent, transactions, revision, undo }));
  if (stop !== undefined) throw explainStop(options, plan, written.length, stop, context.io.interrupts());
  requireComplete(options, { ...plan, skipped });
}

async function run(context: Context, options: Options): Promise<void> {
  const { saveFirst, dryRun, from } = options;
  checkDiffFormat(context, options);
  const signal = context.io.interrupts();
  using spool = new Spool(spoolOptions(context.io));
  if (saveFirst === '' || (dryRun && !isPresent(saveFirst))) return await rollBack(context, options, { spool, signal });
  const { withSavedFirst } = await import('../snapshot/save-first.ts');
  // The plan is made from the saved file, which proves that a second run can finish the job after a compaction.
  const fromFile = { ...options, from: from || saveFirst };
  await withSavedFirst(context, options, signal, (database, revision, isNew) =>
    rollBack(context, fromFile, { spool, signal, saved: { database, revision, isNew } }),
  );
}

async function rollBack(context: Context, options: Options, state: Run): Promise<void> {
  const { signal } = state;
  const prepared = await orInterrupted(signal, () => prepare(context, options, state)).catch((error: unknown) => {
    throw explainRefusal(context, error, options);
  });
  if (prepared === undefined) return;
  const { plan, roomBytes } = prepared;
  const wayBack = new WayBack(context, () => (options.undoRev.length > 0 ? rangesOf(plan.changes) : [options]));
  const result = await apply(context, plan, roomBytes, wayBack);
  conclude(context, options, plan, result, wayBack.showIfUncertain(result));
}

export const command = defineCommand({
  usage: '<key> [range_end]',
  flags,
  mutatesCluster: ({ dryRun }: Options) => !dryRun,
  runsLong: true,
  prints: () => ['line', 'report'],
  options,
  run,
});
