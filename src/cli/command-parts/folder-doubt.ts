/** What `cp`, `mv` and `import` do if their prefixes may not be meant as they were typed. */
import { correction, explained, hint, type ShellCommand, warning } from '../../base/index.ts';
import type { FolderDoubt } from '../../operations/keys/index.ts';
import { commandError } from '../errors/errors.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { canAsk, confirm } from '../io/confirm.ts';
import type { Context } from '../program/context.ts';

/** A script is not asked even if it has a terminal, because it would wait for ever. */
const asksPerson = (io: Context['io']): boolean => isPersonAtShell(io) && canAsk(io);

/**
 * Tells the user about a doubt, before a dry run, a prompt or a run with `--yes`.
 * @param withSlashes the same command, with prefixes that end with a slash
 * @throws {CliError} exit code 1 if the doubt is serious, and nobody can confirm the prefixes
 */
export function checkFolders(
  context: Context,
  doubt: FolderDoubt | undefined,
  withSlashes: ShellCommand,
  isDryRun: boolean,
): void {
  if (doubt === undefined) return;
  const { lines, isSerious } = doubt;
  const hints = isSerious
    ? [hint`to treat the prefixes as folders: ${correction('end both with a slash', withSlashes)}`]
    : [];
  if (isSerious && !isDryRun && !context.settings.yes && !asksPerson(context.io)) {
    const details = [...lines.slice(1), ...hints, hint`to use the prefixes as you typed them, add --yes`];
    throw commandError(`${lines[0]}: nothing was changed`, details);
  }
  context.report(explained(warning`${lines[0] ?? ''}`, [...lines.slice(1), ...hints]));
}

export async function confirmFolders({ io, settings }: Context, doubt: FolderDoubt | undefined): Promise<void> {
  if (doubt?.isSerious) await confirm(io, settings.yes, { text: 'Go on with the prefixes as you typed them?' });
}
