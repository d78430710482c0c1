/** The first step of a v3 command line: commander selects the command, which then validates its flags and arguments. */
import { warning } from '../../base/index.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { refuseEmptyFlags, UnknownCommandError } from '../flags/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { withAdviser } from '../io/run.ts';
import { METRICS_FORMAT } from '../printers/printer.ts';
import type { AnyCommand } from './command.ts';
import { isGoCommandLine } from './go-commands.ts';
import { askedFormat, type CommandLine, type Invocation, type Start, validate, writesFile } from './invocation.ts';
import { argumentsOf, inheritedFlags, type Parsed, TreeCommand } from './program.ts';
import { withChosenEndpoints } from './target/chosen-endpoints.ts';

/** @returns an exit code if the line has already ended: it is invalid, or it asks for help or for completion */
export async function parse(given: Start): Promise<Invocation | number> {
  const { tool, argv, io } = given;
  const start = io.env['SUDO_COMMAND'] ? await withSudo(given) : given;
  const program = TreeCommand.program(tool);
  let line: CommandLine | undefined;
  try {
    if ((argv[0] === '__complete' || argv[0] === '__completeNoDesc') && argv.length > 1) {
      const { complete } = await import('./completion/complete.ts');
      return await complete(start);
    }
    const parsed = await program.select(argv);
    const command = await commandOf(program.selected, parsed);
    if (command === undefined) {
      const { printHelp } = await import('./help/help.ts');
      printHelp(start, program.selected);
      return ExitCode.Success;
    }
    line = await lineOf(start, program.selected, command, parsed);
    return await checked(line);
  } catch (error) {
    const { failCommand, failLine } = await import('./failure.ts');
    return line ? failCommand(line, error, false) : failLine(start, program.selected, error);
  }
}

async function withSudo(start: Start): Promise<Start> {
  const { sudoLauncher } = await import('../process/sudo.ts');
  return withAdviser(start, start.adviser.with({ launcher: sudoLauncher(start.io) }));
}

/** Returns undefined for help. A parent command prints its help too, unless it was given an unknown subcommand. */
function commandOf(
  { definition, node }: TreeCommand,
  { flags, args }: Parsed,
): AnyCommand | Promise<AnyCommand> | undefined {
  if (flags['help'] === true) return undefined;
  if (definition !== undefined) return definition;
  const [unknown] = args;
  if (unknown !== undefined) throw new UnknownCommandError(unknown);
  return flags['version'] === true ? node.children?.find(({ name }) => name === 'version')?.load?.() : undefined;
}

/** Decides who reads the output, and how the line relates to Go's tools. */
async function lineOf(start: Start, selected: TreeCommand, command: AnyCommand, parsed: Parsed): Promise<CommandLine> {
  const { tool, io } = start;
  const isGoLine = isGoCommandLine(tool.name, selected.fullName, parsed.typed.keys());
  const isLenient = isGoLine && !isPersonAtShell(io);
  const reporter = start.reporter.forAudience({ io, isGoLine });
  let line: CommandLine = {
    ...start,
    ...withChosenEndpoints(io, command, isGoLine, parsed),
    isGoLine,
    isLenient,
    promptsOnStdout: isGoLine,
    reporter,
    selected,
    command,
  };
  if (isGoLine && start.replaces !== undefined && tool.name === 'etcdctl') {
    const { withImitation } = await import('./imitation.ts');
    line = withImitation(line);
  }
  if ('identity' in command.flags) line = await withIdentity(line);
  if (line.flags['quiet'] === true) line = await withQuiet(line);
  if (askedFormat(line) !== METRICS_FORMAT) return line;
  const { withMetrics } = await import('./metrics-run.ts');
  return withMetrics(line);
}

/** The file is read only when a key is needed, so the variable can stay set for every command. */
async function withIdentity(line: CommandLine): Promise<CommandLine> {
  const path = String(line.flags['identity']) || line.io.env['ETCDCTL_IDENTITY'];
  if (!path) return line;
  const { KeyFile } = await import('../../offline/snapshot/source/packed/age.ts');
  const identity = new KeyFile(path);
  return withAdviser({ ...line, identity }, line.adviser.with({ identity: identity.path }));
}

async function withQuiet(line: CommandLine): Promise<CommandLine> {
  const { command, flags, isGoLine } = line;
  const hasData =
    (askedFormat(line) || 'simple') !== 'simple' ||
    (command.purpose === 'save' && writesFile(command, await command.options(flags, argumentsOf(line))));
  const { holdOutput } = await import('../io/quiet.ts');
  const { io, endQuiet } = holdOutput(line.io, hasData);
  return { ...line, io, reporter: line.reporter.forAudience({ io, isGoLine }, endQuiet) };
}

/** An argument that begins with neither a letter, a digit nor a visible sign of ASCII may be a mistyped flag. */
const MAY_BE_MISTYPED = /\0-?[^\0!-~]/;

/** Validates the line, and refuses the mistakes that Go's tools overlook. */
async function checked(line: CommandLine): Promise<Invocation> {
  const { selected, command, args, typed, reporter, isLenient } = line;
  if (MAY_BE_MISTYPED.test(`\0${args.join('\0')}`)) {
    const { checkDashes } = await import('./mistakes.ts');
    checkDashes(line);
  }
  // As in Go's etcdctl, an empty global flag is refused only when a connection is made.
  refuseEmptyFlags(command.flags, typed);
  if (line.hasEmptyText) {
    const { emptyFlagWarnings } = await import('../flags/empty-warnings.ts');
    const specs = { ...inheritedFlags(selected.path), ...command.flags };
    for (const text of emptyFlagWarnings(specs, typed, line.texts)) reporter.report(warning`${text}`);
  }
  if (command.diagnoses) reporter.collect();
  // The command's own error for its arguments comes first, because it is Go's.
  const invocation = await validate(line);
  if (!isLenient && args.length > 0) {
    const { checkSurplus } = await import('./mistakes.ts');
    checkSurplus(invocation);
  }
  return invocation;
}
