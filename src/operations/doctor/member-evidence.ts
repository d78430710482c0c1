/** The types of the evidence in `doctor`'s report. The library publishes this file, so it loads no other code. */

/** What the log, the supervisor and the node show about a member, whether or not a cause matches. */
export interface MemberEvidence {
  readonly member?: string | undefined;
  /** The member's state now, or at the end of a log that the user has given. */
  readonly state: 'down' | 'stopping' | 'starting' | 'serving' | 'unknown';
  readonly version?: string | undefined;
  /** The image or the program that the definition runs. */
  readonly program?: string | undefined;
  readonly user?: string | undefined;
  /** How often etcd has ended in a row without being asked to, even if that is too seldom for a loop. */
  readonly endCount: number;
  /** The time from the first of these ends to the last. */
  readonly endSpanMs?: number | undefined;
  readonly lastEnd?: RunEnd | undefined;
  /** Whether `lines` are from the run of `lastEnd`, and not from the present run. Two runs are never mixed. */
  readonly isOfEndedRun: boolean;
  /** In the order of the log. */
  readonly lines: readonly QuotedLine[];
  /** The settings whose names or values the lines contain, beginning with those of the last line. */
  readonly settings: readonly MentionedSetting[];
  /** Whether the settings were edited after the run that has written the lines. */
  readonly isEditedSince: boolean;
  /** The host names of those settings, as the node resolves them. */
  readonly names: readonly { readonly name: string; readonly addresses: readonly string[] }[];
  /** The probes that can end etcd, if a signal has ended its last run. */
  readonly probes: readonly string[];
  /** Where etcd listens according to its log. */
  readonly listens?:
    | { readonly client: readonly string[]; readonly peer: readonly string[]; readonly advertised: readonly string[] }
    | undefined;
  readonly ports: readonly PortUse[];
  readonly data?: DataEvidence | undefined;
}

export interface RunEnd {
  readonly kind: string;
  /** The rest of a sentence whose subject is the run. */
  readonly text: string;
  readonly exitCode?: number | undefined;
  /** Such as `SIGSEGV`. */
  readonly signal?: string | undefined;
  /** As complete as the log gives it. */
  readonly time?: string | undefined;
  /** Absent for a log that the user has given. */
  readonly agoMs?: number | undefined;
  readonly lastedMs?: number | undefined;
}

export interface QuotedLine {
  /** `fatal` has ended the run, `last` is the last line of a run without errors, and `other` is another program's error. */
  readonly kind: 'fatal' | 'error' | 'last' | 'other';
  readonly text: string;
  /** The fields that say what the line is about, each as `name=value`. */
  readonly fields: readonly string[];
  /** Whether the line only says that the member is slow or has no leader, as it does for many reasons. */
  readonly isSymptom: boolean;
  /** The number of lines that are alike. */
  readonly count: number;
  /** Whether these lines report durations. The line with the longest duration is then quoted. */
  readonly isWorst?: boolean;
}

export interface MentionedSetting {
  /** As it is written, such as `--name` or `ETCD_NAME`. */
  readonly name: string;
  readonly value: string;
  readonly origin: 'definition' | 'default' | 'log';
  readonly file?: string | undefined;
}

export interface PortUse {
  readonly port: number;
  readonly holder: 'nobody' | 'member' | 'other' | 'unknown';
  readonly host?: string | undefined;
  readonly pid?: number | undefined;
  readonly program?: string | undefined;
  readonly service?: string | undefined;
}

export interface DataEvidence {
  readonly path: string;
  readonly state: 'missing' | 'unreadable' | 'present';
  readonly owner?: string | undefined;
  readonly mode?: string | undefined;
  /** The largest part first. */
  readonly parts: readonly { readonly path: string; readonly bytes: number }[];
  /** Of the fullest file system that has a part of the data. */
  readonly freeBytes?: number | undefined;
  readonly hasFreeInodes?: boolean | undefined;
  /** Absent if the alarms cannot be read. */
  readonly alarms?: readonly string[] | undefined;
}
