import { setMaxListeners } from 'node:events';
import { describe, expect, it } from 'vitest';
import { Semaphore } from '../../../../src/base/waiting/semaphore.ts';
import type { WatchSpec, WatchUpdate } from '../../../../src/client/index.ts';
import { ClientError } from '../../../../src/client/index.ts';
import { Watcher, type WatchOptions } from '../../../../src/client/watch/index.ts';
import { GrpcError, StatusCode } from '../../../../src/protocol/grpc/index.ts';
import { CUT, event, FakeWatchServer, header, type Script } from '../support/watch-server.ts';

const key = new TextEncoder().encode('k');

const created = (revision = 10n) => ({ header: header(revision), created: true });
const events = (...revisions: bigint[]) => ({
  header: header(99n),
  events: revisions.map((revision) => event(revision)),
});
const canceled = (reason = '') => ({ header: header(10n), canceled: true, cancel_reason: reason });

async function run(
  server: FakeWatchServer,
  spec: Partial<WatchSpec> = {},
  options: WatchOptions = {},
): Promise<WatchUpdate[]> {
  const updates: WatchUpdate[] = [];
  for await (const update of new Watcher({ key, ...spec }, server.source, options).updates()) updates.push(update);
  return updates;
}

const revisionsOf = (updates: readonly WatchUpdate[]): bigint[][] =>
  updates.map((update) => update.events.map(({ kv }) => kv!.mod_revision));

const say =
  (...messages: (object | Error)[]): Script =>
  () =>
    messages;

const part = (revision: bigint, index: number, fragment: boolean) => ({
  header: header(20n),
  fragment,
  events: [event(revision, index)],
});
const notice = (revision: bigint, watch_id = 0n) => ({ header: header(revision), watch_id });

describe('what is asked of the server', () => {
  it('a watch request contains all options, and does not ask for fragments', async () => {
    const server = new FakeWatchServer(say(created(), canceled()));
    const rangeEnd = new TextEncoder().encode('l');
    await run(server, { rangeEnd, startRevision: 7n, prevKv: true, filters: [1] });
    expect(server.creates).toEqual([
      {
        key,
        range_end: rangeEnd,
        start_revision: 7n,
        prev_kv: true,
        filters: [1],
        progress_notify: true,
      },
    ]);
  });

  it('a negative start revision is passed to the server unchanged', async () => {
    const server = new FakeWatchServer(
      say({ ...canceled('etcdserver: mvcc: required revision has been compacted'), created: true }),
    );
    const [update] = await run(server, { startRevision: -5n });
    expect(server.creates[0]?.start_revision).toBe(-5n);
    expect(update).toMatchObject({
      canceled: true,
      cancelReason: 'etcdserver: mvcc: required revision has been compacted',
    });
  });
});

describe('what comes out', () => {
  it('a watch yields its events, and then the cancellation as its last update', async () => {
    const server = new FakeWatchServer(say(created(), events(11n), events(12n, 13n), canceled('enough'), events(14n)));
    const updates = await run(server);
    expect(revisionsOf(updates)).toEqual([[11n], [12n, 13n], []]);
    expect(updates[0]).toMatchObject({
      header: { revision: 99n },
      created: false,
      canceled: false,
      isProgressNotify: false,
    });
    expect(updates[2]).toMatchObject({ canceled: true, cancelReason: 'enough', compactRevision: 0n });
  });

  it('a watch yields the "created" response only if asked to, and only once', async () => {
    const scripts = [say(created(), CUT), say(created(), canceled())];
    expect((await run(new FakeWatchServer(...scripts))).map((update) => update.created)).toEqual([false]);
    const updates = await run(new FakeWatchServer(...scripts), {}, { yieldCreated: true });
    expect(updates.map((update) => update.created)).toEqual([true, false]);
  });

  it('a watch that is cancelled by a compaction reports the compacted revision', async () => {
    const server = new FakeWatchServer(say(created(), { header: header(0n), canceled: true, compact_revision: 12n }));
    expect(await run(server, { startRevision: 3n })).toMatchObject([
      { canceled: true, compactRevision: 12n, cancelReason: 'etcdserver: mvcc: required revision has been compacted' },
    ]);
  });

  it("a refused watch reports the server's message", async () => {
    const reason = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
    const server = new FakeWatchServer(
      say({ header: header(4n), watch_id: -1n, created: true, canceled: true, cancel_reason: reason }),
    );
    const updates = await run(server, {}, { yieldCreated: true });
    expect(updates).toEqual([
      {
        header: undefined,
        events: [],
        created: false,
        canceled: true,
        compactRevision: 0n,
        cancelReason: reason,
        isProgressNotify: false,
      },
    ]);
  });
});

describe('fragments', () => {
  it('a watch joins the fragments of a response into one update', async () => {
    const server = new FakeWatchServer(
      say(created(), part(11n, 0, true), part(11n, 1, true), part(12n, 0, false), events(13n), canceled()),
    );
    expect(revisionsOf(await run(server))).toEqual([[11n, 11n, 12n], [13n], []]);
  });

  it('a watch discards the fragments of an unfinished response and requests them again', async () => {
    const server = new FakeWatchServer(
      say(created(), events(11n), part(12n, 0, true), CUT),
      say(created(), part(12n, 0, true), part(12n, 1, false), canceled()),
    );
    expect(revisionsOf(await run(server))).toEqual([[11n], [12n, 12n], []]);
    expect(server.creates.map((request) => request.start_revision)).toEqual([0n, 12n]);
  });
});

describe('after a lost connection', () => {
  it("after a lost connection, a watch resumes after its last event, regardless of the header's revision", async () => {
    const server = new FakeWatchServer(say(created(), events(11n, 12n), CUT), say(created(), events(15n), canceled()));
    expect(revisionsOf(await run(server))).toEqual([[11n, 12n], [15n], []]);
    expect(server.creates[1]?.start_revision).toBe(13n);
    expect(server.recoveries).toEqual([CUT]);
  });

  it('after a lost connection, a watch that has had no events resumes from the revision after its creation', async () => {
    const server = new FakeWatchServer(say(created(10n), CUT), say(created(50n), CUT), say(created(50n), canceled()));
    await run(server);
    expect(server.creates.map((request) => request.start_revision)).toEqual([0n, 11n, 11n]);
  });

  it('after a lost connection, a watch that was not yet created resumes from its start revision', async () => {
    const server = new FakeWatchServer(say(CUT), say(created(), canceled()));
    await run(server, { startRevision: 5n });
    expect(server.creates.map((request) => request.start_revision)).toEqual([5n, 5n]);
    const fromNow = new FakeWatchServer(say(CUT), say(created(), canceled()));
    await run(fromNow);
    expect(fromNow.creates.map((request) => request.start_revision)).toEqual([0n, 0n]);
  });

  it('after a lost connection, a watch drops the events that the server sends again', async () => {
    const server = new FakeWatchServer(
      say(created(), events(11n, 12n), CUT),
      say(created(), events(11n), events(12n), events(12n, 13n), events(13n, 14n), canceled()),
    );
    // Only duplicates at the start of a new stream are dropped. Later duplicates are passed on.
    expect(revisionsOf(await run(server))).toEqual([[11n, 12n], [13n], [13n, 14n], []]);
  });

  it('a watch is cancelled if the history is compacted while it is disconnected', async () => {
    const server = new FakeWatchServer(
      say(created(), events(11n), CUT),
      say(created(), { header: header(0n), canceled: true, compact_revision: 40n }),
    );
    expect((await run(server)).at(-1)).toMatchObject({ canceled: true, compactRevision: 40n });
  });

  it('a watch treats a normal end of its stream as a lost connection', async () => {
    const server = new FakeWatchServer(say(created(), events(11n)), say(created(), canceled()));
    expect(revisionsOf(await run(server))).toEqual([[11n], []]);
    expect(server.recoveries).toEqual([undefined]);
  });

  it('a watch closes every stream that it has opened', async () => {
    const server = new FakeWatchServer(say(created(), CUT), say(created(), canceled()));
    await run(server);
    expect(server.canceled).toBe(2);
  });
});

describe('a stale token', () => {
  it.each([
    'etcdserver: invalid auth token',
    'rpc error: code = Unauthenticated desc = etcdserver: invalid auth token',
  ])('a watch is retried when it is refused because of a stale token: %s', async (reason) => {
    const server = new FakeWatchServer(
      say({ created: true, canceled: true, cancel_reason: reason }),
      say(created(), canceled('end')),
    );
    expect((await run(server)).map((update) => update.cancelReason)).toEqual(['end']);
    expect(server.recoveries).toMatchObject([
      { code: StatusCode.Unauthenticated, details: 'etcdserver: invalid auth token' },
    ]);
  });
});

describe('progress', () => {
  it('a watch yields progress notifications only if they were requested', async () => {
    const script = say(created(), notice(30n), canceled());
    expect((await run(new FakeWatchServer(script))).map((update) => update.isProgressNotify)).toEqual([false]);
    const updates = await run(new FakeWatchServer(script), { progressNotify: true });
    expect(updates).toMatchObject([
      { isProgressNotify: true, header: { revision: 30n }, events: [] },
      { canceled: true },
    ]);
  });

  it('a progress notification advances the revision from which a watch resumes', async () => {
    const server = new FakeWatchServer(
      say(created(), notice(30n), CUT),
      say(created(), notice(20n), CUT),
      say(created(), canceled()),
    );
    await run(server);
    expect(server.creates.map((request) => request.start_revision)).toEqual([0n, 31n, 31n]);
  });

  it('a watch yields the response to a progress request, but does not skip ahead to that revision when it reconnects', async () => {
    const server = new FakeWatchServer(say(created(), notice(30n, -1n), CUT), say(created(), canceled()));
    expect((await run(server)).map((update) => update.isProgressNotify)).toEqual([true, false]);
    expect(server.creates[1]?.start_revision).toBe(11n);
  });

  it('a progress request is sent immediately, or as soon as the watch is created', async () => {
    let next: (() => void) | undefined;
    const gate = new Promise<void>((resolve) => {
      next = resolve;
    });
    const server = new FakeWatchServer(say(CUT), async function* () {
      yield created();
      yield events(11n);
      await gate;
      yield canceled();
    });
    const watcher = new Watcher({ key }, server.source, {});
    watcher.requestProgress();
    expect(server.progressRequests).toEqual([]);
    for await (const update of watcher.updates()) {
      if (update.events.length > 0) {
        expect(server.progressRequests).toEqual([1]);
        watcher.requestProgress();
        expect(server.progressRequests).toEqual([1, 1]);
        next?.();
      }
    }
  });
});

describe('the end', () => {
  it('a watch ends without an error when its signal fires', async () => {
    const controller = new AbortController();
    const server = new FakeWatchServer(async function* () {
      yield created();
      yield events(11n);
      controller.abort();
      yield events(12n);
    });
    expect(revisionsOf(await run(server, {}, { signal: controller.signal }))).toEqual([[11n]]);
    expect(await run(server, {}, { signal: controller.signal })).toEqual([]);
  });

  it('a watch closes its stream when the caller leaves the loop', async () => {
    const server = new FakeWatchServer(say(created(), events(11n), events(12n)));
    for await (const update of new Watcher({ key }, server.source, {}).updates()) {
      expect(update.events).toHaveLength(1);
      break;
    }
    expect(server.canceled).toBe(1);
  });

  it('after an error that retrying cannot fix, a watch ends with a "canceled" update that contains the error', async () => {
    const denied = new GrpcError(StatusCode.PermissionDenied, 'etcdserver: permission denied');
    const server = new FakeWatchServer(say(created(), denied));
    const failure = new ClientError('rpc', 'etcdserver: permission denied', { explanations: [{ cause: 'why' }] });
    const source = { ...server.source, fail: async () => failure };
    const updates: WatchUpdate[] = [];
    for await (const update of new Watcher({ key }, source, {}).updates()) updates.push(update);
    expect(updates).toMatchObject([{ canceled: true, cancelReason: 'etcdserver: permission denied', error: failure }]);
  });

  it('a watch rethrows a programming error, such as a TypeError', async () => {
    const server = new FakeWatchServer(say(created(), new TypeError('a bug')));
    await expect(run(server)).rejects.toThrow('a bug');
  });
});

describe('many watches', () => {
  it('at most 100 watches are created at a time, even if some fail or are aborted while they wait', async () => {
    const server = new FakeWatchServer(...Array.from({ length: 250 }, () => say(created(), canceled())));
    let [opening, mostOpening, opened] = [0, 0, 0];
    const source = {
      ...server.source,
      creations: new Semaphore(100),
      async open(options: WatchOptions) {
        mostOpening = Math.max(mostOpening, ++opening);
        await new Promise(setImmediate);
        opening--;
        if (++opened <= 100) throw new GrpcError(StatusCode.Canceled, 'closed');
        return server.source.open(options);
      },
    };
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    const firsts = Array.from({ length: 450 }, (_, index) => {
      const options = { yieldCreated: true, ...(index >= 100 && index < 200 && { signal: controller.signal }) };
      return new Watcher({ key }, source, options)
        .updates()
        .next()
        .catch(() => undefined);
    });
    controller.abort();
    await Promise.all(firsts);
    expect({ mostOpening, created: server.creates.length }).toEqual({ mostOpening: 100, created: 250 });
  });
});
