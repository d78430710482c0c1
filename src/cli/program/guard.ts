/** Asks for confirmation before a command changes a protected cluster, or a cluster outside the user's sandbox. */
import { nodeFiles } from '../../base/files/node-files.ts';
import { attempt, hint, statIfPermitted, warning } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import type { Mutation } from './command.ts';
import { canAsk, confirm } from '../io/confirm.ts';
import type { Context } from './context.ts';
import {
  addressesOf,
  configFolder,
  hasTargetVariable,
  hostsOf,
  includesEndpoint,
  type StoredContext,
  targetFlags,
} from '../connection/index.ts';
import { commandError } from '../errors/errors.ts';
import { ContextStore, declinesContexts, readingContexts } from '../connection/contexts/index.ts';
import { showsRemarks } from '../io/audience.ts';
import { guardSandbox } from './target/sandbox-guard.ts';

interface Guarded {
  readonly mutation: Mutation;
  /** The flags on the command line. */
  readonly given: ReadonlySet<string>;
  /** The name of a selected context that a write does not use, because of other flags or variables. */
  readonly replaced: string | undefined;
}

/**
 * Runs a command in a sandbox, or while a context is selected.
 * @throws {CliError} exit code 1 without confirmation
 */
export async function runGuarded<Result>(
  context: Context,
  { mutation, given, replaced }: Guarded,
  run: () => Promise<Result>,
): Promise<Result> {
  await guardSandbox(context, mutation, given);
  const used = context.settings.context;
  if (replaced !== undefined) await guardReplaced(context, replaced, given);
  if (used !== undefined && mutation === true) await guardUsed(context, used, given);
  if (typeof mutation === 'object') {
    // A destination is checked even if the source uses no context. If that cannot be done, the user may decline it.
    const isDeclined = used === undefined && declinesContexts(context.io.env, given);
    if (!isDeclined || attempt(() => storedContexts(context))) await guardDestination(context, mutation.endpoints);
  }
  try {
    return await run();
  } catch (error) {
    throw used === undefined ? error : withContextNote(error, used.name);
  }
}

async function guardUsed(context: Context, used: StoredContext, given: ReadonlySet<string>): Promise<void> {
  const { endpoints } = context.settings.client;
  if (targetFlags.some((flag) => given.has(flag)) && !used.isProtected)
    await guardDestination(context, foreignEndpoints(used, endpoints));
  await announceChange(context, used, endpoints);
}

async function guardReplaced(context: Context, name: string, given: ReadonlySet<string>): Promise<void> {
  const { io, settings } = context;
  // Scripts for Go's etcdctl set their endpoints in a variable, and know nothing of the current context.
  if (io.env['ETCDCTL_CONTEXT'] === undefined && hasTargetVariable(io.env)) return;
  const selected = storedContexts(context).find((each) => each.name === name);
  if (selected?.isProtected !== true) return;
  const { endpoints } = settings.client;
  // --local connects through loopback if it can, but a context stores the advertised URL.
  const advertisedUrls = given.has('endpoints') ? [] : (settings.local?.advertisedUrls ?? []);
  const mayBeSamePod = settings.route?.hasPod(selected.connection.kubePod ?? '') === true;
  if (mayBeSamePod || protects(selected, [...endpoints, ...advertisedUrls]))
    await announceChange(context, selected, endpoints);
}

/** Checks whether endpoints that were given directly belong to a protected context. */
async function guardDestination(context: Context, endpoints: readonly string[]): Promise<void> {
  const warn = (name: string): void =>
    context.report(warning`the file of the context ${name} cannot be read, so its protection is not checked`);
  const found = storedContexts(context, warn).find((stored) => protects(stored, endpoints));
  if (found !== undefined) await announceChange(context, found, endpoints);
}

/** Includes the contexts whose files are refused, because they still protect their clusters. */
function storedContexts({ io }: Context, onUnreadable?: (name: string) => void): readonly StoredContext[] {
  const folder = configFolder(io.env);
  return readingContexts(() => {
    if (folder === undefined || !statIfPermitted(nodeFiles, `${folder}/contexts`)) return [];
    const store = new ContextStore(io);
    return store.names().flatMap((name) => {
      const stored = store.protectionOf(name);
      if (stored === undefined) onUnreadable?.(name);
      return stored ?? [];
    });
  });
}

const foreignEndpoints = (stored: StoredContext, endpoints: readonly string[]): readonly string[] =>
  endpoints.filter((endpoint) => !includesEndpoint(addressesOf(stored), endpoint));

const protects = (stored: StoredContext, endpoints: readonly string[]): boolean =>
  stored.isProtected && foreignEndpoints(stored, endpoints).length < endpoints.length;

/**
 * Tells a person which cluster is about to change. For a protected context, the user must type its name or pass
 * `--yes`.
 */
async function announceChange(
  context: Context,
  { name, isProtected }: StoredContext,
  endpoints: readonly string[],
): Promise<void> {
  const { io, settings } = context;
  const where = `${name}: ${hostsOf(endpoints)}`;
  const needsAnswer = isProtected && !settings.yes;
  if (needsAnswer ? io.stderr.isTty : showsRemarks(context)) context.report(where);
  if (!needsAnswer) return;
  if (!canAsk(io)) {
    throw commandError(`the context ${name} is protected: nothing was done`, [hint`give --yes to change ${where}`]);
  }
  await confirm(io, false, { text: 'This context is protected.', expected: name });
}

/** Adds the context's name to a request error, because the command line may not show that a context was used. */
export function withContextNote(error: unknown, name: string): unknown {
  // The error of a second cluster already names its own context.
  if (!(error instanceof ClientError) || error.explanations.some(({ isOrigin }) => isOrigin)) return error;
  const note = { cause: `the connection settings came from the context ${name}`, isOrigin: true };
  return error.with({ explanations: [...error.explanations, note], cause: error });
}
