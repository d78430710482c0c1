import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ExitCode } from '../../src/cli/errors/exit-codes.ts';
import type { EtcdRelease } from '../support/servers/binaries.ts';
import { goName, standalonePath } from './contenders.ts';
import { Log, put, WAL } from '../support/offline/rescue-fixture.ts';
import { type Contender, inTurn } from './measure.ts';
import { writeSnapshot } from './offline.ts';
import type { Report } from './report.ts';

const SIZES_MIB = [205, 2048];
/** Chosen so that, at the larger size, the write-ahead log fills one segment. */
const PUTS_PER_MIB = 28;

/**
 * Benchmarks `etcdutl salvage` of a database without meta pages against our and Go's `snapshot restore` of the intact
 * file.
 */
export async function salvageBench(report: Report, release: EtcdRelease): Promise<void> {
  for (const mib of SIZES_MIB) {
    const directory = mkdtempSync(join(tmpdir(), 'bench-'));
    try {
      report.section(`etcdutl salvage of ${mib} MiB`, { goal: 'three times snapshot restore, 500 MB of memory' });
      await measure(report, release, directory, mib);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
}

async function measure(report: Report, release: EtcdRelease, directory: string, mib: number): Promise<void> {
  const path = join(directory, 'snap.db');
  const output = join(directory, 'output');
  const walDir = join(directory, 'wal');
  const records = writeSnapshot(path, mib * 2 ** 20);
  const log = Object.assign(new Log(), { index: BigInt(records) });
  for (let i = 0; i < mib * PUTS_PER_MIB; i++)
    log.add(put(`/registry/things/namespace-${i % 100}/thing-${i}`, 'w'.repeat(1000)));
  mkdirSync(walDir);
  writeFileSync(join(walDir, basename(WAL)), log.commit().bytes());
  report.note(`The database has ${records} records, and the log ${mib * PUTS_PER_MIB} later puts.`);

  const contender = (name: string, exitCode: number, ...args: string[]): Contender => ({
    name,
    argv: ['sh', '-c', `"$@"; test $? = ${exitCode}`, 'sh', ...args],
    prepare: () => rmSync(output, { recursive: true, force: true }),
    quiet: true,
  });
  const damaged = join(directory, 'damaged.db');
  copyFileSync(path, damaged);
  writeFileSync(damaged, Buffer.alloc(2 * 4096), { flag: 'r+' });
  const restore = ['snapshot', 'restore', path, `--data-dir=${output}`];
  const salvage = [standalonePath('etcdutl'), 'salvage', damaged, `--output=${output}`];
  const contenders = [
    contender('snapshot restore', 0, standalonePath('etcdutl'), ...restore),
    ...(release.etcdutl === undefined
      ? []
      : [contender(`restore of ${goName(release)}`, 0, release.etcdutl, ...restore)]),
    contender('ours, salvage', ExitCode.Doubtful, ...salvage),
    contender('ours, salvage with a log', ExitCode.Doubtful, ...salvage, `--wal-dir=${walDir}`),
  ];
  report.compare(await inTurn(contenders, 5));
}
