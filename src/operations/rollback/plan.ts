import { compareBytes, equalBytes, type KeyRange, prefixRange } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import { isDenied } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectCurrent, type Store } from '../history/index.ts';
import type { Change, Skipped } from './changes.ts';
import { expiredLeases, isLockKey, withoutExpired } from './leases.ts';
import { type Difference, eachDifference, type RollbackTarget } from './targets.ts';
import { protectVolumes, rootOf, type VolumeOptions } from './volumes.ts';

export interface RollbackOptions extends VolumeOptions {
  readonly range: KeyRange;
  readonly target: RollbackTarget;
  /** Write keys whose lease is gone without a lease. By default they are skipped. */
  readonly dropExpiredLeases: boolean;
  /** Write the keys of locks and elections too. By default they are skipped. */
  readonly includeLocks?: boolean;
  /** Skip keys that change after the plan. By default the rollback stops. */
  readonly skipConflicts?: boolean;
}

export interface RollbackPlan {
  /** Its revision is the one that the plan starts from. */
  readonly store: Store;
  readonly options: RollbackOptions;
  /** In the order in which they have to be written. */
  readonly changes: readonly Change[];
  readonly skipped: readonly Skipped[];
  /** Keys among `changes` that lose their expired lease. */
  readonly permanent: readonly Uint8Array[];
  /** If the range is one key that exists neither now nor in the target: the keys with this prefix that differ. */
  readonly keysUnderPrefix: readonly Uint8Array[];
  readonly warnings: readonly string[];
}

/**
 * Compares a range with its target.
 * @throws ClientError; OperationError `invalid-revision`, `compacted`, `incomplete-history`, `unsafe-volumes`
 */
export async function planRollback(
  { access, signal }: { readonly access: ClusterAccess; readonly signal?: AbortSignal | undefined },
  options: RollbackOptions,
): Promise<RollbackPlan> {
  const { range, target, dropExpiredLeases, includeLocks } = options;
  const store = await connectCurrent(access, range, signal);
  const found: (Change & { readonly lacksOnlyLease: boolean; readonly isModified: boolean })[] = [];
  const locks: Skipped[] = [];
  const doubts: string[] = [];
  const reading = { store, signal, onWarning: (text: string) => void doubts.push(text) };
  const hasKeys = await eachDifference(reading, range, target, (difference) => {
    const { current, wanted, isModified } = difference;
    const change = changeOf(difference);
    const { key, lease, currentLease } = change;
    const lacksOnlyLease = current?.lease === 0n && wanted !== undefined && equalBytes(current.value, wanted.value);
    if (!includeLocks && (isLockKey(key, lease) || isLockKey(key, currentLease))) locks.push({ key, reason: 'lock' });
    else found.push({ ...change, lacksOnlyLease, isModified });
  });
  const expired = await expiredLeases(store, found);
  // An earlier run has made these keys permanent.
  const open = found.filter(
    ({ lease, lacksOnlyLease }) => !(dropExpiredLeases && lacksOnlyLease && expired.has(lease)),
  );
  const modified = open.filter(({ isModified }) => isModified).map(({ key }) => ({ key, reason: 'modified' }) as const);
  const unmodified = open.filter(({ isModified }) => !isModified);
  const { changes, skipped, permanent } = withoutExpired(unmodified, expired, dropExpiredLeases);
  const { ordered, warnings } = await protectVolumes(store, changes, options);
  return {
    store,
    options,
    changes: ordered,
    skipped: [...skipped, ...modified, ...locks].sort((a, b) => compareBytes(a.key, b.key)),
    permanent,
    keysUnderPrefix: hasKeys || range.range_end.length > 0 ? [] : await differingUnder(store, signal, options),
    warnings: [...store.warnings, ...doubts, ...warnings],
  };
}

/** Copies the bytes, because a view would keep its whole page in memory. */
const changeOf = ({ key, current, wanted }: Difference): Change => ({
  key: Buffer.from(key),
  value: wanted && Buffer.from(wanted.value),
  lease: wanted?.lease ?? 0n,
  modRevision: current?.mod_revision ?? 0n,
  createRevision: wanted?.create_revision ?? 0n,
  currentLease: current?.lease ?? 0n,
  currentValue: current && rootOf(key) !== undefined ? Buffer.from(current.value) : undefined,
});

async function differingUnder(
  store: Store,
  signal: AbortSignal | undefined,
  { range, target }: RollbackOptions,
): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  try {
    await eachDifference({ store, signal }, prefixRange(range.key), target, ({ key }) => keys.push(Buffer.from(key)));
  } catch (error) {
    // The user may have the right to this one key alone.
    if (!(error instanceof ClientError && isDenied(error))) throw error;
  }
  return keys;
}
