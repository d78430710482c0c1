import { describe, expect, it } from 'vitest';
import { type EtcdError, etcdErrors } from '../../../../src/protocol/wire/etcd-error.ts';
import { FakeStream, openWorld, put, putMany, settle, text } from '../../../support/mvcc/harness.ts';

describe('creating and cancelling', () => {
  it('watch ids are assigned from 0, and a requested id is used as given', () => {
    const world = openWorld();
    const stream = new FakeStream(world.store);
    stream.watch('a');
    stream.watch('a', '', { watch_id: 2n });
    stream.watch('a');
    stream.watch('a');
    stream.cancel(1n);
    stream.watch('a', '', { watch_id: 1n });
    stream.watch('a');
    expect(stream.take()).toEqual([
      '0 @1 | created',
      '2 @1 | created',
      '1 @1 | created',
      '3 @1 | created',
      '1 @1 | canceled',
      '1 @1 | created',
      '4 @1 | created',
    ]);
  });

  it('every watch response header has the cluster id, the member id, the term and the revision', () => {
    const world = openWorld();
    const stream = new FakeStream(world.store);
    stream.watch('a');
    world.store.put(put('a', '1'));
    expect(stream.received.map(({ header }) => header)).toEqual([
      { cluster_id: 7n, member_id: 8n, revision: 1n, raft_term: 9n },
      { cluster_id: 7n, member_id: 8n, revision: 2n, raft_term: 9n },
    ]);
  });

  it.each([
    ['a range that ends before it begins', 'b', 'a', {}, 'mvcc: watcher range is empty'],
    ['a range that ends where it begins', 'b', 'b', {}, 'mvcc: watcher range is empty'],
    ['an id that is taken', 'b', '', { watch_id: 5n }, 'mvcc: duplicate watch ID provided on the WatchStream'],
    ['a negative revision', 'b', '', { start_revision: -1n }, 'etcdserver: mvcc: required revision has been compacted'],
  ])('a watch request with %s is rejected', (_, key, end, fields, reason) => {
    const world = openWorld();
    const stream = new FakeStream(world.store);
    stream.watch('a', '', { watch_id: 5n });
    stream.take();
    stream.watch(key, end, fields);
    expect(stream.take()).toEqual([`-1 @1 | created | canceled | ${reason}`]);
    world.store.put(put('b', '1'));
    expect(stream.take()).toEqual([]);
  });

  it.each([
    [etcdErrors.permissionDenied(), 'rpc error: code = PermissionDenied desc = etcdserver: permission denied'],
    [etcdErrors.invalidAuthToken(), 'rpc error: code = Unauthenticated desc = etcdserver: invalid auth token'],
    [
      etcdErrors.authOldRevision(),
      'rpc error: code = InvalidArgument desc = etcdserver: revision of auth store is old',
    ],
    [etcdErrors.userEmpty(), 'rpc error: code = InvalidArgument desc = etcdserver: user name is empty'],
    [etcdErrors.userNotFound(), 'rpc error: code = PermissionDenied desc = etcdserver: permission denied'],
  ])('a watch is rejected if auth denies it: %s', (denial, reason) => {
    const asked: string[] = [];
    const { store } = openWorld();
    const mayWatch = (key: Uint8Array, end: Uint8Array): EtcdError => {
      asked.push(`${text(key)}|${text(end)}`);
      return denial;
    };
    const stream = new FakeStream(store, { mayWatch });
    stream.watch('a', '\0');
    stream.watch('', 'b');
    expect(stream.take()).toEqual(Array(2).fill(`-1 @1 | created | canceled | ${reason}`));
    // The range is passed as the client sent it, because auth interprets the range end itself.
    expect(asked).toEqual(['a|\0', '\0|b']);
  });

  it('as in etcd, the cancellation of a watcher whose revision was compacted is confirmed once', () => {
    const world = openWorld();
    const stream = new FakeStream(world.store);
    putMany(world, 5);
    world.store.compact(5n);
    stream.watch('a', '', { start_revision: 2n });
    settle(world);
    expect(stream.take()).toEqual(['0 @6 | created', '0 @0 | canceled | compacted 5']);
    stream.cancel(0n);
    stream.cancel(0n);
    expect(stream.take()).toEqual(['0 @6 | canceled']);
  });

  it('a canceled watcher receives nothing more, and canceling an unknown watcher is ignored', () => {
    const world = openWorld();
    const stream = new FakeStream(world.store);
    stream.watch('a');
    world.store.put(put('a', '1'));
    stream.cancel(0n);
    stream.cancel(0n);
    stream.cancel(9n);
    world.store.put(put('a', '2'));
    settle(world);
    expect(stream.take()).toEqual(['0 @1 | created', '0 @2 | PUT a=1 2/2 v1', '0 @2 | canceled']);
  });

  it('closing a watch stream releases its watchers, and closing the store ends all streams', () => {
    const world = openWorld();
    const [closed, open] = [new FakeStream(world.store), new FakeStream(world.store)];
    for (const stream of [closed, open]) {
      stream.watch('a', '', { progress_notify: true });
      stream.watch('a', '', { start_revision: 1n });
      stream.take();
    }
    closed.session.close();
    closed.session.close();
    world.store.put(put('a', '1'));
    closed.watch('a');
    closed.open();
    const reason = etcdErrors.stopped();
    world.store.close(reason);
    world.clock.advance(10_000_000);
    expect(closed.take()).toEqual([]);
    expect(closed.ended).toBeUndefined();
    expect(open.ended).toEqual({ error: reason });
    expect(open.take()).toEqual(['0 @2 | PUT a=1 2/2 v1']);
  });

  it('a watch stream is closed if its client keeps sending requests without reading the responses', () => {
    const { store } = openWorld();
    const stream = new FakeStream(store);
    stream.capacity = 0;
    for (let i = 0; i < 10_001; i++) stream.watch('a');
    expect(stream.ended?.error).toEqual(etcdErrors.tooManyRequests());
  });
});

describe('a sink that answers back while it is given something', () => {
  it('the receiver of watch responses may close the stream from within its `send` callback', () => {
    for (const startRevision of [0n, 1n]) {
      const world = openWorld();
      const others = new FakeStream(world.store);
      const closing: FakeStream = new FakeStream(world.store, {
        sink: {
          isReady: () => true,
          send: (response) => {
            closing.received.push(response);
            if (response.events.length > 0) closing.session.close();
          },
          end: () => undefined,
        },
      });
      for (const stream of [closing, others]) {
        stream.watch('a', '', { start_revision: startRevision });
        stream.watch('a', 'b', { start_revision: startRevision });
      }
      world.store.put(put('a', '1'));
      world.clock.advance(100);
      world.store.put(put('a', '2'));
      expect(closing.events(), `from ${startRevision}`).toEqual(['PUT a=1 2/2 v1']);
      expect(others.events(0n)).toEqual(['PUT a=1 2/2 v1', 'PUT a=2 2/3 v2']);
      expect(others.events(1n)).toEqual(others.events(0n));
    }
  });

  it('a watch stream keeps its events in order if drained() is called from within the `send` callback', () => {
    const world = openWorld();
    let isReady = true;
    const stream: FakeStream = new FakeStream(world.store, {
      sink: {
        isReady: () => isReady,
        send: (response) => {
          stream.received.push(response);
          if (isReady) stream.session.drained();
        },
        end: () => undefined,
      },
    });
    stream.watch('a');
    isReady = false;
    for (const value of ['1', '2', '3', '4']) world.store.put(put('a', value));
    isReady = true;
    stream.session.drained();
    expect(stream.events()).toEqual(['PUT a=1 2/2 v1', 'PUT a=2 2/3 v2', 'PUT a=3 2/4 v3', 'PUT a=4 2/5 v4']);
  });
});

it('[inv 25] a periodic progress notification does not overtake the events that a new watcher still has to get', () => {
  const world = openWorld();
  world.store.put(put('a', '1'));
  const stream = new FakeStream(world.store, { progressIntervalMs: 100 });
  stream.watch('b', '', { progress_notify: true });
  // The notifications are due in the same moment in which the second watcher is created.
  world.clock.after(200, () => stream.watch('a', '', { progress_notify: true, start_revision: 1n }));
  settle(world);
  expect(
    stream
      .take()
      .filter((line) => line.startsWith('1 '))
      .slice(0, 2),
  ).toEqual(['1 @2 | created', '1 @2 | PUT a=1 2/2 v1']);
});
