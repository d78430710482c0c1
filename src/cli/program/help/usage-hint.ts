import { type Advice, type Detail, etcdctl, hint, quote } from '../../../base/index.ts';
import { CliError, commandError, withDetails } from '../../errors/errors.ts';
import { ExitCode } from '../../errors/exit-codes.ts';
import { type FlagError, flagName, scanFlags, UnknownCommandError } from '../../flags/index.ts';
import { secondsHint } from '../../flags/seconds.ts';
import type { CommandNode } from '../command-node.ts';
import type { TreeCommand } from '../program.ts';
import { conditionFlagHint, recipeFor, timeFlagHint, waitFlagHint } from './recipes.ts';
import { suggestCommands, suggestFlag } from './suggestions.ts';
import { HOW_TO_GET_V2, v2Hints } from './v2-hints.ts';

/**
 * Builds cobra's error for an unknown command or flag. Adds a suggestion, or the v3 form of a v2 command or flag.
 * @param command the last command that was selected
 */
export function withUsageHint(
  error: FlagError | UnknownCommandError,
  command: TreeCommand,
  argv: readonly string[],
): Error {
  if (error instanceof UnknownCommandError) return unknownCommand(error, command, argv);
  if (error.fault === 'argument-invalid') return usageError(error, valueHint(error, command));
  if (isValueWithDash(error, command)) return usageError(error, valueHints());
  if (command.node.name === 'grep' && error.flag === 'w') return usageError(error, [WORD_HINT]);
  if (isPatternWithDash(error, command)) return usageError(error, [PATTERN_HINT]);
  if (!error.fault.startsWith('unknown')) return error;
  const mayBeValue = isInPlaceOfValue(error, command);
  const waiting = waitFlagHint(error.flag, command.definition?.flags ?? {});
  // v2 has a --timeout too, but none of the commands that can wait.
  if (waiting.length > 0) return usageError(error, waiting);
  const hints = v2HintsFor(command, [], argv);
  // `-o` and `--output` exist in both etcdctl v2 and kubectl. If the command line has no other v2 flag, the user
  // probably knows them from kubectl.
  const isKubectlHabit = ['o', 'output'].includes(error.flag) && hints.length === 1;
  const isShortValue = mayBeValue && error.fault === 'unknown-shorthand';
  if (hints.length > 0 && !isKubectlHabit && !isShortValue) return usageError(error, withHowTo(hints));
  const typed = error.fault === 'unknown-flag' ? error.flag : nameWithOneDash(error, command.words);
  const details = [timeFlagHint, conditionFlagHint].flatMap((hint) =>
    hint(typed ?? '', command.definition?.flags ?? {}),
  );
  if (details.length > 0) return withDetails(error, details);
  if (/^rev(ision)?$/.test(typed ?? '') && 'undoRev' in command.flags)
    return usageError(error, ['did you mean --to-rev, which goes back to a revision, or --undo-rev, which undoes it?']);
  const nearest = typed && suggestFlag(typed, command.definition?.flags ?? {}, command.flags);
  if (nearest) return usageError(error, [`did you mean --${nearest}?`]);
  if (mayBeValue && formatAfterDashO(command) === undefined) return usageError(error, valueHints());
  return usageError(error, [...dashesHint(error, command), ...shorthandHint(error, command)].slice(0, 1));
}

const usageError = (cause: FlagError, details: readonly Detail[]): CliError =>
  new CliError(ExitCode.Error, cause.message, { details, showUsage: true, cause });

/** Some flags take a duration with a unit, and others a number of seconds. */
function valueHint({ flag, text }: FlagError, { flags }: TreeCommand): Detail[] {
  const spec = Object.entries(flags).find(([key]) => flagName(key) === flag)?.[1];
  if (spec?.typeName !== 'duration') return flag === 'ttl' && spec?.typeName === 'int' ? secondsHint(text) : [];
  if (/^\d+(\.\d+)?$/.test(text)) return [hint`a duration needs a unit, as in --${flag}=${text}s`];
  return [hint`the units of a duration are ms, s, m and h, as in 90s or 24h`];
}

/** The shorthands of kubectl and other tools, with the flags that they may stand for here. */
const FOREIGN_SHORTHANDS = new Map([
  ['o', ['output', 'writeOut']],
  ['n', ['namespace']],
  ['r', ['prefix']],
  ['y', ['yes']],
]);

function shorthandHint({ fault, flag }: FlagError, command: TreeCommand): Detail[] {
  const { flags } = command;
  const meant = fault === 'unknown-shorthand' ? FOREIGN_SHORTHANDS.get(flag)?.find((key) => key in flags) : undefined;
  if (meant === undefined) return [];
  if (meant !== 'writeOut') return [`did you mean --${flagName(meant)}?`];
  return [hint`-w (--write-out) sets the output format, as in -w ${formatAfterDashO(command) ?? 'json'}`];
}

/** The output format that the user has given in kubectl's way, such as `-ojson`. */
function formatAfterDashO({ flags, words }: TreeCommand): string | undefined {
  const typed = /(?:^| )-o[= ]?(\w+)/.exec(words.join(' '))?.[1];
  return flags['writeOut']?.values?.find((known) => known === typed);
}

/** No flag begins with three dashes or has a space after its dash, but a certificate and YAML do. */
const isValueWithDash = ({ fault, flag }: FlagError, { path }: TreeCommand): boolean =>
  path[1]?.name === 'put' && (fault === 'bad-syntax' || (fault === 'unknown-shorthand' && flag === ' '));

const isPatternWithDash = ({ fault }: FlagError, command: TreeCommand): boolean =>
  command.node.name === 'grep' && ['bad-syntax', 'unknown-shorthand'].includes(fault) && !formatAfterDashO(command);

const PATTERN_HINT = hint`write -- before a pattern that begins with a dash, and all flags before --`;
export const WORD_HINT = hint`-w sets the output format. To match whole words, use --word-regexp`;

/** Whether the unknown flag follows the key of a `put` that has no other value. */
function isInPlaceOfValue({ message }: FlagError, { path, flags, words }: TreeCommand): boolean {
  if (path[1]?.name !== 'put') return false;
  const at = words.findIndex((_, index) => {
    const { stop } = scanFlags(flags, words.slice(0, index + 1));
    return typeof stop === 'object' && stop.message === message;
  });
  return [words.slice(0, at), words.toSpliced(at, 1)].every((others) => scanFlags(flags, others).args.length === 1);
}

const valueHints = (): Detail[] => [
  hint`write -- before a value that begins with a dash, and all flags before --. Or give the value on stdin: ${etcdctl`put KEY`} <FILE`,
];

/** Returns a hint to use `--` if a word that was meant as an argument has been parsed as a flag. */
function dashesHint({ fault, flag }: FlagError, { definition }: TreeCommand): Detail[] {
  if (fault === 'unknown-shorthand' && /\d/.test(flag)) return [hint`write -- before an argument that begins with -`];
  const runsCommand = /command.*arg1/.test(definition?.usage ?? '');
  return runsCommand ? [hint`if the flag is for the command to run, write -- before that command`] : [];
}

function unknownCommand(cause: UnknownCommandError, command: TreeCommand, argv: readonly string[]): CliError {
  const { path } = command;
  const details = withHowTo(v2HintsFor(command, [cause.typed], argv));
  const parent = path.map(({ name }) => name).join(' ');
  const message = `unknown command ${quote(cause.typed)} for ${quote(parent)}`;
  if (details.length > 0) return commandError(message, details, cause);
  const recipe = recipeAt(path, cause.typed, argv);
  // A recipe is not wrapped, so that it can be pasted.
  if (recipe.length > 0) return commandError(message, recipe);
  if (command.words.includes('--') && command.node.children?.some(({ name }) => name === cause.typed))
    return commandError(message, [hint`put the command before --`], cause);
  const suggestions = didYouMean(suggestCommands(path, cause.typed));
  return new CliError(ExitCode.Error, `${message}${suggestions}\nRun '${parent} --help' for usage.`, { cause });
}

/** Returns the error of `help` for a word that is not a command. It has the same hints as the word without `help`. */
export function unknownTopic(topic: string, path: readonly CommandNode[], typed: string): CliError {
  const message = `unknown help topic: ${topic}`;
  const name = [...path.slice(1).map((node) => node.name), typed].join(' ');
  const details = [
    ...(path[0]?.readsVariables === true ? withHowTo(v2Hints(name, [], () => true)) : []),
    ...recipeAt(path, typed),
  ];
  if (details.length > 0) return commandError(message, details);
  const suggestions = didYouMean(suggestCommands(path, typed));
  return commandError(`${message}${suggestions}\nRun '${path[0]?.name} --help' for usage.`);
}

function recipeAt(path: readonly CommandNode[], typed: string, argv: readonly string[] = []): readonly Detail[] {
  if (path[0]?.readsVariables === true) return path.length === 1 ? recipeFor(typed, argv) : [];
  const saves = path[1]?.name === 'snapshot' && typed === 'save';
  return saves ? [hint`etcdutl works only on files. To save a running cluster: ${etcdctl`snapshot save FILE`}`] : [];
}

/** cobra's list of suggestions, to follow a message. It is empty if there are none. */
const didYouMean = (commands: readonly string[]): string =>
  commands.length === 0 ? '' : `\n\nDid you mean this?\n${commands.map((name) => `\t${name}\n`).join('')}`;

const withHowTo = (hints: readonly Advice[]): Advice[] => (hints.length === 0 ? [] : [...hints, ...HOW_TO_GET_V2]);

/** @param unknown the word after the command's path, if it is not a subcommand */
function v2HintsFor({ path, flags }: TreeCommand, unknown: readonly string[], argv: readonly string[]): Advice[] {
  if (path[0]?.readsVariables !== true) return [];
  const known = Object.entries(flags).flatMap(([key, { short }]) => [`--${flagName(key)}`, `-${short}`]);
  const name = [...path.slice(1).map((node) => node.name), ...unknown].join(' ');
  return v2Hints(name, argv, (flag) => known.includes(flag));
}

/**
 * Returns the name in a long flag that was typed with one dash, such as `-prefix`. pflag reads such a word as several
 * one-letter flags.
 */
function nameWithOneDash({ flag }: FlagError, words: readonly string[]): string | undefined {
  const names = words.map((word) => /^-([a-z][a-z-]{2,})(?:=|$)/.exec(word)?.[1]);
  return names.find((name) => name?.includes(flag));
}
