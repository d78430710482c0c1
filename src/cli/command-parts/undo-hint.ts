/** Shows a person the commands that revert a change. */
import { advice, etcdctl, rawText } from '../../base/index.ts';
import { formatRevisions, narrowScopes, revisionsOf, undoScopes } from '../../operations/rollback/index.ts';
import type { List } from '../../base/collections/list.ts';
import type { Connection, GuardedChange } from '../../operations/guarded-writer/index.ts';
import { showsRemarks } from '../io/audience.ts';
import type { Context } from '../program/context.ts';
import type { TypedRange } from './ranges.ts';

/** A range of keys, as a command line names it. */
export interface RangeWords extends Pick<TypedRange, 'args' | 'mistypedEnd'> {
  readonly prefix: boolean;
  readonly fromKey: boolean;
}

export const wordsFor = (key: Uint8Array, isPrefix: boolean): RangeWords => ({
  args: key.length > 0 ? [rawText(key)] : [],
  prefix: isPrefix && key.length > 0,
  fromKey: false,
  mistypedEnd: undefined,
});

/** Returns ranges that cover the keys of a plan. `narrowScopes` explains `prefixes`. */
export const rangesOf = (changes: List<GuardedChange>, prefixes?: readonly Uint8Array[]): RangeWords[] =>
  narrowScopes(
    changes.map(({ key }) => key),
    prefixes,
  ).map(({ key, isPrefix }) => wordsFor(key, isPrefix));

export function showUndo(context: Context, revisions: readonly bigint[], range: RangeWords): void {
  if (revisions.length > 0 && showsRemarks(context)) reportUndo(context, revisions, range);
}

function reportUndo(context: Context, revisions: readonly bigint[], { args, prefix, fromKey }: RangeWords): void {
  const undone = formatRevisions(revisionsOf(revisions));
  context.report(advice`to undo: ${etcdctl`rollback --undo-rev ${undone} ${{ prefix, fromKey }} ${args}`}`);
}

/** Shows the way back that needs no history. Unlike the undo, it also reverts later changes of the range. */
export function showSavedState(
  context: Context,
  from: string,
  { args, prefix, fromKey, mistypedEnd }: RangeWords,
): void {
  // `rollback --from` refuses a mistyped range end.
  if (!showsRemarks(context) || mistypedEnd) return;
  const allowPartialNames = prefix && /[^/]$/.test(args[0] ?? '');
  const command = etcdctl`rollback ${{ from, prefix, fromKey, allowPartialNames }} ${args}`;
  context.report(advice`after a compaction, to return the whole range to the saved state: ${command}`);
}

interface ChangedKeys {
  /** Keys or prefixes that cover every change, in the order in which they have to be reverted. */
  readonly keys: Iterable<Uint8Array>;
  readonly isPrefix: boolean;
  /** Whether scripts get the undo too. */
  readonly isForScripts?: boolean;
  /** Whether this run may have continued an interrupted run. */
  readonly mayBeContinued?: boolean;
}

/** Like `showUndo`, for keys that may lie in separate ranges of the user's permissions. */
export async function showUndoOfKeys(
  context: Context,
  store: Connection,
  revisions: readonly bigint[],
  { keys, isPrefix, isForScripts = false, mayBeContinued = false }: ChangedKeys,
): Promise<void> {
  if (revisions.length === 0 || !(isForScripts || showsRemarks(context))) return;
  const scopes = await undoScopes(store, keys, isPrefix);
  if (scopes.length > 1)
    context.report(
      `with your permissions, the undo takes ${scopes.length} commands. Run them in order, and stop if one fails`,
    );
  for (const scope of scopes) reportUndo(context, revisions, wordsFor(scope.key, scope.isPrefix));
  if (mayBeContinued)
    context.report('the undo covers only this run. If an earlier run was interrupted, run its undo afterwards');
}
