/** What every supervisor offers. A supervisor is the program that starts etcd, and starts it again. */
import type { Distribution } from '../../distributions/index.ts';
import type { MemberDefinition } from '../definition/definition.ts';
import type { SupervisorRecords } from '../facts/index.ts';
import type { Candidate } from '../find/candidate.ts';
import type { FoundLogs } from '../logs/found-logs.ts';
import type { Journal } from '../logs/journal.ts';

export interface NodeSupervisor {
  /** Returns the members that the supervisor's files define, whether they run or not. It runs no program. */
  find(root: string): Candidate[];
  supervises(member: Supervised): boolean;
  /** Returns undefined if it is unknown how this member is stopped and started. */
  control(member: Supervised): Control | undefined;
  /**
   * Adds the member's log to `reading.logs`, and returns its past runs and limits. The code for this is loaded at the
   * first call, because only `doctor` needs it.
   */
  read(member: Supervised, reading: Reading): Promise<Recorded | undefined>;
}

export interface Supervised extends Pick<Candidate, 'unit' | 'running' | 'containerId' | 'container'> {
  readonly distribution: Distribution;
  /** The directory that stands for the node's `/`; empty for this machine's. */
  readonly root: string;
  readonly nextStart?: MemberDefinition | undefined;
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

export interface Reading {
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
  readonly logCommand: string;
  /** Whether a cgroup in the kernel's report of a kill is the member's. */
  readonly ownsCgroup: (cgroup: string) => boolean;
  /** The member's entries in the journal as JSON, if they show etcd's process IDs. */
  readonly journalLines?: Buffer | undefined;
}
