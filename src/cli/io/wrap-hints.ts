/** Breaks hints and causes between their words. A terminal would break them anywhere, even inside an ID to copy. */
import type { Span } from '../../base/advice/render.ts';

/** Text in quotes or backticks is one word, and so is a path that has a space between two of its slashes. */
const WORD = /(?:`[^`]*`|"[^"]*"|(?<!\w)'[^']*'|\/[^ /]*(?: [^ /,;:]+){1,3}(?=\/)|[^ ])+/g;

/** A command is one word, together with the punctuation around it. */
export function wordsOf(spans: readonly Span[]): string[] {
  const words: string[] = [];
  let isOpen = false;
  for (const { text, command } of spans.filter((span) => span.text !== '')) {
    const own: string[] = command ? [text] : (text.match(WORD) ?? []);
    if (isOpen && !text.startsWith(' ')) words.push(`${words.pop()}${own.shift()}`);
    words.push(...own);
    isOpen = !text.endsWith(' ');
  }
  return words;
}

function linesOf(spans: readonly Span[]): Span[][] {
  const lines: Span[][] = [[]];
  for (const span of spans) {
    const [first = '', ...later] = span.text.split('\n');
    lines.at(-1)?.push({ ...span, text: first });
    lines.push(...later.map((text) => [{ ...span, text }]));
  }
  return lines;
}

/** Continuation lines are indented further. A word or a command that is wider than the terminal stays whole. */
function wrapLine(spans: readonly Span[], columns: number): string[] {
  const line = spans.map(({ text }) => text).join('');
  const indent = /^ *(?=(?:hint|cause): )/.exec(line)?.[0];
  if (indent === undefined || line.length <= columns) return [line];
  const [label, first, ...words] = wordsOf(spans);
  const lines = [`${indent}${label} ${first}`];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (longer.length <= columns) lines[lines.length - 1] = longer;
    else lines.push(`${indent}  ${word}`);
  }
  return lines;
}

export const wrapHints = (spans: readonly Span[], columns: number): string =>
  linesOf(spans)
    .flatMap((line) => wrapLine(line, columns))
    .join('\n');
