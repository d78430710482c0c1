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
  /** Runs when the cluster is in its state, just before the command. */
  readonly beforeRun?: () => unknown;
  /** Asserts what exit code 0 claims. */
  readonly goal: (outcome: Outcome) => unknown;
  /** Asserts that nothing outside the cluster was lost, whatever the exit code. */
  readonly safety?: (outcome: Outcome) => unknown;
}

/** A row of the matrix. Its name is the beginning of its command line, in which `TIMEOUT` is that of the cell. */
export interface Row {
  /** The command has to succeed in every state that lacks none of these. In the others it may fail. */
  readonly needs: readonly Condition[];
  /** The only state in which it has to succeed, or `never`. */
  readonly succeedsIn?: StateName | 'never';
  /** The prefix of the keys that it may change. */
  readonly writes?: string;
  /** What it changes in the cluster; `state` is alarms, locks, history and files. It gets a cluster of its own. */
  readonly changes?: 'keys' | 'members' | 'state';
  /** It chooses its member, so it has to avoid one with other data. Other commands trust any endpoint, as Go's do. */
  readonly choosesMember?: boolean;
  /** It waits for a cluster that does not answer, as Go's does, and has to end at SIGINT. */
  readonly waits?: boolean;
  /** With this warning, exit code 0 does not claim the goal, and is no success. */
  readonly disclaimer?: RegExp;
  readonly isOffline?: boolean;
  readonly readsDataDirs?: boolean;
  /** Runs while the cluster is still healthy. */
  prepare(world: World): Job | Promise<Job>;
}

export type Rows = Readonly<Record<string, Row>>;
