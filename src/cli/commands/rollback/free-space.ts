/** `--free-space`: makes room for a rollback, and removes only the history that `--save-first` has saved. */
import { type Database, liveKeys } from '../../../offline/snapshot/index.ts';
import { type ResolveEvent, resolveAlarms } from '../../../operations/alarms/index.ts';
import type { RollbackPlan } from '../../../operations/rollback/index.ts';
import { storedBytes } from '../../../operations/transfer/index.ts';
import { clusterMembers } from '../../command-parts/endpoint-targets.ts';
import type { Context } from '../../program/context.ts';
import { defragDependencies, explainFailure } from '../defrag/output.ts';

/** The verified snapshot of `--save-first`. */
export interface Saved {
  readonly database: Database;
  readonly revision: bigint;
}

/** Estimates the size of the database after a compaction, a defragmentation and the rollback. */
async function sizeAfter({ database }: Saved, { changes }: RollbackPlan, signal: AbortSignal): Promise<number> {
  let bytes = 0;
  for await (const live of liveKeys(database, { signal })) bytes += storedBytes(live.peek());
  for (const change of changes) bytes += storedBytes(change);
  return bytes;
}

/**
 * Defragments each member, and disarms NOSPACE.
 * @param saved if given, the history is first compacted up to the revision of this snapshot
 */
export async function freeSpace(context: Context, plan: RollbackPlan, saved: Saved | undefined): Promise<void> {
  const { print } = context;
  const deps = defragDependencies(context, (text) => print.line(text));
  const onProgress = (event: ResolveEvent): void => {
    if (event.kind === 'compacted') {
      if (event.revision > 0n) print.line(`compacted revision ${event.revision}`);
    } else if (!('space' in event)) deps.onProgress(event);
    else if (event.kind === 'disarmed' && event.alarms.length > 0) print.line('disarmed NOSPACE');
  };
  const room = { compactTo: saved?.revision ?? 0n, neededBytes: saved ? await sizeAfter(saved, plan, deps.signal) : 0 };
  const options = { keep: 0n, maxUsage: 100, isDryRun: false, room };
  const { report, failure } = await resolveAlarms({ ...deps, onProgress }, await clusterMembers(deps.access), options);
  deps.clear();
  if (report.ok) return;
  if (saved !== undefined && report.compactedRevision !== undefined)
    context.note('Warning: the history is now only in the saved snapshot. To finish, run the same command again');
  throw report.defrag?.ok === false
    ? explainFailure(context, { report: report.defrag, failure }, deps.signal)
    : failure;
}
