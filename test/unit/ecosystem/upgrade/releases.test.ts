import { describe, expect, it } from 'vitest';
import { adviceText } from '../../../../src/base/advice/render.ts';
import { compareReleases, seriesOf } from '../../../../src/base/index.ts';
import { RELEASES } from '../../../../src/base/etcd/releases.ts';
import { DATA_FAULTS } from '../../../../src/ecosystem/upgrade/data-faults.ts';
import {
  advisedRelease,
  dataFaultsOf,
  faultReportOf,
  mendedFaultsOf,
  releaseValues,
} from '../../../../src/ecosystem/upgrade/index.ts';

const pullsOf = (version: string): number[] => dataFaultsOf(version).map(({ source }) => Number(/\d+$/.exec(source)));
const fixFor = (version: string): string => adviceText(faultReportOf(version)?.fix ?? '', {});

const allVersions = RELEASES.flatMap(({ series, newest }) =>
  Array.from({ length: Number(newest.split('.')[2]) + 1 }, (_, patch) => `${series}.${patch}`),
);

describe('the known data faults', () => {
  it('each fix is in a release that has been reviewed', () => {
    const fixes = DATA_FAULTS.flatMap(({ fixedIn }) => fixedIn);
    expect(fixes.filter((fix) => compareReleases(fix, advisedRelease(fix)) > 0)).toEqual([]);
  });

  it('no series both has a fix and lacks it', () => {
    const both = DATA_FAULTS.filter(({ fixedIn, unfixedIn }) =>
      fixedIn.some((fix) => unfixedIn.includes(seriesOf(fix))),
    );
    expect(both).toEqual([]);
  });

  it.each([
    ['3.5.34', [23098, 22378, 22685, 22652]],
    ['3.5.35', [23098, 22685, 22652]],
    ['3.5.36', [23098]],
    ['3.5.37', []],
    ['3.6.14', [23098, 22378, 22685]],
    ['3.6.17', [23098]],
    ['3.6.18', []],
    ['3.7.1', [23098, 22378, 22685]],
    ['3.7.4', [23098]],
    ['3.7.5', []],
    ['3.8.0', []],
    ['', []],
    ['3.6.0-rc.1', [20653, 23098, 22378, 21417, 20286]],
    ['3.4.45', [23098, 22378, 22652]],
  ])('etcd %s has the faults of the pull requests %j', (version, pulls) => {
    expect(pullsOf(version)).toEqual(pulls);
  });

  it('a fault does not count before the release that has brought it', () => {
    const versions = ['3.4.45', '3.5.21', '3.5.22', '3.6.0', '3.6.1', '3.7.0'];
    expect(versions.filter((version) => pullsOf(version).includes(22685))).toEqual(['3.5.22', '3.6.1', '3.7.0']);
    expect(allVersions.filter((version) => pullsOf(version).includes(11924))).toEqual(['3.3.21', '3.4.8']);
  });

  it('the last release of 3.3 has faults, and no patch release mends them', () => {
    expect(pullsOf('3.3.27')).toEqual(expect.arrayContaining([14424, 20653, 23098, 22378]));
    expect(mendedFaultsOf('3.3.27')).toEqual([]);
  });
});

describe('the advice for a release with faults', () => {
  it('names only the newest reviewed releases', () => {
    const named = new Set(allVersions.flatMap((version) => fixFor(version).match(/\d\.\d\.\d+/g) ?? []));
    expect([...named].toSorted()).toEqual(RELEASES.map(({ newest }) => newest));
  });

  it.each([
    [
      '3.3.15',
      'upgrade to 3.3.27. etcd 3.3 gets no more fixes, so plan the way to 3.5.37: etcdctl doctor --upgrade-to=3.5',
    ],
    ['3.4.45', 'etcd 3.4 gets no more fixes, so plan the way to 3.5.37: etcdctl doctor --upgrade-to=3.5'],
    ['3.6.9', 'upgrade to 3.6.18 or later'],
  ])('for etcd %s is: %s', (version, fix) => {
    expect(fixFor(version)).toBe(fix);
  });

  it('has fixed_in only if a patch release mends the fault that it names', () => {
    expect(['3.3.15', '3.3.27'].map((version) => faultReportOf(version)?.values['fixed_in'])).toEqual([
      '3.3.27',
      undefined,
    ]);
  });
});

it('the values of a verdict say how old the knowledge is, also for a series that is not known', () => {
  expect(releaseValues('3.3.15')).toEqual({
    version: '3.3.15',
    newest_reviewed: '3.3.27',
    newest_reviewed_date: '2021-10-15',
    reviewed_until: RELEASES.at(-1)?.date,
  });
  expect(releaseValues('3.100.0')).toEqual({ version: '3.100.0', reviewed_until: RELEASES.at(-1)?.date });
});
