/** Says how a run has ended, and how often that has happened, without a guess at the reason. */
import { endText } from '../advice/endings.ts';
import type { History } from '../evidence/histories.ts';
import { endTimeOf, signalOf } from '../evidence/past-runs.ts';
import { type EndedRun, lastSeries } from '../evidence/restart-loop.ts';
import type { MemberEvidence, RunEnd } from '../member-evidence.ts';
import { atTime } from '../times.ts';

const GO_SIGNALS = new Map([
  ['terminated', 'SIGTERM'],
  ['interrupt', 'SIGINT'],
]);

function signalOfRun({ end, logged }: EndedRun): string | undefined {
  if (end.kind === 'killed' || end.kind === 'out-of-memory') return 'SIGKILL';
  if (logged?.ending.kind === 'signal') return GO_SIGNALS.get(logged.ending.signal ?? '');
  return 'status' in end ? signalOf(end.status) : undefined;
}

function howText({ end }: EndedRun, signal: string | undefined): string {
  if (end.kind === 'signal' && signal !== undefined) return `was ended by ${signal} from outside`;
  if (end.kind !== 'error' && end.kind !== 'panic') return endText(end);
  if (signal !== undefined) return `died of ${signal} (exit code ${end.status})`;
  const verb = end.kind === 'panic' ? 'crashed' : 'exited';
  return end.status === undefined ? `${verb} with an error` : `${verb} with exit code ${end.status}`;
}

function stageText({ end, logged }: EndedRun, { records }: History): string {
  if (end.kind === 'never-started' || end.kind === 'unknown' || end.kind === 'start-timeout') return '';
  if (logged?.wasReady) return ', after it had served';
  if (logged?.version !== undefined) return ', before it was ready';
  const isLogRead = records.unread.every(({ error }) => error === undefined);
  return !logged?.etcdLineCount && isLogRead ? ', and left no line of etcd in the log' : '';
}

const msBetween = (fromMs: number | undefined, toMs: number | undefined): number | undefined =>
  fromMs === undefined || toMs === undefined ? undefined : Math.max(0, Math.round(toMs - fromMs));

export function runEndOf(run: EndedRun, history: History): RunEnd {
  const { end, startMs, endMs, endedByMs, logged } = run;
  const signal = signalOfRun(run);
  const isWhole =
    endedByMs === undefined && logged?.hasStart !== false && !['silent', 'unknown', 'never-started'].includes(end.kind);
  return {
    kind: end.kind,
    text: howText(run, signal) + stageText(run, history),
    exitCode: 'status' in end ? end.status : undefined,
    signal,
    time: atTime(endTimeOf(run)).replace(' at ', '') || undefined,
    agoMs: history.records.isGiven ? undefined : msBetween(endedByMs ?? endMs, history.nowMs),
    lastedMs: isWhole ? msBetween(startMs, endMs) : undefined,
  };
}

export function endsOf(history: History): Pick<MemberEvidence, 'endCount' | 'endSpanMs'> {
  const loop = history.loop ?? history.possibleLoop;
  if (loop !== undefined) return { endCount: loop.count, endSpanMs: msBetween(0, loop.spanMs) };
  const series = lastSeries(history);
  return {
    endCount: series.length,
    endSpanMs: series.length > 1 ? msBetween(series[0]?.endMs, series.at(-1)?.endMs) : undefined,
  };
}
