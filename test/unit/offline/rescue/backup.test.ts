import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { nodeFiles } from '../../../../src/base/files/node-files.ts';
import {
  backUpDataDir,
  dataDirPaths,
  readStoredIdentity,
  readStoredMembers,
} from '../../../../src/offline/rescue/index.ts';
import { decodeLogEntry } from '../../../../src/offline/rescue/log/requests.ts';
import { membershipJson } from '../../../../src/server/member/membership/store-json.ts';
import { emptyRoster } from '../../../../src/server/member/membership/stored-members.ts';
import { readLog, writeSnapFile } from '../../../../src/storage/wal/index.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { Log, put, WAL } from '../../../support/offline/rescue-fixture.ts';

const START = { index: 3n, term: 2n };

/** One of two members. After its raft snapshot, its log has a third member, a v3 key and a v2 key. */
async function member() {
  const root = temporaryFolder('backup-');
  const [source, target] = [dataDirPaths(join(root, 'source')), dataDirPaths(join(root, 'copy'))];
  for (const directory of [source.snapDir, source.walDir]) mkdirSync(directory, { recursive: true });
  const log = new Log({ members: 2n }).add(put('a')).commit();
  writeFileSync(source.database, await log.database());
  log.snapshot().change('ConfChangeAddNode', 3n).add(put('b')).addV2({ Method: 'PUT', Path: '/1/k' }).commit();
  writeFileSync(join(source.walDir, basename(WAL)), log.bytes());
  const roster = emptyRoster();
  for (const id of [1n, 2n])
    roster.add({ id, name: '', peerUrls: [`http://127.0.0.1:${id}`], clientUrls: [], isLearner: false });
  const confState = { voters: [1n, 2n], learners: [], voters_outgoing: [], learners_next: [] };
  writeSnapFile(nodeFiles, source.snapDir, { ...START, confState, data: membershipJson(roster) });
  const { signal } = new AbortController();
  const backUp = (withV3: boolean) =>
    backUpDataDir({ files: nodeFiles, source, target, withV3, lockTimeoutMs: 0, signal, onWarning: () => {} });
  return { source, target, backUp };
}

it.each([
  [true, ['noop', 'put', 'v2']],
  [false, ['noop', 'noop', 'v2']],
])('the copy of a data directory knows none of the old members (with v3: %s)', async (withV3, expected) => {
  const { target, backUp } = await member();
  await backUp(withV3);
  const { memberId } = readStoredIdentity(nodeFiles, target)!;
  expect(readStoredMembers(nodeFiles, target, memberId).members).toMatchObject([{ ID: memberId }]);
  const kinds: string[] = [];
  readLog(nodeFiles, target.walDir, START, (entry) => kinds.push(decodeLogEntry(entry).kind));
  expect(kinds).toEqual(expected);
});

it('a data directory whose database is older than its raft snapshot is not copied', async () => {
  const { source, target, backUp } = await member();
  writeFileSync(source.database, await new Log({ members: 2n }).database());
  await expect(backUp(true)).rejects.toMatchObject({ reason: 'behind' });
  expect(readdirSync(target.memberDir)).toEqual([]);
});

it('the copy of a data directory keeps the commit index of the log if the database is behind it', async () => {
  const { source, target, backUp } = await member();
  await backUp(true);
  const commitOf = ({ walDir }: typeof source) => readLog(nodeFiles, walDir, START).hardState.commit;
  expect([commitOf(source), commitOf(target)]).toEqual([6n, 6n]);
});
