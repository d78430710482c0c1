import { equalBytes } from '../../base/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectCurrent, type KeyRange, type Store } from '../history/index.ts';
import { type Change, isSame, joinByKey } from './changes.ts';
import { type RollbackTarget, targetStates } from './targets.ts';
import { protectVolumes, type VolumeOptions } from './volumes.ts';

export interface RollbackOptions extends VolumeOptions {
  readonly range: KeyRange;
  readonly target: RollbackTarget;
  /** Write keys whose lease is gone without a lease. By default they are skipped. */
  readonly dropExpiredLeases: boolean;
}

export interface RollbackPlan {
  /** Its revision is the one that the plan starts from. */
  readonly store: Store;
  readonly range: KeyRange;
  /** Whether the whole range has to equal the target, and not only the keys of one revision. */
  readonly coversRange: boolean;
  /** In the order in which they have to be written. */
  readonly changes: readonly Change[];
  /** Keys that stay as they are: their lease is gone, or they were modified after the revision to undo. */
  readonly skipped: readonly { readonly key: Uint8Array; readonly reason: 'lease-expired' | 'modified' }[];
  /** Keys among `changes` that lose their expired lease. */
  readonly permanent: readonly Uint8Array[];
  readonly warnings: readonly string[];
}

const LEASE_REQUESTS_IN_FLIGHT = 64;

/** Compares a range with its target. @throws ClientError; OperationError `invalid-revision`, `compacted`, `unsafe-volumes` */
export async function planRollback(
  { access, signal }: { readonly access: ClusterAccess; readonly signal?: AbortSignal | undefined },
  options: RollbackOptions,
): Promise<RollbackPlan> {
  const { range, target, dropExpiredLeases } = options;
  const store = await connectCurrent(access, range, signal);
  const differences: (Change & { readonly lacksOnlyLease: boolean; readonly isModified: boolean })[] = [];
  const isUndo = target.kind === 'undo';
  const states = [store.pagesAt(range, store.revision), ...targetStates(store, range, target)];
  await joinByKey(states, (view, [current, wanted, undone]) => {
    if (isSame(current, wanted) || (isUndo && isSame(undone, wanted))) return;
    // Copies, because a view would keep its whole page in memory.
    const key = Buffer.from(view);
    const lease = wanted?.lease ?? 0n;
    const lacksOnlyLease = current?.lease === 0n && wanted !== undefined && equalBytes(current.value, wanted.value);
    const isModified = isUndo && !isSame(current, undone);
    differences.push({
      key,
      value: wanted && Buffer.from(wanted.value),
      lease,
      modRevision: current?.mod_revision ?? 0n,
      createRevision: wanted?.create_revision ?? 0n,
      lacksOnlyLease,
      isModified,
    });
  });
  const expired = await expiredLeases(store, differences);
  const changes: Change[] = [];
  const skipped: RollbackPlan['skipped'][number][] = [];
  const permanent: Uint8Array[] = [];
  for (const change of differences) {
    const { key } = change;
    const isExpired = expired.has(change.lease);
    if (isExpired && dropExpiredLeases && change.lacksOnlyLease) continue; // an earlier run has written it
    if (change.isModified) skipped.push({ key, reason: 'modified' });
    else if (!isExpired) changes.push(change);
    else if (dropExpiredLeases) {
      changes.push({ ...change, lease: 0n });
      permanent.push(key);
    } else skipped.push({ key, reason: 'lease-expired' });
  }
  const { ordered, warnings } = await protectVolumes(store, changes, options);
  return {
    store,
    range,
    coversRange: !isUndo,
    changes: ordered,
    skipped,
    permanent,
    warnings: [...store.warnings, ...warnings],
  };
}

async function expiredLeases({ client, bounds }: Store, changes: readonly Change[]): Promise<Set<bigint>> {
  const ids = new Set(changes.map(({ lease }) => lease));
  ids.delete(0n);
  const expired = new Set<bigint>();
  const queue = ids.values();
  const work = async (): Promise<void> => {
    for (const ID of queue) if ((await client.lease.leaseTimeToLive({ ID }, bounds())).TTL < 0n) expired.add(ID);
  };
  await Promise.all(Array.from({ length: LEASE_REQUESTS_IN_FLIGHT }, work));
  return expired;
}
