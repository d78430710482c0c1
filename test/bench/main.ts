/**
 * bench/: whole processes beside their peers, in one run: ratios count, since machines differ. `npm run bench`
 * measures everything, keeps it in testdata/results.json, and writes docs/benchmarks.md from it with its chart, and the
 * figures in the README. `page` writes them again without measuring; names of parts choose some, and keep nothing.
 * Nothing here passes or fails.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type EtcdRelease, findReleases } from '../support/binaries.ts';
import { bulkBench, objectsBench } from './bulk.ts';
import { chartOf } from './chart.ts';
import { embedBench } from './embed.ts';
import { firstPutsBench } from './first-puts.ts';
import { footprintBench } from './footprint.ts';
import { inMemoryBench } from './in-memory.ts';
import { keySpaceBench } from './key-space.ts';
import { kubernetesBench } from './kubernetes.ts';
import { libraryBench } from './library.ts';
import { buildOf, machineName, Quiet } from './machine.ts';
import { offlineBench } from './offline.ts';
import { pageOf, withFigures } from './page.ts';
import { processBench } from './process.ts';
import { Report } from './report.ts';
import type { Results } from './results.ts';
import { salvageBench } from './salvage.ts';
import { rollbackBench } from './rollback.ts';
import { clientBench, standaloneBench } from './start-up.ts';
import { watchMemoryBench } from './watch-memory.ts';
import { watchDelayBench } from './watch-delay.ts';

/** Measures beside the newest release, or all that are compared with. */
type Part = (report: Report, release: EtcdRelease, releases: readonly EtcdRelease[]) => Promise<void> | void;

const parts: Readonly<Record<string, Part>> = {
  standalone: standaloneBench,
  client: clientBench,
  bulk: bulkBench,
  keys: keySpaceBench,
  objects: objectsBench,
  rollback: rollbackBench,
  offline: offlineBench,
  salvage: salvageBench,
  server: processBench,
  delay: watchDelayBench,
  first: firstPutsBench,
  footprint: footprintBench,
  kubernetes: kubernetesBench,
  embed: embedBench,
  library: libraryBench,
  watches: watchMemoryBench,
  memory: inMemoryBench,
};

const KEPT = fileURLToPath(new URL('../../test/bench/testdata/results.json', import.meta.url));

/** The newest release, and the one that Debian has: it is built in another way, which decides how fast it starts. */
function comparedReleases(): [EtcdRelease, ...EtcdRelease[]] {
  const [newest, ...older] = findReleases().toReversed();
  if (newest === undefined)
    throw new Error('no real etcd on PATH, nor in ETCD_BIN_37 or ETCD_BIN_35: nothing to compare with');
  return [newest, ...older.filter(({ series }) => series === '3.5')];
}

async function measure(names: readonly string[]): Promise<Results> {
  const releases = comparedReleases();
  const machine = machineName();
  const builds = releases.map(buildOf);
  console.log(`${machine}; ${builds.map(({ name, linked }) => `${name}, linked ${linked}`).join('; ')}\n`);
  const report = new Report((text) => console.log(text));
  const quiet = new Quiet();
  const beganMs = performance.now();
  for (const name of names) {
    const warning = await quiet.look(name);
    if (warning !== undefined) console.log(`*** ${warning} ***\n`);
    const partMs = performance.now();
    await parts[name]?.(report, releases[0], releases);
    report.end();
    console.log(`(${name}: ${((performance.now() - partMs) / 1000).toFixed(0)} s)\n`);
  }
  const warnings = quiet.warnings();
  for (const warning of warnings) console.log(`*** ${warning} ***\n`);
  const minutes = Math.ceil((performance.now() - beganMs) / 60_000);
  const date = new Date().toISOString().slice(0, 10);
  return { date, machine, builds, warnings, minutes, sections: report.sections };
}

function writePages(results: Results): void {
  writeFileSync('docs/benchmarks.md', pageOf(results));
  writeFileSync('docs/benchmarks.svg', chartOf(results.sections));
  writeFileSync('README.md', withFigures(readFileSync('README.md', 'utf8'), results));
}

const wanted = process.argv.slice(2);
const unknown = wanted.filter((name) => name !== 'page' && !(name in parts));
if (unknown.length > 0)
  throw new Error(`there is no part ${unknown.join(', ')}; there are ${Object.keys(parts).join(', ')}, page`);
if (wanted.includes('page')) {
  const kept: Results = JSON.parse(readFileSync(KEPT, 'utf8'));
  writePages(kept);
} else if (wanted.length > 0) {
  await measure(wanted);
} else {
  const results = await measure(Object.keys(parts));
  writeFileSync(KEPT, `${JSON.stringify(results, null, 2)}\n`);
  writePages(results);
}
