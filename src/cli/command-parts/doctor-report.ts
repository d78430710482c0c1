import { printable } from '../../base/index.ts';
import { type CheckResult, type DoctorReport, hasPassed, type Level } from '../../operations/doctor/report.ts';
import type { Paint } from '../printers/options.ts';
import type { Report, View } from '../printers/report.ts';
import { type Shape, structOf } from '../printers/shapes/struct.ts';
import type { Listing } from '../printers/table/draw.ts';
import { overviewLines, paragraphLines } from './doctor-terminal.ts';

export const doctorReport = (report: DoctorReport): Report => ({
  lines: (view) => doctorLines(report, view),
  shape: () => doctorShape(report),
  table: () => doctorTable(report),
});

/** A finding or skipped check, with all members to which it applies. */
interface FindingGroup {
  readonly check: string;
  readonly level: Level | 'skipped';
  readonly members: readonly string[];
  readonly text: string;
  readonly fix?: string;
  /** The sort rank: lower for causes than for their symptoms. */
  readonly distance: number;
}

/** Returns the findings of a check, followed by a remark for everything that the check had to skip. */
export const remarksOf = ({ findings, skipped }: CheckResult): readonly Remark[] => [
  ...findings,
  ...skipped.map((skip) => ({ ...skip, level: 'skipped' as const })),
];

type Remark = Omit<CheckResult['findings'][number], 'level' | 'code'> & {
  readonly level: FindingGroup['level'];
  readonly code: string;
};

const order = ['fail', 'warn', 'unknown', 'skipped'] as const;

/** Findings that are often symptoms of other findings, ordered from the most direct symptom to the most indirect. */
const SYMPTOMS: readonly (readonly string[])[] = [
  ['quota-nearly-full', 'slow-requests', 'frequent-elections', 'member-lagging'],
  ['member-stopped', 'member-not-serving', 'peer-url-unreachable'],
  ['member-down', 'member-unreachable', 'member-not-started', 'learner-not-started', 'learner-unreachable'],
  ['no-leader', 'member-cut-off', 'read-failed', 'leaders-differ', 'terms-differ', 'even-voters'],
  ['peers-unreachable', 'endpoint-unreachable', 'endpoint-not-a-member'],
  ['member-without-leader', 'certificate-refused', 'no-answer', 'release-data-fault', 'gateway-off'],
];

/**
 * Returns the sort rank of a finding (lowest first). The finding that the endpoints belong to separate clusters ranks
 * first, because the other findings then describe only one of the clusters.
 */
function distanceOf(check: string, code: string): number {
  if (code === 'separate-clusters') return -3;
  const distance = SYMPTOMS.findIndex((codes) => codes.includes(code));
  // The `certificates` and `node` checks rank early. They read the member's own files, so their fixes are more precise
  // than the fixes of remote checks.
  return distance < 0 && (check === 'certificates' || check === 'node') ? -2 : distance;
}

/** Joins the findings that several members have in common. The worst come first, and causes before their symptoms. */
function findingGroups({ results }: DoctorReport): FindingGroup[] {
  const groups = new Map<string, FindingGroup>();
  for (const result of results) {
    const { check } = result;
    for (const { member, level, code, text, fix } of remarksOf(result)) {
      const key = JSON.stringify([check, level, text, fix]);
      const members = [...(groups.get(key)?.members ?? []), ...(member === undefined ? [] : [printable(member)])];
      groups.set(key, {
        check,
        level,
        distance: distanceOf(check, code),
        text: printable(text),
        ...(fix !== undefined && { fix: printable(fix) }),
        members: [...new Set(members)].toSorted(),
      });
    }
  }
  return [...groups.values()].toSorted(
    (a, b) => order.indexOf(a.level) - order.indexOf(b.level) || a.distance - b.distance,
  );
}

const doctorTable = (report: DoctorReport): Listing => ({
  texts: [],
  head: ['CHECK', 'LEVEL', 'MEMBERS', 'FINDING', 'FIX'],
  rows: [
    ...findingGroups(report).map(({ check, level, members, text, fix = '' }) => [
      check,
      level,
      members.join(', '),
      text,
      fix,
    ]),
    ...report.results.filter(hasPassed).map(({ check }) => [check, 'ok', '', '', '']),
  ],
});

const marks: Readonly<Record<FindingGroup['level'], string>> = {
  fail: 'FAIL',
  warn: 'WARN',
  unknown: '?   ',
  skipped: 'skip',
};
const plain: Paint = { good: (text) => text, doubtful: (text) => text, bad: (text) => text };

/**
 * Yields the report of `doctor`. If stdout is a pipe, each finding and each fix is one line, and one more line lists
 * the checks that passed.
 */
function* doctorLines(report: DoctorReport, { paint, columns }: View): Generator<string> {
  const colours = paint?.out ?? plain;
  const groups = joinUnknown(findingGroups(report));
  const markOf = (level: FindingGroup['level']): string =>
    level === 'skipped' ? marks[level] : colours[level === 'fail' ? 'bad' : 'doubtful'](marks[level]);
  const good = report.results.filter(hasPassed).map(({ check }) => check);
  const passed = good.length === 0 ? [] : [{ mark: `${colours.good('ok')}  `, text: good.join(', ') }];
  if (columns === undefined) {
    const width = Math.max(0, ...groups.map(({ check }) => (check.includes(',') ? 0 : check.length)));
    for (const group of groups) {
      yield `${markOf(group.level)}  ${group.check.padEnd(width)}  ${sentenceOf(group)}`;
      if (group.fix !== undefined) yield `${' '.repeat(width + 8)}${group.fix}`;
    }
    yield* passed.map(({ mark, text }) => `${mark}  ${text}`);
  } else {
    if (report.overview !== undefined) yield* overviewLines(report.overview);
    const findings = groups.map((group) => ({
      mark: markOf(group.level),
      text: `${group.check}: ${sentenceOf(group)}`,
      fix: group.fix,
    }));
    yield* paragraphLines([...findings, ...passed], columns);
  }
  if (groups.length > 0) yield `${summary(groups)} in ${(report.tookMs / 1000).toFixed(1)} s`;
}

const sentenceOf = ({ members, text }: FindingGroup): string =>
  members.length === 0 ? text : `${members.join(', ')}: ${text}`;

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
    const { length } = groups.filter(({ level }) => level === wanted);
    return length === 0 ? [] : [`${length} ${length === 1 ? one : many}`];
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
  const first = findingGroups(report).find(({ level, fix }) => level !== 'skipped' && fix !== undefined);
  return structOf({
    ok: isOk,
    checks: results.flatMap(entriesOf),
    time: overview?.time,
    cluster_id: overview?.clusterId,
    members: overview?.members.map(({ name, id, role, version, dbSize }) =>
      structOf({ name, id, role, version, db_size: dbSize }),
    ),
    first_fix: first?.fix,
    took_ms: Math.round(tookMs),
  });
}

function entriesOf(result: CheckResult): Shape[] {
  const { check, measured } = result;
  const remarks = remarksOf(result).map(({ member, level, code, text, fix, values }) =>
    structOf({ check, member, level, code, text, fix, values: values && structOf(values) }),
  );
  if (!hasPassed(result)) return remarks;
  const all = measured.map(({ member, values }) => structOf({ member, values: structOf(values) }));
  const figures = measured[0] && { values: structOf(measured[0].values), measured: all };
  return [structOf({ check, level: 'ok', code: 'ok', ...figures }), ...remarks];
}
