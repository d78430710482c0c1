/** Joins the findings that several members or checks have in common, for text and tables. */
import { groupBy } from '../../../base/collections/group-by.ts';
import { printable } from '../../../base/index.ts';
import { listSome } from '../../../base/text/list-some.ts';
import {
  type DoctorReport,
  type Finding,
  hasPassed,
  type Level,
  type Values,
} from '../../../operations/doctor/report.ts';

/** A finding or skipped check, with all members to which it applies. */
export interface FindingGroup {
  readonly check: string;
  /** Advice is a note on every screen. Scripts take WARN for a line that fails `--strict`, which advice never does. */
  readonly level: Level | 'note' | 'skipped';
  readonly code: string;
  readonly members: readonly string[];
  readonly text: string;
  readonly fix?: string | undefined;
  readonly fixLines?: Finding['fixLines'];
  /** The number of findings that the group stands for. */
  readonly count: number;
}

export const levelOf = ({ level, isAdvice }: Finding): Level | 'note' => (isAdvice ? 'note' : level);

/** Text and tables show this many findings of one kind. JSON has all of them. */
const MAX_SHOWN = 10;

/** Joins the findings that several members have in common, in the order of the report. The skips come last. */
export function findingGroups({ findings, results }: DoctorReport): FindingGroup[] {
  const skips = results.flatMap(({ check, skipped }) =>
    skipped.flatMap((skip) => {
      if (skip.code === 'reported-elsewhere' || skip.code === 'end-of-log') return [];
      // A new member lacks samples for several checks. Nothing has to be done about that, so these checks share a line.
      const isEarly = skip.code === 'too-little-evidence' && skip.fix === undefined;
      const shown = isEarly ? { code: skip.code, text: 'too few samples so far' } : skip;
      return { ...shown, check, level: 'skipped' as const };
    }),
  );
  const remarks: Remark[] = [...findings.map((each) => ({ ...each, level: levelOf(each) })), ...skips];
  const alike = groupBy(remarks, ({ check, level, text, fix }) => JSON.stringify([check, level, text, fix]));
  const groups = [...alike.values()].map((group): FindingGroup => {
    const [first] = group;
    const members = [...new Set(group.flatMap(({ member }) => member ?? []).map(printable))].toSorted();
    return { ...first, members, text: printable(first.text), fix: first.fix && printable(first.fix), count: 1 };
  });
  return summarised(groups);
}

type Remark = Omit<Finding, 'level' | 'code'> & Pick<FindingGroup, 'check' | 'level' | 'code'>;

const kindOf = ({ check, level, code }: FindingGroup): string => `${check} ${level} ${code}`;

/** Replaces the findings of one kind after the first few with their number. */
function summarised(groups: readonly FindingGroup[]): FindingGroup[] {
  const byKind = groupBy(groups, kindOf);
  return groups.flatMap((group) => {
    const ofKind = byKind.get(kindOf(group)) ?? [group];
    const count = ofKind.length - MAX_SHOWN;
    if (count <= 1 || ofKind.slice(0, MAX_SHOWN).includes(group)) return group;
    const text = `${count} more findings have the code ${group.code}; --write-out=json lists all of them`;
    return group === ofKind[MAX_SHOWN] ? { ...group, members: [], text, fix: undefined, count } : [];
  });
}

export const membersOf = ({ members }: FindingGroup): string => listSome(members);

/**
 * A check with advice, or with a part that was skipped, has passed too. But a reader would take its two entries for a
 * contradiction.
 */
export const passedChecks = ({ results }: DoctorReport): string[] =>
  results
    .filter(
      (result) =>
        hasPassed(result) && result.findings.length === 0 && result.skipped.every(({ code }) => code === 'end-of-log'),
    )
    .map(({ check }) => check);

/** A line that is neither a finding nor a skip. */
export interface Note {
  readonly check: string;
  readonly level: 'ok' | 'note';
  readonly member?: string | undefined;
  readonly text: string;
}

/** What a log that has passed covers, when a new store was created, and what has happened before. */
export const notesOf = (report: DoctorReport): Note[] =>
  report.results.flatMap(({ check, skipped, measured, findings, history = [] }) => [
    ...measured.flatMap(({ member, values: { created_at: time } }): Note | [] => {
      if (time === undefined || findings.some(({ code }) => code === 'data-disk-missing')) return [];
      const level = passedChecks(report).includes(check) ? 'ok' : 'note';
      return { check, level, member, text: `its store was created from nothing at ${time}` };
    }),
    ...skipped.flatMap((skip) => (skip.code === 'end-of-log' ? { ...skip, check, level: 'ok' as const } : [])),
    ...history.map((event) => ({ ...event, check, level: 'note' as const })),
  ]);

/** The last day of each certificate whose dates give no finding. */
export const certificateNotes = (report: DoctorReport): Note[] =>
  report.results.flatMap(({ check, measured }) =>
    (check === 'certificates' ? measured : []).map(({ member, values: { path, url, not_after: end } }) => ({
      check,
      level: passedChecks(report).includes(check) ? 'ok' : 'note',
      member,
      text: `${path ?? url} is valid until ${String(end).slice(0, 10)}`,
    })),
  );

/** Says how old the knowledge is on which the check of the versions rests. */
export const reviewNotes = (report: DoctorReport): Note[] =>
  report.results.flatMap(({ check, measured, findings }) => {
    const day = [...measured, ...findings].find(({ values }) => values?.['reviewed_until'])?.values?.['reviewed_until'];
    if (day === undefined) return [];
    const level = passedChecks(report).includes(check) ? 'ok' : 'note';
    return { check, level, text: `doctor knows etcd's releases and their faults up to ${day}` };
  });

const FIGURES_OF = ['disk', 'load', 'network'];
const TIMED: Readonly<Record<string, string>> = {
  etcd_disk_wal_fsync_duration_seconds: 'syncs of the log',
  etcd_disk_backend_commit_duration_seconds: 'commits of the database',
};

function figuresText(values: Values): string | undefined {
  const { metric, peer, count, p99_above_ms: above, p99_below_ms: below } = values;
  if (values['requests'] !== undefined)
    return `${values['slow_requests']} of ${values['requests']} requests were slow, and ${values['late_heartbeats']} heartbeats were late`;
  if (metric === undefined) return undefined;
  const what = `${count} ${TIMED[String(metric)] ?? `round trips to ${peer}`}`;
  return below === undefined ? `1% of ${what} took more than ${above} ms` : `99% of ${what} took at most ${below} ms`;
}

/** The figures of the disk, the load and the network that give no finding. */
export const figureNotes = (report: DoctorReport): Note[] =>
  report.results.flatMap(({ check, measured }) =>
    (FIGURES_OF.includes(check) ? measured : []).flatMap(({ member, values }): Note | [] => {
      const text = figuresText(values);
      return text === undefined
        ? []
        : { check, level: passedChecks(report).includes(check) ? 'ok' : 'note', member, text };
    }),
  );

/** The checks that have passed, except those that say so in a note. */
export const silentlyPassed = (report: DoctorReport, notes: readonly Note[]): string[] =>
  passedChecks(report).filter((name) => !notes.some(({ check, level }) => check === name && level === 'ok'));

export const noteText = ({ member, text }: Note): string =>
  printable(member === undefined ? text : `${member}: ${text}`);

export const sentenceOf = (group: FindingGroup): string =>
  group.members.length === 0 ? group.text : `${membersOf(group)}: ${group.text}`;

/**
 * When a member is unreachable, many checks have no result for the same reason. This merges those checks into one line.
 */
export function joinUnknown(groups: readonly FindingGroup[]): FindingGroup[] {
  const joined = new Map<unknown, FindingGroup>();
  for (const group of groups) {
    const { level, members, text } = group;
    const key = level === 'unknown' || level === 'skipped' ? JSON.stringify([level, members, text]) : group;
    const earlier = joined.get(key);
    joined.set(key, earlier === undefined ? group : { ...earlier, check: `${earlier.check}, ${group.check}` });
  }
  return [...joined.values()];
}

export function summary(groups: readonly { readonly level: string; readonly count: number }[]): string {
  const count = (wanted: FindingGroup['level'], one: string, many: string): string[] => {
    const total = groups.reduce((sum, group) => sum + (group.level === wanted ? group.count : 0), 0);
    return total === 0 ? [] : [`${total} ${total === 1 ? one : many}`];
  };
  return [
    ...count('fail', 'failure', 'failures'),
    ...count('warn', 'warning', 'warnings'),
    ...count('note', 'note', 'notes'),
    ...count('unknown', 'unknown', 'unknown'),
    ...count('skipped', 'skipped', 'skipped'),
  ].join(', ');
}
