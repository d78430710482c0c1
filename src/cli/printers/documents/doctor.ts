/** The JSON of `doctor`, and of `--upgrade-to`. docs/json.md is generated from these types and comments. */

export interface DoctorJson {
  /** True if no check failed and no result is unknown. */
  readonly ok: boolean;
  /** An entry for each finding, each skip and each check that passed. */
  readonly checks: readonly CheckEntry[];
  /** An entry for each kind of [earlier event](logs.md#what-happened-earlier) that the check `log` has found. */
  readonly history?: readonly PastEventEntry[];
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
  /** The command or the action that helps. */
  readonly fix?: string;
  /** The flags that the fix sets in the member's definition. */
  readonly edits?: readonly SettingEdit[];
  /**
   * Figures by their names, with durations in milliseconds. A check that passed has the figures that are closest to
   * its limit.
   */
  readonly values?: Readonly<Record<string, string | number>>;
  /** All figures of a check that passed. */
  readonly measured?: readonly Measured[];
}

export interface SettingEdit {
  /** The name of etcd's flag, without dashes. */
  readonly flag: string;
  /** Absent if the setting is to be removed. Words in capitals, such as `FILE`, are placeholders. */
  readonly value?: string;
}

export interface Measured {
  /** The name of the measured member. */
  readonly member?: string;
  /** Figures by their names. */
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
  /** The time of the last event, likewise. */
  readonly last_time?: string;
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
  /** The verdict on the first step. `partial` means that some checks were skipped. */
  readonly verdict: 'safe' | 'partial' | 'done' | 'unsafe' | 'unknown';
  /** One step for each minor release. */
  readonly steps: readonly UpgradeStepEntry[];
  /** The obstacles to the first step. */
  readonly obstacles: readonly ObstacleJson[];
  /** The known obstacles to later steps. They do not affect the verdict. */
  readonly later: readonly ObstacleJson[];
}

export interface UpgradeStepEntry {
  /** The release before the step. */
  readonly from: string;
  /** The release after the step. */
  readonly to: string;
  /** The oldest patch release to use for the step, if there is such advice. */
  readonly advised: string | null;
  /** The URL of etcd's guide for the step. */
  readonly guide: string;
}

export interface ObstacleJson {
  /** In `later`, the release that the obstacle blocks. */
  readonly before?: string;
  /** The severity, as in `doctor`. */
  readonly level: 'fail' | 'warn' | 'unknown' | 'skipped';
  /** One of [the codes of obstacles](upgrade.md#what-is-checked). */
  readonly code: string;
  /** The affected member. */
  readonly member?: string;
  /** The description of the obstacle. */
  readonly text: string;
  /** The command or the action that helps. */
  readonly fix?: string;
  /** Where etcd documents or implements the rule. */
  readonly source?: string;
}
