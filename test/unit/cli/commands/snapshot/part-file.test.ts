import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeFiles } from '../../../../../src/base/index.ts';
import { PartFile } from '../../../../../src/cli/commands/snapshot/part-file.ts';

const LARGE = Buffer.alloc(16 * 1024 * 1024);

/** A file with a sync under way, which ends when the test says so. */
function syncing() {
  const directory = mkdtempSync(join(tmpdir(), 'part-file-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'db');
  const file = nodeFiles.open(`${path}.part`, 'replace');
  const syncs: { resolve(): void; reject(error: Error): void }[] = [];
  file.fdatasyncAsync = () => new Promise((resolve, reject) => void syncs.push({ resolve, reject }));
  const open = vi.spyOn(nodeFiles, 'open').mockReturnValue(file);
  const part = PartFile.create(path);
  open.mockRestore();
  part.write(LARGE);
  return { part, path, syncs, close: vi.spyOn(file, 'close'), names: () => readdirSync(directory) };
}

it('syncs while it grows, one sync at a time, and gets its name after the last', async () => {
  const { part, path, syncs, names } = syncing();
  part.write(LARGE);
  expect(syncs).toHaveLength(1);
  const committed = part.commit();
  await turn();
  expect(names()).toEqual(['db.part']);
  syncs[0]?.resolve();
  await committed;
  expect(statSync(path).size).toBe(2 * LARGE.length);
});

it('fails if an early sync failed, although the last one would succeed', async () => {
  const { part, syncs, names } = syncing();
  syncs[0]?.reject(new Error('input/output error'));
  await turn();
  expect(() => part.write(LARGE)).toThrow('input/output error');
  await expect(part.commit()).rejects.toThrow('input/output error');
  await part.discard();
  expect(names()).toEqual([]);
});

it('is not closed during a sync', async () => {
  const { part, syncs, close, names } = syncing();
  const discarded = part.discard();
  await turn();
  expect(close).not.toHaveBeenCalled();
  syncs[0]?.resolve();
  await discarded;
  expect([close.mock.calls.length, names()]).toEqual([1, []]);
});
