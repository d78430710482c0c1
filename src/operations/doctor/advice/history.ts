/** Tells what has happened to a member before: how its runs ended, and its stalls, alarms and rejections. */
import { groupBy } from '../../../base/collections/group-by.ts';
import { type LogEvent, type Position, ruleOf } from '../../../host/etcd-log/index.ts';
import type { Observation } from '../checks/observation.ts';
import type { History } from '../evidence/histories.ts';
import { endTimeOf } from '../evidence/past-runs.ts';
import type { EndedRun } from '../evidence/restart-loop.ts';
import { atTime } from '../times.ts';
import { endText } from './endings.ts';
import { longestOf, quoted } from './logged.ts';
import { mayBeOwnProbe, mayBeOwnRun } from '../evidence/logged.ts';

interface Told {
  readonly kind: string;
  readonly count: number;
  readonly first: Partial<Position> | undefined;
  readonly last: Partial<Position> | undefined;
  readonly text: string;
}

/** A line for each kind is enough. Only the kinds of errors and the callers can be many. */
const MAX_ERRORS = 4;
const MAX_CALLERS = 3;

/** @param reported the events of the member's findings, which are not told again */
export function historyOf(member: History, events: readonly LogEvent[], reported: readonly LogEvent[]): Observation[] {
  const { subject, records } = member;
  const isReported = ({ code, rule, line }: LogEvent): boolean =>
    reported.some((event) => event.code === code && (event.rule !== rule || event.line.timeMs === line.timeMs));
  const incidents = events.filter(
    (each) => !isReported(each) && !mayBeOwnProbe(each, records) && !mayBeOwnRun(each, records),
  );
  const callers = incidents.filter((event) => ruleOf(event).per === 'caller');
  const shown = incidents.filter((event) => callers.indexOf(event) < MAX_CALLERS);
  return [...endsOf(member), ...shown.map(toldEvent)]
    .toSorted((a, b) => (a.last?.timeMs ?? 0) - (b.last?.timeMs ?? 0))
    .map(({ kind, count, first, last, text }) => ({
      level: 'past',
      subject,
      past: { kind, count, text, ...isoTime('firstTime', first), ...isoTime('lastTime', last) },
    }));
}

/** A time without a zone or a year cannot be given to a program. */
const isoTime = (name: string, { timeMs, clock }: Partial<Position> = {}): Record<string, string> =>
  timeMs === undefined || clock?.lacks !== undefined
    ? {}
    : { [name]: new Date(timeMs + (clock?.shiftMs ?? 0)).toISOString() };

function whenText({ count, first, last }: Pick<Told, 'count' | 'first' | 'last'>): string {
  const [from, to] = [atTime(first), atTime(last)];
  if (count === 1) return to;
  return ` ${count} times${from === to ? to : `${from && `, first${from}`}${to && `, last${to}`}`}`;
}

const kindOf = ({ end }: EndedRun): string => endText(end).replace(/\d+/g, '');

function endsOf({ ended, stopped, loop }: History): Told[] {
  // The finding about a loop gives only the reason for its last end.
  const isTold = (run: EndedRun): boolean =>
    run === stopped || (loop?.runs.includes(run) === true && kindOf(run) === kindOf(loop.last));
  const unplanned = ended.filter(
    ({ end, logged }) => end.kind !== 'planned' && (end.kind !== 'unknown' || logged?.isQuiet),
  );
  const groups = [...groupBy(unplanned, kindOf).values()].filter((runs) => !runs.every(isTold));
  const errors = groups.filter(([{ end }]) => 'line' in end || 'error' in end).slice(0, -MAX_ERRORS);
  return groups
    .filter((runs) => !errors.includes(runs))
    .map((runs) => {
      const last = runs.at(-1) ?? runs[0];
      const when = { count: runs.length, first: endTimeOf(runs[0]), last: endTimeOf(last) };
      const times = whenText(when);
      return { ...when, kind: last.end.kind, text: `earlier${times && `,${times}`}: etcd ${endText(last.end)}` };
    });
}

function toldEvent(event: LogEvent): Told {
  const { code, count, line, last, details } = event;
  const when = { count, first: line, last };
  const own = details.listener === 'client' ? '' : '. At a peer port, doctor itself may be that caller';
  const text =
    ruleOf(event).per === 'caller'
      ? `it has rejected ${details.caller ?? 'a caller'}${whenText(when)}: ${quoted([line])}. etcd does not log the connections that it accepts, so that caller may fail at every try${own}`
      : `earlier, its log said${whenText(when)}${longestOf(event)}: ${quoted([line])}`;
  return { ...when, kind: code, text };
}
