import {
  type Advice,
  compareBytes,
  equalBytes,
  hasPrefix,
  type KeyRange,
  latin1,
  maxInt64,
  prefixRange,
  type Warning,
} from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { memorySpool, type Spool } from '../../base/files/spool.ts';
import { SpooledList } from '../../base/files/spooled-list.ts';
import { ClientError } from '../../client/index.ts';
import { isKubernetes } from '../../ecosystem/kubernetes/index.ts';
import { isDenied, requireSnapshotNames } from '../cluster/index.ts';
import type { ClusterAccess } from '../cluster-access.ts';
import { connectCurrent, type PastDependencies, PastReader, type Store } from '../history/index.ts';
import { expiredLeases, isLockKey } from '../export-import/index.ts';
import { changeOf, type Deletions, type Origin, rootOf } from '../object-guards/index.ts';
import { asFolder, Renaming } from '../keys/index.ts';
import { type AdmitDependencies, type AdmitOptions, type Admission, admitWrites, exempt } from '../many-keys/index.ts';
import { type Change, changePacking, type Skipped } from './changes.ts';
import { withoutExpired } from './leases.ts';
import { type Revisions, revisionsOf, spanOf } from './revisions.ts';
import { clusterPast, type Difference, eachDifference, type Past, type RollbackTarget } from './targets.ts';

export interface RollbackOptions extends AdmitOptions {
  /** How to run the command with a prefix that ends with a slash. */
  readonly withSlashes?: Advice;
  readonly range: KeyRange;
  readonly target: RollbackTarget;
  /** If a key's lease has expired, write the key without a lease. By default such keys are skipped. */
  readonly dropExpiredLeases: boolean;
  /** Write the keys of locks and elections too. By default they are skipped. */
  readonly includeLocks?: boolean;
  /** Skip keys that change after the plan. By default the rollback stops. */
  readonly skipConflicts?: boolean;
  /** The plan will not be applied, so making it must not raise an alarm. */
  readonly dryRun?: boolean;
  /** Keep each value that is replaced in the plan, so that it can be shown, or compared with a safety copy. */
  readonly keepsValues?: boolean;
  /** Keys that were written after this revision count as `modified`. */
  readonly modifiedAfter?: bigint | undefined;
}

export interface RollbackPlan {
  /** The store's revision is the revision that the plan starts from. */
  readonly store: Store;
  readonly options: RollbackOptions;
  readonly admission: Admission;
  /** In the order in which they have to be written. */
  readonly changes: List<Change>;
  /** Whether Kubernetes objects decide the order of `changes`. Other plans are listed in the order of their keys. */
  readonly hasObjects: boolean;
  /** Holds the changes. */
  readonly spool: Spool;
  readonly skipped: readonly Skipped[];
  /** The revisions that changed keys again after the revisions to undo. Those keys are skipped as `modified`. */
  readonly laterRevisions: Revisions;
  /** Objects that Kubernetes has deleted, and that the changes do not bring back. */
  readonly deletions: Deletions | undefined;
  /** Keys among `changes` that lose their expired lease. */
  readonly permanent: readonly Uint8Array[];
  /**
   * The keys that would be rolled back if the requested key were treated as a prefix. Set only if a single key was
   * requested, and that key exists neither now nor in the target state.
   */
  readonly keysUnderPrefix: readonly Uint8Array[];
  readonly warnings: readonly Warning[];
}

interface PlanDependencies extends PastDependencies, Partial<AdmitDependencies> {
  readonly access: ClusterAccess;
  /** Must stay open until the plan is applied and reported. By default the plan is kept in memory. */
  readonly spool?: Spool;
  /** Reports how many leases have been looked up. */
  readonly onLeases?: (done: number, total: number) => void;
}

/**
 * Compares a range with its target.
 * @throws ClientError, TerminatingError; OperationError `invalid-revision`, `compacted`, `incomplete-history`,
 *   `unsafe-volumes`
 */
export async function planRollback(
  { access, signal, past, onLeases, spool = memorySpool(), user, onWarning = () => undefined }: PlanDependencies,
  options: RollbackOptions,
): Promise<RollbackPlan> {
  const { range, target, dropExpiredLeases, includeLocks, keepsValues = false, modifiedAfter = maxInt64 } = options;
  const store = await connectCurrent(access, range, signal);
  if (target.snapshot !== undefined)
    await requireSnapshotNames(store, { isWriting: !options.dryRun, metrics: past?.metrics });
  const unmodified = new SpooledList(changePacking, spool);
  const modified = new SpooledList(changePacking, spool);
  /** The keys that already have the target value and lack only their lease. */
  const lackingLease = new Set<string>();
  const laterRevisions = new Set<bigint>();
  /** One item for each lease, so that the plan need not be read for them. */
  const leases = new Map<bigint, Pick<Change, 'lease'>>();
  const locks: Skipped[] = [];
  const doubts: Warning[] = [];
  const reader = new PastReader(store, { past, signal });
  const reading = { reader, spool, onWarning: (doubt: Warning) => void doubts.push(doubt) };
  const hasKeys = await eachDifference(reading, range, target, (difference) => {
    const { current, wanted, isModified } = difference;
    const change = plannedChange(difference, keepsValues);
    const { key, lease, currentLease } = change;
    if (!includeLocks && (isLockKey(key, lease) || isLockKey(key, currentLease))) {
      locks.push({ key: Buffer.from(key), reason: 'lock' });
      return;
    }
    if (dropExpiredLeases && current?.lease === 0n && wanted !== undefined && equalBytes(current.value, wanted.value))
      lackingLease.add(latin1(key));
    (isModified || change.modRevision > modifiedAfter ? modified : unmodified).push(change);
    leases.set(lease, { lease });
    for (const revision of difference.laterRevisions) laterRevisions.add(revision);
  });
  const expired = await expiredLeases({ ...store, onLeases }, leases.values());
  // Leave out the keys that an earlier run has already restored without their expired lease.
  const open = (list: SpooledList<Change>): List<Change> =>
    expired.size === 0
      ? list.items()
      : list.items().filter(({ key, lease }) => !(expired.has(lease) && lackingLease.has(latin1(key))));
  const { changes, skipped, permanent } = withoutExpired(open(unmodified), expired, dropExpiredLeases);
  const conflicts = Array.from(open(modified), ({ key }): Skipped => ({ key: Buffer.from(key), reason: 'modified' }));
  // The store's own revision may be compacted by now, so that only the reader's snapshot has it.
  const planned: Store = { ...store, pagesAt: (keys, revision) => reader.pagesAt(keys, revision) };
  const origin = originOf(target, target.snapshot ?? clusterPast(reading));
  const writes = {
    names: await namesOf(store, changes, options),
    objects: { store: async () => planned, changes, origin },
    locks: includeLocks ? exempt('--include-locks') : changes,
  };
  const admission = await admitWrites({ user, onWarning }, writes, options);
  const { ordered = changes, hasObjects = false, warnings = [], deletions } = admission.objects ?? {};
  return {
    store,
    options,
    admission,
    changes: ordered,
    hasObjects,
    spool,
    skipped: [...skipped, ...conflicts, ...locks].sort((a, b) => compareBytes(a.key, b.key)),
    laterRevisions: revisionsOf([...laterRevisions]),
    deletions,
    permanent,
    keysUnderPrefix: hasKeys || range.range_end.length > 0 ? [] : await differingUnder({ reader, spool }, options),
    warnings: [...store.warnings, ...doubts, ...warnings],
  };
}

/** Sorts the changed keys into those in the folder that the prefix may stand for, and those beside it. */
async function namesOf(store: Store, changes: List<Change>, { range, target, withSlashes = '' }: RollbackOptions) {
  if (target.kind === 'undo') return exempt('an undo has to reach as far as the change that it reverts');
  const folder = prefixRange(asFolder(range.key));
  if (asFolder(range.key) === range.key || !equalBytes(range.range_end, prefixRange(range.key).range_end))
    return exempt('the range is a folder, or no prefix');
  const renaming = new Renaming(range.key, range.key);
  let isFolderChanged = false;
  for (const { key } of changes) {
    renaming.add(key);
    isFolderChanged ||= hasPrefix(key, folder.key);
  }
  if (!isFolderChanged) {
    const { kvs, count } = await store.range({ ...folder, limit: 1n, keys_only: true });
    for (const { key } of kvs) renaming.add(key, Number(count));
  }
  return { renaming, labels: ['the prefix', 'the prefix'] as const, withSlashes };
}

function plannedChange({ key, current, wanted }: Difference, keepsValue: boolean): Change {
  const change = changeOf(key, current, wanted);
  const isKept = current === undefined || keepsValue || rootOf(key) !== undefined || isKubernetes(current.value);
  return isKept ? change : { ...change, currentValue: undefined };
}

function originOf(target: RollbackTarget, past: Past): Origin {
  if (target.kind === 'revision') return { past, revision: target.revision || past.revision };
  const undoneRevisions = target.revisions.reduce((count, { from, to }) => count + to - from + 1n, 0n);
  return { past, revision: spanOf(target.revisions)[0] - 1n, undoneRevisions };
}

async function differingUnder(
  reading: Parameters<typeof eachDifference>[0],
  { range, target }: RollbackOptions,
): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  try {
    await eachDifference(reading, prefixRange(range.key), target, ({ key }) => keys.push(Buffer.from(key)));
  } catch (error) {
    // Ignore "permission denied", because the user may have permission for this one key only.
    if (!(error instanceof ClientError && isDenied(error))) throw error;
  }
  return keys;
}
