/** Connects watches and lease renewals to a client. Loaded when the first watch or renewal starts. */
import { Deadline } from '../base/index.ts';
import { Semaphore } from '../base/waiting/semaphore.ts';
import { GrpcError, StatusCode } from '../protocol/grpc/index.ts';
import type { Init, LeaseKeepAliveResponse, RangeRequest, RangeResponse } from '../protocol/wire/index.ts';
import { supports } from '../protocol/wire/releases.ts';
import type { CallBounds, KeepAliveBounds, WatchOptions, WatchSpec, WatchUpdate } from './api.ts';
import type { Callable, Fail } from './callable.ts';
import type { Caller } from './caller.ts';
import { etcd3Streams } from './etcd3-clients.ts';
import { keepAlive } from './lease/lease-keepalive.ts';
import type { KeepAliveStream } from './lease/lease-renewal.ts';
import type { Node } from './endpoints/node.ts';
import { within } from './pause.ts';
import { hasReason } from './reasons.ts';
import { isMisconfigured, NEEDS_LEADER } from './retry.ts';
import { LeaseStream, StreamPool, skippingLargeResponses, WatchStream } from './shared-streams/index.ts';
import { type StreamKind, StreamRetryPolicy } from './stream-retry-policy.ts';
import type { StreamSource } from './stream-source.ts';
import { Watcher, type WatchStream as SingleWatchStream } from './watch/index.ts';

/**
 * Limits how many watches of a client are being created at once. Without a limit, the probe that checks a slow
 * connection would queue behind thousands of create requests and time out. The client would then reconnect and recreate
 * all watches, over and over.
 */
const MAX_PENDING_WATCHES = 100;

const VERSION_TIMEOUT_MS = 5000;
/** How often to check again whether a member has been upgraded to a version that sends progress responses in order. */
const VERSION_INTERVAL_MS = 30_000;
/** While etcd answers slowly, a lease has renewals under way on several streams, and each of them may save it. */
const MAX_OLD_LEASE_STREAMS = 32;

export interface StreamSettings {
  /**
   * Whether all watches share one gRPC stream, and all lease renewals share another. CLI commands turn this off,
   * because they have few watches, and a separate stream handles a slow reader better. Flow control then slows the
   * server down, whereas a shared stream has to cancel the watch and resume it later.
   */
  readonly shareStreams?: boolean;
  /** Called for each response that confirms the renewal of a lease. */
  readonly onRenewal?: (lease: bigint) => void;
  /** Receives each warning. The text is one sentence without a newline. */
  readonly warn?: (text: string) => void;
}

interface Opener<Stream> {
  open(bounds: CallBounds): Promise<Stream>;
  retire?(stream: Stream): void;
}

export class LastingStreams {
  readonly #caller: Caller;
  readonly #fail: Fail;
  readonly #settings: StreamSettings;
  readonly #watches: Opener<SingleWatchStream>;
  readonly #leases: Opener<KeepAliveStream>;
  readonly #creations = new Semaphore(MAX_PENDING_WATCHES);
  readonly #watchers = new Set<Watcher>();
  #nextVersionRequest = Deadline.after(0);

  constructor(caller: Caller, callable: Callable, fail: Fail, settings: StreamSettings) {
    this.#caller = caller;
    this.#fail = fail;
    this.#settings = settings;
    if (settings.shareStreams) {
      this.#watches = sharedWatches(caller, callable, (memberId) => this.#isProgressOrdered(memberId));
      this.#leases = sharedLeases(caller, callable);
    } else {
      this.#watches = { open: (options) => openWatch(callable, options) };
      this.#leases = { open: (bounds) => openLease(callable, bounds) };
    }
  }

  async *keepAlive(id: bigint, bounds: KeepAliveBounds): AsyncIterable<LeaseKeepAliveResponse> {
    for await (const response of keepAlive(id, this.#source(this.#leases, 'renewal'), bounds)) {
      this.#settings.onRenewal?.(id);
      yield response;
    }
  }

  async *watch(spec: WatchSpec, options: WatchOptions): AsyncGenerator<WatchUpdate, undefined, undefined> {
    const source = {
      ...this.#source(this.#watches, 'watch'),
      read: (request: Init<RangeRequest>) => this.#read(request, options),
      keepsDeletions: (memberId: bigint) => this.#keepsDeletions(memberId),
      isProgressOrdered: (memberId: bigint) => this.#isProgressOrdered(memberId),
      hasUser: this.#caller.hasUser,
      creations: this.#creations,
    };
    const watcher = new Watcher(spec, source, options);
    this.#watchers.add(watcher);
    const updates = watcher.updates();
    try {
      if (options.firstUpdateBy !== undefined) {
        const first = await this.#byDeadline(updates.next(), options.firstUpdateBy);
        if (!first.done) yield first.value;
      }
      for await (const update of updates) {
        // The caller closed the client, so the watch ends without a cancellation update.
        if (this.#caller.isClosed) return;
        yield update;
      }
    } finally {
      this.#watchers.delete(watcher);
      // Not awaited, because after a timeout the generator keeps waiting for the server until the caller's signal
      // fires.
      updates.return(undefined).catch(() => undefined);
    }
  }

  requestProgress(): void {
    for (const watcher of this.#watchers) watcher.requestProgress();
  }

  async #byDeadline<Result>(pending: Promise<Result>, deadline: Deadline): Promise<Result> {
    try {
      return await within(pending, { deadline });
    } catch (error) {
      throw await this.#fail(error, { deadline });
    }
  }

  async #read(request: Init<RangeRequest>, bounds: CallBounds): Promise<RangeResponse> {
    const { kv } = await import('../protocol/wire/services/kv.ts');
    return this.#caller.unary(kv.range, request, bounds);
  }

  async #keepsDeletions(memberId: bigint): Promise<boolean> {
    const support = await this.#memberSupport(memberId, 'deletionsAtCompaction');
    return support === 'yes';
  }

  async #isProgressOrdered(memberId: bigint): Promise<boolean> {
    if (!this.#nextVersionRequest.hasPassed) return false;
    const support = await this.#memberSupport(memberId, 'orderedProgress');
    if (support === 'no') this.#nextVersionRequest = Deadline.after(VERSION_INTERVAL_MS);
    return support === 'yes';
  }

  async #memberSupport(
    memberId: bigint,
    feature: 'orderedProgress' | 'deletionsAtCompaction',
  ): Promise<'yes' | 'no' | 'unknown'> {
    try {
      const { maintenance } = await import('../protocol/wire/services/maintenance.ts');
      const bounds = { deadline: Deadline.after(VERSION_TIMEOUT_MS) };
      const { header, version } = await this.#caller.unary(maintenance.status, {}, bounds);
      if (!supports(version, feature)) return 'no';
      // Trust the version only if the response has the expected member ID. Behind a load balancer, another member may
      // have answered.
      return header?.member_id === memberId ? 'yes' : 'unknown';
    } catch (error) {
      // The version is unknown, because the Status call failed. But only recent etcd releases deny Status to users
      // other than root, and all of those releases have both features.
      const isDenied = error instanceof GrpcError && hasReason(error.details, 'permission-denied');
      return isDenied ? 'yes' : 'unknown';
    }
  }

  #source<Stream extends object>(opener: Opener<Stream>, kind: StreamKind): StreamSource<Stream> {
    const caller = this.#caller;
    const recovery = new StreamRetryPolicy(caller, kind);
    const nodes = new WeakMap<Stream, Node>();
    const nodeOf = (stream: Stream): Node => nodes.get(stream) ?? caller.currentNode;
    const open = async (bounds: CallBounds): Promise<Stream> => {
      for (;;) {
        try {
          const stream = await opener.open(bounds);
          nodes.set(stream, caller.currentNode);
          recovery.opened(caller.token);
          return stream;
        } catch (error) {
          // Opening a stream may need a sign-in, which can fail like the stream itself.
          if (!(error instanceof GrpcError) || isMisconfigured(error)) throw error;
          await recovery.after(error, bounds);
        }
      }
    };
    const unanswered = (stream: Stream): void => {
      opener.retire?.(stream);
      caller.failed(nodeOf(stream), new GrpcError(StatusCode.DeadlineExceeded, 'context deadline exceeded'));
    };
    return {
      open,
      expectResponse: (withinMs, stream) => caller.expectResponse(nodeOf(stream), withinMs),
      unanswered,
      recovery,
      fail: this.#fail,
    };
  }
}

async function openWatch(callable: Callable, options: WatchOptions): Promise<SingleWatchStream> {
  if (!options.packsEvents) return etcd3Streams.watch(callable.forStream(options, NEEDS_LEADER));
  const { packedWatch } = await import('../protocol/wire/packed-watch.ts');
  return etcd3Streams.watch(callable.forStream(options, NEEDS_LEADER, packedWatch));
}

function openLease(callable: Callable, bounds: CallBounds): Promise<KeepAliveStream> {
  return etcd3Streams.keepAlive(callable.forStream({ ...bounds, keepsConnection: true }, NEEDS_LEADER));
}

function sharedWatches(
  caller: Caller,
  callable: Callable,
  isProgressOrdered: (memberId: bigint) => Promise<boolean>,
): Opener<SingleWatchStream> {
  const open = (signal: AbortSignal) =>
    etcd3Streams.watch(callable.forStream({ signal }, NEEDS_LEADER, skippingLargeResponses()));
  return new StreamPool(caller, () => new WatchStream(open, isProgressOrdered));
}

function sharedLeases(caller: Caller, callable: Callable): Opener<KeepAliveStream> {
  const open = (signal: AbortSignal) => openLease(callable, { signal });
  return new StreamPool(caller, () => new LeaseStream(open), MAX_OLD_LEASE_STREAMS);
}
