/** screen/: the report on a terminal. It has the verdict, the evidence, and then the likely cause with its fix. */
import { formatSize, printable } from '../../../../base/index.ts';
import { roughDuration } from '../../../../base/time/rough-duration.ts';
import type {
  ClientNeeds,
  DoctorReport,
  Finding,
  MemberEvidence,
  Overview,
} from '../../../../operations/doctor/report.ts';
import { alignColumns, type View } from '../../../printers/report.ts';
import { displayWidth } from '../../../printers/table/width.ts';
import {
  figureNotes,
  findingGroups,
  joinUnknown,
  notesOf,
  noteText,
  reviewNotes,
  sentenceOf,
  silentlyPassed,
  summary,
} from '../groups.ts';
import { evidenceRows } from './evidence.ts';
import { adviceRows, conclusionOf, isGap, labelOf, opinionRows } from './opinion.ts';
import { linesOfFix } from './fix-lines.ts';
import { fixRows, LABEL_WIDTH, layOut, MARKS, NEED, type Row } from './rows.ts';
import { badVerdict, goodVerdict, nameOf } from './verdict.ts';
import { addressOf } from '../../../../base/etcd/member-urls.ts';

export interface ScreenOptions {
  /** Whether doctor had no way to the node or to the log. */
  readonly hasOnlyEndpoints?: boolean;
  /** The command that examines this host's member, if the host has a member that doctor has not examined. */
  readonly localCommand?: string | undefined;
  /** Whether to print all evidence and each finding in full, however long that is. */
  readonly showsAll?: boolean;
  /** Whether to list each certificate with its last day, however long that is. */
  readonly listsCertificates?: boolean;
  /** The number of lines that the command prints after the report. */
  readonly linesAfter?: number;
  readonly clientNeeds?: ClientNeeds | undefined;
  /** Why the caller's own settings cannot read a key. */
  readonly refusal?: string | undefined;
  /** The lines that other commands write to stderr. */
  readonly notices?: readonly string[];
  /** The notice that says which member `--local` has found. It matters less than the other notices. */
  readonly localSummary?: string | undefined;
}

/** The height of the smallest usual terminal, without the line of the shell's next prompt. */
const HEIGHT = 23;
const GAP: Row = { label: '', text: '', need: NEED.medium };
const NOT_EXAMINED = "the nodes and etcd's log, which need --local on a node";

const rowIf = (label: string, text: string | false | undefined, need: number): Row[] =>
  text ? [{ label, text, need }] : [];

/** Says which cluster was examined and when, so that the screen can go into a ticket. */
function overviewRows({ time, clusterId, members }: Overview, columns: number): Row[] {
  if (clusterId === undefined) return [];
  const cells = members.map(({ name, id, role, version, dbSize, uptimeMs }) => [
    // A member that has never started goes by its peer URL, which would break each line of the table.
    addressOf(name)?.scheme === undefined ? printable(name) : id,
    role !== 'voter' ? role : version === undefined ? 'no status' : 'no leader',
    printable(version ?? '-'),
    dbSize === undefined ? '-' : formatSize(dbSize),
    uptimeMs === undefined ? '-' : `up ${roughDuration(uptimeMs)}`,
  ]);
  // Long names cost the last columns, and not a second line for each member.
  const tables = [5, 4, 3, 2].map((count) =>
    alignColumns(
      cells.map((row) => row.slice(0, count)),
      { widthOf: displayWidth },
    ),
  );
  const table = tables.find((lines) => lines.every((line) => LABEL_WIDTH + displayWidth(line) <= columns)) ?? tables[0];
  const need = members.some(({ version }) => version === undefined) ? NEED.high : NEED.medium;
  return [
    { label: 'cluster', text: `${clusterId}, at ${time.replace('T', ' ').replace(/\.\d+Z$/, ' UTC')}`, need: NEED.low },
    { label: 'members', text: table ?? [], need },
  ];
}

/** Lists the certificates whose dates have a finding too. The name comes last, because a path can be long. */
function certificateRows({ results }: DoctorReport): Row[] {
  const { findings = [], measured = [] } = results.find(({ check }) => check === 'certificates') ?? {};
  const cells = [...findings, ...measured].flatMap(
    ({ member, values: { path, url, not_after: end, days_left: days } = {} }) => {
      const name = path ?? (member === undefined ? url : `${member} at ${url}`);
      return end === undefined ? [] : [[String(end).slice(0, 10), String(days ?? ''), printable(String(name))]];
    },
  );
  const text = alignColumns([['LAST DAY', 'DAYS LEFT', 'CERTIFICATE'], ...cells], { rightAligned: 2 });
  return cells.length === 0 ? [] : [{ label: '', text, need: NEED.always, isTable: true }, GAP];
}

function mainEvidence(report: DoctorReport): MemberEvidence | undefined {
  const { evidence = [] } = report;
  const member = conclusionOf(report)?.member;
  return (
    evidence.find((each) => each.member === member) ?? evidence.find(({ state }) => state !== 'serving') ?? evidence[0]
  );
}

const allEvidenceRows = ({ evidence = [] }: DoctorReport): Row[] =>
  evidence.flatMap((each) => [...rowIf('member', each.member, NEED.always), ...evidenceRows(each, true)]);

/** The evidence for a report that goes into a pipe. */
export const evidenceLines = (report: DoctorReport): string[] => layOut(allEvidenceRows(report), Infinity).lines;

/** What could not be examined, what has happened earlier, and what has passed. */
function coverageRows(report: DoctorReport, { showsAll, hasOnlyEndpoints, localCommand }: ScreenOptions): Row[] {
  const gaps = report.findings.filter(
    (each) => isGap(each) && each.level !== 'fail' && (showsAll || each.causeIndex === undefined),
  );
  const notes = notesOf(report);
  const isIncident = report.findings.some(({ level }) => level === 'fail');
  const hasNextStep = isIncident && conclusionOf(report)?.fix !== undefined;
  const need = isIncident ? NEED.verbose : NEED.medium;
  return [
    ...joinUnknown(findingGroups({ ...report, findings: gaps })).flatMap((group) => {
      const text = `${group.check}: ${sentenceOf(group)}`;
      const row =
        group.level === 'skipped'
          ? { text, label: 'skipped', need: group.code === 'no-log' ? NEED.medium : need }
          : { text, label: 'unknown', need: isIncident ? NEED.low : NEED.high };
      return [row, ...fixRows(row, linesOfFix(group), hasNextStep ? NEED.verbose : row.need)];
    }),
    ...(localCommand === undefined
      ? rowIf('skipped', hasOnlyEndpoints && NOT_EXAMINED, need)
      : rowIf('skipped', `this host's files and log, which need: ${localCommand}`, NEED.always)),
    ...notes.flatMap((note) =>
      note.level === 'ok' ? rowIf(note.check, noteText(note), NEED.high) : rowIf('history', noteText(note), NEED.low),
    ),
    ...(showsAll ? figureNotes(report) : []).flatMap((note) => rowIf(note.check, noteText(note), NEED.always)),
    ...rowIf('passed', silentlyPassed(report, notes).join(', '), isIncident ? NEED.verbose : NEED.low),
  ];
}

/** gRPC's message is the same for every reason. */
const withoutDeadline = (text: string): string => text.replace('context deadline exceeded: ', '');

/** The evidence and the opinion, which quote each line of the log only once. */
function diagnosisRows(report: DoctorReport, verdict: string, showsAll: boolean): Row[] {
  const [evidence, conclusion] = [mainEvidence(report), conclusionOf(report)];
  const own = evidence ? evidenceRows(evidence, false) : [];
  const quoting = (quote: string): Row | undefined => own.find(({ text }) => String(text).startsWith(quote));
  const briefOf = ({ member, brief }: Finding) =>
    !showsAll && evidence && member === evidence.member && brief?.quotes.every(quoting) ? brief : undefined;
  const cited = (conclusion && briefOf(conclusion)?.quotes.map(quoting)) ?? [];
  const rows = showsAll
    ? allEvidenceRows(report)
    : [
        ...rowIf(
          'member',
          own.length > 0 && evidence && !verdict.startsWith(`${nameOf(evidence)} `) && evidence.member,
          NEED.always,
        ),
        ...own.map((row) => (cited.includes(row) ? { ...row, need: NEED.always } : { ...row, givesWay: true })),
      ];
  // It is no news that a member which is down or starting does not answer.
  const mayServe = showsAll || evidence === undefined || ['serving', 'unknown'].includes(evidence.state);
  const silence = report.findings.find((each) => isGap(each) && each.level === 'fail');
  const connection = conclusion
    ? rowIf('connection', mayServe && silence && withoutDeadline(silence.text), NEED.high)
    : rowIf(MARKS.fail, silence && withoutDeadline(silence.text), NEED.always);
  const textOf = (finding: Finding): string =>
    briefOf(finding)?.text ??
    (['member-down', 'member-unreachable'].includes(finding.code) && !showsAll
      ? withoutDeadline(finding.text)
      : finding.text);
  return [...rows, ...connection, GAP, ...opinionRows(report, { evidence, showsAll, textOf })];
}

/** The finding that has the way out is often a symptom, whose fix the screen leaves out. */
function wayOutRows({ findings }: DoctorReport): Row[] {
  const steps = findings.find(({ level, nextStep }) => level === 'fail' && nextStep?.wayOut)?.nextStep?.wayOut;
  return steps ? [{ label: 'way out', text: [], steps, need: NEED.always }] : [];
}

function marksOf({ findings, isOk }: DoctorReport): string[] {
  // With --strict, standing advice alone can fail a run.
  if (!isOk && findings.every(({ level }) => level === 'warn') && findings.some(({ isAdvice }) => !isAdvice))
    return [MARKS.warn];
  return Object.values(MARKS).filter((mark) => findings.some((each) => labelOf(each) === mark));
}

export function screenLines(report: DoctorReport, { columns = 0, paint }: View, options: ScreenOptions): string[] {
  const { showsAll = false, linesAfter = 0, notices = [], refusal, clientNeeds, listsCertificates } = options;
  const good = refusal ? 'no check has failed, but etcd refuses the read of this client' : goodVerdict(report);
  const verdict = report.isOk ? good : badVerdict(report, mainEvidence(report));
  const counts = summary(findingGroups(report).filter((group) => group.level !== 'skipped' && !isGap(group)));
  const rows = [
    ...rowIf('', verdict, NEED.always),
    GAP,
    ...(report.overview ? overviewRows(report.overview, columns) : []),
    ...diagnosisRows(report, verdict, showsAll),
    ...(showsAll ? [] : wayOutRows(report)),
    ...rowIf('this client', refusal, NEED.always),
    ...notices.flatMap((line) => rowIf('note', line, line === options.localSummary ? NEED.low : NEED.high)),
    ...(listsCertificates ? certificateRows(report) : []),
    ...(showsAll ? reviewNotes(report) : []).flatMap(({ check, text }) => rowIf(check, text, NEED.verbose)),
    ...coverageRows(report, options),
    ...rowIf('clients', clientNeeds && clientNeedsText(clientNeeds), NEED.high),
    ...adviceRows(report, showsAll),
  ];
  const more = conclusionOf(report)?.nextStep?.isWholeFix === false ? 'other fixes' : 'all';
  const ending = [counts, !showsAll && `--verbose shows ${more}`].filter(Boolean).join('; ');
  // Before a count of failures, WARN would be read as the verdict, so that mark then gets a row of its own.
  const endingRows = (label: string): Row[] =>
    label === MARKS.warn && marksOf(report).includes(MARKS.fail)
      ? [...rowIf(label, 'the warnings are not shown', NEED.always), ...rowIf('', ending, NEED.always)]
      : rowIf(label, ending || (label && verdict), NEED.always);
  const endingWith = (label: string) =>
    layOut([...rows, ...endingRows(label)], columns, showsAll || listsCertificates ? undefined : HEIGHT - linesAfter);
  const plain = endingWith('');
  // If no finding of a level is shown, the last line carries its mark, so that a script still finds it.
  const missing = marksOf(report).filter((mark) => !plain.labels.includes(mark));
  const [first = '', ...rest] = (missing.length === 0 ? plain : endingWith(missing.join(' '))).lines;
  const colour = !report.isOk ? 'bad' : refusal || conclusionOf(report) ? 'doubtful' : 'good';
  return [paint?.out[colour](first) ?? first, ...rest];
}

/** Says what a client needs to connect. It fits into two lines of a usual terminal. */
function clientNeedsText(client: ClientNeeds): string {
  const { urls, isLoopbackOnly, hasTls, certificate, hasLogin, gatewayPath, hasGateway, hasV2 } = client;
  const more = urls.length > 1 ? ` and ${urls.length - 1} more` : '';
  const where = `${printable(urls[0] ?? '')}${more}${isLoopbackOnly ? ' (loopback)' : ''}`;
  const needs = [
    ...(hasTls ? ['TLS'] : []),
    ...{ required: ['a client certificate'], shown: ['perhaps a client certificate'], none: [] }[certificate],
    ...(hasLogin ? ['a password'] : []),
  ];
  const known = [
    ['gRPC', true],
    [`JSON at ${gatewayPath}`, hasGateway],
    ['v2', hasV2],
  ] as const;
  const named = (isServed: boolean): string => known.flatMap(([api, has]) => (has === isServed ? api : [])).join(', ');
  const access = needs.length === 0 ? 'without TLS or a password' : `with ${needs.join(', ')}`;
  return `connect to ${where} ${access}. APIs: ${named(true)}${named(false) && `; not ${named(false)}`}`;
}
