/**
 * Refuses the words that Go's tools drop in silence: a surplus argument, and a flag with a typographic dash. A script may
 * rely on that leniency, but only in a line that Go accepts. The numbers come from the usage line, so that no command is left out.
 */
import { hint, type Message } from '../../base/index.ts';
import { counted } from '../../base/text/plural.ts';
import { badArgs } from '../errors/errors.ts';
import type { FlagSpecs } from '../flags/index.ts';
import { dashText, flagKeyOf, mistypedFlag } from '../flags/typographic-dash.ts';
import type { Arguments } from './command.ts';
import { isGoCommandLine } from './go-commands.ts';
import type { CommandLine, Invocation } from './invocation.ts';
import { strayEndpoints } from './target/unchecked-endpoints.ts';

type Words = Pick<Arguments, 'args' | 'argsBeforeDash'>;

/** The parts of a usage line that are no arguments: `[--]`, a flag with its value, and a remark. */
const NO_ARGUMENT = /\[--\]|--[\w-]+[ =][<{].*?[>}]|\(.*\)/g;

const argumentNames = (usage: string): readonly string[] =>
  usage.replace(NO_ARGUMENT, '').match(/\[.*?\]|<.*?>/g) ?? [];

export function argumentCount(usage: string): { readonly least: number; readonly most: number } {
  const names = argumentNames(usage);
  return {
    least: names.filter((name) => name.startsWith('<')).length,
    most: /\.\.\.|\[(command|arguments)\]/.test(usage) ? Infinity : names.length,
  };
}

/** Returns the words without the value that a command stores. With a surplus, it is not certain which word is that value. */
function withoutValue(usage: string, { args, argsBeforeDash }: Words): readonly string[] {
  const names = argumentNames(usage);
  const isValue = (at: number): boolean => args.length <= names.length && /value|proposal/.test(names[at] ?? '');
  return args.slice(0, argsBeforeDash).filter((_, at) => !isValue(at));
}

interface Leniency {
  /** Whether this is a script's line for Go. */
  readonly isLenient: boolean;
  readonly isGoFlag: (key: string) => boolean;
}

/**
 * A script's line for Go may store any value, and may have a mistyped flag of Go's. Any other mistyped flag shows that the
 * line was not written for Go.
 * @throws {CliError} exit code 128
 */
export function refuseDashes(usage: string, words: Words, specs: FlagSpecs, { isLenient, isGoFlag }: Leniency): void {
  for (const word of isLenient ? withoutValue(usage, words) : words.args.slice(0, words.argsBeforeDash)) {
    const flag = mistypedFlag(word);
    // A sentence may begin with a dash and the name of a flag.
    const key = flag && /^(\s*$|=)/.test(word.slice(flag.typed.length)) ? flagKeyOf(flag, specs) : undefined;
    if (flag && key !== undefined && !(isLenient && isGoFlag(key)))
      throw badArgs('a flag is mistyped: nothing was done', [
        dashText(flag),
        hint`write -- before an argument that is meant as it is`,
      ]);
  }
}

/** Returns the arguments that the command would drop. In a usage line with `[--]`, the words after `--` are a program. */
export function surplusOf(usage: string, { args, argsBeforeDash }: Words): readonly string[] {
  const [own = '', program] = usage.split(/(?<=\] )\[--\] \[exec/);
  return args.slice(argumentCount(own).most, program === undefined ? undefined : argsBeforeDash);
}

const SEVERAL_KEYS = hint`a second argument is the end of a range. For several keys, use --prefix, or one command for each key`;
const QUOTES = hint`a value with spaces needs quotes, as in "two words"`;
const HINTS: Readonly<Record<string, Message>> = { get: SEVERAL_KEYS, watch: SEVERAL_KEYS, put: QUOTES, set: QUOTES };

/**
 * The error does not repeat the words, because they may be parts of a password or of a secret value.
 * @param argv the whole command line
 * @throws {CliError} exit code 128
 */
export function refuseSurplus(name: string, usage: string, surplus: readonly string[], argv: readonly string[]): void {
  // An unset variable leaves an empty word, and `--cluster true` means what it says.
  const isHarmless = (word: string): boolean =>
    word === '' ||
    (word === 'true' && argv.every((each, at) => each !== word || /^--[\w-]+$/.test(argv[at - 1] ?? '')));
  const count = surplus.filter((word) => !isHarmless(word)).length;
  if (count === 0) return;
  throw badArgs(`${name} has ${counted(count, 'argument')} too many: nothing was done`, [
    `usage: ${name} ${usage}`.trim(),
    ...(HINTS[name] ? [HINTS[name]] : []),
  ]);
}

export function checkDashes(line: CommandLine): void {
  const { tool, selected, command, isLenient } = line;
  const isGoFlag = (key: string): boolean => isGoCommandLine(tool.name, selected.fullName, [key]);
  refuseDashes(command.usage, line, selected.flags, { isLenient, isGoFlag });
}

export function checkSurplus(invocation: Invocation): void {
  const { argv, selected, command, takesFurtherWords } = invocation;
  if (takesFurtherWords) return;
  // A health check deals with an endpoint after a space when its target is resolved.
  const stray = command.purpose === 'health' ? strayEndpoints(invocation) : [];
  const surplus = surplusOf(command.usage, invocation).filter((word) => !stray.some((url) => word.includes(url)));
  refuseSurplus(selected.fullName, command.usage, surplus, argv);
}
