import { warning } from '../base/index.ts';
import { showsRemarks } from './io/audience.ts';
import { type AnyCommand, outputUseOf } from './program/command.ts';
import type { CommandNode } from './program/command-node.ts';
import { defaultSettings, formatOf, readEnvironment, type Settings, variableName } from './connection/index.ts';
import { withChoiceOfApi } from './dispatch.ts';
import { ExitCode } from './errors/exit-codes.ts';
import { FlagError, refuseEmptyFlags, UnknownCommandError } from './flags/index.ts';
import type { Io } from './io/io.ts';
import { LiveContext, type OpenClient } from './program/live-context.ts';
import { formats, METRICS_FORMAT, type PrinterMethod } from './printers/printer.ts';
import { inheritedFlags, type Parsed, TreeCommand, typedFlags } from './program/program.ts';
import { isGoCommandLine } from './program/go-commands.ts';
import { withChosenEndpoints } from './program/target/chosen-endpoints.ts';
import type { Run } from './program/target/target.ts';
import { runOnline } from './program/run-online.ts';

/** Runs cobra's hidden `__complete` commands, which completion scripts call. */
async function answerCompletion(
  io: Io,
  tool: CommandNode,
  [command, ...words]: readonly string[],
  openClient?: OpenClient,
): Promise<number> {
  await (await import('./program/complete.ts')).complete(tool, words, io, command !== '__completeNoDesc', openClient);
  return ExitCode.Success;
}

/** Returns a command's name without the tool's name, such as `member list`. */
const nameOf = (path: readonly CommandNode[]): string =>
  path
    .slice(1)
    .map(({ name }) => name)
    .join(' ');

/**
 * Runs one command line and reports any failure on stderr.
 * @param tool the tool's command tree
 * @param argv the arguments after the tool's name
 * @param openClient replaces the real client in tests
 * @returns the exit code
 */
export const main = withChoiceOfApi(runV3);

async function runV3(
  tool: CommandNode,
  argv: readonly string[],
  processIo: Io,
  openClient?: OpenClient,
): Promise<number> {
  let isGo = true;
  const audience = { ...processIo, isGoCommandLine: () => isGo };
  const io: Io = { ...audience, reporter: processIo.reporter.forAudience(audience) };
  let exitCode: number = ExitCode.Success;
  const program = TreeCommand.program(tool, async (command, parsed) => {
    isGo = isGoCommandLine(tool.name, nameOf(command.path), parsed.invocation.given);
    const chosen = withChosenEndpoints(io, command.definition ?? {}, isGo, parsed);
    const line =
      isGo && io.replaces !== undefined && tool.name === 'etcdctl'
        ? (await import('./program/imitation.ts')).withImitation(io, nameOf(command.path), chosen)
        : { io, parsed: chosen };
    const isQuiet = parsed.values['quiet'] === true && parsed.values['help'] !== true;
    exitCode = await (isQuiet ? runQuiet : runSelected)({ io: line.io, openClient }, command, line.parsed);
  });
  try {
    if ((argv[0] === '__complete' || argv[0] === '__completeNoDesc') && argv.length > 1)
      return await answerCompletion(io, tool, argv, openClient);
    if (io.env['SUDO_COMMAND']) io.adviser.launcher = (await import('./process/sudo.ts')).sudoLauncher(io);
    await program.parseAsync(argv, { from: 'user' });
    if (exitCode !== ExitCode.Success) io.reporter.release();
    return exitCode;
  } catch (error) {
    io.reporter.release();
    return await reportFailure(io, error, program.selected, argv);
  }
}

async function reportFailure(io: Io, error: unknown, command: TreeCommand, argv: readonly string[]): Promise<number> {
  const isUnparsed = error instanceof FlagError || error instanceof UnknownCommandError;
  const explained = isUnparsed ? (await import('./program/usage-hint.ts')).withUsageHint(error, command, argv) : error;
  const { reportError } = await import('./program/report-error.ts');
  const { dashTexts } = await import('./flags/typographic-dash.ts');
  // A person has been warned of a typographic dash before the command began.
  const isWarned = !isUnparsed && showsRemarks(io);
  const words = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  const { exitCode, showUsage } = await reportError(
    io,
    explained,
    argv,
    isWarned ? [] : dashTexts(words, command.flags),
  );
  if (showUsage) (await import('./program/help.ts')).printUsage(io, command);
  return exitCode;
}

async function runQuiet(run: Run, command: TreeCommand, parsed: Parsed): Promise<number> {
  const { path, definition } = command;
  const format = askedFormat(run.io, path, parsed) || 'simple';
  const hasData =
    format !== 'simple' ||
    definition?.writesFileToStdout?.(await definition.options(parsed.values, parsed.invocation)) === true;
  const { runQuietly } = await import('./program/quiet.ts');
  return runQuietly(run, hasData, (quiet) => runSelected(quiet, command, parsed));
}

function askedFormat({ env }: Io, path: readonly CommandNode[], { values, invocation }: Parsed): unknown {
  const isVariable = !invocation.given.has('writeOut') && path[0]?.readsVariables === true;
  return isVariable ? env[variableName('writeOut')] : values['writeOut'];
}

/** Runs a leaf command. A parent command prints its help, or fails if it was given an unknown subcommand. */
async function runSelected(run: Run, command: TreeCommand, parsed: Parsed): Promise<number> {
  const { path, definition, node } = command;
  if (parsed.values['help'] !== true) {
    if (definition !== undefined) {
      const start = (leaf: AnyCommand): Promise<number> => runLeaf(run, path, leaf, parsed);
      if (!showsRemarks(run.io)) return start(definition);
      const { withArgumentHints } = await import('./program/argument-count.ts');
      const { dashTexts } = await import('./flags/typographic-dash.ts');
      const { args, argsBeforeDash } = parsed.invocation;
      for (const text of dashTexts(args.slice(0, argsBeforeDash), command.flags))
        run.io.reporter.report(warning`${text}`);
      return withArgumentHints(run.io, nameOf(path), definition, parsed.invocation.args.length, start);
    }
    const [unknown] = parsed.invocation.args;
    if (unknown !== undefined) throw new UnknownCommandError(unknown);
    if (parsed.values['version'] === true)
      return runLeaf(run, path, (await import('./commands/version.ts')).versionCommand(node.name), parsed);
  }
  (await import('./program/help.ts')).printHelp(run.io, command);
  return ExitCode.Success;
}

async function runLeaf(run: Run, path: readonly CommandNode[], command: AnyCommand, parsed: Parsed): Promise<number> {
  const { io } = run;
  if (askedFormat(io, path, parsed) !== METRICS_FORMAT) return runCommand(run, path, command, parsed);
  const { runForMetrics, runWithoutMetrics } = await import('./program/metrics-run.ts');
  if (command.metrics === undefined) return runWithoutMetrics(path, () => runCommand(run, path, command, parsed));
  const spec = command.metrics({ env: io.env, typed: typedFlags(parsed), args: parsed.invocation.args });
  return runForMetrics(io, spec, (metricsPrinter) => runCommand({ ...run, metricsPrinter }, path, command, parsed));
}

async function runCommand(
  run: Run,
  path: readonly CommandNode[],
  command: AnyCommand,
  parsed: Parsed,
): Promise<number> {
  const { io } = run;
  const { values, invocation } = parsed;
  const typed = typedFlags(parsed);
  // As in Go's etcdctl, an empty global flag is refused only when a connection is made.
  refuseEmptyFlags(command.flags, typed);
  if (parsed.hasEmptyText) {
    const { emptyFlagWarnings } = await import('./flags/empty-warnings.ts');
    for (const text of emptyFlagWarnings({ ...inheritedFlags(path), ...command.flags }, typed, parsed.texts))
      io.reporter.report(warning`${text}`);
  }
  if (!command.offline) return runOnline(run, path, command, parsed);
  const options = await command.options(values, invocation);
  await io.useOutput?.({ ...outputUseOf(command, options), reporter: io.reporter });
  const responses = command.prints?.(options) ?? [];
  const own = {
    yes: values['yes'] === true,
    // Offline commands get the timeout flags too, because one of them, `context add --discover`, does contact a
    // cluster.
    ...(invocation.given.has('commandTimeout') && { commandTimeoutMs: Number(values['commandTimeout']) }),
    ...(invocation.given.has('dialTimeout') && {
      client: { ...defaultSettings.client, dialTimeoutMs: Number(values['dialTimeout']) },
    }),
    ...(responses.length > 0 && outputSettings(run, path, parsed, responses, command.metrics !== undefined)),
  };
  const settings = { ...defaultSettings, ...own };
  const { createPrinter } = await import('./printers/index.ts');
  const print = run.metricsPrinter ?? (await createPrinter(io, settings, responses, true));
  const context = new LiveContext(io, settings, print, run.openClient, false);
  return (await command.run(context, options)) ?? ExitCode.Success;
}

/** Reads the output format from flags and variables. Offline commands use no other global setting. */
function outputSettings(
  { io }: Run,
  path: readonly CommandNode[],
  parsed: Parsed,
  responses: readonly PrinterMethod[],
  hasMetrics: boolean,
): Partial<Settings> {
  const variables = Object.entries(io.env).filter(([name]) => outputVariables.includes(name));
  const env = path[0]?.readsVariables === true ? Object.fromEntries(variables) : {};
  const reading = readEnvironment(env, inheritedFlags(path), typedFlags(parsed));
  for (const text of reading.warnings) io.reporter.inform(warning`${text}`);
  const { writeOut, hex } = { ...parsed.values, ...Object.fromEntries(reading.values) };
  // Commands such as `version` ignore a format that does not exist, as in Go's etcdctl.
  const isIgnored = responses.every((method) => method === 'outcome') && !formats.some((known) => known === writeOut);
  return { ...(!isIgnored && { format: formatOf(String(writeOut), hasMetrics) }), hex: hex === true };
}

const outputVariables = ['writeOut', 'hex'].map(variableName);
