/**
 * Reads the times in the names of a folder's backups. Names of the same form are read together, to decide whether an
 * ambiguous date such as 05-06 is in May or in June.
 */
import { DAY_MS } from '../../../base/time/units.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { findDate, type Reading, type Times, WRITING_MS } from './dates.ts';
import { formOf } from './names.ts';

export interface NamedFile {
  readonly name: string;
  /** When the file was written. A backup is not newer than its file. */
  readonly writtenMs: number;
}

/** A backup was saved between these times. */
export interface NameTime extends Times {
  /** False if the date is ambiguous. The two times then cover all its possible interpretations. */
  readonly isSettled: boolean;
}

interface Dated extends NamedFile {
  readonly readings: readonly Reading[];
}

/**
 * An interpretation of the dates in file names is rejected if it implies only one backup a year. For example, 20-12-26,
 * 21-12-26 and 22-12-26 are three consecutive days, not the same day in three years.
 */
const YEARLY_MS = 360 * DAY_MS;

/** If six digits give a date this long before the file was written, they are more likely a time of day or a counter. */
const SIX_DIGITS_MS = 3 * 365 * DAY_MS;

/** Returns the time of each file, or undefined if its name has none. */
export function timesInNames(files: readonly NamedFile[]): (NameTime | undefined)[] {
  const dated = files.map((file): Dated => ({ ...file, readings: possibleReadings(file) }));
  const times = new Map<Dated, NameTime | undefined>();
  for (const group of groupBy(dated, ({ name }) => formOf(name)).values()) {
    const orders = settle(group);
    for (const file of group) {
      // If no order of fields fits all names, the job has changed its date format, or the digits are not dates.
      const own = orders.length > 0 || file.readings.every(({ isWeak }) => isWeak) ? orders : settle([file]);
      times.set(file, timeOf(file.readings.filter(({ order }) => own.includes(order))));
    }
  }
  return dated.map((file) => times.get(file));
}

/** Returns the plausible readings of the date in a name. One day of tolerance allows for different time zones. */
function possibleReadings({ name, writtenMs }: NamedFile): Reading[] {
  const date = findDate(name, writtenMs);
  const isSixDigits = /^\d{6}$/.test(name.slice(date?.start, date?.end));
  const readings = (date?.readings ?? []).filter(
    ({ latestMs }) => !isSixDigits || writtenMs - latestMs < SIX_DIGITS_MS,
  );
  const isPast = ({ earliestMs }: Reading): boolean => earliestMs <= writtenMs + DAY_MS;
  const past = readings.filter(isPast);
  // If the usual order of day, month and year gives a future date, a wrong clock is more likely than an unusual order.
  return past.some(({ isRare }) => !isRare) ? past : readings.filter((each) => (isPast(each) ? true : !each.isWeak));
}

const readingIn = ({ readings }: Dated, order: string): Reading | undefined =>
  readings.find((reading) => reading.order === order);

const matchesMtimeExactly = ({ hasTime, latestMs, mtimeZone }: Reading, { writtenMs }: Dated): boolean =>
  hasTime && (mtimeZone !== undefined || (writtenMs >= latestMs && writtenMs < latestMs + WRITING_MS));

/** Returns the orders of date fields, such as `dmy`, that remain plausible for all names of the group. */
function settle(group: readonly Dated[]): string[] {
  const fitsAll = (order: string, fits: (reading: Reading, file: Dated) => boolean): boolean =>
    group.every((file) => file.readings.some((reading) => reading.order === order && fits(reading, file)));
  let orders = [...new Set(group[0]?.readings.map(({ order }) => order))].filter((order) => fitsAll(order, () => true));
  const prefer = (isPreferred: (order: string) => boolean): void => {
    const preferred = orders.filter(isPreferred);
    if (preferred.length > 0) orders = preferred;
  };
  const isUsual = (order: string): boolean => group.some((file) => readingIn(file, order)?.isRare === false);
  const matchesMtime = ({ earliestMs, latestMs }: Reading, { writtenMs }: Dated): boolean =>
    writtenMs >= earliestMs - DAY_MS && writtenMs <= latestMs + DAY_MS;
  const spans = new Map(orders.map((order) => [order, spanOf(group, order)]));
  // In 06-22-2024-06-16, the year and the time of day look like a date too. That date is the same in all names.
  if (orders.some((order) => (spans.get(order)?.count ?? 0) >= 3)) prefer((order) => spans.get(order)?.count !== 1);
  // Prefer the order that matches the mtimes. For a single file and a rare order, a match could be a coincidence.
  prefer((order) => (group.length > 1 || isUsual(order)) && fitsAll(order, matchesMtime));
  prefer(isUsual);
  prefer((order) => fitsAll(order, matchesMtimeExactly));
  prefer((order) => (spans.get(order)?.gapMs ?? 0) < YEARLY_MS);
  // If day and month are swapped, daily backups look monthly, so prefer the order of fields that gives shorter gaps
  // between backups. The swap can also make monthly backups look daily. That case is recognised because the last
  // backup's date then comes out earlier.
  prefer((order) => {
    const { count = 0, gapMs = 0, lastMs = 0 } = spans.get(order) ?? {};
    const isDenser = (other: string): boolean =>
      gapMs < (spans.get(other)?.gapMs ?? 0) && lastMs >= (spans.get(other)?.lastMs ?? 0);
    return count >= 3 && orders.every((other) => other === order || isDenser(other));
  });
  return orders;
}

/** The number of days with a backup, the average gap between those days, and the last day. */
function spanOf(group: readonly Dated[], order: string): { count: number; gapMs: number; lastMs: number } {
  const dayOf = (file: Dated): number => new Date(readingIn(file, order)?.earliestMs ?? 0).setHours(0, 0, 0, 0);
  const days = [...new Set(group.map(dayOf))].toSorted((a, b) => a - b);
  const [firstMs = 0, lastMs = 0] = [days[0], days.at(-1)];
  return { count: days.length, gapMs: (lastMs - firstMs) / Math.max(1, days.length - 1), lastMs };
}

function timeOf(readings: readonly Reading[]): NameTime | undefined {
  if (readings.length === 0) return undefined;
  const ends = readings.map(({ latestMs }) => latestMs);
  return {
    earliestMs: Math.min(...readings.map(({ earliestMs }) => earliestMs)),
    latestMs: Math.max(...ends),
    hasTime: readings.every(({ hasTime }) => hasTime),
    mtimeZone: readings.find(({ mtimeZone }) => mtimeZone)?.mtimeZone,
    isSettled: new Set(ends).size === 1,
  };
}
