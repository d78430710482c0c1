/** Decides whether a member's latest runs form a restart loop, and whether that loop is over. */
import { type Run, ruleOf } from '../../../etcd-log/index.ts';
import type { SupervisorRecords } from '../../../node/facts/index.ts';
import type { End, PastRun } from './past-runs.ts';

export type EndedRun = PastRun & { readonly end: End };

export interface CurrentRun {
  /** Undefined if the process has left no record yet. */
  readonly run: PastRun | undefined;
  /** Unknown if the log has no times. In a log that the user has given, the time until its last line. */
  readonly uptimeMs: number | undefined;
  /** Whether the run has served clients, or its log would not show that. */
  readonly mayHaveServed: boolean;
}

export interface Runs {
  /** The runs that have ended or are ending, the oldest first. */
  readonly ended: readonly EndedRun[];
  /** Undefined if etcd is down or shutting down. */
  readonly current: CurrentRun | undefined;
  readonly supervisor: SupervisorRecords | undefined;
}

export interface RestartLoop {
  /** How often etcd has ended. */
  readonly count: number;
  /** The usual time from one end to the next. Undefined if the records do not show it. */
  readonly periodMs: number | undefined;
  /** The time from the first end to the last end. */
  readonly spanMs: number | undefined;
  /** The uptime after which the loop counts as over. */
  readonly overAfterMs: number;
  readonly runs: readonly EndedRun[];
  readonly last: EndedRun;
}

/** Ends that are further apart are separate incidents. The kubelet waits at most five minutes between two runs. */
const MAX_PERIOD_MS = 30 * 60_000;
const MIN_FAILURES = 3;
/** People also restart etcd with a signal, and several times in a row during maintenance. */
const MIN_SIGNALS = 5;
/** A loop is over when etcd has run for this many of its longest recent periods, and for at least a minute. */
const OVER_AFTER = { periods: 3, recent: 4, minMs: 60_000 };
/** If the log does not show whether etcd became ready, an error within this time is taken for an error of the start. */
const START_MS = 10_000;

const minCount = ({ end }: EndedRun): number => (end.kind === 'signal' ? MIN_SIGNALS : MIN_FAILURES);

const overAfterMs = (periodsMs: readonly number[]): number =>
  Math.max(OVER_AFTER.minMs, ...periodsMs.slice(-OVER_AFTER.recent).map((each) => OVER_AFTER.periods * each));

/** NaN if a time is unknown. */
const durationMsOf = ({ startMs = Number.NaN, endMs = Number.NaN }: PastRun): number => endMs - startMs;

/** Whether the run ended since the node's boot, and under the present manifest, unit and settings. */
export function isUnderPresentSettings(
  { endMs }: Pick<PastRun, 'endMs'>,
  supervisor: SupervisorRecords | undefined,
): boolean {
  return endMs === undefined || endMs >= Math.max(supervisor?.sinceMs ?? 0, supervisor?.changedMs ?? 0);
}

/** These lines are warnings or errors, so a log without the level `info` has them too. */
const endsWithErrorOfStart = ({ events, last }: Run): boolean =>
  events.some(
    (event) =>
      (event.rule === 'not-published' || ruleOf(event).effect === 'stops') &&
      !((last.timeMs ?? 0) - (event.last.timeMs ?? 0) > START_MS),
  );

function failedToStart(run: EndedRun): boolean {
  const { end, logged } = run;
  if (end.kind === 'never-started' || end.kind === 'start-timeout') return true;
  if (logged?.wasReady) return false;
  // The line with the version has the same level as the line that says that etcd is ready.
  if (logged?.version !== undefined) return true;
  if (logged !== undefined && endsWithErrorOfStart(logged)) return true;
  return (end.kind === 'error' || end.kind === 'panic') && !(durationMsOf(run) > START_MS);
}

/** A start that succeeds ends a series of failed starts, as when the network or the peers were not up yet. */
const afterGoodStart = (series: readonly EndedRun[]): EndedRun[] =>
  series.slice(0, series.findLastIndex((run) => !failedToStart(run) && run.end.kind !== 'unknown') + 1);

function endsSeries(run: EndedRun, supervisor: SupervisorRecords | undefined): boolean {
  const isOfEarlierBoot = run.logged?.isLastOfBoot || (run.startMs ?? Number.NaN) < (supervisor?.sinceMs ?? 0);
  // In a log without the level `info`, a planned stop may leave no line.
  const mayBePlanned = run.end.kind === 'unknown' && run.logged?.isQuiet && !failedToStart(run);
  return (
    mayBePlanned ||
    ['planned', 'reboot'].includes(run.end.kind) ||
    isOfEarlierBoot ||
    !isUnderPresentSettings(run, supervisor)
  );
}

/**
 * Whether etcd serves after a short run of which the kubelet has kept only the start. The kubelet's garbage collection
 * removes the previous container and its log if it runs while the next container is being started. Nothing then tells
 * a crash from a failed start that is cured.
 */
export function isLastEndRemoved({ ended, current, supervisor }: Runs): boolean {
  const last = ended.at(-1);
  if (!supervisor?.removesRuns || last?.end.kind !== 'unknown' || last.logged !== undefined) return false;
  const lastedMs = (current?.run?.startMs ?? Number.NaN) - (last.startMs ?? Number.NaN);
  return current?.mayHaveServed === true && lastedMs <= MAX_PERIOD_MS;
}

/** Returns the latest runs that ended in quick succession, that nobody had asked to end, and that were not cured. */
function lastSeries(runs: Runs): EndedRun[] {
  const { ended, current, supervisor } = runs;
  let series: EndedRun[] = [];
  for (const run of ended) {
    const isApart = (run.endMs ?? Number.NaN) - (series.at(-1)?.endMs ?? Number.NaN) > MAX_PERIOD_MS;
    const lastedMs = durationMsOf(run);
    const hasOutlasted = lastedMs > OVER_AFTER.minMs && lastedMs > (loopOfSeries(series)?.overAfterMs ?? Number.NaN);
    if (isApart || hasOutlasted) series = [];
    else if (!failedToStart(run) && run.end.kind !== 'unknown' && series.slice(-1).every(failedToStart))
      series = afterGoodStart(series);
    series = endsSeries(run, supervisor) ? [] : [...series, run];
  }
  return current?.mayHaveServed && !isLastEndRemoved(runs) ? afterGoodStart(series) : series;
}

function loopOfSeries(series: readonly EndedRun[]): RestartLoop | undefined {
  const last = series.at(-1);
  if (last === undefined) return undefined;
  // A signal may be a planned stop, so signals and crashes do not add up.
  const isAlike = ({ end }: EndedRun): boolean =>
    end.kind === 'unknown' || (end.kind === 'signal') === (last.end.kind === 'signal');
  const runs = series.filter(isAlike);
  if (runs.length < minCount(last)) return undefined;
  const endsMs = runs.flatMap(({ endMs }) => endMs ?? []);
  const periodsMs = endsMs.slice(1).map((endMs, at) => endMs - (endsMs[at] ?? endMs));
  const periodMs = periodsMs.toSorted((a, b) => a - b)[Math.floor(periodsMs.length / 2)];
  const spanMs = periodMs === undefined ? undefined : periodsMs.reduce((sum, each) => sum + each);
  return { count: runs.length, periodMs, spanMs, overAfterMs: overAfterMs(periodsMs), runs, last };
}

/** A count of restarts also includes incidents of long ago, so the count alone does not show a loop. */
function loopOfCount({ restarts, runs }: SupervisorRecords, last: EndedRun, isUp: boolean): RestartLoop | undefined {
  if (restarts === undefined) return undefined;
  const { count: restartCount, sinceMs: countedSinceMs = 0, isBackingOff } = restarts;
  const count = restartCount + (isUp ? 0 : 1);
  const { startMs = 0, endMs = Number.POSITIVE_INFINITY } = last;
  if (runs.length > restartCount || endMs - startMs > MAX_PERIOD_MS) return undefined;
  const spanMs = endMs - countedSinceMs;
  const periodMs = spanMs / count;
  const found = { count, runs: [last], last };
  if (count >= minCount(last) && periodMs <= MAX_PERIOD_MS)
    return { ...found, spanMs, periodMs, overAfterMs: overAfterMs([periodMs, endMs - startMs]) };
  if (count < MIN_FAILURES || !isBackingOff) return undefined;
  return { ...found, spanMs: undefined, periodMs: undefined, overAfterMs: overAfterMs([endMs - startMs]) };
}

export function restartLoopOf(runs: Runs): RestartLoop | undefined {
  const { current, supervisor } = runs;
  const series = lastSeries(runs);
  const last = series.at(-1);
  if (last === undefined) return undefined;
  const counted = supervisor && loopOfCount(supervisor, last, current !== undefined);
  const listed = loopOfSeries(series);
  const loop = listed !== undefined && listed.count >= (counted?.count ?? 0) ? listed : counted;
  return loop !== undefined && (current?.uptimeMs ?? 0) > loop.overAfterMs ? undefined : loop;
}
