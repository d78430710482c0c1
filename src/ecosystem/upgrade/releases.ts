import { advice, type Advice, compareReleases, etcdctl, seriesOf } from '../../base/index.ts';
import { RELEASES } from '../../base/etcd/releases.ts';
import { DATA_FAULTS, type DataFault } from './data-faults.ts';
import { STEPS } from './rules.ts';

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

const reviewed = (version: string) => RELEASES.find(({ series }) => series === seriesOf(version));

/** The day of the latest release that we have reviewed. We know nothing that etcd has found later. */
export const REVIEWED_UNTIL: string = RELEASES.map(({ date }): string => date).reduce((a, b) => (b > a ? b : a));

/** The release that advice names for a version's series. For a series that we do not know, it is that series. */
export const advisedRelease = (version: string): string => reviewed(version)?.newest ?? seriesOf(version);

/** Whether a version's series gets no more fixes. */
export const hasEnded = (version: string): boolean => reviewed(version)?.hasEnded ?? false;

/** The release that a step to `series` installs. That is the newest reviewed release, unless the target names a patch. */
export const releaseFor = (series: string, target: string): string =>
  target.startsWith(`${series}.`) ? target : advisedRelease(series);

/** The faults of a release, the worst first. */
export const dataFaultsOf = (version: string): DataFault[] =>
  DATA_FAULTS.filter(({ since, fixedIn, unfixedIn }) => {
    if (compareReleases(version, inSeriesOf(version, since) ?? version) < 0) return false;
    const fix = inSeriesOf(version, fixedIn);
    return fix === undefined ? unfixedIn.includes(seriesOf(version)) : compareReleases(version, fix) < 0;
  });

/** The faults of a release that a later patch release has mended, the worst first. */
export const mendedFaultsOf = (version: string): DataFault[] =>
  dataFaultsOf(version).filter(({ fixedIn }) => inSeriesOf(version, fixedIn) !== undefined);

/** A release to install, for a sentence. No release follows the last release of a series that has ended. */
export const advisedReleases = (version: string): string =>
  hasEnded(version) ? advisedRelease(version) : `${advisedRelease(version)} or later`;

/** The figures of a verdict on a release, which say what the verdict rests on. */
export function releaseValues(version: string): Record<string, string> {
  const release = reviewed(version);
  const ofSeries = release && { newest_reviewed: release.newest, newest_reviewed_date: release.date };
  return { version, ...ofSeries, reviewed_until: REVIEWED_UNTIL };
}

/** Says what is wrong with a release, and what to install. Undefined if the release has no known data fault. */
export function faultReportOf(
  version: string,
): { readonly text: string; readonly fix: Advice; readonly values: Record<string, string> } | undefined {
  const [worst, ...others] = dataFaultsOf(version);
  if (worst === undefined) return undefined;
  const count = others.length === 0 ? 'a known data fault:' : `${others.length + 1} known data faults, such as:`;
  const isMended = mendedFaultsOf(version).includes(worst);
  return {
    text: `etcd ${version} has ${count} ${worst.effect}`,
    fix: remedyFor(version),
    values: { ...releaseValues(version), ...(isMended && { fixed_in: advisedRelease(version) }), source: worst.source },
  };
}

function remedyFor(version: string): Advice {
  const patch = `upgrade to ${advisedReleases(version)}`;
  const maintained = RELEASES.find((release) => !release.hasEnded);
  if (!hasEnded(version) || maintained === undefined) return patch;
  const first = mendedFaultsOf(version).length > 0 ? `${patch}. ` : '';
  const plan = etcdctl`doctor --upgrade-to=${maintained.series}`;
  return advice`${first}etcd ${seriesOf(version)} gets no more fixes, so plan the way to ${maintained.newest}: ${plan}`;
}
