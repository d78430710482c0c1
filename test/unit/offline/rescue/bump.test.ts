import { describe, expect, it } from 'vitest';
import { restore } from '../../../../src/offline/snapshot/index.ts';
import { Compare_CompareTarget } from '../../../../src/protocol/wire/index.ts';
import { warningOf } from '../../../support/advice.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { DB, Log, put, type Request, run } from '../../../support/offline/rescue-fixture.ts';

const key = Buffer.from('a');

const BACKED_UP = [put('a', 'old'), put('kept')];

async function withBackup(files: MemoryFiles, requests: Request[], path = '/other.db'): Promise<MemoryFiles> {
  const old = new Log()
    .add(...requests)
    .commit()
    .files();
  await run(old);
  files.put(path, old.bytes('/out.db'));
  return files;
}

/** A backup at revision 3, and the log of the member that was restored from it with a bump of 1000. */
async function restoredMember() {
  const txn = {
    compare: [{ key, target: Compare_CompareTarget.MOD, mod_revision: 1004n }],
    success: [{ request_put: { key, value: Buffer.from('after the compare') } }],
  };
  const files = new Log().restored().add(put('a', 'restored'), { txn }).commit().files();
  await withBackup(files, BACKED_UP, '/backup.db');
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
  it("salvage accounts for an earlier restore with --bump-revision by reading the bump from the member's database", async () => {
    const files = await withDatabase();
    expect(await run(files, { base: '/backup.db' })).toMatchObject({
      verdict: 'exact',
      revision: 1005n,
      compactRevision: 1003n,
      keys: 2,
    });
    expect(Buffer.from(files.bytes('/out.db')).includes('after the compare')).toBe(true);
  });

  it.each([
    ['deleted a key', [{ delete_range: { key: Buffer.from('kept') } }]],
    ['changed a key', [put('kept', 'mistake')]],
  ])(
    'salvage refuses a backup that ends with a write which %s and which a later restore discarded',
    async (_, mistakes) => {
      const files = await withBackup(await withDatabase(), [...BACKED_UP, ...mistakes]);
      await expect(run(files, { base: '/other.db' })).rejects.toMatchObject({ reason: 'other-history' });
      await expect(run(files, { base: '/other.db', toRevision: 1004n })).rejects.toMatchObject({
        reason: 'other-history',
      });
    },
  );

  it('salvage reports a key as doubtful if it is in the backup but a restore had discarded it', async () => {
    const files = await withBackup(await withDatabase(), [...BACKED_UP, put('junk')]);
    expect((await run(files, { base: '/other.db' })).doubts).toMatchObject([
      { kind: 'base', keys: [Buffer.from('junk')] },
    ]);
  });

  it('salvage refuses a --base backup that is older than the backup that the cluster was restored from', async () => {
    const files = await withBackup(await withDatabase(), BACKED_UP.slice(0, 1));
    await expect(run(files, { base: '/other.db' })).rejects.toMatchObject({ reason: 'other-history' });
  });

  it('salvage explains why it did not use a given backup', async () => {
    const files = await withDatabase();
    files.removeTree('/data/member/wal');
    expect(await run(files, { base: '/backup.db' })).toMatchObject({
      database: DB,
      warnings: expect.arrayContaining([
        warningOf(expect.stringMatching(/^\/backup.db was not used.*there is no log/)),
      ]),
    });
  });

  it('salvage refuses a target revision that was skipped by --bump-revision', async () => {
    await expect(run(await withDatabase(), { base: '/backup.db', toRevision: 4n })).rejects.toThrow(
      'a restore raised revision 3 to 1003',
    );
  });

  it('if the database is lost and the size of a revision bump is unknown, salvage reports the affected keys as doubtful and suggests a working fix', async () => {
    const files = await restoredMember();
    expect((await run(files, { base: '/backup.db' })).doubts).toContainEqual({
      kind: 'base',
      message: expect.stringContaining('--bump-revision'),
      keys: [key],
    });
    expect(await run(files, { base: '/again/member/snap/db', output: '/right.db' })).toMatchObject({ revision: 1005n });
    expect(Buffer.from(files.bytes('/right.db')).includes('after the compare')).toBe(true);
  });
});
