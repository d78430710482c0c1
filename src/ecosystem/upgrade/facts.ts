import { type Advice } from '../../base/index.ts';
import type { RuleName, SettingCheck } from './rules.ts';

/** A flag, an `ETCD_*` variable or a key of a configuration file. */
export interface Setting {
  readonly kind: 'flag' | 'variable' | 'key';
  /** As it is written: `--ca-file`, `ETCD_CA_FILE`, `client-transport-security.ca-file`. */
  readonly name: string;
  /** The equivalent flag, without dashes. */
  readonly flag: string;
  readonly value: string | undefined;
  /** Set for a configuration key whose value is neither text nor a number. */
  readonly form?: 'list' | 'null';
  /** The file that contains the setting. Undefined for the command line of a running member. */
  readonly file?: string | undefined;
}

/**
 * Describes how to change a member's manifest, unit or configuration file, depending on the program that generates the
 * file. Each text is a clause without a full stop.
 */
export interface DefinitionAdvice {
  /** Says where to add or change a flag, or to remove it if the value is undefined. The flag has no dashes. */
  setFlag(flag: string, value: string | undefined): string;
  /** Like `setFlag`, for a change that is undone after one start. */
  setFlagOnce(flag: string, value: string): string;
  /** Says how and where a setting is written. Undefined if the user cannot set it. */
  readonly locate?: (flag: string, value?: string) => { readonly written: string; readonly place: string } | undefined;
  /** Says where a setting comes from, if a distribution generates the member's manifest or unit. */
  origin(kind: Setting['kind']): string | undefined;
  /** Says where etcd's release is chosen, if a distribution generates the member's manifest or unit. */
  release(): string | undefined;
}

export interface Definition {
  readonly settings: readonly Setting[];
  /** The configuration file. If there is one, etcd ignores environment variables. */
  readonly configFile?: string | undefined;
  /** The names of the variables that are set to an empty value. They are not included in `settings`. */
  readonly emptyVariables?: readonly string[];
  /** The reasons why `settings` may be incomplete. */
  readonly gaps: readonly string[];
}

export interface RunningSettings extends Definition {
  /** The flags of the running process that the member's manifest or unit is known to change or omit. */
  readonly changedFlags: readonly string[];
}

/**
 * The contents of a data directory that matter for an upgrade. "The log" is the part after the last snapshot, which
 * etcd replays when it starts.
 */
export interface StoredState {
  readonly memberId: bigint | undefined;
  readonly clusterId: bigint | undefined;
  readonly clusterVersion: string | undefined;
  readonly isAuthEnabled: boolean;
  /** The number of members in the cluster. */
  readonly size: number;
  readonly clientUrl: string | undefined;
  /** The top-level keys and directories of the v2 store, such as `/1/app`, and its users and roles, `/2/users/root`. */
  readonly v2Paths: { readonly inSnapshot: readonly string[]; readonly afterLog: readonly string[] };
  /** The methods of the v2 requests in the log. The requests that are counted in `v2MemberRequests` are left out. */
  readonly v2Methods: readonly string[];
  /**
   * The number of v2 requests in the log that only publish a member's URLs or the cluster version, as etcd up to 3.5
   * does.
   */
  readonly v2MemberRequests: number;
  /** The members that are in the database, but not in the v2 store. */
  readonly formerMembers: readonly string[];
  /** The voting members that the database still marks as learners. */
  readonly staleLearners: readonly string[];
  /** The number of learners in the database that the last snapshot does not list as voters. */
  readonly learnersAtStart: number;
}

/** The error for a fact that could not be read. */
export interface Unread {
  readonly error: string;
}

/** The state of a running member's v2 API. `keys` is undefined if the member refuses to list them. */
export type V2Api =
  | { readonly isOn: false }
  | { readonly isOn: true; readonly url: string; readonly keys: readonly string[] | undefined };

/** What newer releases judge more strictly in a certificate chain. The role `client` is one of the member's clients. */
export interface CertificateFacts {
  readonly role: 'peer' | 'server' | 'client';
  readonly hasWeakSignature: boolean;
  readonly hasAlternativeNames: boolean;
  readonly allowsClientAuth: boolean;
}

/** The facts about one member. A field is undefined if it could not be obtained. */
export interface MemberFacts {
  readonly name: string;
  /** The running etcd release. A data directory does not show it. */
  readonly version?: string;
  readonly stored?: StoredState | Unread | undefined;
  /** The settings for the member's next start, as far as they are known. */
  readonly definition?: Definition | undefined;
  /** The settings of the member's running process, if `definition` is from a file. */
  readonly running?: RunningSettings | undefined;
  readonly advice?: DefinitionAdvice | undefined;
  /** Obstacles that the caller has found on the member's node. They apply to the next upgrade step. */
  readonly obstacles?: readonly Obstacle[] | undefined;
  readonly v2Api?: V2Api | undefined;
  readonly certificates?: readonly CertificateFacts[] | undefined;
}

export interface UpgradeFacts {
  readonly clusterVersion: string | Unread;
  readonly isAuthEnabled: boolean | Unread;
  /** The number of members in the cluster. `members` may have fewer. */
  readonly size: number;
  readonly members: readonly MemberFacts[];
  /** Obstacles that the caller has found, such as a member that is down. They apply to the next upgrade step. */
  readonly obstacles: readonly Obstacle[];
}

export interface Obstacle {
  /**
   * As in `doctor`: `unknown` means that a check could not be completed, and `skipped` that it cannot be made from
   * here.
   */
  readonly level: 'fail' | 'warn' | 'unknown' | 'skipped';
  readonly code:
    | RuleName
    | 'unhealthy'
    | 'cluster-version'
    | 'target-older'
    | 'target-data-fault'
    | 'least-patch'
    | 'certificate-outdated'
    | 'removed-setting'
    | 'invalid-setting'
    | 'definition-differs'
    | 'manifest-copy'
    | 'not-checked';
  readonly member?: string;
  readonly text: string;
  readonly fix?: Advice;
  readonly source?: string;
}

/** A setting that the target release of an upgrade step refuses or ignores. */
export interface SettingProblem {
  /** The check of the new release that an invalid setting fails. */
  readonly check?: SettingCheck;
  readonly level: 'fail' | 'warn';
  readonly code: 'removed-setting' | 'invalid-setting';
  /** Whether the release does not start with the setting. Otherwise it ignores the setting. */
  readonly isRefused: boolean;
  readonly setting: Setting;
  /** The words that follow "does not start with" or "ignores" in the message. */
  readonly what: string;
  /** The instruction that corrects the setting. */
  readonly change: string;
  readonly source: string;
}

/** A setting in the member's manifest, unit or configuration file that keeps newer etcd releases from starting. */
export interface RefusedSetting {
  /** The first minor release that refuses the setting, such as `3.6`. */
  readonly since: string;
  /** The setting's flag, without dashes. */
  readonly flag: string;
  readonly text: string;
  readonly fix: string;
}

export interface UpgradeStep {
  readonly from: string;
  readonly to: string;
  /** The patch release to upgrade to: the newest reviewed release of the series `to`. */
  readonly advised: string;
  readonly guide: string;
}

export interface UpgradeReport {
  /** The cluster version; undefined if it is unknown. */
  readonly from: string | undefined;
  readonly to: string;
  /**
   * The verdict on the first upgrade step.
   * - `safe`: everything was checked
   * - `partial`: no obstacle was found, but something cannot be checked from here
   * - `done`: no upgrade is needed
   */
  readonly verdict: 'safe' | 'partial' | 'done' | 'unsafe' | 'unknown';
  readonly steps: readonly UpgradeStep[];
  readonly obstacles: readonly Obstacle[];
  /** The known obstacles to the upgrade steps after the first step. They do not affect the verdict. */
  readonly later: readonly (Obstacle & { readonly before: string })[];
}

export const isUnread = (value: unknown): value is Unread =>
  typeof value === 'object' && value !== null && 'error' in value;
