import { groupBy, printable } from '../../base/index.ts';
import { listSome } from '../../operations/doctor/lists.ts';
import {
  type ClientNeeds,
  type DoctorReport,
  type Finding,
  hasPassed,
  type Level,
} from '../../operations/doctor/report.ts';
import type { Paint } from '../printers/options.ts';
import type { Report, View } from '../printers/report.ts';
import type { Listing } from '../printers/table/draw.ts';
import { doctorMetrics } from './doctor-metrics.ts';
import {
  clientNeedsText,
  overviewLines,
  type Paragraph,
  paragraphLines,
  rowsOf,
  SCREEN_ROWS,
  withConclusionInView,
} from './doctor-terminal.ts';
import { connectionText, evidenceLines, incidentLines, isGap, verdictOf } from './doctor-screen.ts';
import { doctorShape } from './doctor-json.ts';

/** These options change only the text on a terminal. */
export interface TerminalOptions {
  /** Whether doctor had no way to the node or to the log. */
  readonly hasOnlyEndpoints?: boolean;
  /** Whether to print each finding in full and in the order of the report, however long that is. */
  readonly showsAll?: boolean;
  /** The number of lines that the command prints after the report. */
  readonly linesAfter?: number;
  readonly clientNeeds?: ClientNeeds | undefined;
}

export const doctorReport = (report: DoctorReport, options: TerminalOptions = {}): Report => ({
  lines: (view) => (view.columns === undefined ? pipeLines(report, view) : terminalLines(report, view, options)),
  shape: () => doctorShape(report),
  table: () => doctorTable(report),
  metrics: () => doctorMetrics(report),
});

/** A finding or skipped check, with all members to which it applies. */
interface FindingGroup {
  readonly check: string;
  readonly level: Level | 'skipped';
  readonly code: string;
  readonly members: readonly string[];
  readonly text: string;
  readonly fix?: string | undefined;
  readonly fixLines?: Finding['fixLines'];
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
    const [{ check, level, code, text, fix, fixLines, isAdvice: isRoutine = false }] = group;
    const members = [...new Set(group.flatMap(({ member }) => member ?? []).map(printable))].toSorted();
    return {
      check,
      level,
      code,
      members,
      text: printable(text),
      fix: fix && printable(fix),
      fixLines,
      count: 1,
      isRoutine,
    };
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
    return group === ofKind[MAX_SHOWN]
      ? { ...group, members: [], text, fix: undefined, fixLines: undefined, count }
      : [];
  });
}

const membersOf = ({ members }: FindingGroup): string => listSome(members);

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

function markOf(level: FindingGroup['level'] | Note['level'], { paint }: View): string {
  const colours = paint?.out ?? plain;
  if (level === 'note') return level;
  if (level === 'ok') return `${colours.good('ok')}  `;
  return level === 'skipped' ? marks[level] : colours[level === 'fail' ? 'bad' : 'doubtful'](marks[level]);
}

const noteText = ({ member, text }: Note): string => printable(member === undefined ? text : `${member}: ${text}`);

const summaryLine = (report: DoctorReport, groups: readonly FindingGroup[]): string =>
  `${summary(groups)} in ${(report.tookMs / 1000).toFixed(1)} s`;

/** Each finding and each fix is one line, and one more line lists the checks that passed. */
function* pipeLines(report: DoctorReport, view: View): Generator<string> {
  const groups = joinUnknown(findingGroups(report));
  const notes = notesOf(report);
  const entries = [
    ...groups.map((group) => ({ ...group, text: sentenceOf(group) })),
    ...notes.map((note) => ({ ...note, text: noteText(note), fix: undefined })),
  ];
  const width = Math.max(0, ...entries.map(({ check }) => (check.includes(',') ? 0 : check.length)));
  for (const { level, check, text, fix } of entries) {
    yield `${markOf(level, view)}  ${check.padEnd(width)}  ${text}`;
    if (fix !== undefined) yield `${' '.repeat(width + 8)}${fix}`;
  }
  const good = silentlyPassed(report, notes);
  if (good.length > 0) yield `${markOf('ok', view)}  ${good.join(', ')}`;
  if (groups.length > 0) yield summaryLine(report, groups);
}

function* terminalLines(report: DoctorReport, view: View, options: TerminalOptions): Generator<string> {
  const { columns = 0 } = view;
  const { showsAll = false, linesAfter = 0 } = options;
  const incident = showsAll ? undefined : incidentLines(report, columns, linesAfter + 1);
  if (report.overview !== undefined && (incident === undefined || report.overview.members.length > 0))
    yield* overviewLines(report.overview);
  if (incident !== undefined) {
    const counts = summary(findingGroups(report).filter(({ level, code }) => level !== 'skipped' && !isGap({ code })));
    yield* [...incident, `${counts && `${counts}; `}--verbose shows all`];
    return;
  }
  const evidence = evidenceLines(report, columns, showsAll);
  yield* findingLines(report, view, options, [verdictOf(report), ...(evidence.length === 0 ? [] : [...evidence, ''])]);
}

/** @param head the verdict and the evidence */
function* findingLines(
  report: DoctorReport,
  view: View,
  options: TerminalOptions,
  head: readonly string[],
): Generator<string> {
  const { columns = 0 } = view;
  const { hasOnlyEndpoints, showsAll, clientNeeds, linesAfter = 0 } = options;
  const findings = report.findings.filter(({ causeIndex }) => showsAll || causeIndex === undefined);
  const groups = joinUnknown(findingGroups({ ...report, findings }));
  const consequences = showsAll ? undefined : consequencesOf(report);
  const notes = notesOf(report);
  const good = silentlyPassed(report, notes);
  const paragraphs: Paragraph[] = [
    ...groups.map((group) => ({
      mark: markOf(group.level, view),
      text: `${group.check}: ${sentenceOf(group)}`,
      consequences: consequences?.(group),
      fix: group.fix,
      fixLines: group.fixLines,
    })),
    ...notes.map((note) => ({ mark: markOf(note.level, view), text: `${note.check}: ${noteText(note)}` })),
    ...(good.length === 0 ? [] : [{ mark: markOf('ok', view), text: good.join(', ') }]),
    ...(hasOnlyEndpoints ? [NOT_EXAMINED] : []),
    ...(clientNeeds === undefined ? [] : [{ mark: 'note', text: clientNeedsText(clientNeeds) }]),
  ];

  const first = groups.findIndex(({ level, fix, isRoutine }) => fix !== undefined && level !== 'skipped' && !isRoutine);
  if (showsAll || first < 0) {
    const lines = [...head, ...paragraphLines(paragraphs, columns)];
    // A long list of notes must not push the verdict off the screen.
    yield* rowsOf(lines, columns) + linesAfter < SCREEN_ROWS ? lines : [...lines, verdictOf(report)];
  } else yield* withConclusionInView(paragraphs, first, columns, linesAfter + 1, head);
  // A report without problems needs no count.
  if (groups.every(({ isRoutine }) => isRoutine)) return;
  const more = findings.length < report.findings.length ? '; --verbose shows all' : '';
  yield summaryLine(report, joinUnknown(findingGroups(report))) + more;
}

type ReportedFinding = DoctorReport['findings'][number];

const keyOf = ({ code, text }: Pick<Remark, 'code' | 'text'>): string => `${code} ${text}`;

/** Returns a function that names the consequences of a group of findings in a few words. */
function consequencesOf({ findings }: DoctorReport): (group: FindingGroup) => string | undefined {
  const byCause = groupBy(findings, ({ causeIndex }) => {
    const cause = causeIndex === undefined ? undefined : findings[causeIndex];
    return cause === undefined ? '' : keyOf({ ...cause, text: printable(cause.text) });
  });
  return (group) => {
    const all = byCause.get(keyOf(group));
    return (all && consequenceText(all)) || undefined;
  };
}

function consequenceText(all: readonly ReportedFinding[]): string {
  const symptoms = groupBy(
    all.filter((finding) => !isGap(finding)),
    ({ code }) => code,
  );
  const named = [...symptoms].map(([code, ofCode]) => {
    const members = [...new Set(ofCode.flatMap(({ member }) => member ?? []).map(printable))];
    return code.replaceAll('-', ' ') + (members.length === 0 ? '' : ` (${listSome(members)})`);
  });
  // The error of the connection is a fact, which the finding only interprets.
  const silence = all.find((finding) => isGap(finding) && finding.level === 'fail');
  return [...named, ...(silence ? [connectionText(silence)] : [])].join(', ');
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
