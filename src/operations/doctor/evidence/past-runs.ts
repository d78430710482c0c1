/** Combines etcd's log with its supervisor's records, to tell how each run of a member ended. */
import type { Position, Run } from '../../etcd-log/index.ts';
import type { SupervisedEnd, SupervisedRun, Supervisor } from '../../../node/facts/index.ts';

export type End =
  | Exclude<SupervisedEnd, { readonly kind: 'exited' }>
  /** `line` is undefined if only the exit status is known. */
  | { readonly kind: 'error' | 'panic'; readonly line: string | undefined; readonly status?: number }
  /** etcd shut down in order, and it is unknown who asked for that. */
  | { readonly kind: 'signal' }
  /** The log stops without a farewell, which suggests a kill. */
  | { readonly kind: 'silent' }
  /** Only the start is still on record. */
  | { readonly kind: 'unknown' };

export interface PastRun {
  readonly startMs: number | undefined;
  /** If the end is not on record, the last time at which the run is known to have existed. */
  readonly endMs: number | undefined;
  /** Undefined if the run may still go on. */
  readonly end: End | undefined;
  readonly logged: Run | undefined;
}

/** A supervisor may note a start a moment after the process has written its first line. */
const START_DELAY_MS = 50;
const KILLED_STATUS = 128 + 9;
const TERMINATED_STATUS = 128 + 15;

const isSince = (timeMs: number | undefined, run: SupervisedRun | undefined): boolean =>
  run !== undefined && timeMs !== undefined && timeMs >= run.startMs - START_DELAY_MS;

/** Returns the runs, the oldest first. */
export function pastRuns(logged: readonly Run[], supervisor: Supervisor | undefined): PastRun[] {
  const supervised = supervisor?.runs ?? [];
  const earlier = logged.filter(({ first }) => !isSince(first.timeMs, supervised[0]));
  const runs = [
    ...earlier.map((run) => combined(run, undefined)),
    ...supervised.map((run, at) =>
      combined(
        logged.findLast(({ first }) => isSince(first.timeMs, run) && !isSince(first.timeMs, supervised[at + 1])),
        run,
      ),
    ),
  ];
  return runs.map((run, at) => (at < runs.length - 1 ? endedWithoutRecord(run) : run));
}

/** Returns the end of a run for printing. A time that comes from the log may lack its year or zone. */
export function endTimeOf({ endMs, logged }: PastRun): Partial<Position> {
  return [logged?.exit?.line, logged?.last].find((line) => line?.timeMs === endMs) ?? { timeMs: endMs };
}

/** For a run that must have ended, because another run follows or because etcd has no process. */
export const endedWithoutRecord = (run: PastRun): PastRun => ({
  ...run,
  end: run.end ?? { kind: run.logged === undefined ? 'unknown' : 'silent' },
});

const combined = (logged: Run | undefined, supervised: SupervisedRun | undefined): PastRun => ({
  startMs: supervised?.startMs ?? logged?.first.timeMs,
  endMs: supervised?.endMs ?? logged?.exit?.line.timeMs ?? logged?.last.timeMs ?? supervised?.startMs,
  end: endOf(logged, supervised?.end ?? exitIn(logged), supervised?.endMs !== undefined),
  logged,
});

/** Returns what a supervisor has written into the log itself. */
function exitIn(run: Run | undefined): SupervisedEnd | undefined {
  const { status, signal, result } = run?.exit ?? {};
  if (run?.ending.kind === 'never-started')
    return { kind: 'never-started', error: run.ending.lines.map(({ text }) => text).join('; ') };
  if (result === 'oom-kill') return { kind: 'out-of-memory' };
  if (result === 'timeout') return { kind: 'start-timeout' };
  if (signal === 'KILL' || status === KILLED_STATUS) return { kind: 'killed' };
  return status === undefined ? undefined : { kind: 'exited', status };
}

function endOf(logged: Run | undefined, supervised: SupervisedEnd | undefined, hasEnded: boolean): End | undefined {
  const ending = logged?.ending;
  // A supervisor kills an etcd that takes too long to shut down, but the signal is still the reason.
  if (ending?.kind === 'signal' && supervised?.kind === 'killed') return { kind: 'signal' };
  if (supervised !== undefined && supervised.kind !== 'exited') return supervised;
  if (ending?.kind === 'error' || ending?.kind === 'panic') return { kind: ending.kind, line: ending.lines[0]?.text };
  if (ending?.kind === 'signal' || ending?.kind === 'closed') return { kind: 'signal' };
  const status = supervised?.status;
  if (status !== undefined && status !== 0 && status !== TERMINATED_STATUS)
    return { kind: 'error', line: undefined, status };
  if (status !== undefined || hasEnded) return { kind: 'signal' };
  return ending?.kind === 'silent' ? { kind: 'silent' } : undefined;
}
