/** Warns if the data in the newest backup may be older than the reported age. */
import { basename, relative } from 'node:path';
import { formatSize, isPresent } from '../../../base/index.ts';
import { hasPartOfDate } from './dates.ts';
import { COPY_WINDOW_MS } from './lineages.ts';
import { ageText, type BackupWarning, type CheckedBackup, isEncrypted, nameOf } from './results.ts';

export interface Evidence {
  readonly newest: CheckedBackup;
  /** The backups of the job that made `newest`, the newest first. */
  readonly job: readonly CheckedBackup[];
  /** The backups of all jobs in the series, the newest first. */
  readonly all: readonly CheckedBackup[];
  readonly nowMs: number;
  /** Undefined if the user has set no limit. */
  readonly maxAgeMs: number | undefined;
}

/** A defragmentation rarely shrinks a database by more than this factor. */
const MAX_SHRINKING = 10;

export const doubtsAbout = (evidence: Evidence): BackupWarning[] =>
  [ageDoubt(evidence), copyDoubt(evidence), sizeDoubt(evidence)].filter((each) => each !== undefined);

const isTooOld = ({ nowMs, maxAgeMs = Infinity }: Evidence, savedAtMs = nowMs): boolean => nowMs - savedAtMs > maxAgeMs;

const TIME_ADVICE = 'Put the time in the names, as `date +%FT%H%M%z` prints it, or keep the mtimes when copying';

const ageWarning = (message: string): BackupWarning => ({ code: 'age', message });

function ageDoubt(evidence: Evidence): BackupWarning | undefined {
  const { newest, all, nowMs, maxAgeMs } = evidence;
  const { nameTime, timeFrom } = newest;
  if (nameTime?.isSettled === false) {
    const range = `${dayText(nameTime.earliestMs)} or as ${dayText(nameTime.latestMs)}`;
    return ageWarning(
      `the date of ${nameOf(newest)} can be read as ${range}, and the later date was used. Write dates as YYYY-MM-DD, as \`date +%FT%H%M%z\` does`,
    );
  }
  if (maxAgeMs === undefined || isTooOld(evidence, newest.savedAtMs)) return undefined;
  if (newest.sharedDate?.isDoubtful)
    return ageWarning(
      `the age of ${nameOf(newest)} is from its mtime, because ${newest.sharedDate.text} is in the names of backups that were written at different times. If that is their date, the backup is too old. ${TIME_ADVICE}`,
    );
  const isCopied = wereWrittenTogether(evidence);
  if (nameTime !== undefined) {
    if (!isTooOld(evidence, nameTime.earliestMs) || (timeFrom === 'mtime' && !isCopied)) return undefined;
    const lack = nameTime.hasTime ? 'an abbreviation that stands for several time zones' : 'no time of day';
    return ageWarning(
      `the name of ${nameOf(newest)} has ${lack}, and the file was copied or comes from another time zone, so it may be up to ${ageText(nowMs - nameTime.earliestMs)} old. ${TIME_ADVICE}`,
    );
  }
  if (isCopied)
    return ageWarning(
      `the age of ${nameOf(newest)} is from its mtime, which may be the time when the file was copied: other backups were written at the same time. ${TIME_ADVICE}`,
    );
  // A copy would have given all files nearly the same mtime. That case was handled above, so the mtimes of several
  // backups can be trusted.
  if (all.length > 1) return undefined;
  if (hasPartOfDate(relative(newest.root, newest.path) || basename(newest.path)))
    return ageWarning(
      `the date in the name of ${nameOf(newest)} cannot be read, so the age is from its mtime. ${TIME_ADVICE}`,
    );
  if (!isPresent(`${newest.path}.part`)) return undefined;
  return ageWarning(
    `${newest.path}.part shows that the last save has not finished, and the age of ${nameOf(newest)} is only from its mtime. ${TIME_ADVICE}`,
  );
}

const dayText = (ms: number): string =>
  new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

/** The intervals between the times at which the files were written, the most recent interval first. */
const gapsOf = (backups: readonly CheckedBackup[]): number[] => {
  const originals = backups.filter(({ copyOf, nameTime }) => copyOf === undefined || nameTime === undefined);
  const times = originals
    .map(({ modifiedMs = 0, archivedMs = Infinity }) => Math.min(modifiedMs, archivedMs))
    .toSorted((a, b) => b - a);
  return times.slice(1).map((ms, at) => (times[at] ?? 0) - ms);
};

/** Whether the last two files of the job, or all files of the series, were written one right after the other. */
function wereWrittenTogether({ job, all, maxAgeMs = Infinity }: Evidence): boolean {
  const maxGapMs = Math.min(COPY_WINDOW_MS, maxAgeMs / 10);
  const gaps = gapsOf(all);
  return (gapsOf(job)[0] ?? Infinity) < maxGapMs || (gaps.length > 0 && gaps.every((gapMs) => gapMs < maxGapMs));
}

function copyDoubt(evidence: Evidence): BackupWarning | undefined {
  const { newest, job, all, nowMs, maxAgeMs } = evidence;
  if (newest.fingerprint === undefined) return undefined;
  const isEqual = ({ fingerprint }: CheckedBackup): boolean => fingerprint === newest.fingerprint;
  if (newest.identity?.isUnique ?? true) {
    const copy = job.find((each) => isEqual(each) && (each.ownTimeMs ?? 0) > (newest.ownTimeMs ?? 0));
    if (copy === undefined) return undefined;
    const message = `${nameOf(copy)} is a copy of ${nameOf(newest)}, and is therefore just as old. Check that the backup job still saves snapshots`;
    return { code: 'copy', message };
  }
  const first = all.findLast(isEqual);
  if (first?.savedAtMs === undefined || first.savedAtMs === newest.savedAtMs) return undefined;
  // If even the job's oldest remaining backup is identical to the newest, all of them may be copies of a still older
  // backup that has been deleted.
  const mayBeOlder = job.includes(first) && (maxAgeMs === undefined || job.every(isEqual));
  // A name without a time of day leaves the whole day open, and the mtime of a copy does not narrow it.
  const hasOnlyName = first.timeFrom === 'name' || wereWrittenTogether(evidence);
  const earliestMs = hasOnlyName ? Math.min(first.nameTime?.earliestMs ?? Infinity, first.savedAtMs) : first.savedAtMs;
  if (!mayBeOlder && !isTooOld(evidence, earliestMs)) return undefined;
  const age =
    mayBeOlder || isTooOld(evidence, first.savedAtMs)
      ? `is ${ageText(nowMs - first.savedAtMs)}`
      : `may be up to ${ageText(nowMs - earliestMs)}`;
  const message = `${nameOf(newest)} has the same content as ${nameOf(first)}, which ${age} old. Either the cluster is idle, or the backup job copies an old file. To tell these cases apart, let the job write a key before each snapshot`;
  return { code: 'copy', message };
}

/** Warns if an encrypted backup is far smaller than earlier backups. Its size is all that can be checked. */
function sizeDoubt({ newest, job }: Evidence): BackupWarning | undefined {
  const { size = 0 } = newest;
  const larger = isEncrypted(newest) ? job.find((each) => (each.size ?? 0) > MAX_SHRINKING * size) : undefined;
  if (larger === undefined) return undefined;
  const message = `${nameOf(newest)} has only ${formatSize(size)}, but ${nameOf(larger)} has ${formatSize(larger.size ?? 0)}. Decrypt it and verify it`;
  return { code: 'size', message };
}
