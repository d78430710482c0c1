/** Wraps sentences and suggested commands to the width of a terminal, so that both can still be copied. */
import type { Span } from '../../base/advice/render.ts';
import { wordsOf } from '../io/wrap-hints.ts';
import { displayWidth } from './table/width.ts';

/** A word of a shell command. Quotes may contain spaces. */
const SHELL_WORD = /(?:\$'(?:[^'\\]|\\.)*'|'[^']*'|"(?:[^"\\]|\\.)*"|\\.|\S)+/g;

/** Breaks a text at spaces only. A word that is too long, such as a URL or a flag, stays whole. */
export const wrapWords = (text: string, width: number): string[] => fill(text.split(' '), width);

/**
 * Like `wrapWords`, but a command stays whole. A command at the end of the text that does not fit is put on
 * separate lines that are continued with backslashes.
 */
export function wrapAdvice(spans: readonly Span[], width: number): string[] {
  const whole = spans.map(({ text }) => text).join('');
  if (displayWidth(whole) <= width) return [whole];
  const last = spans.at(-1);
  if (last?.command?.form !== 'bare') return fill(wordsOf(spans), width);
  return [...fill(wordsOf(spans.slice(0, -1)), width), ...wrapCommand(last.text, width)];
}

/** Breaks a shell command between its words, and continues each line with a backslash. */
export function wrapCommand(command: string, width: number): string[] {
  const lines = fill(command.match(SHELL_WORD) ?? [], width - 4);
  return lines.map((line, index) => `${index > 0 ? '  ' : ''}${line}${index < lines.length - 1 ? ' \\' : ''}`);
}

/** Fills lines with words, each of which stays whole. */
export function fill(words: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last !== undefined && displayWidth(`${last} ${word}`) <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
