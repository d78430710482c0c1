/** What `readLog` returns. All texts in it are short, and have no control characters and no secrets. */
import type { Distribution } from '../../ecosystem/distributions/index.ts';
import type { LogCode, Problem, RuleName, Topic } from './rules.ts';

export interface EtcdLog {
  readonly lineCount: number;
  /** The number of lines that etcd wrote. If it is 0, the input says nothing about etcd's health. */
  readonly etcdLineCount: number;
  /** One item for each member that the log tells apart, by a prefix, a file of an archive, a name or an ID. */
  readonly members: readonly MemberLog[];
  /** The last errors that programs other than etcd wrote, such as a supervisor, a start script or a client. */
  readonly otherErrors: readonly LogLine[];
  /** The distribution that the lines of other programs point to, if they come before any line of etcd. */
  readonly distribution: Distribution | undefined;
  /** Whether a line of the journal has a time that cannot be read, such as a month in an unknown language. */
  readonly hasUnreadTimes?: boolean;
  /** The first line whose time was ignored because it is out of range, such as `line 3 of etcd.log`. */
  readonly impossibleTime?: string;
  /** Why a part of the input was not read. */
  readonly gap: 'damaged-archive' | 'too-many-members' | undefined;
}

export interface MemberLog {
  /** The member's name. If the log does not give it, the prefix of the member's lines or the member's ID. */
  readonly label: string | undefined;
  /** The latest runs, the oldest first. There is at least one. */
  readonly runs: readonly Run[];
  /** The number of runs, including the older runs that `runs` omits. */
  readonly runCount: number;
}

/** What the log says about the process that wrote it. */
export interface Identity {
  version?: string | undefined;
  name?: string | undefined;
  /** In hexadecimal. */
  memberId?: string | undefined;
  dataDirectory?: string | undefined;
  quotaBytes?: number | undefined;
}

/** One process of etcd, or as much of it as the log has. */
export interface Run extends Readonly<Identity> {
  /** False if the log begins in the middle of the run. */
  readonly hasStart: boolean;
  /** Whether etcd has started without the level `info`. Its log then does not show that it serves, or that a problem ends. */
  readonly isQuiet: boolean;
  /** Whether the run has a line that is no warning or error. Without such lines, even a shutdown may leave no line. */
  readonly hasInfo: boolean;
  readonly first: Position;
  readonly last: Position;
  readonly etcdLineCount: number;
  /** The names and descriptions by which systemd's messages call the run's unit. */
  readonly units: readonly string[];
  /** How often the supervisor had restarted etcd by itself when this run began, if the log or its name says so. */
  readonly restartsBefore: number | undefined;
  /** Whether the member had a quorum and served clients at some time. */
  readonly wasReady: boolean;
  /** Whether the last line reports a read that was answered, and that needed a quorum. */
  readonly endsWithAnswer: boolean;
  readonly ending: Ending;
  /** What a supervisor wrote into the same log about the end of the process. */
  readonly exit: Exit | undefined;
  /** Whether the log shows that the node has restarted after this run. */
  readonly isLastOfBoot: boolean;
  /** The lines that match a rule, summarised by rule and subject, in the order of their first lines. */
  readonly events: readonly LogEvent[];
  /** The events that are worth telling later, each with all of its episodes. */
  readonly incidents: readonly LogEvent[];
  /** The problems that a line of this run ends, even if they began in an earlier run. */
  readonly endedProblems: ReadonlySet<Problem>;
  /** The last defragmentation or start with a small database, and the last line which shows that the database is full at that moment. */
  readonly defragmented: Position | undefined;
  readonly filled: Position | undefined;
  /** The voters that were added while the member served, each with that line, by their IDs. */
  readonly addedPeers: ReadonlyMap<string, LogLine>;
  /** The IDs of the peers that have connected, or were removed. */
  readonly settledPeers: ReadonlySet<string>;
  /** The last warnings and errors that match no rule. Those of a start that succeeded are left out. */
  readonly unknownLines: readonly UnknownLine[];
  /** The first and the latest kinds of warnings and errors, in the order of their first lines. */
  readonly errors: readonly ErrorLine[];
  /** The settings that etcd has logged, by the names of their flags. */
  readonly settings: ReadonlyMap<string, string>;
  /** The URLs or addresses at which etcd listens. */
  readonly listeners: { readonly client: readonly string[]; readonly peer: readonly string[] };
  /** The last lines that etcd wrote. Routine warnings are left out, unless the run has no other lines. */
  readonly lastLines: readonly LogLine[];
}

export type Ending =
  /** etcd gave up. `event` is undefined if no rule explains the lines. */
  | {
      readonly kind: 'error' | 'panic';
      readonly lines: readonly LogLine[];
      readonly event: LogEvent | undefined;
      /** No line shows the exit. The log only ends with an error that has no level, and that is usually fatal. */
      readonly isPresumed?: boolean;
    }
  /** `signal` is Go's word, such as `terminated` or `interrupt`. */
  | (Shutdown & { readonly kind: 'signal'; readonly signal: string | undefined })
  /** etcd shut down in order and gave no reason, as when k3s stops its embedded etcd. */
  | (Shutdown & { readonly kind: 'closed' })
  /** The supervisor could not run etcd. The lines are the supervisor's. */
  | { readonly kind: 'never-started'; readonly lines: readonly LogLine[] }
  /** The process ended without a farewell, as after a kill: another run follows, or the supervisor saw it exit. */
  | { readonly kind: 'silent' }
  /** The log ends first. etcd still runs, or it was killed, or the rest of the log is missing. */
  | { readonly kind: 'open' };

interface Shutdown {
  readonly lines: readonly LogLine[];
  /** Whether etcd has logged the end of the shutdown, which not every release does. */
  readonly isComplete: boolean;
}

/** How a run has ended, according to its supervisor. */
export type SupervisedEnd =
  /** Somebody asked the supervisor to stop or restart etcd. */
  | { readonly kind: 'planned' }
  /**
   * `shortage` is the kernel's reason: etcd's own limit, the limit of an enclosing cgroup, the memory that the kubelet
   * allows all pods together, or the node's memory.
   */
  | { readonly kind: 'out-of-memory'; readonly shortage?: 'own-limit' | { readonly cgroup: string } | 'pods' | 'node' }
  /** `isRequested` means that somebody asked the supervisor to send the signal. */
  | { readonly kind: 'killed'; readonly isRequested?: boolean }
  | { readonly kind: 'start-timeout' }
  | { readonly kind: 'never-started'; readonly error: string }
  /** The node went down without stopping etcd. */
  | { readonly kind: 'reboot' }
  /** etcd exits with 0, or by the signal, after a shutdown in order. */
  | { readonly kind: 'exited'; readonly status: number };

export interface Exit {
  /** Undefined if the lines only show that the process is gone. */
  readonly end: SupervisedEnd | undefined;
  readonly line: LogLine;
  /** The supervisor has begun to end the process, and has not seen it exit yet. */
  readonly isPending: boolean;
}

export interface Position {
  /** The line's number in its file, counted from 1. */
  readonly number: number;
  /** A time without a zone is read in this host's zone, and a time without a year as being within the last year. */
  readonly timeMs: number | undefined;
  /** Undefined if the line gives its time in full. */
  readonly clock?: Clock | undefined;
}

/** Says which parts of a time are assumed, and so must not be printed. */
export interface Clock {
  /** A time without a year has no zone either. */
  readonly lacks: 'year' | 'zone' | undefined;
  /** Turns `timeMs` into the digits that the log has, or that a later line with the year has given. */
  readonly shiftMs: number;
}

export interface LogLine extends Position {
  /** The message and its error, without prefixes and other fields. */
  readonly text: string;
}

/** Several lines that are alike. It has the text of the line with the longest duration, or else of the first line. */
export interface ErrorLine extends LogLine {
  readonly longestMs?: number | undefined;
  /** The fields that say what the line is about, each as `name=value`. */
  readonly fields: readonly string[];
  readonly rule: RuleName | undefined;
  readonly count: number;
  readonly last: Position;
}

export interface UnknownLine extends LogLine {
  readonly isError: boolean;
  readonly count: number;
}

/** The latest episode of lines that match one rule and have one subject. A pause of ten minutes ends an episode. */
export interface LogEvent {
  readonly rule: RuleName;
  /** The cause in doctor's catalogue that the lines propose. */
  readonly code: LogCode;
  readonly topic: Topic | undefined;
  /** Whether the member had not become ready yet at the first line. */
  readonly isDuringStart: boolean;
  /** The first line of the episode. */
  readonly line: LogLine;
  /** The first line is cut, and matches the rule only with the beginning of a phrase. */
  readonly isCut?: boolean;
  readonly last: Position;
  readonly count: number;
  /** The longest duration that a line reports. */
  readonly longestMs: number | undefined;
  /** The size of the largest response that a line about a slow request reports. */
  readonly largestResponseBytes?: number;
  /** Whether a later line shows that the problem has ended, such as a new connection to a lost peer. */
  readonly isOver: boolean;
  /** Whether one of the lines proves the problem, so that the rule's threshold does not apply. */
  readonly isProven?: boolean;
  /** For an alarm, whether later lines suggest that it was disarmed, although no line proves it. */
  readonly mayBeOver?: boolean;
  readonly details: Details;
}

/** What a line names. These values come from the log, so they must never become part of a command. */
export interface Details {
  /** Another member's ID. */
  readonly peer?: string;
  /** The host from which a rejected connection came. */
  readonly caller?: string;
  /** A host and port that etcd tried to listen at or to reach. */
  readonly address?: string;
  /** The index that the leader has told the member to commit, although the member's log ends before it. */
  readonly index?: string;
  /** `client` or `peer`: the kind of port at which a connection was rejected. Older releases do not say it. */
  readonly listener?: string;
  /** A flag with its dashes, or a variable. */
  readonly setting?: string;
  /** The minor release of the data or the cluster, such as `3.5`, in a line that refuses a downgrade. */
  readonly release?: string;
}
