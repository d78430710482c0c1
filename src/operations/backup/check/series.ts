/** Judges the backups of one path as a series: does a restore of the newest backup give recent data? */
import { basename } from 'node:path';
import { DAY_MS } from '../../../base/time/units.ts';
import { groupBy } from '../../../base/collections/group-by.ts';
import { formatMs, messageOf } from '../../../base/index.ts';
import { pushAll } from '../../../base/collections/long-lists.ts';
import { isUnconfirmed } from '../files.ts';
import { splitIntoClusters } from './clusters.ts';
import { compareWithEarlier, findStalledRevision } from './compare.ts';
import { WRITING_MS } from './dates.ts';
import { doubtsAbout } from './doubts.ts';
import type { BackupState, ExamineOptions } from './examine.ts';
import { Lineages } from './lineages.ts';
import { jobKeyOf, withoutPacking } from './names.ts';
import {
  ageText,
  type BackupProblem,
  type BackupWarning,
  type CheckedBackup,
  type Findings,
  isEncrypted,
  nameOf,
} from './results.ts';

export interface SeriesOptions extends ExamineOptions {
  /** The maximum age of the newest sound backup. */
  readonly maxAgeMs?: number | undefined;
  /** Whether encrypted files count as backups, although only their age is known. */
  readonly acceptEncrypted?: boolean | undefined;
}

export interface Verdict extends Findings {
  /** For each cluster, the newest backup that is sound, or is encrypted and accepted by the user. */
  readonly clusters: readonly CheckedBackup[];
  /** The backups that a job made of another history, before the job recovered. */
  readonly strays?: readonly CheckedBackup[];
}

/** How far the clock of the host that made a backup may be ahead of this host's clock. */
const MAX_SKEW_MS = 60 * 60_000;

/** @param backups the newest first @throws the signal's reason */
export async function judgeSeries(
  backups: readonly CheckedBackup[],
  nowMs: number,
  options: SeriesOptions,
): Promise<Verdict> {
  const { maxAgeMs, acceptEncrypted = false } = options;
  const usable = usableAmong(backups, acceptEncrypted);
  // Ignore backups dated in the future. Such a backup would look recent until its date, even if the backup job had
  // stopped.
  const dated = usable.filter(({ savedAtMs = Infinity }) => savedAtMs <= nowMs + MAX_SKEW_MS);
  const [newest] = dated;
  const problems = countProblems(backups, newest ?? usable[0], acceptEncrypted);
  if (maxAgeMs !== undefined) pushAll(problems, ageProblems(usable, newest, nowMs, maxAgeMs));
  if (newest === undefined) return { clusters: [], problems, warnings: [] };
  try {
    const verdict = await judgeClusters(dated, nowMs, options);
    return { ...verdict, problems: [...problems, ...verdict.problems] };
  } catch (error) {
    options.signal?.throwIfAborted();
    const message = `${nameOf(newest)} could not be compared with the backups before it: ${messageOf(error)}`;
    return { clusters: [newest], problems: [...problems, { code: 'unreadable', message }], warnings: [] };
  }
}

/** @param all the usable backups, the newest first @throws if a file has changed since it was examined */
async function judgeClusters(all: readonly CheckedBackup[], nowMs: number, options: SeriesOptions): Promise<Verdict> {
  const { maxAgeMs } = options;
  const isStale = ({ savedAtMs = 0 }: CheckedBackup): boolean => nowMs - savedAtMs > (maxAgeMs ?? Infinity);
  const lineages = new Lineages(options);
  const clusters = await splitIntoClusters(all, (backup) => maxAgeMs !== undefined && !isStale(backup), lineages);
  const problems: BackupProblem[] = [];
  const warnings: BackupWarning[] = [];
  const strays: CheckedBackup[] = [];
  for (const { newest, chains, isProven } of clusters) {
    const [job = []] = groupBy(chains[0] ?? [], jobKeyOf).values();
    pushAll(warnings, doubtsAbout({ newest, job, all, nowMs, maxAgeMs }));
    for (const chain of chains) {
      const findings = await compareWithEarlier(chain, { ...options, lineages, isStale });
      pushAll(problems, findings.problems);
      pushAll(warnings, findings.warnings);
      pushAll(strays, findings.strays);
    }
    if (maxAgeMs === undefined) continue;
    pushAll(warnings, await findStalledRevision(job, nowMs, maxAgeMs, options));
    // If every cluster has only old backups, `ageProblems` has already reported that.
    if (!isStale(newest) || all.every(isStale)) continue;
    const message = `${nameOf(newest)} is the newest backup of ${isProven ? '' : 'what seems to be '}another cluster, and is ${ageText(nowMs - (newest.savedAtMs ?? 0))} old${zoneHint(newest, nowMs, maxAgeMs)}. If that cluster needs no more backups, move its backups out of the folder`;
    // A single backup may have been saved by hand, so it does not show that a job has stopped.
    if (isProven && job.length > 1) problems.push({ code: 'stale', message });
    else warnings.push({ code: 'cluster', message });
  }
  return { clusters: clusters.map(({ newest }) => newest), strays, problems, warnings };
}

function namesEtcdData({ path, entry }: CheckedBackup): boolean {
  const name = basename(entry ?? path);
  return /etcd|snap|\bdb\b/i.test(name) && !/(?<![a-z])(pki|cert|ssl|tls|config|manifest)/i.test(name);
}

/**
 * Returns the sound backups and the accepted encrypted files. If the names distinguish encrypted snapshots from other
 * encrypted files, such as certificates, only the snapshots are accepted.
 */
function usableAmong(backups: readonly CheckedBackup[], acceptEncrypted: boolean): CheckedBackup[] {
  const needsName = backups.some(namesEtcdData);
  const isAccepted = (backup: CheckedBackup): boolean =>
    acceptEncrypted && isEncrypted(backup) && (!needsName || namesEtcdData(backup));
  const usable = backups.filter((backup) => backup.state === 'sound' || isAccepted(backup));
  // A member that was cut off goes on saving old data under new dates. During a CORRUPT alarm, the same revision may have wrong data.
  const isOutdated = (backup: CheckedBackup): boolean =>
    isUnconfirmed(backup) &&
    usable.some((other) => !isUnconfirmed(other) && (other.revision ?? 0n) >= (backup.revision ?? Infinity));
  return usable.filter((backup) => !isOutdated(backup));
}

function countProblems(
  backups: readonly CheckedBackup[],
  newest: CheckedBackup | undefined,
  acceptEncrypted: boolean,
): BackupProblem[] {
  const checked = new Set(backups.filter(({ state }) => state === 'sound').map(({ path }) => withoutPacking(path)));
  const newestMs = newest?.savedAtMs ?? -Infinity;
  const isCompanion = (backup: CheckedBackup): boolean =>
    newest !== undefined &&
    namesEtcdData(newest) &&
    !namesEtcdData(backup) &&
    (backup.savedAtMs ?? 0) < newestMs + WRITING_MS;
  // An unchecked backup does not matter if a sound backup is newer, or if it is an encrypted copy of a sound backup.
  const isNeeded = (backup: CheckedBackup): boolean =>
    (backup.savedAtMs ?? 0) > newestMs &&
    !checked.has(withoutPacking(backup.path)) &&
    !isCompanion(backup) &&
    !(acceptEncrypted && isEncrypted(backup) && newest);
  const problem = (code: BackupState & BackupProblem['code'], what: string): BackupProblem[] => {
    const count = backups.filter((each) => each.state === code && (code !== 'unchecked' || isNeeded(each))).length;
    return count === 0 ? [] : [{ code, message: `${count} of ${backups.length} backups ${what}` }];
  };
  const cause = backups.find((backup) => backup.state === 'unreadable' && backup.needsTemporaryFile)?.detail;
  return [
    ...problem('damaged', 'damaged'),
    ...problem('unreadable', cause === undefined ? 'could not be read' : `could not be read: ${cause}`),
    ...problem('unchecked', `cannot be checked, and ${newest ? 'no newer backup' : 'no backup'} is known to be sound`),
  ];
}

const stale = (message: string): BackupProblem[] => [{ code: 'stale', message }];

function ageProblems(
  usable: readonly CheckedBackup[],
  newest: CheckedBackup | undefined,
  nowMs: number,
  maxAgeMs: number,
): BackupProblem[] {
  const [first] = usable;
  if (first === undefined) return [];
  if (first.savedAtMs === undefined)
    return stale(
      `${nameOf(first)} is ${first.detail}. To trust its mtime, give the path of that data directory itself`,
    );
  if (newest?.savedAtMs === undefined)
    return stale('the time of every sound backup is in the future: check the clocks');
  const ageMs = nowMs - newest.savedAtMs;
  if (ageMs <= maxAgeMs) return [];
  const kind = newest.state === 'sound' ? 'sound' : 'encrypted';
  return stale(
    `the newest ${kind} backup is ${ageText(ageMs)} old, more than ${formatMs(maxAgeMs)}${zoneHint(newest, nowMs, maxAgeMs)}`,
  );
}

/**
 * If a backup is too old only by the time in its name, says that the name may be in another time zone. The check cannot
 * just assume that zone, because a copy that is made some hours after each backup has the same mtimes.
 */
function zoneHint({ nameTime, modifiedMs = 0, copyOf }: CheckedBackup, nowMs: number, maxAgeMs: number): string {
  if (nameTime === undefined || copyOf !== undefined || nowMs - modifiedMs > maxAgeMs) return '';
  const advice =
    'If so, set TZ to the time zone of the host that makes the backups, or put the zone in the names, as `date +%FT%H%M%z` does';
  if (nameTime.mtimeZone !== undefined)
    return `. Its mtime is recent enough, and agrees with its name in ${nameTime.mtimeZone}, so the name may be in that time zone. ${advice}`;
  if (nameTime.hasTime || modifiedMs - nameTime.latestMs > DAY_MS) return '';
  return `. Its mtime is recent enough, so the date in its name may be from another time zone. ${advice}`;
}
