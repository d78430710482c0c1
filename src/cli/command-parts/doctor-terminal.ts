/** The report of `doctor` on a terminal. It says which cluster was examined and when, so that it can go into a ticket. */
import { stripVTControlCharacters } from 'node:util';
import { formatSize, printable } from '../../base/index.ts';
import { roughDuration } from '../../base/rough-duration.ts';
import type { ClientNeeds, FixLine, Overview } from '../../operations/doctor/report.ts';
import { alignColumns } from '../printers/report.ts';
import { displayWidth } from '../printers/table/width.ts';
import { wrapAdvice, wrapCommand, wrapWords } from '../printers/wrap-advice.ts';

/** A finding, or the list of the checks that have passed. */
export interface Paragraph {
  /** A label such as `FAIL`, four columns wide, possibly with colour codes. */
  readonly mark: string;
  readonly text: string;
  /** The symptoms that follow from the finding, and that get no paragraphs of their own. */
  readonly consequences?: string | undefined;
  readonly fix?: string | undefined;
  readonly fixLines?: readonly FixLine[] | undefined;
}

const HEAD = ['MEMBER', 'ID', 'ROLE', 'VERSION', 'DB SIZE', 'UPTIME'];
const INDENT = ' '.repeat(6);
const LABEL_WIDTH = 5;
/** On a narrower terminal, long lines are easier to read than a column of single words. */
export const MIN_COLUMNS = 40;
/** The height of the smallest usual terminal, without the line of the shell's next prompt. */
export const SCREEN_ROWS = 23;

/** The terminal itself breaks a line with a long command or path. */
export const rowsOf = (lines: readonly string[], columns: number): number =>
  lines.reduce(
    (sum, line) => sum + Math.max(1, Math.ceil(displayWidth(stripVTControlCharacters(line)) / Math.max(columns, 1))),
    0,
  );

export function* overviewLines({ time, clusterId, members }: Overview): Generator<string> {
  const when = time.replace('T', ' ').replace(/\.\d+Z$/, ' UTC');
  yield clusterId === undefined ? `${when}, no endpoint has returned the member list` : `${when}, cluster ${clusterId}`;
  const rows = members.map(({ name, id, role, version, dbSize, uptimeMs }) => [
    printable(name),
    id,
    role,
    printable(version ?? '-'),
    dbSize === undefined ? '-' : formatSize(dbSize),
    uptimeMs === undefined ? '-' : roughDuration(uptimeMs),
  ]);
  if (rows.length > 0) yield* alignColumns([HEAD, ...rows], { widthOf: displayWidth });
  yield '';
}

/** Says what a client needs to connect. It fits into two lines of a usual terminal. */
export function clientNeedsText({
  urls,
  isLoopbackOnly,
  hasTls,
  certificate,
  hasLogin,
  gatewayPath,
  hasGateway,
  hasV2,
}: ClientNeeds): string {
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
  return `clients connect to ${where} ${access}. APIs: ${named(true)}${named(false) && `; not ${named(false)}`}`;
}

/**
 * Prints each fix only once, below the first finding to which it applies.
 * @param printedFixes the fixes that are printed elsewhere
 */
export function* paragraphLines(
  paragraphs: readonly Paragraph[],
  columns: number,
  printedFixes: readonly (string | undefined)[] = [],
): Generator<string> {
  const width = Math.max(columns, MIN_COLUMNS) - INDENT.length;
  const printed = new Set(printedFixes);
  const labelled = (label: string, lines: readonly string[]): string[] =>
    lines.map((line, at) => INDENT + (at === 0 ? label : '').padEnd(LABEL_WIDTH) + line);
  for (const { mark, text, consequences, fix, fixLines } of paragraphs) {
    yield* wrapWords(text, width).map((line, at) => (at === 0 ? `${mark}  ${line}` : INDENT + line));
    if (consequences !== undefined) yield* labelled('so:', wrapAdvice(consequences, width - LABEL_WIDTH));
    if (fix === undefined || printed.has(fix)) continue;
    printed.add(fix);
    yield* labelled('fix:', wrapFix({ fix, fixLines }, width - LABEL_WIDTH));
  }
}

export const wrapFix = ({ fix, fixLines }: Pick<Paragraph, 'fix' | 'fixLines'>, width: number): string[] =>
  (fixLines ?? (fix === undefined ? [] : [{ kind: 'text', text: fix }])).flatMap(({ kind, text }) => {
    if (kind === 'command') return wrapCommand(printable(text), width).map((line) => `  ${line}`);
    const lines = wrapAdvice(printable(text), width);
    // A long setting stays beside the number of its edit.
    return kind === 'edit' && lines.length === 2 && !lines[1]?.includes(' ') ? lines.join(' ') : lines;
  });

/**
 * Keeps the order of the paragraphs, unless the conclusion would then scroll off the screen. In that case it comes last.
 * @param at the index of the conclusion, which is the finding with the first fix
 * @param linesAfter the number of lines that follow the paragraphs
 * @param head the verdict and the evidence, which stay above the conclusion
 */
export function withConclusionInView(
  paragraphs: readonly Paragraph[],
  at: number,
  columns: number,
  linesAfter: number,
  head: readonly string[],
): string[] {
  const rows = rowsOf([...head, ...paragraphLines(paragraphs, columns)], columns) + linesAfter;
  const conclusion = paragraphs[at];
  if (rows <= SCREEN_ROWS || conclusion === undefined || paragraphs.length === 1)
    return [...head, ...paragraphLines(paragraphs, columns)];
  return [
    ...paragraphLines(paragraphs.toSpliced(at, 1), columns, [conclusion.fix]),
    '',
    ...head,
    'Start with this:',
    ...paragraphLines([conclusion], columns),
  ];
}
