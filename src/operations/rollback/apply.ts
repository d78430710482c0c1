import type { List } from '../../base/list.ts';
import { SpooledList } from '../../base/spooled-list.ts';
import { type CallBounds, failedWith } from '../../client/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import type { Store } from '../history/index.ts';
import {
  checkWritable,
  ConflictError,
  readKeys,
  GuardedRun,
  checkSpace,
  expiredLeases,
  isNoSpace,
  NoSpaceError,
  type Space,
} from '../transfer/index.ts';
import { type Change, changePacking, isDone, isSame, joinByKey, nameOf, type Skipped } from './changes.ts';
import { withoutExpired } from './leases.ts';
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
    (error: unknown) => ({ error, uncertain: run.writer.uncertain }),
  );
  const { written, skipped, permanent } = run;
  const { revisions, revision } = run.writer;
  const result = { revisions, written: written.items(), skipped, permanent, concurrent: [] };
  if (stop?.error instanceof OperationError && stop.error.reason === 'history-changed')
    return { ...result, revisions: [], stop };
  if (stop !== undefined) return { ...result, stop };
  const isOnlyWriter = revision - plan.store.revision === BigInt(revisions.length);
  if (isOnlyWriter || plan.options.target.kind === 'undo') return result;
  // Everything is written by now. If this read fails because of a compaction or a timeout, only the list of keys that
  // other clients changed is lost.
  return { ...result, concurrent: await concurrentKeys(plan, revision).catch(() => []) };
}

class Run {
  readonly writer: GuardedRun<Change>;
  readonly written: SpooledList<Change>;
  skipped: readonly Skipped[] = [];
  permanent: readonly Uint8Array[] = [];
  readonly #plan: RollbackPlan;
  #pending: List<Change>;
  #vanishedConflicts = 0;

  constructor(plan: RollbackPlan, { signal, roomBytes, onProgress }: ApplyOptions) {
    this.#plan = plan;
    this.#pending = plan.changes;
    this.written = new SpooledList(changePacking, plan.spool);
    // The abort signal must not cancel a request, because the revision of each transaction has to be known.
    const bounds = (): CallBounds => {
      const { signal: _, ...rest } = plan.store.bounds();
      return rest;
    };
    const onWritten = (batch: readonly Change[]): void => {
      for (const change of batch)
        this.written.push({ ...change, value: change.value && NO_VALUE, currentValue: undefined });
      onProgress?.(this.written.length);
    };
    this.writer = new GuardedRun({ ...plan.store, bounds }, { signal, roomBytes, onWritten });
  }

  get #store(): Store {
    return { ...this.#plan.store, ...this.writer.store };
  }

  /** After a failed transaction, removes the changes that made it fail from the pending changes, and continues. */
  async writeAll(): Promise<void> {
    while (this.#pending.length > 0) {
      try {
        return await this.writer.write(this.#pending);
      } catch (error) {
        this.#pending = this.writer.unwritten;
        if (error instanceof ConflictError) await this.#passConflict(error);
        else if (failedWith(error, 'lease-not-found')) await this.#passExpired(error);
        else throw error;
      }
    }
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

  async #passExpired(error: unknown): Promise<void> {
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
    const now = { ...this.#store, revision: header?.revision ?? this.writer.revision };
    await protectVolumes(now, this.#pending, options).catch((error: unknown) => {
      if (!(error instanceof OperationError) || error.reason !== 'unsafe-volumes') throw error;
      const message = 'Kubernetes could delete the data of volumes without the skipped keys';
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
