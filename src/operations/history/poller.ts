import { type KeyRange, sleep } from '../../base/index.ts';
import type { CallBounds, Client, WatchUpdate } from '../../client/index.ts';
import { keyAfter } from '../../client/pages/pages.ts';
import { reachesGrpcProxy } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Store } from './store.ts';

/** etcd sends the next batch of events to a watch that is catching up every 100 ms. */
const POLL_MS = 120;
/** After this many unanswered progress requests, the server is assumed to drop them. */
const MAX_UNANSWERED = 8;

/** Repeats the progress request, which etcd ignores while a watch is behind. Fails if the cluster stops answering. */
export class Poller {
  /** The number of polls since the last response of the watch. */
  quietPolls = 0;
  /**
   * Whether the member may answer a progress request before it has sent all events. If so, polling pauses while the
   * member scans its history.
   */
  answersEarly = false;
  readonly #store: Store;
  readonly #client: Client;
  readonly #range: KeyRange;
  /**
   * The state of a control watch. This second watch has no past events to catch up on, so it shows whether the server
   * answers progress requests at all.
   */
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

  /** Whether the server seems to drop progress requests, and the watch has sent nothing for a while. */
  get isIgnored(): boolean {
    return this.#control === 'created' && Math.min(this.#unanswered, this.quietPolls) >= MAX_UNANSWERED;
  }

  /** Polls until the signal fires or `isOverdue` is true. */
  async run(signal: AbortSignal, isOverdue: () => boolean): Promise<void> {
    for (await sleep(POLL_MS, signal); !signal.aborted && !isOverdue(); await sleep(POLL_MS, signal)) {
      if (this.#control === 'none' && this.quietPolls > 0) void this.#watchControl(signal);
      // This read fails if the cluster was restored, which ends the polling.
      const reading = this.#store.range({ key: this.#range.key, count_only: true });
      this.#isProxy ??= reachesGrpcProxy(this.#client, { ...this.#store.bounds(), signal });
      const [isProxy] = await Promise.all([this.#isProxy, reading, this.answersEarly && this.#waitForScan(signal)]);
      if (signal.aborted) return;
      this.quietPolls++;
      if (this.#control === 'created') this.#unanswered++;
      // The gRPC proxy of etcd 3.3 panics on a progress request, and later releases of the proxy drop the request.
      if (!isProxy) this.#client.watch.requestProgress();
    }
  }

  /**
   * Runs the control watch, which tests whether progress requests are answered. Its failures are ignored, because the
   * main watch then fails too and reports the error.
   */
  async #watchControl(signal: AbortSignal): Promise<void> {
    this.#control = 'creating';
    for await (const { created, isProgressNotify } of this.#watchPresent({ signal })) {
      if (created) this.#control = 'created';
      if (isProgressNotify) this.#control = 'answered';
    }
  }

  /**
   * Waits until etcd has scanned the history, so that a slow scan is not mistaken for the end of the events. It does so
   * by creating a new watch, which etcd delays during the scan.
   */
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
    // Watch a different range than the main watch, or etcd's gRPC proxy would merge the two watches.
    const spec = end.length === 0 ? { key, rangeEnd: keyAfter(key) } : { key };
    return this.#client.watch.watch(spec, { ...bounds, yieldCreated: true });
  }
}
