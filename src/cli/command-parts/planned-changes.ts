/** Lists and confirms the planned changes of `rollback` and `import`. Only `--diff` shows values, which may be secrets. */
import { hint } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import type { GuardedChange } from '../../operations/guarded-writer/index.ts';
import { changeKind } from '../../operations/rollback/index.ts';
import { badFeature, commandError } from '../errors/errors.ts';
import { bool } from '../flags/index.ts';
import { canAsk } from '../io/confirm.ts';
import { changeMarks } from '../printers/key-changes.ts';
import { keyText } from '../printers/keys-and-values.ts';
import type { Context } from '../program/context.ts';
import { readEncryptionConfig } from './values/encryption-config.ts';

const MAX_LISTED_CHANGES = 50;

export const diffFlag = { diff: bool(false, 'show the changed lines of each value in the plan') } as const;

interface Listing {
  readonly diff: boolean;
  readonly dryRun: boolean;
  readonly encryptionConfig: string;
}

/** @throws {CliError} exit code 4 */
export function checkDiffFormat({ settings: { format } }: Context, { diff }: Pick<Listing, 'diff'>): void {
  if (diff && format !== 'simple') throw badFeature(`--diff cannot be combined with the output format ${format}`);
}

/**
 * With `--diff`, prints the changes with their values. Returns how many changes the plan itself still has to list.
 * @param currentValueOf returns the value that a change replaces, as the plan has kept it
 */
export async function listValues<Change extends GuardedChange>(
  context: Context,
  { diff, dryRun, encryptionConfig }: Listing,
  changes: List<Change>,
  currentValueOf: (change: Change) => Uint8Array | undefined,
): Promise<number> {
  if (!diff) return dryRun ? Infinity : MAX_LISTED_CHANGES;
  const { printValueChanges } = await import('./planned-values.ts');
  const titleOf = (change: GuardedChange): string => changeLine(change, context.settings.hex);
  await printValueChanges(context.print, changes, {
    titleOf,
    currentValueOf,
    encryption: await readEncryptionConfig(encryptionConfig),
  });
  return 0;
}

export const isLeased = ({ lease, currentLease }: GuardedChange): boolean => Boolean(lease || currentLease);

const changeLine = (change: GuardedChange, isHex: boolean): string =>
  `${changeMarks[changeKind(change)]} ${keyText(change.key, isHex)}${isLeased(change) ? ' (live lease)' : ''}`;

export function* changeLines(
  changes: List<GuardedChange>,
  isHex: boolean,
  limit: number,
): Generator<string, undefined> {
  for (const change of changes.slice(0, Math.min(limit, changes.length))) yield changeLine(change, isHex);
  if (limit > 0 && changes.length > limit) yield `and ${changes.length - limit} more (--dry-run lists all)`;
}

/** The keys are copied, because a view into the shared buffer would keep the values in memory too. */
export const changesJson = (changes: List<GuardedChange>) =>
  Array.from(changes, (change) => ({ change: changeKind(change), key: Buffer.from(change.key) }));

/** Prints the plan if no prompt will show it. @throws {CliError} if nobody can confirm the plan */
export function requireConfirmable({ io, print, settings }: Context, plan: string): void {
  if (settings.yes || !canAsk(io)) print.line(plan);
  if (!settings.yes && !canAsk(io))
    throw commandError('not confirmed: nothing was done', [hint`without a terminal, add --yes`]);
}
