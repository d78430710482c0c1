/** States of a data directory in which a wrong verdict would cost data. */
import { describe, expect, it } from 'vitest';
import {
  compact,
  dataDirPaths,
  findDatabaseGap,
  inspectDataDirs,
  readStoredIdentity,
  readStoredMembers,
} from '../../../../src/offline/rescue/index.ts';
import { updateFile } from '../../../../src/storage/bbolt/index.ts';
import { segmentFileName, snapDatabaseName } from '../../../../src/storage/schema/index.ts';
import { writeSnapFile } from '../../../../src/storage/wal/index.ts';
import { textOf } from '../../../support/advice.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import {
  corrupt,
  DB,
  dependenciesOf,
  ENABLE_AUTH,
  Log,
  put,
  run,
  WAL,
} from '../../../support/offline/rescue-fixture.ts';

const PATHS = dataDirPaths('/data');
const threeKeys = (options = {}): Log => new Log(options).add(put('a'), put('b'), put('c')).commit();

/** @param more appends records that the database has not applied */
async function filesOf(log = threeKeys(), more: (log: Log) => unknown = () => {}): Promise<MemoryFiles> {
  const database = await log.database();
  more(log);
  const files = log.files();
  files.put(DB, database);
  return files;
}

async function inspect(files: MemoryFiles): Promise<string> {
  const [member] = (await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0)).members;
  return `${member?.starts}: ${member?.findings.map(({ message }) => message).join('; ')}`;
}

const change = (files: MemoryFiles, edit: Parameters<typeof updateFile>[1]) => updateFile(DB, edit, files);

function spoilFirstRecord(files: MemoryFiles): void {
  change(files, (root) =>
    root.bucket('key')!.put(Buffer.from('00000000000000025f0000000000000000', 'hex'), Buffer.from('nonsense')),
  );
}

/** A follower has received a snapshot, and was killed before it replaced its database. */
async function behindSnapshot() {
  const log = threeKeys();
  const files = await filesOf(log);
  const image = await threeKeys().add(put('d'), put('e')).commit().database();
  log.index += 2n;
  files.put(WAL, log.snapshot().commit().bytes());
  return { files, receive: () => files.put(`${PATHS.snapDir}/${snapDatabaseName(log.index)}`, image) };
}

describe('inspect', () => {
  it.each<[string, (files: MemoryFiles) => unknown, RegExp]>([
    ['nothing is wrong', () => {}, /^yes: $/],
    ['the database is cut short', (files) => files.put(DB, files.bytes(DB).subarray(0, 9000)), /^no: /],
    ['a record is invalid', spoilFirstRecord, /^unsafe: records are invalid or missing/],
    ['the keys have no bucket', (files) => change(files, (root) => root.deleteBucket('key')), /^(no|unsafe): /],
    [
      'a meta page is lost',
      (files) => files.put(DB, files.bytes(DB).fill(0, 0, 4096)),
      /^yes: one of the two meta pages/,
    ],
    [
      'the database lacks the member',
      (files) => change(files, (root) => root.bucket('members')!.delete('1')),
      /^unsafe: .*not in the database/,
    ],
    [
      'a committed entry is missing',
      (files) => files.put(WAL, Object.assign(threeKeys(), { index: 9n }).commit().bytes()),
      /^no: entry 9 is committed/,
    ],
    [
      'a segment belongs to another cluster',
      (files) => files.put(`${PATHS.walDir}/${segmentFileName(1n, 5n)}`, threeKeys({ clusterId: 8n }).bytes()),
      /^no: /,
    ],
    [
      'a restore was killed',
      (files) =>
        files.put(
          DB,
          Buffer.from(
            'This is not a database: a snapshot restore is replacing this member, or was killed. Run it again.\n',
          ),
        ),
      /^no: a snapshot restore was killed/,
    ],
  ])('inspect tells whether etcd starts if %s', async (_, damage, verdict) => {
    const files = await filesOf();
    damage(files);
    expect(await inspect(files)).toMatch(verdict);
  });

  it('a member that was removed is reported as removed, and does not start', async () => {
    const files = await filesOf(threeKeys({ members: 2n }).remove(1n).commit());
    expect(await inspect(files)).toMatch(/^no: member 1 was removed/);
    expect(readStoredMembers(files, PATHS, 1n)).toMatchObject({ isRemoved: true, members: [{ ID: 2n }] });
  });

  it('only a member without any request in its log counts as blank', async () => {
    const [blank, used] = [await filesOf(new Log()), await filesOf(new Log(), (log) => log.add(put('a')))];
    expect(readStoredMembers(blank, PATHS, 1n)).toMatchObject({ isBlank: true, isRemoved: false });
    expect(readStoredMembers(used, PATHS, 1n)).toMatchObject({ isBlank: false, isRemoved: false });
    expect(readStoredIdentity(used, PATHS)).toEqual({ memberId: 1n, clusterId: 9n });
  });

  it("a database that is behind the log's snapshot is a loss only if the received database is missing", async () => {
    const { files, receive } = await behindSnapshot();
    expect(findDatabaseGap(await filesOf(), PATHS)).toBeUndefined();
    expect(findDatabaseGap(files, PATHS)).toEqual({ index: 4n, start: 6n });
    expect(await inspect(files)).toMatch(/^no: /);
    receive();
    expect(findDatabaseGap(files, PATHS)).toBeUndefined();
    expect(await run(files)).toMatchObject({ keys: 5 });
  });
});

describe('compact', () => {
  it('offline compact counts a voter until its removal is committed', async () => {
    const compactAfter = async (more: (log: Log) => unknown) =>
      compact(
        { ...dependenciesOf(await filesOf(threeKeys({ members: 2n }), more)), freeBytes: () => 2 ** 30 },
        { dataDir: '/data', lockTimeoutMs: 0 },
      );
    await expect(compactAfter((log) => log.remove(2n))).rejects.toMatchObject({ reason: 'several-voters' });
    await expect(compactAfter((log) => log.remove(2n).commit().remove(1n))).rejects.toThrow('is not a voter');
    expect(await compactAfter((log) => log.remove(2n).commit())).toMatchObject({ keys: 3 });
  });
});

describe('salvage', () => {
  async function snapshotOf(log: Log): Promise<MemoryFiles> {
    const [source, files] = [log.files(), new MemoryFiles()];
    await run(source);
    files.put(DB, source.bytes('/out.db'));
    return files;
  }

  const withoutDigest = (files: MemoryFiles) => (files.put(DB, files.bytes(DB).subarray(0, -32)), files);

  it.each<[string, (files: MemoryFiles) => unknown, string, number]>([
    ['a wrong digest', (files) => corrupt(files, DB, 'value of b'), 'digest', 3],
    ['no meta page', (files) => files.put(DB, withoutDigest(files).bytes(DB).fill(0, 0, 8192)), 'root', 3],
    ['an unknown bucket', (files) => change(withoutDigest(files), (root) => root.createBucket('foreign')), 'bucket', 3],
    ['an invalid record', (files) => spoilFirstRecord(withoutDigest(files)), 'revisions', 2],
  ])('salvage keeps the readable keys of a database with %s, and reports its doubt', async (_, damage, kind, keys) => {
    const files = await snapshotOf(threeKeys());
    damage(files);
    expect(await run(files, { source: DB })).toMatchObject({
      verdict: 'doubtful',
      keys,
      doubts: expect.arrayContaining([expect.objectContaining({ kind })]),
    });
  });

  it('salvage goes back to a revision of a database alone, unless that revision is compacted', async () => {
    const files = await snapshotOf(
      threeKeys()
        .add({ compaction: { revision: 3n } })
        .commit(),
    );
    await expect(run(files, { source: DB, toRevision: 2n })).rejects.toThrow('revision 2 is compacted');
    expect(await run(files, { source: DB, toRevision: 3n })).toMatchObject({ revision: 3n, keys: 2 });
  });

  it('salvage writes nothing if its base is missing, a folder, damaged, or newer than the wanted revision', async () => {
    const files = threeKeys().files();
    files.put('/base.db', (await snapshotOf(threeKeys())).bytes(DB));
    await expect(run(files, { base: '/none' })).rejects.toMatchObject({ code: 'ENOENT' });
    await expect(run(files, { base: '/data' })).rejects.toMatchObject({ reason: 'not-a-file' });
    await expect(run(files, { base: '/base.db', toRevision: 2n })).rejects.toMatchObject({ reason: 'revision' });
    corrupt(files, '/base.db', 'value of b');
    await expect(run(files, { base: '/base.db' })).rejects.toMatchObject({ reason: 'damaged-base' });
    expect(files.list('/')).toEqual(['base.db', 'data']);
  });

  it('salvage warns if it goes back to a time before authentication was turned on', async () => {
    const { isAuthEnabled, warnings } = await run(
      await filesOf(
        threeKeys()
          .add(...ENABLE_AUTH)
          .commit(),
      ),
      { toRevision: 2n },
    );
    expect([isAuthEnabled, warnings.map(textOf).join()]).toEqual([false, expect.stringContaining(`it is on in ${DB}`)]);
  });

  it('salvage finds the log and the database in a renamed member folder, and refuses a folder without them', async () => {
    const files = await filesOf(threeKeys(), (log) => log.add(put('d')).commit());
    files.rename('/data/member', '/data/old');
    await expect(run(files)).rejects.toMatchObject({ reason: 'no-data-dir' });
    expect(await run(files, { source: '/data/old' })).toMatchObject({ verdict: 'exact', keys: 4 });
  });
});

// A deposed leader's entries can have a lower or a higher term than the committed entry that takes their place.
it.each([2n, 4n])(
  "entries of term %s that a leader's snapshot has replaced are neither lost nor damaged",
  async (term) => {
    const committed = threeKeys();
    committed.term = 3n;
    const database = await committed.add(put('d')).commit().database();
    const log = Object.assign(threeKeys(), { term }).add(put('x'), put('y'), put('z'));
    const files = Object.assign(log, { index: committed.index, term: 3n }).snapshot().commit().files();
    files.put(DB, database);
    const confState = { voters: [1n], learners: [], voters_outgoing: [], learners_next: [] };
    writeSnapFile(files, PATHS.snapDir, { index: log.index, term: 3n, confState, data: Buffer.from('{}') });
    const [member] = (await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0)).members;
    expect(member).toMatchObject({ starts: 'yes', findings: [], log: { lastIndex: committed.index } });
  },
);
