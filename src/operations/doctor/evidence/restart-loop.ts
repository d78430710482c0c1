/** Decides whether a member's latest runs form a restart loop, and whether that loop is over. */
import type { End, PastRun } from './past-runs.ts';
import type { Kubelet, Supervisor } from '../../../node/facts/index.ts';

export type EndedRun = PastRun & { readonly end: End };

export interface Runs {
  /** The runs that have ended, the oldest first. */
  readonly ended: readonly EndedRun[];
  /** Undefined if etcd is down. The uptime is unknown if the log has no times. */
  readonly current: { readonly uptimeMs: number | undefined; readonly run: PastRun | undefined } | undefined;
  readonly supervisor: Supervisor | undefined;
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
  readonly last: EndedRun;
}

/** Ends that are further apart are separate incidents. The kubelet waits at most five minutes between two runs. */
const MAX_PERIOD_MS = 30 * 60_000;
const MIN_FAILURES = 3;
/** People also restart etcd with a signal, and several times in a row during maintenance. */
const MIN_SIGNALS = 5;
/** A loop is over when etcd has run for this many of its longest recent periods, and for at least a minute. */
const OVER_AFTER = { periods: 3, recent: 4, minMs: 60_000 };

const minCount = ({ end }: EndedRun): number => (end.kind === 'signal' ? MIN_SIGNALS : MIN_FAILURES);

const overAfterMs = (periodsMs: readonly number[]): number =>
  Math.max(OVER_AFTER.minMs, ...periodsMs.slice(-OVER_AFTER.recent).map((each) => OVER_AFTER.periods * each));

/** Whether the run ended since the node's boot, and under the present manifest, unit and settings. */
export function isUnderPresentSettings({ endMs }: PastRun, supervisor: Supervisor | undefined): boolean {
  const changedMs = supervisor?.kind === 'systemd' ? supervisor.changedMs : undefined;
  return endMs === undefined || endMs >= Math.max(supervisor?.sinceMs ?? 0, changedMs ?? 0);
}

/** Returns the latest runs that ended in quick succession, and that nobody had asked to end. */
function lastSeries({ ended, supervisor }: Runs): EndedRun[] {
  const breaksSeries = (run: EndedRun, at: number): boolean =>
    run.end.kind === 'planned' ||
    !isUnderPresentSettings(run, supervisor) ||
    (ended[at + 1]?.endMs ?? 0) - (run.endMs ?? Number.POSITIVE_INFINITY) > MAX_PERIOD_MS;
  return ended.slice(ended.findLastIndex(breaksSeries) + 1);
}

function loopOfSeries(series: readonly EndedRun[], last: EndedRun): RestartLoop | undefined {
  // Planned restarts before a single crash do not make a loop of crashes.
  const alike = series.filter(({ end }) => end.kind !== 'signal' || last.end.kind === 'signal');
  if (alike.length < minCount(last) && series.length < MIN_SIGNALS) return undefined;
  const endsMs = series.flatMap(({ endMs }) => endMs ?? []);
  const periodsMs = endsMs.slice(1).map((endMs, at) => endMs - (endsMs[at] ?? endMs));
  const periodMs = periodsMs.toSorted((a, b) => a - b)[Math.floor(periodsMs.length / 2)];
  const spanMs = periodMs === undefined ? undefined : periodsMs.reduce((sum, each) => sum + each);
  return { count: series.length, periodMs, spanMs, overAfterMs: overAfterMs(periodsMs), last };
}

/** The kubelet's count also includes reboots and incidents of long ago, so the count alone does not show a loop. */
function loopOfCount(kubelet: Kubelet, last: EndedRun, isUp: boolean): RestartLoop | undefined {
  const { restartCount, sinceMs = 0, isBackingOff, runs } = kubelet;
  const count = restartCount + (isUp ? 0 : 1);
  const { startMs = 0, endMs = Number.POSITIVE_INFINITY } = last;
  if (runs.length > restartCount || endMs - startMs > MAX_PERIOD_MS) return undefined;
  const spanMs = endMs - sinceMs;
  if (count >= minCount(last) && spanMs / count <= MAX_PERIOD_MS)
    return {
      count,
      spanMs,
      periodMs: spanMs / count,
      overAfterMs: overAfterMs([spanMs / count, endMs - startMs]),
      last,
    };
  if (count < MIN_FAILURES || !isBackingOff) return undefined;
  return { count, spanMs: undefined, periodMs: undefined, overAfterMs: overAfterMs([endMs - startMs]), last };
}

export function restartLoopOf(runs: Runs): RestartLoop | undefined {
  const { current, supervisor } = runs;
  const series = lastSeries(runs);
  const last = series.at(-1);
  if (last === undefined) return undefined;
  const counted = supervisor?.kind === 'kubelet' ? loopOfCount(supervisor, last, current !== undefined) : undefined;
  const listed = loopOfSeries(series, last);
  const loop = listed !== undefined && listed.count >= (counted?.count ?? 0) ? listed : counted;
  if (loop === undefined || current === undefined) return loop;
  // A start that succeeds ends a series of failed starts, as when the network or the peers were not up yet.
  const hasRecovered = current.run?.logged?.wasReady === true && series.slice(-2).every(failedToStart);
  return hasRecovered || (current.uptimeMs ?? 0) > loop.overAfterMs ? undefined : loop;
}

const failedToStart = ({ end, logged }: EndedRun): boolean =>
  end.kind === 'never-started' || end.kind === 'start-timeout' || end.kind === 'unknown' || logged?.wasReady === false;
