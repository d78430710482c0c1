import { expect, it } from 'vitest';
import { Watcher } from '../../../../src/client/watch/index.ts';
import { event, FakeWatchServer, header } from '../support/watch-server.ts';

/** Watches a server that answers with this watch ID. */
async function watch(watch_id: bigint) {
  const server = new FakeWatchServer(() => [
    { header: header(10n), watch_id, created: true },
    { header: header(11n), watch_id, events: [event(11n)] },
    { header: header(11n), watch_id, canceled: true },
  ]);
  const marks: unknown[] = [];
  const watcher = new Watcher({ key: Buffer.from('k') }, server.source, { detectsMember: true });
  for await (const { events, isFromMember } of watcher.updates()) if (events.length > 0) marks.push(isFromMember);
  return { marks, chosenId: server.creates[0]?.watch_id ?? 0n };
}

it('a watch knows that it has reached a member only if the server uses the watch ID that it chose', async () => {
  const { marks, chosenId } = await watch(0n);
  expect(marks).toEqual([undefined]);
  expect((await watch(chosenId)).marks).toEqual([true]);
});
