import {
  endFirstProcessOnSignals,
  failUnlessFinished,
  ignoreUnusedSignals,
  keepIgnoringHangup,
} from '../base/index.ts';
import { ExitCode } from './errors/exit-codes.ts';
import { runOn } from './io/run.ts';
import { originalArguments, originalEnvironment } from './process/arguments.ts';
import type { CommandNode } from './program/command-node.ts';
import { main } from './main.ts';
import { outputs } from './process/outputs.ts';
import { prepareExit, processIo } from './process/process-io.ts';

/** Other commands need not spend time on their descriptors. An argument with one of these names costs only that time. */
const COMMANDS_WITH_CHILDREN = ['lock', 'watch', 'exec-watch', 'sandbox'];

/** A command may be abbreviated, as in `loc`. */
const mayStartChild = (word: string): boolean =>
  word !== '' && COMMANDS_WITH_CHILDREN.some((name) => name.startsWith(word));

/** Runs the command line of this process. Exits explicitly, because an open connection would keep it running. */
export const runProcess = (tool: CommandNode): Promise<void> => failUnlessFinished(() => runAndExit(tool));

async function runAndExit(tool: CommandNode): Promise<never> {
  keepIgnoringHangup();
  ignoreUnusedSignals();
  endFirstProcessOnSignals();
  if (process.argv.some(mayStartChild)) {
    const { noteInheritedDescriptors } = await import('./process/descriptors.ts');
    noteInheritedDescriptors();
  }
  process.on('uncaughtException', onCrash);
  // Unlike Node.js, Bun does not turn an unhandled rejection into an uncaught exception.
  process.on('unhandledRejection', onCrash);
  let exitCode: number;
  try {
    const command = main(tool, originalArguments(process.argv.slice(2)), processIo(originalEnvironment(process.env)));
    exitCode = await Promise.race([command, outputs.failed]);
  } catch (error) {
    const { reportError } = await import('./program/report-error.ts');
    ({ exitCode } = await reportError(runOn(processIo()), error, process.argv.slice(2)));
  }
  const exit = await prepareExit(exitCode);
  return crash ?? exit();
}

/** Set while the report of a crash is loaded. A command that ends meanwhile must not exit with its own code. */
let crash: Promise<never> | undefined;

function onCrash(error: unknown): void {
  crash ??= exitAfterCrash(error);
}

async function exitAfterCrash(error: unknown): Promise<never> {
  try {
    const { reportCrash } = await import('./program/report-error.ts');
    const io = processIo();
    // A queue would not be written after the exit.
    await io.useOutput?.({ isReport: false, runsLong: false });
    // The report comes after the other listeners, one of which may have to leave the browser's screen.
    process.once('exit', () => reportCrash(runOn(io), error, process.argv.slice(2)));
  } finally {
    process.exit(ExitCode.Error);
  }
}
