/** What every supervisor offers. A supervisor is the program that starts etcd, and starts it again. */
import { type ShellCommand } from '../../../base/index.ts';
import type { Address } from '../../../base/etcd/member-urls.ts';
import type { Distribution } from '../../../ecosystem/distributions/index.ts';
import type { Launch, MemberDefinition } from '../definition/definition.ts';
import type { ContainerAdvice, SupervisedRun, SupervisorRecords } from '../facts/index.ts';
import type { FoundLogs } from '../logs/found-logs.ts';
import type { Journal } from '../logs/journal.ts';
import type { NodeConnection } from '../member/connection.ts';

/** Finds the members of one kind of supervisor. It only reads files, and runs no program. */
export interface MemberFinder {
  /** Returns the members that the supervisor's files define, whether they run or not. */
  find(root: string): Candidate[];
  /** Returns the members whose definition was moved out of the supervisor's sight, to stop them. */
  findMovedAway?(root: string): Candidate[];
  /** Returns what the supervisor knows about an etcd process, or undefined if the process is not its own. */
  recognize?(process: Candidate, root: string): Partial<Candidate> | undefined;
  /** Returns the supervisor that a distribution usually has, for a member that no supervisor has found. */
  usualSupervisor?(distribution: Distribution): Supervisor | undefined;
  /** Returns how to stop and start a distribution's own service, which starts etcd or etcd's supervisor. */
  controlOfService?(distribution: Distribution): Control | undefined;
  /** For a container runtime, returns the containers that it keeps for these folders in /var/log/pods. */
  podContainers?(root: string, logFolders: readonly string[]): PodContainer[];
  /** Reads a file that the user has named. Undefined if the text is in none of the supervisor's formats. */
  readonly launchInFile?: LaunchReader;
}

export type LaunchReader = (text: string, file: string, root: string) => Launch | undefined;

/** The supervisor of one member. */
export interface Supervisor {
  /** The name of the member's service, if both the service's files and its process show that name. */
  readonly service?: string;
  /** Returns undefined if it is unknown how this member is stopped and started. */
  control(member: Supervised): Control | undefined;
  /**
   * Adds the member's log to `reading.logs`, and returns its past runs and limits. The code for this is loaded at the
   * first call, because only `doctor` needs it.
   */
  read(member: Supervised, reading: Reading): Promise<Recorded | undefined>;
}

export interface Supervised extends Pick<Candidate, 'distribution' | 'running'> {
  /** The directory that stands for the node's `/`; empty for this machine's. */
  readonly root: string;
  readonly nextStart?: MemberDefinition | undefined;
}

/**
 * Something on the node that may be the member for `--local`: an etcd process, a manifest, unit or settings file, or
 * just a set of certificates.
 */
export interface Candidate {
  readonly distribution: Distribution;
  /** The file, or the /proc folder of the process, in which the candidate was found. */
  readonly source: string;
  /** The settings of its process. */
  readonly running?: MemberDefinition | undefined;
  /** The settings in its manifest, unit or configuration file. */
  readonly nextStart?: MemberDefinition;
  /** The distribution's default connection, used if there is neither `running` nor `nextStart`. */
  readonly usual?: NodeConnection;
  /** The error that explains why `running`, `nextStart` and `usual` are all missing. */
  readonly error?: unknown;
  /** Why the manifest, unit or settings file of a running member cannot be read. */
  readonly nextStartError?: unknown;
  /**
   * Set if the member belongs to an additional etcd cluster, such as `events` for Kubernetes events. Such a member is
   * chosen only if the user names it.
   */
  readonly purpose?: string | undefined;
  /** Whether the candidate is chosen only if the node has no other candidate. */
  readonly isFallback?: boolean;
  /**
   * True for a process that resembles the member in a manifest or unit on this node, but was not started from that
   * file.
   */
  readonly isLookalike?: boolean;
  readonly pid?: string | undefined;
  /** The supervisor that has found it. Undefined for a settings file, and for a process that no supervisor knows. */
  readonly supervisor?: Supervisor | undefined;
  readonly container?: Container | undefined;
  /** The distribution that its process has without regard to its container. `--local-member` accepts this name too. */
  readonly alias?: string | undefined;
  /** Whether the process runs in another network namespace, where its loopback address cannot be reached from here. */
  readonly isIsolated?: boolean | undefined;
  /** Further manifests in the kubelet's folder that run the same member, such as `etcd.yaml.bak`. */
  readonly manifestCopies?: readonly string[];
  readonly warnings?: readonly string[];
}

/** A container outside Kubernetes. A service may start it, and is then the member's supervisor. */
export interface Container {
  readonly id: string;
  readonly supervisor: Supervisor;
  /** A command that prints the end of the container's log. */
  readonly logCommand: ShellCommand;
  /** Undefined if the supervisor's files cannot be read. */
  readonly record: ContainerRecord | undefined;
}

export interface ContainerRecord {
  readonly name: string;
  /** `restarting` means that the supervisor waits before it starts the container again. */
  readonly state: 'running' | 'restarting' | 'stopped';
  readonly createdMs: number;
  /** Undefined if the container has never started, or has never ended. */
  readonly startedMs: number | undefined;
  readonly finishedMs: number | undefined;
  readonly advice: ContainerAdvice;
  /** Returns the folders of the node that are mounted in the container. */
  volumes(): string[];
  isStartedBy(command: readonly string[]): boolean;
  /** Returns undefined if the container is in the node's network. */
  network(): ContainerNetwork | undefined;
}

export type Place = Pick<Address, 'host' | 'port'>;

/** The networks of one container. */
export interface ContainerNetwork {
  isIn(network: string): boolean;
  /** Returns the names and addresses by which another container reaches this container. */
  namesIn(other: ContainerNetwork): string[];
  /** Returns the node's addresses at which a port is published. For a stopped container, where it will be published. */
  published(port: string): Place[];
  /**
   * Returns where this process reaches a listener of the container, with the best place first.
   * @param isOnNode whether this process is in the node's network, and so shares its loopback address
   */
  placesOf(listener: Place, isOnNode: boolean): Place[];
}

/** A program and its arguments. */
export type Command = readonly [string, ...string[]];

export type Control =
  | {
      readonly kind: 'commands';
      readonly stop: Command;
      readonly start: Command;
      /** Returns at once, although etcd has no quorum yet. */
      readonly startWithoutWaiting: Command;
      readonly restart: Command;
      /** Makes the supervisor read an edited definition. */
      readonly reload?: Command;
    }
  /** etcd runs for as long as this file is in its folder. */
  | { readonly kind: 'manifest'; readonly file: string };

/** One run of a pod's container, as its runtime has recorded it. */
export interface PodContainer {
  /** The path on the node that the kubelet has chosen for the log. A file need not be there. */
  readonly log: string;
  readonly run: SupervisedRun;
  readonly logCommand: ShellCommand;
  addLog(reading: Reading): Promise<void>;
}

export interface Reading {
  /** Asks the container runtimes that are supervisors too. */
  podContainers(logFolders: readonly string[]): PodContainer[];
  readonly journal: Journal;
  readonly logs: FoundLogs;
  readonly bootMs: number | undefined;
  /** Whether etcd's logger writes only to files. Go's flag parser and panics still write to stderr. */
  readonly logsOnlyToFiles: boolean;
}

export interface Recorded {
  /** Undefined if the supervisor's records cannot be read. */
  readonly supervisor: SupervisorRecords | undefined;
  /** A command that prints the end of the log. */
  readonly logCommand: ShellCommand;
  /** Whether a cgroup in the kernel's report of a kill is the member's. */
  readonly ownsCgroup: (cgroup: string) => boolean;
  /** The member's entries in the journal as JSON, if they show etcd's process IDs. */
  readonly journalLines?: Buffer | undefined;
}
