import { expect, it, onTestFinished, vi } from 'vitest';
import { eachChange, openDatabase } from '../../../../src/offline/snapshot/index.ts';
import { PageReader } from '../../../../src/storage/bbolt/page-reader.ts';
import { History } from '../../../support/offline/history.ts';
import { MEMBER } from '../../../support/offline/scratch.ts';

/** Reads the last two of 502 changes: one that replaces the oldest key, and one that deletes the next key. */
async function lastChanges(withPrevious: 'all' | undefined) {
  const history = new History();
  for (let at = 0; at < 500; at++) history.commit([[`k${at}`, `${at}`.repeat(500)]]);
  history.commit([
    ['k0', 'new'],
    ['k1', undefined],
  ]);
  using database = openDatabase('/db', history.write('/db', MEMBER));
  const load = vi.spyOn(PageReader.prototype, 'load');
  onTestFinished(() => load.mockRestore());
  const changes: unknown[] = [];
  await eachChange(database, { firstRevision: history.revision, withPrevious }, ({ key }, previous) =>
    changes.push([Buffer.from(key).toString(), previous?.mod_revision]),
  );
  return { changes, pages: load.mock.calls.length };
}

it('the newest changes of a database are read without the pages of older revisions', async () => {
  const { changes, pages } = await lastChanges(undefined);
  expect(changes).toEqual([
    ['k0', undefined],
    ['k1', undefined],
  ]);
  expect(pages).toBeLessThan(10);
});

it('the newest changes of a database come with previous versions from its oldest pages', async () => {
  expect((await lastChanges('all')).changes).toEqual([
    ['k0', 2n],
    ['k1', 3n],
  ]);
});
