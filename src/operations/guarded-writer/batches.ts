import { nextTurn } from '../../base/index.ts';
import { failedWith, TOO_MANY_BYTES } from '../../client/index.ts';

/** etcd's default for `--max-txn-ops`. */
export const MAX_TXN_OPS = 128;
/** Below etcd's default for `--max-request-bytes`, which is 1.5 MiB. */
export const MAX_TXN_BYTES = 1_000_000;

interface Batching<Item> {
  /** The approximate bytes of an item in a request. */
  readonly sizeOf: (item: Item) => number;
  /**
   * Does the work for a batch that needs no server, while the previous batch is in flight. The batch may then be split,
   * or never be sent. Only one batch is in flight at a time.
   */
  readonly prepare?: (batch: readonly Item[]) => void;
  readonly send: (batch: readonly Item[]) => Promise<void>;
  /** Sends an item that is too large for a transaction, even as its only operation. */
  readonly sendAlone?: (item: Item) => Promise<void>;
  /** The initial limits of a batch. */
  readonly maxItems?: number;
  readonly maxBytes?: number;
}

interface Batch<Item> {
  readonly batch: readonly Item[];
  readonly bytes: number;
}

const hasTooManyOps = (error: unknown): boolean => failedWith(error, 'too-many-operations');

export const hasTooManyBytes = (error: unknown): boolean => failedWith(error, ...TOO_MANY_BYTES);

/**
 * Sends items in order, in batches. A server does not report its limits, but it rejects a request that exceeds them
 * without applying it. The exceeded limit is then halved, for this batch and all later batches.
 */
export async function sendInBatches<Item>(
  items: Iterable<Item>,
  { sizeOf, prepare, send, sendAlone, maxItems = MAX_TXN_OPS, maxBytes = MAX_TXN_BYTES }: Batching<Item>,
): Promise<void> {
  const limits = { items: maxItems, bytes: maxBytes };
  const sendOrSplit = async (batch: readonly Item[], bytes: number): Promise<void> => {
    const [first] = batch;
    if (first === undefined) return;
    try {
      await send(batch);
    } catch (error) {
      if (batch.length === 1) {
        if (sendAlone === undefined || !hasTooManyBytes(error)) throw error;
        return sendAlone(first);
      }
      if (hasTooManyOps(error)) limits.items = Math.ceil(batch.length / 2);
      else if (hasTooManyBytes(error)) limits.bytes = bytes / 2;
      else throw error;
      await sendAll(batch);
    }
  };
  const exceedsLimits = (count: number, bytes: number): boolean => count > limits.items || bytes > limits.bytes;
  /** Takes each batch only when it is needed, so that it fits the limits that are known by then. */
  function* batchesOf(all: Iterable<Item>): Generator<Batch<Item>, undefined> {
    let batch: Item[] = [];
    let bytes = 0;
    for (const item of all) {
      const size = sizeOf(item);
      if (batch.length > 0 && exceedsLimits(batch.length + 1, bytes + size)) {
        yield { batch, bytes };
        batch = [];
        bytes = 0;
      }
      batch.push(item);
      bytes += size;
    }
    if (batch.length > 0) yield { batch, bytes };
  }
  const sendAll = async (all: Iterable<Item>): Promise<void> => {
    for (const { batch, bytes } of batchesOf(all)) await sendOrSplit(batch, bytes);
  };
  if (prepare === undefined) return sendAll(items);
  let inFlight = Promise.resolve();
  try {
    for (const { batch, bytes } of batchesOf(items)) {
      prepare(batch);
      await inFlight;
      // The previous batch may have lowered the limits since this batch was taken.
      inFlight = exceedsLimits(batch.length, bytes) ? sendAll(batch) : sendOrSplit(batch, bytes);
      // Let the request reach the socket before the next batch keeps this thread busy.
      await Promise.race([inFlight, nextTurn()]);
    }
  } finally {
    // Even if the next batch cannot be read, the caller must learn what became of the batch in flight.
    await inFlight;
  }
}
