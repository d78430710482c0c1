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

function standing(runs: readonly Run[], problem: Problem): LogEvent[] {
  const eventsOf = ({ events }: Run): LogEvent[] => events.filter((event) => ruleOf(event).problem === problem);
  const at = runs.findLastIndex((run) => eventsOf(run).length > 0);
  const [run, ...later] = at < 0 ? [] : runs.slice(at);
  if (run === undefined) return [];
  // Another ID means other data, as after a restore or a replacement of the member.
  const hasOtherData = ({ memberId }: Run): boolean => (memberId ?? run.memberId) !== (run.memberId ?? memberId);
  if (later.some((each) => each.endsOfProblems[problem] === 'certain' || hasOtherData(each))) return [];
  const events = eventsOf(run).filter(({ isOver }) => !isOver);
  const end = later.at(-1) ?? run;
  const logsDisarming =
    end.version === undefined
      ? runs.flatMap(eventsOf).some(({ line }) => alarmRaised.test(line.text))
      : /^3\.[0-5]\./.test(end.version);
  const hasMadeRoom =
    events.every(({ mayBeOver }) => mayBeOver) ||
    later.some(
      ({ endsOfProblems, quota }) => problem in endsOfProblems || (quota ?? run.quota) !== (run.quota ?? quota),
    );
  // No line at all shows the cure of a corruption, or a defragmentation in a log without `info`.
  const isCureHidden = problem === 'corruption' || [run, ...later].some(({ isQuiet }) => isQuiet);
  const silenceMs = Math.min(...events.map(({ last }) => msBetween(last, end.last)));
  const mayBeOver = !logsDisarming && (hasMadeRoom || (isCureHidden && silenceMs > REPEATED_WITHIN_MS));
  if (mayBeOver && hasMadeRoom && silenceMs > FORGOTTEN_AFTER_MS) return [];
  return events.map((event) => ({ ...event, mayBeOver }));
}
