import { EventEmitter, on } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type KeyRange, prefixRange } from '../../../../src/base/index.ts';
import { ClientError, type WatchSpec, type WatchUpdate } from '../../../../src/client/index.ts';
import {
  extendHistory,
  type HistoryOptions,
  type KeyHistory,
  readHistory,
  readSnapshotHistory,
} from '../../../../src/operations/history/index.ts';
import { openDatabase } from '../../../../src/offline/snapshot/index.ts';
import { stream } from '../../../support/fakes/fake-client.ts';
import { History } from '../../../support/offline/history.ts';
import { ALL, FakeStore, text } from './fake-store.ts';
import { printedAs } from '../../../support/advice.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

const linesOf = ({ events }: KeyHistory): string[] =>
  [...events].map(
    ({ type, kv, prev_kv }) =>
      `${kv!.mod_revision} ${text(kv!.key)}${type === 0 ? `=${text(kv!.value)}` : ''}${prev_kv ? ` was ${text(prev_kv.value)}` : ''}`,
  );

interface Server extends Partial<HistoryOptions> {
  readonly version?: string;
  /** The time between two revisions. */
  readonly delayMs?: number;
  /** How long the creation of a second watch takes. */
  readonly scanMs?: number;
  readonly onWatch?: (spec: WatchSpec) => Partial<WatchUpdate> | void;
  readonly signal?: AbortSignal;
  readonly range?: KeyRange;
  /** Whether the server drops progress requests, as etcd's gRPC proxy does. */
  readonly dropsProgress?: boolean;
  readonly isProxy?: boolean;
}

/** Reads from a server that answers every progress request at once. */
async function read(
  store: FakeStore,
  {
    version = '3.7.1',
    delayMs = 0,
    scanMs = 0,
    onWatch,
    signal,
    range = ALL,
    dropsProgress,
    isProxy,
    ...options
  }: Server = {},
) {
  const server = new EventEmitter();
  let polls = 0;
  async function* updates(spec: WatchSpec, stop: AbortSignal | undefined) {
    const { startRevision } = spec;
    if (startRevision === undefined) await new Promise((resolve) => setTimeout(resolve, scanMs));
    yield onWatch?.(spec) ?? { created: true };
    if (startRevision! < store.compacted) yield { canceled: true, compactRevision: store.compacted };
    for (let revision = startRevision!; revision <= store.revision; revision++) {
      const events = store.records
        .filter((kv) => kv.mod_revision === revision && (spec.key[0] === 0 || text(kv.key) === text(spec.key)))
        .map((kv) => ({ type: kv.version ? 0 : 1, kv }));
      if (events.length > 0) setTimeout(() => server.emit('update', { events }), delayMs * Number(revision - 1n));
    }
    try {
      for await (const [update] of on(server, 'update', { signal: stop })) yield update;
    } catch {
      // A watch ends without an error when its signal fires.
    }
  }
  const access = store.access({
    maintenance: { status: { version, leader: 1n } },
    cluster: { memberList: { members: [{ ID: isProxy ? 0n : 1n }] } },
    watch: {
      watch: (spec, bounds) => stream(updates(spec, bounds?.signal)),
      requestProgress: () => {
        polls++;
        if (!dropsProgress) server.emit('update', { isProgressNotify: true });
        return undefined;
      },
    },
  });
  const onProgress = vi.fn();
  const [history] = await Promise.all([
    readHistory({ access, signal, onProgress }, range, { limit: 0, withPrevious: false, ...options }),
    vi.advanceTimersByTimeAsync(10_000),
  ]);
  expect(vi.getTimerCount()).toBe(0);
  return { ...history, lines: linesOf(history), polls, onProgress };
}

it('history returns versions and deletions, and ends at the last revision', async () => {
  expect(await read(new FakeStore().write('a=1 b=1', 'a=2', 'a', 'a=3'), { withPrevious: true })).toMatchObject({
    lines: ['5 a=3', '4 a was 2', '3 a=2 was 1', '2 a=1', '2 b=1'],
    header: { revision: 5n },
    compactRevision: 0n,
    omitted: 0,
    polls: 0,
  });
});

it('history with a limit keeps the newest events', async () => {
  expect(await read(new FakeStore().write('a=1', 'a=2', 'a=3', 'a=4', 'a=5'), { limit: 2 })).toMatchObject({
    lines: ['6 a=5', '5 a=4'],
    omitted: 3,
  });
});

it('history leaves out changes that are made while it reads', async () => {
  const store = new FakeStore();
  expect(await read(store, { onWatch: () => void store.write('a=1') })).toMatchObject({ lines: [], polls: 0 });
});

it.each([
  ['3.7.1', 1],
  ['3.4.23', 4],
])('history finishes on etcd %s even if there are no events', async (version, polls) => {
  expect(await read(new FakeStore(), { version })).toMatchObject({ lines: [], polls });
});

it.each([{ delayMs: 350 }, { delayMs: 1500, scanMs: 1000 }])(
  'history misses no events if etcd sends a progress notification too early: %j',
  async (times) => {
    const { lines } = await read(new FakeStore().write('a=1', 'a=2', 'a=3'), { version: '3.4.23', ...times });
    expect(lines).toHaveLength(3);
  },
);

describe('without answers to progress requests', () => {
  const range = { key: Buffer.from('a'), range_end: new Uint8Array(0) };
  const store = () => new FakeStore().write('a=1', 'a', 'b=1');
  const forAllKeys = (update: Partial<WatchUpdate>) => (spec: WatchSpec) => (spec.key[0] === 0 ? update : undefined);

  it('history falls back to a watch of all keys if progress requests get no answer', async () => {
    expect(await read(store(), { range, dropsProgress: true })).toMatchObject({ lines: ['3 a', '2 a=1'] });
  });

  it("history sends no progress requests to etcd's gRPC proxy, which they can crash", async () => {
    expect(await read(store(), { range, isProxy: true })).toMatchObject({ lines: ['3 a', '2 a=1'], polls: 0 });
  });

  it('history finishes on an empty store if progress requests get no answer', async () => {
    expect(await read(new FakeStore(), { range, dropsProgress: true })).toMatchObject({ lines: [] });
  });

  it('history fails if progress requests get no answer and the user may not watch all keys', async () => {
    const onWatch = forAllKeys({ canceled: true, cancelReason: 'etcdserver: permission denied' });
    await expect(read(store(), { range, dropsProgress: true, onWatch })).rejects.toMatchObject({
      reason: 'stalled',
      details: printedAs([
        expect.stringContaining('lacks permission for the fallback, which watches all keys'),
        expect.any(String),
      ]),
    });
  });

  it('history fails after the timeout if both progress requests and events are dropped', async () => {
    const silent = store();
    silent.records.pop();
    await expect(read(silent, { range, dropsProgress: true })).rejects.toMatchObject({
      message: 'the history could not be read up to revision 4',
      details: printedAs(['the watch got no answer for 1s', expect.any(String)]),
    });
  });
});

it.each([
  ['a member', { isFromMember: true as const }, [1n]],
  ['what may be a proxy', {}, [1n, 1002n]],
])(
  'after a full batch from %s, history has started watches only at the expected revisions',
  async (_, origin, starts) => {
    const store = new FakeStore().write(...Array.from({ length: 1001 }, (_n, n) => `a=${n}`));
    const batch = store.records.splice(0, 1000).map((kv) => ({ type: 0 as const, kv, prev_kv: undefined }));
    const header = { cluster_id: 0n, member_id: 0n, revision: store.revision, raft_term: 1n };
    const watches: unknown[] = [];
    const onWatch = ({ startRevision }: WatchSpec) =>
      watches.push(startRevision) === 1 ? { header, events: batch, ...origin } : undefined;
    expect((await read(store, { onWatch })).lines).toHaveLength(1001);
    expect(watches).toEqual(starts);
  },
);

it('history does not read from a member that is behind', async () => {
  const onWatch = () => ({ created: true, header: { cluster_id: 1n, member_id: 2n, revision: 1n, raft_term: 1n } });
  await expect(read(new FakeStore().write('a=1'), { onWatch })).rejects.toMatchObject({
    details: printedAs(['every watch went to a member that has not reached this revision', expect.any(String)]),
  });
});

it.each([
  [0n, ['3 a=2', '3 a was 1', '2 a=1']],
  [3n, ['3 a=2']],
])(
  'history keeps a deletion and a put of one transaction in order (compacted revision: %s)',
  async (compacted, lines) => {
    const store = Object.assign(new FakeStore().write('a=1', 'a a=2'), { compacted });
    expect(await read(store, { withPrevious: true })).toMatchObject({ lines });
  },
);

it('history includes the versions of keys that survived a compaction', async () => {
  const store = new FakeStore().write('a=1 b=1 c=1', 'a=2 c', 'b=2');
  store.compacted = 3n;
  const history = await read(store);
  expect(history).toMatchObject({ lines: ['4 b=2', '3 a=2', '3 c', '2 b=1'], compactRevision: 3n });
  expect(history.onProgress).toHaveBeenLastCalledWith({ done: 1n, total: 1n });
});

it('history restarts after a compaction, but only a limited number of times', async () => {
  const compacting = (times: number) => {
    const store = new FakeStore();
    return read(store, {
      onWatch: () => {
        if (store.revision > 2 * times) return undefined;
        store.compacted = store.write('a=1', 'a=2').revision;
        return { compactRevision: store.compacted - 1n };
      },
    });
  };
  expect(await compacting(3)).toMatchObject({ lines: ['7 a=2'], header: { revision: 7n } });
  await expect(compacting(4)).rejects.toMatchObject({
    reason: 'compacted',
    message: 'the history is compacted faster than it can be read',
  });
});

it('history fails if the watch is refused', async () => {
  const onWatch = () => ({ canceled: true, cancelReason: 'permission denied' });
  await expect(read(new FakeStore(), { onWatch })).rejects.toMatchObject({
    reason: 'canceled',
    message: 'permission denied',
  });
});

it('history fails if the member stops answering', async () => {
  const error = new ClientError('rpc', 'context deadline exceeded');
  const onWatch = ({ startRevision }: WatchSpec) => (startRevision ? undefined : { canceled: true, error });
  await expect(read(new FakeStore(), { version: '3.4.0', onWatch })).rejects.toBe(error);
});

it('history fails if the cluster is restored', async () => {
  const store = new FakeStore().write('a=1');
  await expect(read(store, { onWatch: () => void store.revision-- })).rejects.toMatchObject({
    reason: 'stale-answer',
    message: 'the revision went back from 2 to 1 while the keys were read',
  });
});

it('history stops when it is interrupted', async () => {
  const controller = new AbortController();
  await expect(
    read(new FakeStore(), { signal: controller.signal, onWatch: () => controller.abort(new Error('stop')) }),
  ).rejects.toThrow('stop');
});

it.each([
  [0n, ['4 a was 2', '3 a=2 was 1', '2 a=1']],
  [3n, ['4 a was 2', '3 a=2']],
])('history reads a snapshot that is compacted at %s', async (compactRevision, lines) => {
  const model = new History();
  for (const value of ['1', '2', undefined])
    model.commit([
      ['a', value],
      ['b', value],
    ]);
  if (compactRevision) model.compact(compactRevision);
  const database = openDatabase('/db', model.write('/db'));
  const history = await readSnapshotHistory({ database }, prefixRange(Buffer.from('a')), {
    limit: 0,
    withPrevious: true,
  });
  expect(linesOf(history)).toEqual(lines);
  expect(history).toMatchObject({ compactRevision, header: { revision: 4n }, warnings: [] });
});

describe('a history that is brought up to date', () => {
  async function extend(store: FakeStore, change: () => void) {
    const known = await read(store, { limit: 2 });
    change();
    const starts: bigint[] = [];
    const history = await extendHistory(known, 2, (fromRevision) => {
      starts.push(fromRevision);
      return read(store, { limit: 2, fromRevision });
    });
    return { lines: linesOf(history), omitted: history.omitted, starts };
  }

  it('extending a history reads only the new revisions, and keeps the limit', async () => {
    const store = new FakeStore().write('a=1', 'a=2', 'a=3');
    expect(await extend(store, () => store.write('a=4'))).toEqual({
      lines: ['5 a=4', '4 a=3'],
      omitted: 2,
      starts: [5n],
    });
  });

  it('extending a history reads all of it again if the new revisions are compacted', async () => {
    const store = new FakeStore().write('a=1', 'a=2');
    const compact = () => void (store.write('a=3', 'a=4').compacted = 5n);
    expect(await extend(store, compact)).toEqual({ lines: ['5 a=4'], omitted: 0, starts: [4n, 0n] });
  });

  it('extending a history reads all of it again if the revision has gone back', async () => {
    const store = new FakeStore().write('a=1', 'a=2');
    const restore = () => void (store.records.pop(), store.revision--);
    expect(await extend(store, restore)).toEqual({ lines: ['2 a=1'], omitted: 0, starts: [4n, 0n] });
  });
});
