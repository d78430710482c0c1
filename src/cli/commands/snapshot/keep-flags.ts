/** The rules of the rotation, for `snapshot save --dir`, and for its dry run in `snapshot list`. */
import { hint, printable } from '../../../base/index.ts';
import { parsePeriod, type Period, type Retention } from '../../../operations/backup/index.ts';
import { badArgs } from '../../errors/errors.ts';
import { type FlagValues, freeText, uint } from '../../flags/index.ts';

export const keepFlags = {
  keepLast: uint(0, 'keep the newest N snapshots'),
  keepWithin: freeText('', 'keep all snapshots of this time before the newest, such as 48h, 30d or 1y', {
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
  const count = Number(/(\d+)m/.exec(text)?.[1]);
  const spellings = hint`m means months in restic, and minutes in our other flags. For months, write ${count * 31}d. For minutes, write ${Math.ceil(count / 60)}h`;
  const problem = `invalid --keep-within ${printable(text)}: give years, days and hours, in that order, as in 1y, 30d or 2d12h`;
  throw badArgs(problem, count > 0 ? [spellings] : []);
}
