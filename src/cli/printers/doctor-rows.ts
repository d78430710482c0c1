import { printable } from '../../base/index.ts';
import type { DoctorReport, Finding } from '../../operations/doctor/index.ts';
import type { Rows } from './rows.ts';

/** Findings that differ only in the member. */
export interface FindingGroup extends Omit<Finding, 'member' | 'values'> {
  readonly check: string;
  readonly members: readonly string[];
}

const order = ['fail', 'warn', 'unknown'] as const;

/** Joins the findings that several members have in common; the worst come first. */
export function findingGroups({ results }: DoctorReport): FindingGroup[] {
  const groups = new Map<string, FindingGroup>();
  for (const { check, findings } of results) {
    for (const { member, level, text, fix } of findings) {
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
    ...report.results.filter(({ findings }) => findings.length === 0).map(({ check }) => [check, 'ok', '', '', '']),
  ],
});
