/** What is true after a step of a sequence, according to Go's etcdctl and the processes that the test has started. */

/** A fault that a step has caused. */
export type Fault =
  | 'stop'
  | 'kill'
  | 'port'
  | 'flag'
  | 'pre-start'
  | 'quota'
  | 'peer'
  | 'quorum'
  | 'stall'
  /** Several unplanned ends, or several stops whose sender the log does not show. */
  | 'loop';

export interface Truth {
  readonly process: 'running' | 'stopping' | 'down';
  /** Whether the member answers a linearizable read. */
  readonly serves: boolean;
  /** Whether the member accepts a write. */
  readonly writes: boolean;
  readonly hasAlarm: boolean;
  /** The faults that have not been cured. */
  readonly standing: readonly Fault[];
  /** All faults of the sequence so far. */
  readonly happened: readonly Fault[];
  /** The faults since the log was last rotated. */
  readonly logged: readonly Fault[];
  /** The kills since the last wait, or since the last stop that systemd has recorded as planned. */
  readonly recentCrashes: number;
  /** How often the present pod's container has ended. */
  readonly endsOfPod: number;
}

/** How a log reaches the user. Under `systemd`, the node has a unit. Under the other wrappers, it has a static pod. */
export const WRAPPERS = ['plain', 'cri', 'systemd', 'k0s-journal', 'k0s-terminal'] as const;
export type Wrapper = (typeof WRAPPERS)[number];

export interface Setup {
  readonly seed: number;
  readonly release: string;
  readonly size: 1 | 3;
  /** The log has only warnings and errors. */
  readonly isQuiet: boolean;
  readonly wrapper: Wrapper;
}

/** The state after one step. It has all that is needed to judge `doctor --log` again later. */
export interface Checkpoint {
  readonly setup: Setup;
  /** The steps so far. */
  readonly steps: readonly string[];
  readonly nowMs: number;
  readonly truth: Truth;
  readonly log: string;
  /** The numbers of last lines that are judged besides the whole log. */
  readonly tails: readonly number[];
}
