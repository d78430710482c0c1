import { unquote } from '../../base/go/unquote.ts';
import { closingQuote } from '../../base/text/closing-quote.ts';
import { messageOf, rawText } from '../../base/index.ts';
import { invalidInput } from '../errors/errors.ts';

interface Word {
  /** The text without its quotes. It is empty for an unclosed quote, which is no word. */
  readonly text: string;
  readonly quote: string | undefined;
  readonly isUnclosed: boolean;
}

/** Returns the index of the quote that ends a word in these quotes, or -1. */
export const endOfQuoted = (line: string, quote: string, from: number): number =>
  quote === '"' ? closingQuote(line, from) : line.indexOf(quote, from);

function* wordsOf(line: string): Generator<Word, undefined> {
  // These five characters are \s in Go's regular expressions.
  const start = /["']|[^\t\n\f\r ]+/g;
  for (let match = start.exec(line); match !== null; match = start.exec(line)) {
    const [text] = match;
    if (text !== '"' && text !== "'") {
      yield { text, quote: undefined, isUnclosed: false };
      continue;
    }
    const from = start.lastIndex;
    const end = endOfQuoted(line, text, from);
    if (end >= 0) start.lastIndex = end + 1;
    yield { text: end < 0 ? '' : line.slice(from, end), quote: text, isUnclosed: end < 0 };
  }
}

/**
 * Splits a line into words like a shell, for txn and interactive watch. Words can be double-quoted
 * with Go's escapes, single-quoted without escapes, or unquoted. An unterminated quote is dropped.
 * Bytes that are not valid UTF-8 are encoded as in rawText.
 * @throws {CliError} if a double-quoted word has invalid escapes
 */
export function splitShellArgs(line: string): string[] {
  return [...wordsOf(line)]
    .filter(({ isUnclosed }) => !isUnclosed)
    .map(({ text, quote }) => (quote === '"' ? withoutEscapes(text) : text));
}

/** Returns the quote character of an unclosed quoted word in the line, or undefined if there is no such word. */
export function openQuote(line: string): string | undefined {
  for (const { quote, isUnclosed } of wordsOf(line)) if (isUnclosed) return quote;
  return undefined;
}

/** Rewrites the line feeds in a quoted word as escapes. As in a shell, a line feed after a backslash is dropped. */
const escapeLines = (quoted: string): string =>
  quoted.replaceAll(/\\\\|\\?\n/g, (found) => (found === '\n' ? '\\n' : found === '\\\n' ? '' : found));

function withoutEscapes(quoted: string): string {
  try {
    return rawText(unquote(`"${escapeLines(quoted)}"`));
  } catch (error) {
    throw invalidInput(messageOf(error));
  }
}
