import { etcdctl, rawText } from '../../base/index.ts';
import { formatRevisions, revisionsOf } from '../../operations/rollback/index.ts';
import { showsRemarks } from '../io/audience.ts';
import type { Context } from '../program/context.ts';

/** Keys, or the beginnings of keys, that cover everything that a command has changed. */
interface Scope {
  readonly keys: readonly Uint8Array[];
  readonly isPrefix: boolean;
}

/**
 * Shows a person the command that reverts some revisions. The command names the keys as narrowly as one argument can,
 * because the user may have no permission for other keys.
 */
export function showUndo(context: Context, revisions: readonly bigint[], { keys, isPrefix }: Scope): void {
  if (revisions.length === 0 || !showsRemarks(context.io)) return;
  const prefix = isPrefix || keys.length > 1;
  const shared = commonPrefix(keys.map(rawText));
  const scope = shared === '' ? [] : [shared];
  const undone = formatRevisions(revisionsOf(revisions));
  context.note(`to undo: ${etcdctl`rollback --undo-rev ${undone} ${{ prefix: prefix && shared !== '' }} ${scope}`}`);
}

function commonPrefix([first = '', ...others]: readonly string[]): string {
  const characters = Array.from(first);
  while (!others.every((other) => other.startsWith(characters.join('')))) characters.pop();
  return characters.join('');
}
