/** Sorts a member's events into the problems that still stand at the end of its log, and the incidents of the past. */
import { MINUTE_MS } from '../../base/time/units.ts';
import { standingAlarms } from './alarms.ts';
import { isSevere, mergedEvents, msBetween, ruleOf } from './events.ts';
import type { LogEvent, LogLine, MemberLog, Run, UnknownLine } from './log.ts';

export interface Assessment {
  readonly last: Run;
  /** The latest run that ended by its own error or never started, unless a later start may have succeeded. */
  readonly failed: Run | undefined;
  /** The problems that last until the end, without the event that explains the failed run's end. */
  readonly problems: readonly LogEvent[];
  /** The problems that would not count in a whole log, and that an excerpt is too short to dismiss. */
  readonly doubtful: readonly LogEvent[];
  /** The members that were added and have not connected since, each with the line of its addition, by their IDs. */
  readonly unjoined: ReadonlyMap<string, LogLine>;
  /** Whether the log shows that the last run has served clients. */
  readonly hasServed: boolean;
  /** The recent warnings and errors of the last run that no rule knows. */
  readonly notUnderstood: readonly UnknownLine[];
  /** The stalls, alarms, faults and rejections of all runs, whether they are over or not. */
  readonly incidents: readonly LogEvent[];
}

/** etcd repeats a complaint about a peer or a caller within seconds, for as long as the problem lasts. */
const REPEATED_WITHIN_MS = 2 * MINUTE_MS;
const RECENT_MS = 30 * MINUTE_MS;
const UNKNOWN_RECENT_MS = 10 * MINUTE_MS;

const hasFailed = ({ ending }: Run): boolean => ['error', 'panic', 'never-started'].includes(ending.kind);

/**
 * @param nowMs the time up to which the log is known to be complete. The default is the time of its last line.
 * @param clockMs the present time
 */
export function assess({ runs }: MemberLog, nowMs?: number, clockMs: number = nowMs ?? Date.now()): Assessment {
  const last = runs.at(-1);
  if (last === undefined) throw new Error('a member of a log has no run');
  const goodAt = runs.findLastIndex((run) => (run.wasReady || run.isQuiet) && !hasFailed(run));
  const failed = runs.slice(goodAt + 1).findLast(hasFailed);
  // A run that has only just begun says less than the run before it.
  const isTooYoung = last.ending.kind === 'open' && !last.wasReady && last.events.every(({ isOver }) => isOver);
  const run = (isTooYoung ? failed : undefined) ?? last;
  const endMs = run.ending.kind === 'open' ? (nowMs ?? run.last.timeMs) : run.last.timeMs;
  const reason = failed !== undefined && 'event' in failed.ending ? failed.ending.event : undefined;
  const current = run.events.filter((event) => event.rule !== reason?.rule && isCurrent(event, endMs));
  // A fragment that does not show the member serving may have been cut out because of these lines.
  const isFragment = !run.wasReady && !run.hasStart;
  const matters = (event: LogEvent): boolean =>
    (isFragment && !(ruleOf(event).isEveryday && event.longestMs !== undefined)) || isSevere(event);
  const problems = [...standingAlarms(runs, clockMs), ...current.filter(matters)];
  return {
    last,
    failed,
    problems: problems.filter((event) => !problems.some((other) => isBetter(other, event))),
    doubtful: problems.filter((event) => !isSevere(event)),
    unjoined: unjoinedIn(runs),
    hasServed: last.wasReady || (!last.hasStart && last.endsWithAnswer && problems.length === 0),
    notUnderstood: last.unknownLines.filter((line) => !(msBetween(line, last.last) > UNKNOWN_RECENT_MS)),
    incidents: mergedEvents(runs.flatMap(({ incidents }) => incidents)),
  };
}

function unjoinedIn(runs: readonly Run[]): Map<string, LogLine> {
  const added = runs.flatMap((run, at) =>
    // A run without the level "info" does not log that a peer has connected.
    [...run.addedPeers].filter(([id]) => !runs.slice(at).some((later) => later.isQuiet || later.settledPeers.has(id))),
  );
  return new Map(added);
}

function isCurrent(event: LogEvent, endMs: number | undefined): boolean {
  const { effect, problem, per, topic } = ruleOf(event);
  if (event.isOver || effect === 'stops' || topic === 'alarm') return false;
  // These are logged when they begin, and not while they last.
  if (problem === 'lock' || event.code === 'data-differ') return true;
  const ageMs = (endMs ?? Number.NaN) - (event.last.timeMs ?? Number.NaN);
  const isRepeated = problem !== undefined || event.code === 'wrong-member' || event.code === 'peer-url-differs';
  return !(ageMs > (isRepeated && per !== 'caller' ? REPEATED_WITHIN_MS : RECENT_MS));
}

const rank = (each: LogEvent): number => (each.rule === 'peer-lost' ? 0 : ruleOf(each).effect === 'fault' ? 2 : 1);

/** One peer gives one problem: a named fault, or else the latest reason why it cannot be reached. */
function isBetter(other: LogEvent, event: LogEvent): boolean {
  if (ruleOf(event).problem !== 'peer' || ruleOf(other).problem !== 'peer') return false;
  if (event.details.peer !== undefined && other.details.peer !== event.details.peer) return false;
  return (rank(other) - rank(event) || other.last.number - event.last.number) > 0;
}
