import { writeSync } from 'node:fs';

const UNFINISHED = `Error: the command ended before it had finished, so its result is unknown
  This is a bug in this program. Check whether the command had its effect before you repeat it.
`;

/**
 * Runs the main function of a program. Node.js and Bun exit with 0 as soon as nothing is left to wait for, even if a
 * promise has never settled. With this function, the process then fails with an error message instead.
 * @param main sets the exit code, or exits, when it has finished
 */
export async function failUnlessFinished(main: () => Promise<unknown>): Promise<void> {
  process.exitCode = 1;
  process.once('beforeExit', reportUnfinished);
  // Not `using`, for which Bun would compile code at every start.
  try {
    await main();
  } finally {
    process.off('beforeExit', reportUnfinished);
  }
}

function reportUnfinished(): void {
  process.exitCode = 1;
  writeSync(2, UNFINISHED);
}
