/** Decides whether a command may go to its target while a context is selected. No request is sent to etcd for that. */
import { attempt, explained, hint, printable, shellWord, warning } from '../../../base/index.ts';
import { type CliError, commandError } from '../../errors/errors.ts';
import { flagName } from '../../flags/index.ts';
import type { Io } from '../../io/io.ts';
import type { Run } from '../../io/run.ts';
import { variableName } from '../environment.ts';
import { globalFlags } from '../globals.ts';
import { includesEndpoint, shownEndpoint } from '../hosts.ts';
import type { SettingsSource } from '../settings.ts';
import { hasOnlyCredentials, hasSelectingVariable, readingContexts } from './choose.ts';
import {
  accessFlags,
  type Addressed,
  addressesOf,
  type Connection,
  secretFlags,
  type StoredContext,
  targetFlags,
} from './connection.ts';
import { ContextStore } from './store.ts';

/** Where a command would connect, after its flags, its variables, a context or `--local` have been merged. */
export interface Destination extends SettingsSource {
  /** The flags on the command line. */
  readonly given: ReadonlySet<string>;
  /** Further URLs by which a context may know the only endpoint. */
  readonly advertisedUrls?: readonly string[] | undefined;
}

/**
 * Refuses a command that would leave the cluster of the selected context by mistake. Warns if a command may do so on
 * purpose.
 * @param selected the context that the command uses, or the name of a context that other settings replace
 * @throws {CliError} exit code 1 for a refusal
 */
export async function admitTarget(run: Run, selected: StoredContext | string, destination: Destination): Promise<void> {
  const { io, reporter } = run;
  const { given, use = 'read' } = destination;
  const isUsed = typeof selected !== 'string';
  const isNamed = given.has('context') || Boolean(io.env['ETCDCTL_CONTEXT']);
  const context = isUsed ? selected : readReplaced(io, selected, isNamed);
  const hasTarget = targetFlags.some((flag) => context.connection[flag]);
  const expected = hasTarget ? context : { connection: { endpoints: globalFlags.endpoints.default } };
  const cause = causeOf(io, given, isUsed);
  const outside = await outsideOf(io, expected, destination);
  if (outside === undefined) {
    if (isUsed && !hasTarget && use === 'write')
      reporter.report(warning`writing to the default endpoint, because the context ${context.name} has no endpoints`);
    return;
  }

  const problem = `${outside.place}, which is not in the context ${context.name}`;
  const useContext = wayInto(context, io, given);
  const lacksTarget = !isUsed && hasOnlyCredentials(io.env, given);
  const refuse = (fix: string): CliError =>
    commandError(`${cause}, so the command would go to ${problem}: nothing was done`, [
      hint`${fix}`,
      hint`to use no context, add --context=""`,
    ]);
  if (isNamed && hasTarget && outside.isUnrelated) {
    const isFlagToBlame = [...targetFlags, 'local'].some((flag) => given.has(flag));
    throw refuse(isFlagToBlame ? FOR_FLAGS : useContext);
  }
  const goesToDefault = lacksTarget && destination.flags.kubePod === '' && destination.advertisedUrls === undefined;
  const isUnmeant = hasOnlyLogin(io, given) || (goesToDefault && destination.mayUseDefault !== true);
  if (use === 'write' && !isUsed && isUnmeant) throw refuse(useContext);
  const hasLogin = secretFlags.some((flag) => given.has(flag) || hasSelectingVariable(io.env, flag));
  if (destination.isOwnCheck && goesToDefault && hasLogin) throw refuse(useContext);

  const hints = lacksTarget ? [hint`${useContext}, or --context="" to silence this warning`] : [];
  const message = explained(warning`${use === 'write' ? 'writing to' : 'reading from'} ${problem}: ${cause}`, hints);
  // The current context may be the same cluster under another address, so a script's successful read stays silent.
  if (isNamed || use !== 'read') reporter.report(message);
  else reporter.inform(message);
}

const FOR_FLAGS =
  'if an alias adds that flag, begin the line with "command". For another member of that cluster, write --only-endpoints=URL';

/** `--context` ignores the login in the variables, unless the context has its user. */
function wayInto({ name, connection, isProtected }: StoredContext, { env }: Io, given: ReadonlySet<string>): string {
  const named = `--context=${shellWord(name)}`;
  const hasExportedLogin = secretFlags.some((flag) => env[variableName(flag)]);
  if (!hasExportedLogin || secretFlags.some((flag) => connection[flag])) return `add ${named} to use that context`;
  // Only `--context` brings the context's protection, and overrides the variables of another target.
  const [user] = env['ETCDCTL_USER']?.split(':') ?? [];
  if (isProtected || given.has('context') || targetFlags.some((flag) => env[variableName(flag)]))
    return `add ${named}${user ? ` --user=${shellWord(user)}` : ''} to use that context`;
  const flags = accessFlags.flatMap((flag) => {
    const isOpen = connection[flag] !== undefined && !given.has(flag) && !env[variableName(flag)];
    return isOpen ? `--${flagName(flag)}=${shellWord(String(connection[flag]))}` : [];
  });
  return `add ${flags.join(' ')} to use your login with that context's cluster`;
}

/** @throws {CliError} if the user has named a context that does not exist */
function readReplaced(io: Io, name: string, isNamed: boolean): StoredContext {
  const found = attempt(() => new ContextStore(io).protectionOf(name));
  if (found !== undefined) return found;
  if (isNamed) return readingContexts(() => new ContextStore(io).read(name).context);
  return { name, isProtected: false, connection: { endpoints: [] } };
}

/** Whether a user, a password or a token is the only connection setting. */
function hasOnlyLogin({ env, isKubectlPlugin }: Io, given: ReadonlySet<string>): boolean {
  const set = [...accessFlags, 'local'].filter((flag) => given.has(flag) || env[variableName(flag)]);
  return isKubectlPlugin !== true && set.every((flag) => secretFlags.some((secret) => secret === flag));
}

/** Names the settings that take precedence over the context. */
function causeOf({ env }: Io, given: ReadonlySet<string>, isUsed: boolean): string {
  const flags = isUsed ? [...targetFlags, 'discoverySrvName'] : ['local', ...accessFlags];
  const names = flags.flatMap((flag) => {
    const written = flag === 'endpoints' && given.has('onlyEndpoints') ? 'onlyEndpoints' : flag;
    if (written === 'endpoints' && env[variableName('onlyEndpoints')]) return variableName('onlyEndpoints');
    if (given.has(flag)) return `--${flagName(written)}`;
    return !isUsed && hasSelectingVariable(env, flag) ? variableName(flag) : [];
  });
  return names.length === 0 ? "the plugin uses kubectl's context" : `${names.join(', ')} is set`;
}

interface Outside {
  /** The endpoints, the pod or the domain. */
  readonly place: string;
  /** Whether the place has nothing in common with the context, and was not chosen with `--only-endpoints`. */
  readonly isUnrelated: boolean;
}

/** Returns the part of a destination that is not in a context's connection, or undefined if there is no such part. */
export async function outsideOf(io: Io, stored: Addressed, destination: Destination): Promise<Outside | undefined> {
  const context = stored.connection;
  const { flags, given, endpointLists = [flags.endpoints], advertisedUrls = [] } = destination;
  if (flags.kubePod !== '' && !(await sharesRoute(io, context, flags)))
    return { place: `the pod ${printable(flags.kubePod)}`, isUnrelated: true };
  if (flags.discoverySrv !== '' && flags.onlyEndpoints.length === 0) {
    const isSame =
      flags.discoverySrv === context.discoverySrv && flags.discoverySrvName === (context.discoverySrvName ?? '');
    return isSame ? undefined : { place: `the domain ${printable(flags.discoverySrv)}`, isUnrelated: true };
  }
  if (flags.kubePod !== '' && (context.endpoints === undefined || !destination.set.has('endpoints'))) return undefined;

  // An address behind a pod is not the same address as on this machine.
  const known = context.kubePod && flags.kubePod === '' ? [] : addressesOf(stored);
  const isKnown = (endpoint: string): boolean => includesEndpoint(known, endpoint);
  const unknown = flags.endpoints.filter((endpoint) => !isKnown(endpoint));
  if (unknown.length === 0 || advertisedUrls.some(isKnown)) return undefined;
  const hasUnrelatedList = endpointLists.some((list) => !list.some(isKnown));
  return {
    place: unknown.map(shownEndpoint).join(', '),
    isUnrelated: hasUnrelatedList && !given.has('onlyEndpoints'),
  };
}

/** Whether a command goes through a pod of the same etcd cluster as a context. */
async function sharesRoute(io: Io, context: Connection, command: Connection): Promise<boolean> {
  const { kubePod, kubeContext = '', kubeconfig = '' } = context;
  if (!kubePod || kubeContext !== command.kubeContext || kubeconfig !== command.kubeconfig) return false;
  if (kubePod === command.kubePod) return true;
  const { locate, targetOf } = await import('../kubectl/index.ts');
  const podsOf = async (connection: Connection) => (await locate(io, connection)).pods;
  const [own, { named, all }] = await Promise.all([podsOf(context).catch(() => undefined), podsOf(command)]);
  // If the context's pod is gone, our error tells the user to name another pod.
  if (own === undefined) return ['', named.namespace].includes(targetOf(context).namespace);
  return own.named.namespace === named.namespace && all.some(({ name }) => name === own.named.name);
}
