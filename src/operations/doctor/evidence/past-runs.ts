/** The list of a member's runs. It combines etcd's log with its supervisor's records, wherever they were read. */
import { groupBy } from '../../../base/collections/group-by.ts';
import type { SupervisedRun, SupervisorRecords } from '../../../host/machine/facts/index.ts';
import type { Position, Run, SupervisedEnd } from '../../../host/etcd-log/index.ts';

export type End =
  | Exclude<SupervisedEnd, { readonly kind: 'exited' }>
  /** `line` is undefined if only the exit status is known. */
  | { readonly kind: 'error' | 'panic'; readonly line: string | undefined; readonly status?: number }
  /** etcd shut down in order, and it is unknown who asked for that. */
  | { readonly kind: 'signal' }
  /** The log stops without a farewell, which suggests a kill. */
  | { readonly kind: 'silent' }
  /** No record says how the run ended. */
  | { readonly kind: 'unknown' };

/** One process of etcd, or one attempt to start it. */
export interface PastRun {
  readonly startMs: number | undefined;
  /** If the end is not on record, the last time at which the run is known to have existed. */
  readonly endMs: number | undefined;
  /** If the time of the end is not on record, the start of the next run. A supervisor starts it soon after the end. */
  readonly endedByMs?: number | undefined;
  /** Undefined if the run may still go on. */
  readonly end: End | undefined;
  /** Whether the run has begun to end, and no record shows that its process is gone. */
  readonly mayBeStopping: boolean;
  /** Whether a supervisor has reported on the run, so that a planned stop would be known as such. */
  readonly isSupervised: boolean;
  readonly logged: Run | undefined;
}

type CombinedRun = PastRun & { readonly hasEndTime: boolean };

/** A supervisor may note a start a moment after the process has written its first line. */
const START_DELAY_MS = 50;
const TERMINATED_STATUS = 128 + 15;

/** Linux's signals from 1 on. The numbers of this host do not apply, because a log may come from elsewhere. */
const SIGNALS =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );

/** Returns the name of the signal that an exit status above 128 stands for. */
export function signalOf(status: number = 0): string | undefined {
  const name = SIGNALS[status - 129];
  return name && `SIG${name}`;
}

/** Returns the runs, the oldest first. */
export function pastRuns(logged: readonly Run[], supervisor: SupervisorRecords | undefined): PastRun[] {
  const supervised = supervisor?.runs ?? [];
  const byIndex = groupBy(logged, (run) => String(indexOf(run, supervised)));
  const within = (at: number): readonly Run[] => byIndex.get(String(at)) ?? [];
  const runs = [
    ...within(-1).map((run) => combined(run, undefined)),
    ...supervised.flatMap((run, at) => runsWithin(run, within(at))),
  ];
  return runs.map(({ hasEndTime, ...run }, at) => {
    const next = runs[at + 1];
    if (next === undefined) return run.logged?.isLastOfBoot ? endedWithoutRecord(run) : run;
    return { ...endedWithoutRecord(run), endedByMs: hasEndTime ? undefined : next.startMs };
  });
}

/** Returns the index of the supervisor's run during which a run of the log began, or -1 if it began earlier. */
function indexOf({ first, last }: Run, supervised: readonly SupervisedRun[]): number {
  const { timeMs: firstMs = Number.NaN } = first;
  const latestMs = Math.min(firstMs + START_DELAY_MS, last.timeMs ?? firstMs);
  return supervised.findLastIndex(({ startMs }) => Math.floor(startMs) <= latestMs);
}

/** A command such as `etcd --version` in ExecStartPre= writes lines too, but is no member. */
const isMember = ({ ending, isQuiet, wasReady, memberId }: Run): boolean =>
  ending.kind !== 'silent' || isQuiet || wasReady || memberId !== undefined;

/** A program such as k0s restarts etcd inside one run of its unit. The unit's end is then the end of the last etcd. */
function runsWithin(supervised: SupervisedRun, logged: readonly Run[]): CombinedRun[] {
  const own = logged.filter(({ etcdLineCount }) => etcdLineCount > 0);
  const inner = own
    .slice(0, -1)
    .filter(isMember)
    .map((run) => combined(run, undefined));
  const last = combined(own.at(-1) ?? logged.at(-1), supervised);
  return [...inner, inner.length === 0 ? last : { ...last, startMs: last.logged?.first.timeMs }];
}

/** Returns the end of a run for printing. A time that comes from the log may lack its year or zone. */
export function endTimeOf({ endMs, logged }: PastRun): Partial<Position> {
  return [logged?.exit?.line, logged?.last].find((line) => line?.timeMs === endMs) ?? { timeMs: endMs };
}

/** For a run that must have ended, because another run follows or because etcd has no process. */
export function endedWithoutRecord(run: PastRun): PastRun {
  const { logged } = run;
  const kind = logged?.isLastOfBoot ? 'reboot' : logged?.hasInfo ? 'silent' : 'unknown';
  return { ...run, end: run.end ?? { kind }, mayBeStopping: false };
}

function combined(logged: Run | undefined, supervised: SupervisedRun | undefined): CombinedRun {
  const { exit, ending } = logged ?? {};
  const hasExited = supervised?.endMs !== undefined || exit?.isPending === false;
  const end = endOf(logged, supervised?.end ?? exit?.end, hasExited);
  const isComplete = ending !== undefined && 'isComplete' in ending && ending.isComplete;
  return {
    startMs: supervised?.startMs || logged?.first.timeMs,
    endMs: supervised?.endMs ?? exit?.line.timeMs ?? logged?.last.timeMs ?? supervised?.startMs,
    hasEndTime: hasExited || (end !== undefined && end.kind !== 'silent'),
    end,
    mayBeStopping: (end?.kind === 'signal' || end?.kind === 'planned') && !hasExited && !isComplete,
    isSupervised: supervised !== undefined || exit !== undefined,
    logged,
  };
}

function endOf(logged: Run | undefined, supervised: SupervisedEnd | undefined, hasExited: boolean): End | undefined {
  const ending = logged?.ending;
  if (ending?.kind === 'error' || ending?.kind === 'panic') {
    const isOverruled = supervised?.kind === 'out-of-memory' || (ending.isPresumed && supervised?.kind === 'killed');
    const status = supervised?.kind === 'exited' && { status: supervised.status };
    return isOverruled ? supervised : { kind: ending.kind, line: ending.lines[0]?.text, ...status };
  }
  const hasShutDown = ending?.kind === 'signal' || ending?.kind === 'closed';
  // A supervisor kills an etcd that takes too long to shut down, but the signal is still the reason.
  if (hasShutDown && (supervised?.kind === 'killed' || supervised?.kind === 'reboot')) return { kind: 'signal' };
  // A command of ExecStartPost= fails after etcd has run.
  const hasRun = supervised?.kind === 'never-started' && (logged?.version !== undefined || logged?.wasReady);
  if (supervised !== undefined && supervised.kind !== 'exited' && !hasRun) return supervised;
  if (hasShutDown) return { kind: 'signal' };
  if (supervised?.kind === 'exited') {
    if (ending?.kind === 'never-started' && logged?.exit?.end?.kind === 'never-started') return logged.exit.end;
    const { status } = supervised;
    return status === 0 || status === TERMINATED_STATUS
      ? { kind: 'signal' }
      : { kind: 'error', line: undefined, status };
  }
  if (ending?.kind === 'silent' && logged?.hasInfo && !logged.isLastOfBoot && logged.exit === undefined)
    return { kind: 'silent' };
  return hasExited ? { kind: 'unknown' } : undefined;
}
