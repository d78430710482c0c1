import { ClientError } from '../../client/index.ts';
import type { AnyCommand } from '../command.ts';
import { canAsk, confirm } from '../confirm.ts';
import type { Context } from '../context.ts';
import { CliError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import type { StoredContext } from './connection.ts';
import { hostsOf } from './hosts.ts';

/** Runs a command whose connection is that of a context. */
export async function runInContext(
  context: Context,
  stored: StoredContext,
  command: AnyCommand,
  options: unknown,
): Promise<number | void> {
  const changes =
    typeof command.mutatesCluster === 'function' ? command.mutatesCluster(options) : command.mutatesCluster;
  if (changes === true) await announceChange(context, stored);
  try {
    return await command.run(context, options);
  } catch (error) {
    throw withContextNote(error, stored.name);
  }
}

/**
 * Says on a terminal which cluster a command is about to change. For a protected context, asks for
 * its name; without a terminal, `--yes` is required.
 * @throws {CliError} exit code 1 without the consent
 */
async function announceChange({ io, settings }: Context, { name, isProtected }: StoredContext): Promise<void> {
  const where = `${name}: ${hostsOf(settings.client.endpoints)}`;
  if (io.stderr.isTty) io.stderr.write(`${where}\n`);
  if (!isProtected || settings.yes) return;
  if (!canAsk(io)) {
    throw new CliError(ExitCode.Error, `the context ${name} is protected: nothing was done`, {
      details: [`hint: give --yes to change ${where}`],
    });
  }
  await confirm(io, false, { text: 'This context is protected.', expected: name });
}

/** Adds to the error of a request that the connection is from a context, which the command line may not show. */
function withContextNote(error: unknown, name: string): unknown {
  if (!(error instanceof ClientError)) return error;
  const { kind, message, code, explanations } = error;
  return new ClientError(kind, message, {
    ...(code !== undefined && { code }),
    explanations: [...explanations, { cause: `this was the connection of the context ${name}` }],
    cause: error,
  });
}
