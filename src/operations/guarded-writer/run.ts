/** Writes changes in transactions that fit the server's limits, and records what became of each transaction. */
import type { List } from '../../base/collections/list.ts';
import { OperationError } from '../../base/operation-error.ts';
import { ClientError } from '../../client/index.ts';
import { mayHaveBeenApplied } from '../../client/outcome.ts';
import type { DeleteRangeResponse, Init, TxnRequest } from '../../protocol/wire/index.ts';
import { encodeAhead } from '../../protocol/wire/services/kv.ts';
import { requestFailure } from '../cluster/index.ts';
import { forEachParallel } from '../keys/index.ts';
import { sendInBatches } from './batches.ts';
import { type GuardedChange, guardsOf, sizeOf, spanOf, txnOf } from './change.ts';
import { findWrite } from './lost-response.ts';
import { isNoSpace, totalCost } from './space.ts';
import { ConflictError, conflictIn, type WriteStore } from './store.ts';
import { requireNoneOverwritten, requireUnmodified } from './uncompared.ts';

export interface Outcome {
  /** The revision of each write that was applied, in ascending order. Empty if the cluster was restored meanwhile. */
  readonly revisions: readonly bigint[];
  /** A revision from before the first write. Undefined if the cluster was restored meanwhile. */
  readonly before: bigint | undefined;
  /** Whether a write counts as applied only because the history shows it. Another client may have made that change. */
  readonly hasLostAnswer: boolean;
  /** Why the run ended early. The `uncertain` changes may have been applied already, or may be applied later. */
  readonly stop?: { readonly error: unknown; readonly uncertain: readonly GuardedChange[] };
}

/** Is called after a batch has failed. Returns the changes with which the run continues, or throws to stop it. */
export type Recover<Change extends GuardedChange> = (
  /** `unwritten` begins with the failed batch. */
  failure: { readonly error: unknown; readonly batch: readonly Change[]; readonly unwritten: List<Change> },
  run: Pick<Run<Change>, 'store' | 'write'>,
) => Promise<List<Change>>;

interface Applied {
  readonly revision: bigint;
  /** The answer to the first operation, if that was a deletion and its answer has arrived. */
  readonly deletion?: DeleteRangeResponse | undefined;
}

export interface RunControl {
  /** Ends the run between two transactions, so that the revision of each transaction is known. */
  readonly signal?: AbortSignal;
  /** Is called once, before the first write that has only a part of the changes, with a revision from before that write. */
  readonly onSeveral?: (before: bigint) => void;
}

interface RunOptions<Change extends GuardedChange> extends RunControl {
  /** The bytes that are left under the quota. If this is set, a few thousand changes are first tried as one transaction. */
  readonly roomBytes?: number;
  /** The number of changes in a transaction. It defaults to etcd's default limit. */
  readonly maxItems?: number;
  /** Fail if etcd accepts no transaction for a change, instead of writing it as `uncompared.ts` describes. */
  readonly isAlwaysCompared?: boolean;
  /** Whether deletions that are sent one by one may overtake each other. */
  readonly isUnordered?: boolean;
  readonly onWritten?: (batch: readonly Change[], applied: Applied) => void;
  /** By default, the first failure stops the run. */
  readonly recover?: Recover<Change>;
}

/** A server may accept more than the default limits. */
const SINGLE_TXN = { maxItems: 8192, maxBytes: 16_000_000 };
const DELETIONS_IN_FLIGHT = 16;

const newLeaseTtl = ({ ttl, lease }: GuardedChange): bigint | undefined => (lease === undefined ? ttl : undefined);

/**
 * Writes changes in their order. A transaction is applied only if none of its keys was modified meanwhile. A failure is
 * part of the outcome, because the changes before it stay applied and have to be reported.
 */
export async function writeChanges<Change extends GuardedChange>(
  store: WriteStore,
  changes: List<Change>,
  options: RunOptions<Change> = {},
): Promise<Outcome> {
  const run = new Run(store, options);
  const stop = await run
    .write(changes, options.recover)
    .catch((error: unknown) => ({ error, uncertain: run.uncertain }));
  const isRestored = stop?.error instanceof OperationError && stop.error.reason === 'history-changed';
  const revisions = isRestored ? [] : run.revisions.toSorted((a, b) => Number(a - b));
  return {
    revisions,
    before: isRestored ? undefined : store.revision,
    hasLostAnswer: run.hasLostAnswer,
    ...(stop && { stop }),
  };
}

class Run<Change extends GuardedChange> {
  readonly revisions: bigint[] = [];
  readonly uncertain: GuardedChange[] = [];
  hasLostAnswer = false;
  /** Its revision is the latest revision that the run knows of. */
  store: WriteStore;
  readonly #options: RunOptions<Change>;
  #hasAnnounced = false;
  readonly #prepared = new WeakMap<readonly Change[], Init<TxnRequest>>();
  /** The leases for the next transaction, by their TTL. */
  readonly #leases = new Map<bigint, bigint>();

  constructor(store: WriteStore, options: RunOptions<Change>) {
    this.store = store;
    this.#options = options;
  }

  async write(changes: List<Change>, recover?: Recover<Change>): Promise<undefined> {
    for (let pending = changes; pending.length > 0;) {
      let done = 0;
      let batch: readonly Change[] = [];
      const step = async (next: readonly Change[], send: (leased: readonly Change[]) => Promise<void>) => {
        this.#options.signal?.throwIfAborted();
        if (next.length < pending.length) this.#announce();
        batch = next;
        await send(this.#prepared.has(next) ? next : await this.#withLeases(next));
        done += next.length;
      };
      const sendAlone = (change: Change) => step([change], (leased) => this.#sendUncompared(leased));
      try {
        await sendInBatches(pending, {
          ...this.#limitsFor(pending),
          sizeOf,
          prepare: (next) => this.#prepare(next),
          send: (next) => step(next, (leased) => this.#send(leased)),
          ...(!this.#options.isAlwaysCompared && { sendAlone }),
        });
        return;
      } catch (error) {
        if (recover === undefined || this.uncertain.length > 0) throw error;
        pending = await recover({ error, batch, unwritten: pending.slice(done) }, this);
      }
    }
  }

  #announce(): void {
    if (!this.#hasAnnounced) this.#options.onSeveral?.(this.store.revision);
    this.#hasAnnounced = true;
  }

  #limitsFor(changes: List<Change>): Partial<typeof SINGLE_TXN> {
    const { maxItems, roomBytes = 0 } = this.#options;
    const isSmall = this.revisions.length === 0 && changes.length <= SINGLE_TXN.maxItems;
    return isSmall && totalCost(changes) < roomBytes ? SINGLE_TXN : { ...(maxItems && { maxItems }) };
  }

  #prepare(batch: readonly Change[]): void {
    if (batch.some((change) => newLeaseTtl(change) !== undefined)) return;
    const request = txnOf(batch);
    encodeAhead(request);
    this.#prepared.set(batch, request);
  }

  /** Each lease is granted just before its transaction, so that it does not expire before it is used. */
  async #withLeases(batch: readonly Change[]): Promise<Change[]> {
    const { client, bounds } = this.store;
    for (const TTL of batch.map(newLeaseTtl))
      if (TTL !== undefined && !this.#leases.has(TTL))
        this.#leases.set(TTL, (await client.lease.leaseGrant({ TTL }, bounds())).ID);
    return batch.map((change) => ({ ...change, lease: change.lease ?? this.#leases.get(change.ttl ?? 0n) }));
  }

  async #send(batch: readonly Change[]): Promise<void> {
    try {
      const applied = await this.#settled(batch, async ({ client, bounds }) => {
        const { succeeded, header, responses } = await client.kv.txn(
          this.#prepared.get(batch) ?? txnOf(batch),
          bounds(),
        );
        return { succeeded, revision: header?.revision ?? 0n, deletion: responses[0]?.response_delete_range };
      });
      if (applied === undefined) throw await conflictIn(this.store, guardsOf(batch));
      this.#record(batch, applied);
    } catch (error) {
      const { isAlwaysCompared, isUnordered } = this.#options;
      if (!isNoSpace(error) || isAlwaysCompared || this.uncertain.length > 0 || totalCost(batch) > 0) throw error;
      // A full etcd 3.3 refuses every transaction, but accepts a plain deletion. No other client can put a key meanwhile.
      const requests = spanOf(batch) ? [batch] : batch.map((change) => [change]);
      if (requests.length > 1) this.#announce();
      await forEachParallel(requests, isUnordered ? DELETIONS_IN_FLIGHT : 1, (each) => this.#sendUncompared(each));
    }
  }

  /** @param batch one change, or adjacent spans */
  async #sendUncompared(batch: readonly Change[]): Promise<void> {
    const [change] = batch;
    if (change === undefined) return;
    const { key, value, lease = 0n, span } = change;
    await requireUnmodified(this.store, batch);
    this.#options.signal?.throwIfAborted();
    const applied = await this.#settled(batch, async ({ client: { kv }, bounds }) => {
      const deletion = value ? undefined : await kv.deleteRange(spanOf(batch) ?? { key }, bounds());
      const answer = value ? await kv.put({ key, value, lease }, bounds()) : deletion;
      return {
        succeeded: span !== undefined || deletion?.deleted !== 0n,
        revision: answer?.header?.revision ?? 0n,
        deletion,
      };
    });
    if (applied === undefined) throw new ConflictError([key]);
    try {
      if (!span) await requireNoneOverwritten(this.store, change, applied.revision);
    } catch (error) {
      // If only the read has failed, the write stays applied, and the undo has to include it.
      if (error instanceof ClientError) this.#record(batch, applied);
      throw error;
    }
    this.#record(batch, applied);
  }

  /** Sends a write, and looks for it in the history if its answer is lost. Returns undefined if it had a conflict. */
  async #settled(
    batch: readonly Change[],
    send: (store: WriteStore) => Promise<Applied & { readonly succeeded: boolean }>,
  ): Promise<Applied | undefined> {
    const since = this.store.revision;
    try {
      const answer = await send(this.store);
      if (answer.revision >= since) return answer.succeeded ? answer : undefined;
      this.uncertain.push(...batch);
      throw new OperationError('history-changed', `the revision went back from ${since} to ${answer.revision}`, {
        details: ['the cluster was restored or wiped, and may have lost keys that were already written'],
      });
    } catch (error) {
      if (!(error instanceof ClientError) || !mayHaveBeenApplied(error)) throw error;
      const revision = await this.#findWrite(batch, since).catch(() => 'unknown');
      if (typeof revision === 'bigint') {
        this.hasLostAnswer = true;
        return { revision };
      }
      // A request that has timed out may still be in a member's Raft log, and be applied later.
      if (revision !== undefined || !isNoSpace(error)) this.uncertain.push(...batch);
      throw error;
    }
  }

  /** If the member has failed, reads the history from another member. */
  async #findWrite(batch: readonly Change[], since: bigint): Promise<bigint | undefined> {
    const found = await findWrite(this.store, batch, since).catch(requestFailure);
    if (!(found instanceof ClientError)) return found;
    const client = await this.store.reconnect();
    this.store = { ...this.store, client };
    return findWrite(this.store, batch, since);
  }

  #record(batch: readonly Change[], applied: Applied): void {
    const { revision } = applied;
    this.revisions.push(revision);
    if (revision > this.store.revision) this.store = { ...this.store, revision };
    this.#leases.clear();
    this.#options.onWritten?.(batch, applied);
  }
}
