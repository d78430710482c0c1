import { printable } from '../text/printable.ts';
import { rawText, rawTextBytes } from '../text/raw-text.ts';

/** Quotes a word for a POSIX shell if it has special characters. For a command that a user pastes, see `shellWord`. */
export const shellQuote = (word: string): string =>
  /^[\w./:,@%+=-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** Quotes one word of a printed command. Bytes that are unsafe on a terminal are written as `$'\x1b'`. */
export function shellWord(word: string | Uint8Array): string {
  const [text, bytes] = typeof word === 'string' ? [word, rawTextBytes(word)] : [rawText(word), word];
  if (isPowerShell()) return unchangedByPowerShell(text);
  // zsh replaces =name with the path of a program.
  if (printable(bytes) === text) return /^=[\w./:,@%+=-]+$/.test(text) ? `'${text}'` : shellQuote(text);
  const escaped = Array.from(bytes, (byte) => {
    const character = String.fromCharCode(byte);
    return /[\w./:=-]/.test(character) ? character : `\\x${byte.toString(16).padStart(2, '0')}`;
  });
  return `$'${escaped.join('')}'`;
}

/** A flag with its value as one word, for a message that tells the user to start a program with this flag. */
export const flagWord = (flag: string, value: string): string => shellWord(`--${flag}=${value}`);

/** Whether printed commands are for PowerShell: on Windows, except in shells such as Git Bash, which set SHELL. */
export const isPowerShell = (): boolean => process.platform === 'win32' && !process.env['SHELL'];

/** Quotes a string for PowerShell, which also treats typographic quotation marks as quotes. */
export const powerShellQuote = (text: string): string => `'${text.replaceAll(/['\u2018-\u201b]/g, '$&$&')}'`;

/**
 * Before 7.3, PowerShell drops an empty word and the quotation marks within a word, and a final backslash joins a word
 * with spaces to the next word. Such a word is printed as an expression, with which those releases pass the empty word
 * on, and otherwise run no command.
 */
function unchangedByPowerShell(text: string): string {
  if (!/^$|"/.test(text) && !(text.endsWith('\\') && /\s/.test(text))) return windowsWord(text);
  const inOldRelease = text === '' ? `'""'` : "throw 'this needs PowerShell 7.3'";
  return `$(if ($PSNativeCommandArgumentPassing -in 'Standard','Windows') {${windowsWord(text)}} else {${inOldRelease}})`;
}

/** Quotes a word for PowerShell. Where possible, cmd.exe reads the result in the same way. */
function windowsWord(text: string): string {
  // PowerShell splits an unquoted word such as `-a.b` into two arguments.
  if (/^[\w./:\\+=-]+$/.test(text) && !/^-[^-].*[.:]/.test(text)) return text;
  if (printable(rawTextBytes(text)) !== text) {
    return `"${text.replaceAll(/[^\w./:=-]/g, (unit) => `$([char]${unit.charCodeAt(0)})`)}"`;
  }
  return /["$`%!\u201c-\u201e]|\\$/.test(text) ? powerShellQuote(text) : `"${text}"`;
}
