/**
 * Finds the date in a file name, and lists all its possible interpretations ("readings"). `name-times.ts` chooses among
 * them.
 */
import { DAY_MS, HOUR_MS } from '../../../base/time/units.ts';
import { OFFSETS, offsetsInPath, offsetsOf, ZONE, zoneText } from './zones.ts';

/** What a name says about the time of a backup. */
export interface Times {
  /**
   * In milliseconds since 1970. For a date without a time, these are the start and the end of the day. They also differ
   * if the abbreviation of the zone has several meanings.
   */
  readonly earliestMs: number;
  readonly latestMs: number;
  readonly hasTime: boolean;
  /** If the name has no zone, and differs from the mtime by the offset of a zone: that zone, such as `UTC-06:00`. */
  readonly mtimeZone?: string | undefined;
}

export interface Reading extends Times {
  /** The order of the fields, such as `dmy`, or `unix`. One job always uses the same order. */
  readonly order: string;
  /** Whether this order of day, month and year is unusual. An unusual order is used only when no common order fits. */
  readonly isRare: boolean;
  /** Whether the digits could just as well be an ID or a counter. */
  readonly isWeak: boolean;
}

export interface NamedDate {
  /** Where the date and its time are in the name. */
  readonly start: number;
  readonly end: number;
  readonly readings: readonly Reading[];
}

const MONTHS = 'january february march april may june july august september october november december'.split(' ');
const WEEKDAYS = 'monday tuesday wednesday thursday friday saturday sunday'.split(' ');
const wordPattern = (words: readonly string[]): string =>
  `(?<![a-z])(?:${words.flatMap((word) => [word, word.slice(0, 3)]).join('|')})(?![a-z])`;
const MONTH_NAME = wordPattern([...MONTHS, 'sept']);
export const MONTH_NAMES = new RegExp(MONTH_NAME, 'gi');
export const WEEKDAY_NAMES = new RegExp(wordPattern(WEEKDAYS), 'gi');

const CLOCK = String.raw`(?<hour>[01]\d|2[0-3])[-_:.h]?(?<minute>[0-5]\d)(?:[-_:.m]?(?<second>[0-5]\d)(?:[._]\d{1,9}(?=[Z+])|\.\d{1,9})?)?`;
const HALF_DAY = '(?:[-_ ]?(?<half>[ap])m(?![a-z]))?';
const TIME = String.raw`(?:[-T_ .:@/\\]|--|__|[-_]at[-_])?${CLOCK}${HALF_DAY}(?<zone>${ZONE})?`;
const SEPARATOR = String.raw`(?<separator>[-_./\\ ])`;
const GAP = '[-_., ]{0,2}';
/**
 * A Unix time must not follow a letter. That excludes the revision in names from `snapshot save --dir`, such as
 * -r1500000000.
 */
const UNIX_TIME = /(?<![a-z\d])(?<unix>1[4-9]\d{8})(?:\d{3}){0,3}(?!\d)/gi;
/** Host names such as ip-10-12-11-25 have the same groups of digits as a date. */
const ADDRESSES = /(?<![a-z])ip(-\d{1,3}){4}(?!\d)|(?<!\d\.?)\d{1,3}(\.\d{1,3}){3}(?!\.?\d)/gi;

const FIELDS: Readonly<Record<string, string>> = {
  Y: String.raw`(?<year>20\d\d)`,
  y: String.raw`(?<year>\d\d)`,
  m: String.raw`(?<month>\d\d)`,
  d: String.raw`(?<day>\d\d)`,
  n: String.raw`(?<month>\d\d?)`,
  e: String.raw`(?<day>\d\d?)`,
  b: `(?<month>${MONTH_NAME})`,
};

interface Spelling extends Pick<Reading, 'order' | 'isRare' | 'isWeak'> {
  readonly pattern: RegExp;
}

const fieldsOf = (order: string): string[] => order.split('').map((letter) => FIELDS[letter] ?? '');

const spelling = (order: string, pattern: string, { isRare = false, isWeak = false } = {}): Spelling => ({
  order: order.toLowerCase().replace('n', 'm').replace('e', 'd'),
  isRare,
  isWeak,
  pattern: new RegExp(String.raw`(?<!\d)${pattern}(?!\d)`, 'gi'),
});

function separated(order: string): string {
  const [first, second, third] = fieldsOf(order);
  return String.raw`${first}${SEPARATOR}${second}\k<separator>${third}(?:${TIME})?`;
}

/** A date without separators. If exactly two more digits follow, they are the hour. */
const joined = (order: string): string => String.raw`${fieldsOf(order).join('')}(?:${TIME}|[01]\d|2[0-3])?`;
/** A six-digit date. The pattern excludes revisions and parts of hexadecimal IDs. */
const joinedShort = (order: string): string =>
  String.raw`(?<!(?:\d[a-z]+|(?<![a-z])(?:r|v|rev)-?))${fieldsOf(order).join('')}(?:${TIME})?(?![a-z])`;
const withName = (order: string): string => `${fieldsOf(order).join(GAP)}(?:${TIME})?`;

const SPELLINGS: readonly Spelling[] = [
  ...['Ymd', 'dmY', 'mdY'].flatMap((order) => [spelling(order, separated(order)), spelling(order, joined(order))]),
  ...['Ydm', 'Yne', 'enY', 'neY'].map((order) => spelling(order, separated(order), { isRare: true })),
  spelling('Ydm', joined('Ydm'), { isRare: true }),
  ...['Ybe', 'ebY', 'beY'].map((order) => spelling(order, withName(order))),
  // The default output of the `date` command: Sat Dec 26 15:45:33 UTC 2026.
  spelling('beY', `${fieldsOf('be').join(GAP)}${TIME}${GAP}(?:[a-z]{2,5}${GAP})?${FIELDS['Y']}`),
  ...['ymd', 'dmy', 'mdy'].flatMap((order) => [
    spelling(order, separated(order), { isWeak: true }),
    spelling(order, joinedShort(order), { isWeak: true }),
  ]),
  ...['dby', 'ybd', 'bdy'].map((order) => spelling(order, withName(order), { isWeak: true })),
  ...['be', 'eb'].map((order) => spelling(order, withName(order), { isWeak: true, isRare: true })),
  { order: 'unix', isRare: false, isWeak: false, pattern: UNIX_TIME },
];

/** Times before 2013 are assumed to be fake, like the fixed mtimes in reproducible archives. */
export const EARLIEST_MS = Date.UTC(2013, 0);
/** Any leap year, because a date without a year may be February 29. */
const LEAP_YEAR = 2024;

/** How long after the time in its name a backup may have been written. */
export const WRITING_MS = 15 * 60_000;
/** k0s puts local time in its file names, although it always appends a Z. */
const K0S = /k0s_backup_[\d-]+T[\d_]+Z/;
/** Bitnami puts UTC in its file names, without naming the time zone. */
const BITNAMI = /(^|[/\\])db-\d{4}-\d\d-\d\d_\d\d-\d\d([./\\]|$)/;

type Fields = Readonly<Record<string, string | undefined>>;
type Position = Pick<NamedDate, 'start' | 'end'>;
type Match = Position & Omit<Spelling, 'pattern'>;

const withoutAddresses = (name: string): string => name.replace(ADDRESSES, (address) => '#'.repeat(address.length));

/**
 * Finds the last date in a name.
 * @param writtenMs when the file was written, which is used to guess a missing time zone or year
 */
export function findDate(name: string, writtenMs: number): NamedDate | undefined {
  const readings = matchesIn(name).flatMap(({ fields, ...match }) => {
    const times = timesOf(fields, name, writtenMs);
    return times ? [{ ...match, ...times }] : [];
  });
  return lastDate(readings);
}

/** Finds only the position of the last date in a name, which needs no mtime. */
export const locateDate = (name: string): Position | undefined =>
  lastDate(matchesIn(name).filter(({ order, fields }) => order === 'unix' || dateOf(fields, LEAP_YEAR) !== undefined));

function matchesIn(name: string): (Match & { readonly fields: Fields })[] {
  const text = withoutAddresses(name);
  const matches = [];
  for (const { pattern, ...kind } of SPELLINGS) {
    // matchAll copies its pattern, which takes much longer than a search that finds nothing.
    if (text.search(pattern) < 0) continue;
    for (const { index: start, 0: found, groups: fields = {} } of text.matchAll(pattern))
      matches.push({ ...kind, fields, start, end: start + found.length });
  }
  return matches;
}

/** A date with a four-digit year is preferred, because a date with a two-digit year may really be a time of day. */
function lastDate<T extends Match>(matches: readonly T[]): (Position & { readonly readings: T[] }) | undefined {
  const strong = matches.filter(({ isWeak }) => !isWeak);
  const candidates = strong.length > 0 ? strong : matches;
  const end = Math.max(...candidates.map((match) => match.end));
  const readings = candidates.filter((match) => match.end === end);
  // Ten digits that look like a Unix time can also be a six-digit date followed by the hour and minute.
  if (readings.some(({ order }) => order === 'unix'))
    readings.push(
      ...matches.filter((each) => each.isWeak && each.end === end).map((each) => ({ ...each, isRare: true })),
    );
  return readings.length === 0 ? undefined : { start: Math.min(...readings.map(({ start }) => start)), end, readings };
}

/** Whether a name has digits such as 2603, 12-25 or 2026-W52, which look like a part of a date. */
export const hasPartOfDate = (name: string): boolean =>
  /(?<![\da-z])(\d{4}|\d{6}|\d{8}|\d\d[-_.]\d\d)(?![\da-z])/i.test(withoutAddresses(name));

function timesOf(fields: Fields, name: string, writtenMs: number): Times | undefined {
  if (fields['unix'] !== undefined) {
    const ms = Number(fields['unix']) * 1000;
    return { earliestMs: ms, latestMs: ms, hasTime: true };
  }
  const date = dateOf(fields, latestYearOf(fields, writtenMs));
  if (date === undefined) return undefined;
  const { hour, minute, second = '00', half, zone = '' } = fields;
  const hasTime = hour !== undefined;
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0);
  const text = `${date}T${hasTime ? `${twoDigits(hours)}:${minute}:${second}` : '23:59:59'}`;
  const clock = { text, startText: hasTime ? text : `${date}T00:00:00`, hasTime };
  // A word elsewhere in the path may only look like a zone, so it is ignored if local time matches the mtime.
  const inPath = hasTime && isJustBefore(Date.parse(text), writtenMs) ? [] : offsetsInPath(name);
  const offsets = K0S.test(name) ? [] : [offsetsOf(zone), inPath].find(({ length }) => length > 0);
  return offsets?.length ? inNamedZone(clock, offsets, writtenMs) : inUnnamedZone(clock, name, writtenMs);
}

/** The reading of a clock, such as `2026-11-25T03:00:00`. For a date without a time, it is the end of the day. */
interface ClockTime {
  readonly text: string;
  /** The start of the day for a date without a time, otherwise the same as `text`. */
  readonly startText: string;
  readonly hasTime: boolean;
}

const isJustBefore = (namedMs: number, writtenMs: number): boolean =>
  writtenMs >= namedMs && writtenMs < namedMs + WRITING_MS;

const inZone = (text: string, offset: number): number => Date.parse(`${text}Z`) - offset * HOUR_MS;

const offsetAt = (ms: number): number => -new Date(ms).getTimezoneOffset() / 60;

/** When summer time ends, the clock shows one hour twice. The mtime tells whether a name is from the second time. */
function inLocalZone(text: string, writtenMs: number): number {
  const secondMs = inZone(text, offsetAt(writtenMs));
  return isJustBefore(secondMs, writtenMs) && offsetAt(secondMs) === offsetAt(writtenMs) ? secondMs : Date.parse(text);
}

/** Of several offsets, prefers the offset that matches the mtime, and then the offset of local time. */
function inNamedZone({ text, startText, hasTime }: ClockTime, offsets: readonly number[], writtenMs: number): Times {
  const preferences = [
    (offset: number) => hasTime && isJustBefore(inZone(text, offset), writtenMs),
    (offset: number) => inZone(text, offset) === inLocalZone(text, writtenMs),
    (offset: number) => inZone(startText, offset) <= writtenMs,
  ];
  const left = preferences.map((fits) => offsets.filter(fits)).find(({ length }) => length > 0) ?? offsets;
  return { earliestMs: inZone(startText, Math.max(...left)), latestMs: inZone(text, Math.min(...left)), hasTime };
}

/**
 * A time without a zone is read as local time. It is read as UTC if that matches the file's mtime, because jobs in
 * containers often use UTC.
 */
function inUnnamedZone({ text, startText, hasTime }: ClockTime, name: string, writtenMs: number): Times {
  const [localMs, utcMs] = [inLocalZone(text, writtenMs), Date.parse(`${text}Z`)];
  const [usualMs, otherMs] = BITNAMI.test(name) ? [utcMs, localMs] : [localMs, utcMs];
  // k0s names its archive after it has saved the snapshot, so the snapshot may be older than the time in the name.
  const firstMs = K0S.test(name) ? otherMs - WRITING_MS : otherMs;
  const isOther = writtenMs < otherMs + WRITING_MS && (!hasTime || writtenMs >= firstMs);
  const latestMs = isOther ? otherMs : usualMs;
  // West of Greenwich, a file that is written just after midnight UTC still belongs to the local day.
  const isInUsualDay = writtenMs > otherMs && writtenMs <= usualMs;
  if (!hasTime) return { earliestMs: Date.parse(startText), latestMs: isInUsualDay ? usualMs : latestMs, hasTime };
  const offset = isJustBefore(latestMs, writtenMs)
    ? undefined
    : OFFSETS.find((each) => isJustBefore(inZone(text, each), writtenMs));
  return { earliestMs: latestMs, latestMs, hasTime, mtimeZone: offset === undefined ? undefined : zoneText(offset) };
}

const monthIndexOf = (month = ''): number =>
  /\d/.test(month) ? Number(month) - 1 : MONTHS.findIndex((each) => each.startsWith(month.toLowerCase()));

/** Returns the year in which a day of a month last occurred before the file was written. */
function latestYearOf({ month, day }: Fields, writtenMs: number): number {
  const year = new Date(writtenMs + DAY_MS).getUTCFullYear();
  return Date.UTC(year, monthIndexOf(month), Number(day)) > writtenMs + DAY_MS ? year - 1 : year;
}

/** Returns a date such as `2026-11-25`, or undefined if there is no such day. */
function dateOf({ year, month, day }: Fields, defaultYear: number): string | undefined {
  const monthIndex = monthIndexOf(month);
  const fullYear = year === undefined ? defaultYear : 2000 + (Number(year) % 100);
  const date = new Date(Date.UTC(fullYear, monthIndex, Number(day)));
  return date.getUTCMonth() === monthIndex && date.getTime() >= EARLIEST_MS
    ? date.toISOString().slice(0, 10)
    : undefined;
}

const twoDigits = (value: number): string => String(value).padStart(2, '0');
