/** Merges the findings of all checks, so that a cause appears once, and puts causes before their symptoms. */
import { groupBy } from '../../base/collections/group-by.ts';
import { ancestryOf } from './catalogue.ts';
import type { Cause, Detection } from './cause.ts';
import type { FindingCode } from './codes.ts';
import { isSameSubject, overlaps } from './evidence/subject.ts';
import type { CheckName, Edit, Level } from './report.ts';

export interface Found extends Detection {
  readonly check: CheckName;
  readonly code: FindingCode;
  readonly level: Level;
  readonly edits?: readonly Edit[];
  /** Whether doctor has examined the subject's host. */
  readonly isLocal?: boolean;
  /** Whether the fix has to wait for the return of a missing voter. */
  readonly mustWait?: boolean;
  /** Undefined if the finding only says that something could not be checked. */
  readonly cause?: Cause;
}

const REPORT_ORDER: readonly Level[] = ['fail', 'warn', 'unknown'];
/** `unknown` fails a run and `warn` does not. */
const SEVERITY: readonly Level[] = ['warn', 'unknown', 'fail'];

const worst = (a: Level, b: Level): Level => (SEVERITY.indexOf(a) < SEVERITY.indexOf(b) ? b : a);

/** These checks read the member's own files, so their fixes are more precise than the fixes of remote checks. */
const isPrecise = ({ check }: Found): boolean => ['certificates', 'node', 'log'].includes(check);

function explains({ code, level, cause, subject }: Found, symptom: Found): boolean {
  const isMild = cause === undefined || (level !== 'fail' && level !== cause.level);
  return !isMild && ancestryOf(symptom.code).causes.has(code) && overlaps(subject, symptom.subject);
}

function mergeOneCause(detected: readonly Found[]): Found[] {
  let kept: Found[] = [];
  for (const ofCheck of groupBy(detected, ({ check }) => check).values()) {
    const fresh = ofCheck.filter((found) => !kept.some((each) => overlaps(each.subject, found.subject)));
    const levelOf = (each: Found): Level =>
      ofCheck
        .filter((found) => overlaps(each.subject, found.subject))
        .map(({ level }) => level)
        .reduce(worst, each.level);
    kept = [...kept.map((each) => ({ ...each, level: levelOf(each) })), ...fresh];
  }
  return kept;
}

/** Whether etcd has logged another reason for its end than the error that a finding predicts. */
function isOverruled({ predicts, subject }: Found, endings: readonly Found[]): boolean {
  const logged = endings.find((end) => end.logged && overlaps(end.subject, subject))?.logged;
  if (predicts === undefined || logged === undefined) return false;
  return !predicts.some((error) => (typeof error === 'string' ? error === logged.rule : error.test(logged.line.text)));
}

/**
 * Keeps the findings of the most exact check for each cause and subject. A kept finding gets the worst level among the
 * findings that it replaces, so that merging never turns a failed run into a passed run.
 * @param all the findings of each cause in the order of its detectors
 */
export function merge(all: readonly Found[]): Found[] {
  const isRetired = all.some(({ retiresHost }) => retiresHost);
  const detected = all.filter(
    ({ check, retiresHost }) => !isRetired || retiresHost || !['node', 'log'].includes(check),
  );
  const endings = detected.filter(({ explainsEnd }) => explainsEnd);
  const overruled = detected.filter((found) => isOverruled(found, endings));
  const standing = detected.filter((found) => !overruled.includes(found));
  const kept = [...groupBy(standing, ({ code }) => code).values()].flatMap(mergeOneCause);
  const isCovered = ({ coveredBy, check, subject }: Found): boolean =>
    kept.some(
      (each) =>
        each.level === 'fail' &&
        each.check !== check &&
        coveredBy?.includes(each.code) &&
        overlaps(each.subject, subject),
    );
  const ofNode = kept.filter(({ level, check }) => level === 'fail' && (check === 'node' || check === 'log'));
  // A line of the log is a fact of its own, even if its cause is a last resort.
  const isNeedless = (found: Found): boolean =>
    found.cause?.isLastResort === true &&
    found.check !== 'log' &&
    ofNode.some((each) => isSameSubject(each.subject, found.subject) && explains(each, found));
  // A finding that takes the place of the log's finding explains the same line.
  const explainsEnd = ({ code, subject }: Found): boolean =>
    endings.some((each) => (each.code === code || each.coveredBy?.includes(code)) && overlaps(each.subject, subject));
  return kept
    .filter((found) => !isNeedless(found) && !isCovered(found))
    .map((found): Found => ({ ...found, explainsEnd: explainsEnd(found) }))
    .concat(overruled.map((found) => ({ ...found, text: `a later start would meet another fault: ${found.text}` })));
}

const sortKey = (found: Found): number[] => [
  REPORT_ORDER.indexOf(found.level),
  Number(found.cause?.comesFirst !== true),
  Number(found.mustWait === true),
  // Most other fixes start etcd, which would then drop the other members.
  Number(found.code !== 'force-new-cluster'),
  Number(found.explainsEnd !== true),
  Number(found.cause?.comesLast === true),
  Number(found.cause?.isAdvice === true),
  ancestryOf(found.code).depth,
  Number(!isPrecise(found)),
];

function compare(a: Found, b: Found): number {
  const other = sortKey(b);
  return sortKey(a).reduce((result, value, at) => result || value - (other[at] ?? 0), 0);
}

/**
 * Whether a symptom is no news beside a cause. A chain of explanations is trusted only within one member, because it
 * also connects findings that merely coincide.
 */
function accountsFor(found: Found, symptom: Found): boolean {
  if (symptom.level === 'fail' && found.level !== 'fail') return false;
  if (found.fix === undefined && symptom.fix !== undefined) return false;
  // The fix of a last resort, such as starting etcd, is still needed after its cause is cured.
  if (symptom.cause?.isLastResort) return false;
  const isOfOneMember = isSameSubject(found.subject, symptom.subject);
  if (symptom.code === 'no-answer' && found.code === 'no-answer') return found.level !== symptom.level;
  if (symptom.code === 'not-checked')
    return isOfOneMember && found.subject !== undefined && explains(found, { ...symptom, code: 'no-answer' });
  const isDirect = found.cause?.explains?.includes(symptom.code) === true;
  return (isDirect || isOfOneMember || symptom.code === 'no-answer') && explains(found, symptom);
}

/** For each of the ordered findings, returns the index of its root cause, or undefined if it is a root cause itself. */
export function rootsOf(ordered: readonly Found[]): (number | undefined)[] {
  const roots: (number | undefined)[] = [];
  const candidates: [number, Found][] = [];
  for (const [at, found] of ordered.entries()) {
    const [cause] = candidates.find(([, each]) => accountsFor(each, found)) ?? [];
    roots.push(cause === undefined ? undefined : (roots[cause] ?? cause));
    if (found.cause?.explains !== undefined || found.code === 'no-answer') candidates.push([at, found]);
  }
  return roots;
}

/** Puts the worst findings first, but each cause before its symptoms, whatever their levels. */
export function order(findings: readonly Found[]): Found[] {
  const sorted = findings.toSorted(compare);
  const byCode = groupBy(sorted, ({ code }) => code);
  const ordered = new Set<Found>();
  const place = (found: Found): void => {
    if (ordered.has(found)) return;
    // Findings are looked up by their codes, because one code can have thousands of findings.
    for (const [, group] of byCode) {
      if (!ancestryOf(found.code).causes.has(group[0].code)) continue;
      for (const each of group) if (explains(each, found)) place(each);
    }
    ordered.add(found);
  };
  for (const found of sorted) place(found);
  return [...ordered];
}
