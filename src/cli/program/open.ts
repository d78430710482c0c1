/** Opens the context in which a command runs, and guards the cluster while the command runs. */
import { replacedContext } from '../connection/index.ts';
import { withAdviser } from '../io/run.ts';
import type { Invocation } from './invocation.ts';
import { LiveContext } from './live-context.ts';
import type { Target } from './target/target.ts';

/**
 * Asks the servers only if the command line may name more than one cluster.
 * @throws the target's failure, after a command that diagnoses has reported on it
 */
export async function open(given: Invocation, target: Target): Promise<LiveContext> {
  const invocation = withAdviser(given, target.adviser);
  const { command, options } = invocation;
  if (target.settings === undefined) {
    const { openWithoutCluster } = await import('./without-cluster.ts');
    return openWithoutCluster(invocation, target);
  }
  const { createPrinter } = await import('../printers/index.ts');
  const isDryRun = invocation.flags['dryRun'] === true;
  const print =
    invocation.metrics?.print ?? (await createPrinter(invocation, target.settings, invocation.responses, isDryRun));
  const { endpointLists, typed } = invocation;
  const mayNameSeveral = endpointLists !== undefined || (target.settings.local !== undefined && typed.has('endpoints'));
  let { settings } = target;
  if (mayNameSeveral) {
    const { checkEndpoints } = await import('./target/check-endpoints.ts');
    settings = await checkEndpoints(invocation, new LiveContext(invocation, settings, print, target.openClient));
  }
  const waits = typeof command.waits === 'function' ? command.waits(options, settings) : command.waits;
  return new LiveContext(invocation, settings, print, target.openClient, waits);
}

/** Asks before `run` changes a protected cluster or leaves a sandbox. Closes the context afterwards. */
export async function guarded<Result>(
  invocation: Invocation,
  context: LiveContext,
  run: () => Promise<Result>,
): Promise<Result> {
  const { io, command, mutation } = invocation;
  const given = new Set(invocation.typed.keys());
  const { settings } = context;
  const replaced = mutation === true && !settings.context ? replacedContext(io, given, 'write') : undefined;
  try {
    const mayLeaveSandbox = mutation !== false && Boolean(io.env['SANDBOX_ETCD_ENDPOINTS']);
    if (!settings.context && !replaced && !mayLeaveSandbox && typeof mutation === 'boolean') return await run();
    const { runGuarded } = await import('./guard.ts');
    return await runGuarded(context, { mutation, given, replaced }, run);
  } catch (error) {
    if (!command.takesKey || (settings.client.user ?? settings.client.tls) === undefined) throw error;
    const { withAllowedKeys } = await import('./denied-hint.ts');
    throw await withAllowedKeys(context, error, mutation === true);
  } finally {
    if (io.endsWithCommand !== true) context.close();
  }
}
