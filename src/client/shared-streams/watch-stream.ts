import type { Init, KeyValue, WatchCreateRequest, WatchRequest, WatchResponse } from '../../protocol/wire/index.ts';
import { hasReason } from '../reasons.ts';
import type { DuplexStream } from '../stream-source.ts';
import { isUnfinished } from '../watch/gaps.ts';
import { SUSPENDED, UnsentWatchError } from '../watch/watcher.ts';
import type { LimitedResponse } from './large-responses.ts';
import { SharedStream } from './shared-stream.ts';
import type { Substream } from './substream.ts';
import { type IsProgressOrdered, WatchProgress } from '../watch/progress.ts';

type Watch = Substream<Init<WatchRequest>, WatchResponse>;

/** A watch with more unread data than this is cancelled at the server. It is resumed when its reader has caught up. */
const MAX_QUEUED_BYTES = 4 * 1024 * 1024;
/** The memory of a decoded message, apart from keys and values. */
const OVERHEAD_BYTES = 256;
const MAX_CREATES_IN_FLIGHT = 64;
/** The watch ID of the response to a progress request. */
const ALL_WATCHES = -1n;

/** A Watch stream for many watches. It is always read, so a slow reader does not delay the others. */
export class WatchStream extends SharedStream<Init<WatchRequest>, WatchResponse> {
  readonly #unsent = new Map<Watch, Init<WatchCreateRequest>>();
  /**
   * The unanswered create requests, oldest first. A refusal has no watch ID, so responses are matched by their order.
   */
  readonly #creating: { watch: Watch; id: bigint; request: Init<WatchCreateRequest>; isEarly: boolean }[] = [];
  readonly #watches = new Map<bigint, Watch>();
  readonly #ids = new Map<Watch, bigint>();
  /** The member's revision when it last created a watch. */
  #revision = 0n;
  #lastId = 0n;
  /**
   * True once the server is known to be a real member and not etcd's gRPC proxy. A member uses our watch IDs and
   * responds in order, but the proxy does neither. Before etcd 3.5, a progress request also crashes the proxy.
   */
  #isMember = false;
  #isRetired = false;
  readonly #progress: WatchProgress<Watch>;

  constructor(
    open: (signal: AbortSignal) => Promise<DuplexStream<Init<WatchRequest>, WatchResponse>>,
    isProgressOrdered: IsProgressOrdered,
  ) {
    super(open);
    this.#progress = new WatchProgress(isProgressOrdered, () => this.write({ progress_request: {} }));
  }

  override get isRetired(): boolean {
    return this.#isRetired;
  }

  send(from: Watch, request: Init<WatchRequest>): void {
    if (request.create_request === undefined) return this.write(request);
    this.#unsent.set(from, request.create_request);
    this.#sendCreates();
  }

  override remove(watch: Watch): void {
    super.remove(watch);
    this.#unsent.delete(watch);
    this.#cancel(watch);
  }

  #cancel(watch: Watch): void {
    this.#progress.remove(watch);
    const id = this.#ids.get(watch);
    if (id === undefined) return;
    this.#ids.delete(watch);
    this.#watches.delete(id);
    this.write({ cancel_request: { watch_id: id } });
  }

  protected receive(response: WatchResponse): void {
    if (response.created) this.#receiveCreated(response);
    else if (response.watch_id === ALL_WATCHES) this.#receiveProgress(response);
    else this.#receiveEvents(response);
  }

  #receiveEvents(response: LimitedResponse): void {
    const watch = this.#watches.get(response.watch_id);
    if (watch === undefined) return;
    if (response.error !== undefined) return watch.end(response.error);
    this.#deliver(watch, response);
    // etcd's gRPC proxy may skip the events that follow a full batch of past events. So the watch has to be created
    // again right after the batch.
    if (!this.#isMember && isUnfinished(response)) this.#suspend(watch);
  }

  #deliver(watch: Watch, response: WatchResponse): void {
    if (watch.queuedBytes > MAX_QUEUED_BYTES) return this.#suspend(watch);
    let bytes = OVERHEAD_BYTES;
    for (const { kv, prev_kv } of response.events) bytes += sizeOf(kv) + sizeOf(prev_kv);
    watch.push(response, bytes);
  }

  /** The watch stays on this stream, so that it learns of an outage while its reader catches up. */
  #suspend(watch: Watch): void {
    if (!this.#ids.has(watch)) return;
    this.#cancel(watch);
    watch.push(SUSPENDED);
  }

  #receiveProgress(response: WatchResponse): void {
    if (!this.#progress.isAsking) return this.#watches.forEach((watch) => this.#deliver(watch, response));
    // Pass the progress response to each watch under that watch's own ID. The watch then treats it as a regular
    // progress notification, and can resume from its revision.
    for (const watch of this.#progress.take(response.header?.revision ?? 0n))
      this.#deliver(watch, { ...response, watch_id: this.#ids.get(watch) ?? ALL_WATCHES });
  }

  #receiveCreated(response: WatchResponse): void {
    const creation = this.#creating.shift();
    if (creation === undefined) return;
    const { watch, id, request, isEarly } = creation;
    this.#isMember ||= response.watch_id === id;
    this.#revision = response.header?.revision ?? this.#revision;
    if (!response.canceled) {
      this.#watches.set(response.watch_id, watch);
      this.#ids.set(watch, response.watch_id);
      if (this.#isMember) this.#progress.add(watch, response.header);
    }
    if (watch.hasEnded) this.remove(watch);
    else if (response.canceled || isEarly === this.#startsInFuture(request)) watch.push(response);
    else {
      // The member's revision is not what we assumed, so the watch needs the other form of the request.
      this.#cancel(watch);
      this.#unsent.set(watch, request);
    }
    // etcd 3.3.15 stops reading requests from a stream after it has denied a watch, so new watches need another stream.
    // `#isMember` is false for that release, because it ignores the watch IDs that we choose.
    this.#isRetired ||= !this.#isMember && hasReason(response.cancel_reason, 'permission-denied');
    this.#sendCreates();
  }

  /**
   * etcd ignores the progress requests of a stream while one of its watches starts in the future. So such a watch is
   * created early, without a start revision, and its reader drops the earlier events.
   */
  #startsInFuture({ start_revision = 0n }: Init<WatchCreateRequest>): boolean {
    return this.#isMember && start_revision > this.#revision;
  }

  #sendCreates(): void {
    for (const [watch, request] of this.#unsent) {
      if (this.#isRetired) {
        watch.end(new UnsentWatchError());
        continue;
      }
      if (this.#creating.length >= (this.#isMember ? MAX_CREATES_IN_FLIGHT : 1)) return;
      this.#unsent.delete(watch);
      this.#lastId += 1n;
      const isEarly = this.#startsInFuture(request);
      this.#creating.push({ watch, id: this.#lastId, request, isEarly });
      this.write({ create_request: { ...request, ...(isEarly && { start_revision: 0n }), watch_id: this.#lastId } });
    }
  }
}

const sizeOf = (kv: KeyValue | undefined): number => (kv ? OVERHEAD_BYTES + kv.key.length + kv.value.length : 0);
