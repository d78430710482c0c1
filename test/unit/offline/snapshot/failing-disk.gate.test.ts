// @also mutation
/** Exhaustive tests of restore, which are too slow for mutation testing. */
import { beforeEach, describe, expect, it } from 'vitest';
import { FileError } from '../../../../src/base/index.ts';
import { type RestoreOptions, SnapshotError } from '../../../../src/offline/snapshot/index.ts';
import { RestoreBench, SNAPSHOT } from './restore-bench.ts';
import { databaseBytes, withDigest } from './sample-snapshot.ts';

let bench: RestoreBench;
beforeEach(() => {
  bench = new RestoreBench();
});

describe('a failure at any call', () => {
  it.each([
    ['ENOSPC', undefined],
    ['EIO', undefined],
    ['EACCES', '/logs/wal'],
  ])(
    'a restore that gets %s at any file operation (WAL in %s) reports the error and leaves nothing behind',
    async (code, walDir) => {
      const more: Partial<RestoreOptions> = walDir === undefined ? {} : { walDir };
      const first = bench.files.calls.length;
      await bench.restore(more);
      // After this sync the member is complete, and the restore no longer fails.
      const placed = bench.files.calls.findLastIndex((call) => call.startsWith('rename'));
      const calls = bench.files.calls.findIndex((call, i) => i > placed && call.startsWith('sync')) + 1 - first;
      expect(calls).toBeGreaterThan(50);
      for (let at = 0; at < calls; at++) {
        const { files } = (bench = new RestoreBench());
        let failed = '';
        // A full or broken disk keeps failing, but existing files can still be removed.
        files.fault = (operation, path, call) => {
          if (operation === 'remove' || call < first + at) return undefined;
          failed ||= `${operation} ${path}`;
          return code;
        };
        const outcome: unknown = await bench.restore(more).catch((error: unknown) => error);
        files.fault = () => undefined;
        expect(outcome, failed).toSatisfy((error) => error instanceof FileError || error instanceof SnapshotError);
        expect(bench.made(), failed).toEqual([]);
      }
    },
  );

  it('a restore fails if a background sync fails even once', async () => {
    bench.files.put(SNAPSHOT, withDigest(databaseBytes(undefined, 20 * 1024 * 1024)));
    let failed = false;
    bench.files.fault = (operation, path) => {
      if (failed || operation !== 'sync' || !path.endsWith('/db')) return undefined;
      failed = true;
      return 'EIO';
    };
    await expect(bench.restore()).rejects.toThrow('input/output error');
    expect(bench.made()).toEqual([]);
  });
});
