/** Builds the logs and the supervisors' records of a member's past runs. */
import { Readable } from 'node:stream';
import type { Facts } from '../../../../../src/operations/doctor/evidence/facts.ts';
import type {
  MemberRecords,
  SupervisedEnd,
  SupervisedRun,
  SupervisorRecords,
} from '../../../../../src/host/machine/facts/index.ts';
import { readLog } from '../../../../../src/host/etcd-log/index.ts';
import { localLogTime } from '../../../host/etcd-log/read.ts';
import { factsOf, now, up } from '../facts.ts';
import { recordsOfUnit, type UnitState } from '../../../../../src/host/machine/supervisors/systemd/records.ts';
import { type PodState, recordsOfPod } from '../../../../../src/host/machine/pods/supervisor-records.ts';

export const HOUR = 3600;
export const KILLED = { kind: 'killed' } as const;
export const OUT_OF_MEMORY = { kind: 'out-of-memory' } as const;
export const SIGNAL = { kind: 'exited', status: 0 } as const;

export const ago = (seconds: number): number => now.getTime() - seconds * 1000;

/** Runs that each lasted `period` seconds. The last ended `since` seconds ago, and another run began then if `isUp`. */
export function runsOf(ends: readonly SupervisedEnd[], { period = 20, since = 5, isUp = true } = {}): SupervisedRun[] {
  const ended = ends.map((end, at) => {
    const endMs = ago(since + (ends.length - 1 - at) * period);
    return { startMs: endMs - period * 1000 + 100, endMs, end };
  });
  return isUp ? [...ended, { startMs: ago(since) + 100 }] : ended;
}

export const times = (count: number, end: SupervisedEnd): SupervisedEnd[] => Array.from({ length: count }, () => end);

export const unit = (runs: readonly SupervisedRun[], changes: Partial<UnitState> = {}): SupervisorRecords =>
  recordsOfUnit('etcd.service', {
    restarts: undefined,
    runs,
    sinceMs: undefined,
    changedMs: undefined,
    memoryLimit: undefined,
    ...changes,
  });

export const counted = (count: number, sinceMs?: number, isBackingOff = false) => ({
  restarts: { count, sinceMs, isBackingOff },
});

export const pod = (runs: readonly SupervisedRun[], changes: Partial<PodState> = {}): SupervisorRecords =>
  recordsOfPod({
    definition: 'etcd.yaml',
    service: { unit: 'kubelet', isStopped: false },
    runs,
    sinceMs: undefined,
    memoryLimit: undefined,
    startError: undefined,
    ...counted(Math.max(0, runs.length - 1)),
    probes: [],
    listeners: { metrics: ['http://127.0.0.1:2381'], others: ['https://10.0.0.1:2379'] },
    stopReason: undefined,
    differingDrivers: undefined,
    ...changes,
  });

export const NO_RECORDS: MemberRecords = {
  name: undefined,
  isRunning: undefined,
  log: undefined,
  sources: [],
  unread: [],
  logCommand: undefined,
  supervisor: undefined,
};

/** The member m1 has a database of 100 MB. */
export const under =
  (supervisor: SupervisorRecords, version = '3.5.37', answers = true) =>
  (): Facts => {
    const last = supervisor.runs.at(-1);
    const records = {
      ...NO_RECORDS,
      name: 'm1',
      isRunning: last !== undefined && last.endMs === undefined,
      supervisor,
    };
    const states = records.isRunning && answers ? [up(1, { dbSize: 100_000_000n, version })] : [];
    return factsOf(states, { records: async () => [records] });
  };

export const given = (text: string) => async (): Promise<Facts> => {
  const log = await readLog(Readable.from([Buffer.from(text)]));
  return factsOf([], { records: async () => [{ ...NO_RECORDS, isGiven: true, log }] });
};

export const READY = 'I | embed: ready to serve client requests';
export const TERMINATED = 'N | pkg/osutil: received terminated signal, shutting down...';
export const UNBOUND = 'C | etcdmain: listen tcp 10.0.0.1:2380: bind: cannot assign requested address';

/** A log of etcd 3.3 with a start every 30 seconds. Each item has the lines that follow one start. */
export const logOf = (...runs: readonly (readonly string[])[]): string =>
  runs
    .flatMap((lines, at) =>
      ['I | etcdmain: etcd Version: 3.3.15', ...lines].map(
        (line, second) => `${localLogTime(ago(HOUR - at * 30 - second))} ${line}\n`,
      ),
    )
    .join('');

export const repeated = (count: number, ...lines: string[]): string[][] => Array.from({ length: count }, () => lines);
