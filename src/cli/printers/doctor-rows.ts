import { printable } from '../../base/index.ts';
import { type CheckResult, type DoctorReport, hasPassed, type Level } from '../../operations/doctor/report.ts';
import type { Rows } from './rows.ts';

/** Findings, or skips, that differ only in the member. */
export interface FindingGroup {
  readonly check: string;
  readonly level: Level | 'skipped';
  readonly members: readonly string[];
  readonly text: string;
  readonly fix?: string;
}

/** The findings of a check, and then what it has skipped. */
export const remarksOf = ({ findings, skipped }: CheckResult): readonly Remark[] => [
  ...findings,
  ...skipped.map((skip) => ({ ...skip, level: 'skipped' as const })),
];

type Remark = Omit<CheckResult['findings'][number], 'level' | 'code'> & {
  readonly level: FindingGroup['level'];
  readonly code: string;
};

const order = ['fail', 'warn', 'unknown', 'skipped'] as const;

/** Joins the findings that several members have in common; the worst come first. */
export function findingGroups({ results }: DoctorReport): FindingGroup[] {
  const groups = new Map<string, FindingGroup>();
  for (const result of results) {
    const { check } = result;
    for (const { member, level, text, fix } of remarksOf(result)) {
      const key = JSON.stringify([check, level, text, fix]);
      const members = [...(groups.get(key)?.members ?? []), ...(member === undefined ? [] : [printable(member)])];
      groups.set(key, {
        check,
        level,
        text: printable(text),
        ...(fix !== undefined && { fix: printable(fix) }),
        members: [...new Set(members)].toSorted(),
      });
    }
  }
  return [...groups.values()].toSorted((a, b) => order.indexOf(a.level) - order.indexOf(b.level));
}

export const doctorRows = (report: DoctorReport): Rows => ({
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
