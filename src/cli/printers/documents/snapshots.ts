/**
 * The JSON of the commands that save, list, verify and restore snapshots.
 * docs/reference/json.md is generated from these types and comments.
 */

export interface SavedJson {
  /** The new file. */
  readonly path: string;
  /** The size of the file. */
  readonly size: number;
  /** The hash of the whole file, in hexadecimal. */
  readonly sha256: string;
  /** The snapshot's revision. */
  readonly revision: bigint;
  /** The snapshot's number of keys. */
  readonly keys: number;
  /** The paths of the older snapshots that were removed. */
  readonly removed: readonly string[];
  /** Whether the command confirmed that the snapshot has all committed writes. */
  readonly current: boolean;
  /** The warnings, as texts. */
  readonly warnings: readonly string[];
}

export interface SnapshotListJson {
  /** The files that `snapshot save --dir` has named. */
  readonly snapshots: readonly ListedSnapshot[];
}

export interface ListedSnapshot {
  /** The file. */
  readonly path: string;
  /** The ID of the snapshot's cluster. */
  readonly cluster_id: string;
  /** The snapshot's [series of backups](snapshots.md#rotation), numbered from 1. */
  readonly history: number;
  /** The time at which it was saved. */
  readonly saved_at: string;
  /** The size of the file. */
  readonly size: number;
  /** The snapshot's revision. */
  readonly revision: bigint;
  /** Whether the file has passed the verification. */
  readonly sound: boolean;
  /** Why a file that is not sound cannot be restored. */
  readonly problem?: string;
  /**
   * The `--keep` rules that keep the snapshot: `last`, `within`, `daily`, `weekly` or `monthly`. `other` means that
   * rotation leaves it alone, and an empty list that it would be removed. Absent without `--keep` flags.
   */
  readonly kept_by?: readonly string[];
}

export interface VerifyJson {
  /** True if no problem was found. A missing digest is allowed. */
  readonly sound: boolean;
  /** The state of the SHA-256 at the end of the file. */
  readonly digest: 'matches' | 'differs' | 'absent';
  /** The number of database pages. */
  readonly pages: number;
  /** The number of records in the history. */
  readonly records: number;
  /** The number of leases. */
  readonly leases: number;
  /** The number of all problems. */
  readonly problemCount: number;
  /** The first problems, as texts. */
  readonly problems: readonly string[];
}

export interface BackupCheckJson {
  /** Whether the check has passed. */
  readonly ok: boolean;
  /** The reasons for a failure. */
  readonly problems: readonly BackupRemark[];
  /** The warnings, which fail the check only with `--strict`. */
  readonly warnings: readonly BackupRemark[];
  /** The newest backup that is sound or that `--accept-encrypted` accepts. `null` if there is none. */
  readonly newest: BackupJson | null;
  /** All backups that were found. */
  readonly backups: readonly BackupJson[];
  /** The files that are not backups. */
  readonly ignored: readonly IgnoredFile[];
}

export interface BackupRemark {
  /** One of [the codes of the check](backup-check.md). */
  readonly code: string;
  /** The description. */
  readonly message: string;
}

export interface IgnoredFile {
  /** The file. */
  readonly path: string;
  /** Why the file is ignored. */
  readonly detail: string;
}

export interface BackupJson {
  /** The age of the backup, if it is known. */
  readonly ageSeconds?: number;
  /** The time of the backup, if it is known. */
  readonly savedAt?: string;
  /** Where `savedAt` comes from. */
  readonly timeFrom?: 'name' | 'mtime';
  /** The size of the backup. */
  readonly size?: number;
  /** The snapshot's revision. */
  readonly revision?: bigint;
  /** The result of the verification. */
  readonly state: 'sound' | 'damaged' | 'unreadable' | 'unchecked';
  /** A remark on the state. */
  readonly detail?: string;
  /** The file or the data directory. */
  readonly path: string;
  /** The snapshot's name inside an archive. */
  readonly entry?: string;
  /** The original, if the backup is a copy of another file. A copy gets the original's time. */
  readonly copyOf?: string;
}

export interface RestoreJson {
  /** The name of the restored member. */
  readonly member: string;
  /** All members of the new cluster. */
  readonly members: readonly RestoredPeer[];
  /** The names of the snapshot's learners, which the new cluster lacks. */
  readonly learners_left_out: readonly string[];
  /** The snapshot's revision. */
  readonly revision: bigint;
  /** The revision of the restored member. */
  readonly revision_now: bigint;
  /** The ID of the new cluster. */
  readonly cluster_id: string;
  /** Where the old data directory is now. It is empty if there was no old data. */
  readonly moved_aside: string;
  /** Where the old log directory is now, if it was separate. */
  readonly wal_moved_aside?: string;
  /** The oldest release of etcd that supports the data, if that is 3.6 or later. */
  readonly oldest_release?: string;
}

export interface RestoredPeer {
  /** The member's name. */
  readonly name: string;
  /** The member's peer URLs. */
  readonly peer_urls: readonly string[];
}
