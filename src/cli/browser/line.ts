import { Chalk } from 'chalk';
import { quote, unprintable } from '../../base/index.ts';
import { displayWidth } from '../printers/table/width.ts';

export type Style = 'bold' | 'dim' | 'inverse' | 'red' | 'green' | 'yellow' | 'cyan' | 'magenta';

export interface Span {
  readonly text: string;
  readonly style?: Style | undefined;
}

/** One line of the screen. Its text may contain control characters, because `paint` escapes them. */
export type Line = readonly Span[];

export const span = (text: string, style?: Style): Span => ({ text, style });

const CONTROL = new RegExp(`${unprintable.source}|\\n`, 'gu');

const escapeControls = (text: string): string => text.replaceAll(CONTROL, (character) => quote(character).slice(1, -1));

const graphemes = new Intl.Segmenter();

/** A flag or a joined emoji is one character of several code points. ASCII has none, and segmenting it would be slow. */
function* charactersOf(text: string): Generator<string> {
  if (!/[^ -~]/.test(text)) yield* text;
  else for (const { segment } of graphemes.segment(text)) yield segment;
}

/** Splits a line into rows of at most `width` columns, with control characters escaped. */
export function* wrapLine(line: Line, width: number): Generator<Line> {
  let row: Span[] = [];
  let used = 0;
  for (const { text, style } of line) {
    let part = '';
    for (const character of charactersOf(escapeControls(text))) {
      const columns = displayWidth(character);
      if (used + columns > width && used > 0) {
        yield [...row, span(part, style)];
        [row, part, used] = [[], '', 0];
      }
      part += character;
      used += columns;
    }
    row.push(span(part, style));
  }
  yield row;
}

/** Cuts a line to `width` columns, with an ellipsis if it was longer. */
function clip(line: Line, width: number): Line {
  const [first = [], second] = wrapLine(line, width);
  if (second === undefined) return first;
  const [shorter = []] = wrapLine(first, width - 1);
  return [...shorter, span('…')];
}

/** Makes a line exactly `width` columns wide. */
export function fit(line: Line, width: number): Line {
  const clipped = clip(line, width);
  const used = displayWidth(clipped.map(({ text }) => text).join(''));
  return [...clipped, span(' '.repeat(Math.max(0, width - used)))];
}

const chalk = new Chalk({ level: 1 });

/** Returns the text for the terminal. All output of the browser passes through here. */
export const paint = (line: Line, width: number, hasColor: boolean): string =>
  clip(line, width)
    .map(({ text, style }) => (hasColor && style !== undefined ? chalk[style](text) : text))
    .join('');
