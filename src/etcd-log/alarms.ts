/** Follows alarms from run to run. etcd stores an alarm in its database, so a restart does not end it. */
import { msBetween, ruleOf } from './events.ts';
import type { LogEvent, Run } from './log.ts';
import { alarmRaised, type Problem } from './rules.ts';

/** While an alarm stands, refused writes and failed probes usually name it more often than this. */
const REPEATED_WITHIN_MS = 2 * 60_000;
/** An alarm that may be over is taken for over if the log goes on for so long without naming it. */
const FORGOTTEN_AFTER_MS = 30 * 60_000;

/** Returns the events of the alarms that no line has ended. @param runs the oldest first */
export const standingAlarms = (runs: readonly Run[]): LogEvent[] =>
  (['quota', 'corruption'] as const).flatMap((problem) => standing(runs, problem));

/** A value that the log does not give is no difference. */
const differ = <Value>(a: Value | undefined, b: Value | undefined): boolean => (a ?? b) !== (b ?? a);

function standing(runs: readonly Run[], problem: Problem): LogEvent[] {
  const eventsOf = ({ events }: Run): LogEvent[] => events.filter((event) => ruleOf(event).problem === problem);
  const at = runs.findLastIndex((run) => eventsOf(run).length > 0);
  const [run, ...later] = at < 0 ? [] : runs.slice(at);
  if (run === undefined) return [];
  // Another ID means other data, as after a restore or a replacement of the member.
  const isEnded = (each: Run): boolean =>
    each.endsOfProblems[problem] === 'certain' || differ(each.memberId, run.memberId);
  if (later.some(isEnded)) return [];
  const events = eventsOf(run).filter(({ isOver }) => !isOver);
  const end = later.at(-1) ?? run;
  const logsDisarming =
    end.version === undefined
      ? runs.flatMap(eventsOf).some(({ line }) => alarmRaised.test(line.text))
      : /^3\.[0-5]\./.test(end.version);
  const hasMadeRoom =
    events.every(({ mayBeOver }) => mayBeOver) ||
    later.some(({ endsOfProblems, quotaBytes }) => problem in endsOfProblems || differ(quotaBytes, run.quotaBytes));
  // A database over its quota need not have raised an alarm, and then none has to be disarmed.
  const needsDisarming = logsDisarming && !events.every((event) => ruleOf(event).needsFullDatabase);
  // No line at all shows the cure of a corruption, or a defragmentation in a log without `info`.
  const isCureHidden = problem === 'corruption' || [run, ...later].some(({ isQuiet }) => isQuiet);
  const silenceMs = Math.min(...events.map(({ last }) => msBetween(last, end.last)));
  const mayBeOver = !needsDisarming && (hasMadeRoom || (isCureHidden && silenceMs > REPEATED_WITHIN_MS));
  if (mayBeOver && hasMadeRoom && silenceMs > FORGOTTEN_AFTER_MS) return [];
  return events.map((event) => ({ ...event, mayBeOver }));
}
