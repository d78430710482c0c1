import { childController, Deadline, NO_BYTES, prefixEnd, rawText, rawTextBytes } from '../../base/index.ts';
import {
  type Compare,
  Compare_CompareResult,
  Compare_CompareTarget,
  Event_EventType,
  type Init,
  type KeyValue,
  type RangeRequest,
  RangeRequest_SortOrder,
  RangeRequest_SortTarget,
  type ResponseHeader,
  WatchCreateRequest_FilterType,
} from '../../protocol/wire/index.ts';
import { cancellationError, type ConcurrencyError, interrupted, lostWatcher } from './errors.ts';
import type { ConcurrencyClient, Session } from './session.ts';
import { untilAnswered } from './until-answered.ts';

/**
 * A session's place in the queue for a lock or an election. The owner of the oldest key in the directory `NAME/` holds
 * the lock or is the leader. etcd's Go client uses the same layout.
 */
class Place {
  readonly session: Session;
  readonly directory: Uint8Array;
  /** `NAME/LEASE`, with the lease ID in hex. */
  readonly key: Uint8Array;
  /** Create revision of the key; 0 if there is no such key. */
  revision = 0n;
  /** Called when etcd has created the key, before the session starts to wait in the queue. */
  readonly onQueued: (() => void) | undefined;

  constructor(session: Session, name: string, onQueued?: () => void) {
    this.onQueued = onQueued;
    this.session = session;
    this.directory = directoryOf(name);
    this.key = rawTextBytes(`${name}/${session.lease.toString(16)}`);
  }
}

/** What a lock and a candidate in an election have in common. */
export class Contender {
  protected readonly place: Place;

  /** @param onQueued called when etcd has created this session's key */
  constructor(session: Session, name: string, onQueued?: () => void) {
    this.place = new Place(session, name, onQueued);
  }

  /** This session's key: `NAME/LEASE`, with the lease ID in hex. */
  get key(): string {
    return rawText(this.place.key);
  }

  /** Create revision of the key, or 0. It is greater than that of every earlier holder, which makes it a fencing token. */
  get revision(): bigint {
    return this.place.revision;
  }

  /** Resolves when the key is gone. @throws ClientError, ConcurrencyError when the signal fires first */
  untilGone(signal: AbortSignal): Promise<void> {
    return untilDeleted(this.place.session.client, this.place.key, wasCreatedAt(this.revision), signal);
  }
}

export const directoryOf = (name: string): Uint8Array => rawTextBytes(`${name}/`);

/** A request for the oldest key in the directory, which belongs to the lock's holder or the leader. */
export function oldest(directory: Uint8Array): Init<RangeRequest> {
  return {
    key: directory,
    range_end: prefixEnd(directory),
    sort_order: RangeRequest_SortOrder.ASCEND,
    sort_target: RangeRequest_SortTarget.CREATE,
    limit: 1n,
  };
}

/**
 * A request for a key without its value, which may be above the client's limit for responses. etcd 3.7 leaves out the
 * lease too, unless it sorts by value.
 */
export const withoutValue = (key: Uint8Array): Init<RangeRequest> => ({
  key,
  keys_only: true,
  sort_target: RangeRequest_SortTarget.VALUE,
});

/** A comparison that succeeds if the key was created at `revision`; with 0, if the key does not exist. */
export const isCreatedAt = (key: Uint8Array, revision: bigint): Init<Compare> => ({
  key,
  result: Compare_CompareResult.EQUAL,
  target: Compare_CompareTarget.CREATE,
  create_revision: revision,
});

/**
 * A comparison that always succeeds. All members check its permission, so the client need not try a read of this range
 * before the transaction: see `checkedTxn`.
 */
export const isReadable = ({ key = NO_BYTES, range_end = NO_BYTES }: Init<RangeRequest>): Init<Compare> => ({
  ...isCreatedAt(key, -1n),
  range_end,
  result: Compare_CompareResult.GREATER,
});

const wasCreatedAt = (revision: bigint) => (kv: KeyValue) => kv.create_revision === revision;

/**
 * Waits until every key in the directory that is older than this session's key is deleted. It watches only the newest
 * of those keys, so that each deletion wakes one waiter.
 * @returns whether it had to wait. If so, this session's key may have been deleted meanwhile.
 * @throws ClientError, ConcurrencyError when the signal fires first
 */
export async function waitForTurn({ session, directory, revision }: Place, signal: AbortSignal): Promise<boolean> {
  const { client } = session;
  const youngestBefore: Init<RangeRequest> = {
    key: directory,
    range_end: prefixEnd(directory),
    sort_order: RangeRequest_SortOrder.DESCEND,
    sort_target: RangeRequest_SortTarget.CREATE,
    limit: 1n,
    max_create_revision: revision - 1n,
    keys_only: true,
  };
  for (let hasWaited = false; ; hasWaited = true) {
    if (signal.aborted) throw interrupted();
    const { kvs } = await untilAnswered(() => client.kv.range(youngestBefore, { signal }), { signal });
    const predecessor = kvs[0];
    if (predecessor === undefined) return hasWaited;
    await untilDeleted(client, predecessor.key, wasCreatedAt(predecessor.create_revision), signal, {
      trustsEvent: true,
    });
  }
}

/** Reads this session's key. @returns undefined if it is gone @throws ClientError */
export async function readPlace(
  { session, key, revision }: Place,
  signal: AbortSignal,
): Promise<ResponseHeader | undefined> {
  const { header, kvs } = await untilAnswered(() => session.client.kv.range(withoutValue(key), { signal }), { signal });
  return kvs[0]?.create_revision === revision ? header : undefined;
}

/**
 * Resolves when a read shows that the key is gone. The watch has no start revision, because an old revision would make
 * etcd scan its history. Instead, the key is read once the watch exists, and again after a deletion or a lost stream.
 * @param isSame tells the awaited key from a later key with its name
 * @param trustsEvent saves the read after a deletion, for a caller that reads again anyway
 * @throws ClientError, ConcurrencyError when the signal fires first
 */
export async function untilDeleted(
  client: ConcurrencyClient,
  key: Uint8Array,
  isSame: (kv: KeyValue) => boolean,
  signal: AbortSignal,
  { trustsEvent = false } = {},
): Promise<void> {
  using stop = childController(signal);
  const bounds = { signal: stop.signal };
  const isGone = async (): Promise<boolean> => {
    const { kvs } = await untilAnswered(() => client.kv.range(withoutValue(key), bounds), bounds);
    return !kvs.some(isSame);
  };
  await new Promise<void>((resolve, reject) => {
    const resolveIfGone = async (): Promise<void> => {
      if (await isGone()) resolve();
    };
    // The watch does not await the reads, so that a stuck read cannot delay the news of a deletion.
    const startRead = (): void => void resolveIfGone().catch(reject);
    const listener = { onWatching: startRead, onDeletion: trustsEvent ? resolve : startRead };
    watchDeletions(client, key, stop.signal, listener).catch(reject);
  });
}

interface DeletionListener {
  /** The watch has started or resumed. It may have missed an earlier deletion. */
  onWatching(): void;
  onDeletion(): void;
}

/** Watches a key until the signal fires or the watch fails. After a compaction, it starts a new watch. */
async function watchDeletions(
  client: ConcurrencyClient,
  key: Uint8Array,
  signal: AbortSignal,
  listener: DeletionListener,
): Promise<never> {
  const spec = { key, filters: [WatchCreateRequest_FilterType.NOPUT] };
  for await (const update of client.watch.watch(spec, { signal, yieldCreated: true, yieldResumed: true })) {
    if (update.compactRevision > 0n) return watchDeletions(client, key, signal, listener);
    if (update.canceled) throw cancellationError(update);
    const hasDeletion = update.events.some(({ type }) => type === Event_EventType.DELETE);
    if (hasDeletion) listener.onDeletion();
    else if (update.created) listener.onWatching();
  }
  throw signal.aborted ? interrupted() : lostWatcher();
}

/**
 * Runs `wait`, which creates the session's key and waits until that key is the oldest in the queue. The wait is
 * cancelled when `signal` fires or the session ends. If the wait fails or is cancelled, the key is deleted.
 * @throws the errors of `wait`; the error of `expired` when the session ends; ConcurrencyError (`context canceled`)
 * when `signal` fires
 */
export async function holdPlace<T>(
  place: Place,
  signal: AbortSignal | undefined,
  expired: () => ConcurrencyError,
  wait: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const { session, key } = place;
  if (signal?.aborted) throw interrupted();
  using waiting = childController(signal, session.lost);
  try {
    const result = await wait(waiting.signal);
    // The lease may have expired at the moment when this key became the oldest.
    if (session.lost.aborted) throw expired();
    return result;
  } catch (error) {
    place.revision = 0n;
    await withdraw(session, key);
    if (session.lost.aborted) throw expired();
    throw signal?.aborted ? interrupted() : error;
  }
}

/**
 * Deletes the session's key after a failed attempt, because an interrupted request may still have created it. If the
 * deletion fails too, the key is deleted when its lease expires.
 */
async function withdraw({ client, ttlSeconds }: Session, key: Uint8Array): Promise<void> {
  const deadline = Deadline.after(ttlSeconds * 1000);
  await untilAnswered(() => client.kv.deleteRange({ key }, { deadline }), { deadline }).catch(() => undefined);
}
