/** Weighs the events of a log by the thresholds of their rules, and joins their episodes. */
import type { LogEvent, LogLine, Position } from './log.ts';
import { type Rule, type RuleName, rules } from './rules.ts';

/** A symptom that is rarer than this does not add up to a problem, however long it goes on. */
const MAX_MEAN_PAUSE_MS = { caller: 5000, other: 5 * 60_000 };
export const EPISODE_PAUSE_MS = 10 * 60_000;
const MAX_INCIDENTS = 16;
const MIN_REPEATED_REJECTIONS = 3;

export const ruleOf = ({ rule }: Pick<LogEvent, 'rule'>): Rule => rules[rule];

export type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

export const newEvent = (
  rule: RuleName,
  line: LogLine,
  details: LogEvent['details'],
  isDuringStart: boolean,
): Mutable<LogEvent> => ({
  rule,
  code: rules[rule].code,
  topic: ruleOf({ rule }).topic,
  isDuringStart,
  line,
  last: { number: line.number, timeMs: line.timeMs, clock: line.clock },
  count: 1,
  longestMs: undefined,
  isOver: false,
  details,
});

/** NaN if a time is unknown, so that every comparison is false. */
export const msBetween = (from: Position, to: Position): number =>
  (to.timeMs ?? Number.NaN) - (from.timeMs ?? Number.NaN);

export function isSevere(event: LogEvent): boolean {
  const { threshold, per } = ruleOf(event);
  if (event.isProven) return true;
  if (threshold === undefined || (event.longestMs ?? 0) >= (threshold.ms ?? Number.POSITIVE_INFINITY)) return true;
  if ((event.longestMs ?? Number.NaN) < (threshold.minMs ?? 0)) return false;
  if (isRejectedClient(event)) return true;
  const spanMs = msBetween(event.line, event.last);
  const maxPauseMs = MAX_MEAN_PAUSE_MS[per === 'caller' ? per : 'other'];
  return (
    event.count >= threshold.count && !(spanMs / event.count > maxPauseMs) && !(spanMs < (threshold.minSpanMs ?? 0))
  );
}

/**
 * etcd does not log the connections that it accepts, so a client that calls seldom may still fail at every try. Only
 * a peer port needs more lines, because doctor itself is rejected there.
 */
const isRejectedClient = ({ details, count }: LogEvent): boolean =>
  details.listener === 'client' && count >= MIN_REPEATED_REJECTIONS;

/** Whether an event is worth telling after it has ended. Every start, and every restart of a peer, has some symptoms. */
export function isIncident(event: LogEvent): boolean {
  const { effect, per, topic } = ruleOf(event);
  if (per === 'caller') return true;
  if (effect === 'stops' || (topic === 'absence' && (event.isDuringStart || per === 'peer'))) return false;
  return isSevere(event);
}

/** Joins the events of one rule and one caller or peer. @param events the oldest first */
export function mergedEvents(events: readonly LogEvent[]): LogEvent[] {
  const merged = new Map<string, LogEvent>();
  for (const event of events) {
    const key = `${event.rule} ${event.details.caller ?? (ruleOf(event).per && event.details.peer)}`;
    const earlier = merged.get(key);
    merged.set(key, earlier === undefined ? event : joined(earlier, event));
  }
  // Very many callers must not push a stall out of the list.
  const callersLast = [...merged.values()].toSorted((a, b) => Number(isOfCaller(a)) - Number(isOfCaller(b)));
  return callersLast.slice(0, MAX_INCIDENTS);
}

const isOfCaller = (event: LogEvent): boolean => ruleOf(event).per === 'caller';

const joined = (earlier: LogEvent, later: LogEvent): LogEvent => ({
  ...later,
  line: earlier.line,
  count: earlier.count + later.count,
  longestMs: Math.max(earlier.longestMs ?? 0, later.longestMs ?? 0) || undefined,
});
