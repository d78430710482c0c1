import { describe, expect, it } from 'vitest';
import { restore } from '../../../src/snapshot/index.ts';
import { Compare_CompareTarget } from '../../../src/wire/index.ts';
import { DB, Log, put, run } from './fixture.ts';

const key = Buffer.from('a');

/** A backup at revision 2, and the log of the member that was restored from it with a bump of 1000. */
async function restoredMember() {
  const txn = {
    compare: [{ key, target: Compare_CompareTarget.MOD, mod_revision: 1003n }],
    success: [{ request_put: { key, value: Buffer.from('after the compare') } }],
  };
  const files = new Log().restored().add(put('a', 'restored'), { txn }).commit().files();
  const old = new Log().add(put('a', 'old')).commit().files();
  await run(old);
  files.put('/backup.db', old.bytes('/out.db'));
  const url = 'http://127.0.0.1:1';
  await restore({
    files,
    source: '/backup.db',
    dataDir: '/again',
    name: 'm1',
    initialCluster: `m1=${url}`,
    initialClusterToken: '',
    initialAdvertisePeerUrls: [url],
    bumpRevision: 1000n,
    markCompacted: true,
  });
  return files;
}

async function withDatabase() {
  const files = await restoredMember();
  files.put(DB, files.bytes('/again/member/snap/db'));
  await run(files, { output: '/applied.db' });
  files.put(DB, files.bytes('/applied.db').subarray(0, -32));
  return files;
}

describe('salvage with the backup that was restored with --bump-revision', () => {
  it('takes the bump from the database', async () => {
    const files = await withDatabase();
    expect(await run(files, { base: '/backup.db' })).toMatchObject({
      verdict: 'exact',
      revision: 1004n,
      compactRevision: 1002n,
      keys: 1,
    });
    expect(Buffer.from(files.bytes('/out.db')).includes('after the compare')).toBe(true);
  });

  it('refuses a revision that the bump has skipped', async () => {
    await expect(run(await withDatabase(), { base: '/backup.db', toRevision: 3n })).rejects.toThrow(
      'a restore raised revision 2 to 1002',
    );
  });

  it('without the database, names the keys that depend on the bump; its advice gets them right', async () => {
    const files = await restoredMember();
    expect((await run(files, { base: '/backup.db' })).doubts).toContainEqual({
      kind: 'base',
      message: expect.stringContaining('--bump-revision'),
      keys: [key],
    });
    expect(await run(files, { base: '/again/member/snap/db', output: '/right.db' })).toMatchObject({ revision: 1004n });
    expect(Buffer.from(files.bytes('/right.db')).includes('after the compare')).toBe(true);
  });
});
