/** `--glob`, which says that the key argument of a command is a pattern. */
import { hint } from '../../base/index.ts';
import type { Glob } from '../../operations/glob/index.ts';
import { badArgs } from '../errors/errors.ts';
import { bool, flagName } from '../flags/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Arguments } from '../program/command.ts';
import type { Context } from '../program/context.ts';

export const globFlag = {
  glob: bool(false, 'take the key as a pattern: * and ? match within a level, and ** across levels'),
} as const;

/**
 * Returns the pattern of a command line with `--glob`.
 * @param conflicts the command's flags that have no meaning for a pattern
 * @throws {CliError} exit code 128
 */
export function patternOf({ args, given }: Pick<Arguments, 'args' | 'given'>, conflicts: readonly string[]): string {
  const conflict = ['prefix', 'fromKey', ...conflicts].find((name) => given.has(name));
  if (conflict !== undefined) throw badArgs(`--glob cannot be combined with --${flagName(conflict)}`);
  const [pattern = '', ...more] = args;
  if (pattern === '' || more.length > 0)
    throw badArgs('--glob needs one pattern', [hint`quote the pattern, so that the shell does not expand it`]);
  return pattern;
}

/** People expect the patterns of their shell, or a star that also matches slashes. Call this if no key has matched. */
export function hintAtGlobSyntax(context: Context): void {
  if (!isPersonAtShell(context.io)) return;
  context.report(
    hint`no key matches. * and ? stop at a slash, and ** matches across levels. [ and { are ordinary characters`,
  );
}

/** The matcher is loaded only by the command lines that have a pattern. */
export const loadGlob = async (pattern: string): Promise<Glob> => {
  const { parseGlob } = await import('../../operations/glob/index.ts');
  return parseGlob(pattern);
};

/** Yields the items whose keys match. */
export async function* matching<Item extends { readonly key: Uint8Array }>(
  items: AsyncIterable<Item>,
  { matches }: Glob,
): AsyncGenerator<Item> {
  for await (const item of items) if (matches(item.key)) yield item;
}
