import { hexEscape, printable, rawTextBytes, shellQuote } from '../base/index.ts';

/** Quotes an argument of a suggested command. Bytes that are unsafe on a terminal are written as `$'\x1b'`. */
export function shellWord(word: string): string {
  const bytes = rawTextBytes(word);
  return printable(bytes) === word ? shellQuote(word) : `$'${hexEscape(bytes)}'`;
}
