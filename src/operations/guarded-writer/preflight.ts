/**
 * Finds out before the first write whether all changes can be written. Its probes are transactions whose writes are in
 * the branch that does not run. The server still checks that branch for permissions, size and the quota.
 */
import { NO_BYTES, warning, type Warning } from '../../base/index.ts';
import type { List } from '../../base/collections/list.ts';
import { failedWith } from '../../client/index.ts';
import { Compare_CompareTarget, type Init, type TxnRequest } from '../../protocol/wire/index.ts';
import { type MetricsDependencies, surveyingOnce, takesReadingTxns } from '../cluster/index.ts';
import { MAX_TXN_OPS, sendInBatches } from './batches.ts';
import { type GuardedChange, requestOf, sizeOf, txnOf, writesOf } from './change.ts';
import { alarmError, checkDemand, Demand, isNoSpace, type Space } from './space.ts';
import type { Connection } from './store.ts';

export interface PreflightDependencies extends MetricsDependencies {
  readonly onWarning: (warning: Warning) => void;
}

interface PreflightOptions {
  /** Sends no put, because etcd raises NOSPACE for a put that does not fit even if its branch does not run. */
  readonly isDryRun?: boolean;
  /** Each change has to fit in a request together with its comparisons. */
  readonly isAlwaysCompared?: boolean;
}

/** The maximum number of bytes that a put gains when it is wrapped in a transaction without comparisons. */
const TXN_OVERHEAD_BYTES = 10;
/** The approximate bytes of a comparison without its key and value. */
const COMPARE_OVERHEAD_BYTES = 16;
/** No key has this mod revision. */
const NEVER = -1n;

/**
 * Checks that the changes fit under the quota and in a request, and that the user may write them. Changes no key.
 * @throws NoSpaceError, ClientError
 */
export async function preflight(
  deps: PreflightDependencies,
  connection: Connection,
  changes: List<GuardedChange>,
  options: PreflightOptions = {},
): Promise<Space> {
  const store = options.isDryRun ? surveyingOnce(deps, connection) : connection;
  const demand = new Demand();
  let largest: GuardedChange | undefined;
  for (const change of changes) {
    for (const write of writesOf([change])) demand.add(write);
    largest = largerOf(largest, change);
  }
  // The space comes first, because the probes could raise the alarm.
  const space = await checkDemand(deps, store, demand, options.isDryRun);
  for (const each of space.warnings) deps.onWarning(each);
  if (options.isDryRun && changes.length > 0 && !(await takesReadingTxns(deps, store))) {
    deps.onWarning(
      warning`permissions and request sizes were not checked, because the check could raise NOSPACE on this etcd`,
    );
    return space;
  }
  try {
    if (changes.length <= MAX_TXN_OPS || !(await isUnrestricted(store)))
      await probePermissions(store, changes, options);
    if (largest !== undefined) await store.client.kv.txn(sizeProbe(largest, options), store.bounds());
  } catch (error) {
    if (!isNoSpace(error)) throw error;
    // A full etcd 3.3 refuses even a probe of deletions, which the run can write without a transaction.
    if (demand.cost === 0) return space;
    // The refusal does not say whether a member is full, or only its alarm is left.
    await checkDemand(deps, store, demand, true);
    throw alarmError();
  }
  return space;
}

const largerOf = (a: GuardedChange | undefined, b: GuardedChange): GuardedChange =>
  a === undefined || sizeOf(b) > sizeOf(a) ? b : a;

/**
 * The part of `preflight` that does not depend on the user or on the free space: each change has to fit in a request.
 * @throws ClientError
 */
export async function checkSizes(
  deps: MetricsDependencies,
  store: Connection,
  changes: List<GuardedChange>,
): Promise<void> {
  let largest: GuardedChange | undefined;
  for (const change of changes) largest = largerOf(largest, change);
  if (largest === undefined || !(await takesReadingTxns(deps, store))) return;
  await store.client.kv.txn(sizeProbe(largest, { isDryRun: true }), store.bounds()).catch((error: unknown) => {
    // etcd checks the size before the permissions.
    if (!failedWith(error, 'permission-denied', 'no-space')) throw error;
  });
}

/** etcd lists the roles only if authentication is disabled or the user has the role root. */
const isUnrestricted = ({ client, bounds }: Connection): Promise<boolean> =>
  client.auth.roleList(bounds()).then(
    () => true,
    () => false,
  );

function probePermissions(
  { client, bounds }: Connection,
  changes: List<GuardedChange>,
  { isDryRun }: PreflightOptions,
): Promise<void> {
  const send = async (batch: readonly GuardedChange[]): Promise<void> => {
    // A deletion needs the same permission for its key as a put.
    const failure = writesOf(batch).map((write) =>
      requestOf({ ...write, value: isDryRun ? undefined : write.value && NO_BYTES }),
    );
    await client.kv.txn({ failure }, bounds());
  };
  return sendInBatches(changes, { sizeOf, send });
}

/** Returns a probe with the size of the smallest request that can write the change. */
function sizeProbe(change: GuardedChange, { isDryRun, isAlwaysCompared }: PreflightOptions): Init<TxnRequest> {
  const { key, value } = change;
  if (isDryRun) {
    // A comparison carries the value, less the bytes of the comparisons that the real request lacks.
    const surplus = (isAlwaysCompared ? 1 : 2) * (key.length + COMPARE_OVERHEAD_BYTES);
    const padding = { key, target: Compare_CompareTarget.VALUE, value: (value ?? NO_BYTES).subarray(surplus) };
    const { compare = [], success = [] } = txnOf([{ ...change, modRevision: NEVER }]);
    const deletions = success.map((op) => (op.request_put ? requestOf({ key, value: undefined }) : op));
    return { compare: [...compare, padding], success: deletions };
  }
  if (isAlwaysCompared) return txnOf([{ ...change, modRevision: NEVER }]);
  return { failure: [requestOf({ ...change, value: value?.subarray(TXN_OVERHEAD_BYTES) })] };
}
