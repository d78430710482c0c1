/** Compares the newest backup of a job with the backups before it. */
import { dirname } from 'node:path';
import { prefixRange, utf8Encode } from '../../../base/index.ts';
import { type Database, diffKeys, hasKeysIn, liveKeys } from '../../../offline/snapshot/index.ts';
import type { Chain } from './clusters.ts';
import { type ExamineOptions, withBackup } from './examine.ts';
import { gapMsOf, isOtherCluster, type Lineages, oldestOf, type Run } from './lineages.ts';
import { jobKeyOf } from './names.ts';
import {
  ageText,
  type BackupProblem,
  type BackupWarning,
  type CheckedBackup,
  type Findings,
  nameOf,
  noKeysText,
} from './results.ts';
import { findStrays } from './strays.ts';

const KUBERNETES_LEASES = '/registry/leases/';

export interface CompareOptions extends ExamineOptions {
  readonly lineages: Lineages;
  /** Whether a backup is known to be too old. */
  readonly isStale: (backup: CheckedBackup) => boolean;
}

export interface Comparison extends Findings {
  /** The backups from a time at which the job saved another history, if the job has recovered since. */
  readonly strays: readonly CheckedBackup[];
}

/** @throws if a file has changed since it was examined; the signal's reason */
export async function compareWithEarlier(chain: Chain, options: CompareOptions): Promise<Comparison> {
  const sound = chain.filter(({ state }) => state === 'sound');
  const findings = await compareSound(sound, options);
  const hasOnlyBreak = findings.problems.length === 0 && findings.warnings.some(isBreak);
  const strays = hasOnlyBreak ? await findStrays(sound, options.lineages) : [];
  return { ...findings, warnings: findings.warnings.filter((each) => strays.length === 0 || !isBreak(each)), strays };
}

const isBreak = ({ code }: BackupWarning): boolean => code === 'history' || code === 'cluster';

async function compareSound(sound: readonly CheckedBackup[], options: CompareOptions): Promise<Findings> {
  const [newest] = sound;
  const earlier = sound.filter(({ fingerprint }) => fingerprint !== newest?.fingerprint);
  const [previous] = earlier;
  if (newest === undefined) return { problems: [], warnings: [] };
  const isEmpty = newest.state === 'sound' && newest.isEmpty;
  const ifEmpty: BackupWarning[] = isEmpty
    ? [{ code: 'no-keys', message: noKeysText(`the newest backup, ${nameOf(newest)},`) }]
    : [];
  if (previous === undefined) return { problems: [], warnings: ifEmpty };
  // Every break counts, not just a break before the newest backup. Otherwise the warning would disappear once the job
  // had saved the wrong cluster twice.
  const runs = await options.lineages.runs(sound);
  const warnings = runs[0] && runs[1] ? [breakWarning(oldestOf(runs[0]), runs[1][0])] : [];
  const filled = isEmpty ? await findFilled(earlier, runs.length > 1, options) : undefined;
  if (filled === undefined)
    return { problems: await findLoss(newest, runs, options), warnings: [...ifEmpty, ...warnings] };
  const { all } = await withBackup(filled, options, (database) => countKeys(database, options));
  const message = `the newest backup, ${nameOf(newest)}, has no keys, but ${nameOf(filled)} has ${all === 1 ? '1 key' : `${all} keys`}`;
  if (!followsAsCopy(newest, sound[1] ?? previous)) return { problems: [{ code: 'empty', message }], warnings };
  const doubt = `${message}. The files seem to have been copied, so another backup may be the newest`;
  return { problems: [], warnings: [{ code: 'empty', message: doubt }, ...warnings] };
}

/**
 * Finds a cluster that was wiped and has got a few keys since. A restored cluster has another history too, but keeps
 * most keys. The loss must show both in the first backup after the break and in the newest backup, so that neither
 * later deletions nor a loss that has been repaired fail the check.
 * @param runs the newest first
 */
async function findLoss(
  newest: CheckedBackup,
  runs: readonly Run[],
  options: CompareOptions,
): Promise<BackupProblem[]> {
  // Backups between two runs of the newest history come from another cluster, and not from this cluster's past.
  const [own = []] = await options.lineages.histories(runs);
  const past = runs.slice(runs.findLastIndex((run) => own.includes(run)));
  for (const [at, [before]] of past.entries()) {
    const after = past[at - 1]?.at(-1);
    if (after === undefined || !isPredecessor(before, after, options)) continue;
    const isProven = (await options.lineages.relation(before, after)) === 'contradicts';
    const loss = await lossOf(before, newest, isProven, options);
    if (loss === undefined || (after !== newest && !(await lossOf(before, after, isProven, options)))) continue;
    const message = `the newest backup, ${nameOf(newest)}, has another history than ${nameOf(before)}, and has lost ${loss}. If the cluster lost its data, copy that backup to a safe place before the backup job removes it. If the change was intended, move the earlier backups out of the folder${twoJobsAdvice(after, before)}`;
    return [{ code: 'lost', message }];
  }
  return [];
}

/** Returns the same text for the backups of one job, even if `snapshot save --dir` has put another cluster ID in a name. */
const jobWithoutId = (backup: CheckedBackup): string => jobKeyOf(backup).replace(/etcd-[\da-f]+(?=-\*-r0\.db$)/, '');

/** Whether `after` took the place of `before`. If not, the two files may be the latest backups of two clusters. */
function isPredecessor(before: CheckedBackup, after: CheckedBackup, { isStale }: CompareOptions): boolean {
  if (gapMsOf(before, after) === 0 || followsAsCopy(after, before)) return false;
  if (jobWithoutId(before) === jobWithoutId(after) || isStale(before)) return true;
  return dirname(before.path) === dirname(after.path) && !isOtherCluster(before, after);
}

/**
 * If `later` has fewer keys than `earlier` and lacks most of them, says how many it lacks. Keys with a lease are not
 * counted, because they disappear in a healthy cluster too.
 * @param isProven false if `later` may just have replaced its keys, as a queue does. It must then have less than half as
 * many keys.
 */
function lossOf(
  earlier: CheckedBackup,
  later: CheckedBackup,
  isProven: boolean,
  options: ExamineOptions,
): Promise<string | undefined> {
  return withBackup(earlier, options, (older) =>
    withBackup(later, options, async (newer) => {
      const [had, has] = [await countKeys(older, options), await countKeys(newer, options)];
      if (has.permanent >= (isProven ? had.permanent : had.permanent / 2)) return undefined;
      let lost = 0;
      for await (const { before, after } of diffKeys(older, newer, { signal: options.signal }))
        if (after === undefined && before?.peek().lease === 0n) lost++;
      const kind = had.all === had.permanent ? 'keys' : 'keys without a lease';
      return lost > had.permanent / 2 ? `${lost} of that backup's ${had.permanent} ${kind}` : undefined;
    }),
  );
}

async function countKeys(database: Database, { signal }: ExamineOptions): Promise<{ all: number; permanent: number }> {
  const counts = { all: 0, permanent: 0 };
  for await (const key of liveKeys(database, { signal })) {
    counts.all++;
    if (key.peek().lease === 0n) counts.permanent++;
  }
  return counts;
}

/**
 * Warns if the revision of the backups has stopped rising. A member that is cut off from its cluster still serves
 * snapshots, and their bytes differ, so only the revision reveals the problem. The check applies only to Kubernetes,
 * which renews its leases every few seconds and is therefore never idle.
 * @param job the backups of one job, the newest first
 */
export async function findStalledRevision(
  job: readonly CheckedBackup[],
  nowMs: number,
  maxAgeMs: number,
  options: ExamineOptions,
): Promise<BackupWarning[]> {
  const [newest] = job;
  const first = job.findLast(({ revision }) => revision === newest?.revision);
  if (newest?.revision === undefined || first === undefined || first.fingerprint === newest.fingerprint) return [];
  const sinceMs = nowMs - (first.savedAtMs ?? nowMs);
  if (sinceMs <= maxAgeMs) return [];
  const range = prefixRange(utf8Encode(KUBERNETES_LEASES));
  const hasLeases = (database: Database): Promise<boolean> => hasKeysIn(database, { range, signal: options.signal });
  // Errors are ignored here, because `compareWithEarlier` already reports a backup that cannot be opened again.
  if (!(await withBackup(newest, options, hasLeases).catch(() => false))) return [];
  const message = `${nameOf(newest)} has the same revision as ${nameOf(first)}, which is ${ageText(sinceMs)} old, but Kubernetes writes all the time. Check that the backup job reads from a member of the running cluster`;
  return [{ code: 'unchanged', message }];
}

/** The first backup of a second cluster's job looks like a job that was renamed and now saves the wrong cluster. */
const twoJobsAdvice = (later: CheckedBackup, earlier: CheckedBackup): string =>
  jobWithoutId(later) === jobWithoutId(earlier)
    ? ''
    : '. If the files come from two jobs, give each cluster its own folder, and name each folder as an argument';

function breakWarning(later: CheckedBackup, earlier: CheckedBackup): BackupWarning {
  const advice = `check the endpoint of the backup job. If the job now saves the right cluster, move the backups of the other history out of the folder${twoJobsAdvice(later, earlier)}`;
  if (isOtherCluster(later, earlier)) {
    const message = `${nameOf(later)} comes from a different cluster than ${nameOf(earlier)}: they have no member in common. Unless the cluster was restored, ${advice}`;
    return { code: 'cluster', message };
  }
  const message = `${nameOf(later)} (revision ${later.revision}) does not continue the history of ${nameOf(earlier)} (revision ${earlier.revision}). Unless the cluster was restored or its keys were replaced, ${advice}`;
  return { code: 'history', message };
}

/**
 * Whether two files without dates in their names were probably copied one after the other, assuming at least 1 MB/s.
 */
const followsAsCopy = (later: CheckedBackup, earlier: CheckedBackup): boolean =>
  !later.nameTime &&
  !earlier.nameTime &&
  (later.savedAtMs ?? 0) - (earlier.savedAtMs ?? 0) < 500 + (later.size ?? 0) / 1000;

/**
 * Returns the newest backup that has keys. Keys with a lease disappear in a healthy cluster too, so they count only if
 * `hasBreak` is set. `hasBreak` means that some backup does not continue the previous backup.
 */
async function findFilled(
  backups: readonly CheckedBackup[],
  hasBreak: boolean,
  options: ExamineOptions,
): Promise<CheckedBackup | undefined> {
  for (const backup of backups.filter(({ revision = 0n }) => revision > 1n)) {
    const keys = await withBackup(backup, options, (database) => keysIn(database, options));
    if (keys === 'permanent' || (keys === 'leased' && hasBreak)) return backup;
  }
  return undefined;
}

async function keysIn(database: Database, { signal }: ExamineOptions): Promise<'none' | 'leased' | 'permanent'> {
  let hasKeys = false;
  for await (const key of liveKeys(database, { signal })) {
    if (key.peek().lease === 0n) return 'permanent';
    hasKeys = true;
  }
  return hasKeys ? 'leased' : 'none';
}
