/** The batches of --initial and --until, which come from a replica, so that they go on when the history is gone. */
import { crc32 } from 'node:zlib';
import { Deadline, type KeyRange, NO_BYTES, warning } from '../../../base/index.ts';
import { untilAnswered } from '../../../client/concurrency/index.ts';
import { type Client, ClientError, pause, type WatchSpec, type WatchUpdate } from '../../../client/index.ts';
import { isCompacted, isFutureRevision, readPages } from '../../../client/pages/pages.ts';
import { isUnfinished } from '../../../client/watch/gaps.ts';
import {
  deleteEvent,
  type Keeper,
  reachesProxy,
  Replica,
  type ReplicaSource,
  wholePairs,
} from '../../../client/watch/replica.ts';
import type { Event, KeyValue, ResponseHeader } from '../../../protocol/wire/index.ts';
import type { Context } from '../../program/context.ts';
import { type Batch, canceledByServer, selected } from './follow.ts';
import type { OwnFlags } from './own-flags.ts';

const ROUND_PAUSE_MS = 100;
/** A restore between two pages fails a read in several ways. An error that comes this often in a row has another cause. */
const MAX_FAILED_READS = 3;

const fingerprint = ({ mod_revision, create_revision, value }: KeyValue): string =>
  [mod_revision, create_revision, crc32(value)].join();

/** Keeps no values, so that the memory depends only on the keys. */
const fingerprints: Keeper<string> = { keep: fingerprint, isSame: (kept, kv) => kept === fingerprint(kv) };

class WatchCanceled extends Error {
  readonly update: WatchUpdate;

  constructor(update: WatchUpdate) {
    super(update.cancelReason);
    this.update = update;
  }
}

export const keyRangeOf = ({ key, rangeEnd = NO_BYTES }: WatchSpec): KeyRange => ({ key, range_end: rangeEnd });

export const batchOf = (header: ResponseHeader | undefined, events: readonly Event[]): Batch => ({
  header,
  events,
  created: false,
  canceled: false,
  compactRevision: 0n,
  cancelReason: '',
  isProgressNotify: false,
});

/** The event that stands for keys that were gone before the watch began. For a range, it names no key. */
export const absenceOf = ({ key, rangeEnd }: WatchSpec, header: ResponseHeader | undefined): Event =>
  deleteEvent(rangeEnd?.length ? NO_BYTES : key, header?.revision ?? 0n);

/**
 * Yields the keys, and then their changes, until the server refuses the watch.
 * @param startAt the revision of the first read; 0 for the current revision
 */
export async function* replicatedBatches(
  context: Context,
  spec: WatchSpec,
  flags: OwnFlags,
  startAt = 0n,
): AsyncGenerator<Batch, undefined> {
  const replica = flags.initial && spec.prevKv ? new Replica(wholePairs) : new Replica(fingerprints);
  const source = sourceOf(await context.client(), spec, needsOnlyKeys(flags));
  const tell = (cause: string): void => {
    const text = warning`${cause}; reading the keys again, and printing only the differences`;
    return flags.initial ? context.report(text) : context.inform(text);
  };
  let revision = startAt;
  let isFirst = true;
  let failedReads = 0;

  for (; ; await pause(ROUND_PAUSE_MS)) {
    const { isRead, error } = yield* round({ replica, source, spec, flags, tell, revision, isFirst });
    if (isRead) {
      revision = replica.revision;
      isFirst = false;
      failedReads = 0;
    }
    if (error === undefined) continue;
    const cause = lossOfHistory(error);
    if (cause !== undefined) {
      tell(cause);
      revision = 0n;
    } else if (error instanceof WatchCanceled) {
      yield error.update;
      return;
    } else {
      if (!(error instanceof ClientError) || ++failedReads === MAX_FAILED_READS) throw error;
      // The next read is at another revision, and skips the changes of the keys that were printed already.
      if (revision === 0n && replica.stored.size > 0) tell(`the read was cut short (${error.message})`);
    }
  }
}

const needsOnlyKeys = ({ until, initial }: OwnFlags): boolean => until === 'delete' && !initial;

interface Round {
  readonly replica: Replica<KeyValue> | Replica<string>;
  readonly source: ReplicaSource;
  readonly spec: WatchSpec;
  readonly flags: OwnFlags;
  /** Warns that the keys are read again. */
  readonly tell: (cause: string) => void;
  readonly revision: bigint;
  /** Whether no earlier round has read all keys. */
  readonly isFirst: boolean;
}

interface RoundEnd {
  /** Whether the round has read all keys. That also counts if its watch has failed afterwards. */
  readonly isRead: boolean;
  readonly error?: unknown;
}

/** Reads the keys once, and follows their changes until the watch ends. */
async function* round({
  replica,
  source,
  spec,
  flags,
  tell,
  revision,
  isFirst,
}: Round): AsyncGenerator<Batch, RoundEnd> {
  let expectsSame = !isFirst && revision > 0n;
  let isRead = false;
  try {
    for await (const changes of replica.round(source, { revision, yieldsPages: true })) {
      const { origin, header, isProgressNotify = false } = changes;
      if (origin === 'watch') {
        yield { ...batchOf(header, changes.events), isProgressNotify };
        continue;
      }
      const events = needsOnlyKeys(flags) ? selected(changes.events, 'delete') : changes.events;
      if (expectsSame && events.length > 0)
        tell(`the cluster was restored or replaced: its revision ${revision} has other contents`);
      expectsSame &&= events.length === 0;
      isRead = origin === 'read';
      const keys = isRead ? replica.stored.size : undefined;
      // A service must also learn that its last keys were deleted before the start.
      const startsEmpty = isFirst && keys === 0 && flags.initial && flags.debounce > 0 && flags.until !== 'exists';
      yield {
        ...batchOf(header, events),
        read: { isFirst, keys },
        ...(startsEmpty && { standIn: absenceOf(spec, header) }),
      };
    }
    return { isRead };
  } catch (error) {
    return { isRead, error };
  }
}

function lossOfHistory(error: unknown): string | undefined {
  if (isFutureRevision(error)) return 'the cluster was restored or replaced: its revision went back';
  const isGone = error instanceof WatchCanceled ? error.update.compactRevision > 0n : isCompacted(error);
  return isGone ? 'the history that this watch needs has been compacted' : undefined;
}

function sourceOf(client: Client, spec: WatchSpec, isKeysOnly: boolean): ReplicaSource {
  const range = keyRangeOf(spec);
  return {
    client,
    watch: async (startRevision, hooks) => {
      const updates = client.watch.watch(
        { ...spec, startRevision },
        { ...hooks, yieldCreated: true, tracksProgress: true },
      );
      const iterator = updates[Symbol.asyncIterator]();
      // The round may end without ever reading from the watch.
      hooks.signal.addEventListener('abort', () => void iterator.return?.()?.catch(() => undefined));
      const first = await iterator.next();
      if (first.done) throw canceledByServer();
      if (first.value.canceled) throw new WatchCanceled(first.value);
      return whileComplete({ [Symbol.asyncIterator]: () => iterator }, () => reachesProxy(client, hooks.signal));
    },
    pages: (revision, signal) =>
      readPages((page) => untilAnswered(() => client.kv.packedRange(page, { signal }), { signal }), {
        ...range,
        revision,
        keys_only: isKeysOnly,
      }),
    read: (request, signal, timeoutMs) =>
      client.kv.range({ ...range, ...request }, { signal, deadline: Deadline.after(timeoutMs) }),
  };
}

/** Ends where etcd's gRPC proxy would skip events. */
async function* whileComplete(
  updates: AsyncIterable<WatchUpdate>,
  isBehindProxy: () => Promise<boolean>,
): AsyncGenerator<WatchUpdate, undefined> {
  for await (const update of updates) {
    if (update.canceled) throw new WatchCanceled(update);
    yield update;
    if (isUnfinished(update) && (await isBehindProxy())) return;
  }
}
