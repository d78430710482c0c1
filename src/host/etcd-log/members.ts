/** Groups runs by member, so that one member's good start does not hide another member's failure. */
import { addressOf, namesHost } from '../../base/etcd/member-urls.ts';
import { mergedEvents, msBetween, ruleOf } from './events.ts';
import type { LogEvent, MemberLog, Run } from './log.ts';

interface Group {
  readonly stream: string;
  name: string | undefined;
  memberId: string | undefined;
  runs: Run[];
  runCount: number;
}

const MAX_MEMBERS = 64;
const MAX_RUNS = 100;
/** Only the latest runs keep all their events, which bounds the memory for a log with very many starts. */
const MAX_DETAILED_RUNS = 5;

const alarmsOf = ({ events }: Run): LogEvent[] => events.filter(({ topic }) => topic === 'alarm');

/** Passes the alarms and the incidents of a run that is dropped on to the next run. */
function heirOf(dropped: Run, next: Run): Run {
  const stillStands = (event: LogEvent): boolean =>
    !next.endedProblems.has(ruleOf(event).problem ?? 'quota') && !next.events.some(({ code }) => code === event.code);
  const events = [...alarmsOf(dropped).filter(stillStands), ...next.events];
  const { defragmented = dropped.defragmented, filled = dropped.filled } = next;
  return { ...next, events, defragmented, filled, incidents: mergedEvents([...dropped.incidents, ...next.incidents]) };
}

/** Members on different hosts can all advertise etcd's default port on a loopback or wildcard address. */
const identifiesMember = (clientUrl: string): boolean => namesHost(clientUrl) || addressOf(clientUrl)?.port !== '2379';

/**
 * Whether a run with a new name follows the runs of a group as the same member. A unit has one etcd at a time, and the
 * member ID belongs to the data.
 */
function isRenamed({ runs, memberId }: Group, run: Run): boolean {
  const previous = runs.at(-1);
  if (previous === undefined || msBetween(previous.last, run.first) < 0) return false;
  if (previous.units.some((unit) => run.units.includes(unit))) return true;
  // Hosts with etcd's default peer URL all have one ID, and another host's start must not hide a failure.
  if (previous.ending.kind !== 'signal') return false;
  if (memberId !== undefined) return memberId === run.memberId;
  // The log begins after the lines with the ID.
  const urls = previous.settings.get('advertise-client-urls');
  if (urls === undefined || urls !== run.settings.get('advertise-client-urls')) return false;
  return urls.split(',').some(identifiesMember);
}

export class MemberRuns {
  readonly #groups: Group[] = [];
  hasTooMany = false;

  add(stream: string, run: Run): void {
    const group = this.#groupOf(stream, run);
    if (group === undefined) return;
    group.name = run.name ?? group.name;
    group.memberId = run.memberId ?? group.memberId;
    group.runCount++;
    // Rotated files and pasted parts may come in any order.
    const { runs } = group;
    const endMs = run.last.timeMs ?? Number.POSITIVE_INFINITY;
    const at = runs.findLastIndex(({ first }) => (first.timeMs ?? Number.NEGATIVE_INFINITY) <= endMs) + 1;
    runs.splice(at, 0, run);
    const [oldest, next] = runs;
    if (runs.length > MAX_RUNS && oldest !== undefined && next !== undefined) runs.splice(0, 2, heirOf(oldest, next));
    const old = runs.at(-MAX_DETAILED_RUNS - 1);
    if (old !== undefined)
      runs[runs.length - MAX_DETAILED_RUNS - 1] = {
        ...old,
        events: alarmsOf(old),
        unknownLines: [],
        errors: [],
        settings: new Map(),
      };
  }

  #groupOf(stream: string, run: Run): Group | undefined {
    const { name, memberId } = run;
    const ofStream = this.#groups.filter((group) => group.stream === stream);
    const isSame = (group: Group): boolean =>
      name !== undefined && group.name !== undefined
        ? name === group.name
        : memberId !== undefined && memberId === group.memberId;
    const mayBeSame = (group: Group): boolean =>
      (name === undefined || group.name === undefined) && (memberId === undefined || group.memberId === undefined);
    const known =
      ofStream.find(isSame) ?? ofStream.find((group) => isRenamed(group, run)) ?? ofStream.findLast(mayBeSame);
    if (known !== undefined) return known;
    this.hasTooMany ||= this.#groups.length === MAX_MEMBERS;
    if (this.#groups.length === MAX_MEMBERS) return undefined;
    const group = { stream, name, memberId, runs: [], runCount: 0 };
    this.#groups.push(group);
    return group;
  }

  toMembers(): MemberLog[] {
    return this.#groups.map(({ stream, name, memberId, runs, runCount }) => ({
      label: (name === 'default' ? undefined : name) ?? (stream || name || memberId),
      runs: runs.map((run, at) =>
        run.ending.kind === 'open' && run.exit === undefined && runs[at + 1]?.hasStart
          ? { ...run, ending: { kind: 'silent' } }
          : run,
      ),
      runCount,
    }));
  }
}
