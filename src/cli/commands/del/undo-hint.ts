import { etcdctl } from '../../../base/index.ts';
import type { Invocation } from '../../program/command.ts';
import type { Context } from '../../program/context.ts';

/** Shows the command that reverts a deletion. Call it only if `showsRemarks` allows a hint. */
export function showUndoHint(
  context: Context,
  flags: { readonly prefix: boolean; readonly fromKey: boolean },
  { args }: Invocation,
  revision: bigint,
): void {
  const { prefix, fromKey } = flags;
  context.note(`to undo: ${etcdctl`rollback --undo-rev ${revision} ${{ prefix, fromKey }} ${args}`}`);
}
