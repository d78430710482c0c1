/** Ends a v3 command line that has failed. Its error gets the hints that depend on the command and on the typed words. */
import { pipeline } from '../../base/advice/printed-chain.ts';
import { withCauses } from '../../base/bugs.ts';
import { advice, detailsOf, etcdctl, hint } from '../../base/index.ts';
import { SnapshotError } from '../../offline/snapshot/errors.ts';
import { accessFlags, globalFlags, printedConnection, UNSUPPORTED_FORMAT, variableName } from '../connection/index.ts';
import { CliError, withDetails } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { FlagError, flagName, UnknownCommandError, valuesOf } from '../flags/index.ts';
import { dashTexts } from '../flags/typographic-dash.ts';
import { showsRemarks } from '../io/audience.ts';
import { exampleWithoutTarget } from '../io/adviser.ts';
import { withAdviser } from '../io/run.ts';
import { formats, METRICS_FORMAT } from '../printers/printer.ts';
import { flagsInGo } from './go-commands.ts';
import { askedFormat, type CommandLine, type Start } from './invocation.ts';
import { argumentCount } from './mistakes.ts';
import type { TreeCommand } from './program.ts';
import { reportError } from './report-error.ts';
import { withUsageHint, WORD_HINT } from './help/usage-hint.ts';

/**
 * @param hasOptions whether the command has accepted its arguments
 * @returns the exit code
 */
export async function failCommand(given: CommandLine, error: unknown, hasOptions: boolean): Promise<number> {
  const line = hasOptions ? given : withTypedTarget(withoutTarget(given));
  line.metrics?.end(ExitCode.Error, error);
  const explained = showsRemarks(line) ? await withExample(line, error, hasOptions) : error;
  return report(line, line.selected, withWordHint(line, withMetricsHint(line, explained)));
}

/** Adds the command's first example to the error for a missing argument. */
async function withExample(line: CommandLine, error: unknown, hasOptions: boolean): Promise<unknown> {
  const { adviser, command, selected, args } = line;
  if (!(error instanceof CliError) || (hasOptions && error.details.length > 0)) return error;
  if (error.exitCode !== ExitCode.BadArgs && !error.showUsage) return error;
  const given = args.length;
  const isMissing = given < argumentCount(command.usage).least || (given === 0 && error.message.includes('argument'));
  if (!isMissing) return error;
  const { pageOf } = await import('./help/pages/index.ts');
  const example = pageOf(selected.path).examples[0]?.[1];
  if (example === undefined) return error;
  const shown = adviser.printing.lacksTarget && !command.offline ? exampleWithoutTarget(example) : example;
  const details = [...error.details, advice`for example: ${shown}`];
  return new CliError(error.exitCode, error.message, { details, showUsage: error.showUsage, cause: error });
}

/** Go's commands treat `-w prometheus` like any other unknown format, and ours give a hint. */
function withMetricsHint(line: CommandLine, error: unknown): unknown {
  const isOwn = flagsInGo(`${line.tool.name} ${line.selected.fullName}`) === undefined;
  const isRefused = error instanceof CliError && error.message === UNSUPPORTED_FORMAT;
  if (!isOwn || !isRefused || askedFormat(line) !== METRICS_FORMAT) return error;
  return withDetails(error, [hint`only doctor and snapshot verify have -w prometheus`]);
}

/** `grep -w WORD` takes the word as the format. It then fails for that format, or for the lack of a pattern. */
function withWordHint({ selected, typed }: CommandLine, error: unknown): unknown {
  const isFormat = !typed.has('writeOut') || formats.some((format) => format === typed.get('writeOut'));
  return selected.node.name !== 'grep' || isFormat ? error : withDetails(error, [...detailsOf(error), WORD_HINT]);
}

/** @param selected the last command that was selected */
export const failLine = (start: Start, selected: TreeCommand, error: unknown): Promise<number> =>
  report(withoutTarget(start), selected, error);

/** The flags of v2 count too, because the line may have been meant for v2. */
const CONNECTION_FLAGS = [...accessFlags, 'context', 'onlyEndpoints', 'local', 'localMember', 'peers', 'endpoint'];

/** If a line names no cluster, a plain command reaches the same cluster. Otherwise a hint has a placeholder for the connection. */
function withoutTarget<Step extends Start>(step: Step): Step {
  const { argv, io, tool } = step;
  const names = argv.map((word) => word.replace(/=.*/s, ''));
  const isSet = (flag: string): boolean => names.includes(`--${flagName(flag)}`) || Boolean(io.env[variableName(flag)]);
  if (tool.readsVariables !== true || !(CONNECTION_FLAGS.some(isSet) || names.includes('-C'))) return step;
  const lacksTarget = isSet('context') ? 'context' : 'flags';
  return withAdviser(step, step.adviser.with({ lacksTarget }));
}

/** A command for files resolves no cluster, so a hint that needs the cluster repeats the typed flags. */
function withTypedTarget(line: CommandLine): CommandLine {
  const { io, command, typed, adviser } = line;
  const isTyped = CONNECTION_FLAGS.some((flag) => typed.has(flag));
  if (!command.offline || !isTyped || (adviser.printing.lacksTarget === 'context' && !typed.has('context')))
    return line;
  const flags = valuesOf(globalFlags, typed);
  const printed = printedConnection(io, { flags, set: new Set(typed.keys()) }, flags.context);
  const local = { local: flags.local || undefined, localMember: flags.localMember || undefined };
  const connection = { ...printed, flags: { ...printed.flags, ...local } };
  return withAdviser(line, adviser.with({ findConnection: () => connection, lacksTarget: 'flags' }));
}

/** A public key may be in the key file, or in the place of a flag's value. */
function withPublicKeyHint({ argv }: Start, { flags }: TreeCommand, error: unknown): unknown {
  const isInFile = withCauses(error).some((each) => each instanceof SnapshotError && each.reason === 'public-key');
  if (!('encrypt' in flags) || !(isInFile || argv.some((word) => /(^|=)age1[a-z\d]{58}$/.test(word)))) return error;
  const line = pipeline(etcdctl`snapshot save -`, 'age -r PUBLIC-KEY -o FILE');
  const fix = hint`--encrypt needs the secret key. To encrypt with a public key alone, without the rotation: ${line}`;
  return withDetails(error, [...detailsOf(error), fix]);
}

async function report(start: Start, selected: TreeCommand, error: unknown): Promise<number> {
  const { argv } = start;
  start.reporter.showAll();
  const isUnparsed = error instanceof FlagError || error instanceof UnknownCommandError;
  const explained = withPublicKeyHint(start, selected, isUnparsed ? withUsageHint(error, selected, argv) : error);
  const words = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const { exitCode, showUsage } = await reportError(start, explained, argv, dashTexts(words, selected.flags));
  if (showUsage) {
    const { printUsage } = await import('./help/help.ts');
    printUsage(start, selected);
  }
  return exitCode;
}
