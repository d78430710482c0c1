import { RE2JS, RE2JSSyntaxException } from 're2js';
import { latin1, rawTextBytes, TextError } from '../../base/index.ts';

export interface PatternOptions {
  readonly isFixed: boolean;
  readonly ignoresCase: boolean;
  readonly isWord: boolean;
}

/** RE2 matches in time that is linear in the length of a line, whatever the pattern is. */
export interface Pattern {
  readonly text: RE2JS;
  /** The same pattern for bytes that were read as Latin-1, so that one character stands for one byte. */
  readonly bytes: RE2JS;
}

/**
 * Compiles a pattern in the syntax of RE2. As in grep, each line of the pattern is an alternative.
 * @param pattern as made by `rawText`
 * @throws {TextError} if the pattern is invalid. The message does not repeat the pattern, which may be a password.
 */
export function compilePattern(pattern: string, options: PatternOptions): Pattern {
  try {
    const bytes = latin1(rawTextBytes(pattern));
    return { text: compile(pattern, options), bytes: compile(bytes, options) };
  } catch (error) {
    throw error instanceof RE2JSSyntaxException ? new TextError(error.getDescription()) : error;
  }
}

function compile(pattern: string, { isFixed, ignoresCase, isWord }: PatternOptions): RE2JS {
  const alternatives = pattern.split('\n').map((line) => (isFixed ? RE2JS.quote(line) : line));
  // The parentheses around an alternative would make `a)(b` valid, so each alternative is checked alone.
  for (const alternative of alternatives) RE2JS.compile(alternative);
  const any = alternatives.map((alternative) => `(?:${alternative})`).join('|');
  // `\b` would not do: as in grep, a word may begin or end with a sign.
  const expression = isWord ? `(?:^|\\W)(?:${any})(?:\\W|$)` : any;
  return RE2JS.compile(expression, RE2JS.DOTALL | (ignoresCase ? RE2JS.CASE_INSENSITIVE : 0));
}
