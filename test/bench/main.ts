/**
 * bench/: benchmarks whole processes against comparable tools. `npm run bench -- [PART...]` measures the given parts,
 * or all parts, and stores the results in testdata/results.json. `page` writes docs/reference/benchmarks.md and the README's
 * figures from that file, and `show` prints all results. The benchmarks never pass or fail.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type EtcdRelease, findReleases } from '../support/servers/binaries.ts';
import { confineChildren } from '../support/environment/confine.ts';
import { bulkBench, rangeBench } from './bulk.ts';
import { distanceBench } from './distance.ts';
import { embedBench } from './embed.ts';
import { historyBench } from './history.ts';
import { importBench } from './import.ts';
import { keySpaceBench } from './key-space.ts';
import { compressBench, decodeBench, podsBench } from './kubernetes.ts';
import { libraryBench } from './library.ts';
import { buildOf, machineName, Quiet } from './machine.ts';
import { offlineBench } from './offline.ts';
import { pageFigures, readmeFigures, withFigures } from './page.ts';
import { processBench } from './process.ts';
import { Report } from './report.ts';
import type { Run } from './results.ts';
import { sectionText } from './section-text.ts';
import { salvageBench } from './salvage.ts';
import { rollbackBench } from './rollback.ts';
import { standaloneBench } from './start-up.ts';
import { unevenBench } from './uneven.ts';
import { v2Bench } from './v2.ts';
import { watchMemoryBench } from './watch-memory.ts';

// A host that names a release to replace must not change the output of the measured programs. This folder has no such file.
process.env['TEST_ETCD_HOST_ROOT'] = import.meta.dirname;
delete process.env['ETCDCTL_REPLACES'];
confineChildren();

/** One part of the benchmarks. It compares with the newest etcd release, or with all of `releases`. */
type Part = (report: Report, release: EtcdRelease, releases: readonly EtcdRelease[]) => Promise<void> | void;

const parts: Readonly<Record<string, Part>> = {
  standalone: standaloneBench,
  range: rangeBench,
  bulk: bulkBench,
  keys: keySpaceBench,
  decode: decodeBench,
  pods: podsBench,
  compress: compressBench,
  distance: distanceBench,
  uneven: unevenBench,
  history: historyBench,
  import: importBench,
  v2: v2Bench,
  rollback: rollbackBench,
  offline: offlineBench,
  salvage: salvageBench,
  server: (report, release) => processBench(report, release, 1),
  cluster: (report, release) => processBench(report, release, 3),
  embed: embedBench,
  library: libraryBench,
  watches: watchMemoryBench,
};

const KEPT = fileURLToPath(new URL('../../test/bench/testdata/results.json', import.meta.url));

/** Returns the newest release and Debian's release. Debian's is built differently, which affects its startup time. */
function comparedReleases(): [EtcdRelease, ...EtcdRelease[]] {
  const [newest, ...older] = findReleases().toReversed();
  if (newest === undefined)
    throw new Error('no real etcd on PATH, nor in ETCD_BIN_37 or ETCD_BIN_35: nothing to compare with');
  return [newest, ...older.filter(({ series }) => series === '3.5')];
}

async function measure(name: string, part: Part): Promise<Run> {
  const releases = comparedReleases();
  const report = new Report((text) => console.log(text));
  const quiet = new Quiet();
  await quiet.look(name);
  const startMs = performance.now();
  await part(report, releases[0], releases);
  report.end();
  const warnings = quiet.warnings();
  console.log(`(${name}: ${((performance.now() - startMs) / 1000).toFixed(0)} s) ${warnings.join(' ')}\n`);
  const date = new Date().toISOString().slice(0, 10);
  return { date, machine: machineName(), builds: releases.map(buildOf), warnings, sections: report.sections };
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts);
const known = [...Object.keys(parts), 'page', 'show'];
const unknown = names.filter((name) => !known.includes(name));
if (unknown.length > 0) throw new Error(`unknown part ${unknown.join(', ')}: must be one of ${known.join(', ')}`);

const results: Record<string, Run> = JSON.parse(readFileSync(KEPT, 'utf8'));
for (const name of names) {
  const part = parts[name];
  if (part === undefined) continue;
  results[name] = await measure(name, part);
  writeFileSync(KEPT, `${JSON.stringify(results, null, 2)}\n`);
}
if (names.includes('show')) {
  for (const [name, { date, machine, sections }] of Object.entries(results)) {
    console.log([`# ${name}: ${date}, ${machine}\n`, ...sections.map(sectionText)].join('\n'));
  }
}
writeFileSync(
  'docs/reference/benchmarks.md',
  withFigures(readFileSync('docs/reference/benchmarks.md', 'utf8'), pageFigures(results)),
);
writeFileSync('README.md', withFigures(readFileSync('README.md', 'utf8'), readmeFigures(results)));
