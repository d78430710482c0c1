/**
 * Decides whether a backup belongs to a log and to a damaged database. The evidence is keys and values. Ids and indexes
 * prove nothing, because they repeat after a restore and in clusters with the same configuration.
 */

/** The result of comparing a backup with the log entries up to the backup's index. */
export interface LogEvidence {
  /** The number of the backup's keys whose value is in the log, and the number of keys that the log contradicts. */
  readonly confirmedKeys: number;
  readonly contradictedKeys: number;
  /** Whether the backup's newest record is among the confirmed records. */
  readonly isNewestConfirmed: boolean;
  /** The log's entry at the backup's index. A backup that stores no term `fits` any entry. */
  readonly entry: 'fits' | 'other-term' | 'missing';
  /** Whether the log has a clean end before the backup's index. */
  readonly endsBeforeBackup: boolean;
  /** Whether `snapshot restore` created the log. */
  readonly isRestored: boolean;
  /** Whether the revisions that clients compared show that the member had the backup's revision at the backup's index. */
  readonly isRevisionConfirmed: boolean;
}

/**
 * - `origin`: the cluster may have been restored from the backup, so the whole log comes after the backup
 * - `foreign`: the backup has another history
 * - `confirmed`: the log leads up to the backup, and continues from the backup's index
 * - `unconfirmed`: the log neither confirms nor contradicts that it continues from the backup's index
 */
export type LogRelation = 'origin' | 'foreign' | 'confirmed' | 'unconfirmed';

export function relateToLog(log: LogEvidence): LogRelation {
  const { confirmedKeys, contradictedKeys, entry } = log;
  // A restore starts the indexes again. So the backup's index is a position in a restored log only if everything fits.
  const fitsAtIndex = confirmedKeys > 0 && contradictedKeys === 0 && entry !== 'other-term' && !log.endsBeforeBackup;
  if (log.isRestored && !fitsAtIndex) return 'origin';
  if (contradictedKeys > confirmedKeys || entry === 'other-term') return 'foreign';
  // The clients of a restored cluster may put the same values again as before its backup, so values alone are no proof.
  if (log.isRestored && !log.isRevisionConfirmed) return 'unconfirmed';
  return entry === 'fits' && log.isNewestConfirmed ? 'confirmed' : 'unconfirmed';
}

/** The evidence that the replay of the log on the backup has produced the member's own history. */
export interface ReplayEvidence {
  readonly log: LogRelation;
  /** Whether the log's owner is a member in the result. True if the log names no owner. */
  readonly hasOwner: boolean;
  /** Whether the backup has no records, shares a record with the database, or shares none. */
  readonly backupRecords: 'none' | 'shared' | 'not-shared';
  /** The same for the revisions that the replay has added. */
  readonly replayedRecords: 'none' | 'shared' | 'not-shared';
  /** Whether a restore raised the revision, and damage hides which records came last before that. */
  readonly isEndHidden: boolean;
}

/** Whether the log or the database confirms that the backup has the member's history. */
export function isBaseConfirmed(evidence: ReplayEvidence): boolean {
  const { backupRecords, replayedRecords } = evidence;
  if (evidence.log === 'confirmed' && evidence.hasOwner) return true;
  // Normally, equal revisions of the replayed records confirm that the database continues this very backup. A restore
  // with `--bump-revision` removes that evidence, so the records before the bump must be readable instead.
  if (backupRecords === 'not-shared' || evidence.isEndHidden) return false;
  return replayedRecords === 'shared' || (replayedRecords === 'none' && backupRecords === 'shared');
}
