import { readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { PartFile } from '../../../../src/operations/backup/part-file.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { useScratch } from '../../../support/offline/scratch.ts';

const scratch = useScratch();

async function commit(part: PartFile, path = '/db'): Promise<void> {
  await part.finish();
  part.rename(path);
}

const LARGE = Buffer.alloc(16 * 1024 * 1024);

/** A part file with a sync in progress, which finishes when the test resolves it. */
function syncing() {
  const directory = temporaryFolder('part-file-');
  const path = join(directory, 'db');
  const file = nodeFiles.open(`${path}.part`, 'replace');
  const syncs: { resolve(): void; reject(error: Error): void }[] = [];
  file.fdatasyncAsync = () => new Promise((resolve, reject) => void syncs.push({ resolve, reject }));
  const part = PartFile.create(
    {
      ...nodeFiles,
      stat: vi.fn((name: string) => nodeFiles.stat(name)).mockReturnValueOnce(undefined),
      open: () => file,
    },
    path,
  );
  part.write(LARGE);
  return { part, path, syncs, close: vi.spyOn(file, 'close'), names: () => readdirSync(directory) };
}

it('a partial snapshot file is synced while it grows, one sync at a time, and is renamed after the last sync', async () => {
  const { part, path, syncs, names } = syncing();
  part.write(LARGE);
  expect(syncs).toHaveLength(1);
  const committed = commit(part, path);
  await turn();
  expect(names()).toEqual(['db.part']);
  syncs[0]?.resolve();
  await committed;
  expect(statSync(path).size).toBe(2 * LARGE.length);
});

it('committing a partial snapshot file fails if an early sync failed, even though the last sync would succeed', async () => {
  const { part, syncs, names } = syncing();
  syncs[0]?.reject(new Error('input/output error'));
  await turn();
  expect(() => part.write(LARGE)).toThrow('input/output error');
  await expect(part.finish()).rejects.toThrow('input/output error');
  await part.discard();
  expect(names()).toEqual([]);
});

it('a partial snapshot file is not closed during a sync', async () => {
  const { part, syncs, close, names } = syncing();
  const discarded = part.discard();
  await turn();
  expect(close).not.toHaveBeenCalled();
  syncs[0]?.resolve();
  await discarded;
  expect([close.mock.calls.length, names()]).toEqual([1, []]);
});

it('a partial snapshot file is durable once it is committed, for writes of any size', async () => {
  const files = new MemoryFiles();
  files.put('/db.part', Buffer.alloc(999_999));
  const part = PartFile.create(files, '/db');
  const chunks = [1, 131_071, 1, 131_072, 100_000, 100_000, 200_000, 5].map((size, i) => Buffer.alloc(size, i));
  for (const chunk of chunks) part.write(chunk);
  expect(part.size).toBe(Buffer.concat(chunks).length);
  await commit(part);
  expect(Buffer.concat(chunks).equals(files.crash().bytes('/db'))).toBe(true);
  files.put('/db.part', Buffer.from('of the next run'));
  await part.discard();
  expect(files.list('/')).toEqual(['db', 'db.part']);
});

it('committing a partial snapshot file fails if its directory cannot be synced', async () => {
  const files = new MemoryFiles();
  files.fault = (operation, path) => (operation === 'sync' && path === '/' ? 'EIO' : undefined);
  await expect(commit(PartFile.create(files, '/db'))).rejects.toThrow('input/output error');
});

it('committing a partial snapshot file never publishes the unfinished data of another run', async () => {
  const files = new MemoryFiles();
  const first = PartFile.create(files, '/db');
  const second = PartFile.create(files, '/db');
  PartFile.create(files, '/db');
  first.write(Buffer.from('first'));
  second.write(Buffer.from('the second'));
  await commit(second);
  await expect(commit(first)).rejects.toThrow('another process removed or replaced it');
  expect(files.stat('/db')?.size).toBe('the second'.length);
});

it('a new partial snapshot file removes the abandoned partial files of killed runs, and no other file', async () => {
  const path = scratch.path('db');
  const others = [`${path}.mine.part`, `${path}2.${crypto.randomUUID()}.part`];
  for (const each of [...others, `${path}.${crypto.randomUUID()}.part`]) {
    writeFileSync(each, 'secret');
    utimesSync(each, new Date('2020-01-01'), new Date('2020-01-01'));
  }
  await commit(PartFile.create(nodeFiles, path), path);
  expect(scratch.names()).toEqual([path, ...others].map((each) => basename(each)));
});
