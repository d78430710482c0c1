import { setPrintedConnection, setPrintedLauncher } from '../base/index.ts';
import type { AnyCommand, Invocation } from './program/command.ts';
import type { CommandNode } from './program/command-node.ts';
import {
  bypassedContext,
  defaultSettings,
  formatOf,
  type GlobalValues,
  isDocument,
  loadResolver,
  readEnvironment,
  type Settings,
  variableName,
} from './connection/index.ts';
import { CliError } from './errors/errors.ts';
import { ExitCode } from './errors/exit-codes.ts';
import { FlagError, type FlagSpecs, type FlagValues, UnknownCommandError } from './flags/index.ts';
import type { Io } from './io/io.ts';
import { LiveContext, type OpenClient, openRealClient } from './program/live-context.ts';
import { Notices } from './io/notices.ts';
import { formats, METRICS_FORMAT, type Printer, type PrinterMethod } from './printers/printer.ts';
import { inheritedFlags, type Parsed, TreeCommand } from './program/program.ts';
import { reportError } from './program/report-error.ts';
import { isGoCommandLine } from './program/go-commands.ts';
import { withChosenEndpoints } from './program/chosen-endpoints.ts';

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

/** The dependencies that all steps of running a command share. */
interface Run {
  readonly io: Io;
  readonly notices: Notices;
  readonly openClient: OpenClient | undefined;
  /** With `-w prometheus`, takes the place of the printer that the settings would select. */
  readonly metricsPrinter?: Printer;
}

/**
 * Runs one command line and reports any failure on stderr.
 * @param tool the tool's command tree
 * @param argv the arguments after the tool's name
 * @param openClient replaces the real client in tests
 * @returns the exit code
 */
export async function main(
  tool: CommandNode,
  argv: readonly string[],
  processIo: Io,
  openClient?: OpenClient,
): Promise<number> {
  let isGo = true;
  const io: Io = { ...processIo, isGoCommandLine: () => isGo };
  const notices = new Notices(io);
  let exitCode: number = ExitCode.Success;
  const program = TreeCommand.program(tool, async (command, parsed) => {
    const name = nameOf(command.path);
    isGo = isGoCommandLine(tool.name, name, parsed.invocation.given);
    exitCode = await runSelected({ io, notices, openClient }, command, withChosenEndpoints(io, name, isGo, parsed));
  });
  try {
    if ((argv[0] === '__complete' || argv[0] === '__completeNoDesc') && argv.length > 1)
      return await answerCompletion(io, tool, argv, openClient);
    if (io.env['SUDO_COMMAND']) setPrintedLauncher((await import('./process/sudo.ts')).sudoLauncher(io));
    await program.parseAsync(argv, { from: 'user' });
    if (exitCode !== ExitCode.Success) notices.release();
    return exitCode;
  } catch (error) {
    notices.release();
    return await reportFailure(io, error, program.selected, argv);
  } finally {
    setPrintedConnection();
    setPrintedLauncher();
  }
}

async function reportFailure(io: Io, error: unknown, command: TreeCommand, argv: readonly string[]): Promise<number> {
  const explained =
    error instanceof FlagError || error instanceof UnknownCommandError
      ? (await import('./program/usage-hint.ts')).withUsageHint(error, command, argv, io.env)
      : error;
  const { exitCode, showUsage } = await reportError(io, explained, argv);
  if (showUsage) (await import('./program/help.ts')).printUsage(io, command);
  return exitCode;
}

/** Runs a leaf command. A parent command prints its help, or fails if it was given an unknown subcommand. */
async function runSelected(run: Run, command: TreeCommand, parsed: Parsed): Promise<number> {
  const { path, definition, node } = command;
  if (parsed.values['help'] !== true) {
    if (definition !== undefined) return runLeaf(run, path, definition, parsed);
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
  const { values, invocation } = parsed;
  const isVariable = !invocation.given.has('writeOut') && path[0]?.readsVariables === true;
  const format = isVariable ? io.env[variableName('writeOut')] : values['writeOut'];
  if (format !== METRICS_FORMAT) return runCommand(run, path, command, parsed);
  const { runForMetrics, runWithoutMetrics } = await import('./program/metrics-run.ts');
  if (command.metrics === undefined) return runWithoutMetrics(path, () => runCommand(run, path, command, parsed));
  const spec = command.metrics({ env: io.env, typed: given(values, invocation), args: invocation.args });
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
  if (!command.offline) return runOnline(run, path, command, values, invocation);
  const options = await command.options(values, invocation);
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
  const context = new LiveContext(io, settings, print, run.openClient, false, run.notices);
  return (await command.run(context, options)) ?? ExitCode.Success;
}

/** Reads the output format from flags and variables. Offline commands use no other global setting. */
function outputSettings(
  { io, notices }: Run,
  path: readonly CommandNode[],
  { values, invocation }: Parsed,
  responses: readonly PrinterMethod[],
  hasMetrics: boolean,
): Partial<Settings> {
  const variables = Object.entries(io.env).filter(([name]) => outputVariables.includes(name));
  const env = path[0]?.readsVariables === true ? Object.fromEntries(variables) : {};
  const reading = readEnvironment(env, inheritedFlags(path), given(values, invocation));
  for (const warning of reading.warnings) notices.add(`Warning: ${warning}`);
  const { writeOut, hex } = { ...values, ...Object.fromEntries(reading.values) };
  // Commands such as `version` ignore a format that does not exist, as in Go's etcdctl.
  const isIgnored = responses.every((method) => method === 'outcome') && !formats.some((known) => known === writeOut);
  return { ...(!isIgnored && { format: formatOf(String(writeOut), hasMetrics) }), hex: hex === true };
}

/** The flags on the command line, with their values. */
const given = (values: FlagValues<FlagSpecs>, invocation: Invocation): ReadonlyMap<string, unknown> =>
  new Map([...invocation.given].map((name) => [name, values[name]]));

const outputVariables = ['writeOut', 'hex'].map(variableName);

async function runOnline(
  { io, notices, openClient, metricsPrinter }: Run,
  path: readonly CommandNode[],
  command: AnyCommand,
  values: FlagValues<FlagSpecs>,
  invocation: Invocation,
): Promise<number> {
  const typed = given(values, invocation);
  const replaced = typed.has('onlyEndpoints') ? [variableName('endpoints')] : [];
  const reading = readEnvironment(io.env, inheritedFlags(path), typed, [...(command.variables ?? []), ...replaced]);
  const merged = { ...values, ...Object.fromEntries(reading.values) };
  const options = await command.options(merged, invocation);
  if (reading.fatal !== undefined) throw new CliError(ExitCode.Error, reading.fatal);
  for (const warning of reading.warnings) notices.add(`Warning: ${warning}`);

  const { resolveSettings } = await loadResolver();
  const set = new Set([...invocation.given, ...reading.values.keys()]);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the global flags are among what every command inherits
  const flags = merged as unknown as GlobalValues;
  const { createPrinter } = await import('./printers/index.ts');
  const printerFor = async (settings: Settings, isOwn?: boolean): Promise<Printer> =>
    metricsPrinter ?? createPrinter(io, settings, command.prints?.(options) ?? [], isOwn);
  const hasMetrics = command.metrics !== undefined;
  if (command.needsNoCluster?.(options)) {
    const own = { ...defaultSettings, format: formatOf(flags.writeOut, hasMetrics), hex: flags.hex };
    const context = new LiveContext(io, own, await printerFor(own), openClient, false, notices);
    return (await command.run(context, options)) ?? ExitCode.Success;
  }
  const startMs = performance.now();
  const { endpointLists } = invocation;
  const { examinesStoppedPod } = command;
  const source = { flags, set, endpointLists: endpointLists?.lists, examinesStoppedPod, hasMetrics };
  const settings = await resolveSettings(io, notices, source, typed).catch(async (error: unknown) => {
    const examines =
      flags.local || flags.localRoot !== '' || flags.localMember !== '' ? command.examinesNode : undefined;
    const prints = isDocument(flags.writeOut) ? command.printsFailure : undefined;
    if (examines === undefined && prints === undefined) throw error;
    const own = { ...defaultSettings, format: formatOf(flags.writeOut, hasMetrics) };
    const printer = await printerFor(own);
    if (!(await examines?.(new LiveContext(io, own, printer, openClient, false, notices), options, flags)))
      await prints?.(printer, options, error, startMs);
    throw error;
  });
  const print = await printerFor(settings, values['dryRun'] === true);
  const waits = typeof command.waits === 'function' ? command.waits(options, settings) : command.waits;
  const open = (await settings.route?.clientsFor(nameOf(path), openClient ?? openRealClient)) ?? openClient;
  const checked =
    endpointLists === undefined || flags.discoverySrv !== ''
      ? settings
      : await (await import('./program/one-cluster.ts')).checkEndpointLists(
          new LiveContext(io, settings, print, open, false, notices),
          nameOf(path),
          endpointLists,
        );
  const context = new LiveContext(io, checked, print, open, waits, notices);
  const mutation =
    typeof command.mutatesCluster === 'function' ? command.mutatesCluster(options) : command.mutatesCluster === true;
  const mayBeBypassed = !settings.context && (mutation === true || Boolean(io.env['ETCDCTL_CONTEXT']));
  const bypassed = mayBeBypassed ? bypassedContext(io, invocation.given) : undefined;
  const run = async (): Promise<number> => (await command.run(context, options)) ?? ExitCode.Success;
  try {
    if (!settings.context && !bypassed && typeof mutation === 'boolean') return await run();
    const { runGuarded } = await import('./program/guard.ts');
    return await runGuarded(context, { mutation, given: invocation.given, bypassed }, run);
  } catch (error) {
    if (command.completions !== 'keys' || (settings.client.user ?? settings.client.tls) === undefined) throw error;
    throw await (await import('./program/denied-hint.ts')).withAllowedKeys(context, error, mutation === true);
  } finally {
    if (io.endsWithCommand !== true) context.close();
  }
}
