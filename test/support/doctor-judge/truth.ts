/** What is true after a step of a sequence, according to Go's etcdctl and the processes that the test has started. */

/** The faults that steps cause. `loop` is a series of at least `MIN_LOOP` ends that nobody has planned. */
export const FAULTS = [
  'stop',
  'kill',
  'port',
  'flag',
  'pre-start',
  'quota',
  'peer',
  'quorum',
  'stall',
  'loop',
] as const;

/** No step causes an election, but a busy machine does. */
export type Fault = (typeof FAULTS)[number] | 'election';

/** The manual's threshold for a restart loop. */
export const MIN_LOOP = 3;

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
  /** The faults of which the log has all lines, because it has not been rotated since they began. */
  readonly logged: readonly Fault[];
  /** The faults since the last wait. */
  readonly recent: readonly Fault[];
  /** The kills since the last wait, or since the last stop that systemd has recorded as planned. */
  readonly recentCrashes: number;
  /** The planned stops of which the log does not say who has asked for them. */
  readonly anonymousStops: number;
  /** The ends that the supervisor has counted since it was last asked to start etcd. */
  readonly countedEnds: number;
  /** Whether the node lacks the time or the reason of a counted end that could belong to a loop. */
  readonly lacksRecords: boolean;
}

/** How a log reaches the user. */
export const WRAPPERS = ['plain', 'cri', 'docker', 'systemd', 'k0s-journal', 'k0s-terminal'] as const;
export type Wrapper = (typeof WRAPPERS)[number];

/** The zones of the host, with their offsets from UTC in hours. */
export const ZONES = { UTC: 0, 'Asia/Tokyo': 9, 'Pacific/Honolulu': -10 } as const;

export interface Setup {
  readonly seed: number;
  readonly release: string;
  readonly size: 1 | 3;
  /** The log has only warnings and errors. */
  readonly isQuiet: boolean;
  readonly wrapper: Wrapper;
  /** `docker-local` is Docker with the logging driver `local`, whose files only `docker logs` can read. */
  readonly supervisor: 'systemd' | 'kubelet' | 'docker' | 'docker-local';
  /** False if the test plays the supervisor. */
  readonly isSupervisorReal: boolean;
  readonly zone: keyof typeof ZONES;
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
