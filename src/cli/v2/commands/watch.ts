import { childController, explained, messageOf } from '../../../base/index.ts';
import { within } from '../../../client/index.ts';
import { type KeyEvent, watchKey } from '../../../client/v2/index.ts';
import { CliError } from '../../errors/errors.ts';
import { bool, int64 } from '../../flags/index.ts';
import type { Run } from '../../io/run.ts';
import { hiddenVariables } from '../../io/release-traits.ts';
import { missingArgument, v2Command, type V2Commands, V2Exit } from '../command.ts';
import { untilInterrupted } from '../interrupts.ts';
import { keyOf, printEvent, withKeys } from './key-parts.ts';

const watchFlags = {
  afterIndex: int64(0n, 'begin with the first change after this index'),
  recursive: bool(false, 'also watch the keys below the key', { short: 'r' }),
};

const watch = v2Command({
  summary: 'Wait for a change of a key, and print it',
  usage: '<key>',
  flags: { ...watchFlags, forever: bool(false, 'go on until Ctrl-C', { short: 'f' }) },
  run(call) {
    const { io, flags, print } = call;
    const key = keyOf(call);
    return withKeys(call, false, (client) =>
      untilInterrupted(call, async (signal) => {
        for await (const event of watchKey(client, key, flags, signal)) {
          if (event.node.dir) continue;
          if (flags.recursive) print(`[${event.action}] ${event.node.key}`);
          printEvent(call, event);
          if (!flags.forever) return;
          const pending = io.stdout.pending?.();
          if (pending !== undefined) while (pending.isFull) await within(pending.progress(), { signal });
        }
      }),
    );
  },
});

/** Aborts `watching` with the reason if the program cannot be started. */
async function runFor(
  { io, adviser, replaces }: Run,
  command: readonly string[],
  { action, node }: KeyEvent,
  watching: AbortController,
): Promise<void> {
  const env = {
    ...hiddenVariables(replaces),
    ETCD_WATCH_ACTION: action,
    ETCD_WATCH_MODIFIED_INDEX: String(node.modifiedIndex),
    ETCD_WATCH_KEY: node.key,
    ETCD_WATCH_VALUE: node.value,
  };
  // Node's own error for a zero byte would quote the value.
  if ((node.key + node.value).includes('\0')) return watching.abort(`fork/exec ${command[0]}: invalid argument`);
  const problem = await io
    .runChild(command, { env, ignoresExit: true })
    .then(
      ({ startError, startHints = [] }) => startError && adviser.messageText(explained(startError, startHints)),
      messageOf,
    );
  if (problem !== undefined) watching.abort(problem);
}

const execWatch = v2Command({
  summary: 'Run a program for each change of a key',
  usage: '<key> -- <program> [arguments]',
  flags: watchFlags,
  run(call) {
    const { flags, args, argsBeforeDash } = call;
    if (args.length < 2) throw missingArgument(call, 'key and command to exec');
    // Unless `--` follows the key, Go takes the last argument for the key.
    const [key = '', command] = argsBeforeDash ? [args[0], args.slice(1)] : [args.at(-1), args.slice(0, -1)];
    return withKeys(call, false, (client) =>
      untilInterrupted(call, async (signal) => {
        const watching = childController(signal);
        for await (const event of watchKey(client, key, flags, watching.signal)) {
          if (event.node.dir) call.reporter.report(`Ignored dir ${event.node.key} change`);
          // As in Go, the next change does not wait for the program.
          else void runFor(call, command, event, watching);
        }
        if (!signal.aborted) throw new CliError(V2Exit.Failure, String(watching.signal.reason));
      }),
    );
  },
});

export const watchCommands: V2Commands = { watch, 'exec-watch': execWatch };
