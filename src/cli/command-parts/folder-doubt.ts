/** What `cp`, `mv` and `import` do if their prefixes may not be meant as they were typed. */
import type { FolderDoubt } from '../../operations/keys/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { confirm } from '../io/confirm.ts';
import type { Context } from '../program/context.ts';

/** @param withSlashes the same command, with prefixes that end with a slash */
export function warnOfFolders(context: Context, doubt: FolderDoubt | undefined, withSlashes: string): void {
  if (doubt === undefined) return;
  const hint = doubt.isSerious ? [`hint: to treat the prefixes as folders: ${withSlashes}`] : [];
  context.note(`Warning: ${[...doubt.lines, ...hint].join('\n  ')}`);
}

/** A script is not asked even if it has a terminal, because it would wait for ever. */
export async function confirmFolders({ io, settings }: Context, doubt: FolderDoubt | undefined): Promise<void> {
  if (doubt?.isSerious && isPersonAtShell(io))
    await confirm(io, settings.yes, { text: 'Go on with the prefixes as you typed them?' });
}
