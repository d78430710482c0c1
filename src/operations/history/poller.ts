import type { KeyRange } from '../../base/index.ts';
import type { CallBounds, Client, WatchUpdate } from '../../client/index.ts';
import { keyAfter } from '../../client/pages.ts';
import { reachesGrpcProxy, sleep } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Store } from './store.ts';

/** etcd sends a watch that is behind its next events every 100 ms. */
const POLL_MS = 120;
/** After this many progress requests without an answer, they count as dropped. */
const MAX_UNANSWERED = 8;

/** Repeats the progress request, which etcd ignores while a watch is behind. Fails if the cluster stops answering. */
export class Poller {
  /** The polls since the last response of the watch. */
  quietPolls = 0;
  /** Whether the watch's member may answer before it has sent all events. Polls then wait while it scans. */
  answersEarly = false;
  readonly #store: Store;
  readonly #client: Client;
  readonly #range: KeyRange;
  /** A second watch is never behind, so it shows whether the requests are answered at all. */
  #control: 'none' | 'creating' | 'created' | 'answered' = 'none';
  #unanswered = 0;
  #isProxy: Promise<boolean> | undefined;

  constructor(store: Store, client: Client, range: KeyRange) {
    this.#store = store;
    this.#client = client;
    this.#range = range;
  }

  get quietMs(): number {
    return this.quietPolls * POLL_MS;
  }

  /** Whether progress requests are dropped, and the watch has been quiet for a while. */
  get isIgnored(): boolean {
    return this.#control === 'created' && Math.min(this.#unanswered, this.quietPolls) >= MAX_UNANSWERED;
  }

  /** Polls until the signal fires or `isOverdue` is true. */
  async run(signal: AbortSignal, isOverdue: () => boolean): Promise<void> {
    for (await sleep(POLL_MS, signal); !signal.aborted && !isOverdue(); await sleep(POLL_MS, signal)) {
      if (this.#control === 'none' && this.quietPolls > 0) void this.#watchControl(signal);
      // The read fails after a restore.
      const reading = this.#store.range({ key: this.#range.key, count_only: true });
      this.#isProxy ??= reachesGrpcProxy(this.#client, { ...this.#store.bounds(), signal });
      const [isProxy] = await Promise.all([this.#isProxy, reading, this.answersEarly && this.#waitForScan(signal)]);
      if (signal.aborted) return;
      this.quietPolls++;
      if (this.#control === 'created') this.#unanswered++;
      // The gRPC proxy of etcd 3.3 panics on a progress request, and later ones drop it.
      if (!isProxy) this.#client.watch.requestProgress();
    }
  }

  /** A failure of this watch is one of the first watch too, which reports it. */
  async #watchControl(signal: AbortSignal): Promise<void> {
    this.#control = 'creating';
    for await (const { created, isProgressNotify } of this.#watchPresent({ signal })) {
      if (created) this.#control = 'created';
      if (isProgressNotify) this.#control = 'answered';
    }
  }

  /** etcd creates no watch while it scans the history for others, so a slow scan does not count as quiet time. */
  async #waitForScan(signal: AbortSignal): Promise<void> {
    for await (const { canceled, created, error, cancelReason } of this.#watchPresent({
      ...this.#store.bounds(),
      signal,
    })) {
      if (canceled) throw error ?? new OperationError('canceled', cancelReason);
      if (created) return;
    }
  }

  #watchPresent(bounds: CallBounds): AsyncIterable<WatchUpdate> {
    const { key, range_end: end } = this.#range;
    // Not the range of the history, or etcd's gRPC proxy would merge the two watches.
    const spec = end.length === 0 ? { key, rangeEnd: keyAfter(key) } : { key };
    return this.#client.watch.watch(spec, { ...bounds, yieldCreated: true });
  }
}
