import { childController, Deadline } from '../base/index.ts';
import { type KeyEvent, Replica, type ReplicaSource, wholePairs } from '../client/watch/replica.ts';
import type { Init, KeyValue, RangeRequest, RangeResponse } from '../protocol/wire/index.ts';
import type { Connection } from './connection.ts';
import type { Progress } from './data.ts';
import { EtcdError, toEtcdError } from './errors.ts';
import type { WireRange } from './keys.ts';
import type { CallOptions } from './options.ts';
import { pagesOf, read } from './reads.ts';
import { isHistoryGone, Recovery, type RecoveryOptions } from './recovery.ts';
import { openWatch } from './watch.ts';

type Batches = AsyncGenerator<readonly KeyEvent[], undefined, undefined>;

/** The replica of live maps and observers. It adds the library's retries, errors and tracing. */
export class LiveReplica extends Replica<KeyValue> {
  readonly #connection: Connection;
  readonly #range: WireRange;
  readonly #onInterrupted: (() => void) | undefined;

  constructor(connection: Connection, range: WireRange, onInterrupted?: () => void) {
    super(wholePairs);
    this.#onInterrupted = onInterrupted;
    this.#connection = connection;
    this.#range = range;
  }

  /**
   * Keeps the copy up to date until the signal fires or the client is closed, and yields what has changed in it.
   * @throws EtcdError if the first load fails
   */
  async *follow(options: CallOptions & Pick<RecoveryOptions, 'onError'>): Batches {
    using stop = childController(options.signal, this.#connection.closed);
    const recovery = new Recovery({ onError: options.onError });
    const firstLoadBy = this.#connection.bounds(options).deadline;
    try {
      while (!stop.signal.aborted) {
        const failure = yield* this.#oneRound({ ...options, signal: stop.signal });
        const isLoaded = this.revision !== 0n;
        if (isLoaded) recovery.accepted();
        // The deadline limits only the retries of the first load. It does not apply if a compaction interrupted that
        // load, because a large range may have been loading normally for longer than the timeout.
        const isLimited = !isLoaded && !(failure instanceof EtcdError && isHistoryGone(failure));
        const bounds = { signal: stop.signal, deadline: isLimited ? firstLoadBy : Deadline.never };
        if (failure === undefined) await recovery.wait({ signal: stop.signal });
        else await recovery.after(failure, bounds);
      }
    } catch (error) {
      if (!stop.signal.aborted) throw error;
    }
  }

  /**
   * Loads the range and applies changes until the watch ends. Returns the error that ended the watch, or undefined if
   * it was only interrupted.
   */
  async *#oneRound(
    options: CallOptions & { readonly signal: AbortSignal },
  ): AsyncGenerator<readonly KeyEvent[], unknown, undefined> {
    try {
      for await (const { events } of this.round(this.#source(options), { signal: options.signal })) yield events;
      return undefined;
    } catch (failure) {
      return toEtcdError(failure);
    } finally {
      this.#onInterrupted?.();
    }
  }

  /**
   * If no key in the range has changed, sets the copy's revision to the store's current revision. The watch alone
   * cannot do that, because it reports no new revision while the range is unchanged.
   * @returns the new revision
   * @throws EtcdError
   */
  async advanceIfEqual(options: CallOptions): Promise<bigint | undefined> {
    const { storeRevision, isEqual } = await this.compare((request) => this.#read(request, options));
    if (!isEqual || !this.isCurrent || storeRevision <= this.revision) return undefined;
    this.revision = storeRevision;
    return storeRevision;
  }

  #read(request: Init<RangeRequest>, options: CallOptions): Promise<RangeResponse> {
    return read(this.#connection, { ...this.#range, ...request }, options);
  }

  #source(options: CallOptions): ReplicaSource {
    const connection = this.#connection;
    return {
      client: connection.client,
      watch: async (startRevision, { signal, onConnection }) =>
        updatesOf(await openWatch(connection, this.#range, { ...options, signal }, { startRevision, onConnection })),
      pages: (revision, signal) => pagesOf(connection, { ...this.#range, revision }, { ...options, signal }),
      read: (request, signal, timeoutMs) => this.#read(request, { signal, timeoutMs }),
    };
  }
}

async function* updatesOf(
  batches: AsyncIterable<readonly (KeyEvent | Progress)[]>,
): AsyncGenerator<{ events: KeyEvent[] }> {
  for await (const batch of batches) yield { events: batch.filter((event) => event.type !== 'progress') };
}
