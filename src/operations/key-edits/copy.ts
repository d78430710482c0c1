/** Checks and writes the plan of a copy or a move. */
import { correction, hint, printable } from '../../base/index.ts';
import { plural } from '../../base/text/plural.ts';
import { OperationError } from '../../base/operation-error.ts';
import {
  type Connection,
  type Copy,
  isUnmodified,
  MAX_TXN_OPS,
  openStore,
  type Outcome,
  preflight,
  type PreflightDependencies,
  readKeys,
  type RunControl,
  Tally,
  type WriteStore,
} from '../guarded-writer/index.ts';
import { storeOn } from '../history/index.ts';
import {
  type AdmitDependencies,
  type AdmitOptions,
  type Admission,
  admitWrites,
  writingOrder,
} from '../many-keys/index.ts';
import { asFolders, copyCommand } from './copy-names.ts';
import { belongsToLock, type CopyPlan, copyOf, sourceRange } from './copy-plan.ts';
import { retrying } from './retry.ts';

/** A plan that has passed the checks. */
interface CheckedCopy {
  readonly plan: CopyPlan;
  readonly store: WriteStore;
  readonly admission: Admission;
  /** The bytes that are left under the quota. */
  readonly roomBytes: number;
}

export interface CopyResult extends Outcome {
  /** The keys that were left alone because other clients changed them meanwhile. */
  readonly contended: Tally;
  readonly added: number;
  readonly replaced: number;
  /** After a move that ran to its end, the number of keys that are still under the source. Otherwise 0. */
  readonly remaining: number;
}

/**
 * Returns how many keys fit in a transaction with etcd's default limit, which applies to comparisons and to operations.
 * A move has two operations for each key. A copy has two comparisons, unless its targets share one.
 */
const keysPerTxn = ({ options, copies }: CopyPlan): number =>
  !options.isMove && copies.at(0)?.isInEmptyRange ? MAX_TXN_OPS - 1 : MAX_TXN_OPS / 2;

/**
 * Checks that no target is in the way, that Kubernetes loses no data, that the keys fit under the quota and in a
 * request, and that the user may write them. Changes no key.
 * @throws ClientError; OperationError `exists`, `no-space`, and those of `admitWrites`
 */
export async function checkCopy(
  dependencies: PreflightDependencies & AdmitDependencies,
  plan: CopyPlan,
  guards: AdmitOptions,
): Promise<CheckedCopy> {
  const { options, objectChanges, existing } = plan;
  const store = await openStore(dependencies, sourceRange(options).key, plan.revision);
  let { copies } = plan;
  const withSlashes = correction('end both with a slash', copyCommand(asFolders(options)));
  const objects = {
    store: () => storeOn(store.client, dependencies.access, sourceRange(options)),
    changes: objectChanges,
    changesKeys: plan.changesRegistry,
  };
  const names = { renaming: plan.renaming, labels: ['the source', 'the target'] as const, withSlashes };
  const admission = await admitWrites(dependencies, { names, objects, locks: copies }, guards);
  if (options.ifExists === 'fail' && existing.count > 0) throw existsError(plan);
  if (admission.objects !== undefined) {
    const rankOf = writingOrder(dependencies, admission.objects);
    // In another order than that of their keys, the copies cannot share a comparison.
    const unshared = copies.map((copy) => ({ ...copy, isInEmptyRange: false }));
    copies = unshared.sortedByInt64(({ key, source }) => rankOf(key) ?? rankOf(source.key) ?? 0n);
  }
  const { roomBytes } = await preflight(dependencies, store, copies, {
    isDryRun: options.dryRun,
    isAlwaysCompared: true,
  });
  return { plan: { ...plan, copies }, store, admission, roomBytes };
}

function existsError({ existing: { count, first } }: CopyPlan): OperationError {
  const what = `${count === 1 ? 'the target' : `${count} targets, such as`} ${printable(first[0] ?? '')}`;
  return new OperationError('exists', `${what}${plural(count, ' exists', ', exist')}: nothing was changed`, {
    details: [hint`--if-exists=skip leaves existing targets as they are, --if-exists=replace replaces them`],
  });
}

interface ApplyOptions extends RunControl {
  readonly onProgress?: (writtenKeys: number) => void;
}

/**
 * Writes a plan. A source that has changed is read again, and a source that was deleted is dropped. A target that
 * another client has written meanwhile is never replaced.
 */
export async function applyCopy(
  { plan, store, admission, roomBytes }: CheckedCopy,
  { onProgress, ...control }: ApplyOptions = {},
): Promise<CopyResult> {
  const { options } = plan;
  const counts = { added: 0, replaced: 0 };
  const onWritten = (batch: readonly Copy[]): void => {
    for (const { modRevision } of batch) counts[modRevision === 0n ? 'added' : 'replaced']++;
    onProgress?.(counts.added + counts.replaced);
  };
  const contended = new Tally();
  const renew = async (current: Connection, batch: readonly Copy[]): Promise<Copy[]> => {
    const targets = await readKeys(current, batch);
    // The sources are read last, which leaves a busy source the least time to change again.
    const sources = await readKeys(
      current,
      batch.map(({ source }) => source),
    );
    return batch.flatMap((copy, at) => {
      const [source, target] = [sources[at], targets[at]];
      if (source === undefined) return [];
      const isTargetFree = target === undefined || isUnmodified(copy, target);
      if (isTargetFree && !belongsToLock(source)) return copyOf(source, target, options);
      contended.add(source.key);
      return [];
    });
  };
  const run = { ...control, roomBytes, maxItems: keysPerTxn(plan), isAlwaysCompared: true, onWritten };
  const writeChanges = await admission.confirm();
  const outcome = await writeChanges(store, plan.copies, { ...run, recover: retrying(renew, contended) });
  const result = { ...outcome, ...counts, contended, remaining: 0 };
  if (!options.isMove || outcome.stop !== undefined) return result;
  try {
    // After a lost answer, the member may be down.
    const client = outcome.hasLostAnswer ? await store.reconnect() : store.client;
    const { count } = await client.kv.range({ ...sourceRange(options), count_only: true }, store.bounds());
    return { ...result, remaining: Number(count) };
  } catch (error) {
    return { ...result, stop: { error, uncertain: [] } };
  }
}
