/**
 * The grammar of Go's `flag` package, which the server and etcdctl's v2 commands use, with its error messages. A flag is
 * `--flag=value` or `--flag value`, and a boolean flag takes a value only after `=`. Unlike in pflag, one dash and two
 * dashes mean the same, and one-letter flags cannot be combined.
 */
import { quote } from './quote.ts';

/** The command line is invalid. The program prints the message and its usage. */
export class UsageError extends Error {}

/** The part of a flag's definition that the grammar depends on. */
export interface GoFlag {
  readonly isBoolean: boolean;
}

/** A flag on a command line. */
export interface GivenFlag<Flag extends GoFlag> {
  /** The name as it was typed, without dashes. */
  readonly name: string;
  readonly flag: Flag;
  readonly text: string;
}

/** `-` is an argument, and `--` ends the flags. */
export const isFlagWord = (word: string | undefined): word is string => word !== undefined && /^-(?!-?$)/.test(word);

/** Splits a word into the name of a flag and the text after `=`, if there is any. */
export function splitFlag(word: string): { name: string; text: string | undefined } {
  const [, name = '', text] = /^--?([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  return { name, text };
}

/** @throws UsageError if the word has no name, or more than two dashes */
export function checkFlagSyntax(word: string): void {
  const { name } = splitFlag(word);
  if (name === '' || name.startsWith('-')) throw new UsageError(`bad flag syntax: ${word}`);
}

/**
 * Removes the first flag and its value from `words`.
 * @throws UsageError if the flag is unknown or lacks its value
 */
export function shiftFlag<Flag extends GoFlag>(
  words: string[],
  find: (name: string) => Flag | undefined,
): GivenFlag<Flag> {
  const { name, text } = splitFlag(words.shift() ?? '');
  const flag = find(name);
  if (flag === undefined) throw new UsageError(`flag provided but not defined: -${name}`);
  if (text !== undefined) return { name, flag, text };
  if (flag.isBoolean) return { name, flag, text: 'true' };
  const next = words.shift();
  if (next === undefined) throw new UsageError(`flag needs an argument: -${name}`);
  return { name, flag, text: next };
}

export function invalidValue(
  { name, flag, text }: GivenFlag<GoFlag>,
  reason: string,
  options?: ErrorOptions,
): UsageError {
  const what = flag.isBoolean ? `boolean value ${quote(text)} for` : `value ${quote(text)} for flag`;
  return new UsageError(`invalid ${what} -${name}: ${reason}`, options);
}
