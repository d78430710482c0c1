import { printable } from './printable.ts';
import { rawText, rawTextBytes } from './raw-text.ts';

/** Quotes a word for a POSIX shell, unless it means itself there. For a command that a user pastes, see `shellWord`. */
export const shellQuote = (word: string): string =>
  /^[\w./:,@%+=-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** Quotes one word of a printed command. Bytes that are unsafe on a terminal are written as `$'\x1b'`. */
export function shellWord(word: string | Uint8Array): string {
  const [text, bytes] = typeof word === 'string' ? [word, rawTextBytes(word)] : [rawText(word), word];
  // zsh replaces =name with the path of a program.
  if (printable(bytes) === text) return /^=[\w./:,@%+=-]+$/.test(text) ? `'${text}'` : shellQuote(text);
  const escaped = Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[\w./:=-]/.test(character) ? character : `\\x${byte.toString(16).padStart(2, '0')}`;
  });
  return `$'${escaped.join('')}'`;
}
