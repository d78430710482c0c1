/** The files of a made-up later release of etcd have additions, which are no damage. */
import { describe, expect, it } from 'vitest';
import { NEWEST_FILES } from '../../../../src/base/etcd/releases.ts';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { readStoredIdentity, readStoredMembers } from '../../../../src/offline/rescue/stored-member.ts';
import { openDatabase, update, type WriteBucket } from '../../../../src/storage/bbolt/index.ts';
import { dataDirPaths, segmentFileName } from '../../../../src/storage/schema/index.ts';
import { writeSnapFile } from '../../../../src/storage/wal/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { utf8 } from '../../../support/bytes.ts';
import { runOffline } from '../../../support/cli.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { MEMBER, someHistory, useScratch, withDigest } from '../../../support/offline/scratch.ts';
import { BackupBench } from '../../operations/backup/bench.ts';
import { DB, dependenciesOf, Log, put, run, WAL } from '../../../support/offline/rescue-fixture.ts';

const LATER = '3.99';
const NEW_FIELD = Buffer.from([0xf8, 0x01, 0x01]);
const logOf = (series: string): Log =>
  new Log().add({ cluster_version_set: { ver: `${series}.0` } }, put('a'), put('b'), {
    delete_range: { key: utf8('b') },
  });

async function member(log: Log, change: (root: WriteBucket) => void = () => undefined): Promise<MemoryFiles> {
  const files = log.commit().files();
  files.put(DB, await log.database());
  const file = files.open(DB, 'update');
  update(file, change);
  file.close();
  return files;
}

const inspect = async (files: MemoryFiles) =>
  (await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0)).members[0]!;

const withKey = (bucket: string) => (root: WriteBucket) => root.bucketOrCreate(bucket).put('future', utf8('abc'));

function withFieldInTombstone(root: WriteBucket): void {
  const tombstone = Buffer.from(`${'\0'.repeat(7)}\x04_${'\0'.repeat(8)}t`, 'latin1');
  const keys = root.bucketOrCreate('key');
  keys.put(tombstone, Buffer.concat([keys.get(tombstone)!, NEW_FIELD]));
}

describe('inspect and salvage', () => {
  it.each([LATER, '4.0'])(
    'the verdict on plain files of etcd %s names the release that it was checked for',
    async (series) => {
      const files = await member(logOf(series));
      expect(await inspect(files)).toMatchObject({ starts: 'yes', release: NEWEST_FILES, laterRelease: series });
      expect(await run(files)).toMatchObject({
        verdict: 'exact',
        warnings: [
          warningOf(expect.stringContaining(`written by etcd ${series}, but checked for etcd ${NEWEST_FILES}`)),
        ],
      });
    },
  );

  it.each([
    ['a key in the bucket meta', withKey('meta'), 'copied as they are, and may be outdated: future in the bucket meta'],
    ['a key in the bucket auth', withKey('auth'), 'copied as they are, and may be outdated: future in the bucket auth'],
    ['a bucket', withKey('later'), 'unknown buckets were not copied: later'],
    ['a field in a tombstone', withFieldInTombstone, 'unknown fields were dropped'],
  ])('if a later release adds %s, etcd starts, and salvage says what has become of it', async (_, change, text) => {
    const files = await member(logOf(LATER), change);
    expect(await inspect(files)).toMatchObject({ starts: 'yes', findings: [] });
    expect(await run(files)).toMatchObject({
      verdict: 'doubtful',
      keys: 1,
      doubts: [{ kind: 'release', message: expect.stringContaining(text) }],
    });
  });

  it('salvage copies an unknown key of a later release into its result', async () => {
    const files = await member(logOf(LATER), withKey('meta'));
    await run(files);
    expect(openDatabase('/out.db', files).bucket('meta')?.get('future')?.toString()).toBe('abc');
  });

  it.each([withKey('meta'), withKey('auth'), withFieldInTombstone])(
    'in a known release, addition %# is damage',
    async (change) => {
      expect(await inspect(await member(logOf(NEWEST_FILES), change))).toMatchObject({ starts: 'unsafe' });
    },
  );

  it('an unknown field in the log keeps a salvage from being exact, also without a database', async () => {
    const log = logOf(LATER).addWithUnknownField(put('c'));
    const files = await member(log);
    const doubt = { kind: 'release', message: expect.stringContaining('first in entry 6') };
    expect(await inspect(files)).toMatchObject({
      starts: 'yes',
      findings: [{ message: expect.stringContaining('entry 6') }],
    });
    expect(await run(files)).toMatchObject({ verdict: 'doubtful', doubts: [doubt] });
    expect((await run(log.files())).doubts).toContainEqual(doubt);
  });

  it('a finding of damage in the files of a later release says that it may be a change of that release', async () => {
    const files = await member(logOf(LATER), (root) => root.bucketOrCreate('lease').put('longer than an ID', utf8('')));
    expect((await inspect(files)).findings.at(-1)?.message).toContain(`a change of etcd ${LATER} instead of damage`);
  });
});

describe('a log without .snap files', () => {
  const paths = dataDirPaths('/data');

  /** The first segment has been purged, and the second segment has the newest snapshot record. */
  async function purged(series: string): Promise<MemoryFiles> {
    const log = logOf(series).commit();
    const whole = await member(logOf(series).add(put('c')));
    const first = log.index + 1n;
    log.cut();
    log.add(put('c')).commit().snapshot().change('ConfChangeAddLearnerNode', 2n).commit();
    whole.remove(WAL);
    whole.put(`${paths.walDir}/${segmentFileName(1n, first)}`, log.bytes());
    return whole;
  }

  it.each([
    ['no .snap file', false],
    ['a .snap file without data', true],
  ])('with %s, the members of a new release come from its database', async (_, hasFile) => {
    const files = await purged(NEWEST_FILES);
    const confState = { voters: [1n], learners: [], voters_outgoing: [], learners_next: [] };
    if (hasFile) writeSnapFile(files, paths.snapDir, { index: 6n, term: 2n, confState, data: new Uint8Array() });
    expect(readStoredMembers(files, paths, 1n)).toMatchObject({ members: [{ ID: 1n }], lastIndex: 7n });
  });

  it('an old release cannot read its log without the .snap file', async () => {
    const files = await purged('3.5');
    expect(() => readStoredMembers(files, paths, 1n)).toThrow(/wal/);
  });

  it('a restore is recognised by its log', async () => {
    const [restored, born] = [await member(new Log().restored().add(put('a'))), await member(logOf(LATER).snapshot())];
    expect([restored, born].map((files) => readStoredIdentity(files, paths)?.restoreFile)).toEqual([
      '/data/member',
      undefined,
    ]);
  });
});

describe('backups', () => {
  const scratch = useScratch();

  function snapshotOf(series: string, addition: 'key' | 'record'): Buffer {
    const history = someHistory();
    if (addition === 'record')
      history.force({ key: 'x', main: 7n, sub: 0n, tombstone: false, value: Buffer.from([0xff]) });
    const auth = { ...MEMBER.auth, ...(addition === 'key' && { future: utf8('abc') }) };
    const cluster = { clusterVersion: utf8(`${series}.0`) };
    return withDigest(history.write('/db', { ...MEMBER, auth, cluster }).bytes('/db'));
  }
  const verify = (snapshot: Uint8Array) => runOffline('etcdutl', ['snapshot', 'verify', scratch.put('s.db', snapshot)]);

  it('a backup with an unknown key is sound, and its note says what was not checked', async () => {
    const note = /checked for etcd .*; not checked: "future" in the bucket auth/;
    const bench = new BackupBench();
    const first = await bench.save(snapshotOf(LATER, 'key'), 1);
    expect(await bench.save(snapshotOf(LATER, 'key'), 1)).toMatchObject({
      removed: [first.path],
      warnings: [warningOf(expect.stringMatching(note))],
    });
    expect(await verify(snapshotOf(LATER, 'key'))).toMatchObject({ code: 0, err: expect.stringMatching(note) });
  });

  it('a backup whose records cannot be read is kept, but is not called sound, and replaces no older backup', async () => {
    const bench = new BackupBench();
    await bench.save(snapshotOf(LATER, 'key'), 1);
    const { removed, warnings } = await bench.save(snapshotOf(LATER, 'record'), 1);
    expect([removed, bench.names().length, warnings[0]?.text]).toEqual([[], 2, expect.stringContaining('was kept')]);
    const { code, out, err } = await verify(snapshotOf(LATER, 'record'));
    expect([code, out.split(':')[0], err.includes('damaged')]).toEqual([1, 'unchecked', false]);
  });

  it('a changed byte is damage in a backup of a later release too', async () => {
    const snapshot = snapshotOf(LATER, 'key');
    snapshot.write('ABC', snapshot.indexOf('abc'));
    expect(await verify(snapshot)).toMatchObject({ code: 1, err: expect.stringContaining('is damaged') });
  });

  it.each(['key', 'record'] as const)('in a known release, the same %s discards the backup', async (addition) => {
    await expect(new BackupBench().save(snapshotOf(NEWEST_FILES, addition))).rejects.toThrow('is damaged');
  });
});
