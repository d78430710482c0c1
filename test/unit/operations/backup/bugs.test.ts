/** A bug of ours says nothing about the backup that was being checked. */
import { gzipSync } from 'node:zlib';
import { afterEach, expect, it, vi } from 'vitest';
import { AssertionFailure } from '../../../../src/base/assert.ts';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { checkBackups } from '../../../../src/operations/backup/check/index.ts';
import { listBackups } from '../../../../src/operations/backup/index.ts';
import { LeaseRecord } from '../../../../src/protocol/wire/disk.ts';
import { Checker } from '../../../../src/storage/bbolt/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { runOffline } from '../../../support/cli.ts';
import { useScratch } from '../../../support/offline/scratch.ts';
import { BackupBench, snapshotAfter } from './bench.ts';

const scratch = useScratch();
afterEach(() => void vi.restoreAllMocks());

const bug = new TypeError('x is not a function');
const BUG_TEXT = 'the check failed because of a bug in this program (TypeError: x is not a function)';
/** The clock is an hour ahead, so that the check does not wait for damaged files to grow. */
const clock = { wallMs: () => Date.now() + 3_600_000 };

const throwing = (error: Error) => (): never => {
  throw error;
};
const failPageCheck = (error: Error) => vi.spyOn(Checker.prototype, 'run').mockImplementation(throwing(error));

function check(bytes = snapshotAfter('a=1')) {
  const path = scratch.put('etcd.db', bytes);
  return checkBackups([path], { files: nodeFiles, lockTimeoutMs: 0, clock });
}

it.each([
  [bug, 'unreadable'],
  [new AssertionFailure('broken'), 'unreadable'],
  [new Error('wraps a bug', { cause: bug }), 'unreadable'],
  [new RangeError('offset is out of bounds'), 'damaged'],
  [new SyntaxError('invalid JSON'), 'damaged'],
])('the check of a backup that throws %s fails as %s', async (error, state) => {
  failPageCheck(error);
  const failed = { ok: false, backups: [{ state }], problems: [{ code: state }] };
  expect(await check()).toMatchObject(failed);
  expect(await check(gzipSync(snapshotAfter('a=1')))).toMatchObject(failed);
});

it("a bug in the check of a bucket's entry is not reported as a damaged entry", async () => {
  vi.spyOn(LeaseRecord, 'decode').mockImplementation(throwing(bug));
  expect((await check()).backups).toMatchObject([{ state: 'unreadable', detail: BUG_TEXT }]);
});

it('the list of backups names a bug instead of damage', async () => {
  const bench = new BackupBench();
  await bench.save('a=1');
  failPageCheck(bug);
  expect(await listBackups({ files: bench.files, clock }, '/b')).toMatchObject([
    { problem: `unreadable: ${BUG_TEXT}`, isUnchecked: true },
  ]);
});

it.each(['verify', 'list'])("snapshot %s of another tool's backups exits with 1 and names a bug", async (command) => {
  scratch.put('others/etcd.db', snapshotAfter('a=1'));
  failPageCheck(bug);
  const { code, out, err } = await runOffline('etcdutl', ['snapshot', command, scratch.path('others')]);
  expect(code).toBe(1);
  expect(out + err).toContain(BUG_TEXT);
  expect(out + err).not.toContain('damaged');
});

it('a bug in the check of a new snapshot fails the save, and removes no backup', async () => {
  const bench = new BackupBench();
  await bench.save('a=1');
  failPageCheck(bug);
  await expect(bench.save('a=1 a=2', 1)).rejects.toBe(bug);
  expect(bench.names()).toEqual(['r2']);
});

it('a bug in the comparison with an earlier backup keeps that backup, and starts no new history', async () => {
  const bench = new BackupBench();
  const earlier = await bench.save('a=1');
  bench.files.fault = (operation, path) => {
    if (operation !== 'open' || path !== earlier.path) return undefined;
    bench.files.fault = () => undefined;
    throw bug;
  };
  const { warnings } = await bench.save('a=1 a=2', 1);
  expect(bench.names()).toEqual(['r2', 'r3']);
  expect(warnings).toEqual([
    warningOf(`${earlier.path}: ${BUG_TEXT}: it was not removed, and does not count as a backup`),
  ]);
});
