/** The rows with the findings: what stops clients now, then what may stop them soon, and standing advice last. */
import { groupBy } from '../../../../base/index.ts';
import { listSome } from '../../../../operations/doctor/lists.ts';
import type { DoctorReport, MemberEvidence } from '../../../../operations/doctor/report.ts';
import { NEED, type Row } from './rows.ts';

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
  const rows = rowsOf([...(conclusion ? [conclusion] : []), ...further], textOf).map((row, at): Row => {
    if (at > 0)
      return { ...row, need: row.label === 'warning' && hasCause ? NEED.low : at === 1 ? NEED.high : NEED.medium };
    const lead = isUnexplained ? "doctor knows no cause for etcd's last error, but has found this: " : '';
    return { ...row, label: hasCause ? 'likely' : 'warning', text: lead + row.text, need: NEED.always };
  });
  if (conclusion && !showsAll) rows.splice(1, 0, ...consequenceRows(report, conclusion));
  if (isOk || hasCause || evidence === undefined || evidence.state === 'serving') return rows;
  return [{ label: 'likely', text: 'doctor cannot name a cause from this evidence', need: NEED.always }, ...rows];
}

/** Joins the findings that several members have in common, and gives each fix only once. */
function rowsOf(findings: readonly Finding[], textOf: Shown['textOf']) {
  const fixes = new Set<string | undefined>();
  return [...groupBy(findings, ({ level, text, fix }) => `${level} ${text} ${fix}`).values()].map((group) => {
    const [{ level, fix, fixLines }] = group;
    const isNew = fix !== undefined && !fixes.has(fix);
    fixes.add(fix);
    const text = [membersOf(group), textOf(group[0])].filter(Boolean).join(': ');
    return { label: level === 'warn' ? 'warning' : 'also', text, ...(isNew && { fix, ...(fixLines && { fixLines }) }) };
  });
}

export function adviceRows({ findings }: DoctorReport, showsAll: boolean): Row[] {
  const standing = findings.filter(isStanding);
  const summary = [...new Set(standing.map(({ code }) => STANDING_ADVICE[code]))].join('; ');
  const rows = showsAll || summary === '' ? rowsOf(standing, ({ text }) => text) : [{ text: summary }];
  return rows.map((row) => ({ ...row, label: 'advice', need: NEED.high }));
}
