/** After a raise of the imitated release or of the newest known files, these tests name what the compiler cannot ask for. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  compareReleases,
  IMITATED,
  IMITATED_SERIES,
  laterReleaseOf,
  NEWEST_FILES,
  RELEASES,
  REPLACEABLE,
} from '../../../../src/base/etcd/releases.ts';
import { supports } from '../../../../src/protocol/wire/releases.ts';
import { TARGETS } from '../../../../src/ecosystem/upgrade/index.ts';
import { RECORDED_SERIES } from '../../../parity/harness/recording.ts';
import { runOffline } from '../../../support/cli.ts';

it('we know the files of the imitated release, because our server writes them', () => {
  expect(compareReleases(NEWEST_FILES, IMITATED_SERIES)).toBeGreaterThanOrEqual(0);
});

it('we imitate the newest reviewed release of the imitated series', () => {
  expect(IMITATED.version).toBe(IMITATED.newest);
});

it('src/ecosystem/upgrade/rules.ts has a step to each release after the first', () => {
  expect(TARGETS).toEqual(RELEASES.slice(1).map(({ series }) => series));
});

it("the parity suites have a recording of the imitated release's tools", () => {
  expect(RECORDED_SERIES).toBe(IMITATED_SERIES);
});

it('the manual names the imitated release and the newest known files', () => {
  expect(readFileSync('docs/start/install.md', 'utf8')).toContain(`etcdctl version: ${IMITATED.version}`);
  expect(readFileSync('docs/reference/older-releases.md', 'utf8')).toContain(`the files of etcd up to ${NEWEST_FILES}`);
});

it.each(REPLACEABLE)('ETCDCTL_REPLACES=$series is accepted', async ({ series, version }) => {
  const env = { ETCDCTL_REPLACES: series, ETCDCTL_API: '3' };
  expect(await runOffline('etcdctl', ['version'], { env })).toMatchObject({
    code: 0,
    out: expect.stringContaining(version),
  });
});

it('outside the tables of releases, no source file has the imitated release as a string', () => {
  const tables =
    /^(base\/etcd\/releases|storage\/wal\/rules|offline\/snapshot\/storage-version|ecosystem\/upgrade\/rules|embed\/options)\.ts$/;
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  const has = (name: string) => readFileSync(`src/${name}`, 'utf8').includes(`'${IMITATED_SERIES}'`);
  expect(files.filter((name) => !tables.test(name) && has(name))).toEqual([]);
});

it.each([
  [[`${NEWEST_FILES}.9`, undefined, ''], undefined],
  [['3.5.0', '3.100.0'], '3.100'],
  [['4.0.0'], '4.0'],
  [['9x'], undefined],
])('of the stored versions %j, the unknown later release is %s', (versions, later) => {
  expect(laterReleaseOf(...versions)).toBe(later);
});

it('a backported feature counts from its patch release in each series', () => {
  const versions = ['3.4.45', '3.5.29', '3.5.30', '3.6.10', '3.6.11', '3.7.0'];
  expect(versions.filter((version) => supports(version, 'addWhileDegraded'))).toEqual(['3.5.30', '3.6.11', '3.7.0']);
});
