/**
 * What etcd and its supervisor have written down about a member's runs. It is read on the node, or through
 * kubectl. Texts that come from a log or a supervisor have passed `quoteLine`.
 */
import { type Advice, type ShellCommand } from '../../../base/index.ts';
import type { EtcdLog, LogLine, SupervisedEnd } from '../../etcd-log/index.ts';

export type { SupervisedEnd };

export interface MemberRecords {
  /** The member's `--name`, if it is known. */
  readonly name: string | undefined;
  /** Whether the user has given the log. It may then be old, come from elsewhere, and have several members. */
  readonly isGiven?: boolean;
  /** Undefined if the records do not show whether etcd has a process now. */
  readonly isRunning: boolean | undefined;
  /** When the search for that process began, in milliseconds since 1970. Absent if there was no search. */
  readonly searchedMs?: number;
  /** Undefined if no place has a line of etcd. */
  readonly log: EtcdLog | undefined;
  /** If no place has a line of etcd, the errors that other programs have written there. */
  readonly otherErrors?: readonly LogLine[];
  /** The places from which `log` was read. */
  readonly sources: readonly string[];
  readonly unread: readonly UnreadPlace[];
  /** A command that prints the log. Undefined if the place of the log is unknown. */
  readonly logCommand: ShellCommand | undefined;
  readonly supervisor: SupervisorRecords | undefined;
}

/** A place where a log was expected. */
export interface UnreadPlace {
  readonly place: string;
  /** Why the place cannot be read. Undefined if it is missing or empty. */
  readonly error?: string;
  readonly isDenied?: boolean;
}

/** What a supervisor has recorded and what it offers, in a form that is the same for all supervisors. */
export interface SupervisorRecords {
  /** The supervisor's name within a sentence, such as `the kubelet`. */
  readonly title: string;
  /** The latest runs, the oldest first. The list may lack runs that the log has. */
  readonly runs: readonly SupervisedRun[];
  /** Runs that ended before this time belong to an earlier boot of the node, or to an earlier pod. */
  readonly sinceMs: number | undefined;
  /** When somebody last edited the member's settings, or started its container. */
  readonly changedMs: number | undefined;
  /** Whether `changedMs` is the time of an edit. An edited pod or container is a new one, with records of its own. */
  readonly showsEdits: boolean;
  /** Whether the supervisor may remove the log and the end of a run soon after that run. */
  readonly removesRuns: boolean;
  readonly restarts: RestartCounter | undefined;
  /** Whether the supervisor will start a stopped etcd without being asked. */
  readonly willStart: boolean;
  readonly memoryLimit: MemoryLimit | undefined;
  /** The name of the member's unit, if it has failed and has not been started successfully since. */
  readonly failedUnit?: string | undefined;
  /** Set if the supervisor ends etcd when a probe fails. */
  readonly probing?: Probing | undefined;
  /** Why the supervisor last ended etcd, if it says so. */
  readonly stopReason?: StopReason | undefined;
  /** Set if the kubelet uses systemd's cgroup driver and containerd does not. */
  readonly differingDrivers?: { readonly cgroupVersion: 1 | 2 } | undefined;
  readonly advice: SupervisorAdvice;
}

export interface RestartCounter {
  /** How often the supervisor has started etcd again of its own accord. A restart that it waits for is not counted. */
  readonly count: number;
  /** The earliest time at which the count can have begun. Undefined if the count includes reboots. */
  readonly sinceMs: number | undefined;
  /** Whether the supervisor delays a start after an exit, or has recently done so. */
  readonly isBackingOff: boolean;
}

/** Each step is a clause without a full stop. */
export interface SupervisorAdvice {
  raiseLimit(limit: MemoryLimit, gib: number): readonly Advice[];
  /**
   * Explains why the supervisor cannot start etcd. Undefined if it knows no reason.
   * @param error the error of the last run, if that run never started and the settings have not changed since
   */
  startProblem(error: string | undefined): StartProblem | undefined;
  /** Says how to find out who keeps ending etcd with a signal. */
  readonly findSender: Advice;
  /** The step that must come before the start of an etcd that has failed. */
  readonly beforeStart?: Advice;
}

export interface StartProblem {
  readonly text: string;
  /** The steps that correct the cause. They do not include the start of etcd. */
  readonly steps: readonly Advice[];
}

export interface Probing {
  /** The file or the pod that has the probes. */
  readonly place: string;
  /** Empty if another container could answer them. */
  readonly probes: readonly Probe[];
  /** All probes that can end etcd, including those that run a command. */
  readonly deadlines?: readonly ProbeDeadline[] | undefined;
  /** The URLs at which etcd answers HTTP requests. Undefined if its settings are not completely known. */
  readonly listeners: Listeners | undefined;
}

export interface StopReason {
  readonly kind: 'probe' | 'sandbox';
  readonly timeMs: number;
  readonly message: string;
}

export interface SupervisedRun {
  /** 0 if the record of the start was rotated away, so that everything before the run's end belongs to the run. */
  readonly startMs: number;
  /** Undefined if the run has not ended, or if the supervisor no longer knows when. */
  readonly endMs?: number | undefined;
  readonly end?: SupervisedEnd | undefined;
}

export interface MemoryLimit {
  readonly bytes: number;
  /** Such as `MemoryMax` or `resources.limits.memory`. */
  readonly setting: string;
  /** The file or the pod that has the setting. */
  readonly place: string;
  /** When the limit may last have changed. Earlier kills happened under another limit. */
  readonly changedMs: number | undefined;
  /** Whether the limit can also have changed later than that, without a trace. */
  readonly mayHaveChanged?: boolean;
}

export interface Probe {
  readonly name: 'livenessProbe' | 'startupProbe';
  /** `tcp` only opens a connection. */
  readonly scheme: 'http' | 'https' | 'tcp';
  /** Undefined stands for the pod's address. */
  readonly host: string | undefined;
  readonly port: number;
  readonly path: string;
  /** The longest time for which the kubelet lets a container run whose probe never succeeds. */
  readonly patienceMs: number;
}

/** How long a run lasts if a probe never succeeds. */
export interface ProbeDeadline {
  readonly name: Probe['name'];
  /** The command, the URL or the port of the probe. */
  readonly action: string;
  readonly minMs: number;
  readonly maxMs: number;
}

export interface Listeners {
  readonly metrics: readonly string[];
  readonly others: readonly string[];
}
