/** Wraps a fix so that its commands can be copied. */
import { printable } from '../../../../base/index.ts';
import type { FixLine, FixSpan } from '../../../../operations/doctor/report.ts';
import { displayWidth } from '../../../printers/table/width.ts';
import { fill, wrapCommand } from '../../../printers/wrap-advice.ts';
import type { FindingGroup } from '../groups.ts';

/** The backticks, and a punctuation mark after them. */
const QUOTING_WIDTH = 3;

const commandLines = (command: string, width: number): string[] =>
  wrapCommand(printable(command), width - 2).map((line) => `  ${line}`);

/** A command counts as one word. A command that needs several lines can be copied only if it has them to itself. */
function wrapSpans(spans: readonly FixSpan[], width: number): string[] {
  const lines: string[] = [];
  const words: string[] = [];
  const append = ([first = '', ...rest]: readonly string[]) => words.push((words.pop() ?? '') + first, ...rest);
  const takeWords = (): string[] => fill(words.splice(0).filter(Boolean), width);
  for (const span of spans) {
    if (typeof span === 'string')
      append(printable(words.length === 0 ? span.replace(/^[,;.]( |$)/, '') : span).split(' '));
    else if (displayWidth(span.command) + QUOTING_WIDTH <= width) append([`\`${printable(span.command)}\``]);
    else lines.push(...takeWords(), ...commandLines(span.command, width));
  }
  return [...lines, ...takeWords()];
}

const spansOf = ({ kind, text, spans }: FixLine): readonly FixSpan[] =>
  kind === 'command' ? [{ command: text }] : (spans ?? [text]);

export const wrapFix = (lines: readonly FixLine[], width: number): string[] =>
  lines.flatMap((line) => (line.kind === 'command' ? commandLines(line.text, width) : wrapSpans(spansOf(line), width)));

/** Saves room, because short commands and edits get no lines of their own. */
export const wrapFixTightly = (lines: readonly FixLine[], width: number): string[] =>
  wrapSpans(
    lines.flatMap((line) => [...spansOf(line), ' ']),
    width,
  );

/** Puts some words, such as "on m3:", before a fix. */
export function withLead(lead: string, lines: readonly FixLine[]): FixLine[] {
  const [first, ...rest] = lines;
  if (first?.kind !== 'text') return [{ kind: 'text', text: lead }, ...lines];
  return [{ kind: 'text', text: `${lead} ${first.text}`, spans: [`${lead} `, ...spansOf(first)] }, ...rest];
}

/** The lines of a whole fix. */
export const linesOfFix = ({ fix, fixLines }: Pick<FindingGroup, 'fix' | 'fixLines'>): readonly FixLine[] =>
  fix ? (fixLines ?? [{ kind: 'text', text: fix }]) : [];
