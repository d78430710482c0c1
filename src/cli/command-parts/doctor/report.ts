/** The report of `doctor` in each output format. */
import { printable } from '../../../base/index.ts';
import { withoutPasswords } from '../../../base/text/passwords.ts';
import type { DoctorReport } from '../../../operations/doctor/report.ts';
import type { Paint } from '../../printers/options.ts';
import type { Report, View } from '../../printers/report.ts';
import type { Listing } from '../../printers/table/draw.ts';
import {
  certificateNotes,
  figureNotes,
  type FindingGroup,
  findingGroups,
  joinUnknown,
  membersOf,
  type Note,
  notesOf,
  noteText,
  reviewNotes,
  sentenceOf,
  silentlyPassed,
  summary,
} from './groups.ts';
import { doctorShape } from './json.ts';
import { doctorMetrics } from './metrics.ts';
import { evidenceLines, screenLines, type ScreenOptions } from './screen/index.ts';

export function doctorReport(report: DoctorReport, screen: ScreenOptions = {}): Report & { evidence(): string[] } {
  // The report comes masked, but the notices can quote an endpoint.
  const options = withoutPasswords(screen);
  const notes = [
    ...notesOf(report),
    ...(screen.listsCertificates ? certificateNotes(report) : []),
    ...(screen.showsAll ? [...figureNotes(report), ...reviewNotes(report)] : []),
  ];
  return {
    lines: (view) => (view.columns === undefined ? pipeLines(report, notes, view) : screenLines(report, view, options)),
    shape: () => doctorShape(report),
    table: () => doctorTable(report, notes),
    metrics: () => doctorMetrics(report),
    evidence: () => evidenceLines(report),
  };
}

const doctorTable = (report: DoctorReport, notes: readonly Note[]): Listing => ({
  texts: [],
  head: ['CHECK', 'LEVEL', 'MEMBERS', 'FINDING', 'FIX'],
  rows: [
    ...findingGroups(report).map((group) => [group.check, group.level, membersOf(group), group.text, group.fix ?? '']),
    ...notes.map(({ check, level, member = '', text }) => [check, level, printable(member), printable(text), '']),
    ...silentlyPassed(report, notes).map((check) => [check, 'ok', '', '', '']),
  ],
});

const marks: Readonly<Record<Exclude<FindingGroup['level'], 'note'>, string>> = {
  fail: 'FAIL',
  warn: 'WARN',
  unknown: '?   ',
  skipped: 'skip',
};
const plain: Paint = { good: (text) => text, doubtful: (text) => text, bad: (text) => text };

function markOf(level: FindingGroup['level'] | Note['level'], { paint }: View): string {
  const colours = paint?.out ?? plain;
  if (level === 'note') return level;
  if (level === 'ok') return `${colours.good('ok')}  `;
  return level === 'skipped' ? marks[level] : colours[level === 'fail' ? 'bad' : 'doubtful'](marks[level]);
}

/** Each finding and each fix is one line, and one more line lists the checks that passed. */
function* pipeLines(report: DoctorReport, notes: readonly Note[], view: View): Generator<string> {
  const groups = joinUnknown(findingGroups(report));
  const marked = groups.map((group) => ({ ...group, text: sentenceOf(group) }));
  const entries = [...marked, ...notes.map((note) => ({ ...note, text: noteText(note), fix: undefined }))];
  const width = Math.max(0, ...entries.map(({ check }) => (check.includes(',') ? 0 : check.length)));
  for (const { level, check, text, fix } of entries) {
    yield `${markOf(level, view)}  ${check.padEnd(width)}  ${text}`;
    if (fix !== undefined) yield `${' '.repeat(width + 8)}${fix}`;
  }
  const good = silentlyPassed(report, notes);
  if (good.length > 0) yield `${markOf('ok', view)}  ${good.join(', ')}`;
  if (groups.length > 0) yield `${summary(marked)} in ${(report.tookMs / 1000).toFixed(1)} s`;
}
