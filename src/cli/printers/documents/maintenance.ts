/**
 * The JSON of `defrag`, `member replace` and `alarm resolve`.
 * docs/reference/json.md is generated from these types and comments.
 */

export interface DefragJson {
  /** All members, including those that were left out. */
  readonly members: readonly DefragEntry[];
  /** Present if the leadership was moved. */
  readonly leader_moved?: LeaderMove;
  /** Present for a dry run. */
  readonly dry_run?: true;
  /** Whether the command succeeded. */
  readonly ok: boolean;
}

export interface DefragEntry {
  /** The member's ID, if it is known. */
  readonly id?: string;
  /** The member's name, if it is known. */
  readonly name?: string;
  /** The member's endpoint. */
  readonly endpoint: string;
  /** What happened to the member. */
  readonly result: 'done' | 'left_out' | 'failed' | 'busy' | 'not_started' | 'planned';
  /** How long the defragmentation took. */
  readonly took_ms?: number;
  /** The size of the database file before the defragmentation. */
  readonly size_before?: bigint;
  /** The size afterwards. */
  readonly size_after?: bigint;
  /** The bytes that a defragmentation would free. */
  readonly free?: bigint;
  /** Why the member was left out or failed. */
  readonly reason?: string;
}

export interface LeaderMove {
  /** The ID of the old leader. */
  readonly from: string;
  /** The ID of the new leader. */
  readonly to: string;
}

export interface ReplaceJson {
  /** The steps in their order. */
  readonly steps: readonly ReplaceStep[];
  /** Present for a dry run. */
  readonly dry_run?: true;
  /** Whether every step is done or planned. */
  readonly ok: boolean;
}

export interface ReplaceStep {
  /** The description of the step. */
  readonly step: string;
  /** The command that does the same by hand. */
  readonly command: string;
  /** What became of the step. */
  readonly result: 'done' | 'failed' | 'not_started' | 'planned';
}

export interface ResolveJson {
  /** The alarms that the command found. */
  readonly alarms: readonly AlarmEntry[];
  /** The revision of the compaction. */
  readonly compacted_revision?: bigint;
  /** The result of the defragmentation. */
  readonly defrag?: DefragJson;
  /** The IDs of the members whose alarm was disarmed. */
  readonly disarmed?: readonly string[];
  /** Each member's use of its quota. */
  readonly usage?: readonly QuotaUsage[];
  /** Why the database filled. */
  readonly cause?: FillCause;
  /** Whether the command succeeded. */
  readonly ok: boolean;
}

export interface AlarmEntry {
  /** The member's name. */
  readonly member: string;
  /** The member's ID. */
  readonly id: string;
  /** The kind of the alarm, such as `NOSPACE`. */
  readonly alarm: string;
}

export interface QuotaUsage {
  /** The member's name. */
  readonly name: string;
  /** The member's database size. */
  readonly size: bigint;
  /** The member's quota, or 0 for no limit. */
  readonly quota: bigint;
}

export interface FillCause {
  /** The cause, as in `doctor`. */
  readonly code: 'no-auto-compaction' | 'runaway-writer' | 'keys-fill-quota' | 'space-reclaimable';
  /** The description of the cause. */
  readonly text: string;
  /** The suggested command or action. */
  readonly fix: string;
}
