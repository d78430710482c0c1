import { describe, expect, it } from 'vitest';
import { inspectDataDirs } from '../../../../src/offline/rescue/index.ts';
import { DB, dependenciesOf, Log, put, run, WAL } from '../../../support/offline/rescue-fixture.ts';

/** A member whose database has the key `a`. `append` writes more records, and the first of them is shortened. */
async function outcome(release: string, append: (log: Log) => Log) {
  const log = new Log().add({ cluster_version_set: { ver: release } }, put('a')).commit();
  const database = await log.database();
  const offset = log.bytes().length - 64;
  const bytes = append(log).bytes();
  bytes.writeUInt8(bytes.readUInt8(offset) - 1, offset);
  const files = log.files();
  files.put(DB, database);
  files.put(WAL, bytes);
  const { members } = await inspectDataDirs(dependenciesOf(files), [{ dataDir: '/data' }], 0);
  return { starts: members[0]?.starts, verdict: (await run(files)).verdict };
}

describe('a log with a shortened record', () => {
  it.each<[string, string, (log: Log) => Log, string]>([
    ['3.3.0', 'the last hard state', (log) => log.commit(), 'yes'],
    ['3.6.0', 'the last hard state', (log) => log.commit(), 'yes'],
    ['3.7.0', 'the last hard state', (log) => log.commit(), 'no'],
    ['3.5.0', 'the last entry', (log) => log.add(put('b')), 'unsafe'],
    ['3.5.0', 'a hard state before the last entry', (log) => log.commit().add(put('b')), 'unsafe'],
    ['3.5.0', 'an entry before other entries', (log) => log.add(put('b'), put('c'), put('d')).commit(), 'unsafe'],
  ])(
    'inspect predicts the start of etcd %s, and salvage has doubts, if %s is shortened',
    async (release, _, append, starts) => {
      expect(await outcome(release, append)).toEqual({ starts, verdict: 'doubtful' });
    },
  );
});

describe('a log with a record whose length reaches into the free space', () => {
  it('salvage does not take a log for complete if a damaged length covers its last entries', async () => {
    const log = new Log().add(put('a')).commit();
    const offset = log.bytes().length - 64;
    const bytes = Buffer.concat([log.add(put('bb'), put('c'), put('d')).commit().bytes(), Buffer.alloc(8192)]);
    // The padding must be there: its first zero is where a lenient protobuf decoder stops.
    expect(bytes[offset + 7]).not.toBe(0);
    bytes.writeUInt32LE(bytes.readUInt32LE(offset) ^ 4096, offset);
    const files = log.files();
    files.put(WAL, bytes);
    expect(await run(files)).toMatchObject({ verdict: 'doubtful', doubts: [{ kind: 'entries' }] });
  });
});
