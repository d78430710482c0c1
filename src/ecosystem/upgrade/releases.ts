import { DATA_FAULTS, type DataFault, STEPS } from './rules.ts';
import { compareReleases, seriesOf } from '../../base/index.ts';

/** The minor releases for which there are upgrade rules. */
export const TARGETS: readonly string[] = STEPS.map(({ to }) => to);

export const newest = (versions: readonly string[]): string | undefined => versions.toSorted(compareReleases).at(-1);

/** Accepts `3.6`, `v3.6.5` and the tag of an image, `3.6.5-0`. Undefined if there are no rules for that series. */
export function parseTarget(text: string): string | undefined {
  const version = /^v?(\d+\.\d+(?:\.\d+)?)(?:-[\w.]+)?$/.exec(text)?.[1];
  return version !== undefined && TARGETS.includes(seriesOf(version)) ? version : undefined;
}

const inSeriesOf = (version: string, releases: readonly string[] = []): string | undefined =>
  releases.find((release) => seriesOf(release) === seriesOf(version));

export const dataFaultsOf = (version: string): DataFault[] =>
  DATA_FAULTS.filter(
    ({ since, fixedIn }) =>
      compareReleases(version, inSeriesOf(version, since) ?? version) >= 0 &&
      compareReleases(version, inSeriesOf(version, fixedIn) ?? version) < 0,
  );

/**
 * The first release in a version's series that has no known data fault. Undefined if the series never had such a fault.
 */
export const advisedRelease = (version: string): string | undefined =>
  newest(DATA_FAULTS.flatMap(({ fixedIn }) => inSeriesOf(version, fixedIn) ?? []));
