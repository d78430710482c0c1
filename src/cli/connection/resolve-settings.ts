import { warning } from '../../base/index.ts';
import { trimSpace } from '../../base/go/space.ts';
import type { ClientConfig, TlsFiles } from '../../client/index.ts';
import type { Destination } from './contexts/admit.ts';
import { chooseContext, localFlagsOf, replacedContext } from './contexts/choose.ts';
import { accessFlags, kubeFlags, type StoredContext, targetFlags } from './contexts/connection.ts';
import { readCredentials } from './credentials.ts';
import { badArgs } from '../errors/errors.ts';
import { connectionSpecs, type GlobalValues } from './globals.ts';
import type { Io } from '../io/io.ts';
import { imitates } from '../io/release-traits.ts';
import { printedConnection } from './printed-connection.ts';
import { formatOf, type Settings, type SettingsSource } from './settings.ts';
import { refuseEmptyFlags } from '../flags/index.ts';

/**
 * Converts the merged global flags to settings, with the connection of a context if one is in force.
 * @param typed the flags on the command line, with their values
 * @throws {CliError} exit code 1 if `admitTarget` refuses the connection
 */
export async function resolveSettings(
  io: Io,
  source: SettingsSource,
  typed: ReadonlyMap<string, unknown>,
): Promise<Settings> {
  refuseEmptyFlags(connectionSpecs, typed);
  const given = new Set(typed.keys());
  const admit = async (selected: StoredContext | string | undefined, merged: Omit<Destination, 'given'>) => {
    if (selected === undefined) return;
    const { admitTarget } = await import('./contexts/admit.ts');
    await admitTarget(io, selected, { ...merged, given });
  };
  if (usesLocal(io, source, typed)) {
    const { applyLocal, withLocal } = await import('./local/apply.ts');
    const applied = applyLocal(io, source, typed);
    const { advertisedUrls } = applied.local;
    if (localFlagsOf(typed).length === 0)
      await admit(replacedContext(io, given, source.use), { ...source, ...applied, advertisedUrls });
    return withLocal(await settingsOf(io, { ...source, ...applied }), applied);
  }
  // As a kubectl plugin, etcdctl follows kubectl's current context instead of its own current context.
  const isPlugin = io.isKubectlPlugin === true;
  const name = chooseContext(isPlugin ? { ETCDCTL_CONTEXT: '', ...io.env } : io.env, typed);
  if (name !== '') {
    const { applyContext } = await import('./contexts/apply.ts');
    const { context, ...applied } = applyContext(io, name, source, typed);
    await admit(context, { ...source, ...applied });
    const printed = printedConnection(io, { ...source, flags: applied.flags, set: given }, name);
    io.adviser.findConnection = () => ({ ...printed, ...(!typed.has('context') && { implicitContext: name }) });
    const isUnchanged = !accessFlags.some((flag) => typed.has(flag));
    return { ...(await settingsOf(io, { ...source, ...applied }, isUnchanged ? name : undefined)), context };
  }
  const searches = isPlugin && !source.set.has('kubePod');
  const flags = searches ? { ...source.flags, kubePod: 'auto' } : source.flags;
  await admit(replacedContext(io, given, source.use), { ...source, flags });
  if (io.env['ETCDCTL_CONTEXT'] && !typed.has('context')) {
    io.reporter.inform(warning`ETCDCTL_CONTEXT is ignored: another flag or variable sets the connection`);
  }
  io.adviser.findConnection = () => printedConnection(io, { ...source, flags }, '');
  const settings = await settingsOf(io, { ...source, flags });
  if (settings.route !== undefined) {
    // Suggested commands name the pod that was found. With `--kube-pod=auto` they would search again, and could reach
    // another cluster if kubectl's current context has changed.
    const { namespace, pod } = settings.route.target;
    const found = { flags: { ...flags, kubePod: `${namespace}/${pod}` }, set: new Set([...source.set, 'kubePod']) };
    io.adviser.findConnection = () => printedConnection(io, { ...source, ...found }, '');
    return settings;
  }
  return {
    ...settings,
    suggestion: async (_, hasNoListener) =>
      (await import('./unreached-hint.ts')).unreachedHint(io, source, hasNoListener),
  };
}

/**
 * ETCDCTL_LOCAL is ignored if anything else names a cluster, so that the node's certificates are never sent to another
 * cluster.
 */
function usesLocal(io: Io, { flags, set }: SettingsSource, typed: ReadonlyMap<string, unknown>) {
  if (localFlagsOf(typed).length > 0) return true;
  const isInvalid = Boolean(io.env['ETCDCTL_LOCAL']) && !set.has('local');
  if (!flags.local && !isInvalid) return false;
  const isNamed =
    io.isKubectlPlugin === true || Boolean(typed.get('context')) || targetFlags.some((flag) => set.has(flag));
  // An invalid ETCDCTL_LOCAL is an error. If it were ignored, the command would go to the current context's cluster
  // instead of this node's member.
  if (isInvalid && !isNamed) throw badArgs('invalid ETCDCTL_LOCAL: set it to true or false');
  if (isNamed && !isInvalid)
    io.reporter.inform(warning`ETCDCTL_LOCAL is ignored: another flag or variable names the cluster`);
  return !isNamed;
}

/**
 * Validates the flags. Prompts for a password if only a user name was given. Contacts no etcd server;
 * with --discovery-srv it sends DNS queries, and with --kube-pod it runs kubectl.
 * @param contextName the context that has exactly this connection, if any
 */
export async function settingsOf(io: Io, source: SettingsSource, contextName?: string): Promise<Settings> {
  const { flags, set } = source;
  if (flags.debug) {
    io.reporter.release();
    (await import('./print-effective.ts')).printEffective(io, flags);
  }
  const found = flags.discoverySrv !== '' && flags.onlyEndpoints.length === 0 ? await discovered(io, flags) : [];
  const tls = tlsFiles(flags);
  const hasLogin = flags.user !== '' && flags.authJwtToken === '';
  const user = hasLogin ? await readCredentials(io, flags, 'Password: ', source.beforeLoginPrompt) : undefined;
  const metricsUrls = flags.metricsUrls.map((url) => url.trim()).filter((url) => url !== '');
  const client: ClientConfig = {
    endpoints: found.length > 0 ? found : flags.endpoints.map(trimSpace),
    dialTimeoutMs: flags.dialTimeout,
    keepAliveTimeMs: flags.keepaliveTime,
    keepAliveTimeoutMs: flags.keepaliveTimeout,
    maxRequestBytes: flags.maxRequestBytes,
    maxReceiveBytes: flags.maxRecvBytes,
    ...networkVariables(io),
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
    ...(usesKubectl ? await routed(io, source, client, contextName) : { client }),
  };
}

async function routed(
  io: Io,
  { flags, set, examinesStoppedPod }: SettingsSource,
  client: ClientConfig,
  contextName: string | undefined,
): Promise<Pick<Settings, 'client' | 'route'>> {
  const { openRoute } = await import('./kubectl/route.ts');
  const { endpoints: _, ...withoutEndpoints } = flags;
  return openRoute(
    io,
    set.has('endpoints') || flags.discoverySrv !== '' ? flags : withoutEndpoints,
    client,
    contextName,
    examinesStoppedPod,
  );
}

/** The proxy and certificate variables that all Go programs use. An empty variable counts as unset. */
function networkVariables(io: Io): Pick<ClientConfig, 'variables'> {
  const proxyNames = imitates(io, 'ignoresProxy') ? [] : ['HTTPS_PROXY', 'https_proxy', 'NO_PROXY', 'no_proxy'];
  const variables: Record<string, string> = {};
  for (const name of [...proxyNames, 'SSL_CERT_FILE', 'SSL_CERT_DIR']) if (io.env[name]) variables[name] = io.env[name];
  return Object.keys(variables).length === 0 ? {} : { variables };
}

function tlsFiles(flags: GlobalValues): TlsFiles | undefined {
  const serverName = flags.insecureDiscovery ? '' : flags.discoverySrv;
  const isWanted =
    flags.cert || flags.key || flags.cacert || serverName || flags.insecureSkipTlsVerify || !flags.insecureTransport;
  if (!isWanted) return undefined;
  return {
    certFile: flags.cert,
    keyFile: flags.key,
    caFile: flags.cacert,
    serverName,
    skipVerify: flags.insecureSkipTlsVerify,
  };
}

async function discovered(io: Io, flags: GlobalValues): Promise<readonly string[]> {
  const { discoverEndpoints } = await import('../../client/endpoints/discovery.ts');
  return discoverEndpoints({
    domain: flags.discoverySrv,
    serviceName: flags.discoverySrvName,
    acceptInsecure: flags.insecureDiscovery,
    warn: (line) => io.reporter.inform(line),
  });
}
