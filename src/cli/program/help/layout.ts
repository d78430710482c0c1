/** Fits help to the width of a terminal. Lines break only between words. */
import { wrapCommand, wrapWords } from '../../printers/wrap-advice.ts';

/** A flag or a command, and its description. */
interface Entry {
  readonly head: string;
  readonly text: string;
}

const GAP = 2;
/** Descriptions start within this fraction of the width. A longer name is put on a separate line. */
const NAMES_SHARE = 0.42;

/** Lists names with their descriptions in a second column. The result ends with a line feed. */
export function twoColumns(entries: readonly Entry[], width: number): string {
  const starts = entries.map(({ head }) => head.length + GAP).filter((start) => start <= width * NAMES_SHARE);
  const column = Math.max(8, ...starts);
  const lines = entries.flatMap(({ head, text }) => {
    const fits = head.length + GAP <= column;
    const wrapped = hanging(fits ? head.padEnd(column) : ' '.repeat(column), text.replaceAll('\n', ' '), width);
    return fits ? wrapped : [head, ...wrapped];
  });
  return lines.map((line) => `${line}\n`).join('');
}

/** Breaks an indented shell command so that it can still be copied. */
export function fitCommand(line: string, width: number): string[] {
  if (line.length <= width) return [line];
  const indent = indentOf(line);
  const continuation = line.endsWith(' \\') ? ' \\' : '';
  const lines = wrapCommand(line.slice(0, line.length - continuation.length), width - indent.length);
  return lines.map((part, index) => indent + part + (index === lines.length - 1 ? continuation : ''));
}

/** Rewraps the paragraphs of a text that was written for a wider page. Keeps its lists, commands and columns. */
export function reflow(text: string, width: number): string {
  const paragraphs: string[][] = [];
  for (const line of text.split('\n')) {
    const last = paragraphs.at(-1);
    if (last !== undefined && continues(last[0] ?? '', line)) last.push(line);
    else paragraphs.push([line]);
  }
  return paragraphs.flatMap((lines) => fitParagraph(lines, width)).join('\n');
}

const COMMAND =
  /^ {2,}(?:sudo (?:-E )?|\w+=\S* )*(?:etcd[cu]tl|kubectl|systemctl|chroot|mkdir|mv|flock|k3s|k0s|rke2|microk8s) /;
/** Matches the indentation and the bullet or number of a list item. */
const LEAD = /^ *(?:(?:-|\d+\.) )?/;
/** Matches the first column of a two-column line. */
const LABEL = /^ *\S.*? {2,}(?=\S)/;

const isProse = (text: string): boolean => text.trim() !== '' && !COMMAND.test(text);
const indentOf = (line: string): string => ' '.repeat(line.length - line.trimStart().length);
const leadOf = (line: string): string => (LABEL.exec(line) ?? LEAD.exec(line))?.[0] ?? '';

function continues(first: string, line: string): boolean {
  return isProse(first) && isProse(line) && leadOf(line) === ' '.repeat(leadOf(first).length);
}

function fitParagraph(lines: readonly string[], width: number): readonly string[] {
  const [first = ''] = lines;
  if (lines.every((line) => line.length <= width)) return lines;
  if (COMMAND.test(first) && !LABEL.test(first)) return fitCommand(first, width);
  const lead = leadOf(first);
  const text = lines.map((line) => line.slice(lead.length)).join(' ');
  if (lead.length <= width * 0.6) return hanging(lead, text, width);
  return [lead.trimEnd(), ...hanging(`${indentOf(first)}    `, text, width)];
}

const hanging = (lead: string, text: string, width: number): string[] =>
  wrapWords(text, width - lead.length).map((line, index) => (index === 0 ? lead : ' '.repeat(lead.length)) + line);
