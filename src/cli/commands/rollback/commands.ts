/** The rollback commands that a rollback suggests. */
import { etcdctl, utf8Decode } from '../../../base/index.ts';
import type { List } from '../../../base/list.ts';
import { type Change, formatRevisions, revisionsOf, type RollbackResult } from '../../../operations/rollback/index.ts';
import type { Options } from './options.ts';

/**
 * Returns the rollback command line with some options changed. It never includes `--yes`, so the user confirms the new
 * plan.
 */
export function rollbackCommand(options: Options, changes: Partial<Options> = {}): string {
  const { args, undoRev, toRev, from, expiredLeases, encryptionConfig, maxRequestBytes, ...switches } = {
    ...options,
    ...changes,
  };
  const { prefix, fromKey, skipHashCheck, includeLocks, skipConflicts, allowVolumeDeletion, allowTerminating, dryRun } =
    switches;
  const rest = {
    from: from === switches.saveFirst ? undefined : from || undefined,
    skipHashCheck,
    saveFirst: switches.saveFirst || undefined,
    freeSpace: switches.freeSpace,
    expiredLeases: expiredLeases === 'fail' ? undefined : expiredLeases,
    includeLocks,
    skipConflicts,
    allowVolumeDeletion,
    allowTerminating,
    encryptionConfig: encryptionConfig || undefined,
    maxRequestBytes: maxRequestBytes || undefined,
    dryRun,
  };
  return undoRev.length > 0
    ? etcdctl`rollback --undo-rev ${formatRevisions(undoRev)} ${{ prefix, fromKey }} ${args} ${{ ...rest }}`
    : etcdctl`rollback ${{ toRev: toRev || undefined, prefix, fromKey }} ${args} ${{ ...rest }}`;
}

/** Returns the command that reverts exactly the transactions that this rollback wrote. */
export function undoCommand(options: Options, { revisions, written }: RollbackResult): string {
  // Restrict the undo command to the common prefix of the written keys. It reverts the same changes, but needs no
  // permission to read other keys.
  const shared = options.args.length > 0 ? undefined : commonPrefix(written);
  return rollbackCommand(options, {
    ...(shared !== undefined && { args: shared ? [shared] : [], prefix: shared !== '', fromKey: false }),
    undoRev: revisionsOf(revisions),
    from: '',
    saveFirst: '',
    freeSpace: false,
    skipHashCheck: false,
    expiredLeases: 'fail',
    skipConflicts: false,
    allowVolumeDeletion: false,
    allowTerminating: false,
  });
}

/** Returns the common prefix of the keys, cut before the first byte that is not printable ASCII. */
function commonPrefix(changes: List<Change>): string {
  let prefix = changes.at(0)?.key ?? new Uint8Array(0);
  for (const { key } of changes) {
    const end = prefix.findIndex((byte, at) => byte !== key[at]);
    if (end >= 0) prefix = prefix.subarray(0, end);
  }
  return /^[ -~]*/.exec(utf8Decode(prefix))?.[0] ?? '';
}
