/**
 * Decides whether a member's latest runs form a restart loop, and whether that loop is over. A log may be missing or cut,
 * so the supervisor's counter says how often etcd has ended, and the log only says when and why.
 */
import { type Run, ruleOf } from '../../../host/etcd-log/index.ts';
import type { RestartCounter, SupervisorRecords } from '../../../host/machine/facts/index.ts';
import type { End, PastRun } from './past-runs.ts';
import { isEndedByProbe } from './probe-kills.ts';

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
  /** The supervisor's counter, or else the count that the log has copied from it. */
  readonly counter: RestartCounter | undefined;
}

export interface RestartLoop {
  /** How often etcd has ended. */
  readonly count: number;
  /** False if the records do not show whether the counted ends were recent. The loop is then only a suspicion. */
  readonly isDated: boolean;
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
export const MAX_PERIOD_MS = 30 * 60_000;
export const MIN_FAILURES = 3;
/** People also restart etcd with a signal, and several times in a row during maintenance. */
const MIN_SIGNALS = 5;
/** A loop is over when etcd has run for this many of its longest recent periods, and for at least a minute. */
const OVER_AFTER = { periods: 3, recent: 4, minMs: 60_000 };
/** If the log does not show whether etcd became ready, an error within this time is taken for an error of the start. */
const START_MS = 10_000;

/** The kubelet keeps only the last logs, so the earlier runs of a series may have no end on record. */
export const isSeriesOfProbes = (series: readonly EndedRun[], supervisor: SupervisorRecords | undefined): boolean =>
  series.at(-1)?.end.kind === 'signal' &&
  series.slice(-MIN_FAILURES).every((run) => run.end.kind === 'unknown' || isEndedByProbe(run, supervisor));

const minCount = (series: readonly EndedRun[], supervisor: SupervisorRecords | undefined): number =>
  series.at(-1)?.end.kind === 'signal' && !isSeriesOfProbes(series, supervisor) ? MIN_SIGNALS : MIN_FAILURES;

const overAfterMs = (periodsMs: readonly number[]): number =>
  Math.max(OVER_AFTER.minMs, ...periodsMs.slice(-OVER_AFTER.recent).map((each) => OVER_AFTER.periods * each));

const elapsedMs = (fromMs: number | undefined, toMs: number | undefined): number | undefined =>
  fromMs === undefined || toMs === undefined ? undefined : toMs - fromMs;

const isKnownToExceed = (ms: number | undefined, limitMs: number | undefined): boolean =>
  ms !== undefined && limitMs !== undefined && ms > limitMs;

const endMsOf = (run: PastRun | undefined): number | undefined => run?.endedByMs ?? run?.endMs;
const durationMsOf = (run: PastRun): number | undefined => elapsedMs(run.startMs, endMsOf(run));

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
      !isKnownToExceed(elapsedMs(event.last.timeMs ?? 0, last.timeMs), START_MS),
  );

function failedToStart(run: EndedRun): boolean {
  const { end, logged } = run;
  if (end.kind === 'never-started' || end.kind === 'start-timeout') return true;
  if (logged?.wasReady) return false;
  // The line with the version has the same level as the line that says that etcd is ready.
  if (logged?.version !== undefined) return true;
  if (logged !== undefined && endsWithErrorOfStart(logged)) return true;
  return (end.kind === 'error' || end.kind === 'panic') && !isKnownToExceed(durationMsOf(run), START_MS);
}

const mayHaveServed = (run: EndedRun): boolean =>
  !failedToStart(run) && (run.end.kind !== 'unknown' || run.logged !== undefined);

/**
 * A start that succeeds ends a series of failed starts, as when the network or the peers were not up yet. The runs
 * without a record are taken for failed starts only if a failed start follows them.
 */
const afterGoodStart = (series: readonly EndedRun[]): EndedRun[] =>
  series.slice(-1).every(failedToStart) ? series.slice(0, series.findLastIndex(mayHaveServed) + 1) : [...series];

/** @param isCounted whether the supervisor has started etcd again by itself after this run */
function endsSeries(run: EndedRun, supervisor: SupervisorRecords | undefined, isCounted: boolean): boolean {
  const isOfEarlierBoot =
    run.logged?.isLastOfBoot || (run.startMs !== undefined && run.startMs < (supervisor?.sinceMs ?? 0));
  // In a log without the level `info`, a planned stop may leave no line.
  const mayBePlanned = !isCounted && run.end.kind === 'unknown' && run.logged?.isQuiet && !failedToStart(run);
  return (
    mayBePlanned ||
    ['planned', 'reboot'].includes(run.end.kind) ||
    isOfEarlierBoot ||
    !isUnderPresentSettings(run, supervisor)
  );
}

/** Returns how many of the latest ends the counter covers. No restart has followed the end of an etcd that is down. */
const countedEnds = ({ counter, current }: Runs): number =>
  counter === undefined ? 0 : counter.count + (current === undefined ? 1 : 0);

/** Returns the latest runs that ended in quick succession, that nobody had asked to end, and that were not cured. */
export function lastSeries(runs: Runs): EndedRun[] {
  const { ended, current, supervisor } = runs;
  let series: EndedRun[] = [];
  for (const [at, run] of ended.entries()) {
    const isApart = isKnownToExceed(elapsedMs(endMsOf(series.at(-1)), endMsOf(run)), MAX_PERIOD_MS);
    const lastedMs = durationMsOf(run);
    const hasOutlasted =
      isKnownToExceed(lastedMs, OVER_AFTER.minMs) &&
      isKnownToExceed(lastedMs, loopOfSeries(series, supervisor)?.overAfterMs);
    if (isApart || hasOutlasted) series = [];
    else if (mayHaveServed(run)) series = afterGoodStart(series);
    series = endsSeries(run, supervisor, ended.length - at <= countedEnds(runs)) ? [] : [...series, run];
  }
  return current?.mayHaveServed ? afterGoodStart(series) : series;
}

function loopOfSeries(series: readonly EndedRun[], supervisor: SupervisorRecords | undefined): RestartLoop | undefined {
  const last = series.at(-1);
  if (last === undefined) return undefined;
  // A signal may be a planned stop, so signals and crashes do not add up.
  const isAlike = ({ end }: EndedRun): boolean =>
    end.kind === 'unknown' || (end.kind === 'signal') === (last.end.kind === 'signal');
  const runs = series.filter(isAlike);
  if (runs.length < minCount(series, supervisor)) return undefined;
  const endsMs = runs.map(endMsOf).filter((endMs) => endMs !== undefined);
  const periodsMs = endsMs.slice(1).map((endMs, at) => endMs - (endsMs[at] ?? endMs));
  const periodMs = periodsMs.toSorted((a, b) => a - b)[Math.floor(periodsMs.length / 2)];
  const spanMs = periodMs === undefined ? undefined : periodsMs.reduce((sum, each) => sum + each);
  return { count: runs.length, isDated: true, periodMs, spanMs, overAfterMs: overAfterMs(periodsMs), runs, last };
}

/**
 * Judges the ends that the counter has and the records lack. A count also includes incidents of long ago, so it shows a
 * loop only together with the time in which it was reached, or with the supervisor's delay.
 */
function loopOfCount(runs: Runs, series: readonly EndedRun[]): RestartLoop | undefined {
  const { counter, ended, current, supervisor } = runs;
  const count = countedEnds(runs);
  const last = series.at(-1);
  if (counter === undefined || last === undefined || ended.length >= count) return undefined;
  // The records show where the series began, so the ends before them do not belong to it.
  if (series.length < ended.length || series.some((run) => isKnownToExceed(durationMsOf(run), MAX_PERIOD_MS)))
    return undefined;
  const durationsMs = series.flatMap((run) => durationMsOf(run) ?? []).filter((each) => each > 0);
  const spanMs = elapsedMs(counter.sinceMs ?? 0, endMsOf(last));
  const periodMs = spanMs === undefined ? undefined : spanMs / count;
  const found = { count, runs: series, last, isDated: true, spanMs: undefined, periodMs: undefined };
  if (count >= minCount(series, supervisor) && periodMs !== undefined && periodMs <= MAX_PERIOD_MS)
    return { ...found, spanMs, periodMs, overAfterMs: overAfterMs([periodMs, ...durationsMs]) };
  if (count >= MIN_FAILURES && counter.isBackingOff) return { ...found, overAfterMs: overAfterMs(durationsMs) };
  if (count < minCount(series, supervisor) || current === undefined) return undefined;
  return { ...found, isDated: false, overAfterMs: durationsMs.length > 0 ? overAfterMs(durationsMs) : MAX_PERIOD_MS };
}

/** If nothing but the counter remains of the earlier runs, the last of them has ended just before the present run. */
function withCountedEnd(runs: Runs): Runs {
  const endMs = runs.current?.run?.startMs;
  if (runs.ended.length > 0 || endMs === undefined || countedEnds(runs) === 0) return runs;
  const times = { startMs: undefined, endMs, endedByMs: endMs };
  const run = {
    ...times,
    end: { kind: 'unknown' },
    mayBeStopping: false,
    isSupervised: true,
    logged: undefined,
  } as const;
  return { ...runs, ended: [run] };
}

export function restartLoopOf(recorded: Runs): RestartLoop | undefined {
  const runs = withCountedEnd(recorded);
  const series = lastSeries(runs);
  const [listed, counted] = [loopOfSeries(series, runs.supervisor), loopOfCount(runs, series)];
  // Ends that are on record give the true period. The counter gives only an average since it began.
  const loop =
    listed === undefined
      ? counted
      : {
          ...listed,
          count: counted?.isDated ? counted.count : listed.count,
          spanMs: counted?.isDated ? counted.spanMs : listed.spanMs,
        };
  return loop !== undefined && (runs.current?.uptimeMs ?? 0) > loop.overAfterMs ? undefined : loop;
}
