import { type DoctorReport, hasPassed } from '../../../operations/doctor/report.ts';
import { type FindingGroup, findingGroups } from '../doctor-rows.ts';
import type { Paint, PrinterOptions } from '../printer.ts';

type Level = FindingGroup['level'];

const marks: Readonly<Record<Level, string>> = { fail: 'FAIL', warn: 'WARN', unknown: '?   ', skipped: 'skip' };
const plain: Paint = { good: (text) => text, doubtful: (text) => text, bad: (text) => text };

/** Prints a line for each finding, one for its fix, and one for all that is well. */
export function sayDoctor(report: DoctorReport, { out, paint }: Pick<PrinterOptions, 'out' | 'paint'>): void {
  const colours = paint?.out ?? plain;
  const say = (text: string): void => out.write(`${text}\n`);
  const groups = joinUnknown(findingGroups(report));
  const width = Math.max(0, ...groups.map(({ check }) => (check.includes(',') ? 0 : check.length)));
  for (const { check, level, members, text, fix } of groups) {
    const mark = level === 'skipped' ? marks[level] : colours[level === 'fail' ? 'bad' : 'doubtful'](marks[level]);
    say(`${mark}  ${check.padEnd(width)}  ${members.length === 0 ? '' : `${members.join(', ')}: `}${text}`);
    if (fix !== undefined) say(`${' '.repeat(width + 8)}${fix}`);
  }
  const good = report.results.filter(hasPassed).map(({ check }) => check);
  if (good.length > 0) say(`${colours.good('ok')}    ${good.join(', ')}`);
  if (groups.length > 0) say(`${summary(groups)} in ${(report.tookMs / 1000).toFixed(1)} s`);
}

/** A member that cannot be asked leaves many checks open for one reason. They share a line. */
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
  const count = (wanted: Level, one: string, many: string): string[] => {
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
