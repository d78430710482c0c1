import { DAY_MS } from '../../base/time/units.ts';
import { groupBy } from '../../base/collections/group-by.ts';
import type { BackupFile } from './files.ts';

/** A length of time as restic has it. A year is a year of the calendar. */
export interface Period {
  readonly years: number;
  readonly hours: number;
}

/** Which snapshots to keep. Without any rule, no snapshot is removed. */
export interface Retention {
  readonly last?: number | undefined;
  readonly daily?: number | undefined;
  readonly weekly?: number | undefined;
  readonly monthly?: number | undefined;
  /** Keeps the snapshots of this period before the newest snapshot. */
  readonly within?: Period | undefined;
}

export type Rule = keyof Retention;

export const hasRules = ({ within, ...counts }: Retention): boolean =>
  [within?.years, within?.hours, ...Object.values(counts)].some(Boolean);

/** Reads a period such as `36h`, `30d` or `1y7d`. Returns undefined for any other text. */
export function parsePeriod(text: string): Period | undefined {
  const [found, years = 0, days = 0, hours = 0] = /^(?:(\d{1,4})y)?(?:(\d{1,6})d)?(?:(\d{1,7})h)?$/.exec(text) ?? [];
  return found ? { years: Number(years), hours: Number(days) * 24 + Number(hours) } : undefined;
}

const dayOf = ({ savedAt }: BackupFile): number => Math.floor(savedAt.getTime() / DAY_MS);
/** Weeks begin on Monday, and the first day of the epoch was a Thursday. */
const weekOf = (file: BackupFile): number => Math.floor((dayOf(file) + 3) / 7);
const monthOf = ({ savedAt }: BackupFile): number => savedAt.getUTCFullYear() * 12 + savedAt.getUTCMonth();

function before(time: Date, { years, hours }: Period): Date {
  const start = new Date(time);
  start.setUTCFullYear(start.getUTCFullYear() - years);
  start.setUTCHours(start.getUTCHours() - hours);
  return start;
}

/**
 * Returns the rules that keep each snapshot. A snapshot without a rule is to be removed. The newest snapshot is always kept.
 * @param files valid snapshots with no restore or wipe of the cluster between them, the newest first
 * @param end the time from which `within` counts back
 */
export function rulesKeeping(files: readonly BackupFile[], keep: Retention, end: Date): Map<BackupFile, Rule[]> {
  const rules = new Map(files.map((file) => [file, new Set<Rule>()]));
  // Hours of unconfirmed snapshots, as during a CORRUPT alarm, must not push out the last backups from before them.
  for (const counted of [files, files.filter(({ isUnconfirmed }) => !isUnconfirmed)])
    for (const [rule, some] of keptByEachRule(counted, keep, end)) for (const file of some) rules.get(file)?.add(rule);
  return new Map(Array.from(rules, ([file, keeping]) => [file, [...keeping]]));
}

function keptByEachRule(files: readonly BackupFile[], keep: Retention, end: Date): [Rule, readonly BackupFile[]][] {
  const { last = 0, daily = 0, weekly = 0, monthly = 0, within } = keep;
  const start = within && before(end, within);
  return [
    ['last', files.slice(0, Math.max(1, last))],
    ['within', start ? files.filter(({ savedAt }) => savedAt > start) : []],
    ['daily', newestOfEach(files, dayOf).slice(0, daily)],
    ['weekly', newestOfEach(files, weekOf).slice(0, weekly)],
    ['monthly', newestOfEach(files, monthOf).slice(0, monthly)],
  ];
}

const newestOfEach = (files: readonly BackupFile[], periodOf: (file: BackupFile) => number): BackupFile[] =>
  [...groupBy(files, (file) => String(periodOf(file))).values()].map(([newest]) => newest);
