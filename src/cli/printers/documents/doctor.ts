/** The JSON of `doctor`, and of `--upgrade-to`. docs/reference/json.md is generated from these types and comments. */

export interface DoctorJson {
  /** True if no check failed and no result is unknown. */
  readonly ok: boolean;
  /** An entry for each finding, each skip and each check that passed. */
  readonly checks: readonly CheckEntry[];
  /** An entry for each kind of [earlier event](log-check.md#what-happened-earlier) that the check `log` has found. */
  readonly history?: readonly PastEventEntry[];
  /** [The evidence](doctor-screen.md) about each member whose log or node was read. */
  readonly evidence?: readonly EvidenceEntry[];
  /** The time of the report. */
  readonly time?: string;
  /** The cluster's ID. Absent if no endpoint has returned the member list. */
  readonly cluster_id?: string;
  /** The members of the cluster. */
  readonly members?: readonly MemberEntry[];
  /** The fix to begin with, if any finding has a fix. */
  readonly first_fix?: string;
  /** How long the checks took. */
  readonly took_ms: number;
  /** Present with `--objects`, if the objects could be read. */
  readonly objects?: ObjectCounts;
  /** Present with `--upgrade-to`. */
  readonly upgrade?: UpgradeJson;
}

export interface CheckEntry {
  /** The name of [the check](doctor-checks.md). */
  readonly check: string;
  /** The name of the affected member. Absent if the entry concerns the whole cluster or this client. */
  readonly member?: string;
  /** The result. `unknown` means that the check could not be made. */
  readonly level: 'ok' | 'skipped' | 'warn' | 'fail' | 'unknown';
  /** One of [the codes](doctor-codes.md), or `ok`. */
  readonly code: string;
  /** The finding, or the reason for the skip. Absent for a check that passed. */
  readonly text?: string;
  /** The suggested command or action. */
  readonly fix?: string;
  /** The flags that the fix sets in the member's configuration. */
  readonly edits?: readonly SettingEdit[];
  /** Named figures, with durations in milliseconds. For a passed check, these are the figures closest to its limit. */
  readonly values?: Readonly<Record<string, string | number>>;
  /** All figures of a check that passed. */
  readonly measured?: readonly Measured[];
}

export interface SettingEdit {
  /** The name of etcd's flag, without dashes. */
  readonly flag: string;
  /** The new value. Absent if the fix removes the flag. Words in capitals, such as `FILE`, are placeholders. */
  readonly value?: string;
}

export interface Measured {
  /** The name of the measured member. */
  readonly member?: string;
  /** Named figures. */
  readonly values: Readonly<Record<string, string | number>>;
}

export interface PastEventEntry {
  /** The name of the member. */
  readonly member?: string;
  /**
   * The code of a finding, such as `disk-stalls`, or how a run ended: `signal`, `killed`, `silent` (probably killed),
   * `out-of-memory`, `start-timeout`, `never-started`, `error`, `panic`, `reboot` or `unknown`.
   */
  readonly kind: string;
  /** How often the event happened. */
  readonly count: number;
  /** The description of the event. */
  readonly text: string;
  /** The time of the first event. Absent if the log lacks the year or the zone. */
  readonly first_time?: string;
  /** The time of the last event. Absent if the log lacks the year or the zone. */
  readonly last_time?: string;
}

export interface EvidenceEntry {
  /** The name of the member. */
  readonly member?: string;
  /** The member's state now, or at the end of the given log. */
  readonly state: 'down' | 'stopping' | 'starting' | 'serving' | 'unknown';
  /** The release of etcd. */
  readonly version?: string;
  /** The member's container image or executable. */
  readonly program?: string;
  /** The user that runs etcd. */
  readonly user?: string;
  /** The number of consecutive unplanned ends of etcd. */
  readonly end_count: number;
  /** How etcd last ended. */
  readonly last_end?: RunEndEntry;
  /** Which run of etcd wrote `lines`. */
  readonly run: 'ended' | 'present';
  /** The first and the latest errors of one run of etcd, without passwords. */
  readonly lines: readonly QuotedLineEntry[];
  /** The settings whose names or values appear in `lines`. */
  readonly settings: readonly MentionedSettingEntry[];
  /** The host names in `settings`. */
  readonly names: readonly ResolvedNameEntry[];
  /** The pod's startup and liveness probes, if a signal ended the run that wrote `lines`. */
  readonly probes: readonly string[];
  /** Where etcd listens for clients, according to its log. */
  readonly client_listeners?: readonly string[];
  /** Where etcd listens for peers, according to its log. */
  readonly peer_listeners?: readonly string[];
  /** With `--local`, who listens at the member's ports. */
  readonly ports: readonly PortEntry[];
  /** With `--local`, the data directory. */
  readonly data?: DataDirectoryEntry;
}

export interface RunEndEntry {
  /** `planned`, or an end that `history[].kind` lists. */
  readonly kind: string;
  /** The description of the end. */
  readonly text: string;
  /** The exit code, if the supervisor has recorded an error. */
  readonly exit_code?: number;
  /** The name of the signal, such as `SIGSEGV`. */
  readonly signal?: string;
  /** The time since etcd ended. Absent with `--log`. */
  readonly ago_ms?: number;
  /** How long etcd had run. */
  readonly lasted_ms?: number;
}

export interface QuotedLineEntry {
  /** `last` is the last line of a run without errors, and `other` is another program's error. */
  readonly kind: 'fatal' | 'error' | 'last' | 'other';
  /** The message with its error. */
  readonly text: string;
  /** The line's paths, addresses and figures, each as `name=value`. */
  readonly fields: readonly string[];
  /** The number of similar lines. */
  readonly count: number;
}

export interface MentionedSettingEntry {
  /** The flag, variable or key as it is written. */
  readonly name: string;
  /** The value. A secret is hidden. */
  readonly value: string;
  /** Where the value is from. */
  readonly origin: 'definition' | 'default' | 'log';
  /** The file that has the setting. */
  readonly file?: string;
}

export interface ResolvedNameEntry {
  /** The host name. */
  readonly name: string;
  /** What the name resolves to on the node. */
  readonly addresses: readonly string[];
}

export interface PortEntry {
  /** The port number. */
  readonly port: number;
  /** Who listens at the port. */
  readonly holder: 'nobody' | 'member' | 'other' | 'unknown';
  /** The address of the listening socket. */
  readonly host?: string;
  /** The ID of the listening process. */
  readonly pid?: number;
  /** The listening process's name. */
  readonly program?: string;
  /** The listening process's systemd unit. */
  readonly service?: string;
}

export interface DataDirectoryEntry {
  /** The path on the node. */
  readonly path: string;
  /** Whether the directory could be listed. */
  readonly state: 'missing' | 'unreadable' | 'present';
  /** The owner of the directory. */
  readonly owner?: string;
  /** The mode of the directory, in octal digits. */
  readonly mode?: string;
  /** The largest parts of the directory. */
  readonly parts: readonly DataPartEntry[];
  /** The free space on the directory's file system. */
  readonly free_size?: number;
  /** The stored alarms. Absent if they cannot be read. */
  readonly alarms?: readonly string[];
}

export interface DataPartEntry {
  /** The path within the directory. A star stands for the numbers in the names of similar files. */
  readonly path: string;
  /** The space that the part takes on the disk. */
  readonly size: number;
}

export interface MemberEntry {
  /** The member's name. */
  readonly name: string;
  /** The member's ID. */
  readonly id: string;
  /** `voter` is a voting member that has no leader, or that `doctor` could not reach. */
  readonly role: 'leader' | 'follower' | 'learner' | 'voter';
  /** The member's release of etcd. */
  readonly version?: string;
  /** The size of the member's database file. */
  readonly db_size?: number;
  /** The time since the member's process started. Absent if its metrics cannot be read. */
  readonly uptime_ms?: number;
}

export interface ObjectCounts {
  /** The number of Kubernetes objects. */
  readonly count: number;
  /** An entry for each encryption key in use. */
  readonly secrets: readonly SecretCount[];
}

export interface SecretCount {
  /** The encryption provider. `identity` means no encryption. */
  readonly provider: string;
  /** The name of the key. Absent for `identity`. */
  readonly key?: string;
  /** The number of Secrets. */
  readonly count: number;
}

export interface UpgradeJson {
  /** The cluster version, or `null` if it is unknown. */
  readonly from: string | null;
  /** The target of the upgrade. */
  readonly to: string;
  /** The verdict on the first step. `partial` means that something could not be checked. */
  readonly verdict: 'safe' | 'partial' | 'done' | 'unsafe' | 'unknown';
  /** One step for each minor release. */
  readonly steps: readonly UpgradeStepEntry[];
  /** The obstacles to the first step. */
  readonly obstacles: readonly ObstacleJson[];
  /** The known obstacles to later steps. They do not affect the verdict. */
  readonly later: readonly ObstacleJson[];
  /** The date of the latest etcd release that the rules cover, such as `2026-12-15`. */
  readonly reviewed_until: string;
}

export interface UpgradeStepEntry {
  /** The release before the step. */
  readonly from: string;
  /** The release after the step. */
  readonly to: string;
  /** The patch release to use for the step. It is the newest release of its series that this program knows. */
  readonly advised: string;
  /** The URL of etcd's guide for the step. */
  readonly guide: string;
}

export interface ObstacleJson {
  /** The release that the obstacle blocks. Only in `later`. */
  readonly before?: string;
  /** The severity, as in `doctor`. */
  readonly level: 'fail' | 'warn' | 'unknown' | 'skipped';
  /** One of [the codes of obstacles](upgrade-checks.md). */
  readonly code: string;
  /** The affected member. */
  readonly member?: string;
  /** The description of the obstacle. */
  readonly text: string;
  /** The suggested command or action. */
  readonly fix?: string;
  /** Where etcd documents or implements the rule. */
  readonly source?: string;
}
