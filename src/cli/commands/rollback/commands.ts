/** The rollback commands that a rollback suggests. */
import { etcdctl, type ShellCommand } from '../../../base/index.ts';
import { commonScope, formatRevisions, revisionsOf, type RollbackResult } from '../../../operations/rollback/index.ts';
import { printedGuardFlags } from '../../command-parts/guard-flags.ts';
import { type RangeWords, wordsFor } from '../../command-parts/undo-hint.ts';
import type { Options } from './options.ts';

/**
 * Returns the rollback command line with some options changed. It never includes `--yes`, so the user confirms the new
 * plan.
 */
export function rollbackCommand(options: Options, changes: Partial<Options> = {}): ShellCommand {
  const { args, undoRev, toRev, from, expiredLeases, maxRequestBytes, ...switches } = {
    ...options,
    ...changes,
  };
  const { prefix, fromKey, skipHashCheck, includeLocks, skipConflicts, dryRun, diff } = switches;
  const rest = {
    from: from === switches.saveFirst ? undefined : from || undefined,
    skipHashCheck,
    saveFirst: switches.saveFirst || undefined,
    minFree: (switches.saveFirst && switches.minFree) || undefined,
    freeSpace: switches.freeSpace,
    expiredLeases: expiredLeases === 'fail' ? undefined : expiredLeases,
    includeLocks,
    skipConflicts,
    ...printedGuardFlags(switches),
    maxRequestBytes: maxRequestBytes || undefined,
    dryRun,
    diff,
  };
  return undoRev.length > 0
    ? etcdctl`rollback --undo-rev ${formatRevisions(undoRev)} ${{ prefix, fromKey }} ${args} ${{ ...rest }}`
    : etcdctl`rollback ${{ toRev: toRev || undefined, prefix, fromKey }} ${args} ${{ ...rest }}`;
}

/** Returns the command that reverts exactly the transactions that this rollback wrote. */
export function undoCommand(options: Options, result: RollbackResult): ShellCommand {
  return rollbackCommand(options, {
    ...writtenRange(options, result),
    undoRev: revisionsOf(result.revisions),
    from: '',
    saveFirst: '',
    freeSpace: false,
    diff: false,
    skipHashCheck: false,
    expiredLeases: 'fail',
    skipConflicts: false,
    allowVolumeDeletion: false,
    allowTerminating: false,
    allowUnreadable: false,
    allowPartialNames: false,
  });
}

/** Returns the user's range, or else the common prefix of the written keys, which needs no permission to read other keys. */
export const writtenRange = (options: Options, { written }: RollbackResult): RangeWords =>
  options.args.length > 0 ? options : wordsFor(commonScope(written.map(({ key }) => key)).key, true);
