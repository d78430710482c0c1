import { expect, it } from 'vitest';
import { byDepth } from '../../../support/depth.ts';
import { BackupBench, snapshotAfter } from './bench.ts';

const EARLIER = ['a=1', 'a=1 a=2'].map((changes) => snapshotAfter(changes));
const CONTINUED = snapshotAfter('a=1 a=2 a=3');
const WIPED = snapshotAfter('z=1 z=2 z=3');

async function benchWith(count: number, compress: boolean): Promise<BackupBench> {
  const bench = Object.assign(new BackupBench(), { compress });
  for (const snapshot of EARLIER.slice(0, count)) await bench.save(snapshot);
  return bench;
}

/** Saves a snapshot once for each file call that a save makes, and fails that call. */
async function* failEachCall(count: number, isLasting: boolean, compress: boolean, snapshot: Uint8Array) {
  for (let at = 0; ; at++) {
    const bench = await benchWith(count, compress);
    const { files } = bench;
    const first = files.calls.length + at;
    files.fault = (operation, path, call) =>
      call === first || (isLasting && `${operation} ${path}` === files.calls[first]) ? 'EIO' : undefined;
    const warnings = await bench.save(snapshot, 1).then(
      (saved) => saved.warnings.map(({ text }) => text),
      () => [],
    );
    files.fault = () => undefined;
    const call = files.calls[first];
    if (call === undefined) return expect(at).toBeGreaterThan(compress ? 10 : 20);
    yield { bench, warnings, call };
  }
}

const backups = (bench: BackupBench, files = bench.files) =>
  bench.names(files).filter((name) => !name.endsWith('.part'));

const ALL_CASES = [
  [1, true, false],
  [1, true, true],
  [1, false, false],
  [1, false, true],
  [2, true, false],
  [2, true, true],
] as const;
const CASES = byDepth({ gate: ALL_CASES.slice(0, 2), full: ALL_CASES.slice() });

it.each(CASES)(
  'a failed file call never makes rotation report a restore or lose the last backup (backups: %i, lasting: %s, compressed: %s)',
  async (count, isLasting, compress) => {
    for await (const { bench, warnings, call } of failEachCall(count, isLasting, compress, CONTINUED)) {
      expect(warnings.join(), call).not.toContain('restored');
      expect(backups(bench, bench.files.crash()), call).not.toEqual([]);
      expect((await bench.save(CONTINUED, 1)).warnings, call).toEqual([]);
      expect(backups(bench), call).toEqual(['r4']);
    }
  },
);

it.each(CASES)(
  'a failed file call never makes rotation remove a backup from before a wipe (backups: %i, lasting: %s, compressed: %s)',
  async (count, isLasting, compress) => {
    for await (const { bench, call } of failEachCall(count, isLasting, compress, WIPED)) {
      await bench.save(WIPED, 1);
      expect(backups(bench), call).toEqual(expect.arrayContaining(['r2', 'r3'].slice(0, count)));
    }
  },
);

it('rotation names the error with which it could not read a backup, and keeps that backup', async () => {
  const bench = new BackupBench();
  const { path } = await bench.save('a=1');
  bench.files.fault = (operation, each) => (operation === 'read' && each === path ? 'EIO' : undefined);
  const { warnings } = await bench.save(CONTINUED, 1);
  expect(warnings.map(({ text }) => text)).toEqual([expect.stringContaining(`(read ${path}: input/output error)`)]);
  expect(bench.names()).toEqual(['r2', 'r4']);
});
