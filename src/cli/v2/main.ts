/**
 * v2/: the command line that etcdctl 3.3 has by default, and 3.4 and 3.5 have with ETCDCTL_API=2. It exists for old
 * scripts, and gets no features that Go lacks. ../dispatch.ts loads it only for a v2 command line.
 */
import { UsageError } from '../../base/go/flag.ts';
import { globalFlags } from '../connection/index.ts';
import { CliError } from '../errors/errors.ts';
import { valuesOf } from '../flags/index.ts';
import { isPersonAtShell } from '../io/audience.ts';
import { hasTrait } from '../io/release-traits.ts';
import { withAdviser } from '../io/run.ts';
import { refuseDashes, refuseSurplus, surplusOf } from '../program/mistakes.ts';
import type { Start } from '../program/invocation.ts';
import type { Target } from '../program/target/target.ts';
import { version } from '../version.ts';
import { V2Exit } from './command.ts';
import { v2Commands } from './commands/index.ts';
import { connector } from './connect.ts';
import { reportFailure } from './failures.ts';
import { v2Globals } from './globals.ts';
import { wrappingWidth } from '../io/audience.ts';
import { helpText } from './help.ts';
import { takeArguments, takeLeadingFlags, type Typed } from './parse.ts';
import { withV3Hint } from './v3-hint.ts';

/** `chooseApi` lets the flags of v3 through only for the commands that take them. */
const allGlobals = { ...globalFlags, ...v2Globals };

/** The global flags that may also follow the command. */
const trailingGlobals = { help: v2Globals.help, yes: v2Globals.yes };

const SAVE_INSTEAD = 'To back up a cluster, use "snapshot save FILE". "backup" is for the v2 API.';

export async function runV2(start: Start): Promise<number> {
  const { io, tool, argv } = start;
  // A command resolves its target only when it connects. From then on, the commands in an error lead to that target.
  let { adviser } = start;
  const onTarget = (target: Target): void => void ({ adviser } = target);
  const [words, typed] = [[...argv], new Map<string, unknown>()];
  let name = '';
  try {
    takeLeadingFlags(allGlobals, words, typed);
    if (typed.get('version') === true) {
      io.stdout.write(`${tool.name} version: ${start.replaces?.version ?? version}\nAPI version: 2\n`);
      return 0;
    }
    name = takeName(words, typed);
    await runCommand(start, name, words, typed, onTarget);
    return 0;
  } catch (error) {
    if (meansSnapshot(start, name) && !typed.has('dataDir')) start.reporter.report(SAVE_INSTEAD);
    if (error instanceof UsageError) io.stdout.write(`Incorrect Usage.\n\n${helpText(v2Commands, name, adviser.text)}`);
    const failed = withAdviser(start, adviser);
    const exitCode = reportFailure(failed, withV3Hint(io, error, name, argv), argv);
    failed.reporter.release();
    return exitCode;
  }
}

/** Where v3 is the API, a user who tries `backup` most likely looks for `snapshot save`. */
function meansSnapshot({ io, replaces }: Start, name: string): boolean {
  const api = io.env['ETCDCTL_API'];
  return name === 'backup' && (api === '3' || (api !== '2' && !hasTrait(replaces, 'defaultsToV2')));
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

async function runCommand(
  start: Start,
  name: string,
  words: string[],
  typed: Typed,
  onTarget: (target: Target) => void,
): Promise<void> {
  const { io, adviser, replaces } = start;
  const command = v2Commands[name];
  const takesV3Flags = command?.takesV3Flags === true;
  const specs = { ...(takesV3Flags ? allGlobals : trailingGlobals), ...command?.flags };
  const positional = takeArguments(specs, words, typed, {
    stopsAtFirstArgument: hasTrait(replaces, 'v2StopsAtFirstArgument'),
    takesValue: command?.usage.endsWith('<value>') === true,
    imitates: replaces !== undefined,
  });
  if (command === undefined || typed.get('help') === true) {
    if (meansSnapshot(start, name)) io.stdout.write(`${SAVE_INSTEAD}\n\n`);
    return io.stdout.write(helpText(v2Commands, name, adviser.text, wrappingWidth(io.stdout)));
  }
  const isGoFlag = (key: string): boolean => key !== 'yes' && (key in v2Globals || key in command.flags);
  const isLenient = !isPersonAtShell(io) && [...typed.keys()].every(isGoFlag);
  refuseDashes(command.usage, positional, { ...v2Globals, ...specs }, { isLenient, isGoFlag });
  // The commands for members, users and roles have Go's own error for a surplus.
  if (!isLenient && !name.includes(' '))
    refuseSurplus(name, command.usage, surplusOf(command.usage, positional), start.argv);
  return command.run({
    ...start,
    globals: valuesOf(v2Globals, typed),
    flags: valuesOf(command.flags, typed),
    ...positional,
    print: (...lines) => io.stdout.write(lines.map((line) => `${line}\n`).join('')),
    connect: connector({ ...start, isLenient }, typed, takesV3Flags, onTarget),
  });
}
