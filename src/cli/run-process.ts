import { failUnlessFinished, keepIgnoringHangup } from '../base/index.ts';
import { originalArguments, originalEnvironment } from './process/arguments.ts';
import type { CommandNode } from './program/command-node.ts';
import { main } from './main.ts';
import { processIo } from './process/process-io.ts';
import { reportError } from './program/report-error.ts';

/** Runs the command line of this process. Exits explicitly, because an open connection would keep it running. */
export const runProcess = (tool: CommandNode): Promise<void> => failUnlessFinished(() => runAndExit(tool));

async function runAndExit(tool: CommandNode): Promise<never> {
  keepIgnoringHangup();
  let exitCode: number;
  try {
    exitCode = await main(tool, originalArguments(process.argv.slice(2)), processIo(originalEnvironment(process.env)));
  } catch (error) {
    ({ exitCode } = await reportError(processIo(), error));
  }
  return process.exit(exitCode);
}
