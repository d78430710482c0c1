/**
 * The JSON of etcdutl's `inspect`, `wal`, `salvage` and `compact`.
 * docs/reference/json.md is generated from these types and comments.
 */
import type { UpgradeJson } from './doctor.ts';

export interface InspectJson {
  /** An entry for each data directory. */
  readonly members: readonly InspectedMember[];
  /** The data directories with the most recent data. Empty if the directories have different cluster IDs. */
  readonly furthest: readonly string[];
  /** Present with `--upgrade-to`. */
  readonly upgrade?: UpgradeJson;
}

export interface InspectedMember {
  /** The data directory. */
  readonly dataDir: string;
  /** The directory of the log, if `--wal-dir` names it. */
  readonly walDir: string | null;
  /** Whether etcd starts on these files. `unsafe` means that it may fail, or start with wrong data. */
  readonly starts: 'yes' | 'no' | 'unsafe';
  /** The etcd release for which `starts` was predicted. */
  readonly release: string | null;
  /** The release that wrote the files, if this program does not know it. */
  readonly laterRelease: string | null;
  /** Set if the files have obstacles to the next etcd release. It is `null` with `--upgrade-to`. */
  readonly nextRelease: NextReleaseEntry | null;
  /** Whether etcd needs root to open the files, although it seems to run as another user. */
  readonly needsRoot: boolean;
  /** Whether the files remain from a first start or a join that did not finish. */
  readonly neverJoined: boolean;
  /** The member's ID. */
  readonly memberId: string | null;
  /** The cluster's ID. */
  readonly clusterId: string | null;
  /** The member's name. */
  readonly name: string | null;
  /** The state of the database file. */
  readonly database: DatabaseState | null;
  /** The state of the write-ahead log. */
  readonly log: LogState | null;
  /** The term of the last entry in the log or the database. */
  readonly term: bigint;
  /** The index of the last entry in the log or the database. */
  readonly index: bigint;
  /** The problems of the files. */
  readonly findings: readonly FileFinding[];
  /** Whether a salvage needs `--base`. */
  readonly needsBackup: boolean;
  /** Alternative ways to proceed, the least destructive first. */
  readonly nextSteps: readonly string[];
}

export interface NextReleaseEntry {
  /** The next release, such as `3.7`. */
  readonly release: string;
  /** The obstacles, as texts. */
  readonly obstacles: readonly string[];
  /** The command that prints the obstacles' fixes. */
  readonly command: string;
}

export interface DatabaseState {
  /** The index of the last applied entry. */
  readonly index: bigint;
  /** The latest revision. */
  readonly revision: bigint;
  /** Whether the newest records are lost, so that the real revision may have been higher. */
  readonly partial: boolean;
}

export interface LogState {
  /** The index of the first entry. */
  readonly firstIndex: bigint;
  /** The index of the last entry. */
  readonly lastIndex: bigint;
  /** The index of the last entry that is known to be committed. */
  readonly commit: bigint;
}

export interface FileFinding {
  /** The affected files. */
  readonly part: 'database' | 'log' | 'snap';
  /** A `fatal` finding keeps etcd from starting, but a `notice` does not. */
  readonly severity: 'fatal' | 'unsafe' | 'notice';
  /** The description. */
  readonly message: string;
}

export interface WalJson {
  /** The index of the entry. */
  readonly index: bigint;
  /** The term of the entry. */
  readonly term: bigint;
  /** Whether the entry is known to be committed. */
  readonly committed: boolean;
  /** The user who made the request. It is empty if the entry names no user. */
  readonly user: string;
  /** The kind of the request, such as `put`. */
  readonly kind: string;
  /**
   * The fields of the request, with whole keys and values. Zero and empty fields are left out, and passwords and
   * tokens are masked.
   */
  readonly request: object;
}

export interface SalvageJson {
  /** How far [the result can be trusted](../guides/rescue.md#salvage). */
  readonly verdict: 'exact' | 'unverified' | 'doubtful';
  /** The snapshot that was written. */
  readonly output: string;
  /** The database that the entries were applied to, or `null` if the log alone was enough. */
  readonly database: string | null;
  /** The number of log entries that were applied. */
  readonly replayedEntries: number;
  /** The index of the last applied entry. */
  readonly index: bigint;
  /** The snapshot's revision. */
  readonly revision: bigint;
  /** The snapshot's compacted revision. */
  readonly compactRevision: bigint;
  /** The number of keys. */
  readonly keys: number;
  /** The number of leases. */
  readonly leases: number;
  /** The number of users. */
  readonly users: number;
  /** The number of roles. */
  readonly roles: number;
  /** The number of members. */
  readonly members: number;
  /** Warnings to read before a restore, even if the verdict is `exact`. */
  readonly warnings: readonly string[];
  /** The suggested steps. The last step restores the snapshot. */
  readonly nextSteps: readonly string[];
  /** Whether authentication is on. */
  readonly authEnabled: boolean;
  /** The reasons for the verdict `doubtful`. */
  readonly doubts: readonly DoubtEntry[];
}

export interface DoubtEntry {
  /** The kind of the doubt. */
  readonly kind:
    | 'auth'
    | 'base'
    | 'bucket'
    | 'digest'
    | 'entries'
    | 'lease'
    | 'log'
    | 'mismatch'
    | 'release'
    | 'revisions'
    | 'root'
    | 'unlinked'
    | 'v2'
    | 'value';
  /** The description. */
  readonly message: string;
  /** All affected keys. */
  readonly keys: readonly Uint8Array[];
  /** All affected ranges of revisions. */
  readonly revisions: readonly DoubtedRevisions[];
}

export interface DoubtedRevisions {
  /** The first revision. */
  readonly from: bigint;
  /** The last revision, or `null` for an open-ended range. */
  readonly to: bigint | null;
}

export interface CompactJson {
  /** The data directory. */
  readonly dataDir: string;
  /** Whether this was a dry run. */
  readonly dryRun: boolean;
  /** The member's ID. */
  readonly memberId: string;
  /** The current revision, which is also the compacted revision. */
  readonly revision: bigint;
  /** The number of keys. */
  readonly keys: number;
  /** The number of leases. */
  readonly leases: number;
  /** The number of users. */
  readonly users: number;
  /** The number of log entries that the old database lacked. */
  readonly appliedEntries: number;
  /** The number of old and deleted versions of keys that were removed. */
  readonly removedRecords: number;
  /** The number of NOSPACE alarms that were disarmed. */
  readonly disarmedAlarms: number;
  /** The size of the old database. */
  readonly sizeBefore: number;
  /** The size of the new database. */
  readonly sizeAfter: number;
  /** Whether the new database still fills the quota, or `null` without `--quota-backend-bytes`. */
  readonly aboveQuota: boolean | null;
  /** The warnings, as texts. */
  readonly warnings: readonly string[];
}
