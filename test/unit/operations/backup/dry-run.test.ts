// @not mutation: mocha lacks vi.mock
import { expect, it } from 'vitest';
import { listBackups, parsePeriod, type Retention } from '../../../../src/operations/backup/index.ts';
import { BackupBench, flipped } from './bench.ts';

const HOUR_MS = 3_600_000;

async function marksOf(bench: BackupBench, keep: Retention): Promise<string[]> {
  const list = await listBackups({ files: bench.files, clock: { wallMs: () => bench.nowMs } }, '/b', keep);
  return list.map(({ keptBy }) => keptBy!.join('+'));
}

/** Saves each snapshot ten hours after the one before it. */
async function benchWith(...snapshots: string[]): Promise<BackupBench> {
  const bench = new BackupBench();
  for (const changes of snapshots) {
    bench.nowMs += 10 * HOUR_MS;
    await bench.save(changes);
  }
  return bench;
}

it('the dry run names the rules that keep each backup, and removes nothing', async () => {
  const bench = await benchWith('a=1', 'a=1 a=2', 'a=1 a=2 a=3', 'a=1 a=2 a=3 a=4');
  const marks = await marksOf(bench, { within: parsePeriod('11h'), daily: 2 });
  expect(marks).toEqual(['last+within+daily', 'within', 'daily', '']);
  expect(bench.names()).toHaveLength(4);
});

it('the dry run leaves alone what the rotation leaves alone', async () => {
  const bench = await benchWith('z=1', 'a=1 a=2', 'a=1 a=2 a=3', 'a=1 a=2 a=3 a=4');
  const damaged = `/b/${bench.files.list('/b')[2]}`;
  bench.files.put(damaged, flipped(bench.files.bytes(damaged)));
  expect(await marksOf(bench, { last: 1 })).toEqual(['last', 'other', '', 'other']);
});

it('--keep-within does not count back from a backup whose time is in the future', async () => {
  const bench = await benchWith('a=1', 'a=1 a=2', 'a=1 a=2 a=3');
  bench.nowMs -= HOUR_MS;
  expect(await marksOf(bench, { within: parsePeriod('11h') })).toEqual(['within', 'last+within', 'within']);
});
