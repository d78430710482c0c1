import { expect, it, onTestFinished, vi } from 'vitest';
import { Watcher } from '../../../../src/client/watch/index.ts';
import { CUT, FakeWatchServer, header } from '../support/watch-server.ts';

/** A quiet watch begins at revision 10, is answered with revision 20 if it asks, and loses its connection. */
async function quietWatch({ isMember = true, isOrdered = true, callerAsks = false }) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const server = new FakeWatchServer(
    async function* ({ watch_id = 0n }) {
      yield { header: header(10n), watch_id: isMember ? watch_id : 0n, created: true };
      await vi.advanceTimersByTimeAsync(1500);
      if (callerAsks) watcher.requestProgress();
      for (const _ of server.progressRequests) yield { header: header(20n), watch_id: -1n };
      yield CUT;
    },
    () => [{ header: header(20n), created: true }, { canceled: true }],
  );
  const read = async () => ({ header: header(20n), kvs: [], more: false, count: 0n });
  const source = { ...server.source, read, isProgressOrdered: async () => isOrdered };
  const watcher = new Watcher({ key: Buffer.from('k'), progressNotify: true }, source, { tracksProgress: true });
  let shown = 0;
  for await (const { isProgressNotify } of watcher.updates()) if (isProgressNotify) shown += 1;
  return { asked: server.progressRequests.length, shown, resumesAt: server.creates.at(-1)?.start_revision };
}

it.each([
  ['resumes after the reported progress, and hides the answer', {}, { asked: 1, shown: 0, resumesAt: 21n }],
  ["shows the answer to the caller's own request", { callerAsks: true }, { asked: 2, shown: 1, resumesAt: 21n }],
  ['does not ask a proxy', { isMember: false }, { asked: 0, shown: 0, resumesAt: 11n }],
  ['does not trust an old release', { isOrdered: false, callerAsks: true }, { asked: 1, shown: 1, resumesAt: 11n }],
])('a quiet watch %s', async (_, situation, expected) => {
  expect(await quietWatch(situation)).toEqual(expected);
});
