/** The time zones in the names of backups. An offset is the number of hours that a zone is ahead of UTC. */

/** The abbreviations that `date +%Z` prints. Some of them stand for several zones. */
const ABBREVIATIONS: ReadonlyMap<string, readonly number[]> = new Map(
  Object.entries({
    UTC: [0],
    GMT: [0],
    WET: [0],
    WEST: [1],
    BST: [1],
    CET: [1],
    CEST: [2],
    EET: [2],
    EEST: [3],
    MSK: [3],
    WAT: [1],
    SAST: [2],
    IST: [5.5, 2, 1],
    IDT: [3],
    PKT: [5],
    WIB: [7],
    WITA: [8],
    WIT: [9],
    HKT: [8],
    SGT: [8],
    JST: [9],
    KST: [9],
    AWST: [8],
    ACST: [9.5],
    ACDT: [10.5],
    AEST: [10],
    AEDT: [11],
    NZST: [12],
    NZDT: [13],
    HST: [-10],
    AKST: [-9],
    AKDT: [-8],
    PST: [-8, 8],
    PDT: [-7],
    MST: [-7],
    MDT: [-6],
    CST: [-6, -5, 8],
    CDT: [-5, -4],
    EST: [-5],
    EDT: [-4],
    AST: [-4],
    ADT: [-3],
    NST: [-3.5],
    NDT: [-2.5],
  }),
);

const WORD = String.raw`(?:(?:UTC|GMT)[-+][01]?\d(?::?[0-5]\d)?(?!\d)|${[...ABBREVIATIONS.keys()].join('|')})(?![a-zA-Z])`;
const WORDS = new RegExp(`(?<![a-zA-Z])${WORD}`, 'g');
const HOURS_AND_MINUTES = String.raw`[01]\d(?::?[0-5]\d)?`;
/** A dash and four digits can also be a counter. They count as a zone in an ISO time, or if America has that zone. */
const NEGATIVE = String.raw`-[01]\d:[0-5]\d|(?<=T[\d:.]+)-[01]\d(?:00|30|45)|-0[2-9][03]0`;

/** The pattern of a zone that directly follows a time of day. */
export const ZONE = String.raw`Z|[-_ .]?${WORD}|\+${HOURS_AND_MINUTES}|[-_ ][-+]${HOURS_AND_MINUTES}|${NEGATIVE}`;

/** The offsets that are in use. */
export const OFFSETS: readonly number[] = Array.from({ length: 26 }, (_, at) => at - 11).concat([
  -3.5, -2.5, 3.5, 4.5, 5.5, 5.75, 6.5, 9.5, 10.5,
]);

/** Returns the offsets that a match of `ZONE` can mean. A word in small letters, such as `west`, means no zone. */
export function offsetsOf(zone: string): readonly number[] {
  const [, word, sign, hours, minutes = 0] = /([a-z]*)(?:([-+])(\d\d??):?(\d\d)?)?$/i.exec(zone) ?? [];
  if (hours === undefined) return /^(z|utc|gmt)$/i.test(word ?? '') ? [0] : (ABBREVIATIONS.get(word ?? '') ?? []);
  const offset = (sign === '-' ? -1 : 1) * (Number(hours) + Number(minutes) / 60);
  // In a name such as 0300UTC-2.db, the number may be a counter.
  return word && sign === '-' ? [offset, 0] : [offset];
}

/** Returns the offsets of the last zone that is a word of its own in a path, as in `CET/etcd-2026-11-25_0300.db`. */
export const offsetsInPath = (path: string): readonly number[] => offsetsOf(path.match(WORDS)?.at(-1) ?? '');

/** Gives a zone the same abbreviation in summer as in winter: `PDT` becomes `PST`, and `CEST` becomes `CET`. */
export const withoutSummerTime = (path: string): string =>
  path.replace(WORDS, (word) =>
    word
      .replace(/DT$/, 'ST')
      .replace(/(?<=^[CEW]E)ST$/, 'T')
      .replace('BST', 'GMT'),
  );

/** `UTC-06:00` */
export const zoneText = (offset: number): string =>
  `UTC${offset < 0 ? '-' : '+'}${new Date(Math.abs(offset) * 3_600_000).toISOString().slice(11, 16)}`;
