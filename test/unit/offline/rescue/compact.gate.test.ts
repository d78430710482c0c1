import { describe, expect, it } from 'vitest';
import { FileError, onRelease } from '../../../../src/base/index.ts';
import type { CompactDependencies } from '../../../../src/offline/rescue/compact/compact.ts';
import { compact, type CompactOptions, inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { AlarmType } from '../../../../src/protocol/wire/index.ts';
import { openDatabase, updateFile } from '../../../../src/storage/bbolt/index.ts';
import { EMPTY_SNAPSHOT, readLog } from '../../../../src/storage/wal/index.ts';
import { textOf, warningOf } from '../../../support/advice.ts';
import type { MemoryFiles } from '../../../support/fakes/memory-files.ts';
import { Random } from '../../../support/random.ts';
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
import { alarm, del, fullLog } from './full-log.ts';

/** @param more adds entries that the database lacks */
async function filesOf(log: Log, more: (log: Log) => unknown = () => undefined): Promise<MemoryFiles> {
  const database = await log.database();
  more(log);
  const files = log.files();
  files.put(DB, database);
  files.put(WAL, Buffer.concat([log.bytes(), Buffer.alloc(1024)]));
  for (const directory of ['/', '/data', '/data/member']) files.syncDirectory(directory);
  return files;
}

const compactIn = (
  files: MemoryFiles,
  options: Partial<CompactOptions> = {},
  more: Partial<CompactDependencies> = {},
) =>
  compact(
    { ...dependenciesOf(files), freeBytes: () => 2 ** 30, ...more },
    { dataDir: '/data', lockTimeoutMs: 0, ...options },
  );

const contentOf = (files: MemoryFiles) => [files.list('/data/member/snap'), files.bytes(DB), files.bytes(WAL)];
const logOf = (files: MemoryFiles) => readLog(files, '/data/member/wal', EMPTY_SNAPSHOT);

async function expectRefusal(files: MemoryFiles, reason: string, more: Partial<CompactDependencies> = {}) {
  const before = contentOf(files);
  await expect(compactIn(files, {}, more)).rejects.toMatchObject({ reason });
  expect(contentOf(files)).toEqual(before);
}

describe('compact', () => {
  it('offline compact removes the history and all NOSPACE alarms, keeps the revision, and changes nothing on a second run', async () => {
    const files = await filesOf(fullLog().add(alarm(AlarmType.NOSPACE, 7n)).commit());
    expect(await compactIn(files)).toMatchObject({ revision: 5n, keys: 1, removedRecords: 2, disarmedAlarms: 2 });
    const content = contentOf(files);
    const again = await compactIn(files);
    expect(again).toMatchObject({ revision: 5n, keys: 1, removedRecords: 0, disarmedAlarms: 0, appliedEntries: 0 });
    expect(contentOf(files)).toEqual(content);
  });

  it('offline compact first replays the unapplied WAL entries, and rejects a put that follows a NOSPACE alarm in the WAL', async () => {
    const files = await filesOf(new Log().add(put('a')).commit(), (log) =>
      log.add(put('b'), { compaction: { revision: 3n } }, alarm(AlarmType.NOSPACE), put('rejected')),
    );
    expect(await compactIn(files)).toMatchObject({ revision: 3n, keys: 2, appliedEntries: 4, disarmedAlarms: 1 });
    expect(logOf(files)).toMatchObject({ lastIndex: 7n, hardState: { term: 3n, vote: 1n, commit: 7n } });
  });

  it('offline compact appends entries to the WAL if the database is ahead of the WAL', async () => {
    const files = fullLog().files();
    files.put(DB, await fullLog().add(del('a')).commit().database());
    expect(await compactIn(files)).toMatchObject({ revision: 6n, keys: 0 });
    expect(logOf(files).lastIndex).toBe(9n);
  });

  it('offline compact repairs a torn last WAL record', async () => {
    const files = await filesOf(fullLog());
    const torn = Buffer.concat([files.bytes(WAL), Buffer.alloc(4096)]);
    torn.writeUInt32LE(2048, logOf(files).end.offset);
    files.put(WAL, torn);
    await compactIn(files);
    expect(logOf(files)).toMatchObject({ tornTail: undefined, lastIndex: 8n });
  });

  it('offline compact does not add the meta keys of newer etcd releases to an older database', async () => {
    const files = await filesOf(fullLog(), (log) => log.add({ cluster_version_set: { ver: '3.6.0' } }));
    const keys = ['term', 'confState', 'storageVersion'];
    updateFile(DB, (root) => keys.map((key) => root.bucket('meta')?.delete(key)), files);
    await compactIn(files);
    expect(keys.filter((key) => openDatabase(DB, files).bucket('meta')?.get(key))).toEqual([]);
  });

  it('compact --dry-run writes nothing, reports the same result, and warns if the disk is too small', async () => {
    const files = await filesOf(fullLog(), (log) => log.add(del('a')));
    files.calls.length = 0;
    const planned = await compactIn(files, { dryRun: true }, { freeBytes: () => 1000 });
    expect(files.calls.filter((call) => !/^(open|stat|read|close|list) /.test(call))).toEqual([]);
    expect(planned.warnings.map(textOf).join()).toContain('only 1.0 kB are free');
    expect({ ...(await compactIn(files)), warnings: [] }).toEqual({ ...planned, dryRun: false, warnings: [] });
    expect(files.bytes(DB).length).toBe(planned.sizeAfter);
  });

  it('offline compact warns if the current keys fill or nearly fill the quota', async () => {
    const full = () => filesOf(new Log().add(put('a', 'x'.repeat(200_000)), alarm(AlarmType.NOSPACE)).commit());
    expect(await compactIn(await full(), { quotaBytes: 200_000 })).toMatchObject({
      isAboveQuota: true,
      warnings: [warningOf(expect.stringContaining('fills the quota of 200 kB'))],
    });
    expect(await compactIn(await full(), { quotaBytes: 900_000 })).toMatchObject({ isAboveQuota: false, warnings: [] });
    expect((await compactIn(await full())).warnings.map(textOf).join()).toContain('NOSPACE may soon be raised again');
  });

  it('offline compact loses no data on a power failure or an error at any file operation, and a second run completes it', async () => {
    const prepare = () => filesOf(fullLog(), (log) => log.add(put('rejected')));
    const whole = await prepare();
    whole.calls.length = 0;
    await compactIn(whole);
    const steps = whole.calls.length;
    const first = whole.calls.findIndex((call) => call.includes('db.tmp.'));
    const random = new Random(1);
    const states = [whole.crash()];
    const torn = new Set<MemoryFiles>();
    expect(states[0]!.bytes(DB)).toEqual(whole.bytes(DB));
    for (let step = first; step < steps; step++) {
      const files = await prepare();
      let calls = 0;
      files.fault = () => {
        if (calls++ !== step) return undefined;
        const partly = files.crash(() => random.below(2) === 0);
        torn.add(partly);
        states.push(files.crash(), partly);
        return 'EIO';
      };
      await compactIn(files).catch((error: unknown) => expect(error).toBeInstanceOf(FileError));
      states.push(files);
    }
    for (const files of states) {
      const { members } = await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0);
      // If a later sector of a write has survived without the first, nobody can tell that from damage to older entries.
      const hasHole = torn.has(files) && members[0]!.findings[0]?.message.startsWith('invalid or incomplete record');
      expect(members[0]).toMatchObject({ starts: hasHole ? 'unsafe' : 'yes', database: { revision: 5n } });
      if (hasHole) {
        await expect(compactIn(files)).rejects.toThrow('invalid or incomplete record');
        continue;
      }
      expect(members[0]!.database!.index).toBeLessThanOrEqual(members[0]!.log!.commit);
      expect(await compactIn(files)).toMatchObject({ revision: 5n, keys: 1 });
      expect(contentOf(files).slice(0, 1)).toEqual([['db']]);
      // The log alone leads to the same state.
      files.remove(DB);
      const { keys, compactRevision, warnings } = await run(files);
      expect([keys, compactRevision, warnings.map(textOf).join().includes('alarm')]).toEqual([1, 5n, false]);
    }
  });
});

describe('compact changes nothing', () => {
  it('offline compact refuses a member that is one of several voters, even if the membership change is only in the log', async () => {
    await expectRefusal(await filesOf(new Log({ members: 3n }).add(put('a')).commit()), 'several-voters');
    await expectRefusal(await filesOf(fullLog(), (log) => log.change('ConfChangeAddNode', 2n)), 'several-voters');
    const pair = (isCommitted: boolean) =>
      filesOf(new Log({ members: 2n }).add(put('a')).commit(), (log) => {
        log.change('ConfChangeRemoveNode', 2n);
        if (isCommitted) log.commit();
      });
    await expectRefusal(await pair(false), 'several-voters');
    expect(await compactIn(await pair(true))).toMatchObject({ keys: 1 });
    expect(
      await compactIn(await filesOf(fullLog(), (log) => log.change('ConfChangeAddLearnerNode', 2n))),
    ).toMatchObject({
      keys: 1,
    });
  });

  it('offline compact refuses a member with a CORRUPT alarm in its database or its log', async () => {
    await expectRefusal(await filesOf(fullLog().add(alarm(AlarmType.CORRUPT)).commit()), 'corrupt');
    await expectRefusal(await filesOf(fullLog(), (log) => log.add(alarm(AlarmType.CORRUPT))), 'corrupt');
  });

  it.each([DB, WAL])('offline compact changes nothing if %s is damaged', async (path) => {
    const files = await filesOf(new Log().add(put('a'), put('b')).commit());
    corrupt(files, path, 'value of a');
    await expectRefusal(files, 'damaged');
  });

  it('offline compact refuses a database of an unknown later release, or with an unknown bucket', async () => {
    await expectRefusal(
      await filesOf(
        fullLog()
          .add({ cluster_version_set: { ver: '3.8.0' } })
          .commit(),
      ),
      'unknown-format',
    );
    const files = await filesOf(fullLog());
    updateFile(DB, (root) => root.createBucket('other'), files);
    await expectRefusal(files, 'unknown-format');
  });

  it('offline compact refuses a log entry whose result depends on the etcd release', async () => {
    const nested = { success: [{ request_txn: { success: [{ request_put: put('b').put }] } }] };
    const log = new Log().add({ auth_user_add: { name: 'u', hashedPassword: btoa('$2a$x') } }, ...ENABLE_AUTH).commit();
    const header = { ID: 1n, username: 'u', auth_revision: 99n };
    await expectRefusal(await filesOf(log, () => log.add({ header, txn: nested })), 'uncertain');
  });

  it('offline compact changes nothing on a full disk', async () => {
    const files = await filesOf(fullLog());
    files.fault = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
    await expectRefusal(files, 'no-space');
  });

  it('if file locks are unavailable, offline compact needs --force, and still stops if a server starts', async () => {
    const files = await filesOf(fullLog());
    const unheld = { held: false, ...onRelease(() => undefined) };
    await expectRefusal(files, 'not-locked', { lock: async () => unheld });
    const database = files.bytes(DB);
    const forced = (meanwhile: () => void) => {
      let calls = 0;
      const lock = async () => {
        if (calls++ > 0) meanwhile();
        return unheld;
      };
      return compactIn(files, { force: true }, { lock });
    };
    const locks = (): never => {
      throw new FileError('lock', DB, 'EWOULDBLOCK', 'busy');
    };
    await expect(forced(locks)).rejects.toMatchObject({ code: 'EWOULDBLOCK' });
    const writes = (): void => files.put(WAL, fullLog().add(del('a')).bytes());
    await expect(forced(writes)).rejects.toMatchObject({ reason: 'running' });
    expect(contentOf(files).slice(0, 2)).toEqual([['db'], database]);
    expect((await forced(() => undefined)).warnings[0]?.text).toContain('a running etcd may go unnoticed');
  });
});
