import type { Result } from './execute.ts';
import type { Condition, StateName } from './states.ts';
import type { Keys } from './store.ts';
import type { World } from './world.ts';

export interface Outcome extends Result {
  readonly state: StateName;
  readonly lacks: readonly Condition[];
  /** The keys of the cluster when the command started, and when it had ended. */
  readonly before: Keys;
  readonly after: Keys;
}

export interface Job {
  /** The arguments after the row's name. */
  readonly args?: string;
  /** Set if the command cannot succeed on these servers, whatever their state. */
  readonly mayFail?: boolean;
  /** Runs when the cluster is in its state, just before the command. */
  readonly beforeRun?: () => unknown;
  /** Asserts that the command did what exit code 0 claims. */
  readonly goal: (outcome: Outcome) => unknown;
  /** Asserts that nothing outside the cluster was lost, whatever the exit code. */
  readonly safety?: (outcome: Outcome) => unknown;
  /**
   * Names the work that the command has left undone, although it has to do that work even if it fails. Such a run is
   * repeated with a longer timeout.
   */
  readonly undoneWork?: (outcome: Outcome) => string | undefined;
}

/**
 * A row of the matrix. Its name is the start of its command line, in which `TIMEOUT` is replaced by the cell's timeout,
 * and `HOME` by the cell's directory. Only the flags in the name count as covered.
 */
export interface Row {
  /** The command must succeed in every state that meets all of these conditions. In other states it may fail. */
  readonly needs: readonly Condition[];
  /** The only state in which the command must succeed, or `never`. */
  readonly succeedsIn?: StateName | 'never';
  /** The prefix of the keys that the command may change. */
  readonly writes?: string;
  /**
   * What the command changes, if anything. `state` means alarms, locks, history or files. Such a command gets its own
   * cluster.
   */
  readonly changes?: 'keys' | 'members' | 'state';
  /**
   * The command picks a member, so it must avoid a member with wrong data. Other commands trust any endpoint, as in Go.
   */
  readonly choosesMember?: boolean;
  /** Like Go's etcdctl, the command waits for a cluster that does not answer. It must exit on SIGINT. */
  readonly waits?: boolean;
  /**
   * If the command prints this warning, exit code 0 does not claim the goal, and the run does not count as a success.
   */
  readonly disclaimer?: RegExp;
  /** The command changes keys as Go's `put` does, and so prints no command that undoes the change. */
  readonly printsNoUndo?: boolean;
  /** The row only adds flags to another row, so the gate runs it in a healthy cluster alone. */
  readonly isVariant?: boolean;
  /**
   * The command writes files or another cluster. Without this or `changes`, it only prints, so the gate does not pause it.
   */
  readonly stores?: boolean;
  readonly isOffline?: boolean;
  readonly readsDataDirs?: boolean;
  /** Runs while the cluster is still healthy. */
  prepare(world: World): Job | Promise<Job>;
}

export type Rows = Readonly<Record<string, Row>>;
