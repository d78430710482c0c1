/**
 * What etcd and its supervisor have written down about a member's runs. It is read on the node, or through
 * kubectl. Texts that come from a log or a supervisor have passed `quoteLine`.
 */
import type { EtcdLog, SupervisedEnd } from '../../etcd-log/index.ts';

export type { SupervisedEnd };

export interface MemberRecords {
  /** The member's `--name`, if it is known. */
  readonly name: string | undefined;
  /** Whether the user has given the log. It may then be old, come from elsewhere, and have several members. */
  readonly isGiven?: boolean;
  /** Undefined if the records do not show whether etcd has a process now. */
  readonly isRunning: boolean | undefined;
  /** Undefined if no place has a line of etcd. */
  readonly log: EtcdLog | undefined;
  /** The places from which `log` was read. */
  readonly sources: readonly string[];
  readonly unread: readonly UnreadPlace[];
  /** A command that prints the log. Undefined if the place of the log is unknown. */
  readonly logCommand: string | undefined;
  readonly supervisor: Supervisor | undefined;
}

/** A place where a log was expected. */
export interface UnreadPlace {
  readonly place: string;
  /** Why the place cannot be read. Undefined if it is missing or empty. */
  readonly error?: string;
  readonly isDenied?: boolean;
}

export type Supervisor = Systemd | Kubelet | Docker;

interface Supervision {
  /** The latest runs, the oldest first. The list may lack runs that the log has. */
  readonly runs: readonly SupervisedRun[];
  /** Runs that ended before this time belong to an earlier boot of the node, or to an earlier pod. */
  readonly sinceMs: number | undefined;
  readonly memoryLimit: MemoryLimit | undefined;
}

export interface Systemd extends Supervision {
  readonly kind: 'systemd';
  readonly unit: string;
  /** When the unit, or a file with etcd's settings, was last changed. */
  readonly changedMs: number | undefined;
}

export interface Kubelet extends Supervision {
  readonly kind: 'kubelet';
  /** The manifest, or `the pod NAME` if the pod was read through kubectl. */
  readonly definition: string;
  /** The service that runs the kubelet. Undefined if doctor does not run on the node. */
  readonly service: { readonly unit: string; readonly isStopped: boolean } | undefined;
  /** Why the kubelet does not start etcd at present, in the words of the kubelet or the container runtime. */
  readonly startError: string | undefined;
  /** The number of restarts in the pod's life. The kubelet keeps only the last two runs, but counts all runs. */
  readonly restartCount: number;
  /** When the count began. Undefined if the node has restarted since, because each reboot adds to the count. */
  readonly countedSinceMs: number | undefined;
  /** Whether the kubelet has recently delayed a start, which it does only after repeated exits. */
  readonly isBackingOff: boolean;
  /** The probes whose failure makes the kubelet end etcd. Empty if another container could answer them. */
  readonly probes: readonly Probe[];
  /** The URLs at which etcd answers HTTP requests. Undefined if its settings are not completely known. */
  readonly listeners: Listeners | undefined;
  /** Why the kubelet last ended the container, according to the pod's events. */
  readonly stopReason: StopReason | undefined;
  /** Set if the kubelet uses systemd's cgroup driver and containerd does not. */
  readonly differingDrivers: { readonly cgroupVersion: 1 | 2 } | undefined;
}

export interface Docker extends Supervision, Pick<Kubelet, 'countedSinceMs' | 'isBackingOff'> {
  readonly kind: 'docker';
  readonly container: string;
  /** When somebody last started the container. Undefined if the log does not reach back so far. */
  readonly changedMs: number | undefined;
  /** The number of Docker's own restarts since then. */
  readonly restartCount: number;
  /** `--memory-swap` divided by `--memory`. Undefined if swap is not limited. */
  readonly swapRatio: number | undefined;
}

export interface StopReason {
  readonly kind: 'probe' | 'sandbox';
  readonly timeMs: number;
  readonly message: string;
}

export interface SupervisedRun {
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

export interface Listeners {
  readonly metrics: readonly string[];
  readonly others: readonly string[];
}
