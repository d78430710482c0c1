/**
 * Checks in advance that writes fit under the quota. A write that exceeds the quota
 * raises NOSPACE, which stops all clients. The usual cure is a compaction, but that removes the history from which a
 * rollback takes its values.
 */
import { cause, formatSize, hint, type Message, type Warning, warning } from '../../base/index.ts';
import { failedWith } from '../../client/index.ts';
import { type MemberStatus, type MetricsDependencies, readStatuses, withAlarms } from '../cluster/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { MAX_TXN_BYTES, MAX_TXN_OPS } from './batches.ts';
import { storedBytes } from './stored-bytes.ts';
import type { GuardedChange } from './change.ts';
import type { Connection } from './store.ts';

type Change = Pick<GuardedChange, 'key' | 'value'>;

/** The bytes that etcd's quota check adds for each put. */
const PUT_OVERHEAD_BYTES = 256;
/**
 * For changes smaller than this, the space check does not fetch the members' metrics. Such changes are like any other
 * client's write.
 */
const SMALL_BYTES = 64 * 1024;

export interface Space {
  /** The bytes that are left under the quota of the fullest member, or Infinity if that is not known. */
  readonly roomBytes: number;
  readonly warnings: readonly Warning[];
}

/** The changes do not fit under the quota. */
export class NoSpaceError extends OperationError<'no-space'> {
  /** Whether the changes are known to fit, so that only an alarm is in the way. */
  readonly fits: boolean;
  /** Whether the changes would fit after a defragmentation, which keeps the history. */
  readonly fitsDefragmented: boolean;
  readonly hasAlarm: boolean;
  /** The details without the hint, for a caller that knows a better way out. */
  readonly causeLine: Message;
  /** Whether this connection is known to reach every member, which a defragmentation requires. */
  readonly reachesAll: boolean;

  constructor(reason: string, { fits = false, fitsDefragmented = false, hasAlarm = false, reachesAll = false }) {
    const free = `compact and defragment the database${hasAlarm ? '; then disarm the alarm' : ''}`;
    super('no-space', 'the database has no space for the keys: nothing was changed', {
      details: [cause`${reason}`, hint`raise --quota-backend-bytes=BYTES on the members, or ${free}`],
    });
    this.causeLine = cause`${reason}`;
    this.fits = fits;
    this.fitsDefragmented = fits || fitsDefragmented;
    this.hasAlarm = hasAlarm;
    this.reachesAll = reachesAll;
  }
}

export const alarmError = (fits = false): NoSpaceError =>
  new NoSpaceError('the cluster has a NOSPACE alarm', { fits, hasAlarm: true });

async function isAlarmed({ client, bounds }: Connection, status: MemberStatus): Promise<boolean> {
  const { alarms = [] } = await withAlarms({ client, status }, bounds());
  return alarms.some(({ alarm }) => alarm === 'NOSPACE');
}

export const isNoSpace = (error: unknown): boolean => failedWith(error, 'no-space');

const costOf = ({ key, value }: Change): number => (value ? PUT_OVERHEAD_BYTES + key.length + value.length : 0);

/** The bytes that etcd's quota check charges for these changes in one transaction. */
export const totalCost = (changes: Iterable<Change>): number => Demand.of(changes).cost;

/** The space that some changes need. A caller that streams its changes adds them one by one. */
export class Demand {
  count = 0;
  /** The bytes that etcd's quota check charges for all changes, and for the largest change. */
  cost = 0;
  largest = 0;
  /** The bytes by which the database grows. */
  stored = 0;

  static of(changes: Iterable<Change>): Demand {
    const demand = new Demand();
    for (const change of changes) demand.add(change);
    return demand;
  }

  add(change: Change): void {
    this.count++;
    this.cost += costOf(change);
    this.stored += storedBytes(change);
    this.largest = Math.max(this.largest, costOf(change));
  }
}

/**
 * @param isOnlyCheck no put follows that would meet the quota or an alarm, so both are read even for small changes
 * @throws NoSpaceError
 */
export async function checkDemand(
  deps: MetricsDependencies,
  store: Connection,
  { count, cost, stored, largest }: Omit<Demand, 'add'>,
  isOnlyCheck = false,
): Promise<Space> {
  // etcd accepts deletions even when the database is full.
  if (cost === 0) return { roomBytes: Infinity, warnings: [] };
  const overhead = Math.min(count, MAX_TXN_OPS) * PUT_OVERHEAD_BYTES;
  const batchCost = Math.min(cost, MAX_TXN_OPS * largest, Math.max(largest, MAX_TXN_BYTES + overhead));
  const { statuses, reachesAll } = await readStatuses(deps, store, isOnlyCheck || cost >= SMALL_BYTES);
  let roomBytes = Infinity;
  const full: { readonly status: MemberStatus; readonly text: string; readonly fitsDefragmented: boolean }[] = [];
  for (const status of statuses) {
    const { dbSize, dbSizeInUse = dbSize, dbSizeQuota = 0n } = status;
    if (dbSizeQuota <= 0n) continue;
    const [size, inUse, quota] = [Number(dbSize), Number(dbSizeInUse), Number(dbSizeQuota)];
    roomBytes = Math.min(roomBytes, quota - size);
    // Writes reuse free pages first, but etcd's quota check of each transaction counts free pages as used.
    const fits = (fileSize: number): boolean => Math.max(inUse + stored + overhead, fileSize + batchCost) < quota;
    const text = `it needs about ${formatSize(Math.ceil(stored))}, and the database has ${formatSize(size)} of its quota of ${formatSize(quota)}`;
    if (!fits(size)) full.push({ status, text, fitsDefragmented: fits(inUse) });
  }
  const [first] = full;
  if (first !== undefined) {
    throw new NoSpaceError(first.text, {
      hasAlarm: await isAlarmed(store, first.status),
      reachesAll,
      fitsDefragmented: full.every((each) => each.fitsDefragmented),
    });
  }
  const isKnown = statuses.length > 0 && statuses.every(({ dbSizeQuota }) => dbSizeQuota !== undefined);
  if (isOnlyCheck && statuses[0] && (await isAlarmed(store, statuses[0]))) throw alarmError(isKnown);
  const unknown = warning`the quota could not be read, so it is unknown whether the database has room for ${formatSize(Math.ceil(stored))}`;
  return { roomBytes, warnings: isKnown || cost < SMALL_BYTES ? [] : [unknown] };
}
