/** The rows with the findings: what stops clients now, then what may stop them soon, and standing advice last. */
import { groupBy } from '../../../../base/collections/group-by.ts';
import { listSome } from '../../../../base/text/list-some.ts';
import type { DoctorReport, FixLine, MemberEvidence } from '../../../../operations/doctor/report.ts';
import { levelOf } from '../groups.ts';
import { linesOfFix, withLead } from './fix-lines.ts';
import { fixRows, MARKS, NEED, type Row } from './rows.ts';

type Finding = DoctorReport['findings'][number];

/** These findings are as old as the cluster, so their fixes end no incident. Turning TLS on even cuts off its clients. */
const STANDING_ADVICE: Readonly<Record<string, string>> = {
  plaintext: 'traffic is in plaintext',
  'release-data-fault': 'this etcd release has known data faults',
};

export const isStanding = ({ code }: { readonly code: string }): boolean => code in STANDING_ADVICE;

/** Whether a finding only says that something could not be examined. */
export const isGap = ({ code }: { readonly code: string }): boolean => code === 'no-answer' || code === 'not-checked';

export const inWords = (code: string): string => code.replaceAll('-', ' ');

const membersOf = (findings: readonly Finding[]): string =>
  listSome([...new Set(findings.flatMap(({ member }) => member ?? []))].toSorted());

/** The finding to start with. While something fails, that is no warning, unless the warning explains the failure. */
export function conclusionOf({ findings }: DoctorReport): Finding | undefined {
  const roots = findings.filter((each) => each.causeIndex === undefined && !isStanding(each) && !isGap(each));
  const serious = roots.slice(0, roots.findLastIndex(({ level }) => level === 'fail') + 1);
  const candidates = [serious, roots.filter(({ level }) => level === 'unknown'), roots].find(
    ({ length }) => length > 0,
  );
  return candidates?.find(({ fix }) => fix !== undefined) ?? candidates?.[0];
}

/** Whether a finding only repeats the evidence. The row with the ports names all ports that are taken. */
function isRestatement({ code, member }: Finding, conclusion: Finding): boolean {
  if (conclusion.level === 'warn' || (member ?? conclusion.member) !== conclusion.member) return false;
  if (code === 'port-in-use') return code === conclusion.code;
  return ['restart-loop', 'member-stopped', 'log-not-understood'].includes(code);
}

function consequenceRows({ findings }: DoctorReport, conclusion: Finding): Row[] {
  const at = findings.indexOf(conclusion);
  const symptoms = groupBy(
    findings.filter((each) => each.causeIndex === at && !isGap(each)),
    ({ code }) => code,
  );
  const named = [...symptoms].map(([code, all]) => inWords(code) + (membersOf(all) && ` (${membersOf(all)})`));
  return named.length === 0 ? [] : [{ label: 'effects', text: named.join(', '), need: NEED.low }];
}

interface Shown {
  readonly evidence: MemberEvidence | undefined;
  readonly showsAll: boolean;
  /** Returns a finding's text, which is shorter if the evidence has the lines that it quotes. */
  readonly textOf: (finding: Finding) => string;
}

export function opinionRows(report: DoctorReport, { evidence, showsAll, textOf }: Shown): Row[] {
  const { findings, isOk } = report;
  const conclusion = conclusionOf(report);
  const isNews = (each: Finding): boolean =>
    each.causeIndex === undefined && !(evidence && conclusion && isRestatement(each, conclusion));
  const further = findings.filter(
    (each) => each !== conclusion && !isStanding(each) && !isGap(each) && (showsAll || isNews(each)),
  );
  const hasCause =
    conclusion !== undefined &&
    findings.slice(findings.indexOf(conclusion)).some((each) => each.level !== 'warn' && !isGap(each));
  const isUnexplained =
    conclusion?.code !== 'log-not-understood' &&
    evidence?.lines.some(({ kind }) => kind === 'fatal') &&
    findings.some(({ code, member }) => code === 'log-not-understood' && member === evidence.member);
  const lead = isUnexplained ? "doctor knows no cause for etcd's last error, but has found this: " : '';
  const rows = curesOf([...(conclusion ? [conclusion] : []), ...further], showsAll).flatMap((cure, at) => {
    const needs = at === 0 ? FIRST_CURE : needsOf(cure, hasCause);
    const own = cureRows(cure, needs, (each) => (each === conclusion ? lead : '') + textOf(each));
    return at === 0 && conclusion && !showsAll ? [...own, ...consequenceRows(report, conclusion)] : own;
  });
  if (isOk || hasCause || evidence === undefined || evidence.state === 'serving') return rows;
  return [{ label: 'cause', text: 'doctor cannot name a cause from this evidence', need: NEED.always }, ...rows];
}

/** Findings that have the same steps. */
interface Cure {
  readonly findings: readonly Finding[];
  readonly steps: readonly FixLine[];
}

function curesOf(all: readonly Finding[], showsAll: boolean): Cure[] {
  const stepsOf = (each: Finding) => (showsAll ? undefined : each.nextStep?.lines) ?? linesOfFix(each);
  const groups = groupBy(
    all,
    (each) =>
      stepsOf(each)
        .map(({ text }) => text)
        .join('\n') || each.text,
  );
  return [...groups.values()].map((findings) => {
    const steps = stepsOf(findings[0]);
    // A member without a name of its own says nothing about its host.
    const hosts = membersOf(findings.filter(({ member, nextStep }) => nextStep?.isOnHost && member !== 'default'));
    const isOnHost = !showsAll && findings.some(({ nextStep }) => nextStep?.isOnHost);
    return { findings, steps: isOnHost ? withLead(`on ${hosts || 'its host'}:`, steps) : steps };
  });
}

/** How much the screen needs the first finding of a cure, and its fix. */
type Needs = Readonly<Record<'finding' | 'fix', number>>;

const FIRST_CURE: Needs = { finding: NEED.always, fix: NEED.always };

function needsOf({ findings }: Cure, isIncident: boolean): Needs {
  if (findings.some(({ level }) => level === 'fail')) return { finding: NEED.failure, fix: NEED.furtherFix };
  // During an incident, the fix of a warning would compete with the next step.
  if (isIncident) return { finding: findings[0]?.level === 'warn' ? NEED.low : NEED.high, fix: NEED.verbose };
  return { finding: NEED.high, fix: NEED.medium };
}

/** Advice has no mark, because a healthy cluster gets it too. */
export function labelOf(finding: Finding): string {
  const level = levelOf(finding);
  return level === 'unknown' || level === 'note' ? level : MARKS[level];
}

/** Joins the findings that several members have in common, and puts their fix below the last finding. */
function cureRows({ findings, steps }: Cure, needs: Needs, textOf: Shown['textOf']): Row[] {
  const [first, ...others] = [...groupBy(findings, ({ level, text }) => `${level} ${text}`).values()].map(
    (group): Row => ({
      label: labelOf(group[0]),
      text: [membersOf(group), textOf(group[0])].filter(Boolean).join(': '),
      need: group[0].level === 'fail' ? NEED.sameCure : Math.max(needs.finding, NEED.high),
    }),
  );
  if (first === undefined) return [];
  const head = { ...first, need: needs.finding };
  return [head, ...others.map((row) => ({ ...row, belongsTo: head })), ...fixRows(head, steps, needs.fix)];
}

export function adviceRows({ findings }: DoctorReport, showsAll: boolean): Row[] {
  const standing = findings.filter(isStanding);
  if (showsAll) return curesOf(standing, true).flatMap((cure) => cureRows(cure, FIRST_CURE, ({ text }) => text));
  return [...groupBy(standing, labelOf)].map(([label, all]) => {
    const text = [...new Set(all.map(({ code }) => STANDING_ADVICE[code]))].join('; ');
    return { label, text, need: NEED.high };
  });
}
