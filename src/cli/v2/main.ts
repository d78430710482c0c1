/**
 * v2/: the command line that etcdctl 3.3 has by default, and 3.4 and 3.5 have with ETCDCTL_API=2. It exists for old
 * scripts, and gets no features that Go lacks. ../dispatch.ts loads it only for a v2 command line.
 */
import { globalFlags } from '../connection/index.ts';
import { CliError } from '../errors/errors.ts';
import { valuesOf } from '../flags/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import type { Io } from '../io/io.ts';
import { hasTrait } from '../io/release-traits.ts';
import { warnOfSurplus } from '../program/argument-count.ts';
import type { CommandNode } from '../program/command-node.ts';
import type { OpenClient } from '../program/live-context.ts';
import type { Run } from '../program/target/target.ts';
import { version } from '../version.ts';
import { V2Exit } from './command.ts';
import { v2Commands } from './commands/index.ts';
import { connector } from './connect.ts';
import { reportFailure } from './failures.ts';
import { v2Globals } from './globals.ts';
import { helpText } from './help.ts';
import { takeArguments, takeLeadingFlags, type Typed, UsageError } from './parse.ts';
import { withV3Hint } from './v3-hint.ts';

/** `chooseApi` lets the flags of v3 through only for the commands that take them. */
const allGlobals = { ...globalFlags, ...v2Globals };

/** The global flags that may also follow the command. */
const trailingGlobals = { help: v2Globals.help, yes: v2Globals.yes };

export async function runV2(
  tool: CommandNode,
  argv: readonly string[],
  processIo: Io,
  openClient?: OpenClient,
): Promise<number> {
  const audience = { ...processIo, isGoCommandLine: () => true };
  const io = { ...audience, reporter: processIo.reporter.forAudience(audience) };
  const [words, typed] = [[...argv], new Map<string, unknown>()];
  let name = '';
  try {
    takeLeadingFlags(allGlobals, words, typed);
    if (typed.get('version') === true) {
      io.stdout.write(`${tool.name} version: ${io.replaces?.version ?? version}\nAPI version: 2\n`);
      return 0;
    }
    name = takeName(words, typed);
    await runCommand({ io, openClient }, tool, name, words, typed);
    return 0;
  } catch (error) {
    if (error instanceof UsageError)
      io.stdout.write(`Incorrect Usage.\n\n${helpText(v2Commands, name, io.adviser.text)}`);
    const exitCode = reportFailure(io, withV3Hint(io, error, name, argv), argv);
    io.reporter.release();
    return exitCode;
  }
}

/** Removes the name of the command from `words`. The name is a group's name, or empty, if the words end early. */
function takeName(words: string[], typed: Typed): string {
  let name = '';
  while (!Object.hasOwn(v2Commands, name)) {
    takeLeadingFlags(trailingGlobals, words, typed);
    const word = words.shift();
    if (word === undefined) break;
    const longer = `${name} ${word}`.trim();
    if (word === 'help' || word === 'h') typed.set('help', true);
    else if (Object.keys(v2Commands).some((each) => `${each} `.startsWith(`${longer} `))) name = longer;
    else throw new CliError(V2Exit.UnknownCommand, `No help topic for '${word}'`);
  }
  return name;
}

async function runCommand(run: Run, tool: CommandNode, name: string, words: string[], typed: Typed): Promise<void> {
  const { io } = run;
  const command = v2Commands[name];
  const takesV3Flags = command?.takesV3Flags === true;
  const specs = { ...(takesV3Flags ? allGlobals : trailingGlobals), ...command?.flags };
  const positional = takeArguments(specs, words, typed, {
    stopsAtFirstArgument: hasTrait(io.replaces, 'v2StopsAtFirstArgument'),
    takesValue: command?.usage.endsWith('<value>') === true,
    imitates: io.replaces !== undefined,
  });
  if (command === undefined || typed.get('help') === true)
    return io.stdout.write(helpText(v2Commands, name, io.adviser.text));
  // The commands for members, users and roles refuse surplus arguments.
  if (!name.includes(' ') && isPersonAtShell(io)) warnOfSurplus(io, name, command.usage, positional.args.length);
  return command.run({
    io,
    globals: valuesOf(v2Globals, typed),
    flags: valuesOf(command.flags, typed),
    ...positional,
    print: (...lines) => io.stdout.write(lines.map((line) => `${line}\n`).join('')),
    connect: connector(run, tool, typed, takesV3Flags),
  });
}
