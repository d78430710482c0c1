import { createHash } from 'node:crypto';
import { utimesSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { afterEach, expect, it } from 'vitest';
import { runOffline } from '../../../../support/cli.ts';
import { byDepth } from '../../../../support/depth.ts';
import { callsOf, type FileFault, withFailingCall } from '../../../../support/fakes/failing-calls.ts';
import { flipped, snapshotAfter } from '../../../operations/backup/bench.ts';
import { useScratch } from '../../../../support/offline/scratch.ts';

const scratch = useScratch();
afterEach(() => scratch.names().forEach((name) => scratch.remove(name)));

const SOUND = snapshotAfter('a=1');
const DAMAGED = flipped(snapshotAfter('a=1 a=2'));

function put(name: string, content: Uint8Array | string, hoursAgo = 1): string {
  const path = scratch.put(name, content);
  const time = new Date(Date.now() - hoursAgo * 3_600_000);
  utimesSync(path, time, time);
  return path;
}

function folder(newest: Uint8Array): string {
  put('backup-1.db', SOUND, 2);
  put('backup-2.db', newest);
  return scratch.directory;
}

const verify = (path: string) => runOffline('etcdutl', ['snapshot', 'verify', path]);

const FAULTS: readonly FileFault[] = ['once', 'for good'];

async function* failEachCall(path: string) {
  const calls = await callsOf(() => verify(path));
  expect(calls.length).toBeGreaterThan(5);
  for (const [at, call] of calls.entries()) {
    for (const fault of byDepth({ gate: FAULTS.slice(0, 1), full: FAULTS })) {
      const { result } = await withFailingCall({ at, fault }, () => verify(path));
      expect(result.err, call).not.toContain('is a bug');
      yield { ...result, call: `${at} ${call}, ${fault}` };
    }
  }
}

it.each([
  ['a damaged snapshot', () => put('backup.db', DAMAGED)],
  ['a damaged snapshot in a gzip file', () => put('backup.db.gz', gzipSync(DAMAGED))],
  ['a folder whose newest backup is damaged', () => folder(DAMAGED)],
])('no failed file call makes snapshot verify pass %s', async (_, prepare) => {
  for await (const { code, call } of failEachCall(prepare())) expect(code, call).not.toBe(0);
});

it('if a file call fails, snapshot verify still finds a wrong checksum, or names the error', async () => {
  put('backup-2.db.sha256', createHash('sha256').update('other').digest('hex'));
  for await (const { code, out, err, call } of failEachCall(folder(snapshotAfter('a=1 a=2'))))
    expect(code !== 0 || (out + err).includes('input/output error'), call).toBe(true);
});

it.each([
  ['a sound snapshot', () => put('backup.db', SOUND)],
  ['a folder of sound backups', () => folder(snapshotAfter('a=1 a=2'))],
])('if a file call fails, snapshot verify passes %s or names the error', async (_, prepare) => {
  for await (const { code, out, err, call } of failEachCall(prepare())) {
    expect(out, call).not.toMatch(/^damaged|restored/m);
    if (code !== 0) expect(out + err, call).toContain('input/output error');
  }
});
