import { expect, it } from 'vitest';
import { denied } from '../../../support/fakes/key-store.ts';
import { LARGE } from './spy.ts';
import { ownStore } from './store.ts';

it('the plan for undoing over a thousand revisions takes a snapshot without counting all keys', async () => {
  const { put, run } = await ownStore();
  await Promise.all(Array.from({ length: 1100 }, (_, at) => put(`/many/${at}`)));
  const out = expect.stringContaining('1100 to delete');
  // One read looks for a compaction, and one read checks that the snapshot belongs to the cluster.
  expect(await run('rollback --undo-rev 301-1400 --dry-run', LARGE)).toMatchObject({
    out,
    snapshots: 1,
    pastReads: 2,
  });
  const withoutSnapshot = await run('rollback --undo-rev 301-1400 --dry-run', { ...LARGE, snapshot: denied });
  expect(withoutSnapshot).toMatchObject({ code: 0, out });
});
