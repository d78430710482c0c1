import { warning } from '../../base/index.ts';
import type { PrintedConnection } from '../../base/advice/render.ts';
import { trimSpace } from '../../base/go/space.ts';
import type { ClientConfig, TlsFiles } from '../../client/index.ts';
import type { Destination } from './contexts/admit.ts';
import { chooseContext, mayHaveContexts, localFlagsOf, replacedContext } from './contexts/choose.ts';
import { accessFlags, kubeFlags, targetFlags } from './contexts/connection.ts';
import { readCredentials } from './credentials.ts';
import { badArgs } from '../errors/errors.ts';
import { connectionSpecs, type GlobalValues } from './globals.ts';
import type { Run } from '../io/run.ts';
import type { Route } from './kubectl/route.ts';
import { imitates } from '../io/release-traits.ts';
import { printedConnection } from './printed-connection.ts';
import { formatOf, type Settings, type SettingsSource } from './settings.ts';
import { refuseEmptyFlags } from '../flags/index.ts';

type Typed = ReadonlyMap<string, unknown>;

/** The source of a command's connection: this node's member, a context, or flags and variables. */
export interface Choice {
  /** Reads files, asks for a password, and runs kubectl, as far as this source needs that. */
  settings(): Promise<Settings>;
  /** Returns the connection of suggested commands. The settings can make it more exact. */
  readonly printed: (settings?: Settings) => PrintedConnection;
}

/**
 * @param source the global flags, merged with their variables
 * @param typed the flags on the command line, with their values
 * @throws {CliError} exit code 1 if `admitTarget` refuses the connection
 */
export async function chooseConnection(run: Run, source: SettingsSource, typed: Typed): Promise<Choice> {
  const { io } = run;
  refuseEmptyFlags(connectionSpecs, typed);
  if (usesLocal(run, source, typed)) return localChoice(run, source, typed);
  // As a kubectl plugin, etcdctl follows kubectl's current context instead of its own current context.
  const env = io.isKubectlPlugin === true ? { ETCDCTL_CONTEXT: '', ...io.env } : io.env;
  let name = chooseContext(env, typed);
  if (name === '' && (env['ETCDCTL_PASSWORD'] || env['ETCDCTL_USER']) && mayHaveContexts(env))
    name = (await import('./contexts/login.ts')).contextOfLogin(io, env, typed);
  return name === '' ? directChoice(run, source, typed) : contextChoice(run, name, source, typed);
}

async function localChoice(run: Run, source: SettingsSource, typed: Typed): Promise<Choice> {
  const { applyLocal, ownSettings, printedLocal, withLocal } = await import('./local/apply.ts');
  const own = ownSettings(run, source, typed);
  return {
    printed: () => printedLocal(run.io, own),
    async settings() {
      const applied = { ...source, ...applyLocal(run, own, source.set) };
      const { advertisedUrls } = applied.local;
      // Like an alias's endpoints, its `--local` must not beat a context that the user has named.
      if (localFlagsOf(typed).length === 0 || run.io.env['ETCDCTL_CONTEXT'])
        await admitReplacing(run, { ...applied, advertisedUrls }, typed);
      return withLocal(await settingsOf(run, applied), applied);
    },
  };
}

async function contextChoice(run: Run, name: string, source: SettingsSource, typed: Typed): Promise<Choice> {
  const { applyContext } = await import('./contexts/apply.ts');
  const { admitTarget } = await import('./contexts/admit.ts');
  const given = new Set(typed.keys());
  const { context, ...applied } = { ...source, ...applyContext(run, name, source, typed) };
  await admitTarget(run, context, { ...applied, given });
  const isUnchanged = !accessFlags.some((flag) => typed.has(flag));
  return {
    printed: () => ({
      ...printedConnection(run.io, { ...applied, set: given }, name),
      ...(!typed.has('context') && { implicitContext: name }),
      avoidsAlias: isUnchanged,
    }),
    settings: async () => ({ ...(await settingsOf(run, applied, isUnchanged ? name : undefined)), context }),
  };
}

async function directChoice(run: Run, given: SettingsSource, typed: Typed): Promise<Choice> {
  const { io } = run;
  const searches = io.isKubectlPlugin === true && !given.set.has('kubePod');
  const source = searches ? { ...given, flags: { ...given.flags, kubePod: 'auto' } } : given;
  await admitReplacing(run, source, typed);
  if (io.env['ETCDCTL_CONTEXT'] && !typed.has('context'))
    run.reporter.inform(warning`ETCDCTL_CONTEXT is ignored: another flag or variable sets the connection`);
  return {
    printed: (settings) => printedConnection(io, settings?.route ? withPod(source, settings.route) : source, ''),
    async settings() {
      const settings = await settingsOf(run, source);
      if (settings.route !== undefined) return settings;
      const suggestion: Settings['suggestion'] = async (_, hasNoListener) =>
        (await import('./unreached-hint.ts')).unreachedHint(io, given, hasNoListener);
      return { ...settings, suggestion };
    },
  };
}

/**
 * Suggested commands name the pod that was found. With `--kube-pod=auto` they would search again, and could reach another
 * cluster if kubectl's current context has changed.
 */
const withPod = (source: SettingsSource, { target }: Route): SettingsSource => ({
  ...source,
  flags: { ...source.flags, kubePod: `${target.namespace}/${target.pod}` },
  set: new Set([...source.set, 'kubePod']),
});

/** Checks a connection that takes the place of a selected context. */
async function admitReplacing(run: Run, destination: Omit<Destination, 'given'>, typed: Typed): Promise<void> {
  const given = new Set(typed.keys());
  const replaced = replacedContext(run.io, given, destination.use);
  if (replaced === undefined) return;
  const { admitTarget } = await import('./contexts/admit.ts');
  await admitTarget(run, replaced, { ...destination, given });
}

/**
 * ETCDCTL_LOCAL is ignored if anything else names a cluster, so that the node's certificates are never sent to another
 * cluster.
 */
function usesLocal({ io, reporter }: Run, { flags, set }: SettingsSource, typed: Typed): boolean {
  if (localFlagsOf(typed).length > 0) return true;
  const isInvalid = Boolean(io.env['ETCDCTL_LOCAL']) && !set.has('local');
  if (!flags.local && !isInvalid) return false;
  const isNamed =
    io.isKubectlPlugin === true || Boolean(typed.get('context')) || targetFlags.some((flag) => set.has(flag));
  // An invalid ETCDCTL_LOCAL is an error. If it were ignored, the command would go to the current context's cluster
  // instead of this node's member.
  if (isInvalid && !isNamed) throw badArgs('invalid ETCDCTL_LOCAL: set it to true or false');
  if (isNamed && !isInvalid)
    reporter.inform(warning`ETCDCTL_LOCAL is ignored: another flag or variable names the cluster`);
  return !isNamed;
}

/**
 * Validates the flags. Prompts for a password if only a user name was given. Contacts no etcd server;
 * with --discovery-srv it sends DNS queries, and with --kube-pod it runs kubectl.
 * @param contextName the context that has exactly this connection, if any
 */
export async function settingsOf(run: Run, source: SettingsSource, contextName?: string): Promise<Settings> {
  const { flags, set } = source;
  if (flags.debug) {
    run.reporter.release();
    (await import('./print-effective.ts')).printEffective(run.io, flags);
  }
  const found = flags.discoverySrv !== '' && flags.onlyEndpoints.length === 0 ? await discovered(run, flags) : [];
  const endpoints = found.length > 0 ? found : flags.endpoints.map(trimSpace);
  const tls = tlsFiles(run, flags, endpoints);
  const hasLogin = flags.user !== '' && flags.authJwtToken === '';
  const user = hasLogin ? await readCredentials(run, flags, 'Password: ', source.beforeLoginPrompt) : undefined;
  const metricsUrls = flags.metricsUrls.map((url) => url.trim()).filter((url) => url !== '');
  const client: ClientConfig = {
    endpoints,
    dialTimeoutMs: flags.dialTimeout,
    keepAliveTimeMs: flags.keepaliveTime,
    keepAliveTimeoutMs: flags.keepaliveTimeout,
    maxRequestBytes: flags.maxRequestBytes,
    maxReceiveBytes: flags.maxRecvBytes,
    ...networkVariables(run),
    ...(metricsUrls.length > 0 && { metricsUrls }),
    ...(tls && { tls }),
    ...(user && { user }),
    ...(flags.authJwtToken !== '' && { jwt: flags.authJwtToken }),
  };
  const usesKubectl = kubeFlags.some((flag) => flags[flag] || set.has(flag));
  return {
    format: formatOf(flags.writeOut, source.hasMetrics),
    hex: flags.hex,
    debug: flags.debug,
    commandTimeoutMs: flags.commandTimeout,
    hasExplicitTimeout: set.has('commandTimeout'),
    yes: flags.yes,
    ...(usesKubectl ? await routed(run, source, client, contextName) : { client }),
  };
}

async function routed(
  run: Run,
  { flags, set, examinesStoppedPod }: SettingsSource,
  client: ClientConfig,
  contextName: string | undefined,
): Promise<Pick<Settings, 'client' | 'route'>> {
  const { openRoute } = await import('./kubectl/route.ts');
  const { endpoints: _, ...withoutEndpoints } = flags;
  return openRoute(
    run,
    set.has('endpoints') || flags.discoverySrv !== '' ? flags : withoutEndpoints,
    client,
    contextName,
    examinesStoppedPod,
  );
}

/** The proxy and certificate variables that all Go programs use. An empty variable counts as unset. */
function networkVariables(run: Run): Pick<ClientConfig, 'variables'> {
  const { io } = run;
  const proxyNames = imitates(run, 'ignoresProxy') ? [] : ['HTTPS_PROXY', 'https_proxy', 'NO_PROXY', 'no_proxy'];
  const variables: Record<string, string> = {};
  for (const name of [...proxyNames, 'SSL_CERT_FILE', 'SSL_CERT_DIR']) if (io.env[name]) variables[name] = io.env[name];
  return Object.keys(variables).length === 0 ? {} : { variables };
}

function tlsFiles(run: Run, flags: GlobalValues, endpoints: readonly string[]): TlsFiles | undefined {
  const skipSelectsTls =
    flags.insecureSkipTlsVerify &&
    (!imitates(run, 'skipVerifySelectsNoTls') || endpoints.some((url) => /^(https|unixs):/.test(url)));
  const serverName = flags.insecureDiscovery ? '' : flags.discoverySrv;
  const isWanted = flags.cert || flags.key || flags.cacert || serverName || skipSelectsTls || !flags.insecureTransport;
  if (!isWanted) return undefined;
  return {
    certFile: flags.cert,
    keyFile: flags.key,
    caFile: flags.cacert,
    serverName,
    skipVerify: flags.insecureSkipTlsVerify,
  };
}

async function discovered({ reporter }: Run, flags: GlobalValues): Promise<readonly string[]> {
  const { discoverEndpoints } = await import('../../client/endpoints/discovery.ts');
  return discoverEndpoints({
    domain: flags.discoverySrv,
    serviceName: flags.discoverySrvName,
    acceptInsecure: flags.insecureDiscovery,
    warn: (line) => reporter.inform(line),
  });
}
