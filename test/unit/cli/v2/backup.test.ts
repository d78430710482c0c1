import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import { encodeUint64 } from '../../../../src/base/index.ts';
import { EntryType, StoreRequest } from '../../../../src/protocol/wire/disk.ts';
import { BulkWriter, openDatabase, update } from '../../../../src/storage/bbolt/index.ts';
import { dataDirPaths, decodeUint64, META } from '../../../../src/storage/schema/index.ts';
import {
  EMPTY_SNAPSHOT,
  encodeMemberIds,
  LogWriter,
  readLog,
  readMemberIds,
} from '../../../../src/storage/wal/index.ts';
import { runOffline } from '../../../support/cli.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const entry = (index: bigint, term: bigint, Val: string) => ({
  type: EntryType.NORMAL,
  index,
  term,
  data: StoreRequest.encode({ ID: index, Method: 'PUT', Path: '/1/k', Val }).finish(),
});

/** A new leader has replaced the end of this member's log. The log knows only the first entry to be committed. */
async function member(appliedIndex = 1n) {
  const root = temporaryFolder('v2-backup-');
  const [source, copy] = [dataDirPaths(join(root, 'source')), dataDirPaths(join(root, 'copy'))];
  mkdirSync(source.snapDir, { recursive: true });
  const log = LogWriter.create(nodeFiles, source.walDir, encodeMemberIds({ memberId: 1n, clusterId: 2n }), {
    segmentBytes: 8192,
  });
  await log.save({ term: 1n, vote: 1n, commit: 1n }, [
    entry(1n, 1n, 'first'),
    entry(2n, 1n, 'lost'),
    entry(3n, 1n, 'lost'),
  ]);
  await log.save({ term: 2n, vote: 1n, commit: 1n }, [entry(2n, 2n, 'second')]);
  await log.close();
  const file = nodeFiles.open(source.database, 'create');
  new BulkWriter(file).finish();
  update(file, (top) => top.createBucket('meta').put(META.consistentIndex, encodeUint64(appliedIndex)));
  file.close();
  const backUp = (...flags: string[]) =>
    runOffline('etcdctl', ['backup', '--data-dir', source.dataDir, '--backup-dir', copy.dataDir, ...flags]);
  return { source, copy, backUp };
}

it('backup copies the final entries under a new cluster ID, and warns that Kubernetes is not in the copy', async () => {
  const { copy, backUp } = await member();
  expect(await backUp()).toMatchObject({ code: 0, out: '', err: expect.stringContaining('Kubernetes') });
  const values: unknown[] = [];
  readLog(nodeFiles, copy.walDir, EMPTY_SNAPSHOT, ({ data }) => values.push(StoreRequest.decode(data).Val));
  expect(values).toEqual(['first', 'second']);
  expect(readMemberIds(nodeFiles, copy.walDir)?.clusterId).not.toBe(2n);
});

it.each([2n, 9n])(
  'if the database is at index %i, ahead of the commit, backup makes the two agree',
  async (applied) => {
    const { copy, backUp } = await member(applied);
    expect(await backUp('--with-v3')).toMatchObject({ code: 0, err: '' });
    const database = openDatabase(copy.database);
    onTestFinished(() => database.close());
    expect(decodeUint64(database.bucket('meta')!.get(META.consistentIndex)!)).toBe(2n);
    expect(readLog(nodeFiles, copy.walDir, EMPTY_SNAPSHOT).hardState.commit).toBe(2n);
  },
);

it('backup --with-v3 warns if the log ends with a change whose commit the member has not recorded', async () => {
  const { backUp } = await member();
  expect(await backUp('--with-v3')).toMatchObject({ code: 0, err: expect.stringContaining('may lack the latest') });
});

it("backup refuses to write into the member's own directories", async () => {
  const { source, backUp } = await member();
  for (const flag of [`--backup-dir=${source.dataDir}`, `--backup-wal-dir=${source.walDir}`])
    expect(await backUp(flag)).toMatchObject({ code: 1, err: expect.stringContaining('to be empty') });
});

it('backup fails on a damaged log', async () => {
  const { source, backUp } = await member();
  const path = join(source.walDir, readdirSync(source.walDir)[0]!);
  writeFileSync(path, readFileSync(path, 'latin1').replace('first', 'frist'), 'latin1');
  expect(await backUp()).toMatchObject({ code: 1, err: expect.stringContaining('crc') });
});

it('a backup that fails on a damaged database leaves no files', async () => {
  const { source, copy, backUp } = await member();
  writeFileSync(source.database, 'damaged');
  expect((await backUp('--with-v3')).code).toBe(1);
  expect(readdirSync(copy.memberDir)).toEqual([]);
});
