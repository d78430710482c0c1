/** `--free-space`: makes room for a rollback, and removes only the history that `--save-first` has saved. */
import { type Message, warning } from '../../../base/index.ts';
import { type Database, liveKeys } from '../../../offline/snapshot/index.ts';
import { type ResolveEvent, resolveAlarms } from '../../../operations/alarms/index.ts';
import type { RollbackPlan } from '../../../operations/rollback/index.ts';
import { preflight, type Space, storedBytes } from '../../../operations/guarded-writer/index.ts';
import { clusterMembers } from '../../command-parts/endpoint-targets.ts';
import type { Context } from '../../program/context.ts';
import { defragDependencies, explainFailure } from '../defrag/output.ts';

/** The verified snapshot of `--save-first`. */
export interface Saved {
  readonly database: Database;
  readonly revision: bigint;
  /** Whether this run has saved the snapshot. */
  readonly isNew: boolean;
}

/** The estimate errs on the high side, for the other buckets, the branch pages and the overhead of the quota check. */
const OVERHEAD = { bytes: 128 * 1024, share: 0.02 };

/** Estimates the size of the database after a compaction, a defragmentation and the rollback. */
async function sizeAfter({ database }: Saved, { changes }: RollbackPlan, signal: AbortSignal): Promise<number> {
  let bytes = 0;
  for await (const live of liveKeys(database, { signal })) bytes += storedBytes(live.peek());
  for (const change of changes) bytes += storedBytes(change);
  return bytes * (1 + OVERHEAD.share) + OVERHEAD.bytes;
}

/**
 * Defragments each member, disarms NOSPACE, and checks again that the plan fits.
 * @param saved if given, the history is first compacted up to the revision of this snapshot
 */
export async function freeSpace(context: Context, plan: RollbackPlan, saved: Saved | undefined): Promise<Space> {
  const { print } = context;
  const deps = defragDependencies(context, (text) => print.line(text));
  const onProgress = (event: ResolveEvent): void => {
    if (event.kind === 'compacted') {
      if (event.revision > 0n) print.line(`compacted revision ${event.revision}`);
    } else if (!('space' in event || 'firstStep' in event)) deps.onProgress(event);
    else if (event.kind === 'disarmed' && event.alarms.length > 0) print.line('disarmed NOSPACE');
  };
  const room = { compactTo: saved?.revision ?? 0n, neededBytes: saved ? await sizeAfter(saved, plan, deps.signal) : 0 };
  const options = { keep: 0n, maxUsage: 100, isDryRun: false, room };
  const { report, failure } = await resolveAlarms({ ...deps, onProgress }, await clusterMembers(deps.access), options);
  deps.clear();
  const checking = { ...deps, onWarning: (message: Message) => context.report(message) };
  const space = report.ok
    ? await preflight(checking, plan.store, plan.changes).catch((error: unknown) => ({ error }))
    : undefined;
  if (space !== undefined && !('error' in space)) return space;
  if (saved !== undefined && report.compactedRevision !== undefined)
    context.report(
      warning`the history is now only in the saved snapshot. Keep that file: a later run finishes from it`,
    );
  if (space !== undefined) throw space.error;
  throw report.defrag?.ok === false
    ? explainFailure(context, { report: report.defrag, failure }, deps.signal)
    : failure;
}
