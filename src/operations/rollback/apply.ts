import { latin1, NO_BYTES } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { SpooledList } from '../../base/files/spooled-list.ts';
import { type CallBounds, failedWith } from '../../client/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { expiredLeases } from '../export-import/index.ts';
import {
  ConflictError,
  isApplied,
  type Outcome,
  readKeys,
  type Recover,
  type RunControl,
  type WriteStore,
} from '../guarded-writer/index.ts';
import { protectVolumes } from '../object-guards/index.ts';
import { type Change, changePacking, inKeyOrder, isSame, joinByKey, type Skipped } from './changes.ts';
import { withoutExpired } from './leases.ts';
import type { RollbackPlan } from './plan.ts';

export interface RollbackResult extends Outcome {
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
}

interface ApplyOptions extends RunControl {
  readonly onProgress?: ((writtenKeys: number) => void) | undefined;
  /** The bytes that are left under the quota. */
  readonly roomBytes?: number;
}

/**
 * A transaction can fail with a conflict although its keys are unmodified when they are read afterwards. Such a
 * transaction is retried at most this many times.
 */
const MAX_VANISHED_CONFLICTS = 20;

/** Writes a plan. A failure is part of the result, because what was written before it has to be reported. */
export async function applyRollback(
  plan: RollbackPlan,
  { roomBytes = Infinity, onProgress, ...control }: ApplyOptions = {},
): Promise<RollbackResult> {
  const written = new SpooledList(changePacking, plan.spool);
  // The abort signal must not cancel a request, because the revision of each transaction has to be known.
  const bounds = (): CallBounds => {
    const { signal: _, ...rest } = plan.store.bounds();
    return rest;
  };
  const onWritten = (batch: readonly Change[]): void => {
    for (const change of batch) written.push({ ...change, value: change.value && NO_BYTES, currentValue: undefined });
    onProgress?.(written.length);
  };
  const obstacles = new Obstacles(plan);
  const run = { ...control, roomBytes, onWritten, recover: obstacles.pass };
  const writeChanges = await plan.admission.confirm();
  const outcome = await writeChanges({ ...plan.store, bounds }, plan.changes, run);
  const { skipped, permanent } = obstacles;
  const result = { ...outcome, written: written.items(), skipped, permanent, concurrent: [] };
  if (outcome.stop !== undefined) return result;
  const { revisions } = outcome;
  const revision = revisions.at(-1) ?? plan.store.revision;
  const isOnlyWriter = revision - plan.store.revision === BigInt(revisions.length);
  if (isOnlyWriter || plan.options.target.kind === 'undo') return result;
  // Everything is written by now. If this read fails because of a compaction or a timeout, only the list of keys that
  // other clients changed is lost.
  return { ...result, concurrent: await concurrentKeys(plan, revision).catch(() => []) };
}

/** Removes the changes that have made a transaction fail, so that the rollback can continue. */
class Obstacles {
  skipped: readonly Skipped[] = [];
  permanent: readonly Uint8Array[] = [];
  readonly #plan: RollbackPlan;
  #vanishedConflicts = 0;

  constructor(plan: RollbackPlan) {
    this.#plan = plan;
  }

  readonly pass: Recover<Change> = ({ error, unwritten }, { store }) => {
    if (error instanceof ConflictError) return this.#passConflict(store, unwritten, error);
    if (failedWith(error, 'lease-not-found')) return this.#passExpired(store, unwritten, error);
    throw error;
  };

  async #passConflict(store: WriteStore, pending: List<Change>, error: ConflictError): Promise<List<Change>> {
    const names = new Set(error.keys.map(latin1));
    if (names.size === 0 && ++this.#vanishedConflicts > MAX_VANISHED_CONFLICTS) throw error;
    const modified = Array.from(pending.filter(({ key }) => names.has(latin1(key))));
    const found = await readKeys(store, modified);
    // A key that already has the wanted state is not a conflict. For example, a key that is to be deleted may have
    // expired.
    const keys = modified.filter((change, at) => !isApplied(change, found[at])).map(({ key }) => Buffer.from(key));
    const revisions = modified.flatMap((change, at) =>
      isApplied(change, found[at]) ? [] : (found[at]?.mod_revision ?? []),
    );
    if (keys.length > 0 && !this.#plan.options.skipConflicts) throw new ConflictError(keys, revisions);
    this.skipped = this.skipped.concat(keys.map((key) => ({ key, reason: 'conflict' })));
    const rest = pending.filter(({ key }) => !names.has(latin1(key)));
    if (keys.length > 0) await this.#checkVolumes(store, rest);
    return rest;
  }

  async #passExpired(store: WriteStore, pending: List<Change>, error: unknown): Promise<List<Change>> {
    const expired = await expiredLeases(store, pending);
    if (expired.size === 0) throw error;
    const { changes, skipped, permanent } = withoutExpired(pending, expired, this.#plan.options.dropExpiredLeases);
    this.skipped = this.skipped.concat(skipped);
    this.permanent = this.permanent.concat(permanent);
    return changes;
  }

  /**
   * Checks the PersistentVolumes again, because a key that was skipped may be the claim of a volume that is still to be
   * written.
   */
  async #checkVolumes(store: WriteStore, pending: List<Change>): Promise<void> {
    const { client, bounds } = store;
    const { options } = this.#plan;
    const { header } = await client.kv.range({ key: options.range.key, count_only: true }, bounds());
    const now = { ...this.#plan.store, ...store, revision: header?.revision ?? store.revision };
    await protectVolumes(now, pending, options).catch((error: unknown) => {
      if (!(error instanceof OperationError) || error.reason !== 'unsafe-volumes') throw error;
      const message = 'Kubernetes could delete the data of volumes without the skipped keys';
      throw new OperationError('unsafe-volumes', message, { details: error.details });
    });
  }
}

async function concurrentKeys({ store, options, changes }: RollbackPlan, revision: bigint): Promise<Uint8Array[]> {
  const { range } = options;
  const planned = inKeyOrder(changes);
  const keys: Uint8Array[] = [];
  const states = [store.pagesAt(range, store.revision), store.pagesAt(range, revision)] as const;
  await joinByKey(states, planned, (key, before, after, change) => {
    if (!isSame(before, after) && change === undefined) keys.push(Buffer.from(key));
  });
  return keys;
}
