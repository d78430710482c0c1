/**
 * Lists the releases of etcd that we know, and compares the releases that users and servers name. Stored versions have
 * etcd's strict parser in storage/schema.
 */

const numbersOf = (version: string): number[] => (/^v?([\d.]*)/.exec(version)?.[1] ?? '').split('.').map(Number);

/** `3.5` for `3.5.30`. */
export const seriesOf = (version: string): string => numbersOf(version).slice(0, 2).join('.');

/** Negative if `a` is older. A missing patch is 0. */
export function compareReleases(a: string, b: string): number {
  const [left, right] = [numbersOf(a), numbersOf(b)];
  return [0, 1, 2].map((at) => (left[at] ?? 0) - (right[at] ?? 0)).find((order) => order !== 0) ?? 0;
}

/** The column layouts of etcdctl, each named after the first release that has it. */
type Layout = '3.3' | '3.4' | '3.5' | '3.6' | '3.7';

interface Series {
  readonly series: string;
  /** The patch release whose tools or server we stand in for if nobody names a patch release. */
  readonly version: string;
  /** The layout of its etcdctl. */
  readonly layout: Layout;
  /** The newest patch release that we have reviewed. Advice names this release. */
  readonly newest: string;
  /** The day on which `newest` was released. */
  readonly date: string;
  /** Whether the series gets no more fixes. */
  readonly hasEnded: boolean;
}

/** The releases of etcd that we know, the oldest first. docs/internals/releasing.md says how to add a release. */
export const RELEASES = [
  { series: '3.3', version: '3.3.15', layout: '3.3', newest: '3.3.27', date: '2021-10-15', hasEnded: true },
  { series: '3.4', version: '3.4.23', layout: '3.4', newest: '3.4.45', date: '2026-06-01', hasEnded: true },
  { series: '3.5', version: '3.5.16', layout: '3.5', newest: '3.5.37', date: '2026-12-15', hasEnded: false },
  { series: '3.6', version: '3.6.0', layout: '3.6', newest: '3.6.18', date: '2026-12-15', hasEnded: false },
  { series: '3.7', version: '3.7.5', layout: '3.7', newest: '3.7.5', date: '2026-12-15', hasEnded: false },
] as const satisfies readonly Series[];

type Release = (typeof RELEASES)[number];

/** The release whose tools and server we imitate. */
export const IMITATED = RELEASES[4];
export const IMITATED_SERIES = IMITATED.series;

/** The newest release whose files we know. The files of a later release are checked by the rules of this release. */
export const NEWEST_FILES = '3.7' satisfies Release['series'];

type UpTo<Last, Rows = typeof RELEASES> = Rows extends readonly [{ series: infer First }, ...infer Rest]
  ? First | (First extends Last ? never : UpTo<Last, Rest>)
  : never;

/** A table with this type as its key makes the compiler ask for a decision when `NEWEST_FILES` is raised. */
export type KnownFiles = UpTo<typeof NEWEST_FILES>;

/** The releases whose etcdctl we can replace. The last release is the imitated release. */
export const REPLACEABLE: readonly Release[] = RELEASES.slice(0, RELEASES.indexOf(IMITATED) + 1);

/** The releases that our server can pretend to be. */
export const emulatedSeries = (): readonly string[] => REPLACEABLE.slice(1).map(({ series }) => series);

/**
 * Returns the series of the newest of the versions that files have recorded, if we do not know its files. Such files may
 * hold things that look like damage to us.
 */
export function laterReleaseOf(...versions: readonly (string | undefined)[]): string | undefined {
  const series = versions.flatMap((version = '') => (/^\d+\.\d+\.\d+/.test(version) ? seriesOf(version) : []));
  return series.sort(compareReleases).findLast((each) => compareReleases(each, NEWEST_FILES) > 0);
}

/** Returns the release by whose rules the files of a cluster version are read, or undefined for an unknown version. */
export function rulesReleaseOf(clusterVersion = ''): string | undefined {
  if (laterReleaseOf(clusterVersion) !== undefined) return NEWEST_FILES;
  return /^3\.[1-9]\d*\./.test(clusterVersion) ? seriesOf(clusterVersion) : undefined;
}

/** A part of every verdict on the files of a later release. */
export const laterReleaseText = (series: string): string =>
  `written by etcd ${series}, but checked for etcd ${NEWEST_FILES}, the newest release that this program knows`;
