import { FlagError } from './errors.ts';
import { type FlagIndex, flagName, indexFlags, type NamedFlag } from './names.ts';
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
 * Parses a command line with pflag's syntax: `--flag value`, `--flag=value`, `-f value`, `-fvalue`,
 * `-f=value`, and grouped shorthands (`-iw json`). A bool accepts a value only after `=`. `--` ends
 * the flags, and `-` is a positional argument.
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

/**
 * Returns the index of the word that cobra treats as the subcommand name, or the number of words if there is none. A
 * flag without `=` consumes the next word, unless the flag is known to take no value. An unknown flag can therefore
 * consume the subcommand name.
 */
export function firstPositional(words: readonly string[], specs: FlagSpecs): number {
  for (let at = 0; at < words.length && words[at] !== '--'; at++) {
    const word = words[at] ?? '';
    if (word !== '' && !word.startsWith('-')) return at;
    if (takesNextWord(word, specs)) at++;
  }
  return words.length;
}

function takesNextWord(word: string, specs: FlagSpecs): boolean {
  // Like cobra, assume that only a long flag or a single one-letter flag such as `-w` can take the next word as its
  // value. Combined letters such as `-iw` never do.
  if (word.includes('=') || !/^(--|-[\0-\x7f]$)/.test(word)) return false;
  const flag = Object.entries(specs).find(
    ([key, { short }]) => word === `--${flagName(key)}` || word.slice(1) === short,
  );
  return flag?.[1].noValueText === undefined;
}

interface Assignment {
  readonly flag: NamedFlag;
  readonly text: string;
}

/** A command line whose flags are separated from its arguments, but not yet converted. */
interface ScannedFlags extends Pick<ParsedFlags<FlagSpecs>, 'args' | 'argsBeforeDash'> {
  readonly assignments: readonly Assignment[];
  /**
   * The error or help flag that ended the scan early. The error is returned instead of thrown, because an invalid value
   * of an earlier flag must be reported first, as pflag does.
   */
  readonly stop: FlagError | 'help' | undefined;
}

/** The first step of `parseFlags`: resolves pflag's spellings to pairs of flag and text. */
export const scanFlags = (specs: FlagSpecs, argv: readonly string[]): ScannedFlags =>
  new Scanner(indexFlags(specs), argv).scan();

class Scanner {
  readonly #flags: FlagIndex;
  readonly #rest: string[];
  readonly #assignments: Assignment[] = [];
  readonly #args: string[] = [];
  #argsBeforeDash: number | undefined;

  constructor(flags: FlagIndex, argv: readonly string[]) {
    this.#flags = flags;
    this.#rest = [...argv];
  }

  scan(): ScannedFlags {
    let stop: ScannedFlags['stop'];
    try {
      if (this.#run()) stop = 'help';
    } catch (error) {
      if (!(error instanceof FlagError)) throw error;
      stop = error;
    }
    return { assignments: this.#assignments, args: this.#args, argsBeforeDash: this.#argsBeforeDash, stop };
  }

  /** Returns whether help was requested. */
  #run(): boolean {
    for (let word = this.#rest.shift(); word !== undefined; word = this.#rest.shift()) {
      if (word === '--') {
        this.#argsBeforeDash = this.#args.length;
        for (const arg of this.#rest) this.#args.push(arg);
        return false;
      }
      if (!word.startsWith('-') || word === '-') {
        this.#args.push(word);
        continue;
      }
      const isHelp = word.startsWith('--') ? this.#readLong(word) : this.#readGroup(word.slice(1));
      if (isHelp) return true;
    }
    return false;
  }

  #readLong(word: string): boolean {
    const [, name = '', text] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === '' || name.startsWith('-')) throw FlagError.badSyntax(word);
    const flag = this.#flags.byName.get(name);
    if (flag === undefined) {
      if (name === 'help') return true;
      throw FlagError.unknown(name);
    }
    const value = text ?? flag.spec.noValueText ?? this.#rest.shift();
    if (value === undefined) throw FlagError.argumentMissing(name);
    this.#set(flag, value);
    return false;
  }

  /**
   * Parses combined one-letter flags such as `-iw`. A flag that takes a value uses the remaining letters as that value.
   */
  #readGroup(letters: string): boolean {
    for (let group = letters; group !== ''; ) {
      // Like pflag, ignore the `-test.*` flags that `go test` passes to test binaries.
      if (group.startsWith('test.')) return false;
      const flag = this.#flags.byShort.get(group.slice(0, 1));
      if (flag === undefined) {
        if (group.startsWith('h')) return true;
        throw FlagError.unknownShorthand(group);
      }
      group = this.#readShort(flag, group);
    }
    return false;
  }

  /** Reads the first one-letter flag of a group such as `-iw`, and returns the letters that remain to be read. */
  #readShort(flag: NamedFlag, group: string): string {
    const { noValueText } = flag.spec;
    // Handles `-f=value`. For a bare `-f=`, pflag treats `=` as the value or as the next one-letter flag.
    if (group.length > 2 && group[1] === '=') {
      this.#set(flag, group.slice(2));
      return '';
    }
    if (noValueText !== undefined) {
      this.#set(flag, noValueText);
      return group.slice(1);
    }
    const value = group.length > 1 ? group.slice(1) : this.#rest.shift();
    if (value === undefined) throw FlagError.shorthandArgumentMissing(group);
    this.#set(flag, value);
    return '';
  }

  #set(flag: NamedFlag, text: string): void {
    this.#assignments.push({ flag, text });
  }
}

/** Returns the value of every flag: the given value, or the default. */
export function valuesOf<Specs extends FlagSpecs>(specs: Specs, given: ReadonlyMap<string, unknown>): FlagValues<Specs>;
export function valuesOf(specs: FlagSpecs, given: ReadonlyMap<string, unknown>): Readonly<Record<string, unknown>> {
  const withDefaults = Object.entries(specs).map(([key, spec]) => [
    key,
    given.has(key) ? given.get(key) : spec.default,
  ]);
  return Object.fromEntries(withDefaults);
}
