import { childController, rawText } from '../base/index.ts';
import type { WatchOptions as StreamOptions, WatchSpec, WatchUpdate } from '../client/index.ts';
import { isFutureRevision } from '../client/pages/pages.ts';
import { type KeyEvent, putEvent } from '../client/watch/replica.ts';
import { Event_EventType, WatchCreateRequest_FilterType as Filter } from '../protocol/wire/index.ts';
import { BOOLEAN, CALL, checkFields, int64, oneOf, REVISION } from './check.ts';
import type { Connection } from './connection.ts';
import type { Change, KeyRange, Progress } from './data.ts';
import { EtcdError, invalid, reasonOfText, toEtcdError } from './errors.ts';
import type { WireRange } from './keys.ts';
import { OneByOne } from './one-by-one.ts';
import type { CallOptions, WatchOptions } from './options.ts';
import { lastingPagesOf, type Pages, prefetched } from './reads.ts';
import type { Scope } from './scope.ts';
import { publish } from './tracing.ts';

/** Yields batches of events, and progress markers that say up to which revision all events have been yielded. */
type Events = AsyncGenerator<readonly KeyEvent[] | readonly [Progress], undefined, undefined>;

const WATCH = {
  ...CALL,
  fromRevision: REVISION,
  initial: BOOLEAN,
  previous: BOOLEAN,
  progress: BOOLEAN,
  only: oneOf('put', 'delete'),
};

/** See Etcd.watch. */
export async function watch<Value>(
  scope: Scope<Value>,
  keys: KeyRange,
  options: WatchOptions & { readonly progress?: boolean | undefined },
): Promise<AsyncIterableIterator<Change<Value> | Progress>> {
  checkFields('options', options, WATCH);
  const { connection } = scope;
  const { fromRevision, initial, previous = false, progress = false, only } = options;
  if (initial && fromRevision !== undefined) throw invalid('initial and fromRevision cannot be used together');
  if (initial && only === 'delete') throw invalid("initial and only: 'delete' cannot be used together");
  const range = scope.range(keys);
  if (range.key.length === 0) throw invalid("a key must not be empty; { prefix: '' } is all keys");
  const stop = childController(options.signal);
  const limits = { ...options, signal: stop.signal };
  try {
    const existing = initial ? await lastingPagesOf(connection, range, limits) : undefined;
    const events = await openWatch(connection, range, limits, {
      startRevision: existing ? existing.revision + 1n : int64(fromRevision ?? 0n),
      prevKv: previous,
      progressNotify: progress,
      filters: only === undefined ? [] : [only === 'put' ? Filter.NODELETE : Filter.NOPUT],
      readAt: existing?.header,
    });
    const changes = new OneByOne<KeyEvent | Progress, Change<Value> | Progress>(
      allEvents(existing, events, progress, stop, connection.closed),
      (event) => (event.type === 'progress' ? event : changeOf(scope, event)),
      () => stop.abort(),
    );
    // When the caller's signal fires, also discard the changes that were received but not yet read.
    stop.signal.addEventListener('abort', () => {
      if (options.signal?.aborted) void changes.return();
    });
    return changes;
  } catch (error) {
    stop.abort();
    throw toEtcdError(error, options.signal);
  }
}

async function* allEvents(
  existing: Pages | undefined,
  events: Events,
  marksEnd: boolean,
  stop: Disposable,
  closed: AbortSignal,
): Events {
  using _watch = stop;
  try {
    if (existing) for await (const kvs of prefetched(existing.pages)) yield Array.from(kvs, putEvent);
    if (existing && marksEnd) yield [{ type: 'progress', revision: existing.revision }];
    yield* events;
  } catch (error) {
    if (closed.aborted) return;
    if (isFutureRevision(error))
      throw new EtcdError('compacted', 'the cluster was restored or replaced while the existing keys were read');
    throw toEtcdError(error);
  }
}

export function changeOf<Value>(scope: Scope<Value>, { type, kv, prev_kv }: KeyEvent): Change<Value> {
  const revision = kv.mod_revision;
  const entry = type === Event_EventType.DELETE ? undefined : scope.entry(kv);
  const change: Change<Value> = entry
    ? { type: 'put', key: entry.key, revision, entry }
    : { type: 'delete', key: scope.name(kv.key), revision };
  return prev_kv === undefined ? change : { ...change, previous: scope.entry(prev_kv) };
}

/**
 * Resolves when the server has created the watch. The result yields the events of each response. The caller must abort
 * the signal to close the watch, even after an error.
 * @throws EtcdError
 */
export function openWatch(
  connection: Connection,
  { key, range_end: rangeEnd }: WireRange,
  options: CallOptions & { readonly signal: AbortSignal },
  {
    readAt,
    onConnection,
    ...spec
  }: Omit<WatchSpec, 'key' | 'rangeEnd'> & Pick<StreamOptions, 'readAt' | 'onConnection'>,
): Promise<Events> {
  return connection.call({ method: 'Watch/Watch', key }, options, async (client) => {
    const source = client.watch.watch(
      { key, ...(rangeEnd && { rangeEnd }), ...spec },
      {
        signal: options.signal,
        firstUpdateBy: connection.bounds(options).deadline,
        yieldCreated: true,
        checksStart: true,
        readAt,
        onConnection: (isConnected) => {
          publish({ type: isConnected ? 'watch-connected' : 'watch-disconnected', key: rawText(key) });
          onConnection?.(isConnected);
        },
      },
    );
    const updates = source[Symbol.asyncIterator]();
    // The caller may end the watch without ever reading from it.
    options.signal.addEventListener('abort', () => void updates.return?.()?.catch(() => undefined));
    const first = await updates.next();
    options.signal.throwIfAborted();
    if (!first.done && first.value.canceled) throw failureOf(first.value);
    return eventsOf({ [Symbol.asyncIterator]: () => updates }, (spec.startRevision ?? 0n) - 1n);
  });
}

/** @param known the revision up to which the caller has all changes */
async function* eventsOf(updates: AsyncIterable<WatchUpdate>, known: bigint): Events {
  let revision = known;
  for await (const update of updates) {
    if (update.isProgressNotify && update.header !== undefined && update.header.revision > revision) {
      revision = update.header.revision;
      yield [{ type: 'progress', revision }];
    }
    revision = update.events.at(-1)?.kv?.mod_revision ?? revision;
    if (update.events.length > 0) yield update.events.filter((event): event is KeyEvent => event.kv !== undefined);
    if (update.canceled || update.compactRevision > 0n) throw failureOf(update);
  }
}

function failureOf({ compactRevision, lacksDeletions, isRestored, error, cancelReason }: WatchUpdate): unknown {
  if (lacksDeletions)
    return new EtcdError('compacted', `the deletions of revision ${compactRevision} may have been compacted`);
  if (compactRevision > 0n)
    return new EtcdError('compacted', `the history before revision ${compactRevision} has been compacted`);
  if (error !== undefined) return toEtcdError(error);
  return new EtcdError(isRestored ? 'compacted' : (reasonOfText(cancelReason) ?? 'refused'), cancelReason);
}
