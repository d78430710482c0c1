/** The rules of the rotation, for `snapshot save --dir`, and for its dry run in `snapshot list`. */
import { hint, printable } from '../../../base/index.ts';
import { parsePeriod, type Period, type Retention } from '../../../operations/backup/index.ts';
import { badArgs } from '../../errors/errors.ts';
import { type FlagValues, freeText, uint } from '../../flags/index.ts';

export const keepFlags = {
  keepLast: uint(0, 'keep the newest N snapshots'),
  keepWithin: freeText('', 'keep all snapshots of the last 48h, 30d or 1y, counted from the newest', {
    empty: 'refused',
  }),
  keepDaily: uint(0, 'keep one snapshot per day for N days'),
  keepWeekly: uint(0, 'keep one snapshot per week for N weeks'),
  keepMonthly: uint(0, 'keep one snapshot per month for N months'),
} as const;

/** @throws {CliError} exit code 128 */
export function retentionOf(values: FlagValues<typeof keepFlags>): Retention {
  const { keepLast: last, keepWithin, keepDaily: daily, keepWeekly: weekly, keepMonthly: monthly } = values;
  return { last, daily, weekly, monthly, within: keepWithin === '' ? undefined : periodOf(keepWithin) };
}

function periodOf(text: string): Period {
  const period = parsePeriod(text);
  if (period !== undefined) return period;
  const count = (unit: string): number => Number(new RegExp(`(\\d+)${unit}`).exec(text)?.[1] ?? 0);
  const plus = (days: number, hours: number): string =>
    Object.entries({ y: count('y'), d: count('d') + days, h: count('h') + hours })
      .map(([unit, amount]) => (amount > 0 ? amount + unit : ''))
      .join('');
  const spellings = hint`m means months in restic, and minutes in our other flags. For months, write ${plus(count('m') * 31, 0)}. For minutes, write ${plus(0, Math.ceil(count('m') / 60))}`;
  const problem = `invalid --keep-within ${printable(text)}: give years, days and hours, in that order, as in 1y, 30d or 2d12h`;
  // With another unit or a fraction, the hint would name a shorter period.
  throw badArgs(problem, count('m') > 0 && /^(\d+[ymdh])+$/.test(text) ? [spellings] : []);
}
