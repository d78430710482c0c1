import { messageOf } from '../../base/index.ts';
import type { List } from '../../base/list.ts';
import { SpooledList } from '../../base/spooled-list.ts';
import { type CallBounds, ClientError, failedWith } from '../../client/index.ts';
import { StatusCode } from '../../protocol/grpc/index.ts';
import { requestFailure } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Store } from '../history/index.ts';
import {
  checkWritable,
  ConflictError,
  readKeys,
  writeGuarded,
  checkSpace,
  expiredLeases,
  isNoSpace,
  NoSpaceError,
  type Space,
  totalCost,
} from '../transfer/index.ts';
import { type Change, changePacking, isDone, isSame, joinByKey, nameOf, type Skipped } from './changes.ts';
import { withoutExpired } from './leases.ts';
import { findWrite } from './lost-response.ts';
import type { RollbackPlan } from './plan.ts';
import { protectVolumes } from './volumes.ts';

export interface RollbackResult {
  /**
   * The revision of each transaction. Empty if the cluster was restored meanwhile, which makes the revisions
   * meaningless.
   */
  readonly revisions: readonly bigint[];
  /**
   * The changes that were written. Their values are empty, because only the keys and the kinds of change are reported.
   */
  readonly written: List<Change>;
  /**
   * Like the plan's `skipped` and `permanent`, but for the keys whose conflict or expired lease was discovered only
   * while writing.
   */
  readonly skipped: readonly Skipped[];
  readonly permanent: readonly Uint8Array[];
  /** Keys that the plan did not include and that other clients changed meanwhile. They were left alone. */
  readonly concurrent: readonly Uint8Array[];
  /**
   * Why the run ended early. `uncertain` is a transaction that may have been applied already, or may be applied later.
   */
  readonly stop?: { readonly error: unknown; readonly uncertain: readonly Change[] };
}

interface ApplyOptions {
  /** Ends the run between two transactions, so that the revision of each is known. */
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((writtenKeys: number) => void) | undefined;
  /** See {@link Space}. */
  readonly roomBytes?: number;
}

/** A plan within these limits is first tried as one transaction, because a server may accept more than the defaults. */
const SINGLE_TXN = { maxItems: 8192, maxBytes: 16_000_000 };
/**
 * A transaction can fail with a conflict although its keys are unmodified when they are read afterwards. Such a
 * transaction is retried at most this many times.
 */
const MAX_VANISHED_CONFLICTS = 20;
const NO_VALUE = new Uint8Array(0);

/** Detects missing space or permissions without changing a key. @throws ClientError, NoSpaceError */
export async function checkRollback(
  deps: Parameters<typeof checkSpace>[0],
  { store, changes }: RollbackPlan,
): Promise<Space> {
  // Check the space first, because etcd raises NOSPACE even for a request that would write nothing.
  const space = await checkSpace(deps, store, changes);
  await checkWritable(store, changes).catch((error: unknown) => {
    throw isNoSpace(error) ? new NoSpaceError('the cluster has a NOSPACE alarm', { hasAlarm: true }) : error;
  });
  return space;
}

/** Writes a plan. A failure is part of the result, because what was written before it has to be reported. */
export async function applyRollback(plan: RollbackPlan, options: ApplyOptions = {}): Promise<RollbackResult> {
  const run = new Run(plan, options);
  const stop = await run.writeAll().then(
    () => undefined,
    (error: unknown) => ({ error, uncertain: run.uncertain }),
  );
  const { revisions, written, skipped, permanent } = run;
  const result = { revisions, written: written.items(), skipped, permanent, concurrent: [] };
  if (stop?.error instanceof OperationError && stop.error.reason === 'history-changed')
    return { ...result, revisions: [], stop };
  if (stop !== undefined) return { ...result, stop };
  const isOnlyWriter = run.revision - plan.store.revision === BigInt(revisions.length);
  if (isOnlyWriter || plan.options.target.kind === 'undo') return result;
  // Everything is written by now. If this read fails because of a compaction or a timeout, only the list of keys that
  // other clients changed is lost.
  return { ...result, concurrent: await concurrentKeys(plan, run.revision).catch(() => []) };
}

class Run {
  readonly revisions: bigint[] = [];
  readonly written: SpooledList<Change>;
  skipped: readonly Skipped[] = [];
  permanent: readonly Uint8Array[] = [];
  uncertain: readonly Change[] = [];
  readonly #plan: RollbackPlan;
  readonly #options: ApplyOptions;
  /** A copy of the plan's store whose requests are not cancelled by the abort signal. */
  #store: Store;
  #pending: List<Change>;
  #vanishedConflicts = 0;

  constructor(plan: RollbackPlan, options: ApplyOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#pending = plan.changes;
    this.written = new SpooledList(changePacking, plan.spool);
    const bounds = (): CallBounds => {
      const { signal: _, ...rest } = plan.store.bounds();
      return rest;
    };
    this.#store = { ...plan.store, bounds };
  }

  get revision(): bigint {
    return this.revisions.at(-1) ?? this.#store.revision;
  }

  async writeAll(): Promise<void> {
    while (this.#pending.length > 0) {
      const changes = this.#pending;
      let done = 0;
      let batch: readonly Change[] = [];
      const onSending = (count: number): void => {
        this.#options.signal?.throwIfAborted();
        batch = Array.from(changes.slice(done, done + count));
      };
      const onWritten = (count: number, revision: bigint): void => {
        done += count;
        this.#record(batch, revision);
      };
      try {
        return await writeGuarded(
          { ...this.#store, revision: this.revision, onSending, onWritten },
          changes,
          this.#limits(),
        );
      } catch (error) {
        this.#pending = changes.slice(done);
        await this.#recover(batch, error);
      }
    }
  }

  #limits(): Partial<typeof SINGLE_TXN> {
    const isSmall = this.revisions.length === 0 && this.#pending.length <= SINGLE_TXN.maxItems;
    return isSmall && totalCost(this.#pending) < (this.#options.roomBytes ?? Infinity) ? SINGLE_TXN : {};
  }

  #record(batch: readonly Change[], revision: bigint): void {
    this.revisions.push(revision);
    for (const change of batch)
      this.written.push({ ...change, value: change.value && NO_VALUE, currentValue: undefined });
    this.#options.onProgress?.(this.written.length);
  }

  /**
   * Removes the changes that made a transaction fail from the pending changes. Throws if the failure has another cause.
   */
  async #recover(batch: readonly Change[], error: unknown): Promise<void> {
    if (error instanceof ConflictError) return this.#passConflict(error);
    if (!(error instanceof ClientError)) throw error;
    if (failedWith(error, 'lease-not-found')) return this.#passExpired(error);
    if (error.code === StatusCode.PermissionDenied || error.code === StatusCode.InvalidArgument) throw error;
    const revision = await this.#findWrite(batch).catch(() => 'unknown');
    if (typeof revision !== 'bigint') {
      // The outcome of the batch is uncertain: a request that has timed out may still be in a member's Raft log, and be
      // applied later.
      if (revision !== undefined || !isNoSpace(error)) this.uncertain = batch;
      throw error;
    }
    this.#record(batch, revision);
    this.#pending = this.#pending.slice(batch.length);
  }

  /**
   * Finds the revision at which a batch was written. If the member has failed, reads the history from another member.
   */
  async #findWrite(batch: readonly Change[]): Promise<bigint | undefined> {
    const found = await findWrite(this.#store, batch, this.revision).catch(requestFailure);
    if (!(found instanceof ClientError)) return found;
    this.#store = { ...this.#store, client: await this.#store.reconnect() };
    return findWrite(this.#store, batch, this.revision);
  }

  async #passConflict(error: ConflictError): Promise<void> {
    const names = new Set(error.keys.map(nameOf));
    if (names.size === 0 && ++this.#vanishedConflicts > MAX_VANISHED_CONFLICTS) throw error;
    const modified = Array.from(this.#pending.filter(({ key }) => names.has(nameOf(key))));
    const found = await readKeys(this.#store, modified);
    // A key that already has the wanted state is not a conflict. For example, a key that is to be deleted may have
    // expired.
    const keys = modified.filter((change, at) => !isDone(change, found[at])).map(({ key }) => Buffer.from(key));
    const revisions = modified.flatMap((change, at) =>
      isDone(change, found[at]) ? [] : (found[at]?.mod_revision ?? []),
    );
    if (keys.length > 0 && !this.#plan.options.skipConflicts) throw new ConflictError(keys, revisions);
    this.skipped = this.skipped.concat(keys.map((key) => ({ key, reason: 'conflict' })));
    this.#pending = this.#pending.filter(({ key }) => !names.has(nameOf(key)));
    if (keys.length > 0) await this.#checkVolumes();
  }

  async #passExpired(error: ClientError): Promise<void> {
    const expired = await expiredLeases(this.#store, this.#pending);
    if (expired.size === 0) throw error;
    const { changes, skipped, permanent } = withoutExpired(
      this.#pending,
      expired,
      this.#plan.options.dropExpiredLeases,
    );
    this.#pending = changes;
    this.skipped = this.skipped.concat(skipped);
    this.permanent = this.permanent.concat(permanent);
  }

  /**
   * Checks the PersistentVolumes again, because a key that was skipped may be the claim of a volume that is still to be
   * written.
   */
  async #checkVolumes(): Promise<void> {
    const { client, bounds } = this.#store;
    const { options } = this.#plan;
    const { header } = await client.kv.range({ key: options.range.key, count_only: true }, bounds());
    const now = { ...this.#store, revision: header?.revision ?? this.revision };
    await protectVolumes(now, this.#pending, options).catch((error: unknown) => {
      if (!(error instanceof OperationError)) throw error;
      const message = messageOf(error).replace(': nothing was changed', ' without the skipped keys');
      throw new OperationError('unsafe-volumes', message, { details: error.details });
    });
  }
}

async function concurrentKeys({ store, options, changes }: RollbackPlan, revision: bigint): Promise<Uint8Array[]> {
  const { range } = options;
  const planned = changes.sortedByText(({ key }) => nameOf(key));
  const keys: Uint8Array[] = [];
  const states = [store.pagesAt(range, store.revision), store.pagesAt(range, revision)] as const;
  await joinByKey(states, planned, (key, before, after, change) => {
    if (!isSame(before, after) && change === undefined) keys.push(Buffer.from(key));
  });
  return keys;
}
