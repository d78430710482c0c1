import { once } from 'node:events';
import { printable } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import {
  applyRollback,
  planRollback,
  type RollbackPlan,
  type RollbackResult,
  type RollbackTarget,
} from '../../operations/rollback/index.ts';
import { clusterAccess } from '../cluster-access.ts';
import { defineCommand } from '../command.ts';
import { canAsk, confirm } from '../confirm.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { planLines, rollbackReport } from '../printers/rollback.ts';
import { progressBar } from '../progress.ts';
import { flags, type Options, options } from './rollback/options.ts';
import { undoCommand } from './rollback/undo-command.ts';
import { orInterrupted } from './snapshot/source.ts';
import { storedRange, withKeys } from './snapshot/key-space.ts';
import { readEncryptionConfig } from './values/encryption-config.ts';

const MAX_LISTED_CHANGES = 50;

async function rollBack(context: Context, options: Options, signal: AbortSignal): Promise<void> {
  const { io, print, settings } = context;
  const plan = await makePlan(context, options, signal);
  for (const warning of plan.warnings) context.note(`Warning: ${warning}`);
  const planned = rollbackReport(plan);
  const lines = planLines(planned, settings.hex, options.dryRun ? Number.POSITIVE_INFINITY : MAX_LISTED_CHANGES).join(
    '\n',
  );
  if (options.dryRun || plan.changes.length === 0) {
    print.line(`${lines}\nnothing was changed${options.dryRun ? ' (--dry-run)' : ''}`);
    print.rollback(planned);
    return requireComplete(plan, options, []);
  }
  if (settings.yes || !canAsk(io)) print.line(lines);
  if (!settings.yes && !canAsk(io)) {
    throw new CliError(ExitCode.Error, 'not confirmed: nothing was done', {
      details: ['hint: without a terminal, add --yes'],
    });
  }
  signal.throwIfAborted();
  await Promise.race([confirm(io, settings.yes, { text: `${lines}\nApply these changes?` }), once(signal, 'abort')]);
  signal.throwIfAborted();
  const result = await apply(context, plan, undoCommand(options, plan));
  const undo = undoCommand(options, plan, result);
  const transactions = result.transactions === 1 ? 'one transaction' : `${result.transactions} transactions`;
  print.line(`rolled back in ${transactions}, now at revision ${result.revision}\nto undo: ${undo}`);
  print.rollback({ ...planned, transactions: result.transactions, revision: result.revision, undo });
  requireComplete(plan, options, result.concurrent);
}

async function makePlan(context: Context, options: Options, signal: AbortSignal): Promise<RollbackPlan> {
  const { range, toRev, undoRev, from, allowVolumeDeletion } = options;
  const encryption = await readEncryptionConfig(options.encryptionConfig);
  const dropExpiredLeases = options.expiredLeases === 'permanent';
  const plan = (target: RollbackTarget): Promise<RollbackPlan> =>
    planRollback(
      { access: clusterAccess(context), signal },
      { range, target, dropExpiredLeases, allowVolumeDeletion, encryption },
    );
  if (undoRev > 0n)
    return plan({ kind: 'undo', revision: undoRev }).catch((error: unknown) => explainDenial(error, options));
  if (from === '') return plan({ kind: 'revision', revision: toRev });
  const { liveKeys, verifySnapshot } = await import('../../snapshot/index.ts');
  return withKeys(context, { path: from, timeout: context.settings.commandTimeoutMs }, async (database) => {
    // A key that damage hides would be deleted from the cluster.
    const { isSound, problems, digest } = await verifySnapshot(database.file.path, { signal });
    if (!isSound) {
      throw new CliError(ExitCode.Error, `${from} is damaged: nothing was changed`, {
        details: [problems[0] ?? 'its digest differs', 'hint: use another backup, or etcdutl salvage'],
      });
    }
    if (digest === 'absent' && !options.skipHashCheck) {
      throw new CliError(ExitCode.Error, `${from} has no digest: nothing was changed`, {
        details: [
          "cause: its values cannot be verified, and a member's database lacks the last writes, which are in the log",
          'hint: make a snapshot of the data directory with etcdutl salvage, or add --skip-hash-check',
        ],
      });
    }
    return plan({ kind: 'snapshot', keys: liveKeys(database, { range: storedRange(range), revision: toRev, signal }) });
  });
}

function explainDenial(error: unknown, { args }: Options): never {
  if (args.length > 0 || !(error instanceof ClientError) || !error.message.includes('permission denied')) throw error;
  throw new CliError(ExitCode.Error, error.message, {
    details: ['hint: without a key, --undo-rev reads all keys: add a key, or a prefix with --prefix'],
  });
}

function apply(context: Context, plan: RollbackPlan, undo: string): Promise<RollbackResult> {
  const bar = progressBar(context.io, 'rollback');
  const total = plan.changes.length;
  let isFirst = true;
  return applyRollback(plan, (written) => {
    // Now, because the process may be killed before it has finished.
    if (isFirst && written < total)
      context.note(`this takes several transactions; if it stops, run it again, or undo it: ${undo}`);
    isFirst = false;
    bar.update(written, total);
  }).finally(() => bar.clear());
}

/** Exit code 0 means that every key has the requested state. */
function requireComplete(
  { skipped }: RollbackPlan,
  { expiredLeases }: Options,
  concurrent: readonly Uint8Array[],
): void {
  const count = (wanted: string): number => skipped.filter(({ reason }) => reason === wanted).length;
  const expired = expiredLeases === 'fail' ? count('lease-expired') : 0;
  const details = [
    ...(expired > 0
      ? [`keys whose lease is gone: ${expired}; choose --expired-leases=skip or --expired-leases=permanent`]
      : []),
    ...(count('modified') > 0 ? [`keys that were modified later: ${count('modified')}; --to-rev overwrites them`] : []),
    ...concurrent.map((key) => `another client modified ${printable(key)} during the rollback`),
  ];
  if (details.length > 0) throw new CliError(ExitCode.Error, 'some keys are not rolled back', { details });
}

export const command = defineCommand({
  usage: '[options] <key> [range_end]',
  long: `Bring keys back to an earlier revision or to a snapshot, or revert one revision. It shows the plan and asks;
scripts need --yes. It never overwrites a change made after the plan, and can be run again if it was interrupted.`,
  examples: [
    'etcdctl rollback --undo-rev 1042',
    'etcdctl rollback /app/ --prefix --to-rev 1041 --dry-run',
    'etcdctl rollback /app/config --from backup.db --yes',
  ],
  flags,
  mutatesCluster: ({ dryRun }: Options) => !dryRun,
  prints: () => ['rollback'],
  options,
  run: (context, given) => {
    const signal = context.io.interrupts();
    return orInterrupted(signal, () => rollBack(context, given, signal));
  },
});
