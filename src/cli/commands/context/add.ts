import { isIP } from 'node:net';
import { nodeFiles } from '../../../base/files/node-files.ts';
import { advice, etcdctl, explained, FileError, hint, printable, shellWord, warning } from '../../../base/index.ts';
import { defineCommand, type Arguments } from '../../program/command.ts';
import { confirm } from '../../io/confirm.ts';
import type { Context } from '../../program/context.ts';
import {
  type Addressed,
  type Connection,
  connectionFlags,
  connectionSpecs,
  distinctEndpoints,
  homeDirectory,
  hostsOf,
  includesEndpoint,
  isInCluster,
  kubeFlags,
  localSpecs,
  targetFlags,
  withoutOverridden,
} from '../../connection/index.ts';
import { completed, ContextStore, loginOfVariables, readsLocal } from '../../connection/contexts/index.ts';
import { badArgs } from '../../errors/errors.ts';
import { bool, type FlagSpecs, type FlagValues, freeText, string } from '../../flags/index.ts';
import { checkedEndpoints, discoverMembers } from './discover.ts';
import { fetchCertificates } from './fetch-certificates.ts';
import { requireLastingPaths } from './lasting-paths.ts';
import { connectionOfNode, connectionOfText, connectionOfVariables } from './source.ts';
import { pinned, routeProblem } from './through-kubectl.ts';

/** Returns the same flags, except that each of them refuses an empty value. */
const refusingEmpty = <Specs extends FlagSpecs>(specs: Specs): Specs => ({
  ...specs,
  ...Object.fromEntries(Object.entries(specs).map(([key, spec]) => [key, { ...spec, empty: 'refused' }])),
});

const sources = ['alias', 'context', 'flags', 'local'] as const;

const flags = {
  // A stored context would carry the mistake of an unset variable into every later command.
  ...refusingEmpty(connectionSpecs),
  ...localSpecs,
  from: string('', `where to read the connection from (${sources.join(', ')})`, { values: sources, empty: 'ignored' }),
  direct: bool(false, 'connect from this machine, even if the alias runs kubectl exec, ssh or another wrapper'),
  discover: bool(false, 'ask the cluster for the endpoints of all its members'),
  fetchCertificates: bool(
    false,
    "copy etcd's client certificate to this machine through kubectl, with a short-lived pod if necessary",
  ),
  fetchImage: freeText(
    '',
    'image for the pod of --fetch-certificates; it needs cat and sleep (default: an image on the node)',
    { empty: 'ignored' },
  ),
  protected: bool(
    false,
    'require confirmation for writes; a replaced context stays protected unless --protected=false',
  ),
} as const;

interface Options {
  readonly name: string;
  /** An alias or similar shell text; undefined or `-` for stdin. */
  readonly text: string | undefined;
  /**
   * The value of `--from`: where the connection settings come from. If empty, the command chooses between the flags,
   * the environment variables and this node's member.
   */
  readonly from: string;
  /** The values of `--local-member` and `--local-root`. */
  readonly node: { readonly member: string; readonly root: string };
  /** The connection flags on the command line. */
  readonly typed: Connection;
  readonly endpointLists: Arguments['endpointLists'];
  readonly isDirect: boolean;
  readonly discover: boolean;
  /** Undefined if certificates are not fetched. An empty `image` selects an image that is already on the node. */
  readonly fetch: { readonly image: string } | undefined;
  /**
   * Whether to protect the context, so that writes need confirmation. If undefined, a context that is replaced keeps
   * its setting.
   */
  readonly protect: boolean | undefined;
}

function options(values: FlagValues<typeof flags>, { args, given, endpointLists }: Arguments): Options {
  const [name, text] = args;
  if (name === undefined || args.length > 2) throw badArgs('context add takes a name and an optional alias');
  const isLocal = values.local || (!given.has('local') && Boolean(values.localMember || values.localRoot));
  const from = values.from || (text !== undefined ? 'alias' : isLocal ? 'local' : '');
  if (values.local && from !== 'local') throw badArgs(`--local and --from=${from} exclude each other`);
  if (from === 'local' && given.has('kubePod') && isLocal) throw badArgs('--local and --kube-pod exclude each other');
  if (from !== '' && !sources.some((source) => source === from)) {
    throw badArgs(`--from must be one of ${sources.join(', ')}, not "${from}"`);
  }
  if (text !== undefined && from !== 'alias') throw badArgs(`--from=${from} takes no alias argument`);
  const typed = connectionFlags.filter((flag) => given.has(flag));
  if (values.direct && given.has('kubePod')) throw badArgs('--direct and --kube-pod exclude each other');
  if (values.fetchCertificates && (values.direct || from === 'local'))
    throw badArgs(`--fetch-certificates and ${values.direct ? '--direct' : `--from=${from}`} exclude each other`);
  if (given.has('fetchImage') && !values.fetchCertificates)
    throw badArgs('--fetch-image requires --fetch-certificates');
  if (given.has('context')) throw badArgs('context add takes the name as an argument, not --context');
  return {
    name,
    text,
    from,
    node: { member: values.localMember, root: values.localRoot },
    typed: Object.fromEntries(typed.map((flag) => [flag, values[flag]])),
    endpointLists,
    isDirect: values.direct,
    discover: values.discover,
    fetch: values.fetchCertificates ? { image: values.fetchImage } : undefined,
    protect: given.has('protected') ? values.protected : undefined,
  };
}

async function run(context: Context, options: Options): Promise<void> {
  const { name, typed, discover, protect, fetch } = options;
  const { io, settings } = context;
  const store = new ContextStore(io);
  // Do not prompt here with --fetch-certificates, because the prompt for fetching also asks about replacing the
  // context.
  if (store.has(name) && fetch === undefined) await confirm(io, settings.yes, { text: `Replace the context ${name}?` });
  const amended = amends(context, store, options) ? store.read(name).context : undefined;
  const given = amended?.connection ?? (await connectionFrom(context, options));
  const whole = {
    ...(fetch && { kubePod: 'auto' }),
    ...withoutOverridden(given, (flag) => typed[flag] !== undefined),
    ...typed,
  };
  checkEndpoints(context, whole);
  const named =
    (whole.endpoints ?? whole.discoverySrv ?? whole.kubePod) ? whole : { endpoints: flags.endpoints.default, ...whole };
  const absolute = completed(named, '.', homeDirectory(io.env));
  const usesKubectl = kubeFlags.some((flag) => absolute[flag]);
  requireLastingPaths({ ...(usesKubectl && { kubeconfig: io.env['KUBECONFIG'] ?? '' }), ...absolute });
  const connection = usesKubectl ? await withRoute(context, store, absolute, options) : absolute;
  const previous = store.connectionOf(name);
  let stored: Connection;
  let isProtected: boolean;
  try {
    const lists = options.endpointLists?.lists;
    const knownAs = targetFlags.some((flag) => typed[flag] !== undefined) ? undefined : amended?.knownAs;
    const endpoints =
      lists && (await checkedEndpoints(context, withLogin(context, name, { connection, knownAs }), lists));
    const unchanged = { connection: { ...connection, ...(endpoints && { endpoints }) }, knownAs };
    const addressed = discover ? await withMembers(context, name, unchanged) : unchanged;
    warnOfFiles(context, connection);
    stored = withoutExportedPassword(context, addressed.connection, options);
    isProtected = await store.write(name, { ...addressed, connection: stored }, protect);
  } finally {
    store.releaseCertificates(previous);
    if (fetch !== undefined) store.releaseCertificates(connection);
  }
  for (const each of store.warnings) context.report(each);
  if (isProtected && protect === undefined)
    context.inform(`${name} stays protected; to remove the protection, use --protected=false`);
  const hosts = [hostsOf(stored.endpoints ?? [stored.discoverySrv ?? '']), stored.kubePod]
    .filter(Boolean)
    .join(' through ');
  const shown = hosts === 'auto' && io.stdout.isTty ? `through kubectl (${stored.kubeContext})` : hosts;
  context.print.outcome(`Context ${name}: ${printable(shown)}\n`, { context: name, hosts });
  if (io.isKubectlPlugin === true)
    context.inform(`The plugin has no current context. To use this context, add ${shellWord(`--context=${name}`)}`);
  else if (store.current !== name)
    context.inform(advice`To make it the current context: ${etcdctl`context use ${name}`}`);
}

/** Whether flags or variables describe a connection. The URLs of metrics and an exported password alone do not. */
function describesConnection(variables: Connection, typed: Connection): boolean {
  const { password: _, ...selecting } = variables;
  return Object.keys({ ...selecting, ...typed }).some((flag) => flag !== 'metricsUrls');
}

/** Whether the command changes only the settings that its flags name, and keeps the rest of a stored context. */
function amends({ io }: Context, store: ContextStore, { name, from, typed, protect, fetch }: Options): boolean {
  if (from !== '') return from === 'context';
  const isAmendment = protect !== undefined || fetch !== undefined || typed.metricsUrls !== undefined;
  return isAmendment && !describesConnection(connectionOfVariables(io), typed) && store.has(name);
}

async function connectionFrom(
  context: Context,
  { from, text, typed, isDirect, fetch, node }: Options,
): Promise<Connection> {
  if (from === 'alias') return connectionOfText(context, text, typed, isDirect ? 'direct' : fetch && 'pod');
  const variables = connectionOfVariables(context.io);
  const isGiven = describesConnection(variables, typed);
  const { env } = context.io;
  const isLocal = readsLocal(env) && !targetFlags.some((flag) => (typed[flag] ?? variables[flag]) !== undefined);
  if (from === 'flags' || (from === '' && ((isGiven && !isLocal) || fetch !== undefined))) return variables;
  const member = node.member || (env['ETCDCTL_LOCAL_MEMBER'] ?? '');
  const own = from === '' ? variables : {};
  const root = node.root || (env['ETCDCTL_LOCAL_ROOT'] ?? '');
  return { ...connectionOfNode(context, { member, root }, { ...own, ...typed }), ...own };
}

/** A password in a variable was kept out of files on purpose. The context finds it there again. */
function withoutExportedPassword(context: Context, connection: Connection, options: Options): Connection {
  const { env } = context.io;
  const { name, from, typed } = options;
  const { password, ...rest } = connection;
  const isTyped = typed.password !== undefined || typed.user?.includes(':') === true;
  // A typed user has displaced the password of the variables already.
  const secret = password || loginOfVariables(env, { name, connection })?.password;
  const exported = { ETCDCTL_PASSWORD: secret, ETCDCTL_USER: `${connection.user}:${secret}` };
  const [variable] = Object.entries(exported).find(([each, text]) => env[each] === text) ?? [];
  if (!secret || isTyped || from === 'context' || variable === undefined) return connection;
  const later =
    variable === 'ETCDCTL_USER'
      ? 'Export it as ETCDCTL_PASSWORD, because ETCDCTL_USER turns the current context off'
      : 'The context takes it from there while it is set';
  if (connection.user) context.report(`Not stored in the context: the password in ${variable}. ${later}`);
  return rest;
}

/** An empty entry usually comes from a variable that is not set, as in `--endpoints=$FIRST,$SECOND`. */
function checkEndpoints(context: Context, { endpoints = [] }: Connection): void {
  // Guides write a placeholder in brackets, as in --endpoints=[ENDPOINT].
  const placeholder = endpoints.find(
    (endpoint) =>
      /[[\]]/.test(endpoint) && !/^unixs?:/.test(endpoint) && !isIP(/\[(.*?)(%.*)?\]/.exec(endpoint)?.[1] ?? ''),
  );
  if (placeholder !== undefined)
    throw badArgs(`the endpoint ${printable(placeholder)} has brackets, but no address in them`, [
      hint`replace the placeholder with its value`,
    ]);
  const empty = endpoints.filter((endpoint) => endpoint.trim() === '').length;
  if (empty === 0) return;
  if (empty === endpoints.length)
    throw badArgs('the list of endpoints has only empty entries. A variable may be unset');
  context.report(warning`the list of endpoints has an empty entry. A variable may be unset`);
}

/**
 * Stores kubectl's current context in the connection, and tests that the etcd pod can be reached. An unreachable pod is
 * an error with --fetch-certificates, and otherwise a warning.
 */
async function withRoute(
  context: Context,
  store: ContextStore,
  connection: Connection,
  { name, typed, fetch }: Options,
): Promise<Connection> {
  const fixed = await pinned(context.io, connection);
  if (fetch !== undefined) {
    const contents = await fetchCertificates(context, fixed, { name, typed, isReplaced: store.has(name), ...fetch });
    return { ...fixed, ...store.writeCertificates(name, contents) };
  }
  const problem = await routeProblem(context.io, fixed, name);
  if (problem !== undefined) context.report(explained(warning`${problem.message}`, problem.details));
  return fixed;
}

/** The checks log in as every command of this context does, but the exported password is not stored. */
function withLogin({ io }: Context, name: string, { connection, knownAs = [] }: Addressed): Connection {
  return { ...connection, ...loginOfVariables(io.env, { name, connection, knownAs }) };
}

/** Replaces the given endpoints with the endpoints of all members. */
async function withMembers(
  context: Context,
  name: string,
  { connection, knownAs = [] }: Addressed,
): Promise<Addressed> {
  const { endpoints, undialed } = await discoverMembers(context, withLogin(context, name, { connection, knownAs }));
  return {
    connection: { ...withoutOverridden(connection, (flag) => flag === 'endpoints'), endpoints },
    knownAs: distinctEndpoints([...knownAs, ...undialed]).filter((address) => !includesEndpoint(endpoints, address)),
  };
}

/** Missing files are only a warning, because a context may be created before its files exist, or for another user. */
function warnOfFiles(context: Context, { cacert, cert, key, kubePod }: Connection): void {
  for (const path of [cacert, cert, key]) {
    if (path === undefined || (kubePod && isInCluster(path))) continue;
    try {
      nodeFiles.open(path, 'read').close();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      const useSudo = hint`add and use the context with sudo, or name a copy that you can read`;
      context.report(explained(warning`${error.message}`, error.code === 'EACCES' ? [useSudo] : []));
    }
  }
}

export const command = defineCommand({
  usage: '<name> [alias]',
  flags,
  offline: true,
  prints: () => ['outcome'],
  options,
  run,
});
