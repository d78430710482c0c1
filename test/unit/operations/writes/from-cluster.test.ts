/** Counts of writes that must fail, because the history changed under them. */
import { expect, it } from 'vitest';
import { countNewWrites, countPastWrites, type CountOptions } from '../../../../src/operations/writes/index.ts';
import { stream } from '../../../support/fake-client.ts';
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
