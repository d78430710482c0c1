import { FlagError } from '../../base/go/pflag-error.ts';
import { type ScannedFlags, scanPflags, subcommandIndex } from '../../base/go/pflag.ts';
import { flagName, indexFlags, type NamedFlag } from './names.ts';
import type { FlagSpecs, FlagValues } from './spec.ts';

/** A parsed command line. */
interface ParsedFlags<Specs extends FlagSpecs> {
  readonly kind: 'parsed';
  /** The value of every flag: from the command line, or the default. */
  readonly values: FlagValues<Specs>;
  /** Keys of the flags on the command line. */
  readonly given: ReadonlySet<string>;
  /** The positional arguments, in order. */
  readonly args: readonly string[];
  /** The number of `args` before `--`; undefined if the command line has no `--`. */
  readonly argsBeforeDash: number | undefined;
}

/**
 * The command line has `--help` or `-h`, and the command defines no such flag. The arguments after
 * it were not parsed.
 */
export interface HelpRequested {
  readonly kind: 'help';
}

/**
 * Parses a command line with pflag's syntax.
 * @param argv the arguments after the command's name
 * @throws {FlagError} for the first invalid flag
 */
export function parseFlags<const Specs extends FlagSpecs>(
  specs: Specs,
  argv: readonly string[],
): ParsedFlags<Specs> | HelpRequested {
  const { assignments, stop, ...positional } = scanFlags(specs, argv);
  const given = new Map<string, unknown>();
  for (const { flag, text } of assignments) given.set(flag.key, flagValue(flag, text, given.get(flag.key)));
  if (stop === 'help') return { kind: 'help' };
  if (stop !== undefined) throw stop;
  return { kind: 'parsed', values: valuesOf(specs, given), given: new Set(given.keys()), ...positional };
}

/**
 * Converts the text of a flag to its value.
 * @param earlier the value so far, if the flag is repeated
 * @throws {FlagError}
 */
export function flagValue({ name, spec }: NamedFlag, text: string, earlier: unknown): unknown {
  try {
    const value = spec.parse(text);
    return earlier !== undefined && spec.join ? spec.join(earlier, value) : value;
  } catch (cause) {
    throw FlagError.argumentInvalid(name, spec.short, text, cause);
  }
}

/** Returns the index of the word that cobra treats as the subcommand name, or the number of words if there is none. */
export const firstPositional = (words: readonly string[], specs: FlagSpecs): number =>
  subcommandIndex(words, (word) => namesSwitch(word, specs));

function namesSwitch(word: string, specs: FlagSpecs): boolean {
  const flag = Object.entries(specs).find(
    ([key, { short }]) => word === `--${flagName(key)}` || word.slice(1) === short,
  );
  return flag?.[1].noValueText !== undefined;
}

/** The first step of `parseFlags`: resolves pflag's spellings to pairs of flag and text. */
export const scanFlags = (specs: FlagSpecs, argv: readonly string[]): ScannedFlags<NamedFlag> =>
  scanPflags(indexFlags(specs), argv);

/** Returns the value of every flag: the given value, or the default. */
export function valuesOf<Specs extends FlagSpecs>(specs: Specs, given: ReadonlyMap<string, unknown>): FlagValues<Specs>;
export function valuesOf(specs: FlagSpecs, given: ReadonlyMap<string, unknown>): Readonly<Record<string, unknown>> {
  const withDefaults = Object.entries(specs).map(([key, spec]) => [
    key,
    given.has(key) ? given.get(key) : spec.default,
  ]);
  return Object.fromEntries(withDefaults);
}
