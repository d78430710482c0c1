/** The types of `doctor`'s report. The library publishes this file and the printers load it, so it loads no other code. */
import type { FindingCode, SkipCode } from './codes.ts';
import type { MemberEvidence } from './member-evidence.ts';

export type { DataEvidence, MemberEvidence, PortUse, QuotedLine } from './member-evidence.ts';

/** The checks, in the order in which they are reported. */
export const checkNames = [
  'members',
  'leader',
  'certificates',
  'node',
  'log',
  'alarms',
  'quota',
  'space',
  'growth',
  'versions',
  'learners',
  'lag',
  'disk',
  'load',
  'network',
  'leases',
  'watchers',
  'files',
  'transport',
  'hash',
  'objects',
] as const;

export type CheckName = (typeof checkNames)[number];

/**
 * The checks that cannot be skipped, because without them a cluster that refuses all writes could pass. `leader`
 * includes the quorum.
 */
export const requiredChecks = ['leader', 'alarms'] as const;

export type OptionalCheckName = Exclude<CheckName, (typeof requiredChecks)[number]>;

export const optionalChecks: readonly OptionalCheckName[] = checkNames.filter(
  (name): name is OptionalCheckName => !requiredChecks.some((required) => required === name),
);

/** `unknown` means that the check could not be made. */
export type Level = 'fail' | 'warn' | 'unknown';

/** Figures for programs: sizes in bytes, durations in milliseconds, IDs in hexadecimal. */
export type Values = Readonly<Record<string, string | number>>;

/** One change of the member's definition. It has been tried on a copy of the settings. */
export interface Edit {
  /** The name of etcd's flag without dashes, also if the definition has a variable or a key for it. */
  readonly flag: string;
  /** Absent if the setting is to be removed. Words in capitals, such as `FILE`, are for the user to fill in. */
  readonly value?: string;
}

/** A part of a fix that begins a line on a terminal. */
export interface FixLine {
  readonly kind: 'text' | 'command' | 'edit';
  readonly text: string;
  /** The same text in parts, if it has commands within a sentence. */
  readonly spans?: readonly FixSpan[];
}

/** Words, or a shell command between them. */
export type FixSpan = string | { readonly command: string };

/** What to do first about a finding. It leaves out the steps for cases that the evidence does not show. */
export interface NextStep {
  readonly lines: readonly FixLine[];
  /** Where to go on if the quorum is lost for good, with that condition. */
  readonly wayOut?: readonly FixLine[];
  /** Whether the step has to be taken on the host of the finding's member. */
  readonly isOnHost: boolean;
  /** False if the finding's fix has other steps too. */
  readonly isWholeFix: boolean;
}

/** A shorter text for a finding, for a reader who sees the evidence too. */
export interface Brief {
  readonly text: string;
  /** The lines of the log that the full text quotes. */
  readonly quotes: readonly string[];
}

/** Something that needs attention, found by one check. */
export interface Finding {
  /** `fail`, `warn`, or `unknown` if the check could not be made. */
  readonly level: Level;
  /** One of [the codes](doctor-codes.md), for programs. */
  readonly code: FindingCode;
  /** The name of the affected member. Absent if the finding concerns the whole cluster or this client. */
  readonly member?: string;
  /** The problem in words. */
  readonly text: string;
  /** A shorter text, for a reader who sees the evidence too. */
  readonly brief?: Brief;

  /** The command or the action that fixes the problem. */
  readonly fix?: string;
  /** The same fix in parts, if it has commands or a list of edits between its words. */
  readonly fixLines?: readonly FixLine[];
  /** What to do first. */
  readonly nextStep?: NextStep;
  /** The edits that the fix includes. */
  readonly edits?: readonly Edit[];
  /** Figures for programs: sizes in bytes, durations in milliseconds, IDs in hexadecimal. */
  readonly values?: Values;
  /** Whether a healthy cluster can get this finding too. Advice never fails a run, even with `--strict`. */
  readonly isAdvice?: boolean;
}

/** A check, or a part of a check, that was skipped because the cluster's setup prevents it or the user left it out. */
export interface Skip {
  readonly code: SkipCode;
  readonly member?: string;
  /** Why the check was skipped. */
  readonly text: string;
  /** How to make the check possible. */
  readonly fix?: string;
  /** The same fix in parts, if it has commands between its words. */
  readonly fixLines?: readonly FixLine[];
}

/** Figures that are within their limits. */
export interface Measurement {
  readonly member?: string;
  readonly values: Values;
}

/** Something that has happened to a member, once or several times. It never fails a run. */
export interface PastEvent {
  readonly member?: string;
  /** How a run ended, such as `killed`, or the code of a finding, such as `disk-stalls`. */
  readonly kind: string;
  readonly count: number;
  readonly text: string;
  /** In ISO 8601 and UTC. Absent if the log does not give the whole time. */
  readonly firstTime?: string;
  readonly lastTime?: string;
}

export interface CheckResult {
  readonly check: CheckName;
  /** Empty if nothing needs attention. */
  readonly findings: readonly Finding[];
  readonly skipped: readonly Skip[];
  /** The measurements. The measurement that is closest to its limit comes first. */
  readonly measured: readonly Measurement[];
  /** What has happened before, the oldest first. Only the check `log` has it. */
  readonly history?: readonly PastEvent[];
}

/** A member at the time of the report. Fields that could not be read are absent. */
export interface MemberSummary {
  readonly name: string;
  /** The member ID, in hexadecimal. */
  readonly id: string;
  /** `voter` stands for a voting member that follows no leader, or that could not be asked. */
  readonly role: 'leader' | 'follower' | 'voter' | 'learner';
  /** Whether the member is known to take no part in a quorum. */
  readonly isMissing?: boolean;
  readonly version?: string;
  /** The size of its database file in bytes. */
  readonly dbSize?: number;
  /** The time since the member's process started. */
  readonly uptimeMs?: number;
}

/** Which cluster was examined, and when. */
export interface Overview {
  /** The time of the report, in ISO 8601 and UTC. */
  readonly time: string;
  /** The cluster ID, in hexadecimal. Absent if no endpoint has returned the member list. */
  readonly clusterId?: string;
  readonly members: readonly MemberSummary[];
}

/** What a client needs to use the cluster. None of it is a fault, but it explains why some clients fail. */
export interface ClientNeeds {
  /** The client URLs of the member list. */
  readonly urls: readonly string[];
  readonly isLoopbackOnly: boolean;
  readonly hasTls: boolean;
  /** `shown` means that doctor has connected with a certificate, and does not know whether that was necessary. */
  readonly certificate: 'required' | 'shown' | 'none';
  /** Whether a client without a certificate of a user has to log in. */
  readonly hasLogin: boolean;
  /** Where this release has its JSON gateway. */
  readonly gatewayPath: string;
  /** Undefined if the member's HTTP pages cannot be read. */
  readonly hasGateway: boolean | undefined;
  readonly hasV2: boolean | undefined;
}

/** The verdict of `doctor`, with the findings of each check. */
export interface DoctorReport {
  /** The time of the report, the cluster ID and the members. */
  readonly overview?: Overview;
  /** An item for each member whose log or node was read. */
  readonly evidence?: readonly MemberEvidence[];
  /** True if no check failed and no result is unknown. */
  readonly isOk: boolean;
  /** For each check: its findings, its measurements and what it has skipped. */
  readonly results: readonly CheckResult[];
  /** The findings of all checks. The worst come first, but each cause comes before its symptoms. */
  readonly findings: readonly (Finding & {
    /** The check that has made the finding. */
    readonly check: CheckName;
    /** If the finding is a consequence of another finding, the index of that root cause in this list. */
    readonly causeIndex?: number;
  })[];
  /** How long the checks took. */
  readonly tookMs: number;
}

/** Whether a check has found nothing, and was not skipped as a whole. */
export const hasPassed = ({ findings, skipped, measured }: CheckResult): boolean =>
  findings.every(({ isAdvice }) => isAdvice) && (skipped.length === 0 || measured.length > 0);
