/** Follows alarms from run to run. etcd stores an alarm in its database, so a restart does not end it. */
import { minOf } from '../../base/collections/long-lists.ts';
import { EPISODE_PAUSE_MS, msBetween, ruleOf } from './events.ts';
import type { LogEvent, Position, Run } from './log.ts';
import { alarmRaised, type Problem } from './rules.ts';

/** While an alarm stands, refused writes and failed probes usually name it more often than this. */
const REPEATED_WITHIN_MS = 2 * 60_000;
/** An alarm that may be over is taken for over if the log goes on for so long without naming it. */
const FORGOTTEN_AFTER_MS = 30 * 60_000;

/**
 * Returns the events of the alarms that no line has ended.
 * @param runs the oldest first
 * @param clockMs the present time
 */
export const standingAlarms = (runs: readonly Run[], clockMs: number): LogEvent[] =>
  (['quota', 'corruption'] as const).flatMap((problem) => standing(runs, problem, clockMs));

/** A value that the log does not give is no difference. */
const differ = <Value>(a: Value | undefined, b: Value | undefined): boolean => (a ?? b) !== (b ?? a);

/** Returns when a defragmentation or a new quota last made room, unless the database has been full again since. */
function roomMadeIn(runs: readonly Run[]): Position | undefined {
  let made: Position | undefined;
  let quotaBytes: number | undefined;
  for (const { first, defragmented, filled, ...run } of runs) {
    if (differ(run.quotaBytes, quotaBytes)) made = first;
    quotaBytes = run.quotaBytes ?? quotaBytes;
    made = defragmented ?? made;
    if (filled !== undefined && filled.number > (defragmented?.number ?? 0)) made = undefined;
  }
  return made;
}

function standing(runs: readonly Run[], problem: Problem, clockMs: number): LogEvent[] {
  const eventsOf = ({ events }: Run): LogEvent[] => events.filter((event) => ruleOf(event).problem === problem);
  const at = runs.findLastIndex((run) => eventsOf(run).length > 0);
  const [run, ...later] = at < 0 ? [] : runs.slice(at);
  if (run === undefined) return [];
  // Another ID means other data, as after a restore or a replacement of the member.
  if (later.some((each) => each.endedProblems.has(problem) || differ(each.memberId, run.memberId))) return [];
  const events = eventsOf(run).filter(({ isOver }) => !isOver);
  const end = later.at(-1) ?? run;
  const logsDisarming =
    end.version === undefined
      ? runs.flatMap(eventsOf).some(({ line }) => alarmRaised.test(line.text))
      : /^3\.[0-5]\./.test(end.version);
  // A database over its quota need not have raised an alarm, and then none has to be disarmed.
  if (logsDisarming && !events.every((event) => ruleOf(event).needsFullDatabase)) return events;
  const silenceMs = minOf(events.map(({ last }) => msBetween(last, end.last)));
  const made = problem === 'quota' ? roomMadeIn(runs) : undefined;
  // Writes are refused until the alarm is disarmed. Only refusals that begin much later belong to a new alarm.
  if (made !== undefined && !events.some(({ line }) => msBetween(made, line) > EPISODE_PAUSE_MS)) {
    if (silenceMs > FORGOTTEN_AFTER_MS) return [];
    const mayBeOver = silenceMs > REPEATED_WITHIN_MS || events.every(({ last }) => hasCeased(made, last, clockMs));
    return events.map((event) => ({ ...event, mayBeOver }));
  }
  // No line at all shows the cure of a corruption, or a defragmentation in a log without `info`.
  const isCureHidden = problem === 'corruption' || [run, ...later].some(({ isQuiet }) => isQuiet);
  return events.map((event) => ({ ...event, mayBeOver: isCureHidden && silenceMs > REPEATED_WITHIN_MS }));
}

/**
 * Whether the refusals have ceased when room was made, or soon afterwards. A healthy etcd logs nothing, so a log that
 * ends with a refusal shows that only together with the clock.
 */
function hasCeased(made: Position, last: Position, clockMs: number): boolean {
  const lastedMs = msBetween(made, last);
  if (!(Math.abs(lastedMs) > 0)) return last.number < made.number;
  return lastedMs < 0 || (lastedMs <= REPEATED_WITHIN_MS && clockMs - (last.timeMs ?? clockMs) > REPEATED_WITHIN_MS);
}
