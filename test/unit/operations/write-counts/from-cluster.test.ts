/** Counts of writes, also while the history changes under them. */
import { expect, it } from 'vitest';
import { countNewWrites, countPastWrites, type CountOptions } from '../../../../src/operations/write-counts/index.ts';
import { stream } from '../../../support/fakes/fake-client.ts';
import { unavailable } from '../../../support/fakes/key-store.ts';
import { ALL, FakeStore } from '../history/fake-store.ts';

const options: CountOptions = {
  range: ALL,
  matches: undefined,
  firstRevision: 0n,
  encryption: undefined,
  groupBy: ['key'],
  prefix: new Uint8Array(0),
  delimiter: Buffer.from('/'),
  depth: 0,
};

/** Begins a count of an hour at revision 4. After the first round, sets the revision and interrupts the count. */
function countUntil(revision: bigint) {
  const store = new FakeStore().write('a=1', 'a=2', 'a=3');
  const stop = new AbortController();
  const onProgress = () =>
    void setImmediate(() => {
      store.revision = revision;
      stop.abort();
    });
  return countNewWrites({ access: store.access(), onProgress }, options, { durationMs: 3600_000, stop: stop.signal });
}

it('a count of new writes is empty if the revision has stayed the same', async () => {
  expect(await countUntil(4n)).toMatchObject({ revisions: { first: 5n, last: 4n }, missed: [] });
});

it('a count of new writes fails if a restore has lowered the revision', async () => {
  await expect(countUntil(3n)).rejects.toMatchObject({
    message: 'the cluster was restored while its writes were counted',
  });
});

it('a count of past writes gives up if each of its watches is compacted', async () => {
  const store = new FakeStore().write('a=1');
  const watch = () => {
    store.write('a=1', 'a=2');
    return stream([{ events: [], compactRevision: store.revision - 1n }]);
  };
  await expect(countPastWrites({ access: store.access({ watch: { watch } }) }, options)).rejects.toMatchObject({
    message: 'the history is compacted faster than it can be read',
  });
});

/** Answers watches from the store's records, and cancels those that begin before its compacted revision. */
function accessWithWatches(store: FakeStore) {
  const watch = ({ startRevision = 0n }) => {
    const events = store.records.filter((kv) => kv.mod_revision >= startRevision).map((kv) => ({ kv }));
    return stream([startRevision < store.compacted ? { events: [], compactRevision: store.compacted } : { events }]);
  };
  return store.access({ watch: { watch } });
}

it.each([
  [0n, 4n, []],
  [2n, 4n, [{ first: 2n, last: 3n }]],
  [5n, 5n, []],
])('after a compaction at 3, a count from revision %s begins at %s', async (firstRevision, first, missed) => {
  const store = new FakeStore().write('a=1', 'a=2', 'a=3', 'a=4');
  store.compacted = 3n;
  const count = await countPastWrites({ access: accessWithWatches(store) }, { ...options, firstRevision });
  expect(count).toMatchObject({ revisions: { first, last: 5n }, missed });
  expect(count.counter.ranking('writes', 1).total.puts).toBe(Number(6n - first));
});

it('a count of new writes counts each selected write once, and names the revisions that a compaction took first', async () => {
  const store = new FakeStore().write('a=old');
  const stop = new AbortController();
  const onProgress = () => {
    store.write('a=3', 'other=4');
    setImmediate(() => {
      store.write('a=5', 'a=6', 'a=7', 'a=8').compacted = 7n;
      stop.abort();
    });
  };
  const count = await countNewWrites(
    { access: accessWithWatches(store), onProgress },
    { ...options, matches: (key) => key.length === 1 },
    { durationMs: 3600_000, stop: stop.signal },
  );
  expect(count).toMatchObject({ revisions: { first: 3n, last: 8n }, missed: [{ first: 5n, last: 7n }] });
  expect(count.counter.ranking('writes', 1).total.puts).toBe(2);
});

it('a count of new writes fails if the endpoint now leads to another cluster', async () => {
  const store = new FakeStore();
  const clusterOf = (cluster_id: bigint) => {
    const header = { cluster_id, revision: 1n };
    return store.access({
      kv: { range: { header } },
      maintenance: { status: { header, version: '3.7.1', leader: 1n } },
    });
  };
  const access = { ...clusterOf(1n) };
  const stop = new AbortController();
  const onProgress = () => {
    Object.assign(access, clusterOf(2n));
    stop.abort();
  };
  await expect(
    countNewWrites({ access, onProgress }, options, { durationMs: 3600_000, stop: stop.signal }),
  ).rejects.toMatchObject({ message: 'the cluster was restored while its writes were counted' });
});

it.each([
  ['goes on after an outage', 3, { revisions: { last: 5n }, failure: undefined }, 3],
  ['keeps its result if an outage lasts until the end', 2, { revisions: { last: 3n }, failure: expect.any(Error) }, 1],
])('a count of new writes %s', async (_, rounds, result, puts) => {
  const store = new FakeStore().write('a=old');
  const stop = new AbortController();
  let round = 0;
  const watch = ({ startRevision = 0n }) => {
    const events = store.records.filter((kv) => kv.mod_revision >= startRevision).map((kv) => ({ kv }));
    return stream([{ events, ...(round === 2 && { events: [], canceled: true, error: unavailable() as never }) }]);
  };
  const onProgress = () => {
    store.write(`a=${++round}`);
    if (round === rounds) stop.abort();
  };
  const access = store.access({ watch: { watch } });
  const count = await countNewWrites({ access, onProgress }, options, { durationMs: 3600_000, stop: stop.signal });
  expect(count).toMatchObject({ ...result, missed: [], skipped: [] });
  expect(count.counter.ranking('writes', 1).total.puts).toBe(puts);
});
