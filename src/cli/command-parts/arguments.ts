import { type Detail, hint, type Message, messageOf, parseInt64, parseUint64 } from '../../base/index.ts';
import { bool } from '../flags/index.ts';
import type { Arguments } from '../program/command.ts';
import { badArgs } from '../errors/errors.ts';

/**
 * Returns the positional arguments of a command that takes exactly `count`.
 * @throws {CliError} exit code 128 with `message` if there are more or fewer
 */
export function exactly(count: number, { args }: Arguments, message: string): readonly string[] {
  if (args.length !== count) throw badArgs(message);
  return args;
}

/** Returns the positional argument of a command that takes exactly one. */
export function only(parsed: Arguments, message: string): string {
  return exactly(1, parsed, message)[0] ?? '';
}

/** JSON, YAML and `fields` print IDs in decimal. Such an ID has too many digits to be read as hexadecimal. */
export const decimalIdHint = (text: string): Detail[] =>
  /^\d{16,19}$/.test(text) && BigInt(text) < 2n ** 63n
    ? [hint`if that ID is decimal, as in the JSON output, write it as ${BigInt(text).toString(16)}`]
    : [];

/**
 * Parses a lease ID: signed hexadecimal without 0x.
 * @param hintForKey is for a text that is no number at all, and so may be a key
 */
export function leaseIdArgument(text: string, hintForKey?: () => Message): bigint {
  try {
    return parseInt64(text, 16);
  } catch (error) {
    const hints = hintForKey === undefined || /^(0x)?[\da-f]*$/i.test(text) ? decimalIdHint(text) : [hintForKey()];
    throw badArgs(`bad lease ID arg (${messageOf(error)}), expecting ID in Hex`, hints);
  }
}

/** Parses a member ID: hexadecimal without 0x. */
export function memberIdArgument(text: string): bigint {
  try {
    return parseUint64(text, 16);
  } catch (error) {
    throw badArgs(`bad member ID arg (${messageOf(error)}), expecting ID in Hex`);
  }
}

/**
 * Lets commands whose argument is always a prefix accept `--prefix`, which users type out of habit from `get` and
 * `del`.
 */
export const prefixFlag = { prefix: bool(true, 'has no effect, because the argument is always a prefix') } as const;

/**
 * Returns the argument of a command that has `prefixFlag`; empty for all keys.
 * @throws {CliError} exit code 128
 */
export function prefixArgument(
  name: string,
  { prefix }: { readonly prefix?: unknown },
  args: readonly string[],
): string {
  if (args.length > 1) throw badArgs(`${name} takes at most one argument, a prefix`);
  if (prefix === false) throw badArgs(`invalid --prefix=false: the argument of ${name} is always a prefix`);
  return args[0] ?? '';
}
