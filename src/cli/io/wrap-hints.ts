/** Breaks hints and causes between their words. */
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

/**
 * Breaks only the first line, because later lines have a layout of their own. Continuation lines are indented further.
 * A word or a command that is wider than the terminal stays whole.
 */
export function wrapHint(indent: string, spans: readonly Span[], columns: number): string {
  const text = indent + spans.map((span) => span.text).join('');
  const [firstLine = '', ...laterLines] = text.split('\n');
  if (firstLine.length <= columns) return text;
  const [label, first, ...words] = wordsOf(untilLineBreak(spans));
  const lines = [`${indent}${label} ${first}`];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (longer.length <= columns) lines[lines.length - 1] = longer;
    else lines.push(`${indent}  ${word}`);
  }
  return [...lines, ...laterLines].join('\n');
}

function untilLineBreak(spans: readonly Span[]): readonly Span[] {
  const last = spans.findIndex(({ text }) => text.includes('\n'));
  return last < 0 ? spans : spans.slice(0, last + 1).map((span) => ({ ...span, text: span.text.replace(/\n.*/s, '') }));
}
