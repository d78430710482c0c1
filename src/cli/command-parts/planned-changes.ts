/** Lists and confirms the planned changes of `rollback` and `import`. It shows no values, which may be secrets. */
import { hint } from '../../base/index.ts';
import type { List } from '../../base/list.ts';
import type { GuardedChange } from '../../operations/guarded-writer/index.ts';
import { changeKind } from '../../operations/rollback/index.ts';
import { commandError } from '../errors/errors.ts';
import { canAsk } from '../io/confirm.ts';
import { changeMarks, keyText } from '../printers/stored.ts';
import type { Context } from '../program/context.ts';

export const MAX_LISTED_CHANGES = 50;

export const isLeased = ({ lease, currentLease }: GuardedChange): boolean => Boolean(lease || currentLease);

export function* changeLines(
  changes: List<GuardedChange>,
  isHex: boolean,
  limit: number,
): Generator<string, undefined> {
  for (const change of changes.slice(0, Math.min(limit, changes.length)))
    yield `${changeMarks[changeKind(change)]} ${keyText(change.key, isHex)}${isLeased(change) ? ' (live lease)' : ''}`;
  if (changes.length > limit) yield `and ${changes.length - limit} more (--dry-run lists all)`;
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
