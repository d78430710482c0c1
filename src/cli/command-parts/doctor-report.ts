import { groupBy, printable } from '../../base/index.ts';
import { listSome } from '../../operations/doctor/lists.ts';
import {
  type CheckResult,
  type DoctorReport,
  type Finding,
  hasPassed,
  type Level,
} from '../../operations/doctor/report.ts';
import type { Paint } from '../printers/options.ts';
import type { Report, View } from '../printers/report.ts';
import { type Shape, structOf } from '../printers/shapes/struct.ts';
import type { Listing } from '../printers/table/draw.ts';
import { overviewLines, paragraphLines } from './doctor-terminal.ts';

/** @param hasOnlyEndpoints whether doctor had no way to the node or to the log */
export const doctorReport = (report: DoctorReport, hasOnlyEndpoints: boolean = false): Report => ({
  lines: (view) => doctorLines(report, view, hasOnlyEndpoints),
  shape: () => doctorShape(report),
  table: () => doctorTable(report),
});

/** A finding or skipped check, with all members to which it applies. */
interface FindingGroup {
  readonly check: string;
  readonly level: Level | 'skipped';
  readonly code: string;
  readonly members: readonly string[];
  readonly text: string;
  readonly fix?: string | undefined;
  /** The number of findings that the group stands for. */
  readonly count: number;
  /** Whether a healthy cluster gets this line too. */
  readonly isRoutine: boolean;
}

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
      return { ...shown, check, level: 'skipped' as const, isAdvice: isEarly };
    }),
  );
  const remarks: Remark[] = [...findings, ...skips];
  const alike = groupBy(remarks, ({ check, level, text, fix }) => JSON.stringify([check, level, text, fix]));
  const groups = [...alike.values()].map((group): FindingGroup => {
    const [{ check, level, code, text, fix, isAdvice: isRoutine = false }] = group;
    const members = [...new Set(group.flatMap(({ member }) => member ?? []).map(printable))].toSorted();
    return { check, level, code, members, text: printable(text), fix: fix && printable(fix), count: 1, isRoutine };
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

const membersOf = ({ members }: FindingGroup): string => listSome(members);

/** A check with advice has passed too, but a reader would take its two entries for a contradiction. */
export const passedChecks = ({ results }: DoctorReport): string[] =>
  results.filter((result) => hasPassed(result) && result.findings.length === 0).map(({ check }) => check);

/** A line that is neither a finding nor a skip. */
interface Note {
  readonly check: string;
  readonly level: 'ok' | 'note';
  readonly member?: string | undefined;
  readonly text: string;
}

/** What a log that has passed covers, and what has happened before. */
const notesOf = ({ results }: DoctorReport): Note[] =>
  results.flatMap(({ check, skipped, history = [] }) => [
    ...skipped.flatMap((skip) => (skip.code === 'end-of-log' ? { ...skip, check, level: 'ok' as const } : [])),
    ...history.map((event) => ({ ...event, check, level: 'note' as const })),
  ]);

/** The checks that have passed, except those that say so in a note. */
const silentlyPassed = (report: DoctorReport, notes: readonly Note[]): string[] =>
  passedChecks(report).filter((name) => !notes.some(({ check, level }) => check === name && level === 'ok'));

const doctorTable = (report: DoctorReport): Listing => ({
  texts: [],
  head: ['CHECK', 'LEVEL', 'MEMBERS', 'FINDING', 'FIX'],
  rows: [
    ...findingGroups(report).map((group) => [group.check, group.level, membersOf(group), group.text, group.fix ?? '']),
    ...notesOf(report).map(({ check, level, member = '', text }) => [
      check,
      level,
      printable(member),
      printable(text),
      '',
    ]),
    ...silentlyPassed(report, notesOf(report)).map((check) => [check, 'ok', '', '', '']),
  ],
});

const marks: Readonly<Record<FindingGroup['level'], string>> = {
  fail: 'FAIL',
  warn: 'WARN',
  unknown: '?   ',
  skipped: 'skip',
};
const NOT_EXAMINED = { mark: 'note', text: "the nodes and etcd's log were not examined: that needs --local on a node" };
const plain: Paint = { good: (text) => text, doubtful: (text) => text, bad: (text) => text };

/**
 * Yields the report of `doctor`. If stdout is a pipe, each finding and each fix is one line, and one more line lists
 * the checks that passed.
 */
function* doctorLines(report: DoctorReport, { paint, columns }: View, hasOnlyEndpoints: boolean): Generator<string> {
  const colours = paint?.out ?? plain;
  const groups = joinUnknown(findingGroups(report));
  const markOf = (level: FindingGroup['level']): string =>
    level === 'skipped' ? marks[level] : colours[level === 'fail' ? 'bad' : 'doubtful'](marks[level]);
  const okMark = `${colours.good('ok')}  `;
  const notes = notesOf(report);
  const good = silentlyPassed(report, notes);
  const passed = good.length === 0 ? [] : [{ mark: okMark, text: good.join(', ') }];
  const entries = [
    ...groups.map((group) => ({
      mark: markOf(group.level),
      check: group.check,
      text: sentenceOf(group),
      fix: group.fix,
    })),
    ...notes.map(({ check, level, member, text }) => ({
      mark: level === 'ok' ? okMark : level,
      check,
      text: printable(member === undefined ? text : `${member}: ${text}`),
      fix: undefined,
    })),
  ];
  if (columns === undefined) {
    const width = Math.max(0, ...entries.map(({ check }) => (check.includes(',') ? 0 : check.length)));
    for (const { mark, check, text, fix } of entries) {
      yield `${mark}  ${check.padEnd(width)}  ${text}`;
      if (fix !== undefined) yield `${' '.repeat(width + 8)}${fix}`;
    }
    yield* passed.map(({ mark, text }) => `${mark}  ${text}`);
  } else {
    if (report.overview !== undefined) yield* overviewLines(report.overview);
    const findings = entries.map(({ mark, check, text, fix }) => ({ mark, text: `${check}: ${text}`, fix }));
    yield* paragraphLines([...findings, ...passed, ...(hasOnlyEndpoints ? [NOT_EXAMINED] : [])], columns);
  }
  // On a terminal, a report without problems needs no count.
  if (groups.some(({ isRoutine }) => columns === undefined || !isRoutine))
    yield `${summary(groups)} in ${(report.tookMs / 1000).toFixed(1)} s`;
}

export const sentenceOf = (group: FindingGroup): string =>
  group.members.length === 0 ? group.text : `${membersOf(group)}: ${group.text}`;

/**
 * When a member is unreachable, many checks have no result for the same reason. This merges those checks into one line.
 */
function joinUnknown(groups: readonly FindingGroup[]): FindingGroup[] {
  const joined = new Map<unknown, FindingGroup>();
  for (const group of groups) {
    const { level, members, text } = group;
    const key = level === 'unknown' || level === 'skipped' ? JSON.stringify([level, members, text]) : group;
    const earlier = joined.get(key);
    joined.set(key, earlier === undefined ? group : { ...earlier, check: `${earlier.check}, ${group.check}` });
  }
  return [...joined.values()];
}

function summary(groups: readonly FindingGroup[]): string {
  const count = (wanted: FindingGroup['level'], one: string, many: string): string[] => {
    const total = groups.reduce((sum, group) => sum + (group.level === wanted ? group.count : 0), 0);
    return total === 0 ? [] : [`${total} ${total === 1 ? one : many}`];
  };
  return [
    ...count('fail', 'failure', 'failures'),
    ...count('warn', 'warning', 'warnings'),
    ...count('unknown', 'unknown', 'unknown'),
    ...count('skipped', 'skipped', 'skipped'),
  ].join(', ');
}

/** One entry for each check that has passed, for each finding and for each skip. */
function doctorShape(report: DoctorReport): Shape {
  const { isOk, results, tookMs, overview } = report;
  const firstFix = report.findings.find(({ fix }) => fix !== undefined)?.fix;
  const history = results
    .flatMap((result) => result.history ?? [])
    .map(({ member, kind, count, text, firstTime, lastTime }) =>
      structOf({ member, kind, count, text, first_time: firstTime, last_time: lastTime }),
    );
  return structOf({
    ok: isOk,
    checks: results.flatMap(entriesOf),
    history: history.length === 0 ? undefined : history,
    time: overview?.time,
    cluster_id: overview?.clusterId,
    members: overview?.members.map(({ name, id, role, version, dbSize, uptimeMs }) =>
      structOf({ name, id, role, version, db_size: dbSize, uptime_ms: uptimeMs }),
    ),
    first_fix: firstFix && printable(firstFix),
    took_ms: Math.round(tookMs),
  });
}

function entriesOf(result: CheckResult): Shape[] {
  const { check, measured, findings, skipped } = result;
  const all: Omit<Remark, 'check'>[] = [
    ...findings,
    ...skipped.map((skip) => ({ ...skip, level: 'skipped' as const })),
  ];
  const remarks = all.map(({ member, level, code, text, fix, values }) =>
    structOf({ check, member, level, code, text, fix, values: values && structOf(values) }),
  );
  if (!hasPassed(result)) return remarks;
  const each = measured.map(({ member, values }) => structOf({ member, values: structOf(values) }));
  const figures = measured[0] && { values: structOf(measured[0].values), measured: each };
  return [structOf({ check, level: 'ok', code: 'ok', ...figures }), ...remarks];
}
