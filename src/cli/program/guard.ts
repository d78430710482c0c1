import { nodeFiles } from '../../base/files/node-files.ts';
import { attempt, shellWord, statIfPermitted } from '../../base/index.ts';
import { ClientError } from '../../client/index.ts';
import type { Mutation } from './command.ts';
import { canAsk, confirm } from '../io/confirm.ts';
import type { Context } from './context.ts';
import {
  accessFlags,
  type BypassedContext,
  bypassedContext,
  configFolder,
  globalFlags,
  hasOnlyCredentials,
  hostsOf,
  includesEndpoint,
  shownEndpoint,
  type StoredContext,
  targetFlags,
  type TargetTraits,
  variableName,
} from '../connection/index.ts';
import { CliError } from '../errors/errors.ts';
import { ExitCode } from '../errors/exit-codes.ts';
import { flagName } from '../flags/index.ts';
import { ContextStore, declinesContexts, readAnyEntry, readingContexts } from '../connection/contexts/index.ts';
import { isPersonAtShell, showsRemarks } from '../io/audience.ts';
import { guardSandbox } from './target/sandbox-guard.ts';

interface Guarded {
  readonly mutation: Mutation;
  /** The flags on the command line. */
  readonly given: ReadonlySet<string>;
  readonly bypassed: BypassedContext | undefined;
}

/**
 * Runs a command in a sandbox, or while a context is selected.
 * Warns if the target is not the selected context's cluster: before a read
 * only if the user has named that context. Requires confirmation before a write to a protected cluster.
 * @throws {CliError} exit code 1 without confirmation
 */
export async function runGuarded<Result>(
  context: Context,
  { mutation, given, bypassed }: Guarded,
  run: () => Promise<Result>,
): Promise<Result> {
  await guardSandbox(context, mutation, given);
  const used = context.settings.context;
  const action = mutation === true ? 'writing to' : 'reading from';
  if (bypassed !== undefined) await guardBypassed(context, bypassed, given, action);
  else if (used !== undefined) await guardUsed(context, used, given, action);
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

/**
 * Runs a read whose credentials make it pass over the current context, if there is one. A script that succeeds hears of
 * that only if it saves data, because the context may be the same cluster under another address.
 */
export async function readBesideContext(
  context: Context,
  { savesData }: TargetTraits,
  given: ReadonlySet<string>,
  run: () => Promise<number>,
): Promise<number> {
  if (savesData === true || isPersonAtShell(context.io)) {
    warnOfCurrentContext(context, given);
    return run();
  }
  let exitCode: number | undefined;
  try {
    return (exitCode = await run());
  } finally {
    if (exitCode !== ExitCode.Success) warnOfCurrentContext(context, given);
  }
}

function warnOfCurrentContext(context: Context, given: ReadonlySet<string>): void {
  const { io, settings } = context;
  // The kubectl plugin and the flags for this node's member say which cluster they mean.
  if (io.isKubectlPlugin === true || (settings.local !== undefined && LOCAL_FLAGS.some((flag) => given.has(flag))))
    return;
  const name = bypassedContext(io, given)?.name;
  if (name === undefined) return;
  const selected = readAnyEntry(new ContextStore(io), name);
  const usesDefault = selected.problem === '' && targetFlags.every((flag) => !selected.connection[flag]);
  const connection = usesDefault ? { endpoints: globalFlags.endpoints.default } : selected.connection;
  warnOfBypass(context, { ...selected, connection }, given, 'reading from');
}

const LOCAL_FLAGS = ['local', 'localMember', 'localRoot'];

type Action = 'reading from' | 'writing to';

const typedName = (flag: string, given: ReadonlySet<string>): string =>
  flag === 'endpoints' && given.has('onlyEndpoints') ? '--only-endpoints' : `--${flagName(flag)}`;

async function guardUsed(
  context: Context,
  used: StoredContext,
  given: ReadonlySet<string>,
  action: Action,
): Promise<void> {
  const { endpoints } = context.settings.client;
  const overrides = targetFlags.filter((flag) => given.has(flag)).map((flag) => typedName(flag, given));
  if (overrides.length > 0) warnOfRedirect(context, used, action, `${overrides.join(', ')} is set`);
  if (action === 'reading from') return;
  if (overrides.length === 0 && targetFlags.every((flag) => !used.connection[flag]))
    warnOfRedirect(context, used, action, 'it has no endpoints');
  if (overrides.length > 0 && !used.isProtected) await guardDestination(context, foreignEndpoints(used, endpoints));
  await announceChange(context, used, endpoints);
}

async function guardBypassed(
  context: Context,
  bypassed: BypassedContext,
  given: ReadonlySet<string>,
  action: Action,
): Promise<void> {
  const { settings } = context;
  const { name, isScripted } = bypassed;
  const selected: StoredContext = storedContexts(context).find((each) => each.name === name) ?? {
    name,
    connection: {},
    isProtected: false,
  };
  warnOfBypass(context, selected, given, action);
  if (action === 'reading from') return;
  const { endpoints } = settings.client;
  const mayBeSamePod = selected.isProtected && settings.route?.hasPod(selected.connection.kubePod ?? '') === true;
  if (!isScripted && (mayBeSamePod || protects(selected, [...endpoints, ...advertisedUrls(context, given)])))
    await announceChange(context, selected, endpoints);
}

/**
 * The URLs by which a context may know the local member. --local connects through loopback if it can, but a context
 * stores the advertised URL.
 */
const advertisedUrls = ({ settings }: Context, given: ReadonlySet<string>): readonly string[] =>
  given.has('endpoints') ? [] : (settings.local?.advertisedUrls ?? []);

function warnOfBypass(context: Context, selected: StoredContext, given: ReadonlySet<string>, action: Action): void {
  const { io, settings } = context;
  const advertised = advertisedUrls(context, given);
  if (foreignEndpoints(selected, advertised).length < advertised.length) return;
  // If the user typed --local, the target is intended, so do not warn that it is outside the selected context. A
  // protected context still requires confirmation.
  if (settings.local && given.has('local')) return;
  const causes = [...(settings.local ? LOCAL_FLAGS : []), ...accessFlags]
    .filter((flag) => given.has(flag) || io.env[variableName(flag)])
    .map((flag) => (given.has(flag) ? typedName(flag, given) : variableName(flag)));
  const cause = causes.length === 0 ? "the plugin uses kubectl's context" : `${causes.join(', ')} is set`;
  const hint = `hint: add --context=${shellWord(selected.name)} to use that context, or --context="" to silence this warning`;
  const isUnintended = !settings.local && hasOnlyCredentials(io.env, given);
  warnOfRedirect(context, selected, action, isUnintended ? `${cause}\n  ${hint}` : cause);
}

/** Checks whether endpoints that were given directly belong to a protected context. */
async function guardDestination(context: Context, endpoints: readonly string[]): Promise<void> {
  const warn = (name: string): void =>
    context.note(`Warning: the file of the context ${name} cannot be read, so its protection is not checked`);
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

const foreignEndpoints = ({ connection }: StoredContext, endpoints: readonly string[]): readonly string[] =>
  endpoints.filter((endpoint) => !includesEndpoint(connection.endpoints ?? [], endpoint));

const protects = (stored: StoredContext, endpoints: readonly string[]): boolean =>
  stored.isProtected && foreignEndpoints(stored, endpoints).length < endpoints.length;

/** Whether the command and a context both connect directly, or both through pods of one etcd cluster. */
function sharesRoute({ settings: { route } }: Context, { connection }: StoredContext): boolean {
  const { kubePod, kubeContext = '', kubeconfig = '' } = connection;
  if (route === undefined || !kubePod) return route === undefined && !kubePod;
  return route.hasPod(kubePod) && route.target.context === kubeContext && route.target.kubeconfig === kubeconfig;
}

/**
 * Warns that a command goes to a different cluster than the context's. Unlike most warnings, it is also printed when a
 * script succeeds.
 */
function warnOfRedirect(context: Context, stored: StoredContext, action: Action, cause: string): void {
  const { client, route } = context.settings;
  const through = route === undefined ? '' : ` through ${route.target.namespace}/${route.target.pod}`;
  const isSameRoute = sharesRoute(context, stored);
  // No warning is needed if the command and the context go through pods of the same etcd cluster. If they go through
  // different clusters' pods, or only one of them uses kubectl, equal addresses do not mean the same cluster.
  if (isSameRoute && route !== undefined) return;
  const foreign = isSameRoute ? foreignEndpoints(stored, client.endpoints) : client.endpoints;
  if (foreign.length === 0) return;
  context.note(
    `Warning: ${action} ${foreign.map(shownEndpoint).join(', ')}${through}, which is not in the context ${stored.name}: ${cause}`,
  );
}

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
  if (needsAnswer ? io.stderr.isTty : showsRemarks(io)) context.note(where);
  if (!needsAnswer) return;
  if (!canAsk(io)) {
    throw new CliError(ExitCode.Error, `the context ${name} is protected: nothing was done`, {
      details: [`hint: give --yes to change ${where}`],
    });
  }
  await confirm(io, false, { text: 'This context is protected.', expected: name });
}

/** Adds the context's name to a request error, because the command line may not show that a context was used. */
function withContextNote(error: unknown, name: string): unknown {
  if (!(error instanceof ClientError)) return error;
  const { kind, message, code, explanations } = error;
  return new ClientError(kind, message, {
    ...(code !== undefined && { code }),
    explanations: [...explanations, { cause: `the connection settings came from the context ${name}` }],
    cause: error,
  });
}
