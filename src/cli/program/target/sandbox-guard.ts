/** Asks a person who works in a sandbox before a change goes to another cluster, as through an alias of another name. */
import { hint, warning } from '../../../base/index.ts';
import { includesEndpoint, shownEndpoint } from '../../connection/index.ts';
import { commandError } from '../../errors/errors.ts';
import { isPersonAtShell } from '../../io/audience.ts';
import { canAsk, confirm } from '../../io/confirm.ts';
import type { Mutation } from '../command.ts';
import type { Context } from '../context.ts';

/**
 * In the sandbox's own shell, a person is also behind a wrapper script, a pipe or a redirection. Elsewhere, the
 * sandbox's variables mostly belong to a script, which may use several clusters on purpose.
 */
const isAttended = ({ io }: Context): boolean =>
  io.env['SANDBOX_ETCD_SHELL'] ? io.stderr.isTty || io.isShellJob?.() === true : isPersonAtShell(io);

/**
 * @param given the flags on the command line. ETCDCTL_YES does not count, because it was not set for this command.
 * @throws {CliError} exit code 1 without confirmation
 */
export async function guardSandbox(context: Context, mutation: Mutation, given: ReadonlySet<string>): Promise<void> {
  const { io, settings } = context;
  const sandbox = io.env['SANDBOX_ETCD_ENDPOINTS'];
  if (!sandbox || mutation === false) return;
  const { endpoints } = mutation === true ? settings.client : mutation;
  // Through kubectl, even the sandbox's own address leads into a pod.
  const pod = mutation === true ? settings.route?.target.pod : undefined;
  const outside = endpoints.filter((endpoint) => endpoint !== '' && !includesEndpoint(sandbox.split(','), endpoint));
  if ((pod === undefined && outside.length === 0) || !isAttended(context)) return;

  const change = `changes ${pod === undefined ? outside.map(shownEndpoint).join(', ') : `the pod ${pod}`}, which is not the sandbox`;
  if (given.has('yes') && settings.yes) return context.report(warning`this command ${change}`);
  if (canAsk(io)) return confirm(io, false, { text: `This command ${change}. Go on?` });
  throw commandError(`this command ${change}: nothing was done`, [hint`give --yes if you mean that cluster`]);
}
