import { Semaphore } from '../../base/waiting/semaphore.ts';
import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import {
  type Init,
  WatchCreateRequest_FilterType as Filter,
  type WatchRequest,
  type WatchResponse,
} from '../../protocol/wire/index.ts';
import { watch } from '../../protocol/wire/services/watch.ts';
import type { WatchOptions, WatchSpec, WatchUpdate } from '../api.ts';
import { ClientError } from '../errors.ts';
import { boundsError } from '../pause.ts';
import { hasReason } from '../reasons.ts';
import { isStaleToken } from '../retry.ts';
import type { DuplexStream, StreamSource } from '../stream-source.ts';
import { isCompactedRevision } from './compacted-start.ts';
import { History, type Read } from './history.ts';
import { Position } from './position.ts';
import { type IsProgressOrdered, WatchProgress } from './progress.ts';
import { ended, endedAtCompaction, isProgress, updateOf } from './update.ts';

/** Joins the fragments of a watch response, in case a server or proxy sends the response in parts. */
class Fragments {
  #head: WatchResponse | undefined;

  /**
   * Returns the complete response when its last fragment has arrived, else undefined. An incomplete response is
   * discarded with its stream.
   */
  push(response: WatchResponse): WatchResponse | undefined {
    const whole = this.#head === undefined ? response : join(this.#head, response);
    this.#head = response.fragment ? whole : undefined;
    return response.fragment ? undefined : whole;
  }
}

function join(head: WatchResponse, tail: WatchResponse): WatchResponse {
  for (const event of tail.events) head.events.push(event);
  return head;
}

/** The watch ID of responses to a progress request, which apply to all watches of the stream. */
const ALL_WATCHES = -1n;
/** A member uses the watch ID that a client chooses. etcd's gRPC proxy counts from 0 instead, and never gets this far. */
const CHOSEN_WATCH_ID = 1n << 48n;

/**
 * Thrown if a shared stream accepts no more watches and did not send the create request. This is not a real failure, so
 * the watch retries at once.
 */
export class UnsentWatchError extends GrpcError {
  constructor() {
    super(StatusCode.Aborted, 'the stream accepts no more watches');
  }
}

/**
 * A shared stream yields this in place of further events if it has cancelled the watch at the server. The stream itself
 * works, so the watch is created again on it, and has not been interrupted.
 */
export const SUSPENDED: WatchResponse = watch.watch.decode(new Uint8Array());

/** A stream of the Watch RPC. */
export type WatchStream = DuplexStream<Init<WatchRequest>, WatchResponse>;

export interface WatchSource extends StreamSource<WatchStream> {
  /** Reads keys, using the watch's deadline and signal, to detect a restore or a compaction. @throws GrpcError */
  readonly read?: Read;
  /** Whether a member is known to keep the deletions of the revision at which it compacts. */
  readonly keepsDeletions?: (memberId: bigint) => Promise<boolean>;
  readonly isProgressOrdered?: IsProgressOrdered;
  /** Whether the client can request a new token. */
  readonly hasUser?: boolean;
  /** A watch holds a slot until the server has answered its create request. */
  readonly creations?: Semaphore;
}

/** One watch, which opens a new stream whenever one ends. */
export class Watcher {
  readonly #spec: WatchSpec;
  readonly #source: WatchSource;
  readonly #options: WatchOptions;
  #position: Position;
  /** The current stream, once the server has created the watch on it. */
  #live: WatchStream | undefined;
  #isProgressWanted = false;
  /** The number of the caller's progress requests that the current stream has not answered. */
  #wantedAnswers = 0;
  /** The regular progress requests on the current stream, with `tracksProgress`. */
  #tracking: WatchProgress<this> | undefined;
  #isCreated = false;
  #wasDenied = false;
  readonly #history: History;

  constructor(spec: WatchSpec, source: WatchSource, options: WatchOptions) {
    this.#spec = spec;
    this.#source = source;
    this.#options = options;
    this.#history = new History(options.readAt, spec.filters);
    this.#position = new Position(spec.startRevision ?? 0n);
  }

  /** Sends a progress request, at once or as soon as the server has created the watch. */
  requestProgress(): void {
    this.#isProgressWanted = this.#live === undefined;
    if (this.#live === undefined) return;
    this.#wantedAnswers += 1;
    send(this.#live, { progress_request: {} });
  }

  async *updates(): AsyncGenerator<WatchUpdate, undefined, undefined> {
    const { signal } = this.#options;
    try {
      for (;;) {
        const { creations } = this.#source;
        const turn = creations && (await creations.acquire(this.#options));
        if (creations && !turn) throw boundsError(this.#options);
        const failure = yield* this.#oneStream(turn?.release);
        if (failure === 'canceled') return;
        if (!(failure instanceof UnsentWatchError)) await this.#source.recovery.after(failure, this.#options);
      }
    } catch (error) {
      if (signal?.aborted) return;
      const failure = await this.#source.fail(error, this.#options);
      if (!(failure instanceof ClientError)) throw failure;
      yield ended(failure.message, failure);
    }
  }

  /**
   * Reads one stream to its end. Returns the error that ended it, 'canceled', or undefined if the server ended it
   * without an error.
   */
  async *#oneStream(
    endTurn: (() => void) | undefined,
  ): AsyncGenerator<WatchUpdate, GrpcError | 'canceled' | undefined, undefined> {
    const stream = await this.#source.open(this.#options).catch((error: unknown) => {
      endTurn?.();
      throw error;
    });
    const fragments = new Fragments();
    this.#create(stream);
    const responded = this.#source.expectResponse?.(
      this.#isCreated ? undefined : this.#options.firstUpdateBy?.remainingMs(),
      stream,
    );
    try {
      for await (const part of stream) {
        endTurn?.();
        const response = fragments.push(part);
        if (part === SUSPENDED) this.#create(stream);
        if (part === SUSPENDED || response === undefined) continue;
        if (response.created) {
          responded?.();
          const last = response.canceled
            ? this.#refused(response.cancel_reason)
            : ((await this.#checkHistory(response)) ?? (await this.#checkStart(response)));
          if (last !== undefined) {
            yield last;
            return 'canceled';
          }
        }
        this.#history.record(response);
        const update = this.#take(response, stream);
        if (update !== undefined) yield update;
        if (response.canceled) return 'canceled';
      }
      return undefined;
    } catch (error) {
      if (error instanceof GrpcError) return error;
      throw error;
    } finally {
      endTurn?.();
      responded?.();
      stream.cancel();
      this.#tracking?.remove(this);
      this.#tracking = undefined;
      this.#wantedAnswers = 0;
      if (this.#live !== undefined) this.#options.onConnection?.(false);
      this.#live = undefined;
    }
  }

  #create(stream: WatchStream): void {
    if (this.#options.yieldResumed && !this.#spec.startRevision) this.#position = new Position(0n);
    this.#position.resume();
    send(stream, this.#createRequest());
  }

  /**
   * Builds the request that creates the watch. Like Go's etcdctl, it does not ask for fragmented responses, because
   * they are slow: etcd recomputes a fragment's size for each event, which takes seconds for 1000 revisions.
   */
  #createRequest(): Init<WatchRequest> {
    const { key, rangeEnd, prevKv = false, filters = [] } = this.#spec;
    return {
      create_request: {
        key,
        ...(rangeEnd && { range_end: rangeEnd }),
        start_revision: this.#position.startRevision,
        prev_kv: prevKv,
        filters,
        // Always request progress notifications: they advance the revision to resume from, so that it is not compacted
        // while there are no events.
        progress_notify: true,
        ...((this.#options.detectsMember || this.#options.tracksProgress) && { watch_id: CHOSEN_WATCH_ID }),
      },
    };
  }

  /**
   * Checks whether the cluster has been restored or wiped. If the watch must therefore end, returns its final update.
   * @throws GrpcError
   */
  async #checkHistory({ header }: WatchResponse): Promise<WatchUpdate | undefined> {
    const { read } = this.#source;
    if (read === undefined || this.#options.yieldResumed) return undefined;
    const difference = await this.#history.difference(header, this.#readableKey, read);
    if (difference === undefined) return undefined;
    return { ...ended(`the cluster was restored or replaced: ${difference}`), isRestored: true };
  }

  /**
   * Checks whether a compaction may have dropped deletions that the stream should begin with. If the watch must
   * therefore end, returns its final update.
   * @throws GrpcError
   */
  async #checkStart({ header }: WatchResponse): Promise<WatchUpdate | undefined> {
    const { read, keepsDeletions } = this.#source;
    const { checksStart, onCompactedStart } = this.#options;
    const start = this.#position.startRevision;
    if (read === undefined || !(checksStart || onCompactedStart || this.#isCreated)) return undefined;
    // etcd's gRPC proxy makes up some headers, which have no cluster ID.
    const isPast = start > 1n && (!header?.cluster_id || start <= header.revision);
    if (!isPast || this.#spec.filters?.includes(Filter.NODELETE)) return undefined;
    if (!(await isCompactedRevision(start, this.#readableKey, read))) return undefined;
    if (await keepsDeletions?.(header?.member_id ?? 0n)) return undefined;
    if (this.#isCreated || onCompactedStart === undefined) return endedAtCompaction(start);
    onCompactedStart(start);
    return undefined;
  }

  get #readableKey(): Uint8Array {
    return this.#spec.key.length > 0 ? this.#spec.key : Uint8Array.of(0);
  }

  /**
   * Handles a watch that the server refused to create. The reason is the text of an error, sometimes with the `rpc error`
   * prefix.
   * @throws GrpcError if a new token may help
   */
  #refused(reason: string): WatchUpdate {
    const details = reason.replace(/^rpc error: code = \w+ desc = /, '');
    if (isStaleToken(details)) throw new GrpcError(StatusCode.Unauthenticated, details, { unprocessed: true });
    // Older servers report an expired token as a missing permission.
    if (!this.#source.hasUser || this.#wasDenied || !hasReason(details, 'permission-denied', 'no-user'))
      return ended(reason);
    this.#wasDenied = true;
    throw new GrpcError(StatusCode.Unauthenticated, 'etcdserver: invalid auth token', { unprocessed: true });
  }

  #take(response: WatchResponse, stream: WatchStream): WatchUpdate | undefined {
    if (response.created) return this.#takeCreated(response, stream);
    if (isProgress(response)) return this.#takeProgress(response);
    const events = this.#position.take(response.events);
    if (events.length === 0 && !response.canceled) return undefined;
    this.#source.recovery.progressed();
    const update = updateOf(response, events);
    return response.watch_id === CHOSEN_WATCH_ID ? { ...update, isFromMember: true } : update;
  }

  #takeCreated(response: WatchResponse, stream: WatchStream): WatchUpdate | undefined {
    this.#position.created(response.header?.revision ?? 0n);
    this.#source.recovery.progressed();
    const wasSuspended = this.#live === stream;
    this.#live = stream;
    this.#wasDenied = false;
    if (!wasSuspended) this.#options.onConnection?.(true);
    this.#trackProgress(response, stream);
    if (this.#isProgressWanted) this.requestProgress();
    const isFirst = !this.#isCreated;
    this.#isCreated = true;
    return (isFirst ? this.#options.yieldCreated : this.#options.yieldResumed) ? updateOf(response, []) : undefined;
  }

  #trackProgress({ header, watch_id }: WatchResponse, stream: WatchStream): void {
    const { isProgressOrdered } = this.#source;
    // Only a member is asked. Before etcd 3.5, a progress request crashes the gRPC proxy.
    if (!this.#options.tracksProgress || isProgressOrdered === undefined || watch_id !== CHOSEN_WATCH_ID) return;
    this.#tracking = new WatchProgress(isProgressOrdered, () => send(stream, { progress_request: {} }));
    this.#tracking.add(this, header);
  }

  #takeProgress(response: WatchResponse): WatchUpdate | undefined {
    const revision = response.header?.revision ?? 0n;
    if (response.watch_id !== ALL_WATCHES) {
      this.#advance(revision);
      return this.#spec.progressNotify ? updateOf(response, []) : undefined;
    }
    if (this.#wantedAnswers === 0 && this.#tracking?.isAsking) {
      if (this.#tracking.take(revision).length > 0) this.#advance(revision);
      return undefined;
    }
    // The caller may ask any release. Older releases may answer before they have sent all earlier events, so resuming
    // from that answer could skip events.
    this.#wantedAnswers = Math.max(0, this.#wantedAnswers - 1);
    return updateOf(response, []);
  }

  #advance(revision: bigint): void {
    this.#position.progress(revision);
    this.#options.onProgress?.(revision);
  }
}

/** A failed write also fails the stream, and its reader gets that error. */
function send(stream: WatchStream, request: Init<WatchRequest>): void {
  stream.write(request).catch(() => undefined);
}
