import type { Invocation } from '../../command.ts';
import { connectionArguments } from '../../connection-arguments.ts';
import type { Context } from '../../context.ts';
import { shellWord } from '../../shell-word.ts';

/**
 * Shows the command that reverts a deletion. `ssh -t` and `kubectl exec -it` merge stderr into the output that a script
 * reads, so this needs a sign of a person: an interactive shell, or a context, which Go's etcdctl does not have.
 */
export function showUndoHint(
  context: Context,
  flags: { readonly prefix: boolean; readonly fromKey: boolean },
  { args, given }: Invocation,
  revision: bigint,
): void {
  if (context.settings.context === undefined && context.io.isShellJob?.() !== true) return;
  const scope = flags.prefix ? ['--prefix'] : flags.fromKey ? ['--from-key'] : [];
  const dash = args.some((arg) => arg.startsWith('-')) ? ['--'] : [];
  const words = [...connectionArguments(flags, given), '--undo-rev', String(revision), ...scope, ...dash, ...args];
  context.note(`to undo: etcdctl rollback ${words.map(shellWord).join(' ')}`);
}
