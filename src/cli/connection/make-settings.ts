/** Turns the flags of a chosen connection into settings. */
import { trimSpace } from '../../base/go/space.ts';
import type { ClientConfig, TlsFiles } from '../../client/index.ts';
import { kubeFlags } from './contexts/connection.ts';
import { readCredentials } from './credentials.ts';
import type { GlobalValues } from './globals.ts';
import type { Run } from '../io/run.ts';
import { hasTrait, imitates } from '../io/release-traits.ts';
import { formatOf, type Settings, type SettingsSource } from './settings.ts';

/**
 * Validates the flags. Prompts for a password if only a user name was given. Contacts no etcd server;
 * with --discovery-srv it sends DNS queries, and with --kube-pod it runs kubectl.
 * @param contextName the context that has exactly this connection, if any
 */
export async function settingsOf(run: Run, source: SettingsSource, contextName?: string): Promise<Settings> {
  const { flags, set, suggestion } = source;
  if (flags.debug) {
    run.reporter.release();
    const { printEffective } = await import('./print-effective.ts');
    printEffective(run.io, flags);
  }
  const found = flags.discoverySrv !== '' && flags.onlyEndpoints.length === 0 ? await discovered(run, flags) : [];
  const endpoints = found.length > 0 ? found : flags.endpoints.map(trimSpace);
  const tls = tlsFiles(run, source, endpoints);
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
    ...(flags.onlyEndpoints.length > 0 && { hasOnlyEndpoints: true }),
    yes: flags.yes,
    ...(usesKubectl ? await routed(run, source, client, contextName) : { client, ...(suggestion && { suggestion }) }),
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

function tlsFiles(run: Run, { flags, set }: SettingsSource, endpoints: readonly string[]): TlsFiles | undefined {
  // An alias has to mean the same for Go's commands and for ours. A context is ours alone, and keeps its TLS.
  const isAsInGo = set.has('insecureSkipTlsVerify') && hasTrait(run.replaces, 'skipVerifySelectsNoTls');
  const skipSelectsTls =
    flags.insecureSkipTlsVerify && (!isAsInGo || endpoints.some((url) => /^(https|unixs):/.test(url)));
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
