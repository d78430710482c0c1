import { assert } from '../../base/index.ts';
import { List } from '../../base/list.ts';
import { type CallBounds, type Client, ClientError, failedWith } from '../../client/index.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import { requestFailure } from '../cluster/index.ts';
import { hasTooManyBytes } from './batches.ts';
import { findWrite } from './lost-response.ts';
import { isNoSpace, totalCost } from './space.ts';
import { type GuardedChange, writeGuarded, type WriteLimits } from './write.ts';

export interface RunStore {
  readonly client: Client;
  readonly bounds: () => CallBounds;
  /** The revision at which the changes were planned. */
  readonly revision: bigint;
  /** Picks a member again, and returns its client. */
  readonly reconnect: () => Promise<Client>;
}

interface RunOptions<Change> {
  /** Ends the run between two transactions, so that the revision of each transaction is known. */
  readonly signal?: AbortSignal | undefined;
  /** The bytes that are left under the quota. */
  readonly roomBytes?: number | undefined;
  /** They apply if the changes are too many for a single transaction. */
  readonly limits?: WriteLimits;
  readonly onWritten?: (batch: readonly Change[]) => void;
}

/** Changes within these limits are first tried as one transaction, because a server may accept more than the defaults. */
const SINGLE_TXN = { maxItems: 8192, maxBytes: 16_000_000 };

export const listOf = <Item>(items: readonly Item[]): List<Item> =>
  new List((at) => {
    const item = items[at];
    assert(item !== undefined, 'the list has the item');
    return item;
  }, items.length);

/** Whether the request was rejected before it could change a key. */
const isRejection = (error: ClientError): boolean =>
  error.code === StatusCode.PermissionDenied ||
  error.code === StatusCode.InvalidArgument ||
  failedWith(error, 'lease-not-found') ||
  hasTooManyBytes(error);

/** Writes changes with `writeGuarded`, and records what became of each transaction, even if its answer is lost. */
export class GuardedRun<Change extends GuardedChange> {
  /** The revision of each transaction that was applied. */
  readonly revisions: bigint[] = [];
  /** After a failure, the changes that are not known to be written. They begin with `lastBatch`. */
  unwritten = listOf<Change>([]);
  /** The changes of the transaction that was sent last. */
  lastBatch: readonly Change[] = [];
  /** After a failure, a transaction that may have been applied already, or may be applied later. */
  uncertain: readonly Change[] = [];
  /** Whether a transaction counts as applied only because the history shows its changes. */
  hasLostAnswer = false;
  store: RunStore;
  readonly #options: RunOptions<Change>;

  constructor(store: RunStore, options: RunOptions<Change> = {}) {
    this.store = store;
    this.#options = options;
  }

  /** The latest revision that the run knows of. */
  get revision(): bigint {
    return this.revisions.at(-1) ?? this.store.revision;
  }

  /**
   * Writes changes in their order. After a failure, the caller may call it again with other changes.
   * @throws ConflictError, ClientError, OperationError `history-changed`; the signal's reason
   */
  async write(changes: List<Change>): Promise<void> {
    for (let pending = changes; pending.length > 0; pending = this.unwritten.slice(this.lastBatch.length)) {
      let done = 0;
      const onSending = (count: number): void => {
        this.#options.signal?.throwIfAborted();
        this.lastBatch = Array.from(pending.slice(done, done + count));
      };
      const onWritten = (count: number, revision: bigint): void => {
        done += count;
        this.#record(revision);
      };
      try {
        const dependencies = { ...this.store, revision: this.revision, onSending, onWritten };
        return await writeGuarded(dependencies, pending, this.#limitsFor(pending));
      } catch (error) {
        this.unwritten = pending.slice(done);
        await this.#recordLostAnswer(error);
      }
    }
  }

  #limitsFor(changes: List<Change>): WriteLimits {
    const { limits, roomBytes = Infinity } = this.#options;
    const isSmall = this.revisions.length === 0 && changes.length <= SINGLE_TXN.maxItems;
    return { ...limits, ...(isSmall && totalCost(changes) < roomBytes && SINGLE_TXN) };
  }

  #record(revision: bigint): void {
    this.revisions.push(revision);
    this.#options.onWritten?.(this.lastBatch);
  }

  /** Records the last transaction if it was applied in spite of the error. Otherwise throws the error. */
  async #recordLostAnswer(failure: unknown): Promise<void> {
    if (!(failure instanceof ClientError) || isRejection(failure)) throw failure;
    const revision = await this.#findWrite().catch(() => 'unknown');
    if (typeof revision !== 'bigint') {
      // The outcome of the batch is uncertain: a request that has timed out may still be in a member's Raft log, and be
      // applied later.
      if (revision !== undefined || !isNoSpace(failure)) this.uncertain = this.lastBatch;
      throw failure;
    }
    this.hasLostAnswer = true;
    this.#record(revision);
  }

  /** If the member has failed, reads the history from another member. */
  async #findWrite(): Promise<bigint | undefined> {
    const found = await findWrite(this.store, this.lastBatch, this.revision).catch(requestFailure);
    if (!(found instanceof ClientError)) return found;
    this.store = { ...this.store, client: await this.store.reconnect() };
    return findWrite(this.store, this.lastBatch, this.revision);
  }
}
