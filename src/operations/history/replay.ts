/**
 * Reads past events with a watch. A watch has no end, so this has to find out when it has caught up: from an event of
 * the last revision, or from the answer to a progress request.
 */
import { childController } from '../../base/index.ts';
import type { WatchUpdate } from '../../client/index.ts';
import type { Event, KeyValue } from '../../wire/index.ts';
import { sleep } from '../cluster/index.ts';
import { OperationError } from '../errors.ts';
import { revisionOf } from './collector.ts';
import type { KeyRange, Store } from './store.ts';

/** etcd sends a watch that is behind its next events every 100 ms. */
const POLL_MS = 120;
/** An early answer counts only after this many polls without an event. */
const QUIET_POLLS = 4;

/** These releases can answer a progress request before they have sent all events. All let any user read their version. */
export function answersEarly(version: string | undefined): boolean {
  const [, minor, patch] = version?.split(/[.-]/).map(Number) ?? [];
  if (minor === undefined || patch === undefined) return false;
  return minor < 4 || (minor === 4 && patch < 31) || (minor === 5 && patch < 13);
}

/**
 * Visits the events of a range from `startRevision` to the store's revision.
 * @returns the compacted revision if some of them are compacted
 */
export async function replay(
  store: Store,
  range: KeyRange,
  startRevision: bigint,
  signal: AbortSignal | undefined,
  visit: (type: Event['type'], kv: KeyValue) => void,
): Promise<bigint | undefined> {
  const stop = childController(signal);
  const stopped = stop.signal;
  const isEarly = answersEarly(store.version);
  const poller = new Poller(store, range, isEarly);
  poller.run(stopped).catch((error: unknown) => stop.abort(error));
  const spec = { key: range.key, rangeEnd: range.range_end, startRevision };
  try {
    for await (const update of store.client.watch.watch(spec, { signal: stopped, yieldCreated: true })) {
      if (update.compactRevision > 0n) return update.compactRevision;
      if (update.canceled) throw cancellation(update);
      for (const { type, kv } of update.events) if (kv && kv.mod_revision <= store.revision) visit(type, kv);
      if (update.events.some((event) => revisionOf(event) >= store.revision)) return undefined;
      if (!update.isProgressNotify) poller.quietPolls = 0;
      else if (!isEarly || poller.quietPolls >= QUIET_POLLS) return undefined;
    }
    throw stopped.reason;
  } finally {
    stop.abort();
  }
}

const cancellation = ({ error, cancelReason }: WatchUpdate): Error =>
  error ?? new OperationError('canceled', cancelReason);

/** Repeats the progress request, which etcd ignores while the watch is behind. Fails if the member stops answering. */
class Poller {
  quietPolls = 0;
  readonly #store: Store;
  readonly #key: Uint8Array;
  readonly #isEarly: boolean;

  constructor(store: Store, { key }: KeyRange, isEarly: boolean) {
    this.#store = store;
    this.#key = key;
    this.#isEarly = isEarly;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { client, bounds, revision } = this.#store;
    for (await sleep(POLL_MS, signal); !signal.aborted; await sleep(POLL_MS, signal)) {
      const { header } = await client.kv.range(
        { key: this.#key, count_only: true, serializable: true },
        { ...bounds(), signal },
      );
      if ((header?.revision ?? 0n) < revision)
        throw new OperationError('restored', 'the revision went back while the history was read');
      if (this.#isEarly) await this.#waitForScan(signal);
      this.quietPolls++;
      client.watch.requestProgress();
    }
  }

  /** etcd creates no watch while it scans the history for others, so a slow scan does not count as quiet time. */
  async #waitForScan(signal: AbortSignal): Promise<void> {
    const { client, bounds } = this.#store;
    for await (const update of client.watch.watch({ key: this.#key }, { ...bounds(), signal, yieldCreated: true })) {
      if (update.canceled) throw cancellation(update);
      if (update.created) return;
    }
  }
}
