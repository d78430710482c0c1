import { beforeEach, expect, it } from 'vitest';
import { ClientError } from '../../../../src/client/index.ts';
import { downloadCurrent } from '../../../../src/operations/backup/current-snapshot.ts';
import { PartFile } from '../../../../src/operations/backup/part-file.ts';
import { receiveInto } from '../../../../src/operations/backup/receive.ts';
import type { SourceMember } from '../../../../src/operations/cluster/index.ts';
import { warningOf } from '../../../support/advice.ts';
import { fakeClient, stream } from '../../../support/fakes/fake-client.ts';
import { BackupBench, snapshotAfter } from './bench.ts';

let bench: BackupBench;
beforeEach(async () => {
  bench = new BackupBench();
  await bench.save('a=1');
});
const downloads = (): number => bench.client.requests('maintenance.snapshot').length;
const nothingRemoved = (reason: string) => ({
  removed: [],
  warnings: [warningOf(expect.stringContaining(reason)), warningOf('no older snapshot was removed')],
});

it("snapshot save downloads again while the snapshot is behind the cluster's revision", async () => {
  bench.revision = 3n;
  bench.earlier = Array.from({ length: 4 }, () => snapshotAfter('a=1'));
  expect(await bench.save('a=1 a=2', 1)).toMatchObject({ revision: 3n, isCurrent: true, warnings: [] });
  expect([downloads(), bench.names()]).toEqual([5, ['r3']]);
});

it("if every download is behind the cluster's revision, snapshot save keeps the snapshot, and fails", async () => {
  bench.revision = 4n;
  await expect(bench.save('a=1 a=2', 1)).rejects.toMatchObject({
    reason: 'outdated',
    saved: {
      isCurrent: false,
      warnings: [warningOf(expect.stringContaining('it has revision 3, but the cluster had 4'))],
    },
  });
  expect([downloads(), bench.names()]).toEqual([6, ['r2', 'r3-unconfirmed']]);
});

it("snapshot save downloads again if the snapshot is behind the cluster's applied index, without warning that the cluster was restored", async () => {
  Object.assign(bench, { revision: 2n, appliedIndex: 12n, earlier: [snapshotAfter('a=1', { otherEntries: 9 })] });
  await bench.save('a=1');
  expect(downloads()).toBe(2);
  expect(await bench.save(snapshotAfter('a=1', { otherEntries: 9 }), 1)).toMatchObject(
    nothingRemoved('lacks changes that the previous backup has'),
  );
  expect(bench.names()).toEqual(['r2', 'r2', 'r2']);
});

it('if a member always stores a lower index than it reports, snapshot save still rotates the backups that its snapshot continues', async () => {
  Object.assign(bench, { revision: 3n, appliedIndex: 99n });
  expect(await bench.save('a=1 a=2', 1)).toMatchObject({ warnings: [] });
  expect(bench.names()).toEqual(['r3']);
});

it('snapshot save downloads only once from etcd 3.3 that has kept the term of a restore', async () => {
  Object.assign(bench, { revision: 2n, appliedIndex: 99n });
  const { path, removed } = await bench.save(snapshotAfter('a=1', { otherEntries: -1, term: 1, version: '3.3.0' }), 1);
  expect([downloads(), removed, path]).toEqual([1, [], expect.stringContaining('-h2-')]);
});

it('snapshot save repeats an interrupted download once', async () => {
  const lost = new ClientError('rpc', 'connection lost', { code: 14 });
  bench.earlier = [lost];
  await bench.save('a=1 a=2');
  bench.earlier = [lost, lost];
  await expect(bench.save('a=1 a=2 a=3', 1)).rejects.toBe(lost);
  expect(bench.names()).toEqual(['r2', 'r3']);
});

it('snapshot save aborts a download that receives no data', async () => {
  async function* silence(signal: AbortSignal | undefined) {
    yield await new Promise<Error>((resolve) =>
      signal?.addEventListener('abort', () => resolve(new Error('canceled'))),
    );
  }
  const client = fakeClient({
    maintenance: { snapshot: (bounds) => stream<{ blob: Uint8Array }>(silence(bounds?.signal)) },
  });
  await expect(receiveInto(() => undefined, client, { bounds: {}, stallMs: 1 })).rejects.toMatchObject({
    reason: 'stalled',
  });
});

it('snapshot save removes no backup if only one of several endpoints answers', async () => {
  bench.endpoints = ['127.0.0.1:1', '127.0.0.1:2'];
  expect(await bench.save('a=1 a=2', 1)).toMatchObject({ isCurrent: false, ...nothingRemoved('was not compared') });
});

it('snapshot save removes no backup during a CORRUPT alarm on etcd 3.3', async () => {
  Object.assign(bench, { version: '3.3.15', alarms: [{ memberID: 9n, alarm: 2 }] });
  await expect(bench.save('a=1 a=2', 1)).rejects.toMatchObject({
    reason: 'outdated',
    saved: { removed: [], warnings: [warningOf(expect.stringContaining('CORRUPT alarm'))] },
  });
});

it('snapshot save gives no warning if a concurrent run replaces the previous backup while that backup is being read', async () => {
  const { files } = bench;
  const old = `/b/${files.list('/b')[0]}`;
  files.fault = (operation, path) => {
    if (operation !== 'open' || path !== old) return undefined;
    files.fault = () => undefined;
    files.put('/b/etcd-abc-20270101T000130Z-r3.db', snapshotAfter('a=1 a=2'));
    files.remove(old);
    return 'ENOENT';
  };
  expect(await bench.save('a=1 a=2', 1)).toMatchObject({ warnings: [] });
  expect(bench.names()).toEqual(['r3', 'r3']);
});

it('snapshot save avoids a file name that a concurrent run may be about to remove', async () => {
  bench.nowMs -= 60_000;
  await bench.save('a=1', 1);
  bench.nowMs -= 60_000;
  expect((await bench.save('a=1')).path).toBe('/b/etcd-abc-20270101T000102Z-r2.db');
});

/** A member whose every snapshot is the answer. By default, it is a current member of cluster 1 at revision 3. */
function memberOf(endpoint: string, answer: Uint8Array | Error, more: object = {}): SourceMember {
  const snapshot = () => stream([answer instanceof Error ? answer : { blob: answer }]);
  const [client, header] = [fakeClient({ maintenance: { snapshot } }), { cluster_id: 1n, revision: 3n }];
  return { endpoint, client, header, isCurrent: true, warnings: [], ...more } as unknown as SourceMember;
}

function downloadFrom(first: SourceMember, next: SourceMember) {
  const { files } = bench;
  const createPart = () => PartFile.create(files, '/b/new.db');
  return downloadCurrent({ files, createPart, pickAgain: async () => next, bounds: {}, stallMs: 60_000 }, first);
}

const lostConnection = new ClientError('rpc', 'connection lost', { code: 14 });

it.each([
  ['breaks off', lostConnection],
  ['stays behind', snapshotAfter('a=1')],
])('if the download from a member %s, snapshot save turns to another current member', async (_, answer) => {
  const snapshot = await downloadFrom(memberOf('first', answer), memberOf('next', snapshotAfter('a=1 a=2')));
  expect(snapshot).toMatchObject({ source: { endpoint: 'next' }, doubt: undefined });
});

it.each([
  ['belongs to another cluster', { header: { cluster_id: 2n, revision: 3n } }],
  ['is behind the first member', { header: { cluster_id: 1n, revision: 2n } }],
  ['is not known to be current', { isCurrent: false }],
])('snapshot save does not turn to a member that %s', async (_, more) => {
  const next = memberOf('next', snapshotAfter('a=1 a=2'), more);
  await expect(downloadFrom(memberOf('first', lostConnection), next)).rejects.toBe(lostConnection);
  expect(await downloadFrom(memberOf('first', snapshotAfter('a=1')), next)).toMatchObject({
    source: { endpoint: 'first' },
    doubt: 'it has revision 2, but the cluster had 3',
  });
});

it('snapshot save does not repeat a download that etcd has refused', async () => {
  const denied = new ClientError('rpc', 'etcdserver: permission denied', { code: 7 });
  await expect(downloadFrom(memberOf('first', denied), memberOf('next', snapshotAfter('a=1 a=2')))).rejects.toBe(
    denied,
  );
});
