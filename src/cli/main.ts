/** commander selects a command, and the command calls a client. docs/internals/architecture.md follows a `get`. */
import { withChoiceOfApi } from './dispatch.ts';
import { conclude } from './program/conclude.ts';
import type { Start } from './program/invocation.ts';
import { guarded, open } from './program/open.ts';
import { parse } from './program/parse.ts';
import { resolve } from './program/target/target.ts';

/** Runs one command line of a tool, reports any failure on stderr, and returns the exit code. */
export const main = withChoiceOfApi(runV3);

async function runV3(start: Start): Promise<number> {
  // Which command, with which flags and arguments? Help, completion and an invalid line end here, with an exit code.
  const invocation = await parse(start);
  if (typeof invocation === 'number') return invocation;
  const { command, options } = invocation;

  // Which cluster, and with which credentials? From here on, each suggested command leads to that cluster.
  const target = await resolve(invocation);

  return conclude(invocation, target.adviser, async () => {
    // The client, the printer and the reporter.
    const context = await open(invocation, target);
    return guarded(invocation, context, () => command.run(context, options));
  });
}
