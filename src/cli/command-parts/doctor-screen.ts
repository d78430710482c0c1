/** The screen of `doctor`: the verdict, the evidence, and then the likely cause with its fix. */
import { printable } from '../../base/index.ts';
import { counted } from '../../operations/doctor/lists.ts';
import { type DoctorReport, hasPassed, type MemberEvidence, requiredChecks } from '../../operations/doctor/report.ts';
import { wrapWords } from '../printers/wrap-advice.ts';
import { endsText, evidenceRows, NEED, type Row } from './doctor-evidence.ts';
import { MIN_COLUMNS, rowsOf, SCREEN_ROWS, wrapFix } from './doctor-terminal.ts';

type Finding = DoctorReport['findings'][number];

/** Lines that are shown together or not at all. */
interface Block extends Omit<Row, 'label' | 'text'> {
  readonly label: string | undefined;
  readonly lines: readonly string[];
}

const LABEL_WIDTH = 12;
const widthIn = (columns: number): number => Math.max(columns, MIN_COLUMNS) - LABEL_WIDTH;

const blockOf = ({ text, ...row }: Row, columns: number): Block => ({
  ...row,
  lines: wrapWords(printable(text), widthIn(columns)),
});

const gap = (): Block => ({ label: undefined, lines: [''], need: NEED.medium });

const linesOf = (blocks: readonly Block[]): string[] =>
  blocks.flatMap(({ label, lines, isListItem }, index) => {
    if (label === undefined) return lines;
    const isContinued = isListItem && label === blocks[index - 1]?.label;
    return lines.map((line, at) => (at === 0 && !isContinued ? label : '').padEnd(LABEL_WIDTH) + line);
  });

/** Keeps the order of the blocks, and leaves out those that are least needed until the rest fits. */
function fitted(blocks: readonly Block[], columns: number, rows: number): Block[] {
  const kept = new Set<Block>();
  let left = rows;
  for (const block of blocks.toSorted((a, b) => a.need - b.need)) {
    const size = rowsOf(linesOf([block]), columns);
    if (block.need === NEED.verbose || (block.need !== NEED.always && size > left)) continue;
    kept.add(block);
    left -= size;
  }
  return blocks.filter((block) => kept.has(block));
}

const nameOf = ({ member }: Pick<MemberEvidence, 'member'>): string =>
  member === undefined ? 'etcd' : member === 'default' ? 'the member "default"' : member;

/** One plain line that says whether all is well. */
export const verdictOf = (report: DoctorReport): string =>
  printable(report.isOk ? goodVerdict(report) : badVerdict(report));

function servingText({ overview }: DoctorReport): string {
  const voters = overview?.members.filter(({ role }) => role !== 'learner') ?? [];
  const serving = voters.filter(({ role }) => role !== 'voter').length;
  return `${serving} of ${counted(voters.length, 'voting member')} answered with a leader`;
}

function goodVerdict(report: DoctorReport): string {
  const warnings = report.findings.filter(({ isAdvice }) => !isAdvice).length;
  const but = warnings === 0 ? '' : ', but there are warnings';
  if (report.overview === undefined) return `the log shows no failure${but}`;
  const ran = report.results
    .filter((result) => hasPassed(result) || result.findings.length > 0)
    .map(({ check }) => check);
  if (![...requiredChecks, 'members' as const].every((check) => ran.includes(check)))
    return `the checks that ran found no failure${but}`;
  return warnings === 0 ? `the cluster is healthy: ${servingText(report)}` : `the cluster works${but}`;
}

function badVerdict(report: DoctorReport): string {
  const { findings, overview } = report;
  const evidence = mainEvidence(report);
  if (evidence?.state === 'down') return [`${nameOf(evidence)} is down`, endsText(evidence)].filter(Boolean).join(': ');
  if (evidence?.state === 'stopping') return `${nameOf(evidence)} is shutting down`;
  if (
    evidence &&
    findings.some(
      ({ code, level, member }) => code === 'restart-loop' && level === 'fail' && member === evidence.member,
    )
  )
    return `${nameOf(evidence)} runs at this moment, but keeps ending`;
  if (evidence?.state === 'starting') return `${nameOf(evidence)} has started, but is not ready for clients`;
  if (overview !== undefined && overview.clusterId === undefined) return 'no endpoint serves this client';
  if (findings.some(({ level }) => level === 'fail'))
    return overview ? `something is wrong: ${servingText(report)}` : 'the log shows a failure';
  return findings.some(({ level }) => level === 'unknown')
    ? 'doctor cannot tell whether etcd is healthy'
    : 'no check has failed, but --strict counts warnings and skipped checks';
}

/** Whether a finding only says that something could not be examined. */
export const isGap = ({ code }: { readonly code: string }): boolean => code === 'no-answer' || code === 'not-checked';

/** Leaves out gRPC's message, which is the same for every reason, if the reason follows it. */
export const connectionText = ({ text }: Finding): string => printable(text.replace('context deadline exceeded: ', ''));

/** The finding with the first fix, unless that fix is only for a warning that explains no failure. */
function conclusionOf({ findings }: DoctorReport): Finding | undefined {
  const roots = findings.filter((each) => each.causeIndex === undefined && !each.isAdvice && !isGap(each));
  const serious = roots.slice(0, roots.findLastIndex(({ level }) => level === 'fail') + 1);
  const candidates = serious.length > 0 ? serious : roots.filter(({ level }) => level === 'unknown');
  return candidates.find(({ fix }) => fix !== undefined) ?? candidates[0];
}

function mainEvidence(report: DoctorReport): MemberEvidence | undefined {
  const { evidence = [] } = report;
  const member = conclusionOf(report)?.member;
  return (
    evidence.find((each) => each.member === member) ?? evidence.find(({ state }) => state !== 'serving') ?? evidence[0]
  );
}

/** The evidence of a report that prints each finding as a paragraph. */
export function evidenceLines(report: DoctorReport, columns: number, showsAll: boolean): string[] {
  const { evidence = [], findings, results } = report;
  const told = [...findings, ...results.flatMap(({ history = [] }) => history)];
  return evidence.flatMap((each) => {
    const fresh = each.lines.filter((line) => !told.some(({ text }) => text.includes(line.text)));
    const rows = showsAll
      ? evidenceRows(each, true)
      : evidenceRows({ ...each, lines: fresh, ...(fresh.length === 0 && { settings: [], names: [] }) }, false).filter(
          ({ need }) => need <= NEED.medium,
        );
    const heading = evidence.length > 1 && rows.length > 0 ? [printable(`${nameOf(each)}:`)] : [];
    return [...heading, ...linesOf(rows.map((row) => blockOf(row, columns)))];
  });
}

/** These findings only say what the evidence shows, or that it shows nothing. */
const isRestatement = ({ code }: Finding): boolean =>
  ['restart-loop', 'member-stopped', 'log-not-understood'].includes(code) || isGap({ code });

/** The findings that are faults of their own. The row with the ports names all ports that are taken. */
function furtherBlocks(
  { findings }: DoctorReport,
  conclusion: Finding,
  sentence: (finding: Finding) => string,
  columns: number,
): Block[] {
  const isSameFault = ({ code, member }: Finding): boolean =>
    code === 'port-in-use' && code === conclusion.code && member === conclusion.member;
  const further = findings.filter(
    (each) =>
      each !== conclusion &&
      each.causeIndex === undefined &&
      !each.isAdvice &&
      !isSameFault(each) &&
      !(conclusion.level !== 'warn' && isRestatement(each) && (each.member ?? conclusion.member) === conclusion.member),
  );
  return further.slice(0, SCREEN_ROWS).map((finding, at) =>
    blockOf(
      {
        label: finding.level === 'warn' ? 'warning' : 'also',
        // The fix of a mere warning does not end a failure.
        text:
          conclusion.level === 'warn' && finding.level === 'fail' && finding.fix
            ? `${sentence(finding)}. Fix: ${finding.fix}`
            : sentence(finding),
        need:
          finding.level !== 'fail'
            ? NEED.low
            : at === 0 && finding.code !== 'peers-unreachable'
              ? NEED.high
              : NEED.medium,
      },
      columns,
    ),
  );
}

/**
 * Returns the screen of a failure, within 24 rows if its fix allows that. Returns undefined if the report has no failure,
 * or no evidence.
 * @param linesAfter the number of lines that follow these lines
 */
export function incidentLines(report: DoctorReport, columns: number, linesAfter: number): string[] | undefined {
  const [evidence, conclusion] = [mainEvidence(report), conclusionOf(report)];
  if (report.isOk || evidence === undefined || (conclusion === undefined && evidence.state !== 'down'))
    return undefined;
  const silence = report.findings.find((finding) => isGap(finding) && finding.level === 'fail');
  // It is no news that a member which is down or starting does not answer.
  const mayServe = evidence.state === 'serving' || evidence.state === 'unknown';
  const rows = [
    ...evidenceRows(evidence, false),
    ...(silence && mayServe ? [{ label: 'connection', text: connectionText(silence), need: NEED.high }] : []),
  ];
  const quoting = (quote: string): Row | undefined => rows.find(({ text }) => text.startsWith(quote));
  const isBrief = (finding: Finding): boolean =>
    finding.member === evidence.member && finding.brief?.quotes.every(quoting) === true;
  const verdict = verdictOf(report);
  const isNamed = verdict.startsWith(`${nameOf(evidence)} `);
  const sentence = (finding: Finding): string => {
    const text = (isBrief(finding) && finding.brief?.text) || finding.text;
    return finding.member === undefined || (isNamed && finding.member === evidence.member)
      ? text
      : `${finding.member}: ${text}`;
  };
  const cited = conclusion && isBrief(conclusion) ? (conclusion.brief?.quotes.map(quoting) ?? []) : [];
  const facts: Block[] = [
    { label: undefined, lines: wrapWords(verdict, Math.max(columns, MIN_COLUMNS)), need: NEED.always },
    gap(),
    ...(isNamed || evidence.member === undefined
      ? []
      : [blockOf({ label: 'member', text: evidence.member, need: NEED.high }, columns)]),
    ...rows.map((row) => blockOf(cited.includes(row) ? { ...row, need: NEED.always } : row, columns)),
    gap(),
  ];
  const room = SCREEN_ROWS - linesAfter;
  const isUnexplained =
    evidence.lines.some(({ kind }) => kind === 'fatal') &&
    report.findings.some(({ code, member }) => code === 'log-not-understood' && member === evidence.member);
  const cause = blockOf(
    { label: 'likely', text: causeText(conclusion, sentence, isUnexplained), need: NEED.always },
    columns,
  );
  if (conclusion === undefined) return linesOf(fitted([...facts, cause], columns, room));
  // Commands get lines of their own, unless these lines would push needed evidence off the screen.
  const spare = room - rowsOf(linesOf([...facts, cause].filter(({ need }) => need === NEED.always)), columns);
  const fixes = [conclusion, { fix: conclusion.fix }].map(
    (form): Block => ({ label: 'fix', lines: wrapFix(form, widthIn(columns)), need: NEED.always }),
  );
  const excess = (fix: Block): number => Math.max(0, rowsOf(linesOf([fix]), columns) - spare);
  const fix = fixes.toSorted((a, b) => excess(a) - excess(b)).slice(0, 1);
  return linesOf(
    fitted([...facts, cause, ...fix, ...furtherBlocks(report, conclusion, sentence, columns)], columns, room),
  );
}

function causeText(
  conclusion: Finding | undefined,
  sentence: (finding: Finding) => string,
  isUnexplained: boolean,
): string {
  if (conclusion === undefined) return 'doctor cannot name a cause from this evidence';
  if (!isUnexplained || conclusion.code === 'log-not-understood') return sentence(conclusion);
  return `doctor knows no cause for etcd's last error, but has found this: ${sentence(conclusion)}`;
}
